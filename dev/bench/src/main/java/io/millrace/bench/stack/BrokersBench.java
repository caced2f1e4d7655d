package io.millrace.bench.stack;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Measures the CPU time of three layers of views with the embedded broker, and with a broker in another process, whose time counts too. */
public final class BrokersBench {
    private static final String TOPIC = "sales";
    static final String SOURCE = """
            CREATE TABLE sales (id BIGINT, shop STRING, cents BIGINT) WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            """;
    private static final String SQL = SOURCE + """
            CREATE MATERIALIZED VIEW paid AS SELECT * FROM sales WHERE cents > 0;
            CREATE MATERIALIZED VIEW sums AS SELECT shop, COUNT(*) AS n, SUM(cents) AS cents FROM paid GROUP BY shop;
            CREATE MATERIALIZED VIEW total AS SELECT SUM(n) AS n FROM sums;
            """;
    private static final int CUSTOMERS = 100_000;

    /** The longest interval of the commit log's export, which has to be counted. */
    private static final long EXPORT_SECONDS = 5;

    private final ServerSettings settings;
    private final int events;
    private final Consumer<String> progress;

    enum Broker {
        EMBEDDED,
        EXTERNAL,
        EXTERNAL_UNCOUNTED
    }

    public record Pair(double embeddedCpuSeconds, double externalCpuSeconds) implements CpuPair {
        @Override
        public double baselineSeconds() {
            return embeddedCpuSeconds;
        }

        @Override
        public double variantSeconds() {
            return externalCpuSeconds;
        }
    }

    public record Result(int events, List<Pair> pairs, double medianRatio) {
        /** For people. */
        public String text() {
            return CpuPair.report(events, "embedded", "external", pairs);
        }
    }

    /**
     * @param events of each measurement, and of the warm-up before it
     * @param progress told what is going on, a line at a time
     */
    public BrokersBench(ServerSettings settings, int events, Consumer<String> progress) {
        this.settings = settings;
        this.events = events;
        this.progress = progress;
    }

    public Result run(int pairCount) throws IOException, SQLException, InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        while (pairs.size() < pairCount) {
            progress.accept("pair " + (pairs.size() + 1) + " of " + pairCount + " ...");
            pairs.add(new Pair(
                    cpuSeconds(settings, SQL, events, Broker.EMBEDDED),
                    cpuSeconds(settings, SQL, events, Broker.EXTERNAL)));
        }
        return new Result(events, pairs, CpuPair.medianRatio(pairs));
    }

    /** @param sql has {@link #SOURCE}, and a view {@code total} whose column {@code n} counts the events */
    static double cpuSeconds(ServerSettings settings, String sql, int events, Broker kind)
            throws IOException, SQLException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        Path project = folder.resolve("views/project");
        try (MillraceServer broker =
                        new MillraceServer(settings, Files.createDirectories(folder.resolve("broker/project")));
                MillraceServer server = new MillraceServer(settings, Files.createDirectories(project))) {
            Map<String, ProcessHandle> processes = new HashMap<>();
            if (kind != Broker.EMBEDDED) {
                broker.start(List.of());
                server.useBrokerOf(broker);
            }
            if (kind == Broker.EXTERNAL) {
                processes.put("The broker", broker.process());
            }
            Files.writeString(project.resolve("shop.sql"), sql);
            server.start(List.of());
            processes.put("Millrace", server.process());
            try (Topics topics = new Topics(server.bootstrapServers(), Duration.ofMinutes(1))) {
                topics.create(TopicSpec.of(TOPIC));
            }
            ProcessTrees measured = new ProcessTrees(processes);
            load(server, measured, 0, 1); // returns when all views run
            load(server, measured, 1, 1L + events);
            long before = StackResult.sum(measured.cpuMillis());
            load(server, measured, 1L + events, 1 + 2L * events);
            return (StackResult.sum(measured.cpuMillis()) - before) / 1e3;
        } finally {
            FileTrees.delete(folder);
        }
    }

    /** Sends the events {@code [first, end)}, and waits until the views and their topics have them. */
    private static void load(MillraceServer server, ProcessTrees processes, long first, long end)
            throws SQLException, InterruptedException {
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(server.bootstrapServers(), "millrace-bench").producer(ProducerProfile.BULK)) {
            for (long id = first; id < end; id++) {
                String event = "{\"id\":" + id + ",\"shop\":\"customer-" + (id * 7919 % CUSTOMERS) + "\",\"cents\":"
                        + (id % 997 + 1) + "}";
                var unused = producer.send(new ProducerRecord<>(TOPIC, event.getBytes(StandardCharsets.UTF_8)));
            }
        }
        ProjectRun.awaitTotals(server, List.of("SELECT n FROM total"), end);
        processes.checkAlive();
        TimeUnit.SECONDS.sleep(EXPORT_SECONDS);
    }
}
