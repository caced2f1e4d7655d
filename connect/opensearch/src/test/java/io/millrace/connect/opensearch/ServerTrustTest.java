package io.millrace.connect.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServerTrustTest {
    private static final char[] PASSWORD = "password".toCharArray();

    @TempDir
    private Path folder;

    @Test
    void onlyTheServerThatIsMeantIsTalkedTo() throws Exception {
        KeyStore store = certificate();
        try (FakeServer server = new FakeServer(https(store))) {
            byte[] digest = MessageDigest.getInstance("SHA-256")
                    .digest(store.getCertificate("server").getEncoded());
            String fingerprint = HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest);
            assertThat(status(server, Map.of("ssl.certificate-fingerprint", fingerprint)))
                    .isEqualTo(200);
            assertThat(status(server, Map.of("allow-insecure", "true"))).isEqualTo(200);
            assertThatThrownBy(() -> status(server, Map.of())).hasMessageContaining("check the server's certificate");
            String other = fingerprint.replace('0', '1').replace('A', 'B');
            assertThatThrownBy(() -> status(server, Map.of("ssl.certificate-fingerprint", other)))
                    .hasMessageContaining("check the server's certificate");
        }
    }

    private static int status(FakeServer server, Map<String, String> options) throws Exception {
        SearchOptions read = SearchOptions.read(server.options("https", options), "OpenSearch");
        return new SearchServer(read).send("GET", "/", null).status();
    }

    /** For a host of another name, as is usual where certificates are made by hand. */
    private KeyStore certificate() throws Exception {
        Path file = folder.resolve("keys");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process made = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-alias",
                        "server",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=search",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        new String(PASSWORD))
                .inheritIO()
                .start();
        assertThat(made.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream bytes = Files.newInputStream(file)) {
            store.load(bytes, PASSWORD);
        }
        return store;
    }

    private static HttpsServer https(KeyStore store) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return server;
    }
}
