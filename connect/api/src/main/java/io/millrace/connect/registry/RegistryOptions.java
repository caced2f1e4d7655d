package io.millrace.connect.registry;

import io.millrace.connect.TableOptions;
import io.millrace.connect.TlsStores;
import io.millrace.kafka.SchemaRegistryClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Where a registry is and how to get in, by the options that Flink's formats have for it. What they pass on to Confluent's client
 * under {@code properties.} is taken where it has the same meaning here.
 *
 * @param urls of one registry, tried in turn
 * @param authorization the header that lets us in; null for none
 * @param stores the files with certificates
 * @param table whose options these are, for messages; null for none
 * @param patience how long to wait for an answer; null: as long as it takes
 */
public record RegistryOptions(
        List<URI> urls,
        @Nullable String authorization,
        TlsStores stores,
        @Nullable String table,
        @Nullable Duration patience) {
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
        Map<String, String> client = new TreeMap<>(options.find(PROPERTIES).orElse(Map.of()));
        client.putAll(options.allUnder(PROPERTIES.key() + "."));
        for (String key : client.keySet()) {
            if (!FOR_CLIENT.containsValue(key)) {
                throw options.notNative(PROPERTIES.key() + "." + key);
            }
        }
        FOR_CLIENT.forEach((option, key) -> options.find(option).ifPresent(value -> client.put(key, value)));
        List<URI> urls = urls(options);
        return new RegistryOptions(
                urls,
                authorization(client, urls.get(0), options),
                TlsStores.of("the schema registry", client, "schema.registry.ssl."),
                options.table().name(),
                null);
    }

    /**
     * For people who wait for the answer.
     *
     * @param url with {@code user:password@} before the host if it needs that
     * @throws IllegalArgumentException if it is none
     */
    public static RegistryOptions at(String url, Duration patience) {
        URI parsed = parse(url).orElseThrow(() -> new IllegalArgumentException(url));
        return new RegistryOptions(
                List.of(parsed),
                SchemaRegistryClient.basicAuthorization(parsed.getUserInfo()),
                TlsStores.of("the schema registry", Map.of(), ""),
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
            Optional<URI> parsed = parse(url.trim());
            urls.add(parsed.orElseThrow(() -> options.wrong(
                    "'" + url.trim() + "' is not a valid schema registry URL",
                    "It looks like http://localhost:8081.")));
        }
        return urls;
    }

    private static Optional<URI> parse(String url) {
        try {
            URI uri = URI.create(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
            return uri.getHost() != null && Set.of("http", "https").contains(uri.getScheme())
                    ? Optional.of(uri)
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static @Nullable String authorization(Map<String, String> client, URI url, TableOptions options) {
        String token = client.get("bearer.auth.token");
        String bearerSource = client.getOrDefault("bearer.auth.credentials.source", "STATIC_TOKEN");
        if (!bearerSource.equals("STATIC_TOKEN")) {
            throw options.notNative("bearer-auth.credentials-source' = '" + bearerSource);
        } else if (token != null) {
            return "Bearer " + token;
        }
        String user = client.get("basic.auth.user.info");
        String basicSource = client.getOrDefault("basic.auth.credentials.source", user == null ? "URL" : "USER_INFO");
        if (!Arrays.asList("URL", "USER_INFO").contains(basicSource)) {
            throw options.notNative("basic-auth.credentials-source' = '" + basicSource);
        }
        return SchemaRegistryClient.basicAuthorization(basicSource.equals("URL") ? url.getUserInfo() : user);
    }

    private static ConfigOption<String> text(String key, String... fallbackKeys) {
        return ConfigOptions.key(key).stringType().noDefaultValue().withFallbackKeys(fallbackKeys);
    }
}
