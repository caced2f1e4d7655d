package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.app.demo.RetailReplay;
import io.millrace.app.demo.ShopSample;
import io.millrace.app.demo.TopicContents;
import io.millrace.app.job.JobSpec;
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
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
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

    /** The demo, stopped and deployed again on its way, gives the tables that it gives here in one go. */
    @Test
    void aPipelineStopsAndGoesOnWithoutLossOrRepeats() throws Exception {
        FlinkDialect.exempt(folder);
        String sql = Files.readString(ShopSample.FOLDER.resolve("retail.sql"));
        String file = CommandRun.file(folder, "retail.sql", sql);
        Files.copy(ShopSample.FOLDER.resolve("countries.csv"), folder.resolve("countries.csv"));
        try (EmbeddedBroker broker = broker();
                EmbeddedBroker other = broker()) {
            String brokers = broker.bootstrapServers();
            replay(broker, 0);
            assertThat(run("deploy", file, "--to", flink.place(), "--broker", brokers))
                    .contains("retail runs on the Flink cluster at http://127.0.0.1:");
            Await.until(
                    "orders come through",
                    () -> TopicContents.allEvents(brokers, "clean-orders").size() > 0);
            assertThat(run("status", "-C", folder.toString())).containsPattern("retail +running +flink");
            assertThat(run("stop", "retail", "-C", folder.toString())).contains("retail: stopped");
            assertThat(run("status", "-C", folder.toString())).containsPattern("retail +stopped +flink");
            replay(broker, HALF);
            end(broker);

            assertThat(run("deploy", file, "--broker", brokers)).contains("its SQL computes the same as before");

            replay(other, 0);
            replay(other, HALF);
            end(other);
            try (PipelineRuntime runtime = PipelineRuntime.create(other.bootstrapServers(), new Terminal(false));
                    RunningPipeline here = runtime.start("retail", plan(runtime, sql, other), 1)) {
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
            assertThat(run("deploy", file, "--to", "here")).contains("'millrace up' runs it from now on");
        }
    }

    /** The job's jar has to bring the dialect's functions along. */
    @Test
    @Tag("extended")
    void theExampleInPostgresDialectRuns() throws Exception {
        FlinkDialect.exempt(folder);
        for (String name : List.of("sources.sql", "daily_sales.sql")) {
            Files.copy(Path.of("../../examples/webshop", name), folder.resolve(name));
        }
        String order = """
                {"id": %d, "email": "ada@example.com", "cents": %d, "timestamp": "2026-03-08 10:05:00", "details": {"payment": {"method": "card"}}}""";
        try (EmbeddedBroker broker = broker()) {
            String brokers = broker.bootstrapServers();
            run("send", "checkouts", order.formatted(1, 1999), order.formatted(2, 500), "--broker", brokers);
            run("deploy", folder.resolve("daily_sales.sql").toString(), "--to", flink.place(), "--broker", brokers);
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
            run("deploy", file, "--to", flink.place(), "--broker", brokers);
            Await.until("the alert comes", () -> !alerts.isEmpty());
            assertThat(alerts).containsExactly("{\"port\":\"Brest\",\"level\":7}");
            assertThat(run("read", "millrace.dead-letters", "--json", "--broker", brokers))
                    .contains("\"topic\":\"tides\"", "\"offset\":\"0\"", "\"pipeline\":\"tides\"");
            Path jar = LiveFiles.under(folder).stream()
                    .filter(path -> path.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
            assertThat(JobJar.read(jar, JobSpec.FILE)).contains("${file:").doesNotContain("secret-path");
            run("reset", "tides", "--yes", "-C", folder.toString());
            Await.until("the alert comes again", () -> alerts.size() == 2);

        } finally {
            receiver.stop(0);
        }
    }

    static void awaitRow(String brokers, String table, String part) throws Exception {
        Await.until(
                table + " has " + part,
                () -> TopicContents.allEvents(brokers, "millrace.served." + table)
                                .count(part)
                        > 0);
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
        Map<String, String> variables = Map.of(
                "BROKER",
                broker.bootstrapServers(),
                "DATA",
                ShopSample.FOLDER.toString(),
                SqlDialect.KEY,
                SqlDialect.DEFAULT.toString());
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
