package io.millrace.kafka;

import static org.apache.kafka.clients.CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CLIENT_ID_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.LINGER_MS_CONFIG;

import io.millrace.data.BrokerLogins;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Kafka producers, consumers and admin clients for one cluster. It is immutable and holds no connection; the caller
 * closes each client.
 *
 * <p>The settings of a client come from four layers, each of which overrides the ones before it:
 *
 * <ol>
 *   <li>the defaults of the {@link ConsumerProfile} or {@link ProducerProfile}, and the client id;
 *   <li>the user's properties, with the process's login for that cluster ({@link BrokerLogins}) unless they have their own;
 *   <li>the settings that the profile requires;
 *   <li>the caller's own settings, from {@link #with}.
 * </ol>
 *
 * <p>Producers and admin clients obey the gate of the {@link ProcessLead}, if there is one.
 *
 * <p>The methods that create a client throw {@link org.apache.kafka.common.KafkaException} if Kafka rejects the settings.
 */
public final class KafkaClients {
    /** For short-lived clients, which would spend half of their time registering metrics that are never read. */
    static final Map<String, String> WITHOUT_METRICS =
            Map.of(ENABLE_METRICS_PUSH_CONFIG, "false", METRIC_REPORTER_CLASSES_CONFIG, "");

    private static final long KAFKA_REQUEST_TIMEOUT_MILLIS = 30_000;
    private static final long KAFKA_MAX_BLOCK_MILLIS = 60_000;

