package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.kafka.KafkaClients;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project in three layers moves to a real Flink cluster one layer at a time, loses its TaskManager, and moves back, while events keep coming. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class DeployedLayersTest {
    private static final int HISTORY = 60_000;
    private static final int SHOPS = 7;

    private static final String ORDERS = """
            CREATE TABLE orders (id INT, shop INT, cents BIGINT) WITH (
              'connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');""";

    /** Short, so that a rebuild commits partial results. */
    private static final String CHECKPOINTS = "SET 'execution.checkpointing.interval' = '500 ms';\n";

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    private final List<String> regressions = new CopyOnWriteArrayList<>();
    private final List<String> heldWarnings = new CopyOnWriteArrayList<>();

    /** By table, the largest count that it has shown as current. Events are only added, so a smaller one is a partial result. */
    private final Map<String, Long> largest = new HashMap<>();

    private int sent;

    @Test
    void everyLayerEqualsItsQueryAndShowsNoPartialRebuildAsCurrent() throws Exception {
        CommandRun.file(folder, "orders.sql", ORDERS);
        String paid = view("paid", "SELECT id, shop, cents FROM orders WHERE cents > 0");
        String shops = view("shops", "SELECT shop, COUNT(*) AS n, SUM(cents) AS cents FROM paid GROUP BY shop");
        String total = view("total", "SELECT SUM(n) AS n, SUM(cents) AS cents FROM shops");
        run("check", folder.toString(), "--for", "flink");

        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 3)) {
            while (sent < HISTORY) {
                send(up, 2_000);
            }
            awaitResults(up);
            Future<?> traffic = clock.scheduleWithFixedDelay(() -> sendAndObserve(up), 0, 200, TimeUnit.MILLISECONDS);

            run("deploy", shops, "--begin-anew", "--to", flink.place());
            // The job may have caught up by the time the command ends.
            assertThat(heldWarnings).anyMatch(warning -> warning.contains("rebuilds its results on a Flink cluster"));
            awaitResults(up);

            run("deploy", total, "--to", flink.place());
            run("deploy", paid, "--to", flink.place());
            awaitResults(up);

            flink.replaceTaskManager();
            awaitResults(up);

            // The middle layer is rebuilt on the cluster, together with the layer above it that runs there too.
            run("deploy", shops, "--to", "here");
            awaitResults(up);
            assertThat(CommandRun.of("deploy", shops, "--begin-anew", "--to", flink.place())
                            .err())
                    .contains("the job total cannot follow that");
            awaitResults(up);
            run("deploy", shops, total, "--begin-anew", "--to", flink.place());
            awaitResults(up);

            run("deploy", shops, total, "--to", "here");
            awaitResults(up);
            run("deploy", paid, "--to", "here", "--yes");
            awaitResults(up);
            assertThat(traffic).isNotDone();
        } finally {
            clock.shutdownNow();
        }
    }

    /** The upper layer is stopped, so it cannot read the rebuild before the restart.  */
    @Test
    void aLayerThatHasNotReadARebuildIsStillHeldAfterARestart() throws Exception {
        CommandRun.file(folder, "orders.sql", ORDERS);
        String shops = view("shops", "SELECT shop, COUNT(*) AS n FROM orders GROUP BY shop");
        view("total", "SELECT SUM(n) AS n FROM shops");
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String brokers = broker.bootstrapServers();
            try (Admin admin = KafkaClients.of(brokers, "test").admin()) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
            }
            try (RunningFolder up = new RunningFolder(folder, 2, "--broker", brokers)) {
                send(up, 100);
                RunningFolder.until("total is right", () -> sum(up.get("/api/tables/total"), "n") == sent);
                run("stop", "total", "-C", folder.toString());
                send(up, 100);
                run("deploy", shops, "--begin-anew", "--to", flink.place(), "--broker", brokers);
                RunningFolder.until("shops is rebuilt", () -> isCurrent(up.get("/api/tables/shops")));
            }
            try (RunningFolder up = new RunningFolder(folder, 2, "--broker", brokers)) {
                RunningFolder.until("shops is served", () -> isCurrent(up.get("/api/tables/shops")));
                assertThat(isCurrent(up.get("/api/tables/total"))).isFalse();

                run("start", "total", "-C", folder.toString());
                RunningFolder.until("total is released", () -> isCurrent(up.get("/api/tables/total")));
                assertThat(sum(up.get("/api/tables/total"), "n")).isEqualTo(sent);
            }
        }
    }

    @Test
    void aJobAboveATableThatWasResetRunsAfterItsOwnReset() throws Exception {
        CommandRun.file(folder, "orders.sql", ORDERS);
        view("shops", "SELECT shop, COUNT(*) AS n FROM orders GROUP BY shop");
        String total = view("total", "SELECT SUM(n) AS n FROM shops");
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 2)) {
            send(up, 100);
            up.awaitRows("total", "100");
            run("deploy", total, "--to", flink.place());

            up.command("reset", "shops");
            RunningFolder.until(
                    "the job fails", () -> up.command("logs", "total").contains("shops was rebuilt"));
            send(up, 1);
            up.command("reset", "total");

            up.awaitRows("total", "101");
        }
    }

    private String view(String name, String query) throws Exception {
        return CommandRun.file(
                folder, name + ".sql", CHECKPOINTS + "CREATE MATERIALIZED VIEW " + name + " AS " + query + ";");
    }

    /** Order {@code i} has {@code i} cents, so a count decides the sum. */
    private synchronized void send(RunningFolder up, int count) throws Exception {
        up.post(
                "/api/topics/orders",
                IntStream.rangeClosed(sent + 1, sent + count)
                        .mapToObj(id -> Map.of("id", id, "shop", id % SHOPS, "cents", id))
                        .toList());
        sent += count;
    }

    private void sendAndObserve(RunningFolder up) {
        try {
            send(up, 1);
            for (String table : List.of("shops", "total")) {
                JsonNode answer = up.get("/api/tables/" + table);
                if (table.equals("total") && answer.path("state").asText().equals("catching-up")) {
                    heldWarnings.add(answer.path("warnings").toString());
                }
                long count = sum(answer, "n");
                if (isCurrent(answer) && count < largest.merge(table, count, Math::max)) {
                    regressions.add(table + " counts " + count + " after " + largest.get(table));
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Holds the traffic up until all layers equal their queries. */
    private void awaitResults(RunningFolder up) throws Exception {
        RunningFolder.until(
                "the layers are current",
                () -> isCurrent(up.get("/api/tables/shops")) && isCurrent(up.get("/api/tables/total")));
        synchronized (this) {
            long cents = (long) sent * (sent + 1) / 2;
            RunningFolder.until(
                    "paid is right",
                    () -> up.get("/api/tables/paid").path("total").asLong() == sent);
            for (String table : List.of("shops", "total")) {
                RunningFolder.until(table + " is right", () -> {
                    JsonNode answer = up.get("/api/tables/" + table);
                    return isCurrent(answer) && sum(answer, "n") == sent && sum(answer, "cents") == cents;
                });
            }
        }
        assertThat(regressions).isEmpty();
    }

    private static boolean isCurrent(JsonNode answer) {
        return answer.path("state").asText("current").equals("current") && answer.has("rows");
    }

    private static long sum(JsonNode answer, String column) {
        return answer.path("rows").findValues(column).stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private static void run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }
}
