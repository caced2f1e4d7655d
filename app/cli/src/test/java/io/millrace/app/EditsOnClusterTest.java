package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same views run in the server and on a real Flink cluster, and get the same edits. They stay equal, and no state of the job comes to the server. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class EditsOnClusterTest {
    private static final String SOURCES = """
            CREATE TABLE sales (id int, shop int, cents int, sold_at timestamp(3), WATERMARK FOR sold_at AS sold_at) WITH (KAFKA, topic = 'sales');
            CREATE TABLE refunds (id int, shop int, cents int) WITH (KAFKA, topic = 'refunds');
            CREATE TABLE large_far (id int) WITH (KAFKA, topic = 'large_far');
            CREATE TABLE large_near (id int) WITH (KAFKA, topic = 'large_near');
            CREATE MATERIALIZED VIEW logged_far AS SELECT count(*) AS n, sum(id) AS ids FROM large_far;
            CREATE MATERIALIZED VIEW logged_near AS SELECT count(*) AS n, sum(id) AS ids FROM large_near;
            """.replace(
                    "KAFKA",
                    "connector = 'kafka', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json'");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    /** By name. {@code @} stands for the place of a copy. */
    private final Map<String, String> views = new LinkedHashMap<>();

    private int largeCents = 10;
    private int sent;

    @Test
    void editsOfEveryKindGiveWhatTheyGiveInTheServer() throws Exception {
        views.put("paid", "SELECT id, shop, cents, sold_at FROM sales WHERE cents > 10");
        views.put("by_shop", "SELECT shop, sum(cents) AS cents FROM paid@ GROUP BY shop");
        views.put("minutes", minutes("count(*)"));
        views.put("refunded", "SELECT shop, sum(cents) AS cents FROM refunds GROUP BY shop");
        views.put(
                "net", "SELECT s.shop, s.cents - r.cents AS cents FROM by_shop@ s JOIN refunded@ r ON r.shop = s.shop");
        views.put("total", "SELECT mod(shop, 2) AS half, sum(cents) AS cents FROM net@ GROUP BY 1");
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        CommandRun.file(folder, "sources.sql", SOURCES);
        write();
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 16)) {
            sendAndCompare(up);
            CommandRun.succeed(
                    "deploy", folder.resolve("far.sql").toString(), "--to", flink.place(), "--parallelism", "2");
            sendAndCompare(up);
            up.expire("refunds");
            for (Path each : stateOfJob()) {
                FileTrees.delete(each);
            }

            views.put(
                    "refunded",
                    "SELECT shop, sum(cents) + 1 AS cents FROM refunds GROUP BY shop HAVING mod(sum(cents) + shop, 3) > 0");
            views.put("minutes", minutes("sum(cents)"));
            largeCents = 50;
            deploy(up, "minutes_far", "refunded_far");

            views.put(
                    "net",
                    "SELECT s.shop, s.cents + r.cents AS cents FROM by_shop@ s JOIN refunded@ r ON r.shop = s.shop");
            views.put("small", "SELECT id FROM paid@ WHERE cents < 15");
            deploy(up, "net_far", "small_far");

            views.put("paid", "SELECT id, shop, cents, sold_at FROM sales WHERE cents > 12");
            views.put("total", "SELECT mod(shop, 3) AS third, sum(cents) AS cents FROM net@ GROUP BY 1");
            deploy(up, "paid_far", "by_shop_far", "minutes_far", "small_far", "total_far");

            flink.replaceTaskManager();
            try (PortScript db = up.port()) {
                up.post("/api/topics/sales", Map.of("id", -1, "shop", 0, "cents", 0, "sold_at", "2026-01-01 00:00:00"));
                db.run("SET millrace.read_your_writes = on");
                RunningFolder.until(
                        "the job has recovered",
                        () -> !db.run("SELECT * FROM paid_far").startsWith("55000"));
            }
            sendAndCompare(up);
            assertThat(stateOfJob()).isEmpty();
            try (Topics topics = new Topics(up.place().broker(), Duration.ofSeconds(30))) {
                assertThat(topics.describe("millrace.served.paid_far").config()).containsEntry("retention.ms", "-1");
            }
            CommandRun.succeed("deploy", folder.resolve("far.sql").toString(), "--to", "here");
            sendAndCompare(up);
        }
    }

    private static String minutes(String value) {
        return "SELECT window_start, " + value
                + " AS v FROM TUMBLE(paid@, sold_at, interval '1 minute') GROUP BY window_start, window_end";
    }

    private List<Path> stateOfJob() throws IOException {
        try (Stream<Path> all = Files.list(folder.resolve(".millrace/broker/pipelines"))) {
            return all.filter(each -> each.toString().endsWith("far") && !each.endsWith("logged_far"))
                    .toList();
        }
    }

    private void write() throws Exception {
        for (String place : List.of("near", "far")) {
            StringBuilder sql = new StringBuilder("SET 'execution.checkpointing.interval' = '300 ms';\n");
            views.forEach((name, query) -> sql.append("CREATE MATERIALIZED VIEW " + name + "@ AS " + query + ";\n"));
            sql.append("INSERT INTO large@ SELECT id FROM refunds WHERE cents > " + largeCents + ";\n");
            CommandRun.file(folder, place + ".sql", sql.toString().replace("@", "_" + place));
        }
    }

    private void deploy(RunningFolder up, String... catchingUp) throws Exception {
        write();
        CommandRun run = CommandRun.of("deploy", folder.resolve("far.sql").toString());
        assertThat(run.err()).contains("It has applied the edit there");
        assertThat(run.err().lines().filter(line -> line.contains("Catching up on the cluster")))
                .singleElement(STRING)
                .contains(catchingUp);
        RunningFolder.until(
                "the server has applied its edits", () -> up.command("plan").contains("No changes"));
        for (String view : views.keySet()) {
            RunningFolder.until(
                    view + " is no longer held",
                    () -> !up.text("/api/tables/" + view + "_far").contains("is stale"));
        }
        sendAndCompare(up);
    }

    private void sendAndCompare(RunningFolder up) throws Exception {
        List<Map<String, Object>> events = IntStream.range(sent, sent + 100)
                .mapToObj(id -> Map.<String, Object>of(
                        "id",
                        id,
                        "shop",
                        id % 7,
                        "cents",
                        id * 37 % 100,
                        "sold_at",
                        "2026-01-01 00:%02d:%02d".formatted(id / 30, id % 30)))
                .toList();
        sent += events.size();
        up.post("/api/topics/sales", events);
        up.post("/api/topics/refunds", events);
        try (PortScript db = up.port()) {
            db.run("SET millrace.read_your_writes = on");
            for (String view : views.keySet()) {
                String expected = db.run("SELECT * FROM " + view + "_near");
                assertThat(expected).as(view).isNotEqualTo("[]").doesNotContain("«");
                assertThat(db.run("SELECT * FROM " + view + "_far")).as(view).isEqualTo(expected);
            }
            RunningFolder.until(
                    "both logs have the same rows",
                    () -> db.run("SELECT * FROM logged_far").equals(db.run("SELECT * FROM logged_near")));
        }
    }
}