    /** The settings of a consumer that also apply, or make no difference, when the log is read without one. */
    private static final Set<String> WITHOUT_CONSUMER = Set.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
            ConsumerConfig.CLIENT_ID_CONFIG,
            ConsumerConfig.GROUP_ID_CONFIG,
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
            ConsumerConfig.ISOLATION_LEVEL_CONFIG,
            ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG,
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
            ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG);

    private final Map<String, String> properties;
    private final String clientId;
    private final Map<String, String> overrides;

    private KafkaClients(Map<String, String> properties, String clientId, Map<String, String> overrides) {
        this.properties = properties;
        this.clientId = clientId;
        this.overrides = overrides;
    }

    /** @param bootstrapServers {@code host:port}, or several separated by commas */
    public static KafkaClients of(String bootstrapServers, String clientId) {
        return of(Map.of(BOOTSTRAP_SERVERS_CONFIG, bootstrapServers), clientId);
    }

    /**
     * @param properties the user's settings under Kafka's names, at least {@code bootstrap.servers}. Each client gets those that
     *     it knows. Those that no client knows go to all, because they may be for a plug-in such as an interceptor.
     */
    public static KafkaClients of(Map<String, String> properties, String clientId) {
        return new KafkaClients(Map.copyOf(BrokerLogins.into(properties)), clientId, Map.of());
    }

    /** The same clients with a setting that overrides both the profile and the user's properties. */
    public KafkaClients with(String name, Object value) {
        Map<String, String> more = new HashMap<>(overrides);
        more.put(name, value.toString());
        return new KafkaClients(properties, clientId, Map.copyOf(more));
    }

    /** The same clients under another {@code client.id}, unless the user's properties have one. */
    public KafkaClients named(String newClientId) {
        return new KafkaClients(properties, newClientId, overrides);
    }

    /**
     * The same clients, whose producers write in transactions.
     *
     * @param transactionalId {@code initTransactions} fences every earlier producer with this id
     * @param timeout how long a transaction may stay open before the broker aborts it
     */
    public KafkaClients transactional(String transactionalId, Duration timeout) {
        return with(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId)
                .with(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, timeout.toMillis());
    }

    /** The address of the cluster, for messages. */
    public String bootstrapServers() {
        return properties.getOrDefault(BOOTSTRAP_SERVERS_CONFIG, "");
    }

    /** The log of the broker, if that is in this process and the user has no login, interceptor or other setting that only a client follows. */
    public Optional<LocalLog> localLog() {
        boolean needsClient = properties.keySet().stream()
                .anyMatch(name -> ConsumerConfig.configNames().contains(name) && !WITHOUT_CONSUMER.contains(name));
        return needsClient ? Optional.empty() : LocalLog.at(bootstrapServers());
    }

    /** A consumer of raw bytes. */
    public Consumer<byte[], byte[]> consumer(ConsumerProfile profile) {
        return consumer(profile, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public <K extends @Nullable Object, V extends @Nullable Object> Consumer<K, V> consumer(
            ConsumerProfile profile, Deserializer<K> keys, Deserializer<V> values) {
        return new KafkaConsumer<>(settings(profile), keys, values);
    }

    /** A producer of raw bytes. */
    public Producer<byte[], byte[]> producer(ProducerProfile profile) {
        return producer(profile, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public <K, V> Producer<K, V> producer(ProducerProfile profile, Serializer<K> keys, Serializer<V> values) {
        Map<String, Object> settings = settings(profile);
        Producer<K, V> producer = new KafkaProducer<>(settings, keys, values);
        long maxBlockMillis = settings.containsKey(ProducerConfig.MAX_BLOCK_MS_CONFIG)
                ? millis(settings, ProducerConfig.MAX_BLOCK_MS_CONFIG)
                : KAFKA_MAX_BLOCK_MILLIS;
        ProcessLead lead = ProcessLead.current().orElse(null);
        return lead == null ? producer : new GatedProducer<>(producer, lead.gate(), Duration.ofMillis(maxBlockMillis));
    }

    /** An admin client without metrics reporters, whose calls time out as the user's properties or Kafka's defaults say. */
    public Admin admin() {
        ProcessLead lead = ProcessLead.current().orElse(null);
        return lead == null ? Admin.create(adminSettings()) : new GatedAdmin(adminSettings(), lead.gate());
    }

    /** An admin client whose calls fail after {@code timeout}, whatever the user's properties say. */
    public Admin admin(Duration timeout) {
        return withTimeout(timeout).admin();
    }

    /** The same without a {@link LeaderGate}, for the election itself. */
    public Admin ungatedAdmin(Duration timeout) {
        return Admin.create(withTimeout(timeout).adminSettings());
    }

    private KafkaClients withTimeout(Duration timeout) {
        return with(DEFAULT_API_TIMEOUT_MS_CONFIG, timeout.toMillis())
                .with(REQUEST_TIMEOUT_MS_CONFIG, timeout.toMillis());
    }

    /** The settings that {@link #consumer} uses. They may contain passwords. */
    public Map<String, Object> settings(ConsumerProfile profile) {
        Map<String, Object> settings = merge(profile.defaults(), ConsumerConfig.configNames(), profile.required());
        fitRequestTimeout(settings, DEFAULT_API_TIMEOUT_MS_CONFIG, 0);
        return settings;
    }

    /** The settings that {@link #producer} uses. They may contain passwords. */
    public Map<String, Object> settings(ProducerProfile profile) {
        Map<String, Object> settings = merge(profile.defaults(), ProducerConfig.configNames(), Map.of());
        long lingerMillis = millis(settings, LINGER_MS_CONFIG);
        if (isSet(DELIVERY_TIMEOUT_MS_CONFIG) && !isSet(LINGER_MS_CONFIG)) {
            lingerMillis = Math.min(lingerMillis, spareDeliveryMillis(settings));
            settings.put(LINGER_MS_CONFIG, Long.toString(lingerMillis));
        }
        fitRequestTimeout(settings, DELIVERY_TIMEOUT_MS_CONFIG, lingerMillis);
        return settings;
    }

    /** The settings that {@link #admin()} uses. They may contain passwords. */
    public Map<String, Object> adminSettings() {
        Map<String, Object> settings = merge(WITHOUT_METRICS, AdminClientConfig.configNames(), Map.of());
        fitRequestTimeout(settings, DEFAULT_API_TIMEOUT_MS_CONFIG, 0);
        return settings;
    }

    private Map<String, Object> merge(Map<String, ?> defaults, Set<String> known, Map<String, ?> required) {
        Map<String, Object> settings = new HashMap<>(defaults);
        settings.put(CLIENT_ID_CONFIG, clientId);
        putApplicable(properties, known, settings);
        settings.putAll(required);
        putApplicable(overrides, known, settings);
        return settings;
    }

    private static void putApplicable(Map<String, String> from, Set<String> known, Map<String, Object> settings) {
        from.forEach((name, value) -> {
            if (known.contains(name) || !isKnown(name)) {
                settings.put(name, value);
            }
        });
    }

    private static boolean isKnown(String name) {
        return ConsumerConfig.configNames().contains(name)
                || ProducerConfig.configNames().contains(name)
                || AdminClientConfig.configNames().contains(name);
    }

    /** How long a record can linger and still leave time for its request within the delivery timeout. */
    private long spareDeliveryMillis(Map<String, Object> settings) {
        long deliveryMillis = millis(settings, DELIVERY_TIMEOUT_MS_CONFIG);
        return isSet(REQUEST_TIMEOUT_MS_CONFIG)
                ? Math.max(0, deliveryMillis - millis(settings, REQUEST_TIMEOUT_MS_CONFIG))
                : deliveryMillis / 2;
    }

    /** Kafka rejects a timeout for a whole call that is shorter than the one for a request, even if that is only a default. */
    private void fitRequestTimeout(Map<String, Object> settings, String callTimeout, long lingerMillis) {
        if (!isSet(callTimeout) || isSet(REQUEST_TIMEOUT_MS_CONFIG)) {
            return;
        }
        long availableMillis = millis(settings, callTimeout) - lingerMillis;
        long requestMillis = settings.containsKey(REQUEST_TIMEOUT_MS_CONFIG)
                ? millis(settings, REQUEST_TIMEOUT_MS_CONFIG)
                : KAFKA_REQUEST_TIMEOUT_MILLIS;
        if (availableMillis < requestMillis) {
            settings.put(REQUEST_TIMEOUT_MS_CONFIG, Long.toString(Math.max(1, availableMillis)));
        }
    }

    /** Whether the user or the caller has chosen a value, as opposed to a profile. */
    private boolean isSet(String name) {
        return properties.containsKey(name) || overrides.containsKey(name);
    }

    /** A malformed number fails with the {@code ConfigException} that the client itself would throw. */
    private static long millis(Map<String, Object> settings, String name) {
        return (Long) ConfigDef.parseType(name, settings.getOrDefault(name, "0"), ConfigDef.Type.LONG);
    }
}
