package io.millrace.connect.registry;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;

/**
 * The schema that a table writes with, and its id, which events begin with. The registry hears of it when the first event is
 * written, as from Flink: a table that is only declared leaves no trace. Used by all writers of the table.
 */
public final class WrittenSchema {
    private final SchemaRegistry registry;
    private final String subject;
    private final String type;
    private final String text;
    private volatile int id = -1;

    /** @param type {@code AVRO} or {@code JSON} */
    public WrittenSchema(TableOptions options, String type, String text) {
        this.registry = new SchemaRegistry(RegistryOptions.read(options));
        this.subject = RegistryOptions.subject(options);
        this.type = type;
        this.text = text;
    }

    /** Writes what comes before each event. */
    public void writeHeader(ByteSink into) {
        int known = id;
        SchemaHeader.write(known < 0 ? register() : known, into);
    }

    private synchronized int register() {
        if (id < 0) {
            id = registry.register(subject, type, text);
        }
        return id;
    }
}
