package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.CommandRun;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Projects that {@code millrace init --from} makes of real databases, on the real server. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class ImportedDatabaseTest {
    private static final String SHOP = """
            CREATE SCHEMA sales; CREATE TYPE sales.stage AS ENUM ('new', 'done', 'cancelled');
            CREATE TABLE sales.orders (id int PRIMARY KEY, stage sales.stage, rate numeric(4, 2), note text,
              twice numeric GENERATED ALWAYS AS (rate * 2) STORED, words tsvector GENERATED ALWAYS AS (to_tsvector('simple', id::text)) STORED);
            CREATE TABLE "Odd, (name)" (id int PRIMARY KEY, "${x}" numeric);
            CREATE TABLE unread (id int PRIMARY KEY);
            CREATE TABLE visits (page text, n int) PARTITION BY LIST (n); CREATE TABLE visits_all PARTITION OF visits DEFAULT;
            CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (more int) INHERITS (parent);
            CREATE FUNCTION cents(numeric) RETURNS int LANGUAGE sql AS 'SELECT ($1 * 10000)::int';
            CREATE FUNCTION sales.fee(rate numeric) RETURNS int LANGUAGE sql IMMUTABLE RETURN cents(rate) + 1;
            CREATE FUNCTION one() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
            CREATE VIEW sales.fees AS SELECT id, sales.fee(rate), cents(twice) FROM sales.orders WHERE stage < 'cancelled';
            CREATE VIEW others AS SELECT page FROM visits UNION ALL SELECT id::text FROM parent UNION ALL SELECT cents("${x}")::text FROM "Odd, (name)";
            CREATE VIEW procedural AS SELECT one(); CREATE VIEW above AS SELECT * FROM procedural;
            INSERT INTO sales.orders VALUES (1, 'new', 0.15), (2, 'cancelled', 0.2); INSERT INTO "Odd, (name)" VALUES (1, 0.5);
            INSERT INTO visits VALUES ('a', 1), ('a', 1); INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1, 2)""";

    @TempDir
    private Path folder;

    @Test
    @Tag("gate")
    void theViewsOfPostgresRunAndReadsWaitForItsCommits() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute(SHOP);
            String url = "postgresql://postgres:se%40cret@127.0.0.1:" + database.port() + "/postgres";
            String report = CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
            assertThat(report)
                    .contains(
                            "6 tables",
                            "2 of 4 views",
                            "procedural cannot run: It calls one",
                            "above cannot run: It reads procedural");
            assertThat(folder.resolve("database.sql"))
                    .content()
                    .contains("${env:PGPASSWORD}")
                    .doesNotContain("cret");
            assertThat(folder.resolve("postgres.schema.sql")).content().contains("-- words is left out");
            for (Matcher fix = Pattern.compile("ALTER TABLE \\S+ REPLICA IDENTITY FULL")
                            .matcher(report);
                    fix.find(); ) {
                database.execute(fix.group());
            }
            Files.writeString(
                    Files.createDirectory(folder.resolve("tests")).resolve("fees.sql"),
                    "TEST 'a fee'; INSERT INTO sales.orders (id, stage, rate) VALUES (1, 'new', 0.1); EXPECT sales.fees (id, fee) VALUES (1, 1001);");
            CommandRun.succeed("test", folder.toString());
            CommandRun.succeed("check", folder.toString(), "--database", url);
            try (Server server = start("PGPASSWORD", "se@cret")) {
                readOwnCommits(database, server);
                assertThat(database.execute("SELECT tablename FROM pg_publication_tables"))
                        .contains("orders")
                        .doesNotContain("unread");
                migrate(database, server);
            }
            database.execute("ALTER TABLE sales.orders RENAME stage TO step");
            CommandRun check = CommandRun.of("check", folder.toString(), "--database", url);
            assertThat(check.exitCode()).isEqualTo(2);
            assertThat(check.out()).contains("Column 'stage' does not exist", "+ TABLE sales.orders: step");
        }
    }

    private static void readOwnCommits(PostgresServer database, Server server) throws Exception {
        for (int id = 3; id < 13; id++) {
            database.execute(
                    "INSERT INTO sales.orders VALUES (" + id + ", 'done', 0.1); INSERT INTO visits VALUES ('a', 1)");
            if (id % 2 == 0) {
                assertThat(server.get("/api/tables/sales.fees?wait=true").path("rows"))
                        .hasSize(id - 1);
            }
            for (String query : List.of("SELECT * FROM sales.fees ORDER BY 1", "SELECT * FROM others ORDER BY 1")) {
                assertThat(server.ask(query)).isEqualTo(database.execute(query));
            }
        }
        database.execute("DELETE FROM visits; INSERT INTO visits VALUES ('b', 2)");
        assertThat(server.ask("SELECT * FROM visits")).isEqualTo("b|2");
        assertThat(verify(server)).containsOnly("equal");
    }

    private void migrate(PostgresServer database, Server server) throws Exception {
        database.execute(
                "ALTER TABLE sales.orders DROP note, ADD added int DEFAULT 1; DELETE FROM sales.orders WHERE id > 1");
        Await.until("the file follows", () -> server.log().contains("+ TABLE sales.orders: added integer"));
        database.execute("UPDATE sales.orders SET rate = 0.5");
        assertThat(server.ask("SELECT fee FROM sales.fees")).isEqualTo("5001");
        assertThat(server.log()).doesNotContain("copied again", "error");
        Await.until(
                "the added column is known",
                () -> !server.ask("SELECT added FROM sales.orders").startsWith("ERROR"));
        assertThat(server.ask("SELECT added FROM sales.orders")).isEqualTo("1");
        assertThat(server.log()).contains("copied again: a query reads added");
        database.execute("INSERT INTO \"Odd, (name)\" VALUES (2, 1 / 3.0)");
        assertThat(error(server, "others")).contains("1 row fails");
    }

    @Test
    @Tag("gate")
    void viewsEqualThoseOfTheDatabaseOrSayWhyNot() throws Exception {
        try (PostgresServer database =
                PostgresServer.start("wal_level=logical", "timezone=America/New_York", "log_timezone=UTC")) {
            database.execute("""
                    CREATE TABLE wallets (id numeric PRIMARY KEY, balance numeric);
                    CREATE TABLE sales (id int PRIMARY KEY, at timestamptz, n int, doc jsonb, data bytea, tags text[], term interval);
                    INSERT INTO wallets VALUES (1, 5), (2, 250e18), ('NaN', 1);
                    INSERT INTO wallets SELECT generate_series(3, 30), 1;
                    INSERT INTO sales VALUES (1, '2026-03-31 21:00-04', 1, '{"b": [1.50], "a": null}', 'ab', '{x,NULL}', '1 day');
                    CREATE VIEW funded AS SELECT id FROM wallets WHERE balance <> 0;
                    CREATE VIEW above AS SELECT count(*) FROM funded;
                    CREATE VIEW daily AS SELECT at::date, sum(n), avg(n / 3.0) FROM sales GROUP BY 1;
                    CREATE VIEW whole AS SELECT * FROM sales;
                    CREATE VIEW past AS SELECT id, at < now() AS is_past FROM sales""");
            assertThat(CommandRun.succeed(
                            "init",
                            folder.toString(),
                            "--from",
                            "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres",
                            "--views"))
                    .contains("5 of 5 views", "America/New_York");
            try (Server server = start("PGPASSWORD", "")) {
                assertThat(error(server, "above")).contains("2 rows fail in funded");
                assertThat(error(server, "past")).isEmpty();
                server.stop();
            }
            try (Server server = start("PGPASSWORD", "")) {
                assertThat(verifyUnderWrites(database, server))
                        .contains("funded failed null", "daily equal database", "whole equal database");
                assertThat(error(server, "above")).contains("2 rows fail");
                database.execute("UPDATE wallets SET balance = 1; DELETE FROM wallets WHERE id = 'NaN'");
                assertThat(server.ask("TABLE above")).isEqualTo("30");

                String before = server.ask("SELECT sum FROM daily");
                server.ask("SET millrace.read_your_writes = off");
                database.execute(
                        "DROP VIEW whole, past; ALTER TABLE sales ALTER id TYPE text USING 'A-' || id; INSERT INTO sales (id, at) VALUES ('B', '2030-01-01')");
                Await.until("the view follows the migration", () -> {
                    assertThat(server.ask("SELECT sum FROM daily WHERE at = '2026-03-31'"))
                            .isEqualTo(before);
                    return server.ask("SELECT count(*) FROM daily").equals("2");
                });
            }
        }
    }

    private static String error(Server server, String table) throws Exception {
        return server.get("/api/tables/" + table + "?wait=true")
                .at("/error/message")
                .asText();
    }

    /** The same row changes all the time, so two views are equal only at the same point. */
    private static List<String> verifyUnderWrites(PostgresServer database, Server server) throws Exception {
        try (Connection writer = DriverManager.getConnection(database.jdbcUrl(), PostgresServer.USER, "")) {
            server.post("/api/verify");
            Await.until("the verification ends", () -> {
                for (int i = 0; i < 5; i++) {
                    assertThat(Server.ask(writer, "UPDATE sales SET n = n + 1")).isEmpty();
                }
                return server.get("/api/verify").path("run").hasNonNull("finishedMillis");
            });
        }
        JsonNode results = server.get("/api/verify").at("/run/results");
        System.out.println(results);
        return results.valueStream()
                .map(each -> String.join(
                        " ",
                        each.path("table").asText(),
                        each.path("outcome").asText(),
                        each.path("method").asText()))
                .toList();
    }

    @Test
    void aColumnIsCopiedWhenAViewOrAQueryFirstReadsIt() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute("""
                    CREATE TABLE notes (id int PRIMARY KEY, a int, b int, c int, d int, e int, f int);
                    INSERT INTO notes SELECT generate_series(1, 1000), 1, 2, 3, 4, 5, 6;
                    CREATE TABLE unread AS SELECT generate_series(1, 500) AS id; ANALYZE notes, unread;
                    CREATE VIEW of_a AS SELECT sum(a) FROM notes; CREATE VIEW of_b AS SELECT sum(b) FROM notes""");
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            assertThat(CommandRun.succeed("init", folder.toString(), "--from", url, "--views"))
                    .contains("They have about 1,500 rows", "a copy of about 1,000 rows");
            Path edited = folder.resolve("edited.sql");
            String view = "CREATE MATERIALIZED VIEW edited AS SELECT sum(coalesce(%s, -1)) AS total FROM notes";
            Files.writeString(edited, view.formatted("c"));
            try (Server server = start("PGPASSWORD", "")) {
                assertThat(server.ask("SELECT * FROM of_a, of_b, edited")).isEqualTo("1000|2000|3000");
                assertThat(verify(server)).containsOnly("equal");
                assertThat(server.log()).doesNotContain("copied again");
                server.ask("SET millrace.read_your_writes = off");
                Files.writeString(edited, view.formatted("d"));
                Await.until("the new version takes over", () -> {
                    String total = server.ask("SELECT * FROM edited");
                    assertThat(total).isIn("3000", "4000");
                    return total.equals("4000");
                });
                assertThat(server.log()).contains("a pipeline now reads d.");
                assertThat(server.ask("SELECT count(*), sum(e), sum(f) FROM notes"))
                        .isEqualTo("1000|5000|6000");
                assertThat(server.log()).contains("a query reads e, f.");
                assertThat(verify(server)).containsOnly("equal");
            }
        }
    }

    private static List<String> verify(Server server) throws Exception {
        server.post("/api/verify");
        Await.until(
                "the verification ends",
                () -> server.get("/api/verify").path("run").hasNonNull("finishedMillis"));
        JsonNode results = server.get("/api/verify").at("/run/results");
        System.out.println(results);
        return results.findValuesAsText("outcome");
    }

    @Test
    void initSaysWhatToChange() throws Exception {
        try (PostgresServer database = PostgresServer.start()) {
            database.execute(SHOP + "; CREATE USER reader");
            String url = "postgresql://reader@127.0.0.1:" + database.port() + "/postgres";
            assertThat(CommandRun.of("init", folder.toString(), "--from", url, "--table", "order")
                            .err())
                    .contains("orders");
            assertThat(folder).isEmptyDirectory();
            CommandRun init = CommandRun.of("init", folder.toString(), "--from", url, "--table", "orders");
            assertThat(init.exitCode()).isOne();
            assertThat(init.out())
                    .as(init.err())
                    .contains(
                            "1 table",
                            "wal_level = logical",
                            "ALTER ROLE reader REPLICATION",
                            "GRANT SELECT ON sales.orders",
                            "CREATE PUBLICATION");
        }
    }

    @Test
    void everyTypeOfMariaDbIsImported() throws Exception {
        try (SourceDatabase database = SourceDatabase.start("mariadb", 0)) {
            DatabaseTable table = new DatabaseTable("wide", database, database.types.ordinary(), new Random(1));
            database.execute(table.create("wide") + "; " + table.insertEdges("wide", 0)
                    + "; CREATE TABLE bag AS SELECT * FROM wide UNION ALL SELECT * FROM wide");
            CommandRun.succeed(
                    "init", folder.toString(), "--from", "mariadb://test:test@127.0.0.1:" + database.port() + "/test");
            String columns = String.join(", ", table.declaredColumns());
            Files.writeString(
                    folder.resolve("copies.sql"),
                    "CREATE MATERIALIZED VIEW copies AS SELECT %1$s FROM wide UNION ALL SELECT %1$s FROM bag"
                            .formatted(columns));
            try (Server server = start("MYSQL_PWD", "test")) {
                for (int n = 0; n < ColumnTypes.EDGES; n++) {
                    database.execute("DELETE FROM bag WHERE n = " + n + " LIMIT 1");
                    assertThat(server.ask("SELECT count(*) FROM copies"))
                            .isEqualTo(Integer.toString(3 * ColumnTypes.EDGES - n - 1));
                }
                assertThat(server.log()).doesNotContain("copied again");
            }
        }
    }

    @Test
    void schemasMeanWhatTheyDoInPostgres() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        try (PostgresServer database = PostgresServer.start();
                Connection reference = DriverManager.getConnection(database.jdbcUrl(), PostgresServer.USER, "");
                Server server = start("PGPASSWORD", "");
                InputStream script = getClass().getResourceAsStream("schemas.sql")) {
            SoftAssertions all = new SoftAssertions();
            for (String statement : new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                String actual = Server.ask(server.sql(), statement);
                all.assertThat(actual.replaceFirst("(?s)ERROR.*", "ERROR"))
                        .as(statement + ": " + actual)
                        .isEqualTo(Server.ask(reference, statement).replaceFirst("(?s)ERROR.*", "ERROR"));
            }
            all.assertAll();
        }
    }

    private Server start(String variable, String password) throws Exception {
        Server server = new Server(folder, 0, List.of(), Map.of(variable, password));
        try {
            Await.until(
                    "the project is healthy",
                    () -> server.log().contains("Ctrl-C") && server.statusOf("/health") == 200);
        } catch (AssertionError e) {
            server.close();
            throw new AssertionError(server.log(), e);
        }
        server.ask("SET millrace.read_your_writes = on");
        return server;
    }
}
