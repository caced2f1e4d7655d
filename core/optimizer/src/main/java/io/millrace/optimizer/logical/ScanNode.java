package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Lists.map;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.spec.CatalogTable;
import java.util.List;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.types.logical.RowType;

/**
 * Reads some columns of a table.
 *
 * @param positions where each column is in the row type of the source
 */
public record ScanNode(Source source, List<Column> columns, List<Integer> positions) implements LogicalNode {

    /**
     * @param rowType the physical columns, followed by one for each metadata key
     * @param connector is only asked what it can do, and never changed
     */
    public record Source(CatalogTable table, RowType rowType, List<String> metadataKeys, DynamicTableSource connector) {
        public ChangelogMode changes() {
            return connector instanceof ScanTableSource scanned
                    ? scanned.getChangelogMode()
                    : ChangelogMode.insertOnly();
        }

        public CatalogTable.Definition definition() {
            return requireNonNull(table.definition());
        }

        public List<Integer> keyPositions() {
            return map(definition().primaryKey(), rowType::getFieldIndex);
        }
    }

    /** Empty if the table has none, or if a part of it is not read. */
    public List<Column> primaryKey() {
        List<Integer> key = source.keyPositions();
        return positions.containsAll(key) ? map(key, position -> columns.get(positions.indexOf(position))) : List.of();
    }

    @Override
    public List<LogicalNode> inputs() {
        return List.of();
    }

    @Override
    public LogicalNode withInputs(List<LogicalNode> inputs) {
        return this;
    }
}
