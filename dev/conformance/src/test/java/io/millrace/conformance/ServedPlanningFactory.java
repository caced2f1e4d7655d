package io.millrace.conformance;

import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.types.RowKind;

/** Connector {@code served} as the planner sees it: upserts if the table has a key, inserts otherwise. Tests supply and take the rows. */
public final class ServedPlanningFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    @Override
    public String factoryIdentifier() {
        return "served";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        return new Source(
                context.getPrimaryKeyIndexes().length == 0
                        ? ChangelogMode.insertOnly()
                        : ChangelogMode.newBuilder()
                                .keyOnlyDeletes(true)
                                .addContainedKind(RowKind.UPDATE_AFTER)
                                .addContainedKind(RowKind.DELETE)
                                .build());
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context context) {
        return new Sink(
                context.getPrimaryKeyIndexes().length == 0
                        ? ChangelogMode.insertOnly()
                        : ChangelogMode.newBuilder()
                                .addContainedKind(RowKind.INSERT)
                                .addContainedKind(RowKind.UPDATE_AFTER)
                                .addContainedKind(RowKind.DELETE)
                                .build());
    }

    private record Source(ChangelogMode mode) implements ScanTableSource {
        @Override
        public ChangelogMode getChangelogMode() {
            return mode;
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return () -> false;
        }

        @Override
        public DynamicTableSource copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "served";
        }
    }

    private record Sink(ChangelogMode mode) implements DynamicTableSink {
        @Override
        public ChangelogMode getChangelogMode(ChangelogMode requested) {
            return mode;
        }

        @Override
        public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
            throw new UnsupportedOperationException("Only for planning");
        }

        @Override
        public DynamicTableSink copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "served";
        }
    }
}
