package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.matching;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.PlanningException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;

/**
 * The rows that a connector gives or takes: the table's physical columns, and then its metadata in the connector's order and types.
 *
 * @param keys those of the metadata
 */
record MetadataColumns(List<String> keys, RowType row) {
    /** @throws PlanningException if the connector lacks one, or has it with another type */
    static MetadataColumns read(ContextResolvedTable table, DynamicTableSource connector) {
        return of(
                table,
                connector instanceof SupportsReadingMetadata source ? source.listReadableMetadata() : Map.of(),
                false);
    }

    /** The same without the virtual ones. */
    static MetadataColumns written(ContextResolvedTable table, DynamicTableSink connector) {
        return of(
                table,
                connector instanceof SupportsWritingMetadata sink ? sink.listWritableMetadata() : Map.of(),
                true);
    }

    private static MetadataColumns of(ContextResolvedTable table, Map<String, DataType> offered, boolean isWritten) {
        List<RowType.RowField> fields = new ArrayList<>();
        Map<String, String> names = new HashMap<>();
        for (Column column : table.getResolvedSchema().getColumns()) {
            if (column.isPhysical()) {
                fields.add(new RowType.RowField(
                        column.getName(), column.getDataType().getLogicalType()));
            } else if (column instanceof Column.MetadataColumn metadata && !(isWritten && metadata.isVirtual())) {
                String key = metadata.getMetadataKey().orElse(column.getName());
                check(table, metadata, key, offered, isWritten);
                names.put(key, column.getName());
            }
        }
        List<String> keys = matching(offered.keySet(), names::containsKey);
        keys.forEach(key -> fields.add(new RowType.RowField(
                requireNonNull(names.get(key)), requireNonNull(offered.get(key)).getLogicalType())));
        return new MetadataColumns(keys, new RowType(false, fields));
    }

    private static void check(
            ContextResolvedTable table, Column column, String key, Map<String, DataType> offered, boolean isWritten) {
        String subject = "Column '" + column.getName() + "' of table '"
                + table.getIdentifier().getObjectName() + "'";
        PlanningException.Clause clause = isWritten ? PlanningException.Clause.INSERT : PlanningException.Clause.QUERY;
        DataType theirs = offered.get(key);
        if (theirs == null) {
            throw new PlanningException(
                    clause,
                    table.getIdentifier().getObjectName(),
                    subject + " is the metadata '" + key + "', which its connector cannot "
                            + (isWritten ? "write" : "read"),
                    (offered.isEmpty() ? "It has none." : "It has: " + String.join(", ", offered.keySet()) + ".")
                            + (isWritten ? " Declare a column that is only read as VIRTUAL." : ""));
        }
        LogicalType declared = column.getDataType().getLogicalType();
        if (!(isWritten
                ? LogicalTypeCasts.supportsExplicitCast(declared, theirs.getLogicalType())
                : LogicalTypeCasts.supportsExplicitCast(theirs.getLogicalType(), declared))) {
            throw new PlanningException(
                    clause,
                    table.getIdentifier().getObjectName(),
                    subject + " does not have the type of the metadata '" + key + "'",
                    "That type is " + theirs.getLogicalType().asSummaryString() + ".");
        }
    }
}
