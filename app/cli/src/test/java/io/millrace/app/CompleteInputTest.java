package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results wait until their input is complete: a first load, a large transaction, and the time up to which a source has been read. */
@Tag("slow")
@Tag("programs")
class CompleteInputTest {
    private static final String CDC = """
            WITH (connector = 'postgres-cdc', hostname = '127.0.0.1', port = '%d', username = 'postgres', password = 'none',
              database-name = 'postgres', table-name = '%s');
            """;

    private static final String KAFKA = """
            WITH (connector = 'kafka', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json', topic = '%s');
            """;

    private static final String UPSERTS = """
            WITH (connector = 'upsert-kafka', properties.bootstrap.servers = '${BROKER}', key.format = 'json', value.format = 'json', topic = '%s');
            """;

    @TempDir
    private Path folder;

    @Test
    void nobodyGetsAPartOfACopyOrOfATransaction() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute(
                    "CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts SELECT n, 100 FROM generate_series(1, 30000) n");
            write("CREATE TABLE accounts (id int PRIMARY KEY, balance int) "
                    + CDC.formatted(postgres.port(), "accounts")
                    + "CREATE MATERIALIZED VIEW total AS SELECT sum(balance) AS balance, max(balance) AS most FROM accounts;"
                    + "CREATE TABLE audit (id int PRIMARY KEY, balance bigint) " + UPSERTS.formatted("audit")
                    + "INSERT INTO audit SELECT 0, sum(balance) FROM accounts;");
            try (RunningFolder up = RunningFolder.inChildJvm(folder, 2, List.of("-Dmillrace.max-step-bytes=20000"))) {
                up.awaitRows("total", "3000000 100");
                postgres.execute(
                        "UPDATE accounts SET balance = balance + CASE WHEN id <= 15000 THEN -100 ELSE 100 END");
                up.awaitRows("total", "3000000 200");
                postgres.execute("INSERT INTO accounts VALUES (0, 1)");
                up.awaitRows("total", "3000001 200");

                RunningFolder.until(
                        "the sink has the last total",
                        () -> values(up, "audit").toString().contains("3000001"));
                assertThat(values(up, "audit")).allMatch(row -> row.matches(".*:300000[01]}"));
                assertThat(values(up, "millrace.served.total"))
                        .isNotEmpty()
                        .allMatch(row -> row.matches(".*:300000[01],.*"));
            }
        }
    }

    @Test
    void theRowsOfANewVersionAreNotReadWithTheTypesOfTheOldOne() throws Exception {
        String sql = "CREATE TABLE tips (n int) " + KAFKA.formatted("tips")
                + "CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM tips;";
        write(sql);
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript port = up.port()) {
            up.post("/api/topics/tips", Map.of("n", 10));
            up.awaitRows("total", "10");
            write(sql.replace("sum(n)", "sum(n + 2.5)"));
            RunningFolder.until("the new version is read", () -> {
                String read = port.run("SELECT n::numeric(5, 1) FROM total");
                assertThat(read).matches("(?s)\\[1(0\\.0|2\\.5)]|55000.*");
                return read.equals("[12.5]");
            });
        }
    }

    @Test
    void aViewThatCannotLoadIsNotReadAsEmpty() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            write("CREATE TABLE accounts (id int PRIMARY KEY) " + CDC.formatted(postgres.port(), "missing")
                    + "CREATE MATERIALIZED VIEW ids AS SELECT id FROM accounts;");
            try (RunningFolder up = new RunningFolder(folder, 1);
                    PortScript port = up.port()) {
                assertThat(port.run("TABLE ids")).startsWith("55000«").contains("Table ids has not been populated");
            }
        }
    }

    /** Each view gets the acceptance in another way: from a database, from a topic, and from a view. */
    @Test
    void aDeadlineThatPassesDuringAStopIsJudgedByTheInputOfItsTime() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute(
                    "CREATE TABLE orders (id int PRIMARY KEY, state text, due timestamptz); INSERT INTO orders VALUES (0, 'accepted', now())");
            write("CREATE TABLE orders (id int PRIMARY KEY, state text, due timestamptz) "
                    + CDC.formatted(postgres.port(), "orders")
                    + "CREATE TABLE calls (id int) " + KAFKA.formatted("calls") + """
                    CREATE MATERIALIZED VIEW open AS SELECT id, due FROM orders WHERE state = 'new';
                    CREATE MATERIALIZED VIEW late AS SELECT id FROM orders WHERE state = 'new' AND due < now();
                    CREATE MATERIALIZED VIEW layered AS SELECT id FROM open WHERE due < now();
                    CREATE MATERIALIZED VIEW uncalled AS SELECT id FROM orders o
                    WHERE due < now() AND id > 0 AND id < 10 AND NOT EXISTS (SELECT FROM calls c WHERE c.id = o.id);
                    """);
            List<String> views = List.of("late", "layered", "uncalled");
            Instant due;
            try (RunningFolder up = new RunningFolder(folder, 4)) {
                for (String view : views) {
                    RunningFolder.until(
                            view + " is loaded",
                            () -> up.get("/api/tables/" + view + "?wait=true").has("rows"));
                }
                due = Instant.now().plusSeconds(15);
                postgres.execute("INSERT INTO orders SELECT n, 'new', '" + due + "' FROM generate_series(1, 2) n");
                RunningFolder.until(
                        "the orders are there", () -> up.rows("open").size() == 2);
                up.command("stop", "uncalled");
                up.post("/api/topics/calls", Map.of("id", 1));
            }
            postgres.execute("INSERT INTO orders SELECT n, 'accepted', now() FROM generate_series(10, 30000) n");
            postgres.execute("UPDATE orders SET state = 'accepted' WHERE id = 1");
            RunningFolder.until("the deadline has passed", () -> Instant.now().isAfter(due));

            try (RunningFolder up = new RunningFolder(folder, 4)) {
                up.command("start", "uncalled");
                for (String view : views) {
                    up.awaitRows(view, "2");
                    RunningFolder.until(
                            view + " is exported",
                            () -> !values(up, "millrace.served." + view).isEmpty());
                    assertThat(values(up, "millrace.served." + view)).as(view).containsExactly("{\"id\":2}");
                }

                // A quiet source lets the clock advance, and a read that waits includes what time has changed.
                postgres.execute(
                        "INSERT INTO orders VALUES (3, 'new', now() + interval '1 second'), (4, 'new', now())");
                RunningFolder.until("a read waits", () -> {
                    var answer = up.get("/api/tables/layered?wait=true");
                    assertThat(answer.has("error")
                                    || answer.path("rows").toString().contains("4"))
                            .as("%s", answer)
                            .isTrue();
                    return answer.has("rows");
                });
                for (String view : views) {
                    up.awaitRows(view, "2", "3", "4");
                }
            }
        }
    }

    @Test
    @Tag("extended")
    @Tag("cluster")
    void aJobWaitsForCorrectionsAndForItsSources(@TempDir Path state) throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                FlinkProcesses flink = FlinkProcesses.start(state)) {
            postgres.execute(
                    "CREATE TABLE orders (id int PRIMARY KEY, pieces int, due timestamptz); INSERT INTO orders VALUES (0, 1, NULL), (9, 2, NULL)");
            write("CREATE TABLE orders (id int PRIMARY KEY, pieces int, due timestamptz) "
                    + CDC.formatted(postgres.port(), "orders")
                    + "CREATE MATERIALIZED VIEW total AS SELECT sum(100 / pieces) AS cents FROM orders;"
                    + "CREATE MATERIALIZED VIEW late AS SELECT id FROM orders WHERE due < now();");
            Instant due;
            String port;
            try (RunningFolder up = new RunningFolder(folder, 2)) {
                port = up.place().broker().replaceFirst(".*:", "");
                up.awaitRows("total", "150");
                CommandRun.succeed("deploy", folder.toString(), "--to", flink.place());

                postgres.execute("UPDATE orders SET pieces = 0 WHERE id = 0");
                RunningFolder.until(
                        "reads fail", () -> up.text("/api/tables/total").contains("1 row fails"));
                postgres.execute("UPDATE orders SET pieces = 5 WHERE id = 0");
                up.awaitRows("total", "70");
                assertThat(values(up, "millrace.served.total")).noneMatch(row -> row.contains(":50"));

                due = Instant.now().plusSeconds(20);
                postgres.execute("INSERT INTO orders SELECT n, 100, '" + due + "' FROM generate_series(1, 2) n");
                up.awaitRows("total", "72");
            }
            // The job runs on, but gets no changes of the database without the server.
            postgres.execute("DELETE FROM orders WHERE id = 1");
            RunningFolder.until("the deadline has passed", () -> Instant.now().isAfter(due));
            try (RunningFolder up = new RunningFolder(folder, started -> true, "--broker-port", port)) {
                up.awaitRows("late", "2");
                assertThat(values(up, "millrace.served.late")).containsExactly("{\"id\":2}");
            }
        }
    }

    private void write(String sql) throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("shop.sql"), sql);
    }

    /** All that a topic has had, without deletions. */
    private static List<String> values(RunningFolder up, String topic) throws Exception {
        return up.get("/api/topics/" + topic + "/events?limit=1000")
                .path("events")
                .valueStream()
                .map(event -> event.at("/value/text").asText())
                .filter(text -> !text.isEmpty())
                .toList();
    }
}
