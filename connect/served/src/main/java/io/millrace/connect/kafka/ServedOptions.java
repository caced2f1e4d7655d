package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedIndex;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.jspecify.annotations.Nullable;

/**
 * The options of connector {@code served}, and what they mean in the options of Flink's Kafka connectors.
 *
 * <p>A table with a primary key is a compacted topic (connector {@code upsert-kafka}), one without is a topic of events
 * (connector {@code kafka}). {@link ServedFormat} defines what both hold.
 */
public final class ServedOptions {
    /** The name of the connector. */
    public static final String IDENTIFIER = "served";

    /** Where the broker is, for tables that do not say it; a system property, which the validator sees too. */
    public static final String BOOTSTRAP_SERVERS_PROPERTY = DefaultBroker.PROPERTY;

    public static final ConfigOption<String> TOPIC = ConfigOptions.key("topic")
            .stringType()
            .noDefaultValue()
            .withDescription("The topic that holds the table; '" + ServedFormat.topic("<table>") + "' if not given.");

    public static final ConfigOption<Boolean> ALERT = ConfigOptions.key("alert")
            .booleanType()
            .defaultValue(false)
            .withDescription("Whether a row that appears in the table is an alert.");

    public static final ConfigOption<Integer> PARTITIONS = ConfigOptions.key("partitions")
            .intType()
            .noDefaultValue()
            .withDescription("Partitions of the topic, if it has to be created; the broker's default if not given.");

    public static final ConfigOption<Duration> RETENTION = ConfigOptions.key("retention")
            .durationType()
            .noDefaultValue()
            .withDescription("How long rows are kept; until they are deleted if not given.");

    public static final ConfigOption<String> INDEXES = ConfigOptions.key(ServedIndex.OPTION)
            .stringType()
            .noDefaultValue()
            .withDescription("Secondary indexes for readers of the table, such as 'country; revenue DESC, name'.");

    public static final ConfigOption<String> DEFAULT_ORDER = ConfigOptions.key("default-order")
            .stringType()
            .noDefaultValue()
            .withDescription(
                    "The order in which rows are shown if a reader asks for none, such as '-revenue,country'.");

    public static final ConfigOption<Duration> EXPORT_INTERVAL = ConfigOptions.key("export.interval")
            .durationType()
            .noDefaultValue()
            .withDescription(
                    "How long committed rows may wait before they are in the topic; '0' exports every epoch at once.");

    /** The server asks for the offsets of each topic this often, which exports its rows. */
    private static final Duration MAX_EXPORT_INTERVAL = Duration.ofSeconds(10);

    /** Those that mean the same as in a Kafka table, besides {@code scan.*} and {@code properties.*}. */
    private static final List<ConfigOption<?>> OF_KAFKA =
            List.of(KafkaConnectorOptions.DELIVERY_GUARANTEE, KafkaConnectorOptions.TRANSACTIONAL_ID_PREFIX);

    static final List<ConfigOption<?>> ALL = List.of(
            TOPIC,
            ALERT,
            PARTITIONS,
            RETENTION,
            INDEXES,
            DEFAULT_ORDER,
            EXPORT_INTERVAL,
            KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS,
            KafkaConnectorOptions.DELIVERY_GUARANTEE,
            KafkaConnectorOptions.TRANSACTIONAL_ID_PREFIX);

    /** How rows become alerts; whoever serves the table reads them. */
    static final List<ConfigOption<?>> OF_ALERTS = Stream.of(
                    "title",
                    "text",
                    "severity",
                    "key",
                    "to",
                    "group-by",
                    "group-wait",
                    "group-interval",
                    "repeat",
                    "resolve-after")
            .<ConfigOption<?>>map(
                    name -> ConfigOptions.key("alert." + name).stringType().noDefaultValue())
            .toList();

    static final String PROPERTIES_PREFIX = "properties.";

    private ServedOptions() {}

    /** The topic of a table. */
    public static String topic(String tableName, Map<String, String> options) {
        return options.getOrDefault(TOPIC.key(), ServedFormat.topic(tableName));
    }

    /** Null to let the load decide. A table that names its topic has consumers there, so they get every epoch by default. */
    static @Nullable Duration exportInterval(TableOptions options) {
        Duration interval = options.find(EXPORT_INTERVAL).orElse(null);
        if (interval != null && interval.compareTo(MAX_EXPORT_INTERVAL) > 0) {
            throw options.wrong(
                    "'" + EXPORT_INTERVAL.key() + "' is longer than " + MAX_EXPORT_INTERVAL.toSeconds() + " seconds",
                    "Give a shorter time, or leave the option out.");
        }
        return interval == null && options.find(TOPIC).isPresent() ? Duration.ZERO : interval;
    }

    /** Where the broker is; empty if neither the table nor the process says. */
    public static Optional<String> bootstrapServers(Map<String, String> options) {
        return DefaultBroker.bootstrapServers(options);
    }

    /**
     * The options of the Kafka table that a served table is. What {@code options} hold for reading ({@code scan.*}), for
     * Kafka's clients ({@code properties.*}) or about delivery stays.
     */
    static Map<String, String> asKafkaTable(
            String tableName, boolean hasPrimaryKey, String bootstrapServers, Map<String, String> options) {
        Map<String, String> kafka = new HashMap<>();
        options.forEach((key, value) -> {
            boolean isOfKafka =
                    OF_KAFKA.stream().anyMatch(option -> option.key().equals(key));
            if (isOfKafka || key.startsWith(PROPERTIES_PREFIX) || key.startsWith("scan.")) {
                kafka.put(key, value);
            }
        });
        kafka.put(KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS.key(), bootstrapServers);
        kafka.put(KafkaConnectorOptions.TOPIC.key(), topic(tableName, options));
        if (hasPrimaryKey) {
            kafka.put(FactoryUtil.CONNECTOR.key(), "upsert-kafka");
            putJson(kafka, KafkaConnectorOptions.KEY_FORMAT.key(), "key.json.");
            putJson(kafka, KafkaConnectorOptions.VALUE_FORMAT.key(), "value.json.");
        } else {
            kafka.put(FactoryUtil.CONNECTOR.key(), "kafka");
            kafka.putIfAbsent(KafkaConnectorOptions.SCAN_STARTUP_MODE.key(), "earliest-offset");
            putJson(kafka, FactoryUtil.FORMAT.key(), "json.");
        }
        return kafka;
    }

    private static void putJson(Map<String, String> kafka, String formatKey, String prefix) {
        kafka.put(formatKey, "json");
        ServedFormat.JSON_OPTIONS.forEach((key, value) -> kafka.put(prefix + key, value));
    }
}
