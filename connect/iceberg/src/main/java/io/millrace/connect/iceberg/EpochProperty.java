package io.millrace.connect.iceberg;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import java.util.Map;
import org.apache.iceberg.Table;

/**
 * The last epoch that a table has of a pipeline: a property of the table, which changes in one step with its rows. Not only one of the
 * snapshot, since snapshots are thrown away.
 */
final class EpochProperty {
    private static final String PREFIX = "millrace.epoch.";

    private final Lineage lineage;
    private long last;

    EpochProperty(Lineage lineage, Table table) {
        this.lineage = lineage;
        this.last = read(table);
    }

    String name() {
        return PREFIX + lineage.pipeline();
    }

    String value(long epoch) {
        return epoch + " of " + lineage.id();
    }

    private long read(Table table) {
        String value = table.properties().get(name());
        return value != null && value.endsWith(" of " + lineage.id())
                ? Long.parseLong(value.substring(0, value.indexOf(' ')))
                : 0;
    }

    long last() {
        return last;
    }

    /** Whether the table has this epoch already: a commit of which no answer came. */
    boolean isThere(long epoch, Table table) {
        long found = read(table);
        if (found != last && found != epoch) {
            throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "another process writes the Iceberg table for the same pipeline",
                            "Stop one of them; pipelines that write to one table need different names.",
                            null)
                    .with("pipeline", lineage.pipeline());
        }
        return found == epoch;
    }

    void written(long epoch) {
        last = epoch;
    }

    /** What the snapshot says for people. */
    Map<String, String> summary(long epoch) {
        return Map.of("millrace.pipeline", lineage.pipeline(), "millrace.epoch", String.valueOf(epoch));
    }
}
