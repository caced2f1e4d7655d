package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.log.ExactJson;
import io.millrace.server.project.FolderClaim;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits of a running project whose topic has lost its oldest events, or whose sinks must not get rows twice. */
@Tag("slow")
class EditsKeepHistoryTest {
    private static final String SALES = """
            CREATE TABLE sales (%sshop STRING, cents INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka',
              'topic' = 'sales', 'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset')""";

    private static final String TOTALS =
            "CREATE TABLE totals AS SELECT shop, %s COUNT(DISTINCT cents) AS prices, SUM(cents) AS cents FROM sales GROUP BY shop";

    private final List<String> received = new CopyOnWriteArrayList<>();
    private HttpServer hook;

    @TempDir
    private Path folder;

    @BeforeEach
    void startHook() throws Exception {
        hook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext("/", exchange -> {
            JsonNode body = ExactJson.MAPPER.readTree(exchange.getRequestBody());
            boolean isUp = exchange.getRequestURI().getPath().equals("/up");
            if (isUp) {
                received.addAll(body.findValuesAsText("cents"));
            }
            exchange.sendResponseHeaders(isUp ? 200 : 503, -1);
            exchange.close();
        });
        hook.start();
    }

    @AfterEach
    void stopHook() {
        hook.stop(0);
    }

    @Test
    void stateOutlivesTheEventsThatMadeIt() throws Exception {
        String counted = "CREATE TABLE counted AS SELECT cents, COUNT(*) AS n FROM sales GROUP BY cents;";
        String others = """
                CREATE TABLE hourly AS SELECT SUM(cents) AS cents FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' HOUR)
                  GROUP BY window_start, window_end;
                CREATE TABLE best AS SELECT shop, SUM(cents) AS cents FROM sales GROUP BY shop ORDER BY cents DESC LIMIT 1;""";
        write("sales.sql", SALES.formatted(""));
        write("many.sql", counted + others);
        write("totals.sql", TOTALS.formatted(""));
        write("below.sql", "CREATE TABLE below AS SELECT * FROM totals WHERE cents > 10");
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            sell(up, "north", 10, "08:00");
            sell(up, "north", 20, "08:10");
            sell(up, "south", 5, "08:20");
            assertThat(rows(up, "totals")).containsExactlyInAnyOrder("north 2 30", "south 1 5");
            assertThat(rows(up, "best")).containsExactly("north 30");
            expire(up, 3);

            // Nothing that is computed changes.
            write("sales.sql", SALES.formatted("note STRING, "));
            awaitCarried("many", 1);
            awaitCarried("totals", 1);

            // The other aggregate of the file gets the name of the one that goes.
            write("many.sql", "SET 'millrace.on-change' = 'keep-state';" + others);
            RunningFolder.until(
                    "the table has gone", () -> !up.text("/api/tables").contains("counted"));

            write("totals.sql", TOTALS.formatted("MAX(cents) AS most,"));
            RunningFolder.until(
                    "it waits", () -> up.text("/api/pipelines/totals").contains("waits for a decision"));
            assertThat(up.text("/api/pipelines/totals"))
                    .contains("'sales' no longer has its oldest events", "starting empty: MAX in the GroupAggregate");
            sell(up, "south", 5, "08:30");
            assertThat(rows(up, "below")).containsExactly("north 2 30");
        }
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            assertThat(rows(up, "totals")).containsExactlyInAnyOrder("north 2 30", "south 1 10");
            CommandRun applied = CommandRun.of("apply", "--folder=" + folder, "--keep-state", "totals");
            assertThat(applied.exitCode()).as(applied.err()).isZero();
            sell(up, "south", 25, "09:00");

