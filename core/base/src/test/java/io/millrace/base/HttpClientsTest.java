package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and TLS contexts, against servers on the loopback interface. */
@Tag("slow")
class HttpClientsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String PASSWORD = "changeit";

    @TempDir
    static Path directory;

    private static Path keyStore() {
        return directory.resolve("server.p12");
    }

    @BeforeAll
    static void createCertificate() throws Exception {
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "server",
                        "-dname",
                        "CN=test",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        keyStore().toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(keytool.waitFor()).isZero();
    }

    private static InetSocketAddress freePort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private static int status(HttpClient client, String scheme, HttpServer server) throws Exception {
        URI uri = URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort() + "/");
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void offersNoUpgradeAndFollowsNoRedirect() throws Exception {
        HttpServer server = HttpServer.create(freePort(), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", "/moved");
            exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Upgrade") ? 400 : 302, -1);
            exchange.close();
        });
        server.start();
        try {
            HttpClient client = HttpClients.create(TIMEOUT);
            assertThat(status(client, "http", server)).isEqualTo(302);
            assertThat(client.connectTimeout()).contains(TIMEOUT);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void trustsAServerOnlyThroughAKeyStoreOrItsCertificate() throws Exception {
        byte[] der = KeyStore.getInstance(keyStore().toFile(), PASSWORD.toCharArray())
                .getCertificate("server")
                .getEncoded();
        String pem = "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(der)
                + "\n-----END CERTIFICATE-----\n";
        HttpsServer server = HttpsServer.create(freePort(), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                TlsContexts.create(TlsContexts.keyStore(keyStore(), PASSWORD).getKeyManagers(), null)));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try {
            for (TrustManagerFactory trust : List.of(
                    TlsContexts.trustStore(keyStore(), PASSWORD),
                    TlsContexts.trustCertificates(Files.writeString(directory.resolve("ca.pem"), pem)),
                    TlsContexts.trustCertificates(Files.writeString(directory.resolve("bundle.pem"), "# CA\n" + pem)),
                    TlsContexts.trustCertificates(Files.write(directory.resolve("ca.der"), der)))) {
                HttpClient client = HttpClients.create(TIMEOUT, TlsContexts.create(null, trust.getTrustManagers()));
                assertThat(status(client, "https", server)).isEqualTo(204);
            }
            assertThatThrownBy(() -> status(HttpClients.create(TIMEOUT), "https", server))
                    .isInstanceOf(SSLHandshakeException.class);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aMissingStoreAndAWrongPasswordAreIoExceptions() {
        assertThatIOException().isThrownBy(() -> TlsContexts.trustStore(directory.resolve("missing"), null));
        assertThatIOException().isThrownBy(() -> TlsContexts.keyStore(directory.resolve("missing"), PASSWORD));
        assertThatIOException().isThrownBy(() -> TlsContexts.keyStore(keyStore(), "wrong"));
    }

    @Test
    void theTimeoutIncludesTheBody() throws Exception {
        HttpServer server = HttpServer.create(freePort(), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        server.start();
        try {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            assertThatThrownBy(() -> HttpClients.send(
                            HttpClients.create(TIMEOUT), request, HttpResponse.BodyHandlers.discarding()))
                    .isInstanceOf(HttpTimeoutException.class);
        } finally {
            server.stop(0);
        }
    }
}
