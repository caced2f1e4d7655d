package io.millrace.app.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.OptionalLibrary;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code millrace install}, with a Maven repository of this test's own. */
@Tag("slow")
class InstallCommandTest {
    private static final String CLIENT = "org/example/client/1.0/client-1.0.jar";
    private static final String NATIVE = "org/example/codec/2.1/codec-2.1-linux.jar";

    @TempDir
    private Path home;

    private final Map<String, byte[]> files = new ConcurrentHashMap<>();
    private final List<String> requests = new ArrayList<>();
    private HttpServer repository;

    @BeforeEach
    void begin() throws Exception {
        files.put(CLIENT, "the client".getBytes(StandardCharsets.UTF_8));
        files.put(NATIVE, "a codec".getBytes(StandardCharsets.UTF_8));
        Files.createDirectories(home.resolve("app/lib"));
        Files.write(
                home.resolve(OptionalLibraries.LIST),
                List.of(
                        line("org.example:client:1.0", files.get(CLIENT)),
                        line("org.example:codec:2.1:linux", files.get(NATIVE))));
        repository = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        repository.createContext("/maven/", this::answer);
        repository.start();
    }

    @AfterEach
    void end() {
        repository.stop(0);
    }

    private static String line(String coordinates, byte[] bytes) throws Exception {
        String digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        return new OptionalLibrary("pigeon", coordinates, bytes.length, digest).toString();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath().substring("/maven/".length());
        requests.add(path);
        byte[] bytes = files.get(path);
        exchange.sendResponseHeaders(bytes == null ? 404 : 200, bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            exchange.getResponseBody().write(bytes);
        }
        exchange.close();
    }

    private String url() {
        return "http://127.0.0.1:" + repository.getAddress().getPort() + "/maven";
    }

    /** What the command says, and how a failure is told. */
    private String install(String... arguments) {
        PrintStream before = System.out;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            new CommandLine(new InstallCommand(OptionalLibraries.of(home)))
                    .setExecutionExceptionHandler((failure, command, parsed) -> {
                        System.out.println(failure.getMessage());
                        return 1;
                    })
                    .execute(arguments);
        } finally {
            System.setOut(before);
        }
        return said.toString(StandardCharsets.UTF_8);
    }

    private Path installed(String name) {
        return home.resolve(OptionalLibraries.FOLDER).resolve(name);
    }

    @Test
    void fetchesWhatIsMissing() {
        assertThat(install()).containsPattern("pigeon +1 MB +no");

        assertThat(install("pigeon", "--from", url())).contains("pigeon is installed");
        assertThat(installed("client-1.0.jar")).hasContent("the client");
        assertThat(installed("codec-2.1-linux.jar")).hasContent("a codec");
        assertThat(install()).containsPattern("pigeon +1 MB +yes");

        requests.clear();
        assertThat(install("pigeon", "--from", url())).contains("pigeon is installed already");
        assertThat(requests).isEmpty();
    }

    @Test
    void goesOnAfterAnInterruption() throws Exception {
        byte[] codec = files.remove(NATIVE);
        assertThat(install("pigeon", "--from", url())).contains("has no " + NATIVE);
        assertThat(install()).contains("incomplete");
        Files.writeString(installed("codec-2.1-linux.jar.part"), "a co"); // as a killed process leaves it

        files.put(NATIVE, codec);
        requests.clear();
        assertThat(install("pigeon", "--from", url())).contains("pigeon is installed");
        assertThat(requests).containsExactly(NATIVE);
        assertThat(installed("codec-2.1-linux.jar")).hasContent("a codec");
        assertThat(installed("codec-2.1-linux.jar.part")).doesNotExist();
    }

    @Test
    void keepsNothingThatIsNotTheLibrary() {
        files.put(CLIENT, "a page that asks for a login".getBytes(StandardCharsets.UTF_8));
        assertThat(install("pigeon", "--from", url()))
                .contains("client-1.0.jar", "is not the file that Millrace was built with");
        assertThat(installed("client-1.0.jar")).doesNotExist();
        assertThat(installed("client-1.0.jar.part")).doesNotExist();

        files.put(CLIENT, "the".getBytes(StandardCharsets.UTF_8));
        assertThat(install("pigeon", "--from", url())).contains("it ended early");
    }

    @Test
    void logsInWhereItIsAsked() {
        repository.removeContext("/maven/");
        String expected = "Basic " + Base64.getEncoder().encodeToString("ada:l@ce".getBytes(StandardCharsets.UTF_8));
        repository.createContext("/maven/", exchange -> {
            if (expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                answer(exchange);
            } else {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"jars\"");
                exchange.sendResponseHeaders(401, -1);
                exchange.close();
            }
        });

        assertThat(install("pigeon", "--from", url().replace("//", "//ada:l%40ce@")))
                .contains("pigeon is installed");
        assertThat(install("pigeon", "--from", url().replace("//", "//ada:wrong@")))
                .doesNotContain("wrong");
    }

    @Test
    void takesAFolder() throws Exception {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path copy = home.resolve("mirror").resolve(file.getKey());
            Files.createDirectories(copy.getParent());
            Files.write(copy, file.getValue());
        }
        assertThat(install("pigeon", "--from", home.resolve("mirror").toUri().toString()))
                .contains("pigeon is installed");
        assertThat(requests).isEmpty();
    }

    @Test
    void saysWhatToDoWhereNothingCanBeWritten() throws Exception {
        Files.writeString(home.resolve(OptionalLibraries.FOLDER), "a file where the folder would be");
        assertThat(install("pigeon", "--from", url()))
                .contains("Cannot write to " + installed("").toString());
    }

    @Test
    void namesTheNearestConnector() {
        assertThat(install("pidgeon", "--from", url())).contains("no libraries to install for 'pidgeon'");
    }
}
