package io.millrace.connect.registry;

import io.millrace.connect.TableOptions;
import io.millrace.connect.TlsStores;
import io.millrace.kafka.SchemaRegistryClient.Credentials;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Where a registry is and how to log in, by the options of Flink's formats and, under {@code properties.}, those of Confluent's client.
 *
 * @param urls of one registry, tried in turn
 * @param login gives the credentials for a client
 * @param table whose options these are, for messages; null for none
 * @param patience how long to wait for an answer; null: as long as it takes
 */
public record RegistryOptions(
        List<URI> urls,
        Function<HttpClient, Credentials> login,
        TlsStores stores,
        @Nullable InetSocketAddress proxy,
        Duration connectTimeout,
        Duration readTimeout,
        @Nullable String table,
        @Nullable Duration patience) {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    public static final ConfigOption<String> URL = text("url", "schema-registry.url");
    public static final ConfigOption<String> SUBJECT = text("subject", "schema-registry.subject");
    public static final ConfigOption<String> SCHEMA = text("schema", "schema-registry.schema");

    private static final ConfigOption<Map<String, String>> PROPERTIES =
            ConfigOptions.key("properties").mapType().noDefaultValue();

    /** Options, and how Confluent's client calls the same. */
    private static final Map<ConfigOption<String>, String> FOR_CLIENT = Map.of(
            text("ssl.keystore.location"), "schema.registry.ssl.keystore.location",
            text("ssl.keystore.password"), "schema.registry.ssl.keystore.password",
            text("ssl.truststore.location"), "schema.registry.ssl.truststore.location",
            text("ssl.truststore.password"), "schema.registry.ssl.truststore.password",
            text("basic-auth.credentials-source"), "basic.auth.credentials.source",
            text("basic-auth.user-info"), "basic.auth.user.info",
            text("bearer-auth.credentials-source"), "bearer.auth.credentials.source",
            text("bearer-auth.token"), "bearer.auth.token");

    public RegistryOptions {
        urls = List.copyOf(urls);
    }

    /** All of them, for Flink's planner. */
    public static Set<ConfigOption<?>> all() {
        Set<ConfigOption<?>> all = new LinkedHashSet<>(List.of(URL, SUBJECT, SCHEMA, PROPERTIES));
        all.addAll(FOR_CLIENT.keySet());
        return all;
    }

    /** @param options without the prefix of the format */
    public static RegistryOptions read(TableOptions options) {
        ClientSettings client = new ClientSettings(options);
        Map<String, String> properties = new TreeMap<>(options.find(PROPERTIES).orElse(Map.of()));
        properties.putAll(options.allUnder(PROPERTIES.key() + "."));
        properties.forEach((key, value) -> client.put(PROPERTIES.key() + "." + key, key, value));
        FOR_CLIENT.forEach(
                (option, key) -> options.find(option).ifPresent(value -> client.put(option.key(), key, value)));
        List<URI> urls = urls(options);
        Duration readTimeout = client.timeout("http.read.timeout.ms");
        RegistryOptions read = new RegistryOptions(
                urls,
                client.login(urls.get(0), readTimeout),
                client.stores(),
                client.proxy(),
                client.timeout("http.connect.timeout.ms"),
                readTimeout,
                options.table().name(),
                null);
        client.refuseUnused();
        return read;
    }

    /**
     * For people who wait for the answer.
     *
     * @param url with {@code user:password@} before the host if it needs that
     * @throws IllegalArgumentException if it is none
     */
    public static RegistryOptions at(String url, Duration patience) {
        URI parsed = parse(url.replaceFirst("/$", "")).orElseThrow(() -> new IllegalArgumentException(url));
        return new RegistryOptions(
                List.of(parsed),
                http -> Credentials.basic(parsed.getUserInfo()),
                TlsStores.of("the schema registry", Map.of(), ""),
                null,
                TIMEOUT,
                TIMEOUT,
                null,
                patience);
    }

    /** As in Flink, a topic has a subject for its keys and one for its values. */
    public static String subject(TableOptions options) {
        Optional<String> topic = Optional.ofNullable(options.table().options().get("topic"));
        String part = options.prefix().startsWith("key.") ? "-key" : "-value";
        return options.find(SUBJECT)
                .or(() -> topic.map(name -> name + part))
                .orElseThrow(() -> options.wrong(
                        "'" + options.prefix() + SUBJECT.key() + "' is missing",
                        "It sets the subject under which the schema is registered."));
    }

    private static List<URI> urls(TableOptions options) {
        List<URI> urls = new ArrayList<>();
        for (String url : options.get(URL).split(",")) {
            Optional<URI> parsed = parse(url.trim().replaceFirst("/$", ""));
            urls.add(parsed.orElseThrow(() -> options.wrong(
                    "'" + url.trim() + "' is not a valid schema registry URL",
                    "It looks like http://localhost:8081.")));
        }
        return urls;
    }

    static Optional<URI> parse(String url) {
        try {
            URI uri = URI.create(url);
            return uri.getHost() != null && Set.of("http", "https").contains(uri.getScheme())
                    ? Optional.of(uri)
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static ConfigOption<String> text(String key, String... fallbackKeys) {
        return ConfigOptions.key(key).stringType().noDefaultValue().withFallbackKeys(fallbackKeys);
    }
}
