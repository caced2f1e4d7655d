package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.ManualExample;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables that {@code docs/reference/connectors/kafka.md} shows for Kafka as a service, read from a broker that asks for the same logins. */
@Tag("slow")
class KafkaServicesTest {
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String OUTSIDE = "listener.name.outside.";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";

    @TempDir
    private Path folder;

    @Test
    void everyLoginOfTheManualWorks() throws Exception {
        AccessFolder access = new AccessFolder(folder.resolve("secure"));
        access.certify(List.of("127.0.0.1"), Instant.now());
        Path password = Files.writeString(folder.resolve("pw"), access.addUser("reader", Role.READ, "127.0.0.1"));
        HttpServer tokens = tokenServer(Files.readString(password));
        String url = "http://127.0.0.1:" + tokens.getAddress().getPort();
        // From a file: Kafka does not end the thread that refreshes keys over HTTP.
        Path keyFile = folder.resolve("keys.json");
        try (InputStream in = URI.create(url + "/keys").toURL().openStream()) {
            Files.copy(in, keyFile);
        }
        String keys = "file:" + keyFile;
        System.setProperty(ALLOWED, keys);
        BrokerOptions options = BrokerOptions.onAnyPort()
                .withOutside(new Outside("127.0.0.1", 0, "127.0.0.1", access.path()))
                .withBrokerSettings(Map.of(
                        OUTSIDE + "sasl.enabled.mechanisms",
                        "PLAIN,SCRAM-SHA-512,OAUTHBEARER",
                        OUTSIDE + "oauthbearer.sasl.jaas.config",
                        OAUTH + "OAuthBearerLoginModule required;",
                        OUTSIDE + "oauthbearer.sasl.server.callback.handler.class",
                        OAUTH + "OAuthBearerValidatorCallbackHandler",
                        OUTSIDE + "sasl.oauthbearer.jwks.endpoint.url",
                        keys,
                        OUTSIDE + "sasl.oauthbearer.expected.issuer",
                        "provider",
                        OUTSIDE + "sasl.oauthbearer.expected.audience",
                        "kafka"));
        Access.open(access.path()).enforce(() -> AllGranted.PRIVILEGES);
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            send(broker);
            String sql = ManualExample.read("docs/reference/connectors/kafka.md")
                            .replaceAll(
                                    "(?<='properties.bootstrap.servers' = ')[^']*",
                                    broker.outsideServers().orElseThrow())
                            .withOption("scan.bounded.mode", "latest-offset")
                            .withOption("properties.ssl.truststore.type", "PEM")
                            .withOption("properties.ssl.truststore.location", access.trusted())
                            .replaceAll("username=\"[^\"]*\"", "username=\"reader\"")
                            .replaceAll("\\$\\{env:\\w+}", "${file:" + password + "}")
                            .replace("https://login.example.com/oauth2/token", url + "/token")
                            .text()
                    + "SELECT 'confluent' AS who, id FROM of_confluent UNION ALL SELECT 'event hubs', id FROM of_event_hubs"
                    + " UNION ALL SELECT 'msk', id FROM of_msk UNION ALL SELECT 'token', id FROM by_token;";

            CommandRun run =
                    CommandRun.of("sql", "--format", "csv", "--local", CommandRun.file(folder, "services.sql", sql));

            assertThat(run.out().lines())
                    .as(run.err())
                    .containsExactlyInAnyOrder("who,id", "confluent,7", "event hubs,7", "msk,7", "token,7");
        } finally {
            tokens.stop(0);
            System.clearProperty(ALLOWED);
        }
    }

    private static void send(EmbeddedBroker broker) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "{\"id\": 7}")).get();
        }
    }

    /** An identity provider that knows one client, by this secret. */
    private static HttpServer tokenServer(String secret) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair keys = generator.generateKeyPair();
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        String published =
                "{\"keys\":[{\"kty\":\"RSA\",\"alg\":\"RS256\",\"use\":\"sig\",\"kid\":\"1\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                        .formatted(number(key.getModulus()), number(key.getPublicExponent()));
        long now = Instant.now().getEpochSecond();
        String signed = encoded("{\"alg\":\"RS256\",\"kid\":\"1\"}".getBytes(UTF_8)) + "."
                + encoded("{\"sub\":\"reader\",\"iss\":\"provider\",\"aud\":\"kafka\",\"iat\":%d,\"exp\":%d}"
                        .formatted(now, now + 600)
                        .getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        String token = "{\"access_token\":\"" + signed + "." + encoded(signature.sign()) + "\",\"expires_in\":600}";
        String login = "Basic " + Base64.getEncoder().encodeToString(("shop:" + secret).getBytes(UTF_8));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", call -> {
            boolean isForKeys = call.getRequestURI().getPath().equals("/keys");
            boolean isKnown = isForKeys || login.equals(call.getRequestHeaders().getFirst("Authorization"));
            byte[] answer = (isForKeys ? published : token).getBytes(UTF_8);
            call.getResponseHeaders().set("Content-Type", "application/json");
            call.sendResponseHeaders(isKnown ? 200 : 401, isKnown ? answer.length : -1);
            if (isKnown) {
                call.getResponseBody().write(answer);
            }
            call.close();
        });
        server.start();
        return server;
    }

    private static String number(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return encoded(bytes[0] == 0 ? java.util.Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
