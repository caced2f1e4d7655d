package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same reads to {@code millrace up} and to {@code millrace serve}. */
@Tag("slow")
class ReplicaTest {
    private static final String SHOP = """
        CREATE SCHEMA report;
        CREATE TYPE stage AS ENUM ('placed', 'delivered');
        ALTER TYPE stage ADD VALUE 'cooking' BEFORE 'delivered';
        CREATE DOMAIN amount AS int CHECK (value >= 0);
        CREATE TABLE orders (id int PRIMARY KEY, status stage, cents amount, items int, extra jsonb);
        CREATE FUNCTION euros(cents int) RETURNS numeric LANGUAGE sql AS $$ SELECT cents / 100.0 $$;
        CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql RETURN n * 2;
        CREATE INDEX doubled ON orders (twice(cents));
        CREATE VIEW unfinished AS SELECT id, status, extra->>'note' AS "Note" FROM orders WHERE status < 'delivered';
        CREATE VIEW report.open (n, label) AS SELECT twice(id), "Note" || E'\\t' || status::text FROM unfinished;
        CREATE MATERIALIZED VIEW prices AS SELECT id, cents / items AS each FROM orders;
        CREATE MATERIALIZED VIEW billed AS SELECT sum(cents) AS cents FROM orders;
        CREATE MATERIALIZED VIEW booked AS SELECT status, sum(cents) AS cents FROM orders GROUP BY status;
        """;
    private static final String DIFFERENCE = "SELECT (SELECT sum(cents) FROM booked) - cents FROM billed";
    private static final String READS = """
        SELECT * FROM orders ORDER BY status DESC, id
        SELECT * FROM booked WHERE status = 'cooking'
        SELECT max(status), euros(max(cents)), 7::amount FROM orders
        SELECT 'raw'::stage
        SELECT * FROM prices ORDER BY id
        SELECT * FROM unfinished JOIN prices USING (id) ORDER BY id
        SELECT * FROM report.open ORDER BY n
            SELECT * FROM tagged JOIN unfinished USING (id) ORDER BY id
            SELECT * FROM counted ORDER BY n
        SET search_path = report, public
        SELECT n, rank() OVER (ORDER BY label) FROM open ORDER BY n
        EXPLAIN SELECT id FROM orders WHERE twice(cents) = 200
        SELECT no_such_function(id) FROM orders
        SELECT nspname FROM pg_namespace ORDER BY 1
        SELECT relname, relkind FROM pg_class ORDER BY 1
        SELECT schemaname, viewname, definition FROM pg_views ORDER BY 2
        SELECT matviewname FROM pg_matviews ORDER BY 1
        SELECT indexname, indexdef FROM pg_indexes ORDER BY 1
        SELECT conname, contype FROM pg_constraint ORDER BY 1
        SELECT table_schema, table_name, column_name, data_type FROM information_schema.columns ORDER BY 1, 2, 3
        """;
    private static final Path EXPRESSIONS =
            Path.of("../../serve/pgwire/src/test/resources/io/millrace/sql/expressions.txt");

    @TempDir
    private Path folder;

    @TempDir
    private Path elsewhere;

