package io.millrace.connect.flink;

import io.millrace.connect.Connector;
import io.millrace.dataflow.SourceRequest;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;

/** A table that is read from. */
class ConnectorSourceTable implements ScanTableSource, SupportsReadingMetadata {
    final TableOfConnector table;
    private List<String> metadataKeys = List.of();
    RowType producedType;

    ConnectorSourceTable(TableOfConnector table) {
        this.table = table;
        this.producedType = table.physicalType();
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
        ConnectorSourceTable fresh() {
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
        ConnectorSourceTable fresh() {
            return new WithFilters(table);
        }
    }

    /** Checks the options, too. */
    static ConnectorSourceTable create(TableOfConnector table, boolean isLookedUp) {
        ConnectorSourceTable created = isLookedUp
                ? new WithLookups(table)
                : table.connector().takesFilters() ? new WithFilters(table) : new ConnectorSourceTable(table);
        new Reading(table, created.producedType, List.of()).open().close();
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
        metadataKeys = List.copyOf(keys);
        producedType = (RowType) type.getLogicalType();
    }

    @Override
    public ChangelogMode getChangelogMode() {
        ChangelogMode.Builder mode = ChangelogMode.newBuilder();
        table.connector().sourceRowKinds(table.definition()).forEach(mode::addContainedKind);
        return mode.build();
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        Connector connector = table.connector();
        Reading reading = new Reading(table, producedType, new ArrayList<>(metadataKeys));
        return SourceProvider.of(new ConnectorSource(reading, connector.isBounded(table.definition())), 1);
    }

    /** Another one of the same table, to which nothing has been applied. */
    ConnectorSourceTable fresh() {
        return new ConnectorSourceTable(table);
    }

    @Override
    public DynamicTableSource copy() {
        ConnectorSourceTable copy = fresh();
        copy.metadataKeys = metadataKeys;
        copy.producedType = producedType;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return table.connector().identifier() + " " + table.name();
    }

    /** What is to be read. */
    record Reading(TableOfConnector table, RowType producedType, List<String> metadataKeys) implements Serializable {
        io.millrace.dataflow.Source open() {
            List<Boolean> needed = Collections.nCopies(producedType.getFieldCount(), true);
            return table.connector()
                    .createSource(
                            new SourceRequest(table.definition(), producedType, metadataKeys, needed, Long.MAX_VALUE));
        }
    }
}
