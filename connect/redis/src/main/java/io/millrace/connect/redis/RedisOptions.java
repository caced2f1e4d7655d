package io.millrace.connect.redis;

import io.millrace.connect.TableOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.util.TimeUtils;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;

/**
 * Where a server is, by the names that most connectors for Flink have for it.
 *
 * @param nodes one server, or some nodes of a cluster
 * @param timeout for a connection, and for an answer
 * @param patience how long the server may be away; null if the user does not say
 */
record RedisOptions(
        String table,
        Set<HostAndPort> nodes,
        boolean isCluster,
        @Nullable String username,
        @Nullable String password,
        int database,
        boolean isEncrypted,
        Duration timeout,
        @Nullable Duration patience) {
    static final ConfigOption<Duration> PATIENCE =
            ConfigOptions.key("connection.max-retry-timeout").durationType().noDefaultValue();
    static final ConfigOption<String> TTL =
            ConfigOptions.key("ttl").stringType().noDefaultValue();

    private static final ConfigOption<String> HOST =
            ConfigOptions.key("host").stringType().noDefaultValue();
    private static final ConfigOption<Integer> PORT =
            ConfigOptions.key("port").intType().defaultValue(6379);
    private static final ConfigOption<String> CLUSTER_NODES =
            ConfigOptions.key("cluster-nodes").stringType().noDefaultValue();
    private static final ConfigOption<String> USERNAME =
            ConfigOptions.key("username").stringType().noDefaultValue();
    private static final ConfigOption<String> PASSWORD =
            ConfigOptions.key("password").stringType().noDefaultValue();
    private static final ConfigOption<Integer> DATABASE =
            ConfigOptions.key("database").intType().defaultValue(0);
    private static final ConfigOption<Boolean> SSL =
            ConfigOptions.key("ssl").booleanType().defaultValue(false);
    private static final ConfigOption<Duration> TIMEOUT =
            ConfigOptions.key("timeout").durationType().defaultValue(Duration.ofSeconds(10));

    static RedisOptions read(TableOptions options) {
        String cluster = options.find(CLUSTER_NODES).orElse(null);
        String host = options.find(HOST).orElse(null);
        if ((cluster == null) == (host == null)) {
            throw options.wrong(
                    "exactly one of 'host' and 'cluster-nodes' must be set",
                    "Give 'host' for a single server, 'cluster-nodes' for a cluster: 'a:7000,b:7000'.");
        }
        int port = options.get(PORT);
        int database = options.get(DATABASE);
        if (cluster != null && database != 0) {
            throw options.wrong("'database' is " + database + ", and a cluster has only one", "Leave it out.");
        }
        return new RedisOptions(
                options.table().name(),
                host == null ? nodes(options, String.valueOf(cluster)) : Set.of(new HostAndPort(host.trim(), port)),
                cluster != null,
                options.find(USERNAME).orElse(null),
                options.find(PASSWORD).orElse(null),
                database,
                options.get(SSL),
                options.get(TIMEOUT),
                options.find(PATIENCE).orElse(null));
    }

    private static Set<HostAndPort> nodes(TableOptions options, String text) {
        try {
            Set<HostAndPort> nodes = new LinkedHashSet<>();
            Arrays.stream(text.split("[,;]")).forEach(node -> nodes.add(HostAndPort.from(node.trim())));
            return nodes;
        } catch (IllegalArgumentException e) {
            throw options.wrong("'cluster-nodes' has no addresses: " + text, "Write them like a:7000,b:7000.");
        }
    }

    /** How long a row stays after it was written last; null: for ever. Other connectors take a number for seconds, Flink for less. */
    static @Nullable Long ttlMillis(TableOptions options) {
        String text = options.find(TTL).orElse("").trim();
        if (text.isEmpty()) {
            return null;
        }
        try {
            long millis =
                    text.matches("\\d+") ? 0 : TimeUtils.parseDuration(text).toMillis();
            if (millis > 0) {
                return millis;
            }
        } catch (IllegalArgumentException e) {
            // The message that follows says how it has to be.
        }
        throw options.wrong("'ttl' is '" + text + "'", "Write it with its unit: 30 s, 12 h, 7 d.");
    }

    /** The server for messages. */
    String server() {
        return "Redis at " + nodes.iterator().next();
    }

    /** Without the password, should anybody print it. */
    @Override
    public String toString() {
        return table + " (" + server() + ")";
    }
}
