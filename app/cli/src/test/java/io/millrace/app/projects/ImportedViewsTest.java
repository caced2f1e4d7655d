package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandRun;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imported views that read the clock or call functions equal the database's, and follow its migrations. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class ImportedViewsTest {
    private static final String SCHEMA = """
            CREATE TABLE tasks (id int PRIMARY KEY, due timestamptz, n int);
            INSERT INTO tasks VALUES (1, now() - interval '3 days 1 hour', 10), (2, now() + interval '1 day', 20);
            CREATE FUNCTION above(least_n int DEFAULT 0) RETURNS SETOF tasks LANGUAGE sql STABLE AS 'SELECT * FROM tasks WHERE n > least_n';
            CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 2 * n; END';
            CREATE VIEW large AS SELECT id FROM above(15);
            CREATE VIEW late AS SELECT count(*) FILTER (WHERE due < now()) AS n FROM tasks;
            CREATE VIEW ages AS SELECT id, now() - due AS age FROM tasks;
            CREATE VIEW doubled AS SELECT twice(n) FROM tasks;
            CREATE VIEW hopeless AS SELECT pg_backend_pid(), txid_current(), twice(1)""";

    @TempDir
    private Path folder;

    @Test
    @Tag("gate")
    void viewsFollowTheClockAndTheMigrations() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute(SCHEMA);
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            assertThat(CommandRun.succeed("init", folder.toString(), "--from", url, "--views"))
                    .contains("3 of 5 views", "ages is a plain view", "is needed by doubled, hopeless")
                    .containsPattern("hopeless cannot run: .*twice.*pg_backend_pid.*txid_current");
            Files.writeString(folder.resolve("twice.sql"), "CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n;");
            Path definitions = folder.resolve("database.sql");
            Files.writeString(definitions, Files.readString(definitions).replace("${env:PGPASSWORD}", "unused"));
            assertThat(importing("--views")).contains("1 of 2 views");
            try (Server server = new Server(folder, 0, List.of(), Map.of("PGPASSWORD", ""))) {
                Await.until(
                        "the project is healthy",
                        () -> server.log().contains("Ctrl-C") && server.statusOf("/health") == 200);
                database.execute("INSERT INTO tasks VALUES (3, now() + interval '3 seconds', 30)");
                Await.until(
                        "the task becomes late",
                        () -> server.ask("SELECT n FROM late").equals("2"));
                server.ask("SET millrace.read_your_writes = on");
                for (String query : List.of(
                        "SELECT * FROM large ORDER BY 1",
                        "SELECT * FROM doubled ORDER BY 1",
                        "SELECT extract(day FROM age)::int FROM ages ORDER BY id")) {
                    assertThat(server.ask(query)).isEqualTo(database.execute(query));
                }
                migrate(database, server, url);
            }
        }
    }

    @Test
    void theImportLeavesOutAViewThatWouldDiffer() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute("""
                    CREATE SCHEMA billing;
                    CREATE TABLE bills (id int PRIMARY KEY, due timestamptz, amount numeric);
                    CREATE VIEW waiting AS SELECT now() - due AS age, amount::text AS label FROM bills ORDER BY id;
                    CREATE VIEW billing.overdue AS SELECT now() - due AS age, to_jsonb(amount) AS amount FROM bills;
                    CREATE VIEW documents AS SELECT jsonb_agg(b) FROM bills b;
                    CREATE VIEW largest AS WITH b AS (SELECT * FROM bills) SELECT id FROM b ORDER BY amount DESC LIMIT 3""");
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            String imported = CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
            assertThat(imported)
                    .contains("3 of 4 views", "Converting a numeric to text", "billing.overdue is a plain view")
                    .contains("does not inherit the ORDER BY of largest.");
            assertThat(folder.resolve("views/waiting.sql")).doesNotExist();

            Path definitions = folder.resolve("database.sql");
            Files.writeString(definitions, Files.readString(definitions).replace("${env:PGPASSWORD}", "unused"));
            database.execute(
                    "CREATE OR REPLACE VIEW waiting AS SELECT now() - due AS age, trim_scale(amount)::text AS label FROM bills");
            assertThat(importing("--views")).contains("waiting is a plain view");
        }
    }

    private void migrate(PostgresServer database, Server server, String url) throws Exception {
        Path late = folder.resolve("views/late.sql");
        Files.writeString(late, "-- mine\n", StandardOpenOption.APPEND);
        database.execute("""
                CREATE OR REPLACE FUNCTION above(least_n int DEFAULT 0) RETURNS SETOF tasks LANGUAGE sql STABLE AS 'SELECT * FROM tasks WHERE n < least_n';
                CREATE OR REPLACE VIEW late AS SELECT count(*) AS n FROM tasks;
                CREATE OR REPLACE VIEW ages AS SELECT id, due - now() AS age FROM tasks;
                DROP VIEW doubled""");
        assertThat(CommandRun.of("check", folder.toString(), "--database", url).out())
                .contains(
                        "replaced function above", "replaced view late", "replaced view ages", "dropped view doubled");
        Await.until(
                "readers are warned",
                () -> server.get("/api/tables/large")
                        .path("warnings")
                        .toString()
                        .contains("replaced function above"));
        assertThat(CommandRun.of("status", "-C", folder.toString()).out())
                .contains("replaced view late", "replaced view ages");

        assertThat(importing()).contains("It is taken over", "views/late.sql.new");
        assertThat(late).content().endsWith("-- mine\n");
        Await.until(
                "the new function runs", () -> server.ask("SELECT * FROM large").equals("1"));
        Await.until(
                "the warning ends",
                () -> !server.get("/api/tables/large")
                        .path("warnings")
                        .toString()
                        .contains("replaced"));
    }

    private String importing(String... options) throws Exception {
        return CommandRun.succeed(Stream.concat(Stream.of("import", folder.toString()), Stream.of(options))
                .toArray(String[]::new));
    }
}
