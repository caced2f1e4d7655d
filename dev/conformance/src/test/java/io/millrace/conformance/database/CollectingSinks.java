package io.millrace.conformance.database;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.api.functions.sink.legacy.SinkFunction;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.legacy.SinkFunctionProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.Row;

/** Replaces every sink of a Flink job in this process. Unlike Flink's test connector, it takes a key that can be NULL. */
final class CollectingSinks implements Module, DynamicTableSinkFactory {
    static final List<Row> CHANGES = new CopyOnWriteArrayList<>();

    @Override
    public Optional<DynamicTableSinkFactory> getTableSinkFactory() {
        return Optional.of(this);
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context context) {
        return new Table(context.getPhysicalRowDataType());
    }

    @Override
    public String factoryIdentifier() {
        return "collecting";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    private record Table(DataType type) implements DynamicTableSink {
        @Override
        public ChangelogMode getChangelogMode(ChangelogMode requested) {
            return requested;
        }

        @Override
        @SuppressWarnings("deprecation") // The shortest way to write a sink.
        public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
            return SinkFunctionProvider.of(new Writer(context.createDataStructureConverter(type)));
        }

        @Override
        public DynamicTableSink copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return "collecting";
        }
    }

    @SuppressWarnings("deprecation") // As above.
    private record Writer(DynamicTableSink.DataStructureConverter converter) implements SinkFunction<RowData> {
        @Override
        public void invoke(RowData change, SinkFunction.Context context) {
            CHANGES.add((Row) converter.toExternal(change));
        }
    }
}
