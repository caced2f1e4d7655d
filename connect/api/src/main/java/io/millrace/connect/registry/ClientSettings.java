package io.millrace.connect.registry;

import io.millrace.connect.TableOptions;
import io.millrace.connect.TlsStores;
import io.millrace.kafka.SchemaRegistryClient.Credentials;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the settings of Confluent's client. Each is removed when it is used, so that those without an effect remain. */
final class ClientSettings {
    /** Confluent's client takes each name with and without it. */
    private static final String NAMESPACE = "schema.registry.";

    private static final Duration EXPIRY_BUFFER = Duration.ofMinutes(5);

    private final TableOptions options;
    private final Map<String, String> values = new TreeMap<>();

    /** By setting, the option that gave it. */
    private final Map<String, String> origins = new HashMap<>();

    ClientSettings(TableOptions options) {
        this.options = options;
    }

    void put(String option, String setting, String value) {
        String name = setting.startsWith(NAMESPACE) ? setting.substring(NAMESPACE.length()) : setting;
        String other = values.put(name, value);
        if (other != null && !other.equals(value)) {
            throw options.wrong(
                    "the options " + option(name) + " and '" + options.prefix() + option + "' have different values",
                    "Remove one of them.");
        }
        origins.put(name, option);
    }

    TlsStores stores() {
        Map<String, String> given = new HashMap<>();
        for (String key : TlsStores.OPTIONS) {
            String value = values.remove("ssl." + key);
            if (value != null) {
                given.put(key, value);
            }
        }
        values.remove("ssl.endpoint.identification.algorithm", "https"); // host names are always verified
        return TlsStores.of("the schema registry", given, "");
    }

    @Nullable
    InetSocketAddress proxy() {
        String host = values.remove("proxy.host");
        if (host == null) {
            return null;
        }
        return InetSocketAddress.createUnresolved(
                host, number("proxy.port", required("proxy.port", "a proxy"), 1, 65_535));
    }

    Duration timeout(String name) {
        String millis = values.remove(name);
        return millis == null ? RegistryOptions.TIMEOUT : Duration.ofMillis(number(name, millis, 1, Integer.MAX_VALUE));
    }

    /** The credentials, given the client that may have to ask for a token. */
    Function<HttpClient, Credentials> login(URI registry, Duration timeout) {
        String basicSource = "basic.auth.credentials.source";
        String bearerSource = "bearer.auth.credentials.source";
        if (!values.containsKey(bearerSource) && !values.containsKey("bearer.auth.token")) {
            String source =
                    values.getOrDefault(basicSource, values.containsKey("basic.auth.user.info") ? "USER_INFO" : "URL");
            Credentials basic = Credentials.basic(
                    switch (source) {
                        case "URL" -> registry.getUserInfo();
                        case "USER_INFO" -> required("basic.auth.user.info", source);
                        default ->
                            throw unsupported(basicSource, "It can be URL, or USER_INFO with 'basic-auth.user-info'.");
                    });
            values.remove(basicSource);
            return http -> basic;
        }
        Map<String, String> headers = new HashMap<>();
        Map.of(
                        "bearer.auth.logical.cluster",
                        "target-sr-cluster",
                        "bearer.auth.identity.pool.id",
                        "Confluent-Identity-Pool-Id")
                .forEach((name, header) -> {
                    String value = values.remove(name);
                    if (value != null) {
                        headers.put(header, value);
                    }
                });
        String source = values.getOrDefault(bearerSource, "STATIC_TOKEN");
        Function<HttpClient, Credentials> login = switch (source) {
            case "STATIC_TOKEN" -> {
                headers.put("Authorization", "Bearer " + required("bearer.auth.token", source));
                yield http -> () -> headers;
            }
            case "OAUTHBEARER" -> {
                OAuthTokens.Issuer issuer = issuer(source, timeout);
                yield http -> new OAuthTokens(http, issuer, headers);
            }
            default ->
                throw unsupported(
                        bearerSource,
                        "It can be STATIC_TOKEN, or OAUTHBEARER with 'properties.bearer.auth.issuer.endpoint.url'.");
        };
        values.remove(bearerSource);
        return login;
    }

    private OAuthTokens.Issuer issuer(String source, Duration timeout) {
        String address = "bearer.auth.issuer.endpoint.url";
        String buffer = "bearer.auth.cache.expiry.buffer.seconds";
        String seconds = values.remove(buffer);
        return new OAuthTokens.Issuer(
                RegistryOptions.parse(required(address, source))
                        .orElseThrow(() -> options.wrong(
                                "option " + option(address) + " is not an HTTP URL",
                                "It looks like https://login.example.com/token.")),
                required("bearer.auth.client.id", source),
                required("bearer.auth.client.secret", source),
                values.remove("bearer.auth.scope"),
                seconds == null ? EXPIRY_BUFFER : Duration.ofSeconds(number(buffer, seconds, 0, Integer.MAX_VALUE)),
                timeout);
    }

    void refuseUnused() {
        if (!values.isEmpty()) {
            throw unsupported(
                    values.keySet().iterator().next(),
                    "Remove it. Millrace takes the settings of Confluent's client for one kind of login, for key stores, for a proxy and for timeouts.");
        }
    }

    private String required(String name, String purpose) {
        String value = values.remove(name);
        if (value == null) {
            throw options.wrong("option " + option(name) + " is missing", "It is required for " + purpose + ".");
        }
        return value;
    }

    private int number(String name, String text, int min, int max) {
        long value = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
        if (value < min || value > max) {
            throw options.wrong(
                    "option " + option(name) + " is '" + text + "'", "It can be from " + min + " to " + max + ".");
        }
        return (int) value;
    }

    private RuntimeException unsupported(String name, String hint) {
        return options.notNative(origin(name), hint);
    }

    private String option(String name) {
        return "'" + options.prefix() + origin(name) + "'";
    }

    private String origin(String name) {
        return origins.getOrDefault(name, "properties." + name);
    }
}
