package io.millrace.bench.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Measures what views cost that read one stored table: ten small aggregates, and then ten joins. */
public final class ReadersBench {
    private static final int VIEWS = 10;
    private static final String TOPIC = "changes";
    private static final Duration REST = Duration.ofSeconds(15);

    private static final double MEGABYTE = 1 << 20;

    private static final String TABLES = """
            CREATE TABLE changes (id BIGINT, shop INT, cents BIGINT, note STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (
              'connector' = 'upsert-kafka', 'topic' = 'changes', 'properties.bootstrap.servers' = '${BROKER}',
              'key.format' = 'json', 'value.format' = 'json');
            CREATE MATERIALIZED VIEW orders AS SELECT * FROM changes;
            CREATE MATERIALIZED VIEW shops AS SELECT shop, MOD(shop, 5) AS region, SUM(cents) AS total FROM orders GROUP BY shop;
            """;

    private final ServerSettings settings;
    private final int rows;
    private final Consumer<String> progress;

    /**
     * The live heap that each step adds.
     *
     * @param updateCpuSeconds of the whole process, to update a fifth of the rows below the ten aggregates
     */
    public record Run(
            double tableMegabytes, double aggregatesMegabytes, double joinsMegabytes, double updateCpuSeconds) {}

    public record Result(int rows, List<Run> runs) {
        /** For people. */
        public String text() {
            return String.format(Locale.ROOT, "%,d rows; median and range of %d runs%n", rows, runs.size())
                    + line("the table", "MB", Run::tableMegabytes)
                    + line("ten aggregates add", "MB", Run::aggregatesMegabytes)
                    + line("ten joins add", "MB", Run::joinsMegabytes)
                    + line("updating a fifth of the rows", "CPU s", Run::updateCpuSeconds);
        }

        private String line(String name, String unit, ToDoubleFunction<Run> figure) {
            double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();

            return String.format(
                    Locale.ROOT,
                    "%-30s %,8.1f %-5s (%,.1f to %,.1f)%n",
                    name,
                    CpuPair.median(sorted),
                    unit,
                    sorted[0],
                    sorted[sorted.length - 1]);
        }
    }

    /** @param progress told what is going on, a line at a time */
    public ReadersBench(ServerSettings settings, int rows, Consumer<String> progress) {
        this.settings = settings;
        this.rows = rows;
        this.progress = progress;
    }

    public Result run(int count) throws Exception {
        if (!Files.isExecutable(jcmd())) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The heap is measured with " + jcmd() + ", which does not exist",
                    "Set MILLRACE_JAVA_HOME to a JDK.",
                    null);
        }
        List<Run> runs = new ArrayList<>();
        while (runs.size() < count) {
            progress.accept("run " + (runs.size() + 1) + " of " + count + " ...");
            Path folder = Files.createTempDirectory("millrace-bench");
            Path project = Files.createDirectory(folder.resolve("project"));
            try (MillraceServer server = new MillraceServer(settings, project)) {
                runs.add(measure(server, project));
            } finally {
                FileTrees.delete(folder);
            }
        }
        return new Result(rows, runs);
    }

    private Run measure(MillraceServer server, Path project) throws Exception {
        Files.writeString(project.resolve("tables.sql"), TABLES);
        server.start(List.of());
        try (Topics topics = new Topics(server.bootstrapServers(), Duration.ofMinutes(1))) {
            topics.create(TopicSpec.of(TOPIC));
        }
        long[] cents = new long[rows];
        write(server, cents, 1, List.of("shops"));
        double empty = liveMegabytes(server);
        write(server, cents, rows, List.of("shops"));
        double stored = liveMegabytes(server);

        List<String> sums = addViews(project, "sums", "MOD(shop, #)", "orders");
        awaitTotals(server, cents, sums);
        double summed = liveMegabytes(server);
        ProcessTrees process = new ProcessTrees(Map.of("Millrace", server.process()));
        long beforeMillis = StackResult.sum(process.cpuMillis());
        write(server, cents, rows / 5, sums);
        TimeUnit.SECONDS.sleep(REST.toSeconds()); // snapshots count
        double cpuSeconds = (StackResult.sum(process.cpuMillis()) - beforeMillis) / 1e3;

        awaitTotals(server, cents, addViews(project, "joins", "region + #", "orders JOIN shops USING (shop)"));
        return new Run(stored - empty, summed - stored, liveMegabytes(server) - summed, cpuSeconds);
    }

    /** @param group has {@code #} in place of a number that differs between the views */
    private static List<String> addViews(Path project, String prefix, String group, String from) throws IOException {
        List<String> names = new ArrayList<>();
        for (int view = 0; view < VIEWS; view++) {
            String key = group.replace("#", String.valueOf(view + 2));
            names.add(prefix + view);
            Files.writeString(
                    project.resolve(prefix + view + ".sql"),
                    "CREATE MATERIALIZED VIEW %s AS SELECT %s AS k, COUNT(*) AS n, SUM(cents) AS total FROM %s GROUP BY %s;"
                            .formatted(prefix + view, key, from, key));
        }
        return names;
    }

    /** Changes so many orders, which are random ones unless they are all, and waits for some views. */
    private void write(MillraceServer server, long[] cents, int count, List<String> views)
            throws SQLException, InterruptedException {
        Random random = new Random(count);
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(server.bootstrapServers(), "millrace-bench").producer(ProducerProfile.BULK)) {
            for (int i = 0; i < count; i++) {
                int id = count == rows ? i : random.nextInt(rows);
                cents[id] += 1 + random.nextInt(100_000);
                String key = "{\"id\":" + id;
                String value = key + ",\"shop\":" + id % 100 + ",\"cents\":" + cents[id] + ",\"note\":\"order number "
                        + id + "\"}";
                var unused =
                        producer.send(new ProducerRecord<>(TOPIC, (key + "}").getBytes(UTF_8), value.getBytes(UTF_8)));
            }
        }
        awaitTotals(server, cents, views);
    }

    private static void awaitTotals(MillraceServer server, long[] cents, List<String> views)
            throws SQLException, InterruptedException {
        ProjectRun.awaitTotals(
                server,
                views.stream().map(view -> "SELECT SUM(total) FROM " + view).toList(),
                Arrays.stream(cents).sum());
    }

    /** After a rest and a full collection. */
    private static double liveMegabytes(MillraceServer server) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(REST.toSeconds());
        var unused = diagnose(server, "GC.run"); // unlike the histogram's own collection, it leaves no dead space
        String histogram = diagnose(server, "GC.class_histogram").strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / MEGABYTE;
    }

    private static String diagnose(MillraceServer server, String command) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(
                        jcmd().toString(), String.valueOf(server.process().pid()), command)
                .redirectErrorStream(true)
                .start();
        String output = new String(jcmd.getInputStream().readAllBytes(), UTF_8);
        if (jcmd.waitFor() != 0) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "jcmd " + command + " has failed: " + output);
        }
        return output;
    }

    private static Path jcmd() {
        return Path.of(System.getProperty("java.home"), "bin", "jcmd");
    }
}
