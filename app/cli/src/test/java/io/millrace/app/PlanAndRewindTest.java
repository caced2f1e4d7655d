package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show, apply and take back changes. */
@Tag("slow")
class PlanAndRewindTest {
    private static final String SHOP = """
            SET 'execution.checkpointing.interval' = '100 ms';
            CREATE TABLE sales (shop STRING, cents INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka',
              'topic' = 'sales', 'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE totals AS SELECT shop, %s AS cents FROM sales GROUP BY shop %s;
            CREATE TABLE hourly (h BIGINT NOT NULL, cents INT, PRIMARY KEY (h) NOT ENFORCED) WITH ('connector' = 'served');
            INSERT INTO hourly SELECT HOUR(window_start), SUM(cents) FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' HOUR)
              GROUP BY window_start, window_end ON CONFLICT DO DEDUPLICATE;
            CREATE TABLE copies (cents INT) WITH ('connector' = 'kafka', 'topic' = 'copies', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}');
            INSERT INTO copies SELECT cents FROM sales;
            """;
    private static final String STATELESS =
            "CREATE TABLE nowhere (n INT) WITH ('connector' = 'blackhole'); INSERT INTO nowhere VALUES (%d);";
    private static final String FIRST = SHOP.formatted("SUM(cents)", "");
    private static final String DOUBLED = SHOP.formatted("2 * SUM(cents)", "HAVING SUM(cents) > 6");

    @TempDir
    private Path root;

    private Path shop;
    private RunningFolder up;

    /** Even this little state is then filled in several chunks. */
    @BeforeAll
    static void limitFills() {
        System.setProperty("millrace.max-fill-bytes", "100");
    }

    @AfterAll
    static void restoreLimit() {
        System.clearProperty("millrace.max-fill-bytes");
    }

    @Test
    void editsArePlannedAppliedAndTakenBack() throws Exception {
        shop = Files.createDirectory(root.resolve("shop"));
        Files.writeString(shop.resolve("shop.sql"), FIRST);
        Files.writeString(shop.resolve("top.sql"), "CREATE TABLE top AS SELECT * FROM totals WHERE cents > 10");
        Files.writeString(shop.resolve("once.sql"), STATELESS.formatted(1));
        Files.writeString(shop.resolve("prices.csv"), "tea,3\ncake,4\n");
        Files.writeString(shop.resolve("prices.sql"), """
                CREATE TABLE listed (item STRING NOT NULL, cents INT) WITH ('connector' = 'filesystem', 'path' = '${DATA}/prices.csv', 'format' = 'csv');
                CREATE TABLE prices (item STRING, cents INT, PRIMARY KEY (item) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
                  'topic' = 'prices', 'key.format' = 'json', 'value.format' = 'json', 'properties.bootstrap.servers' = '${BROKER}');
                INSERT INTO prices SELECT item, MAX(cents) FROM listed GROUP BY item;""");
        try (RunningFolder running = new RunningFolder(shop.resolve("."), 4, "--wait-for-apply")) {
            up = running;
            sell("north", 10, "2001-01-01 08:00");
            sell("south", 5, "2001-01-01 09:00");
            awaitRows("totals", "north 10", "south 5");
            aPoisonedWatermarkIsRewound();
            anEditIsPlannedAndWaitsUntilItIsApplied();
            anOlderVersionComesBack();
            aRowThatLeavesABoundedInputIsDeleted();

            theTablesSaySinceWhenTheyIncludeEvents();

            // Since the reset, the state includes only events that are still there.
            Files.writeString(shop.resolve("shop.sql"), SHOP.formatted("MAX(cents)", ""));
            CommandRun safe = command("plan");
            assertThat(safe.exitCode()).as(safe.out()).isZero();
            assertThat(safe.out()).contains("shop: changes; no decision is needed");
            expireSalesBefore(3);
        }

        Files.writeString(shop.resolve("millrace.yaml"), "broker-port: 0\nregistry-port: 0\n");
        CommandRun stopped = command("plan");
        assertThat(stopped.exitCode()).as(stopped.err()).isEqualTo(3);
        assertThat(stopped.out()).contains("shop: needs a decision", "no longer has its oldest events", "--keep-state");
    }

    private void aPoisonedWatermarkIsRewound() throws Exception {
        command("restart", "shop"); // takes a snapshot
        String before = Instant.now().toString();
        sell("north", 1, "2002-01-01 00:00");
        sell("south", 1, "2001-01-01 09:30");
        sell("north", 20, "2001-01-01 10:00");
        awaitRows("totals", "north 31", "south 6");
        assertThat(command("rewind", "shop", "--to", before, "--skip", "sales:0:0")
                        .err())
                .contains("includes sales-0 up to offset");
        assertThat(command("rewind", "shop", "--to", "2001-01-01").err()).contains("its oldest point is of");

        CommandRun rewound = command("rewind", "shop", "--to", before, "--skip", "sales:0:2");

        assertThat(rewound.out()).as(rewound.err()).contains("continues from its state of", "copies stay");
        awaitRows("totals", "north 30", "south 6");
        awaitRows("hourly", "8 10", "9 6");
        awaitRows("top", "north 30");
        expireSalesBefore(2);
        long firstPoint = up.get("/api/pipelines/shop/history").path("points").findValues("millis").stream()
                .mapToLong(JsonNode::asLong)
                .min()
                .orElseThrow();
        assertThat(command(
                                "rewind",
                                "shop",
                                "--to",
                                Instant.ofEpochMilli(firstPoint).toString())
                        .err())
                .contains("needs earlier input, and topic 'sales' no longer has");
    }

