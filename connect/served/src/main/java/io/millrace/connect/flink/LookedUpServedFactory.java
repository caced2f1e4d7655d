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
        return source instanceof KafkaDynamicSource kafka && context.getPrimaryKeyIndexes().length > 0
                ? new Table(
                        kafka, new TableOfConnector(ServedConnector.class, ConnectorTableFactory.definition(context)))
                : source;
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
