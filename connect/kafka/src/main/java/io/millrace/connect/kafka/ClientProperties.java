package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.kafka.KafkaClients;
import io.millrace.plan.changelog.KeyedChangelogs;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code properties.*} of a table: settings of Kafka's clients under Kafka's names. {@link KafkaClients} says which of them
 * override its profiles.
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

    private static final Set<String> OURS =
            Set.of(MovedKeys.PROPERTY, KeyedChangelogs.EXACT_EVENTS.substring("properties.".length()));

    /** A transaction takes milliseconds; its process may stand still for seconds. */
    private static final int TRANSACTION_TIMEOUT_MILLIS = 10_000;

    private static final Set<String> RESETS = Set.of("earliest", "latest", "none");
    private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "[::1]");

    private final Map<String, String> given;
    private final String clientId;
    private final KafkaClients clients;

    private ClientProperties(Map<String, String> given, String clientId) {
        this.given = BrokerLogins.into(given);
        this.clientId = clientId;
        Map<String, String> forKafka = new HashMap<>(this.given);
        forKafka.keySet().removeAll(FLINKS);
        forKafka.keySet().removeAll(OURS);
        this.clients = KafkaClients.of(forKafka, clientId);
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
        apiTimeout();
        deliveryTimeout();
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
        known.addAll(OURS);
        for (String name : names) {
            if (!known.contains(name)) {
                String meant = NearestName.of(name, known)
                        .map(nearest -> " Did you mean '" + PREFIX + nearest + "'?")
                        .orElse("");
                LOG.warn("Kafka clients have no property '{}' (table={}).{}", name, table, meant);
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

    /** See {@link MovedKeys}. */
    boolean checksKeyPartitions() {
        return !"false".equalsIgnoreCase(given.get(MovedKeys.PROPERTY));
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

    /** Whether there is a login, a compression or another setting that only Kafka's producer follows. */
    boolean needsProducer() {
        return given.keySet().stream()
                .anyMatch(name -> ProducerConfig.configNames().contains(name)
                        && !name.equals(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG));
    }

    /** Whether the user's code sees, and may change, the events of this table. */
    boolean hasInterceptors() {
        return given.containsKey(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
    }

    IsolationLevel isolation() {
        String level = given.getOrDefault(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "");
        return level.strip().equals("read_uncommitted")
                ? IsolationLevel.READ_UNCOMMITTED
                : IsolationLevel.READ_COMMITTED;
    }

    /** How long a broker may be away; null if the table does not say. */
    @Nullable
    Duration apiTimeout() {
        return millis(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
    }

    /** How long a broker may take no events; null if the table does not say. */
    @Nullable
    Duration deliveryTimeout() {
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

    /** These properties, with a compression unless the table has chosen one. */
    ClientProperties withDefaultCompression(String codec) {
        Map<String, String> all = new HashMap<>(given);
        all.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, codec);
        return new ClientProperties(all, clientId);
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

    /** Creates the table's clients. */
    KafkaClients clients() {
        return clients;
    }
}