    private void anEditIsPlannedAndWaitsUntilItIsApplied() throws Exception {
        assertThat(command("plan", "--fail-on-change").out()).isEqualTo("No changes.\n");
        Path draft = Files.createDirectory(root.resolve("draft"));
        Files.writeString(draft.resolve("shop.sql"), DOUBLED);
        Files.copy(shop.resolve("top.sql"), draft.resolve("top.sql"));
        Files.writeString(draft.resolve("once.sql"), STATELESS.formatted(2));

        CommandRun plan = command("plan", "--from", draft.toString(), "--diff", "--fail-on-change");

        assertThat(plan.exitCode()).as(plan.err()).isEqualTo(4);
        assertThat(plan.out().replaceAll(" +", " "))
                .contains(
                        "operator GroupAggregate for totals kept",
                        "table totals filled from state",
                        "table hourly kept",
                        "table copies continues from the switch",
                        "affects top",
                        "rows of totals: 0 added, 1 removed, 1 changed",
                        "- shop=north, cents=30\n + shop=north, cents=60",
                        "once: changes",
                        "prices: removed");
        Files.writeString(draft.resolve("shop.sql"), DOUBLED.replace("GROUP BY shop", "GROUP BY shoe"));
        plan = command("plan", "--from", draft.toString());
        assertThat(plan.exitCode()).isEqualTo(2);
        assertThat(plan.out()).contains(draft.resolve("shop.sql").toString(), "shoe");

        Files.writeString(shop.resolve("shop.sql"), DOUBLED);
        RunningFolder.until("it waits", () -> up.text("/api/pipelines/shop").contains("waits until it is applied"));
        awaitRows("totals", "north 30", "south 6");
        assertThat(Json.mapper()
                        .readTree(command("plan", "--json").out())
                        .at("/pipelines/0/action")
                        .asText())
                .isEqualTo("rebuild");
        assertThat(command("apply", "shop").exitCode()).isZero();
        awaitRows("totals", "north 60");
        awaitRows("hourly", "8 10", "9 6");
    }

    private void anOlderVersionComesBack() throws Exception {
        Files.writeString(shop.resolve("shop.sql"), DOUBLED.replace("100 ms", "200 ms"));
        RunningFolder.until("it waits", () -> up.text("/api/pipelines/shop").contains("waits until it is applied"));
        assertThat(command("apply", "shop").exitCode()).isZero();
        List<String> versions = command("history", "shop").out().lines().toList();
        assertThat(versions.get(3)).contains("totals (shop, cents)");

        assertThat(command("rollback", "shop", "--to", versions.get(3).substring(2, 10))
                        .exitCode())
                .isZero();

        sell("south", 2, "2001-01-01 10:30");
        awaitRows("totals", "north 30", "south 8");
        RunningFolder.until("the last sale is copied", () -> read("copies").contains("{\"cents\":2}"));
        assertThat(read("copies")).hasSize(6);

        assertThat(command("reset", "shop", "--resend", "--yes").exitCode()).isZero();
        RunningFolder.until(
                "what is left is copied again, with the skipped event",
                () -> read("copies").size() == 6 + 4);
    }

    private void aRowThatLeavesABoundedInputIsDeleted() throws Exception {
        Files.writeString(shop.resolve("prices.csv"), "tea,3\n");
        command("restart", "prices");
        RunningFolder.until(
                "the row is deleted",
                () -> command("read", "prices", "--json")
                        .out()
                        .lines()
                        .anyMatch(event -> event.contains("cake") && event.contains("\"value\":null")));
    }

    private void theTablesSaySinceWhenTheyIncludeEvents() throws Exception {
        RunningFolder.until(
                "the table above inherits it",
                () -> command("status").out().contains("  top includes events since 20"));
        Map<String, JsonNode> since = up.get("/api/tables")
                .path("tables")
                .valueStream()
                .collect(Collectors.toMap(
                        table -> table.path("name").asText(), table -> table.path("includesEventsSinceMillis")));
        assertThat(since.get("totals").isNumber()).isTrue();
        assertThat(since.get("top").isNumber()).isTrue();
        assertThat(up.get("/api/pipelines/prices").path("includesEventsSinceMillis"))
                .isEmpty();
    }

    private void expireSalesBefore(long offset) throws Exception {
        try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("sales", 0), RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private List<String> read(String topic) {
        return command("read", topic).out().lines().toList();
    }

    private CommandRun command(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of(arguments), Stream.of("--folder=" + shop))
                .toArray(String[]::new));
    }

    private void sell(String name, int cents, String time) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("shop", name, "cents", cents, "ts", time + ":00")));
    }

    private void awaitRows(String table, String... expected) throws Exception {
        RunningFolder.until(
                table + " has " + List.of(expected),
                () -> up.get("/api/tables/" + table)
                        .path("rows")
                        .valueStream()
                        .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
                        .sorted()
                        .toList()
                        .equals(List.of(expected)));
    }
}