    @Test
    void aReplicaAnswersAsTheLeaderDoes() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("shop.sql"), SHOP);
        Files.writeString(folder.resolve("flink.sql"), """
            SET 'table.sql-dialect' = 'default';
            CREATE FUNCTION tag(n INT) RETURNS STRING RETURN 'n' || CAST(n AS STRING);
            CREATE VIEW tagged AS SELECT id, tag(cents) AS `Tag`, IF(items <> 0, 'some', 'none') AS filled FROM orders;
            CREATE VIEW counted AS SELECT filled, COUNT(*) AS n, MAX(b.cents) AS cents FROM tagged, billed b GROUP BY filled;
            """);
        try (RunningFolder up = new RunningFolder(folder, 3, "--allow-ddl");
                Connection leader = PortScript.connect("jdbc:" + up.place().sql(), "extended");
                RunningReplica serve = new RunningReplica(elsewhere, up.place().broker());
                Connection replica = serve.connect()) {
            run(
                    leader,
                    "INSERT INTO orders VALUES (1, 'placed', 100, 1, '{\"note\": \"a\"}'), (2, 'cooking', 200, 2, NULL), (3, 'delivered', 300, 0, '[]')");
            awaitAnswer(replica, "TABLE prices", "1 row fails");
            awaitAnswer(replica, "TABLE billed", "600");
            awaitAnswer(replica, "TABLE booked", "300");
            assertThat(answer(replica, "TABLE report.open")).contains("a\tplaced");

            assertThat(answer(replica, "TABLE counted")).contains("[some] [2] [600]");
            compare(leader, replica, READS.lines());
            compare(
                    leader,
                    replica,
                    Files.readAllLines(EXPRESSIONS).stream()
                            .filter(line -> line.matches("[\\w'(].*"))
                            .map(line -> "SELECT " + line));
            for (String path :
                    List.of("booked", "prices?wait=true", "orders?order=status,id", "orders?status.lt=delivered")) {
                JsonNode expected = up.get("/api/tables/" + path);
                JsonNode found =
                        Json.mapper().readTree(serve.get("/api/tables/" + path).substring("200 ".length()));
                for (String field : List.of("rows", "columns", "warnings")) {
                    assertThat(found.path(field)).as(path).isEqualTo(expected.path(field));
                }
            }

            viewsAgreeDuringWrites(leader, replica);
            acknowledgedWritesAreRead(leader, replica);
            onlyCommittedDdlArrives(up, leader, replica);
        }
    }

    private static void viewsAgreeDuringWrites(Connection leader, Connection replica) throws Exception {
        FutureTask<Boolean> writes = new FutureTask<>(() -> {
            for (int i = 0; i < 400; i++) {
                run(leader, "UPDATE orders SET cents = cents + 1 WHERE id < 3");
            }
            return true;
        });
        Threads.startDaemon("writes", writes);
        int agreed = 0;
        do {
            // On an overloaded machine, a read may give up and fail.
            String difference = answer(replica, DIFFERENCE);
            assertThat(difference).containsAnyOf("[0]", "could not be read at the same point");
            run(replica, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            String billed = answer(replica, "SELECT cents::int FROM billed");
            String booked = answer(replica, "SELECT sum(cents)::int AS cents FROM booked");
            run(replica, "COMMIT");
            assertThat(booked).containsAnyOf(billed, "could not be read at the same point");
            agreed += difference.endsWith("[0]") && booked.equals(billed) ? 1 : 0;

        } while (!writes.isDone());
        assertThat(writes.get()).isTrue();
        assertThat(agreed).isPositive();
    }

    private static void acknowledgedWritesAreRead(Connection leader, Connection replica) throws SQLException {
        run(replica, "SET millrace.read_your_writes = on");
        for (int cents = 1; cents <= 20; cents++) {
            run(leader, "UPDATE orders SET cents = " + cents);
            assertThat(answer(replica, "TABLE billed")).endsWith("[" + 3 * cents + "]");
        }
        run(replica, "SET millrace.read_your_writes = off");
    }

    private static void onlyCommittedDdlArrives(RunningFolder up, Connection leader, Connection replica)
            throws Exception {
        run(leader, "SET search_path = public");
        run(leader, "CREATE TABLE fees (id int PRIMARY KEY, fee numeric(6, 2))");
        run(leader, "INSERT INTO fees VALUES (1, 19.99)");
        awaitAnswer(replica, "TABLE fees", "19.99");
        run(leader, "BEGIN");
        run(leader, "ALTER TABLE fees ALTER fee TYPE int");
        assertThat(answer(replica, "TABLE fees")).contains("19.99");
        run(leader, "COMMIT");
        awaitAnswer(replica, "TABLE fees", "20");

        run(leader, "BEGIN");
        run(leader, "CREATE VIEW draft AS SELECT count(*) FROM orders");
        up.post("/api/pipelines/billed/stop", Map.of());
        awaitAnswer(replica, "TABLE billed", "has not run");
        assertThat(answer(replica, "TABLE draft")).startsWith("42P01");
        run(leader, "COMMIT");
        awaitAnswer(replica, "TABLE draft", "[3]");

        run(leader, "DELETE FROM orders WHERE id = 1");
        awaitAnswer(replica, "SELECT sum(cents) FROM booked", "[40]");
        compare(leader, replica, Stream.of("TABLE billed", DIFFERENCE));
    }

    @Test
    void aReplicaFollowsEachProjectThroughAnOutage(@TempDir Path otherFolder) throws Exception {
        Files.writeString(
                folder.resolve("kept.sql"),
                "CREATE TABLE kept (id int PRIMARY KEY); CREATE VIEW counted AS SELECT count(*) FROM kept;");
        Path removed =
                Files.writeString(folder.resolve("removed.sql"), "CREATE TABLE removed (name text PRIMARY KEY);");
        Files.writeString(otherFolder.resolve("other.sql"), "CREATE TABLE other (id INT PRIMARY KEY NOT ENFORCED);");
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                RunningReplica serve = new RunningReplica(elsewhere, broker.bootstrapServers());
                Connection replica = serve.connect();
                RunningFolder other = RunningFolder.inChildJvm(otherFolder, 0, "--broker", broker.bootstrapServers())) {
            String[] options = {"--dialect=postgres", "--broker", other.place().broker()};
            RunningFolder first = new RunningFolder(folder, 0, options);
            try (first) {
                awaitStatus(serve, "/api/tables/removed?wait=true", 200);
                awaitStatus(serve, "/api/tables/other?wait=true", 200);
                awaitAnswer(replica, "TABLE counted", "[0]");
            }
            awaitStatus(serve, "/health", 503);
            assertThat(serve.get("/health")).contains("leader silent");
            assertThat(serve.get("/ready")).startsWith("200");
            assertThat(serve.get("/metrics")).containsPattern("millrace_replica_leader_silence_seconds\\S+ \\d\\d");
            assertThat(serve.get("/api/tables/kept?wait=true")).startsWith("503");
            assertThat(answer(replica, "TABLE counted")).contains("[0]", "no heartbeat");
            assertThat(answer(replica, "TABLE other")).doesNotContain("heartbeat");

            Files.delete(removed);
            RunningFolder second = new RunningFolder(folder, 0, options);
            try (second) {
                awaitStatus(serve, "/api/tables/removed", 404);
                awaitStatus(serve, "/health", 200);
                awaitStatus(serve, "/api/tables/kept?wait=true", 200);
                assertThat(serve.get("/api/tables/other")).startsWith("200");
            }
        }
    }

    private static void compare(Connection leader, Connection replica, Stream<String> reads) {
        SoftAssertions.assertSoftly(softly -> reads.forEach(
                read -> softly.assertThat(answer(replica, read)).as(read).isEqualTo(answer(leader, read))));
    }

    private static void awaitStatus(RunningReplica serve, String path, int status) throws Exception {
        RunningFolder.until(path + " gives " + status, () -> serve.get(path).startsWith(status + " "));
    }

    private static void awaitAnswer(Connection db, String read, String part) throws Exception {
        RunningFolder.until(read + " gives " + part, () -> answer(db, read).contains(part));
    }

    private static void run(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
    }

    /** The columns, the rows in their order and the warnings; or the error. */
    private static String answer(Connection db, String sql) {
        StringJoiner answer = new StringJoiner(" ");
        try (Statement statement = db.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                ResultSetMetaData columns = rows.getMetaData();
                for (int i = 1; i <= columns.getColumnCount(); i++) {
                    answer.add(columns.getColumnLabel(i) + ":" + columns.getColumnType(i));
                }
                while (rows.next()) {
                    for (int i = 1; i <= columns.getColumnCount(); i++) {
                        answer.add("[" + rows.getString(i) + "]");
                    }
                }
            }
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                answer.add(warning.getMessage());
            }
            return answer.toString();
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }
}
