package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code properties.*} of a table: settings of Kafka's clients in Kafka's names, handed to the client that knows them.
 * What is given wins over the defaults chosen here; what the engine must decide itself (the deserializers, committing by
 * itself) wins over both, as in Flink.
 */
final class ClientProperties {
    private static final Logger LOG = LoggerFactory.getLogger(ClientProperties.class);
    static final String PREFIX = "properties.";

    /** Properties that Flink's connector adds to Kafka's. */
    private static final Set<String> FLINKS = Set.of(
            "commit.offsets.on.checkpoint",
            "partition.discovery.interval.ms",
            "client.id.prefix",
            "register.consumer.metrics");

    private static final String NO_LIMIT = Integer.toString(Integer.MAX_VALUE);

    /** Kafka's own, which the times for a whole call must not be shorter than. */
    private static final long REQUEST_TIMEOUT_MILLIS = 30_000;

    /** A transaction takes milliseconds; its process may stand still for seconds. */
    private static final int TRANSACTION_TIMEOUT_MILLIS = 10_000;

    /** For clients that live for a moment: half of their time would go into names for measurements that nobody sees. */
    private static final Map<String, String> UNMEASURED = Map.of(
            CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG,
            "false",
            CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG,
            "");

    private static final Set<String> RESETS = Set.of("earliest", "latest", "none");
    private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "[::1]");

    private final Map<String, String> given;
    private final String clientId;

    private ClientProperties(Map<String, String> given, String clientId) {
        this.given = BrokerLogins.into(given);
        this.clientId = clientId;
        TokenAddresses.allow(this.given.get(TokenAddresses.PROPERTY));
    }

    /** Reads them from the options of a table. */
    static ClientProperties of(TableOptions options) {
        options.get(KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS);
        Map<String, String> given = new HashMap<>(options.allUnder(PREFIX));
        given.replaceAll((name, value) -> KafkaClasses.ofKafka(value));
        String table = options.table().name();
        warnOfUnknown(given.keySet(), table);
        ClientProperties properties = new ClientProperties(given, "millrace-" + table);
        try {
            properties.check();
        } catch (MillraceException e) {
            throw e.with("table", table);
        }
        return properties;
    }

    /** Finds bad values of what is used here; of the rest the clients tell. */
    private void check() {
        offsetReset();
        patience();
        deliveryPatience();
    }

    /** Takes them from options that are known to be right. */
    static ClientProperties under(Map<String, String> options, String clientId) {
        Map<String, String> given = new HashMap<>();
        options.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                given.put(key.substring(PREFIX.length()), value);
            }
        });
        return of(given, clientId);
    }

    /** For what is no table. */
    static ClientProperties of(Map<String, String> given, String clientId) {
        return new ClientProperties(Map.copyOf(given), clientId);
    }

    /** Interceptors and the like bring properties of their own, so an unknown name is no error. */
    private static void warnOfUnknown(Set<String> names, String table) {
        Set<String> known = new TreeSet<>(ConsumerConfig.configNames());
        known.addAll(ProducerConfig.configNames());
        known.addAll(AdminClientConfig.configNames());
        known.addAll(FLINKS);
        for (String name : names) {
            if (!known.contains(name)) {
                String meant = NearestName.of(name, known)
                        .map(nearest -> " Did you mean '" + PREFIX + nearest + "'?")
                        .orElse("");
                LOG.warn("Kafka's clients know no property '{}' (table={}).{}", name, table, meant);
            }
        }
    }

    /** What the table says, by Kafka's names. */
    Map<String, String> given() {
        return given;
    }

    String bootstrapServers() {
        return given.getOrDefault(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, "");
    }

    @Nullable
    String groupId() {
        return given.get(ConsumerConfig.GROUP_ID_CONFIG);
    }

    /** Whether the positions of committed epochs are to be kept in the consumer group. */
    boolean commitsToGroup() {
        return groupId() != null && Boolean.parseBoolean(given.getOrDefault("commit.offsets.on.checkpoint", "true"));
    }

    /** What a group without a position does: {@code earliest}, {@code latest}; {@code none} fails. In any case, as in Flink. */
    String offsetReset() {
        String text = given.getOrDefault(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        String reset = text.trim().toLowerCase(Locale.ROOT);
        if (!RESETS.contains(reset)) {
            throw new MillraceException(
                    ErrorCode.OPTION,
                    "'" + PREFIX + ConsumerConfig.AUTO_OFFSET_RESET_CONFIG + "' is '" + text + "'",
                    "It can be earliest, latest or none.",
                    null);
        }
        return reset;
    }

    /** How long a broker may be away; null if the table does not say. */
    @Nullable
    Duration patience() {
        return millis(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
    }

    /** How long a broker may take no events; null if the table does not say. */
    @Nullable
    Duration deliveryPatience() {
        return millis(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG);
    }

    private @Nullable Duration millis(String name) {
        String millis = given.get(name);
        try {
            return millis == null ? null : Duration.ofMillis(Long.parseLong(millis.trim()));
        } catch (NumberFormatException e) {
            throw new MillraceException(
                    ErrorCode.OPTION,
                    "'" + PREFIX + name + "' is '" + millis + "'",
                    "Give a number of milliseconds.",
                    e);
        }
    }

    /** How long a transaction may be open: so long readers may have to wait for one whose process is gone. */
    int transactionTimeoutMillis() {
        Duration given = millis(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
        return given == null ? TRANSACTION_TIMEOUT_MILLIS : (int) given.toMillis();
    }

    /** Whether the table has settings of the producer that go with transactions. */
    boolean allowsTransactions() {
        String acknowledgements = given.getOrDefault(ProducerConfig.ACKS_CONFIG, "all");
        return (acknowledgements.equals("all") || acknowledgements.equals("-1"))
                && Boolean.parseBoolean(given.getOrDefault(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true"));
    }

    boolean compresses() {
        return !given.getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none")
                .equals("none");
    }

    /** Whether all addresses are loopback ones. */
    boolean isOnThisMachine() {
        for (String address : bootstrapServers().split(",")) {
            String host = address.trim().replaceFirst(":\\d*$", "").replaceFirst("^.*://", "");
            if (!THIS_MACHINE.contains(host)) {
                return false;
            }
        }
        return true;
    }

    /**
     * A fetch of a partition and what one poll takes out of it fit the cache of a core, so that events are decoded from there:
     * with fetches of 8 MiB a record's first byte came from memory. What may yet be taken back is not read.
     */
    Map<String, Object> forConsumer() {
        Map<String, Object> properties = new HashMap<>();
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, "1024");
        properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, Integer.toString(1 << 20));
        properties.put(ConsumerConfig.RECEIVE_BUFFER_CONFIG, "-1");
        properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        properties.put(ConsumerConfig.CLIENT_ID_CONFIG, clientId);
        addGiven(properties, ConsumerConfig.configNames());
        fitRequestTimeout(properties, ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none"); // so that the reader hears of it, and says it
        return properties;
    }

    /** For whoever reads what is there and then ends: a consumer that is closed waits for its last fetch, and that for events. */
    Map<String, Object> forLook() {
        Map<String, Object> properties = forConsumer();
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "5");
        UNMEASURED.forEach(properties::putIfAbsent);
        return properties;
    }

    /**
     * Batches large enough for throughput. An epoch is sent as a whole, so there is nothing to linger for: Kafka's own
     * default holds each event back for 5 ms. A producer that cannot take an event says so after a second: whoever sends
     * tries again, and can tell about it meanwhile. What it has taken it tries to deliver for as long as it takes, in order:
     * if it gave up, the order of a key's rows would be lost. How large an event may be is the topic's to say.
     */
    Map<String, Object> forProducer() {
        Map<String, Object> properties = new HashMap<>();
        properties.put(ProducerConfig.BATCH_SIZE_CONFIG, Integer.toString(256 << 10));
        properties.put(ProducerConfig.LINGER_MS_CONFIG, "0");
        properties.put(ProducerConfig.BUFFER_MEMORY_CONFIG, Integer.toString(64 << 20));
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, "1000");
        properties.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Integer.toString(2 * Limits.MAX_EVENT_BYTES));
        properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, NO_LIMIT);
        properties.put(ProducerConfig.CLIENT_ID_CONFIG, clientId);
        addGiven(properties, ProducerConfig.configNames());
        fitRequestTimeout(properties, ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG);
        return properties;
    }

    /**
     * A commit sends what is there, so nothing needs to leave before: then all is in one request for each broker. The next
     * transaction often finds the last one about to end, for a millisecond, and is tried again.
     *
     * @param timeoutMillis how long a transaction may be open
     */
    Map<String, Object> forTransactions(String transactionalId, int timeoutMillis) {
        Map<String, Object> properties = forProducer();
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
        properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, Integer.toString(timeoutMillis));
        if (!given.containsKey(ProducerConfig.LINGER_MS_CONFIG)) {
            properties.put(ProducerConfig.LINGER_MS_CONFIG, "1000");
        }
        if (!given.containsKey(ProducerConfig.RETRY_BACKOFF_MS_CONFIG)) {
            properties.put(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, "1");
        }
        return properties;
    }

    Map<String, Object> forAdmin() {
        Map<String, Object> properties = new HashMap<>(UNMEASURED);
        properties.put(AdminClientConfig.CLIENT_ID_CONFIG, clientId);
        addGiven(properties, AdminClientConfig.configNames());
        fitRequestTimeout(properties, AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
        return properties;
    }

    /** Kafka refuses a time for a whole call that is shorter than one for a request, its own default included. */
    private void fitRequestTimeout(Map<String, Object> properties, String whole) {
        Duration limit = millis(whole);
        if (limit != null
                && limit.toMillis() < REQUEST_TIMEOUT_MILLIS
                && !given.containsKey(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG)) {
            long linger = Long.parseLong(String.valueOf(properties.getOrDefault(ProducerConfig.LINGER_MS_CONFIG, "0")));
            properties.put(
                    CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
                    Long.toString(Math.max(1, limit.toMillis() - linger)));
        }
    }

    /** Each client gets what it knows; what nobody knows goes to all, since it is for a class that the user plugged in. */
    private void addGiven(Map<String, Object> properties, Set<String> known) {
        given.forEach((name, value) -> {
            boolean ofAnother = !known.contains(name)
                    && (ConsumerConfig.configNames().contains(name)
                            || ProducerConfig.configNames().contains(name)
                            || AdminClientConfig.configNames().contains(name)
                            || FLINKS.contains(name));
            if (!ofAnother) {
                properties.put(name, value);
            }
        });
    }
}
