package io.millrace.connect.cdc;

import io.millrace.connect.feed.FeedReader;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;

/**
 * A table of a running pipeline that reads a topic of a stream.
 *
 * @param config its options as Debezium's settings
 */
record TableReader(FeedReader reader, Map<String, String> config) {
    TableDefinition table() {
        return reader.table();
    }

    /** Those that its pipeline reads. */
    List<String> columns() {
        return reader.tableAsRead().physicalType().getFieldNames();
    }

    boolean wantsAllColumns() {
        return !DatabaseOptions.READ_COLUMNS.equals(table().options().get(DatabaseOptions.COLUMNS.key()));
    }

    void refuse(List<Finding> findings) {
        reader.refuse(Finding.error(findings, table().name()));
    }
}
