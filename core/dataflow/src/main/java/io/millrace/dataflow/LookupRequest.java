package io.millrace.dataflow;

import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/**
 * What the plan wants to look up in a table.
 *
 * @param table the table
 * @param producedType the columns to be given, by their names in the table
 * @param keyColumns which of these make up a key, ascending
 */
public record LookupRequest(TableDefinition table, RowType producedType, List<Integer> keyColumns) {
    public LookupRequest {
        keyColumns = List.copyOf(keyColumns);
    }

    /** The columns of a key. */
    public RowType keyType() {
        return new RowType(
                false,
                keyColumns.stream()
                        .map(column -> producedType.getFields().get(column))
                        .toList());
    }
}
