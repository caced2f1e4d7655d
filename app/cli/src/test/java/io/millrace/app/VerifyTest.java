package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace verify} on a project with every kind of table, and a real PostgreSQL. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class VerifyTest {
    private static final String PROJECT = """
            CREATE TABLE orders (id INT, shop INT, price DECIMAL(10, 2), PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'postgres-cdc',
              'hostname' = '127.0.0.1', 'port' = '%1$d', 'username' = '%2$s', 'password' = 'any', 'database-name' = 'postgres', 'table-name' = 'orders');
            CREATE TABLE copies (id INT, price DECIMAL(10, 2), PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'jdbc',
              'url' = '%3$s', 'username' = '%2$s', 'password' = 'any', 'table-name' = 'copies');
            CREATE TABLE clicks (shop INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka', 'topic' = 'clicks',
              'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE forwarded (shop INT) WITH ('connector' = 'kafka', 'topic' = 'forwarded', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}');
            CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '5');
            INSERT INTO copies SELECT id, price FROM orders;
            INSERT INTO forwarded SELECT shop FROM clicks;
            CREATE MATERIALIZED VIEW revenue AS SELECT shop, SUM(price) AS total, AVG(CAST(price AS DOUBLE)) AS mean FROM orders GROUP BY shop;
            CREATE MATERIALIZED VIEW shops AS SELECT shop FROM orders;
            CREATE MATERIALIZED VIEW seen AS SELECT shop, ts FROM clicks;
            CREATE MATERIALIZED VIEW joined AS SELECT s.shop, total FROM seen s JOIN revenue r ON r.shop = s.shop;
            CREATE MATERIALIZED VIEW hourly AS SELECT window_start, COUNT(*) AS n
              FROM TUMBLE(TABLE seen, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
            CREATE MATERIALIZED VIEW lucky AS SELECT shop, RAND() AS luck FROM clicks;
            CREATE MATERIALIZED VIEW summed AS SELECT SUM(n) AS total FROM numbers;
            """;

    private static final int PIPELINES = 8;

    @TempDir
    private Path folder;

    private PostgresServer postgres;
    private RunningFolder up;

    @Test
    void findsWhatDiffersAndNothingElse() throws Exception {
        try (PostgresServer started = PostgresServer.start("wal_level=logical")) {
            postgres = started;
            postgres.execute("""
                    CREATE TABLE orders (id INT PRIMARY KEY, shop INT, price NUMERIC(10, 2), undeclared TEXT);
                    INSERT INTO orders SELECT n, n % 7, n / 10.0 FROM generate_series(1, 3000) n;
                    CREATE TABLE copies (id INT PRIMARY KEY, price NUMERIC(10, 2))""");
            Files.writeString(
                    folder.resolve("shop.sql"),
                    PROJECT.formatted(postgres.port(), PostgresServer.USER, postgres.jdbcUrl()));
            try (RunningFolder running = new RunningFolder(folder, PIPELINES)) {
                up = running;
                nothingDiffersUnderLoad();
                aCdcTableIsRepaired();
                aViewAndASinkDiffer();
                expiredInputIsNamed();
            }
            try (RunningFolder running =
                    new RunningFolder(folder, PIPELINES, "--verify-every=1s", "--verify-tables=copies")) {
                up = running;
                postgres.execute(
                        "DELETE FROM copies WHERE id = 9999; INSERT INTO copies SELECT id, price FROM orders WHERE id = 5");
                RunningFolder.until("the schedule has cleared the sink", () -> !health().contains("copies ("));
                assertThat(health()).contains("revenue (1 row)");
            }
        }
    }

    private void nothingDiffersUnderLoad() throws Exception {
        for (int hour : List.of(1, 1, 2, 3)) {
            send("clicks", null, "{\"shop\": " + hour + ", \"ts\": \"2026-01-01 0" + hour + ":00:00\"}");
        }
        RunningFolder.until(
                "all has arrived",
                () -> postgres.execute("SELECT count(*) FROM copies").equals("3000")
                        && up.get("/api/tables/hourly").path("rows").size() == 2
                        && up.get("/api/tables/joined").path("rows").size() == 4);
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Boolean> load = inBackground(() -> {
            for (int i = 0; !isDone.get(); i++) {
                postgres.execute("""
                        UPDATE orders SET price = price + 1 WHERE id %% 97 = %1$d %% 50 AND id > 100; DELETE FROM orders WHERE id = 4000 + %1$d - 3;
                        INSERT INTO orders VALUES (4000 + %1$d, 1, 1); SELECT pg_sleep(0.05)""".formatted(i));
            }
            return true;
        });
        try {
            Map<String, String> outcomes = settledOutcomes();
            assertThat(outcomes.remove("lucky")).startsWith("unverifiable: function RAND");
            assertThat(outcomes.remove("forwarded")).startsWith("unverifiable: it has no primary key");
            assertThat(outcomes)
                    .containsOnlyKeys("orders", "revenue", "shops", "seen", "joined", "hourly", "summed", "copies")
                    .allSatisfy(
                            (table, outcome) -> assertThat(outcome).as(table).isEqualTo("equal"));
        } finally {
            isDone.set(true);
            assertThat(load.get()).isTrue();
        }
        postgres.execute("DELETE FROM orders WHERE id >= 4000");
        assertThat(verify("typo").err()).contains("'typo'", "orders");
    }

    private static FutureTask<Boolean> inBackground(Callable<Boolean> work) {
        FutureTask<Boolean> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    /** A comparison may fail while a pipeline is behind, but must never find a difference. */
    private Map<String, String> settledOutcomes() throws Exception {
        Map<String, String> outcomes = new TreeMap<>();
        RunningFolder.until("no comparison fails", () -> {
            CommandRun run = verify("--json");
            assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(4);
            for (JsonNode result : Json.mapper().readTree(run.out()).path("results")) {
                String outcome = result.path("outcome").asText();
                String reason = result.hasNonNull("reason")
                        ? ": " + result.path("reason").asText()
                        : "";
                if (outcome.equals("failed")) {
                    System.out.println(result);
                }
                outcomes.merge(
                        result.path("table").asText(),
                        outcome + reason,
                        (before, now) -> now.startsWith("failed") ? before : now);
            }
            return outcomes.values().stream().noneMatch(outcome -> outcome.startsWith("failed"));
        });
        return outcomes;
    }

    private void aCdcTableIsRepaired() throws Exception {
        postgres.execute("""
                BEGIN; ALTER PUBLICATION millrace_postgres SET (publish = '');
                UPDATE orders SET price = 77 WHERE id = 1; DELETE FROM orders WHERE id = 2; INSERT INTO orders VALUES (0, 0, 0);
                UPDATE orders SET undeclared = 'x' WHERE id = 3;
                ALTER PUBLICATION millrace_postgres SET (publish = 'insert, update, delete, truncate'); COMMIT""");

        CommandRun found = verify("orders");
        assertThat(found.out())
                .contains(
                        "orders DIFFERS from its database: 2,998 rows equal, 1 missing, 1 extra, 1 changed.",
                        "changed  {\"id\":1} has {\"price\":\"0.10\"}, not {\"price\":\"77.00\"}");
        assertThat(found.exitCode()).isEqualTo(3);
        assertThat(health()).contains("tables differ", "orders (3 rows)");
        assertThat(up.text("/metrics")).containsPattern("millrace_verify_different_rows(\\{.*})? 3");

        CommandRun repaired = verify("orders", "--repair", "--rate=0");
        assertThat(repaired.out()).contains("orders was repaired");
        assertThat(repaired.exitCode()).isZero();
        RunningFolder.until(
                "the sink follows",
                () -> postgres.execute(
                                "SELECT count(*) FROM copies c FULL JOIN orders o USING (id, price) WHERE c.id IS NULL OR o.id IS NULL")
                        .equals("0"));
        assertThat(health()).doesNotContain("tables differ");
    }

    private void aViewAndASinkDiffer() throws Exception {
        postgres.execute("DELETE FROM copies WHERE id = 5; INSERT INTO copies VALUES (9999, 1)");
        send("millrace.served.revenue", "{\"shop\":99}", "{\"shop\":99,\"total\":1.00,\"mean\":1.0}");
        postgres.execute("UPDATE orders SET price = 1 WHERE id = 6"); // takes the view's point behind that record
        RunningFolder.until("both differences are found", () -> {
            String out = verify("revenue", "copies").out();
            return out.contains("revenue DIFFERS from its query: 7 rows equal, 1 extra.")
                    && out.contains("copies DIFFERS from what was delivered: 2,999 rows equal, 1 missing, 1 extra.");
        });
    }

    private void expiredInputIsNamed() throws Exception {
        try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("clicks", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        CommandRun run = verify("seen");
        assertThat(run.out()).startsWith("seen cannot be verified: its input is not stored in full");
        assertThat(run.exitCode()).isEqualTo(4);
    }

    private String health() throws Exception {
        return up.text("/health");
    }

    private void send(String topic, @Nullable String key, String value) throws Exception {
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.INTERACTIVE)) {
            producer.send(new ProducerRecord<>(
                            topic, 0, key == null ? null : key.getBytes(UTF_8), value.getBytes(UTF_8)))
                    .get();
        }
    }

    private CommandRun verify(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of("verify", "-C", folder.toString()), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
