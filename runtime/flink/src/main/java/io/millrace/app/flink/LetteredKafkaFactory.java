package io.millrace.app.flink;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.flink.kafka.shaded.org.apache.kafka.common.TopicPartition;
import org.apache.flink.streaming.connectors.kafka.config.BoundedMode;
import org.apache.flink.streaming.connectors.kafka.config.StartupMode;
import org.apache.flink.streaming.connectors.kafka.table.KafkaDynamicSource;
import org.apache.flink.streaming.connectors.kafka.table.KafkaDynamicTableFactory;
import org.apache.flink.table.connector.format.DecodingFormat;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.jspecify.annotations.Nullable;

/** Flink's connector {@code kafka}, but that an event which cannot be decoded does not end the job. */
public final class LetteredKafkaFactory extends KafkaDynamicTableFactory {
    /** Not for scripts: {@link FlinkPlan} puts it into plans. */
    static final String IDENTIFIER = "millrace-kafka";

    /** Makes a value format into one of upserts; null for a table of events. */
    private final @Nullable UnaryOperator<DecodingFormat<DeserializationSchema<RowData>>> asUpserts;

    /** Called by the service loader. */
    public LetteredKafkaFactory() {
        this(null);
    }

    private LetteredKafkaFactory(@Nullable UnaryOperator<DecodingFormat<DeserializationSchema<RowData>>> asUpserts) {
        this.asUpserts = asUpserts;
    }

    /** For {@link DeadLetterUpsertFactory}: its sources read a missing value as a delete. */
    static LetteredKafkaFactory forUpserts(UnaryOperator<DecodingFormat<DeserializationSchema<RowData>>> asUpserts) {
        return new LetteredKafkaFactory(asUpserts);
    }

    @Override
    public String factoryIdentifier() {
        return IDENTIFIER;
    }

    @Override
    protected KafkaDynamicSource createKafkaTableSource(
            DataType physicalDataType,
            @Nullable DecodingFormat<DeserializationSchema<RowData>> keyFormat,
            DecodingFormat<DeserializationSchema<RowData>> valueFormat,
            int[] keyProjection,
            int[] valueProjection,
            @Nullable String keyPrefix,
            @Nullable List<String> topics,
            @Nullable Pattern topicPattern,
            Properties properties,
            StartupMode startupMode,
            Map<TopicPartition, Long> startupOffsets,
            long startupTimestampMillis,
            BoundedMode boundedMode,
            Map<TopicPartition, Long> boundedOffsets,
            long boundedTimestampMillis,
            String tableIdentifier,
            @Nullable Integer parallelism) {
        String run = properties.getProperty(FlinkLetters.RUN, "");
        properties.merge(
                ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG,
                RecentEvents.class.getName(),
                (others, ours) -> others + "," + ours);
        return new KafkaDynamicSource(
                physicalDataType,
                keyFormat == null ? null : new DeadLetterFormat(keyFormat, run),
                new DeadLetterFormat(asUpserts == null ? valueFormat : asUpserts.apply(valueFormat), run),
                keyProjection,
                valueProjection,
                keyPrefix,
                topics,
                topicPattern,
                properties,
                startupMode,
                startupOffsets,
                startupTimestampMillis,
                boundedMode,
                boundedOffsets,
                boundedTimestampMillis,
                asUpserts != null,
                tableIdentifier,
                parallelism);
    }
}
