package io.millrace.planner.collect;

import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;

/** Makes sinks of the connector {@code collect}, which take every kind of change. */
public final class CollectTableFactory implements DynamicTableSinkFactory {
    public static final String IDENTIFIER = "collect";
    /** The id under which the rows are waited for. */
    public static final ConfigOption<String> COLLECTION = ConfigOptions.key("collection")
            .stringType()
            .noDefaultValue()
            .withDescription("The id under which the rows are waited for.");

    /** A table that takes rows of a query. */
    public static TableDescriptor table(ResolvedSchema query, String collection) {
        return TableDescriptor.forConnector(IDENTIFIER)
                .schema(Schema.newBuilder()
                        .fromRowDataType(query.toPhysicalRowDataType())
                        .build())
                .option(COLLECTION, collection)
                .build();
    }

    @Override
    public String factoryIdentifier() {
        return IDENTIFIER;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of(COLLECTION);
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    @Override
    public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context context) {
        FactoryUtil.createTableFactoryHelper(this, context).validate();
        return new CollectTableSink();
    }

    /** The planner's view of the sink. */
    private record CollectTableSink() implements DynamicTableSink {
        @Override
        public ChangelogMode getChangelogMode(ChangelogMode requestedMode) {
            return ChangelogMode.all();
        }

        @Override
        public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
            throw new UnsupportedOperationException("Only the engine collects the rows of a query");
        }

        @Override
        public DynamicTableSink copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return IDENTIFIER;
        }
    }
}
