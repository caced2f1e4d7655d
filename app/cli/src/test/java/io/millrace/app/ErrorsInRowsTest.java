package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An error in a row of a changing table fails reads and holds sinks back until it is corrected. An event that fails is counted. */
@Tag("slow")
class ErrorsInRowsTest {
    private static final String KAFKA = """
            WITH (connector = 'kafka', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json', topic = '%s')""";

    private static final String STOCK = """
            CREATE TABLE stock (item int PRIMARY KEY, cents int, qty int);
            CREATE MATERIALIZED VIEW prices AS SELECT item, cents / qty AS cents FROM stock;
            CREATE MATERIALIZED VIEW highest AS SELECT max(cents) AS cents FROM prices;
            CREATE MATERIALIZED VIEW pairs AS SELECT a.item, b.item AS other
            FROM stock a JOIN stock b ON a.item = b.item + 1 AND a.cents / b.qty > 0;
            CREATE MATERIALIZED VIEW bars AS SELECT item, repeat('0123456789', qty) AS bar FROM stock;
            CREATE MATERIALIZED VIEW steps AS SELECT item, n FROM stock, generate_series(1, 2, qty) n;
            CREATE MATERIALIZED VIEW parts AS SELECT item, n FROM stock, unnest(ARRAY[cents / qty]) n;
            CREATE MATERIALIZED VIEW items AS SELECT count(*) AS prices FROM stock;
            CREATE MATERIALIZED VIEW ratios AS SELECT qty, %s AS ratio FROM stock GROUP BY qty;
            CREATE TABLE audit (id int PRIMARY KEY, cents bigint)
            WITH (connector = 'upsert-kafka', properties.bootstrap.servers = '${BROKER}', topic = 'audit', key.format = 'json', value.format = 'json');
            INSERT INTO audit SELECT 0, sum(cents / qty) FROM stock;
            """;

    @TempDir
    private Path folder;

