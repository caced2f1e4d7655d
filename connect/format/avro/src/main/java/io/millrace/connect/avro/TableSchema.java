package io.millrace.connect.avro;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.WrittenSchema;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;

/** The schema that a table writes with: its own, or the one that its columns make. */
record TableSchema(Schema schema, WrittenSchema written) {
    static TableSchema of(TableOptions options, Schema ofColumns) {
        Schema schema = given(options).orElse(ofColumns);
        return new TableSchema(schema, new WrittenSchema(options, "AVRO", schema.toString()));
    }

    /** The schema that the table gives. */
    static Optional<Schema> given(TableOptions options) {
        return options.find(RegistryOptions.SCHEMA).map(text -> {
            try {
                return new Schema.Parser().parse(text);
            } catch (SchemaParseException e) {
                throw options.wrong("the option 'schema' is not a valid Avro schema: " + e.getMessage(), null);
            }
        });
    }

    /** Writes what comes before each record. */
    void writeHeader(ByteSink into) {
        written.writeHeader(into);
    }
}
