package io.millrace.connect.flink;

import io.millrace.connect.kafka.ServedConnector;
import io.millrace.connect.kafka.ServedTableFactory;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.streaming.connectors.kafka.table.KafkaDynamicSource;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.LookupTableSource.LookupRuntimeProvider;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;

/** Served tables in which rows can also be looked up if they have a key. */
public final class LookedUpServedFactory extends ServedTableFactory {
    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        DynamicTableSource source = super.createDynamicTableSource(context);
        if (!(source instanceof KafkaDynamicSource kafka)) {
            return source;
        }
        boolean hasSourceWatermark = context.getCatalogTable().getResolvedSchema().getWatermarkSpecs().stream()
                .anyMatch(spec -> spec.getWatermarkExpression()
                        .asSummaryString()
                        .replace("`", "")
                        .equalsIgnoreCase("SOURCE_WATERMARK()"));
        if (context.getPrimaryKeyIndexes().length == 0) {
            return hasSourceWatermark ? new ScanWithoutWatermarks(kafka) : kafka;
        }
        Table table = new Table(
                kafka, new TableOfConnector(ServedConnector.class, ConnectorTableFactory.definition(context)));
        return hasSourceWatermark ? new TableWithoutWatermarks(table) : table;
    }

    /** Takes no watermarks from the planner, so that {@code SOURCE_WATERMARK()} becomes a node of the plan. */
    private static class ScanWithoutWatermarks implements ScanTableSource {
        private final ScanTableSource source;

        ScanWithoutWatermarks(ScanTableSource source) {
            this.source = source;
        }

        @Override
        public ChangelogMode getChangelogMode() {
            return source.getChangelogMode();
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return source.getScanRuntimeProvider(context);
        }

        @Override
        public DynamicTableSource copy() {
            return new ScanWithoutWatermarks((ScanTableSource) source.copy());
        }

        @Override
        public String asSummaryString() {
            return source.asSummaryString();
        }
    }

    /** The same with look-ups. */
    private static final class TableWithoutWatermarks extends ScanWithoutWatermarks implements LookupTableSource {
        private final Table table;

        TableWithoutWatermarks(Table table) {
            super(table);
            this.table = table;
        }

        @Override
        public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
            return table.getLookupRuntimeProvider(context);
        }

        @Override
        public DynamicTableSource copy() {
            return new TableWithoutWatermarks((Table) table.copy());
        }
    }

    /** Flink's Kafka table, and beside it our look-ups. */
    private record Table(KafkaDynamicSource kafka, TableOfConnector table)
            implements ScanTableSource, LookupTableSource, SupportsReadingMetadata, SupportsWatermarkPushDown {
        @Override
        public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
            return ConnectorLookups.provider(table, context);
        }

        /** A tombstone has only the key. Unless the planner knows that, it passes NULL on for columns that are NOT NULL. */
        @Override
        public ChangelogMode getChangelogMode() {
            ChangelogMode.Builder mode = ChangelogMode.newBuilder().keyOnlyDeletes(true);
            kafka.getChangelogMode().getContainedKinds().forEach(mode::addContainedKind);
            return mode.build();
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return kafka.getScanRuntimeProvider(context);
        }

        @Override
        public Map<String, DataType> listReadableMetadata() {
            return kafka.listReadableMetadata();
        }

        @Override
        public void applyReadableMetadata(List<String> keys, DataType type) {
            kafka.applyReadableMetadata(keys, type);
        }

        @Override
        public boolean supportsMetadataProjection() {
            return kafka.supportsMetadataProjection();
        }

        @Override
        public void applyWatermark(WatermarkStrategy<RowData> strategy) {
            kafka.applyWatermark(strategy);
        }

        @Override
        public DynamicTableSource copy() {
            return new Table((KafkaDynamicSource) kafka.copy(), table);
        }

        @Override
        public String asSummaryString() {
            return kafka.asSummaryString();
        }
    }
}