    @Test
    void readsFailAndSinksWaitThroughAKillAndAnEdit() throws Exception {
        Map<String, Long> all =
                Map.of("prices", 2L, "pairs", 2L, "bars", 1L, "ratios", 1L, "audit", 2L, "steps", 2L, "parts", 2L);
        write(STOCK.formatted("max(cents) / qty"));
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 9);
                PortScript port = readingOwnWrites(up)) {
            port.run("INSERT INTO stock VALUES (1, 10, 2)");
            RunningFolder.until("the sink has the total", () -> audited(up).contains("5"));
            assertThat(
                            port.run(
                                    "INSERT INTO stock VALUES (2, 600, 0), (3, 4000000, 2000000);; UPDATE stock SET qty = 0 WHERE item = 1"))
                    .isEqualTo("2 1");

            assertThat(port.run("TABLE prices")).startsWith("22000«").contains("2 rows fail", "by zero");
            assertThat(port.run("TABLE highest"))
                    .contains("Table highest has no result, because 2 rows fail in prices");
            assertThat(port.run("SELECT * FROM items, prices")).contains("2 rows fail");
            assertThat(port.run("SELECT prices FROM items")).isEqualTo("[3]");
            assertThat(up.text("/api/tables/prices/1")).contains("failing_rows");
            awaitCounts(up, all);
        }
        try (RunningFolder up = new RunningFolder(folder, 9);
                PortScript port = readingOwnWrites(up)) {
            up.addReplica();
            awaitCounts(up, all);
            // Its exit code changes once the reader of a failing view has waited for ten seconds.
            assertThat(CommandRun.of("status", "--folder=" + folder).out()).contains("by zero");
            RunningFolder.until(
                    "its reader says why it waits",
                    () -> up.text("/api/pipelines/highest").contains("pipeline prices, in which rows fail"));
            try (PortScript mirrored = up.port()) {
                assertThat(mirrored.run("TABLE highest")).contains("2 rows fail in prices");
            }

            write(STOCK.formatted("max(cents) / nullif(qty, 0)"));
            up.awaitRows("ratios", "0 null", "2000000 2");

            assertThat(port.run("UPDATE stock SET qty = 1 WHERE item = 1;; TABLE prices"))
                    .contains("1 row fails");
            assertThat(port.run("UPDATE stock SET qty = 3 WHERE item = 2;; TABLE highest;; TABLE pairs"))
                    .isEqualTo("1 [200] [2|1, 3|2]");
            assertThat(port.run("TABLE parts;; SELECT count(*) FROM steps")).isEqualTo("[1|10, 2|200, 3|2] [4]");
            assertThat(port.run("TABLE bars")).contains("1 row fails");
            assertThat(port.run("DELETE FROM stock WHERE item = 3;; SELECT count(*) FROM bars"))
                    .isEqualTo("1 [2]");
            awaitCounts(up, Map.of());
            RunningFolder.until("the sink has the total", () -> audited(up).contains("210"));
            assertThat(audited(up)).isSubsetOf("", "null", "5", "212", "210");
        }
    }

    @Test
    void readsCountDeadLettersAndAResentOneCountsOnce() throws Exception {
        String views = "CREATE TABLE sales (cents int, pieces int) " + KAFKA.formatted("sales") + """
                ;
                CREATE MATERIALIZED VIEW takings AS SELECT sum(cents) AS cents, max(cents / pieces) AS dearest FROM sales;
                CREATE MATERIALIZED VIEW doubled AS SELECT 2 * cents AS cents FROM takings;
                CREATE MATERIALIZED VIEW sold AS SELECT sum(cents) AS cents FROM sales;
                """;
        write(views);
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            for (String event : List.of("100, \"pieces\": 1", "900, \"pieces\": 0", "\"n/a\", \"pieces\": 1")) {
                up.command("send", "sales", "{\"cents\": " + event + "}");
            }
            assertThat(read(up, "doubled")).contains("200", "Table doubled lacks 2 events of takings");
            assertThat(read(up, "sold")).contains("1000", "Table sold lacks 1 event:");
        }
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            assertThat(read(up, "takings")).contains("Table takings lacks 2 events");
            RunningFolder.until(
                    "all dead letters are there",
                    () -> up.get("/api/dead-letters/events").path("events").size() == 3);
            up.post(
                    "/api/dead-letters/resend",
                    Map.of("topic", "sales", "find", "\"pieces\": 0", "replace", "\"pieces\": 3"));
            assertThat(read(up, "sold")).contains("1000", "lacks 1 event:");
            assertThat(read(up, "takings")).contains("1000", "300", "lacks 1 event:");

            // New views read an event and its repetition in one epoch.
            write(views + """
                    CREATE MATERIALIZED VIEW counted AS SELECT sum(cents) AS cents, count(*) AS n FROM sales;
                    CREATE MATERIALIZED VIEW divided AS SELECT sum(cents / pieces) AS cents, count(*) AS n FROM sales;
                    """);
            up.awaitRows("counted", "1000 2");
            up.awaitRows("divided", "400 2");
            assertThat(read(up, "divided")).contains("lacks 1 event:");
        }
    }

    private void write(String sql) throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("shop.sql"), sql);
    }

    private static PortScript readingOwnWrites(RunningFolder up) throws Exception {
        PortScript port = up.port();
        port.run("SET millrace.read_your_writes = on");
        return port;
    }

    private static String read(RunningFolder up, String table) throws Exception {
        JsonNode answer = up.get("/api/tables/" + table + "?wait=true");
        return answer.path("rows") + " " + answer.path("warnings") + answer.path("error");
    }

    /** Every total that the sink has got. */
    private static List<String> audited(RunningFolder up) throws Exception {
        return up.get("/api/topics/audit/events?limit=1000")
                .path("events")
                .valueStream()
                .map(event -> event.at("/value/text").asText().replaceAll(".*:|}", ""))
                .toList();
    }

    private static void awaitCounts(RunningFolder up, Map<String, Long> expected) throws Exception {
        RunningFolder.until("the counts are " + expected, () -> {
            Map<String, Long> counts = new TreeMap<>();
            for (JsonNode ofPipeline : up.get("/api/pipelines").findValues("leftOutRows")) {
                ofPipeline.forEachEntry((table, count) -> counts.put(table, count.asLong()));
            }
            return counts.equals(expected);
        });
    }
}
