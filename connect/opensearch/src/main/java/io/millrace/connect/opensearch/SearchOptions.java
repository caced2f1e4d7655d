package io.millrace.connect.opensearch;

import io.millrace.connect.TableOptions;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.jspecify.annotations.Nullable;

/**
 * Where documents go and in which portions, by the options of Flink's connectors.
 *
 * @param product whose server it is, for messages
 * @param hosts addresses that requests begin with; any of them will do
 * @param authorization the header of that name; null: the server wants none
 * @param requestTimeout how long an answer may take
 * @param patience how long the server may be away; null if the user does not say
 * @param bulkActions documents that go with one request at most
 * @param bulkBytes bytes that do
 * @param maxInitialRefusals the sink stops if more documents than this are refused before one is taken
 */
record SearchOptions(
        String product,
        String table,
        List<URI> hosts,
        @Nullable String authorization,
        ServerTrust trust,
        Duration connectTimeout,
        Duration requestTimeout,
        @Nullable Duration patience,
        int bulkActions,
        long bulkBytes,
        int maxInitialRefusals,
        Retries retries,
        int maxWriters) {

    static final ConfigOption<Integer> MAX_INITIAL_REFUSALS =
            ConfigOptions.key("sink.max-initial-refusals").intType().defaultValue(100);
    static final ConfigOption<Duration> PATIENCE =
            ConfigOptions.key("connection.max-retry-timeout").durationType().noDefaultValue();

    private static final ConfigOption<List<String>> HOSTS =
            ConfigOptions.key("hosts").stringType().asList().noDefaultValue();
    private static final ConfigOption<String> USERNAME =
            ConfigOptions.key("username").stringType().noDefaultValue();
    private static final ConfigOption<String> PASSWORD =
            ConfigOptions.key("password").stringType().noDefaultValue();
    private static final ConfigOption<String> PATH_PREFIX =
            ConfigOptions.key("connection.path-prefix").stringType().defaultValue("");
    private static final ConfigOption<Duration> REQUEST_TIMEOUT =
            ConfigOptions.key("connection.request-timeout").durationType().noDefaultValue();
    private static final ConfigOption<Duration> CONNECTION_TIMEOUT =
            ConfigOptions.key("connection.timeout").durationType().defaultValue(Duration.ofSeconds(10));

    /** Longer than the minute that the server itself waits for its shards: what it still does must not overtake what follows. */
    private static final ConfigOption<Duration> SOCKET_TIMEOUT =
            ConfigOptions.key("socket.timeout").durationType().defaultValue(Duration.ofMinutes(2));

    private static final ConfigOption<Integer> MAX_ACTIONS =
            ConfigOptions.key("sink.bulk-flush.max-actions").intType().defaultValue(1000);
    private static final ConfigOption<MemorySize> MAX_SIZE =
            ConfigOptions.key("sink.bulk-flush.max-size").memoryType().defaultValue(MemorySize.ofMebiBytes(2));
    private static final ConfigOption<Duration> INTERVAL =
            ConfigOptions.key("sink.bulk-flush.interval").durationType().noDefaultValue();
    private static final ConfigOption<Integer> MAX_BUFFERED =
            ConfigOptions.key("sink.bulk-flush.max-buffered-actions").intType().noDefaultValue();
    private static final ConfigOption<Integer> MAX_IN_FLIGHT =
            ConfigOptions.key("sink.bulk-flush.max-in-flight-actions").intType().noDefaultValue();
    private static final ConfigOption<DeliveryGuarantee> GUARANTEE = ConfigOptions.key("sink.delivery-guarantee")
            .enumType(DeliveryGuarantee.class)
            .defaultValue(DeliveryGuarantee.AT_LEAST_ONCE);

    private static final int USUAL_PORT = 9200;
    private static final int HTTPS_PORT = 443;

    static SearchOptions read(TableOptions options, String product) {
        // Whoever asks for less than at least once gets more.
        if (options.get(GUARANTEE) == DeliveryGuarantee.EXACTLY_ONCE) {
            throw options.wrong(
                    "'sink.delivery-guarantee' is exactly-once, and " + product + " has no transactions",
                    "Leave it out: a document that is written again is the same document.");
        }
        // Rows never wait longer than the server needs for those before, and never more of them than the engine lets on
        // their way.
        options.allow(List.of(INTERVAL));
        options.withoutEffect(MAX_BUFFERED, "the engine limits what waits");
        options.withoutEffect(MAX_IN_FLIGHT, "the engine limits what waits");
        options.withoutEffect(REQUEST_TIMEOUT, "no request waits for a connection");
        int actions = options.get(MAX_ACTIONS);
        long bytes = options.get(MAX_SIZE).getBytes();
        return new SearchOptions(
                product,
                options.table().name(),
                hosts(options),
                authorization(options),
                ServerTrust.read(options),
                options.get(CONNECTION_TIMEOUT),
                options.get(SOCKET_TIMEOUT),
                options.find(PATIENCE).orElse(null),
                actions <= 0 ? Integer.MAX_VALUE : actions,
                bytes <= 0 ? Long.MAX_VALUE : bytes,
                options.get(MAX_INITIAL_REFUSALS),
                Retries.read(options),
                options.maxWriters());
    }

    private static List<URI> hosts(TableOptions options) {
        String prefix = options.get(PATH_PREFIX).replaceAll("^/+|/+$", "");
        List<URI> hosts = new ArrayList<>();
        for (String host : options.get(HOSTS)) {
            hosts.addAll(addresses(options, host.trim(), prefix.isEmpty() ? "" : "/" + prefix));
        }
        if (hosts.isEmpty()) {
            throw options.wrong("'hosts' is empty", "Write it like http://localhost:9200, with ; between several.");
        }
        return hosts;
    }

    /** Hosted clusters answer at the port of HTTPS, which is tried when nobody answers at the usual one. */
    private static List<URI> addresses(TableOptions options, String text, String prefix) {
        try {
            URI given = new URI(text);
            boolean isWeb = "http".equals(given.getScheme()) || "https".equals(given.getScheme());
            if (isWeb && given.getHost() != null && given.getQuery() == null && given.getFragment() == null) {
                if (given.getUserInfo() != null) {
                    throw options.wrong(
                            "an address in 'hosts' has a user in it", "Give 'username' and 'password' instead.");
                }
                String path = given.getPath().replaceAll("/+$", "") + prefix;
                int port = given.getPort() < 0 ? USUAL_PORT : given.getPort();
                URI address = new URI(given.getScheme(), null, given.getHost(), port, path, null, null);
                return given.getPort() < 0 && given.getScheme().equals("https")
                        ? List.of(address, new URI("https", null, given.getHost(), HTTPS_PORT, path, null, null))
                        : List.of(address);
            }
        } catch (URISyntaxException e) {
            // The message that follows says how it has to be.
        }
        throw options.wrong(
                "'hosts' has no valid server address: " + text.replaceFirst("//.*@", "//"),
                "Write it like http://localhost:9200, with ; between several.");
    }

    private static @Nullable String authorization(TableOptions options) {
        String user = options.find(USERNAME).orElse(null);
        String password = options.find(PASSWORD).orElse(null);
        if ((user == null) != (password == null)) {
            throw options.wrong("'username' and 'password' must be given together", null);
        }
        return user == null
                ? null
                : "Basic "
                        + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** The server for messages. */
    String server() {
        return product + " at " + hosts.get(0).getAuthority();
    }

    /** Without the password, should anybody print it. */
    @Override
    public String toString() {
        return table + " (" + server() + ")";
    }
}
