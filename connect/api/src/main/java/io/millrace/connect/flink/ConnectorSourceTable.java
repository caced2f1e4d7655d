package io.millrace.connect.flink;

import io.millrace.dataflow.SourceRequest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;

/** What the validator needs to know of a table that is read. */
class ConnectorSourceTable implements ScanTableSource, SupportsReadingMetadata {
    final TableOfConnector table;

    ConnectorSourceTable(TableOfConnector table) {
        this.table = table;
    }

    /** In which rows are looked up as well. */
    private static final class WithLookups extends ConnectorSourceTable implements LookupTableSource {
        WithLookups(TableOfConnector table) {
            super(table);
        }

        @Override
        public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
            return ConnectorLookups.provider(table, context);
        }

        @Override
        public DynamicTableSource copy() {
            return new WithLookups(table);
        }
    }

    /** That is told the conditions of a query. They are checked behind it all the same. */
    private static final class WithFilters extends ConnectorSourceTable implements SupportsFilterPushDown {
        WithFilters(TableOfConnector table) {
            super(table);
        }

        @Override
        public Result applyFilters(List<ResolvedExpression> filters) {
            return Result.of(filters, filters);
        }

        @Override
        public DynamicTableSource copy() {
            return new WithFilters(table);
        }
    }

    /** Checks the options, too. */
    static ConnectorSourceTable create(TableOfConnector table, boolean isLookedUp) {
        ConnectorSourceTable created = isLookedUp
                ? new WithLookups(table)
                : table.connector().takesFilters() ? new WithFilters(table) : new ConnectorSourceTable(table);
        RowType type = table.physicalType();
        List<Boolean> needed = Collections.nCopies(type.getFieldCount(), true);
        table.connector()
                .createSource(new SourceRequest(table.definition(), type, List.of(), needed, Long.MAX_VALUE))
                .close();
        return created;
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        Map<String, DataType> found = new LinkedHashMap<>();
        table.connector()
                .readableMetadata(table.definition())
                .forEach((key, type) -> found.put(key, TypeConversions.fromLogicalToDataType(type)));
        return found;
    }

    @Override
    public void applyReadableMetadata(List<String> keys, DataType type) {
        // The plan has them.

    }

    @Override
    public ChangelogMode getChangelogMode() {
        ChangelogMode.Builder mode = ChangelogMode.newBuilder();
        table.connector().sourceRowKinds(table.definition()).forEach(mode::addContainedKind);
        return mode.build();
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        return () -> table.connector().isBounded(table.definition());
    }

    @Override
    public DynamicTableSource copy() {
        return new ConnectorSourceTable(table);
    }

    @Override
    public String asSummaryString() {
        return table.connector().identifier() + " " + table.name();
    }
}
