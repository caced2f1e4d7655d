package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.serve.log.ExactJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables that read other tables agree with them, and with each other. */
@Tag("slow")
class LayersTest {
    private static final String KAFKA = """
             WITH ('connector' = 'kafka', 'topic' = '%s', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            """;
    private static final String BOTH_SIDES =
            "SELECT (SELECT COALESCE(SUM(amount), 0) FROM credits), (SELECT COALESCE(SUM(amount), 0) FROM debits)";

    private final Random random = new Random(28);
    private long transferred;

    @TempDir
    private Path folder;

    @Test
    void moneyIsNeitherMadeNorLostInAnyResult() throws Exception {
        write("sources/bank.sql", "CREATE TABLE transfers (payer INT, payee INT, amount BIGINT)" + topic("transfers"));
        try (RunningFolder up = new RunningFolder(folder, 0);
                Topics topics = new Topics(up.place().broker(), RunningFolder.LIMIT)) {
            topics.create(TopicSpec.of("transfers").withPartitions(3));
            transferWhile(up, () -> {
                write(
                        "credits.sql",
                        "CREATE TABLE credits AS SELECT payee AS account, SUM(amount) AS amount FROM transfers GROUP BY payee");
                write(
                        "debits.sql",
                        "CREATE TABLE debits AS SELECT payer AS account, SUM(amount) AS amount FROM transfers GROUP BY payer");
                write("balances.sql", """
                        CREATE TABLE balances AS SELECT account, SUM(amount) AS balance FROM (
                          SELECT account, amount FROM credits UNION ALL SELECT account, -amount FROM debits) GROUP BY account""");
                // The volume makes every result a change, so that all of them are in the topic.
                write(
                        "total.sql",
                        "CREATE TABLE total AS SELECT COALESCE(SUM(balance), 0) AS total, SUM(balance * balance) AS volume FROM balances");
                RunningFolder.until(
                        "there is a total",
                        () -> up.get("/api/tables/total")
                                .path("rows")
                                .findValuesAsText("total")
                                .equals(List.of("0")));
                readBothSides(up);
            });
            assertReadsItsWrites(up);
        }
        try (RunningFolder up = new RunningFolder(folder, 4)) {
            transferWhile(up, () -> {
                readBothSides(up);
                up.post("/api/pipelines/debits/stop", Map.of());
                JsonNode stale = up.get("/api/tables/total");
                assertThat(stale.path("warnings").toString()).contains("total is stale: pipeline debits has not run");
                assertThat(stale.path("rows").get(0).path("total").asLong()).isZero();
                String credits = up.text("/api/tables/credits");
                RunningFolder.until(
                        "credits continue",
                        () -> !up.text("/api/tables/credits").equals(credits));
                assertThat(up.get("/api/tables/credits").has("warnings")).isFalse();
                RunningFolder.until(
                        "balances say what they wait for",
                        () -> up.text("/api/pipelines/balances")
                                .contains("credits and debits to reach the same point"));
                up.post("/api/pipelines/debits/start", Map.of());
                readBothSides(up);
            });
            assertReadsItsWrites(up);
            assertThat(changelog(up, "total"))
                    .hasSizeGreaterThan(20)
                    .allSatisfy(row -> assertThat(row.path("total").asLong()).isZero());
        }
    }

    /** Until many statements have seen one point; each of the others has to be refused. */
    private void readBothSides(RunningFolder up) throws Exception {
        List<Long> seen = new ArrayList<>();
        try (Connection connection = connect(up);
                Statement statement = connection.createStatement()) {
            RunningFolder.until("statements have seen 30 different points", () -> {
                try (ResultSet sums = statement.executeQuery(BOTH_SIDES)) {
                    sums.next();
                    assertThat(sums.getLong(1)).isEqualTo(sums.getLong(2));
                    seen.add(sums.getLong(1));
                } catch (SQLException e) {
                    assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("55000");
                }
                return seen.stream().distinct().count() >= 30;
            });
        }
        assertThat(seen).isSorted();
    }

