package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.app.demo.RetailReplay;
import io.millrace.app.demo.ShopSample;
import io.millrace.app.demo.TopicContents;
import io.millrace.app.pipeline.EngineChoice;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.flink.job.JobJar;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same SQL file on a real Flink cluster over Kafka. */
@Tag("slow")
@Tag("cluster")
class DeployTest {
    private static final int HALF = 2_000;
    private static final String LAST_LINE = """
            {"invoice": "LAST", "stock_code": "1", "description": "", "quantity": 1, "unit_price": 1, "customer": "1",
             "country": "France", "ordered_at": "2020-01-01 00:00:00"}""";

    @TempDir
    private static Path state;

    private static FlinkProcesses flink;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        flink = FlinkProcesses.start(state);
    }

    @AfterAll
    static void stop() throws Exception {
        if (flink != null) {
            flink.close();
        }
    }

    /** The demo, stopped and changed on its way, gives the tables that it gives here in one go. */
    @Test
    void aPipelineStopsGoesOnAndChangesWithoutLossOrRepeats() throws Exception {
        String sql = Files.readString(ShopSample.FOLDER.resolve("retail.sql"));
        String file = CommandRun.file(folder, "retail.sql", sql);
        Files.copy(ShopSample.FOLDER.resolve("countries.csv"), folder.resolve("countries.csv"));
        try (EmbeddedBroker broker = broker();
                EmbeddedBroker other = broker()) {
            String brokers = broker.bootstrapServers();
            replay(broker, 0);
            assertThat(run("deploy", file, "--engine=flink", "--to", flink.place(), "--broker", brokers))
                    .contains("retail runs on the Flink cluster at http://127.0.0.1:");
            Await.until(
                    "orders come through",
                    () -> TopicContents.allEvents(brokers, "clean-orders").size() > 0);
            assertThat(run("status", "-C", folder.toString())).containsPattern("retail +running +flink");
            assertThat(run("stop", "retail", "-C", folder.toString())).contains("retail: stopped");
            assertThat(run("status", "-C", folder.toString())).containsPattern("retail +stopped +flink");
            replay(broker, HALF);
            end(broker);

            CommandRun.file(folder, "retail.sql", sql.replace("WHERE quantity > 0", "WHERE quantity >= 1"));
            assertThat(run("deploy", file, "--broker", brokers)).contains("retail continues with the new SQL");

            replay(other, 0);
            replay(other, HALF);
            end(other);
            try (PipelineRuntime runtime = PipelineRuntime.create(other.bootstrapServers(), new Terminal(false));
                    RunningPipeline here = runtime.start("retail", plan(runtime, sql, other), EngineChoice.NATIVE, 1)) {
                for (EmbeddedBroker each : List.of(broker, other)) {
                    Await.until(
                            "all lines are read",
                            () -> orders(each).count("\"invoice\":\"LAST\"") == RetailReplay.PARTITIONS);
                }
                for (String table : List.of("revenue_by_country", "trending_products", "suspicious_customers")) {
                    String topic = "millrace.served." + table;
                    Await.until(
                            table + " is the same",
                            () -> TopicContents.latestByKey(brokers, topic)
                                    .equals(TopicContents.latestByKey(other.bootstrapServers(), topic)));
                }
                assertThat(orders(broker).describeDifference(orders(other))).isEqualTo("none");
                assertThat(here.status().state().isHealthy()).isTrue();
            }
            CommandRun refused = CommandRun.of("deploy", file, "--to", "here");
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.err()).contains("clean_orders would get earlier rows a second time", "--yes");
            assertThat(run("deploy", file, "--to", "here", "--yes")).contains("'millrace up' runs it from now on");
        }
    }

    /** The job's jar has to bring the dialect's functions along. */
    @Test
    @Tag("extended")
    void theExampleInPostgresDialectRuns() throws Exception {
        for (String name : List.of("millrace.yaml", "sources.sql", "daily_sales.sql")) {
            Files.copy(Path.of("../../examples/webshop", name), folder.resolve(name));
        }
        String order = """
                {"id": %d, "email": "ada@example.com", "cents": %d, "timestamp": "2026-03-08 10:05:00", "details": {"payment": {"method": "card"}}}""";
        try (EmbeddedBroker broker = broker()) {
            String brokers = broker.bootstrapServers();
            run("send", "checkouts", order.formatted(1, 1999), order.formatted(2, 500), "--broker", brokers);
            run(
                    "deploy",
                    folder.resolve("daily_sales.sql").toString(),
                    "--engine=flink",
                    "--to",
                    flink.place(),
                    "--broker",
                    brokers);
            Await.until(
                    "both orders are counted",
                    () -> TopicContents.allEvents(brokers, "millrace.served.daily_sales")
                                    .count("\"method\":\"card\",\"orders\":2,\"revenue\":24.99,\"mean_order\":12.5")
                            > 0);
            run("stop", "daily_sales", "-C", folder.toString());
        }
    }

    @Test
    void alertsAndDeadLettersLeaveTheCluster() throws Exception {
        Queue<String> alerts = new ConcurrentLinkedQueue<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            alerts.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
        Path url = Files.writeString(
                state.resolve("url"),
                "http://127.0.0.1:" + receiver.getAddress().getPort() + "/secret-path");
        String file = CommandRun.file(folder, "tides.sql", """
                CREATE TABLE tides (port STRING, level INT) WITH (
                  'connector' = 'kafka', 'topic' = 'tides', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE TABLE alerts (port STRING, level INT) WITH ('connector' = 'webhook', 'url' = '%s');
                INSERT INTO alerts SELECT port, level FROM tides WHERE level > 6;
                """.formatted("${file:" + url + "}"));
        try (EmbeddedBroker broker = broker()) {
            String brokers = broker.bootstrapServers();
            run("send", "tides", "{\"port\": ", "{\"port\": \"Brest\", \"level\": 7}", "--broker", brokers);
            run("deploy", file, "--engine=flink", "--to", flink.place(), "--broker", brokers);
            Await.until("the alert comes", () -> !alerts.isEmpty());
            assertThat(alerts).containsExactly("{\"port\":\"Brest\",\"level\":7}");
            assertThat(run("read", "millrace.dead-letters", "--json", "--broker", brokers))
                    .contains("\"topic\":\"tides\"", "\"offset\":\"0\"", "\"pipeline\":\"tides\"");
            Path jar = LiveFiles.under(folder).stream()
                    .filter(path -> path.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
            assertThat(JobJar.planOf(jar)).contains("${file:").doesNotContain("secret-path");
            run("reset", "tides", "--yes", "-C", folder.toString());
            Await.until("the alert comes again", () -> alerts.size() == 2);

            Files.writeString(Path.of(file), """
                    CREATE TABLE archive (port STRING) WITH (
                      'connector' = 'jdbc', 'url' = 'jdbc:postgresql://db.invalid/tides', 'table-name' = 'archive');
                    INSERT INTO archive SELECT port FROM tides;
                    """, StandardOpenOption.APPEND);
            assertThat(CommandRun.of("deploy", file, "--broker", brokers).err())
                    .contains("archive can get rows twice after a failure", "--yes");
        } finally {
            receiver.stop(0);
        }
    }

    /** The views are chained to the source, whose decoder must not take their failure for its own. */
    @Test
    @Tag("extended")
    void aFailingJobLosesNoEventAndTakesCorrectedSql() throws Exception {
        String sql = """
                SET 'execution.checkpointing.interval' = '1 s';
                CREATE TABLE sales (cents INT, qty INT) WITH ('connector' = 'kafka', 'topic' = 'checkouts',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE TABLE tides (port STRING, level INT, PRIMARY KEY (port) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
                  'topic' = 'tides', 'properties.bootstrap.servers' = '${BROKER}', 'key.format' = 'json', 'value.format' = 'json');
                CREATE TABLE prices AS SELECT cents / qty AS price FROM sales;
                CREATE TABLE takings AS SELECT SUM(cents) AS cents FROM sales;
                CREATE TABLE levels AS SELECT SUM(level) AS level FROM tides;
                """;
        String file = CommandRun.file(folder, "till.sql", sql);
        try (EmbeddedBroker broker = broker()) {
            String brokers = broker.bootstrapServers();
            upsertTides(
                    brokers, "Brest", "1", "Cork", "20", "Brest", "\"n/a\"", "Hull", "300", "Hull", null, "Cork",
                    "4000");
            run("send", "checkouts", "{\"cents\": 100, \"qty\": 2}", "--broker", brokers);
            run("deploy", file, "--engine=flink", "--to", flink.place(), "--broker", brokers);
            awaitRow(brokers, "takings", "\"cents\":100");
            awaitRow(brokers, "levels", "\"level\":4001");

            run("send", "checkouts", "{\"cents\": 900, \"qty\": 0}", "{\"cents\": 7, \"qty\": 1}", "--broker", brokers);
            Await.until(
                    "the job fails",
                    () -> run("logs", "till", "-C", folder.toString()).contains("/ by zero"));
            CommandRun.file(folder, "till.sql", sql.replace("/ qty", "/ NULLIF(qty, 0)"));
            assertThat(CommandRun.of("deploy", file, "--broker", brokers).err())
                    .contains("prices would not equal its new query", "--yes")
                    .doesNotContainPattern("(?s)error:.*(takings|levels)");
            run("deploy", file, "--broker", brokers, "--yes");

            awaitRow(brokers, "takings", "\"cents\":1007");
            assertThat(run("read", "millrace.dead-letters", "--json", "--broker", brokers))
                    .contains("\"topic\":\"tides\"", "\"offset\":\"2\"")
                    .doesNotContain("checkouts");
            run("stop", "till", "-C", folder.toString());
        }
    }

    /** @param portsAndLevels a null level is a delete */
    private static void upsertTides(String brokers, String... portsAndLevels) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < portsAndLevels.length; i += 2) {
                String port = "{\"port\": \"" + portsAndLevels[i] + "\"";
                String level = portsAndLevels[i + 1];
                var unused = producer.send(new ProducerRecord<>(
                        "tides", port + "}", level == null ? null : port + ", \"level\": " + level + "}"));
            }
        }
    }

    static void awaitRow(String brokers, String table, String part) throws Exception {
        Await.until(
                table + " has " + part,
                () -> TopicContents.allEvents(brokers, "millrace.served." + table)
                                .count(part)
                        > 0);
    }

    /** Events keep coming while a file without state moves to the cluster and back, and one with state is rebuilt there. */
    @Test
    void aHandOverRepeatsNoRowAndShowsNoPartialResult() throws Exception {
        String kafka = "WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json', ";
        CommandRun.file(
                folder,
                "tables.sql",
                "CREATE TABLE scans (id INT) " + kafka + "'topic' = 'scans', 'scan.startup.mode' = 'earliest-offset');"
                        + "CREATE TABLE copies (id INT) " + kafka + "'topic' = 'copies');");
        String copy = CommandRun.file(folder, "copy.sql", "INSERT INTO copies SELECT id FROM scans;");
        String total = CommandRun.file(folder, "total.sql", "CREATE TABLE total AS SELECT COUNT(*) AS n FROM scans;");
        AtomicInteger sent = new AtomicInteger();
        List<Integer> seen = new CopyOnWriteArrayList<>();
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            String brokers = up.place().broker();
            Callable<JsonNode> table = () -> up.get("/api/tables/total");
            Future<?> traffic = clock.scheduleWithFixedDelay(
                    () -> assertThatCode(() -> {
                                up.post("/api/topics/scans", List.of(Map.of("id", sent.incrementAndGet())));
                                table.call().findValues("n").forEach(count -> seen.add(count.asInt()));
                            })
                            .doesNotThrowAnyException(),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            RunningFolder.until(
                    "there are rows", () -> table.call().at("/rows/0/n").asInt() > 0);

            assertThat(run("deploy", copy, "--engine=flink", "--to", flink.place()))
                    .contains("It continues where it stopped here");
            run("deploy", total, "--engine=flink", "--to", flink.place());
            assertThat(table.call().path("state").asText()).isEqualTo("catching-up");
            assertThat(run("deploy", copy, "--to", "here")).contains("from where the job has stopped");
            int back = sent.get();
            RunningFolder.until("more events have come", () -> sent.get() > back + 2 || traffic.isDone());
            assertThat(traffic).isNotDone();
            clock.shutdown();
            assertThat(clock.awaitTermination(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            RunningFolder.until(
                    "the last event is copied",
                    () -> TopicContents.allEvents(brokers, "copies").count("{\"id\":" + sent.get() + "}") > 0);
            TopicContents copies = TopicContents.allEvents(brokers, "copies");
            assertThat(copies.size()).as("distinct events").isEqualTo(sent.get());
            assertThat(copies.count("id")).as("all events").isEqualTo(sent.get());
            RunningFolder.until(
                    "the total is right", () -> table.call().at("/rows/0/n").asInt() == sent.get());
            assertThat(seen).isSorted();

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
                admin.deleteRecords(Map.of(new TopicPartition("scans", 0), RecordsToDelete.beforeOffset(1)))
                        .all()
                        .get();
            }
            assertThat(CommandRun.of("deploy", total, "--to", "here").err())
                    .contains("rows would be lost, because topic 'scans' no longer has its oldest events");
            run("deploy", total, "--to", "here", "--yes");
            RunningFolder.until(
                    "it is rebuilt from what is left",
                    () -> table.call().at("/rows/0/n").asInt() == sent.get() - 1);
            assertThat(CommandRun.of("deploy", total, "--engine=flink", "--to", flink.place())
                            .err())
                    .contains("If total runs on the cluster", "rows would be lost");
        } finally {
            clock.shutdownNow();
        }
    }

    private static EmbeddedBroker broker() throws Exception {
        EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of("tides"));
            topics.create(TopicSpec.of("checkouts"));
            for (String topic : List.of(RetailReplay.TOPIC, "clean-orders")) {
                topics.create(TopicSpec.of(topic).withPartitions(RetailReplay.PARTITIONS));
            }
        }
        return broker;
    }

    private static TopicContents orders(EmbeddedBroker broker) {
        return TopicContents.allEvents(broker.bootstrapServers(), "clean-orders");
    }

    private static PlannedScript plan(PipelineRuntime runtime, String sql, EmbeddedBroker broker) {
        Map<String, String> variables =
                Map.of("BROKER", broker.bootstrapServers(), "DATA", ShopSample.FOLDER.toString());
        return runtime.plan(Script.read(List.of(new SqlFile("retail.sql", sql)), variables));
    }

    /** A line of another year behind all others, so that every window before it ends. */
    private static void end(EmbeddedBroker broker) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int partition = 0; partition < RetailReplay.PARTITIONS; partition++) {
                var unused = producer.send(new ProducerRecord<>(
                        RetailReplay.TOPIC, partition, null, LAST_LINE.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /** Sends half of the order lines. */
    private void replay(EmbeddedBroker broker, int from) throws Exception {
        Path lines = ShopSample.write(folder, from, from + HALF);
        try (RetailReplay replay = new RetailReplay(lines, broker.bootstrapServers(), Double.POSITIVE_INFINITY, 1)) {
            replay.run();
        }
    }

    private static String run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out() + run.err();
    }
}
