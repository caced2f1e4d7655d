package io.millrace.connect.mqtt;

import io.millrace.connect.TableOptions;
import io.millrace.connect.TlsStores;
import io.millrace.data.MillraceException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Where a broker is, and how to talk to it.
 *
 * @param version5 whether in MQTT 5; else in 3.1.1
 * @param clientId by which the broker knows the session of a reader; writers have the same with an ending
 * @param sessionExpiry how long the broker keeps messages for a reader that is away
 * @param patience how long who writes waits for a broker that is away; null if the table does not say
 * @param tls null if the connection is not encrypted
 */
record BrokerOptions(
        String table,
        String host,
        int port,
        boolean version5,
        String clientId,
        @Nullable String username,
        @Nullable String password,
        int qos,
        Duration sessionExpiry,
        @Nullable Duration patience,
        @Nullable TlsStores tls) {
    static final ConfigOption<String> URL = ConfigOptions.key("url")
            .stringType()
            .noDefaultValue()
            .withDescription("Address of the broker: mqtt://HOST:1883, or mqtts://HOST:8883 for TLS.");
    static final ConfigOption<String> VERSION =
            ConfigOptions.key("version").stringType().defaultValue("5").withDescription("Of MQTT: 5 or 3.1.1.");
    static final ConfigOption<String> CLIENT_ID = ConfigOptions.key("client.id")
            .stringType()
            .noDefaultValue()
            .withDescription("By which the broker knows the reader again; 'millrace-<table>' if not given.");
    static final ConfigOption<String> USERNAME =
            ConfigOptions.key("username").stringType().noDefaultValue();
    static final ConfigOption<String> PASSWORD =
            ConfigOptions.key("password").stringType().noDefaultValue();
    static final ConfigOption<Integer> QOS = ConfigOptions.key("qos")
            .intType()
            .defaultValue(1)
            .withDescription("Quality of service: 0 (a message may be lost), 1 or 2.");
    static final ConfigOption<Duration> SESSION_EXPIRY = ConfigOptions.key("session.expiry")
            .durationType()
            .defaultValue(Duration.ofDays(7))
            .withDescription("How long the broker keeps messages while nobody reads; only in MQTT 5.");
    static final ConfigOption<Duration> PATIENCE = ConfigOptions.key("connection.max-retry-timeout")
            .durationType()
            .noDefaultValue()
            .withDescription(
                    "How long the broker may be away before a pipeline that writes stops; if not given, 60 seconds"
                            + " at the start and any time later.");
    private static final String TLS = "ssl.";
    private static final int PORT = 1883;
    private static final int TLS_PORT = 8883;

    static BrokerOptions read(TableOptions options) {
        URI url = url(options);
        boolean isEncrypted = switch (String.valueOf(url.getScheme())) {
            case "mqtt", "tcp" -> false;
            case "mqtts", "ssl", "tls" -> true;
            default -> throw noAddress(options);
        };
        String version = options.get(VERSION);
        if (!version.equals("5") && !version.equals("3.1.1")) {
            throw options.wrong("'version' is '" + version + "'", "It can be 5 or 3.1.1.");
        }
        int qos = options.get(QOS);
        if (qos < 0 || qos > 2) {
            throw options.wrong("'qos' is " + qos, "It can be 0, 1 or 2.");
        }
        if (options.find(PASSWORD).isPresent() && options.find(USERNAME).isEmpty()) {
            throw options.wrong("'password' is given without 'username'", "Give both.");
        }
        Map<String, String> stores = options.allUnder(TLS);
        Optional<String> unknown = stores.keySet().stream()
                .filter(key -> !TlsStores.OPTIONS.contains(key))
                .findFirst();
        if (unknown.isPresent()) {
            throw options.wrong(
                    "option '" + TLS + unknown.get() + "' is not known",
                    "There are 'ssl." + String.join("', 'ssl.", TlsStores.OPTIONS) + "'.");
        }
        if (!stores.isEmpty() && !isEncrypted) {
            throw options.wrong("'ssl.*' is given for a connection without TLS", "Begin 'url' with mqtts://.");
        }
        return new BrokerOptions(
                options.table().name(),
                url.getHost(),
                url.getPort() >= 0 ? url.getPort() : isEncrypted ? TLS_PORT : PORT,
                version.equals("5"),
                options.find(CLIENT_ID).orElse("millrace-" + options.table().name()),
                options.find(USERNAME).orElse(null),
                options.find(PASSWORD).orElse(null),
                qos,
                options.get(SESSION_EXPIRY),
                options.find(PATIENCE).orElse(null),
                isEncrypted ? TlsStores.of("the MQTT broker", stores, "") : null);
    }

    private static URI url(TableOptions options) {
        try {
            URI url = URI.create(options.get(URL).trim());
            if (url.getHost() != null && url.getUserInfo() == null) {
                return url;
            }
        } catch (IllegalArgumentException e) {
            throw noAddress(options);
        }
        throw noAddress(options);
    }

    private static MillraceException noAddress(TableOptions options) {
        return options.wrong(
                "'url' is not a valid MQTT broker URL",
                "Write it like mqtt://broker.example.org:1883, or mqtts:// for TLS; 'username' and 'password' are options.");
    }

    /** For people. */
    String server() {
        return "the MQTT broker at " + host + ":" + port;
    }

    /** The same broker under another name, as one who leaves nothing behind. */
    BrokerOptions asWriter() {
        return new BrokerOptions(
                table, host, port, version5, clientId + "-sink", username, password, qos, Duration.ZERO, patience, tls);
    }
}
