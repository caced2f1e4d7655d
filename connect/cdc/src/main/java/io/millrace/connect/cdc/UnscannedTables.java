package io.millrace.connect.cdc;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The tables that a copy has not read to their end. Debezium reports a snapshot as completed even if listing a database's tables has failed,
 * or an {@link Error} has ended it. Trusting that would delete the rows that were not read.
 */
final class UnscannedTables {
    private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    UnscannedTables(List<String> tables) {
        names.addAll(tables);
    }

    /** @throws MillraceException if the record ends the copy too early */
    void check(SourceRecord record) {
        RecordKind kind = RecordKind.of(record);
        if (kind == RecordKind.TABLE_END) {
            Map<String, String> details = ((Struct) record.value()).getMap("additional_data");
            if ("SUCCEEDED".equals(details.get("status"))) {
                names.remove(details.getOrDefault("scanned_collection", ""));
            }
        } else if (kind == RecordKind.COPY_END && !names.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "the copy ended before it had read " + String.join(", ", names));
        }
    }
}
