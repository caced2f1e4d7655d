package io.millrace.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.testkit.RequiredProgram;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the clients on the server's own machine get without a password. */
@Tag("slow")
class LocalUsersTest {
    private static final String SECRET = "top-secret";

    /** Kafka's ApiVersions request in version 0. It prints how many of the answer's first eight bytes arrive. */
    private static final String ASK_KAFKA = """
            exec 3<>"/dev/tcp/127.0.0.1/$1" && printf '\\0\\0\\0\\12\\0\\22\\0\\0\\0\\0\\0\\1\\0\\0' >&3 && head -c 8 <&3 | wc -c""";

    @TempDir
    private Path folder;

    @BeforeEach
    void writeProject() throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("pay.sql"), "CREATE TABLE pay (id int PRIMARY KEY, note text);");
    }

    private static void insert(RunningFolder up) throws Exception {
        try (PortScript port = up.port()) {
            RunningFolder.until(
                    "the table takes a row",
                    () -> port.run("INSERT INTO pay VALUES (1, '" + SECRET + "')")
                            .equals("1"));
        }
    }

    @Test
    @Tag("gate")
    @Tag("programs")
    void anotherUnixUserGetsNothingOnAnyPortOrFromTheFiles() throws Exception {
        String setpriv = RequiredProgram.find("util-linux", "setpriv").toString();
        String psql = RequiredProgram.find("postgresql", "psql").toString();
        RequiredProgram.find("curl", "curl");
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can act as another user");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(folder.resolve(".millrace")); // as 832a71ce6 left it
        List<String> nobody = List.of(setpriv, "--reuid=65534", "--regid=65534", "--clear-groups", "--");

        try (RunningFolder up = new RunningFolder(folder)) {
            insert(up);
            String url = up.place().url();
            String[] http = {"curl", "-s", url + "/api/tables/pay?wait=true"};
            String[] sql = {
                psql, "-XAtw", "-U", "any", "-c", "TABLE pay", up.place().sql()
            };
            String[] kafka = {"bash", "-c", ASK_KAFKA, "-", up.place().broker().replaceFirst(".*:", "")};
            String[] files = {"ls", folder.resolve(".millrace").toString()};

            assertThat(List.of(run(List.of(), http), run(List.of(), sql))).allMatch(said -> said.contains(SECRET));
            assertThat(run(List.of(), kafka)).isEqualTo("8");
            assertThat(run(List.of(), files)).contains("up.json");

            assertThat(List.of(run(nobody, http), run(nobody, sql)))
                    .allMatch(said -> said.contains("only the Unix user that runs it"));
            assertThat(run(nobody, kafka)).endsWith("0");
            assertThat(run(nobody, files)).doesNotContain("up.json");
            assertThat(run(nobody, "curl", "-s", "-w", "%{http_code}", url + "/health/live"))
                    .isEqualTo("200");
        }
    }

    private static String run(List<String> prefix, String... command) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.concat(prefix.stream(), Stream.of(command)).toList())
                .directory(new File("/"))
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        try (var output = process.getInputStream()) {
            return new String(output.readAllBytes(), ISO_8859_1).strip();
        }
    }

    @Test
    void aClientThatNamesAUserHasItsRights() throws Exception {
        AccessFolder access = new AccessFolder(AccessFolder.of(folder));
        access.certify(List.of("127.0.0.1"), Instant.now());
        String password = access.addUser("ann", Role.READ, "");

        try (RunningFolder up =
                        new RunningFolder(folder, any -> true, "--secure=" + access.path(), "--outside-port=0");
                Connection ann =
                        DriverManager.getConnection("jdbc:" + up.place().sql(), "ann", "");
                Statement statement = ann.createStatement()) {
            insert(up);

            assertThatThrownBy(() -> statement.execute("TABLE pay")).hasMessageContaining("permission denied");
            assertThat(statusFor(up, "ann." + password)).isEqualTo(403);
            assertThat(statusFor(up, "ann.wrong")).isEqualTo(401);
            assertThat(up.text("/api/tables/pay?wait=true")).contains(SECRET);
        }
    }

    private static int statusFor(RunningFolder up, String bearer) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(up.place().url() + "/api/tables/pay"))
                                .header("Authorization", "Bearer " + bearer)
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
