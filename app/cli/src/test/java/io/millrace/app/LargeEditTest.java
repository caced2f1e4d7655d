package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two edits of a job with {@code -Dstate.keys} keys of 4 KB, half in the edited view. It counts all bytes that {@code millrace up} and {@code
 * deploy} read and write, from files and sockets, and subtracts those of the same edit without state: their classes, and the job's jar.
 */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class LargeEditTest {
    private static final int KEYS = Integer.getInteger("state.keys", 50_000);
    private static final List<String> HEAP = List.of("-Xmx512m");
    private static final Duration DEPLOY_LIMIT = Duration.ofMinutes(40);

    /** A longer edit asks the cluster and the broker more often. The default state is twice this. */
    private static final long POLLING_BYTES = 100_000_000;

    private static final int PAD_LENGTH = 2_048;
    private static final String SOURCE = """
            CREATE TABLE ids (id BIGINT) WITH ('connector' = 'kafka', 'topic' = 'ids', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            """;
    private static final String VIEW = """
            CREATE MATERIALIZED VIEW %s AS SELECT MOD(id, 1) AS part, COUNT(*) AS ids, SUM(CAST(CHAR_LENGTH(pad) + %d AS BIGINT)) AS padding
            FROM (SELECT id, MAX(PAD) AS pad FROM ids WHERE id >= %d GROUP BY id) GROUP BY MOD(id, 1);
            """.replace("PAD", incompressibleText());

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path other;

    @Test
    void lessThanATwentiethOfTheStatePassesThroughTheServerAndTheCommand() throws Exception {
        List<String> memory = List.of("-Xmx1g", "-Dmillrace.memory-budget=256m", "-XX:TieredStopAtLevel=4");
        write(0);
        try (FlinkProcesses flink = FlinkProcesses.start(state, "", memory);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker);
                Producer<byte[], byte[]> producer =
                        KafkaClients.of(broker.bootstrapServers(), "test").producer(ProducerProfile.BULK)) {
            topics.create(TopicSpec.of("ids"));
            try (RunningFolder up = RunningFolder.inChildJvm(folder, 2, HEAP, "--broker", broker.bootstrapServers())) {
                send(producer, 0, 10);
                up.awaitRows("edited", row(10));
                CommandRun.succeed("deploy", folder.toString(), "--to", flink.place(), "--parallelism", "2");
                long withoutState = edit(up, 1, 10);

                send(producer, 10, KEYS);
                up.awaitRows("kept", row(KEYS));
                up.awaitRows("edited", row(KEYS - 1));
                // Flink caches its statistics, so they may still be those of an earlier checkpoint.
                RunningFolder.until("a checkpoint has all keys", () -> stateBytes(flink) > (long) KEYS * PAD_LENGTH);
                long stateBytes = stateBytes(flink);
                for (int version = 2; version <= 3; version++) {
                    if (extraLength(version) > 0) {
                        up.expire("ids");
                    }
                    long withState = edit(up, version, KEYS);
                    System.out.printf(
                            Locale.ROOT,
                            "State: %.0f MB. Read and written in an edit: %.1f MB, and without state %.1f MB%n",
                            stateBytes / 1e6,
                            withState / 1e6,
                            withoutState / 1e6);
                    assertThat(withState - withoutState).isLessThan(Math.max(POLLING_BYTES, stateBytes / 20));
                }
            }
        }
    }

    private static long stateBytes(FlinkProcesses flink) throws Exception {
        return flink.askJob("/checkpoints").at("/latest/completed/state_size").asLong();
    }

    private static String incompressibleText() {
        return IntStream.range(0, 4)
                .mapToObj(salt -> "SHA512(CAST(id * 4 + " + salt + " AS STRING))")
                .map(hash -> "%1$s || UPPER(%1$s) || REVERSE(%1$s) || REVERSE(UPPER(%1$s))".formatted(hash))
                .collect(Collectors.joining(" || "));
    }

    /** Up to version 2, each reads the source again. Later ones are filled from the state. */
    private void write(int version) throws Exception {
        StringBuilder sql = new StringBuilder(SOURCE
                + VIEW.formatted("kept", 0, 0)
                + VIEW.formatted("edited", extraLength(version), leftOut(version)));
        for (int added = 1; added <= version; added++) {
            sql.append("CREATE MATERIALIZED VIEW added_%d AS SELECT k.part, k.ids - e.ids AS ids".formatted(added))
                    .append(" FROM kept k JOIN edited e ON e.part = k.part;\n");
        }
        CommandRun.file(folder, "totals.sql", sql.toString());
    }

    private static int leftOut(int version) {
        return Math.min(2, version);
    }

    private static int extraLength(int version) {
        return version - leftOut(version);
    }

    private static String row(long keys) {
        return row(keys, 0);
    }

    private static String row(long keys, int extraLength) {
        return "0 " + keys + " " + keys * (PAD_LENGTH + extraLength);
    }

    private static void send(Producer<byte[], byte[]> producer, int from, int to) {
        for (int id = from; id < to; id++) {
            var unused = producer.send(
                    new ProducerRecord<>("ids", ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8)));
        }
        producer.flush();
    }

    /** Adds a view and edits another. Returns the bytes of both processes. */
    private long edit(RunningFolder up, int version, int keys) throws Exception {
        long begunNanos = System.nanoTime();
        long ofServer = -bytesOf(up.place().pid());
        long ofCommand = 0;
        write(version);
        try (CommandProcess deploy = CommandProcess.start(other, Main.class, HEAP, "deploy", folder.toString())) {
            while (!deploy.process().waitFor(50, TimeUnit.MILLISECONDS)) {
                ofCommand = Math.max(ofCommand, bytesOf(deploy.process().pid()));
                assertThat(System.nanoTime() - begunNanos).isLessThan(DEPLOY_LIMIT.toNanos());
            }
            assertThat(deploy.process().exitValue()).as(deploy.err()).isZero();
            assertThat(deploy.err()).contains("It has applied the edit there");
        }
        up.awaitRows("edited", row(keys - leftOut(version), extraLength(version)));
        up.awaitRows("added_" + version, "0 " + leftOut(version));
        up.awaitRows("kept", row(keys));
        ofServer += bytesOf(up.place().pid());
        System.out.printf(
                Locale.ROOT,
                "The edit took %d s. Server: %.1f MB, command: %.1f MB%n",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos),
                ofServer / 1e6,
                ofCommand / 1e6);
        return ofServer + ofCommand;
    }

    /** 0 for a process that has ended. */
    private static long bytesOf(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid + "/io")).stream()
                    .filter(line -> line.startsWith("rchar") || line.startsWith("wchar"))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }
}
