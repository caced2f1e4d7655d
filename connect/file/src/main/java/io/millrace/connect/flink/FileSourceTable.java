package io.millrace.connect.flink;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsLimitPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsProjectionPushDown;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Files under Flink, read as the engine reads them. It can be in the place of Flink's own connector, for which the plan was made: it
 * takes the same columns, and leaves conditions and limits to the nodes that are there for them all the same.
 */
final class FileSourceTable extends ConnectorSourceTable
        implements SupportsProjectionPushDown, SupportsFilterPushDown, SupportsLimitPushDown {
    FileSourceTable(TableOfConnector table) {
        super(table);
    }

    @Override
    public boolean supportsNestedProjection() {
        return false;
    }

    @Override
    public void applyProjection(int[][] fields, DataType produced) {
        producedType = (RowType) produced.getLogicalType();
    }

    @Override
    public Result applyFilters(List<ResolvedExpression> filters) {
        return Result.of(new ArrayList<>(filters), new ArrayList<>(filters));
    }

    @Override
    public void applyLimit(long limit) {
        // For the node behind it.
    }

    @Override
    public ChangelogMode getChangelogMode() {
        return ChangelogMode.insertOnly();
    }

    @Override
    ConnectorSourceTable fresh() {
        return new FileSourceTable(table);
    }

    @Override
    public String asSummaryString() {
        return "files of " + table.name();
    }
}
