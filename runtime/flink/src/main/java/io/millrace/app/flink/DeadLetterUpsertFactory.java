package io.millrace.app.flink;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.flink.streaming.connectors.kafka.table.UpsertKafkaDynamicTableFactory;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.source.DynamicTableSource;

/**
 * Flink's connector {@code upsert-kafka} as a source that makes dead letters of undecodable events. Its factory has no hook for that, so
 * the same source is built by the factory of {@code kafka}, which has one.
 */
public final class DeadLetterUpsertFactory extends UpsertKafkaDynamicTableFactory {
    /** Not for scripts: {@link FlinkPlan} puts it into plans. */
    static final String IDENTIFIER = "millrace-upsert-kafka";

    @Override
    public String factoryIdentifier() {
        return IDENTIFIER;
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        var unused = super.createDynamicTableSource(context); // validates the options
        ResolvedCatalogTable table = context.getCatalogTable();
        List<String> key =
                table.getResolvedSchema().getPrimaryKey().orElseThrow().getColumns();
        Map<String, String> options = new HashMap<>(table.getOptions());
        options.keySet().removeIf(option -> option.startsWith("sink."));
        options.put(KafkaConnectorOptions.KEY_FIELDS.key(), ConfigurationUtils.convertValue(key, String.class));
        options.put(KafkaConnectorOptions.SCAN_STARTUP_MODE.key(), "earliest-offset");
        return LetteredKafkaFactory.forUpserts(DecodingFormatWrapper::new)
                .createDynamicTableSource(new WithoutKey(context, table.copy(options)));
    }

    /** The connector {@code kafka} refuses a primary key with a format that only inserts. */
    private record WithoutKey(Context original, ResolvedCatalogTable table) implements Context {
        @Override
        public int[] getPrimaryKeyIndexes() {
            return new int[0];
        }

        @Override
        public ResolvedCatalogTable getCatalogTable() {
            return table;
        }

        @Override
        public ObjectIdentifier getObjectIdentifier() {
            return original.getObjectIdentifier();
        }

        @Override
        public ReadableConfig getConfiguration() {
            return original.getConfiguration();
        }

        @Override
        public ClassLoader getClassLoader() {
            return original.getClassLoader();
        }

        @Override
        public boolean isTemporary() {
            return original.isTemporary();
        }
    }
}
