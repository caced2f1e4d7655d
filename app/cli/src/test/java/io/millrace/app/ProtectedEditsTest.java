package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.base.AtomicFile;
import io.millrace.testkit.AllGranted;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No edit, slip or restart gives a reader a row that both the old and the new project withhold. */
@Tag("slow")
class ProtectedEditsTest {
    private static final String FOREIGN = "of another tenant";
    private static final String OWN = "USING (tenant = current_user OR tenant = auth.uid());";
    private static final String FEED =
            "CREATE MATERIALIZED VIEW feed AS SELECT * FROM picked; CREATE POLICY own ON feed ";
    private static final String PICKED = "CREATE MATERIALIZED VIEW picked AS SELECT * FROM docs";

    @TempDir
    private Path folder;

    private RunningFolder up;
    private HttpClient https;
    private String user;
    private String token;

    @BeforeEach
    void start() throws Exception {
        write("millrace.yaml", "dialect: postgres\n");
        write("docs.sql", "CREATE TABLE docs (id int PRIMARY KEY, tenant text, body text);");
        write("feed.sql", FEED + OWN + PICKED);
        write("access.sql", AllGranted.SQL);
        CommandRun.succeed("secure", folder.toString());
        Path secure = AccessFolder.of(folder);
        https = HttpClient.newBuilder()
                .sslContext(SecureTest.trusting(secure.resolve("ca.pem")))
                .build();
        user = Files.readString(secure.resolve("clients/reader.properties"))
                .replaceFirst("(?s).*password=\"(\\w+)\".*", "reader.$1");
        token = Signatures.token("'sub':'reader'", Signatures.NEVER);
        restart();
        sql("INSERT INTO docs VALUES (1, 'reader', 'mine'), (2, 'other', 'shared'), (3, 'other', '" + FOREIGN + "')");
        await(token, "feed", "mine");
    }

    @AfterEach
    void stop() {
        if (up != null) {
            up.close();
        }
    }

    @Test
    @Tag("gate")
    void aLooserPolicyAppliesWithTheVersionOfItsView() throws Exception {
        String open = FEED + "USING (true);" + PICKED;
        write("feed.sql", open + " WHERE idd < 3");
        await(token, "feed", "earlier policies");
        restart();
        assertThat(read(token, "feed")).doesNotContain("shared");

        write("feed.sql", open + " WHERE id < 3");
        await(token, "feed", "shared");

        up.command("rollback", "picked");
        RunningFolder.until(
                "the old rows are back", () -> up.text("/api/tables/feed").contains(FOREIGN));
        await(token, "feed", "mine");
    }

    @Test
    void protectionEndsOnlyWhenAStatementSaysSo() throws Exception {
        String fence = "CREATE POLICY fence ON docs AS RESTRICTIVE TO authenticated " + OWN;
        write("fence.sql", fence);
        RunningFolder.until(
                "the table is closed",
                () -> up.textFor(https, user, "/api/tables/docs").contains("not_allowed"));
        sql("CREATE POLICY signed_in ON docs USING (true)");
        for (List<String> slip : List.of(
                List.of(fence.replace("authenticated", "authenticted"), "Role 'authenticted'"),
                List.of(fence.replace("docs", "doc"), "none named 'doc'"),
                List.of("", "Policy 'fence'"))) {
            write("fence.sql", slip.get(0));
            RunningFolder.until(
                    slip.get(1),
                    () -> up.get("/health").path("problem").asText().contains(slip.get(1)));
            await(token, "docs", "mine");
        }
        restart();
        await(token, "docs", "mine");

        write("fence.sql", "DROP POLICY fence ON docs;");
        RunningFolder.until(
                "it has ended",
                () -> up.textFor(https, token, "/api/tables/docs").contains(FOREIGN));
        sql("DROP POLICY signed_in ON docs");
        assertThat(read(user, "docs")).contains("not_allowed");
        sql("ALTER TABLE docs DISABLE ROW LEVEL SECURITY");
        assertThat(up.textFor(https, user, "/api/tables/docs")).contains(FOREIGN);
    }

    @Test
    void rightsAndPoliciesFollowRenamesAndBackups(@TempDir Path backup, @TempDir Path restored) throws Exception {
        sql("REVOKE SELECT ON picked FROM PUBLIC");
        write("feed.sql", (FEED + OWN + PICKED).replace("feed", "stream").replace("picked", "chosen"));
        await(user, "stream", "mine");
        assertThat(read(user, "chosen")).contains("not_allowed");

        write(
                "feed.sql",
                "CREATE MATERIALIZED VIEW latest AS SELECT * FROM chosen;" + PICKED.replace("picked", "chosen"));
        RunningFolder.until("it is renamed", () -> up.text("/api/tables/latest").contains(FOREIGN));
        up.command("backup", backup.toString());
        CommandRun.succeed("restore", backup.toString(), restored.toString());
        folder = restored;
        restart("--confirm-restore");
        for (String table : List.of("feed", "stream", "latest", "picked", "chosen")) {
            assertThat(up.textFor(https, user, "/api/topics/millrace.served." + table + "/events"))
                    .as(table)
                    .contains("not_allowed");
        }
        up.close();
    }

    private void restart(String... more) throws Exception {
        stop();
        up = RunningFolder.inChildJvm(
                folder,
                2,
                Stream.concat(
                                Stream.of(more),
                                Stream.of(
                                        "--secure=" + AccessFolder.of(folder),
                                        "--outside-port=0",
                                        "--allow-ddl",
                                        "--jwt-secret=" + Signatures.SECRET))
                        .toArray(String[]::new));
        RunningFolder.until(
                "it is ready", () -> up.get("/ready").path("status").asText().equals("ok"));
    }

    private void write(String name, String text) throws IOException {
        AtomicFile.write(folder.resolve(name), text);
    }

    private void sql(String statement) throws Exception {
        try (PortScript port = new PortScript("jdbc:" + up.place().sql())) {
            assertThat(port.run(statement)).matches("\\d");
        }
    }

    private String read(String reader, String table) throws Exception {
        String answer = up.textFor(https, reader, "/api/tables/" + table);
        assertThat(answer).doesNotContain(FOREIGN);
        return answer;
    }

    private void await(String reader, String table, String text) throws Exception {
        RunningFolder.until(table + " shows " + text, () -> read(reader, table).contains(text));
    }
}