            assertThat(rows(up, "totals")).containsExactlyInAnyOrder("north 2 30", "south 25 2 35");
            assertThat(rows(up, "hourly")).containsExactly("40");
            assertThat(rows(up, "best")).containsExactly("south 35");
            RunningFolder.until(
                    "the reader has the column",
                    () -> up.text("/api/tables/below").contains("\"most\":25"));
            assertThat(rows(up, "below")).containsExactlyInAnyOrder("north 2 30", "south 25 2 35");
        }
    }

    @Test
    void aWebhookGetsEachRowOnceThroughEditsAndRollbacks() throws Exception {
        String sql = "CREATE TABLE hook (cents INT) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:"
                + hook.getAddress().getPort() + "/%s'); INSERT INTO hook %s";
        write("sales.sql", SALES.formatted(""));
        write("large.sql", sql.formatted("down", "SELECT cents FROM sales WHERE cents > 1"));
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            sell(up, "north", 10, "08:00");
            sell(up, "test", 11, "08:00");
            RunningFolder.until(
                    "rows wait", () -> up.text("/api/pipelines/large").contains("Waiting for"));

            // The epochs that never arrived run again, with the new SQL.
            write("large.sql", sql.formatted("up", "SELECT cents FROM sales WHERE cents > 1 AND shop <> 'test'"));
            awaitReceived("10");
            write("large.sql", sql.formatted("up", "SELECT cents * 2 FROM sales"));
            awaitCarried("large", 2);
            sell(up, "test", 12, "08:00");
            awaitReceived("10", "24");
            up.post("/api/pipelines/large/rollback", Map.of());
            sell(up, "test", 13, "08:00");
            sell(up, "north", 14, "08:00");
            awaitReceived("10", "24", "14");

            write("large.sql", sql.formatted("up", "SELECT SUM(cents) OVER (ORDER BY PROCTIME()) FROM sales"));
            awaitSaid("The new version of large has taken over", 1);
            sell(up, "north", 15, "08:00");
            awaitReceived("10", "24", "14", "75");

            up.post("/api/pipelines/large/reset", Map.of());
            sell(up, "north", 5, "08:00");
            awaitReceived("10", "24", "14", "75", "80");
        }
    }

    @Test
    void aSinkThatReturnsGetsTheEventsThatItMissed() throws Exception {
        String totals = "CREATE TABLE totals AS SELECT shop, SUM(cents) AS cents FROM sales GROUP BY shop;";
        String sink = "CREATE TABLE hook (cents INT) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:"
                + hook.getAddress().getPort() + "/up'); INSERT INTO hook SELECT cents FROM sales";
        write("sales.sql", SALES.formatted(""));
        write("shop.sql", totals + sink);
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            sell(up, "north", 1, "08:00");
            awaitReceived("1");
            write("shop.sql", totals);
            awaitCarried("shop", 1);
            sell(up, "north", 2, "08:00");
            awaitRows(up, "totals", "north 3");

            write("shop.sql", totals + sink);
            awaitSaid("new version of shop has taken over", 1);
            sell(up, "north", 4, "08:00");
            RunningFolder.until("the webhook has the last row", () -> received.contains("4"));
            assertThat(received).containsExactlyInAnyOrder("1", "2", "4");
            awaitRows(up, "totals", "north 7");
        }
    }

    @Test
    void aViewThatReadsAnotherTableKeepsNothingOfTheFirst() throws Exception {
        String layer = "CREATE MATERIALIZED VIEW %1$s AS SELECT cents FROM sales WHERE shop = '%1$s';";
        String total = "CREATE MATERIALIZED VIEW total AS SELECT SUM(cents) AS cents FROM %s";
        write("sales.sql", SALES.formatted(""));
        write("shops.sql", layer.formatted("north") + layer.formatted("south"));
        write("total.sql", total.formatted("north"));
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            sell(up, "north", 1, "08:00");
            sell(up, "south", 500, "08:00");
            awaitRows(up, "total", "1");

            write("total.sql", total.formatted("south"));
            RunningFolder.until(
                    "the edit has taken effect", () -> !rows(up, "total").equals(List.of("1")));
            assertThat(rows(up, "total")).containsExactly("500");
        }
    }

    @Test
    void aRollbackRepairsReadersAndHoldsWhenTheTableIsComputedAgain() throws Exception {
        String valid = "CREATE MATERIALIZED VIEW valid AS SELECT shop, cents FROM sales WHERE cents > %d";
        String totals = "CREATE MATERIALIZED VIEW totals AS SELECT shop, %s FROM valid GROUP BY shop";
        write("sales.sql", SALES.formatted(""));
        write("valid.sql", valid.formatted(0));
        write("totals.sql", totals.formatted("SUM(cents) AS cents"));
        write("overall.sql", "CREATE MATERIALIZED VIEW overall AS SELECT SUM(cents) AS cents FROM totals");
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            sell(up, "north", 1, "08:00");
            awaitRows(up, "overall", "1");
            write("totals.sql", totals.formatted("SUM(cents * 100) AS amount"));
            awaitRows(up, "totals", "north 100");

            up.post("/api/pipelines/totals/rollback", Map.of());
            sell(up, "north", 20, "08:00");
            awaitRows(up, "overall", "21");

            write("valid.sql", valid.formatted(1));
            awaitRows(up, "totals", "north 20");
            awaitRows(up, "overall", "20");
        }
    }

    @Test
    void aResetAfterARollbackEmptiesTheTablesOfTheVersionThatRuns() throws Exception {
        String totals = """
                CREATE TABLE %1$s (shop STRING, cents INT, PRIMARY KEY (shop) NOT ENFORCED) WITH ('connector' = 'served');
                CREATE TABLE %1$s_events (shop STRING, cents INT) WITH ('connector' = 'served');
                EXECUTE STATEMENT SET BEGIN
                INSERT INTO %1$s SELECT shop, %2$s(cents) FROM sales GROUP BY shop;
                INSERT INTO %1$s_events SELECT shop, cents FROM sales WHERE shop <> '%2$s';
                END""";
        write("sales.sql", SALES.formatted(""));
        write("report.sql", totals.formatted("sums", "SUM"));
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            sell(up, "north", 1, "08:00");
            sell(up, "south", 2, "08:00");
            awaitRows(up, "sums", "north 1", "south 2");
            write("report.sql", totals.formatted("largest", "MAX"));
            awaitSaid("new version of report has taken over", 1);
            up.post("/api/pipelines/report/rollback", Map.of());
            awaitSaid("report is back at the previous version", 1);
            sell(up, "south", 10, "08:00");
            awaitRows(up, "sums", "north 1", "south 12");

            expire(up, 2);
            up.command("reset", "report", "--yes");
            awaitRows(up, "sums", "south 10");
            awaitRows(up, "sums_events", "south 10");
        }
    }

    /** Does not wait for the table to be current, which it is not while its pipeline is stopped. */
    private static void awaitRows(RunningFolder up, String table, String... expected) throws Exception {
        RunningFolder.until(
                table + " has " + List.of(expected),
                () -> values(up.get("/api/tables/" + table)).equals(List.of(expected)));
    }

    private void awaitReceived(String... cents) throws Exception {
        RunningFolder.until("the webhook has its rows", () -> received.size() >= cents.length);
        assertThat(received).containsExactlyInAnyOrder(cents);
    }

    private void awaitCarried(String pipeline, int times) throws Exception {
        awaitSaid("version of " + pipeline + " keeps the state", times);
    }

    private void awaitSaid(String text, int times) throws Exception {
        RunningFolder.until(
                "the log says: " + text,
                () -> Files.readAllLines(FolderClaim.journalToWrite(folder)).stream()
                                .filter(line -> line.contains(text))
                                .count()
                        == times);
    }

    private static void sell(RunningFolder up, String shop, int cents, String time) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("shop", shop, "cents", cents, "ts", "2001-01-01 " + time + ":00")));
    }

    private static void expire(RunningFolder up, long before) throws Exception {
        try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("sales", 0), RecordsToDelete.beforeOffset(before)))
                    .all()
                    .get();
        }
    }

    private static List<String> rows(RunningFolder up, String table) throws Exception {
        JsonNode answer = up.get("/api/tables/" + table + "?wait=true");
        assertThat(answer.has("rows")).as(answer.toString()).isTrue();
        return values(answer);
    }

    /** The values of each row that are not null. */
    private static List<String> values(JsonNode answer) {
        return answer.path("rows")
                .valueStream()
                .map(row -> row.valueStream()
                        .filter(value -> !value.isNull())
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private void write(String path, String text) throws Exception {
        Files.writeString(folder.resolve(path), text);
    }
}