    private void assertReadsItsWrites(RunningFolder up) throws Exception {
        try (Connection connection = connect(up);
                Statement statement = connection.createStatement()) {
            statement.execute("SET millrace.read_your_writes = on");
            for (int i = 0; i < 10; i++) {
                up.post("/api/topics/transfers", List.of(Map.of("payer", 1, "payee", 100 + transferred, "amount", 7)));
                assertThat(up.get("/api/tables/balances/" + (100 + transferred) + "?wait=true")
                                .toString())
                        .contains("\"balance\":7");
                up.post("/api/topics/transfers", List.of(Map.of("payer", 1, "payee", 2, "amount", 1)));
                transferred += 8;
                try (ResultSet sums = statement.executeQuery(BOTH_SIDES)) {
                    sums.next();
                    assertThat(List.of(sums.getLong(1), sums.getLong(2))).containsOnly(transferred);
                }
            }
        }
    }

    @Test
    void aMiniBatchEndsWhenAStatementOrAnotherTableWaitsForIt() throws Exception {
        write("sources/bank.sql", "CREATE TABLE transfers (payer INT, payee INT, amount BIGINT)" + topic("transfers"));
        write("credits.sql", """
                SET 'table.exec.mini-batch.enabled' = 'true';
                SET 'table.exec.mini-batch.allow-latency' = '1 h';
                SET 'table.exec.mini-batch.size' = '1000';
                CREATE TABLE credits AS SELECT payee AS account, SUM(amount) AS amount FROM transfers GROUP BY payee""");
        write(
                "debits.sql",
                "CREATE TABLE debits AS SELECT payer AS account, SUM(amount) AS amount FROM transfers GROUP BY payer");
        List<Map<String, Integer>> transfer = List.of(Map.of("payer", 1, "payee", 2, "amount", 1));
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.post("/api/topics/transfers", transfer);
            assertThat(up.get("/api/tables/credits/2?wait=true").toString()).contains("\"amount\":1");
            RunningFolder.until(
                    "it has caught up",
                    () -> !up.get("/api/pipelines/credits").path("catchingUp").asBoolean(true));
            up.post("/api/topics/transfers", transfer);
            assertThat(up.get("/api/tables/debits/1?wait=true").toString()).contains("\"amount\":2");
            assertThat(up.get("/api/tables/credits/2").toString()).contains("\"amount\":1");
            assertThat(up.get("/api/tables/credits/2?wait=true").toString()).contains("\"amount\":2");

            write("volume.sql", """
                    CREATE TABLE volume AS SELECT SUM(amount) AS amount
                    FROM (SELECT amount FROM credits UNION ALL SELECT amount FROM debits)""");
            RunningFolder.until(
                    "there is a volume", () -> up.text("/api/tables/volume").contains("\"amount\":4"));
            up.post("/api/topics/transfers", transfer);
            RunningFolder.until(
                    "the volume follows", () -> up.text("/api/tables/volume").contains("\"amount\":6"));
        }
    }

    @Test
    void windowsOfLaterLayersCloseByTheWatermarkOfTheSource() throws Exception {
        write("flights.sql", """
                CREATE TABLE flights (delay INT, departed TIMESTAMP(3), WATERMARK FOR departed AS departed)
                """ + topic("flights") + """
                CREATE MATERIALIZED VIEW late AS SELECT delay, departed FROM flights WHERE delay > 10;
                CREATE MATERIALIZED VIEW hourly AS SELECT window_time AS ended, COUNT(*) AS n
                FROM TUMBLE(TABLE late, DESCRIPTOR(departed), INTERVAL '1' HOUR) GROUP BY window_start, window_end, window_time;
                CREATE MATERIALIZED VIEW daily AS SELECT window_start AS began, SUM(n) AS n
                FROM TUMBLE(TABLE hourly, DESCRIPTOR(ended), INTERVAL '1' DAY) GROUP BY window_start, window_end;
                """);
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            fly(up, 20, "01 08:00");
            fly(up, 30, "01 08:30");
            fly(up, 0, "01 09:00"); // on time: only its watermark reaches the next layer
            assertThat(counts(up, "hourly")).containsExactly("2");
            assertThat(counts(up, "daily")).isEmpty();
        }
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            fly(up, 40, "01 23:00");
            fly(up, 0, "02 00:00");
            assertThat(counts(up, "daily")).containsExactly("3");
        }
    }

    @Test
    void windowsOfLaterLayersCloseWhenAFileEnds() throws Exception {
        write("flights.csv", "20,2001-01-01 08:00:00\n30,2001-01-01 08:30:00\n40,2001-01-01 09:10:00\n");
        write("flights.sql", """
                CREATE TABLE flights (delay INT, departed TIMESTAMP(3), WATERMARK FOR departed AS departed)
                WITH ('connector' = 'filesystem', 'path' = '${DATA}/flights.csv', 'format' = 'csv');
                CREATE MATERIALIZED VIEW late AS SELECT delay, departed FROM flights WHERE delay > 10;
                CREATE MATERIALIZED VIEW hourly AS SELECT window_start AS began, COUNT(*) AS n
                FROM TUMBLE(TABLE late, DESCRIPTOR(departed), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
                """);
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            RunningFolder.until(
                    "both windows have closed",
                    () -> up.get("/api/tables/hourly?order=began")
                            .findValuesAsText("n")
                            .equals(List.of("2", "1")));
        }
    }

    /** Found by {@code RandomProjectsTest}: the row came a second later, and until then the tables were empty. */
    @Test
    void aTotalOverNoRowsIsThereFromTheFirstPoint() throws Exception {
        write("sources.sql", "CREATE TABLE flights (delay INT, departed TIMESTAMP(3))" + topic("flights"));
        write("total.sql", "CREATE TABLE total AS SELECT COUNT(*) AS n FROM flights");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            assertThat(counts(up, "total")).containsExactly("0");
            write("again.sql", "CREATE TABLE again AS SELECT COUNT(*) AS n FROM total WHERE n > 0");
            RunningFolder.until("it is served", () -> up.text("/api/tables").contains("again"));
            assertThat(counts(up, "again")).containsExactly("0");
        }
    }

    @Test
    void anEditThatWouldLoseRowsWaitsForAReset() throws Exception {
        String late = "CREATE TABLE late AS SELECT delay AS n FROM flights WHERE delay > ";
        write("sources.sql", "CREATE TABLE flights (delay INT, departed TIMESTAMP(3))" + topic("flights"));
        write("late.sql", late + 10);
        write("worst.sql", "CREATE TABLE worst AS SELECT n % 2 AS odd, COUNT(*) AS n FROM late GROUP BY n % 2");
        try (RunningFolder up = new RunningFolder(folder, 2);
                Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            for (int delay : List.of(20, 40, 60)) {
                fly(up, delay, "01 08:00");
            }
            assertThat(counts(up, "worst")).containsExactly("3");
            write("late.sql", late + 30);
            RunningFolder.until("both are rebuilt", () -> counts(up, "worst").equals(List.of("2")));
            assertThat(counts(up, "late")).containsExactlyInAnyOrder("40", "60");

            admin.deleteRecords(Map.of(new TopicPartition("flights", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            write("late.sql", late + 0);
            RunningFolder.until(
                    "the edit waits", () -> up.text("/api/pipelines/late").contains("rows would be lost"));
            fly(up, 5, "01 08:00");
            assertThat(counts(up, "late")).containsExactlyInAnyOrder("40", "60");
            up.post("/api/pipelines/late/reset?accept-loss=true", Map.of());
            RunningFolder.until("both are rebuilt", () -> counts(up, "worst").equals(List.of("1", "1")));
            assertThat(counts(up, "late")).containsExactlyInAnyOrder("5", "60");
        }
    }

    @Test
    void aStepThatDoesNotFitIntoMemoryIsDividedAndEndsRight() throws Exception {
        write("sources.sql", "CREATE TABLE flights (delay INT, departed TIMESTAMP(3))" + topic("flights"));
        write("late.sql", "CREATE TABLE late AS SELECT delay FROM flights");
        System.setProperty("millrace.max-step-bytes", "20000");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            for (int part = 0; part < 10; part++) {
                up.post("/api/topics/flights", Collections.nCopies(10_000, Map.of("delay", part)));
            }
            counts(up, "late");
            write("both.sql", """
                    CREATE TABLE twice AS SELECT SUM(delay) AS n FROM (SELECT delay FROM late UNION ALL SELECT delay FROM flights)""");
            RunningFolder.until("it is served", () -> up.text("/api/tables").contains("twice"));
            // A read gives up after ten seconds, and the many small steps may take longer.
            AtomicReference<JsonNode> answer = new AtomicReference<>();
            RunningFolder.until("a read has waited for all events", () -> {
                answer.set(up.get("/api/tables/twice?wait=true"));
                return answer.get().has("rows");
            });
            assertThat(answer.get().path("rows").findValuesAsText("n")).containsExactly("900000");
            RunningFolder.until(
                    "the status shows several epochs",
                    () -> up.get("/api/pipelines/both").path("epochs").asInt() > 3);
        } finally {
            System.clearProperty("millrace.max-step-bytes");
        }
    }

    @Test
    void errorsStopOnlyWhatTheyMakeWrong() throws Exception {
        String layers = """
                CREATE MATERIALIZED VIEW totals AS SELECT delay %% 2 AS odd, SUM(delay) AS %s FROM flights GROUP BY delay %% 2;
                CREATE %s VIEW flown AS SELECT COUNT(*) AS n FROM flights;
                """;
        write("sources.sql", "CREATE TABLE flights (delay INT, arrived AS PROCTIME())" + topic("flights"));
        write("models/layers.sql", layers.formatted("minutes", "MATERIALIZED"));
        write("worst.sql", "CREATE TABLE worst AS SELECT MAX(minutes) AS n FROM totals");
        write("seen.sql", """
                CREATE TABLE seen AS SELECT f.delay AS n FROM flights AS f
                LEFT JOIN totals FOR SYSTEM_TIME AS OF f.arrived AS t ON f.delay = t.odd""");
        write("old/copy.sql", "CREATE TABLE copied AS SELECT * FROM flights");
        write("migrations/1.sql", "CREATE MATERIALIZED VIEW theirs AS SELECT x::int FROM elsewhere");
        try (RunningFolder up = new RunningFolder(folder, 4)) {
            fly(up, 4, "01 08:00");
            assertThat(counts(up, "worst")).containsExactly("4");
            assertThat(counts(up, "seen")).containsExactly("4");
            assertThat(up.text("/api/tables")).doesNotContain("copied", "theirs");

            write("models/layers.sql", layers.formatted("minutes", "MATERIALISED"));
            RunningFolder.until(
                    "the typo is shown", () -> up.text("/api/pipelines/totals").contains("layers.sql:2:"));
            fly(up, 6, "01 08:00");
            assertThat(counts(up, "flown")).containsExactly("2");
            assertThat(counts(up, "worst")).containsExactly("10");

            write("models/layers.sql", layers.formatted("waited", "MATERIALIZED"));
            RunningFolder.until(
                    "the reader stops", () -> up.text("/api/pipelines/worst").contains("has no column 'minutes'"));
            fly(up, 8, "01 08:00");
            assertThat(counts(up, "flown")).containsExactly("3");
            JsonNode stale = up.get("/api/tables/worst");
            assertThat(stale.path("rows").findValuesAsText("n")).containsExactly("10");
            assertThat(stale.path("warnings").toString()).contains("worst is stale");
            assertThat(CommandRun.of("sql", "--project=" + folder, "SELECT n FROM worst")
                            .err())
                    .contains("worst is stale");

            write("worst.sql", "CREATE TABLE worst AS SELECT MAX(waited) AS n FROM totals");
            RunningFolder.until("it has followed", () -> counts(up, "worst").equals(List.of("18")));
        }
    }

    @Test
    @Tag("extended")
    void aWindowViewEqualsItsQueryOrCountsItsLateRows() throws Exception {
        String hourly = "CREATE TABLE %s AS SELECT window_start, COUNT(*) AS n"
                + " FROM TABLE(TUMBLE(TABLE flights, DESCRIPTOR(departed), INTERVAL '1' HOUR)) GROUP BY window_start, window_end";
        write(
                "flights.sql",
                "CREATE TABLE flights (delay INT, departed TIMESTAMP(3), WATERMARK FOR departed AS departed)"
                        + topic("flights"));
        write("before.sql", hourly.formatted("at_first"));
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            fly(up, 0, "01 08:00");
            fly(up, 0, "01 09:30");
            RunningFolder.until(
                    "the window has closed", () -> counts(up, "at_first").equals(List.of("1")));
            fly(up, 0, "01 08:30");
            RunningFolder.until("the row is counted as late", () -> lateRows(up, "before") == 1);

            write("after.sql", hourly.formatted("later_on"));

            RunningFolder.until(
                    "the later view has the window",
                    () -> up.get("/api/tables/later_on").path("rows").has(0));
            long counted = Long.parseLong(counts(up, "later_on").get(0));
            RunningFolder.until("every row is accounted for", () -> counted + lateRows(up, "after") == 2);
            assertThat(counts(up, "at_first")).containsExactly("1");
        }
    }

    private static long lateRows(RunningFolder up, String pipeline) throws Exception {
        return up.get("/api/pipelines/" + pipeline).path("lateRows").asLong();
    }

    private static void fly(RunningFolder up, int delay, String time) throws Exception {
        up.post("/api/topics/flights", List.of(Map.of("delay", delay, "departed", "2001-01-" + time + ":00")));
    }

    private static List<String> counts(RunningFolder up, String table) throws Exception {
        JsonNode answer = up.get("/api/tables/" + table + "?wait=true");
        assertThat(answer.has("rows")).as(answer::toString).isTrue();
        return answer.path("rows").findValuesAsText("n");
    }

    private interface Work {
        void run() throws Exception;
    }

    private void transferWhile(RunningFolder up, Work work) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> {
            try (Producer<byte[], byte[]> producer =
                    KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.SINK)) {
                while (!isDone.get()) {
                    for (int partition = 0; partition < 3; partition++) {
                        int amount = 1 + random.nextInt(9);
                        String event = "{\"payer\":%d,\"payee\":%d,\"amount\":%d}"
                                .formatted(random.nextInt(10), random.nextInt(10), amount);
                        var unused = producer.send(new ProducerRecord<>(
                                "transfers", partition, null, event.getBytes(StandardCharsets.UTF_8)));
                        transferred += amount;
                    }
                    producer.flush();
                }
            }
        });
        try {
            work.run();
        } finally {
            isDone.set(true);
            sending.get();
        }
    }

    /** Every row that was ever committed to a table; a deletion is a missing node. */
    private static List<JsonNode> changelog(RunningFolder up, String table) throws Exception {
        List<JsonNode> rows = new ArrayList<>();
        TopicPartition partition = new TopicPartition("millrace.served." + table, 0);
        try (Consumer<byte[], byte[]> consumer =
                KafkaClients.of(up.place().broker(), "test").consumer(ConsumerProfile.SOURCE)) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(Duration.ofMillis(100))) {
                    rows.add(ExactJson.MAPPER.readTree(event.value() == null ? new byte[0] : event.value()));
                }
            }
        }
        return rows;
    }

    private static Connection connect(RunningFolder up) throws SQLException {
        return DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
    }

    private static String topic(String name) {
        return KAFKA.formatted(name);
    }

    private void write(String path, String text) throws Exception {
        Files.createDirectories(folder.resolve(path).getParent());
        Files.writeString(folder.resolve(path), text);
    }
}
