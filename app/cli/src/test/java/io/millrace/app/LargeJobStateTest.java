package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.FileTrees;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job whose state is larger than its slot's budget. It also prints what its checkpoints cost, for {@code -Dstate.keys} keys of
 * 300 bytes in a TaskManager with {@code -Dstate.heap}, whose four slots share {@code -Dstate.budget}.
 */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class LargeJobStateTest {
    private static final int KEYS = Integer.getInteger("state.keys", 200_000);
    private static final int PAD_LENGTH = 256;
    private static final int MEASURED_CHECKPOINTS = Integer.getInteger("state.checkpoints", 8);
    private static final int UPDATES_PER_CHECKPOINT = KEYS / 1_000;
    private static final String SQL = """
            CREATE TABLE ids (id BIGINT) WITH ('connector' = 'kafka', 'topic' = 'ids', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE MATERIALIZED VIEW totals AS
            SELECT COUNT(*) AS ids, SUM(seen) AS events, SUM(CAST(CHAR_LENGTH(pad) AS BIGINT)) AS padding
            FROM (SELECT id, COUNT(*) AS seen, MAX(SHA512(CAST(id AS STRING)) || SHA512(CAST(-id AS STRING))) AS pad FROM ids GROUP BY id);
            """;

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(1);
    private long events;

    @Test
    void largeStateHasSmallCheckpointsAndSurvivesAKillAndMoves() throws Exception {
        String file = CommandRun.file(folder, "totals.sql", SQL);
        List<String> memory = List.of(
                "-Xmx" + System.getProperty("state.heap", "400m"),
                "-Dmillrace.memory-budget=" + System.getProperty("state.budget", "64m"),
                "-XX:TieredStopAtLevel=4");
        try (FlinkProcesses flink = FlinkProcesses.start(state, "", memory);
                RunningFolder up = new RunningFolder(folder, 1);
                Producer<byte[], byte[]> producer =
                        KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.BULK)) {
            deploy(file, "--to", flink.place());
            send(producer, LongStream.range(0, KEYS));
            awaitTotals(up);
            assertSmallCheckpoints(flink, up, producer);

            flink.replaceTaskManager();
            update(up, producer);
            assertEditsLeaveTheStateOnTheCluster(file, up, producer);
            up.expire("ids");
            deploy(file, "--to", "here");
            update(up, producer);

            Files.writeString(Path.of(file), "SET 'pipeline.max-parallelism' = '128';\n" + SQL);
            assertThat(deploy(file, "--to", flink.place())).containsPattern("moves through .*/millrace-import-");
            update(up, producer);
            assertThat(flink.askJob("").findValuesAsText("maxParallelism")).contains("128");
            deploy(file, "--to", "here");
            update(up, producer);
            try (Stream<Path> left = Files.list(state)) {
                assertThat(left.map(Path::toString))
                        .noneMatch(name -> name.contains("millrace-import-") || name.contains("millrace-return-"));
            }

            // As if only the cluster had that folder.
            assertThat(deploy(
                            file,
                            "--to",
                            flink.place(),
                            "--savepoints",
                            state.resolve("absent").toUri().toString()))
                    .contains("moves through the broker");
            update(up, producer);
        }
    }

    private void assertEditsLeaveTheStateOnTheCluster(String file, RunningFolder up, Producer<byte[], byte[]> producer)
            throws Exception {
        Path local = folder.resolve(".millrace/broker/pipelines/totals");
        FileTrees.delete(local);
        for (int factor : List.of(2, 3)) {
            Files.writeString(
                    Path.of(file),
                    SQL + "CREATE MATERIALIZED VIEW scaled AS SELECT SUM(ids) * " + factor + " AS n FROM totals;");
            deploy(file);
            update(up, producer);
            up.awaitRows("scaled", String.valueOf((long) KEYS * factor));
        }
        assertThat(local).doesNotExist();
    }

    private static String deploy(String file, String... options) {
        long begun = System.nanoTime();
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of("deploy", file), Stream.of(options)).toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        System.out.println(run.out() + run.err() + "The move took "
                + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s.");
        return run.err();
    }

    private void send(Producer<byte[], byte[]> producer, LongStream ids) {
        ids.forEach(id -> {
            var unused = producer.send(
                    new ProducerRecord<>("ids", ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8)));
            events++;
        });
        producer.flush();
    }

    /** A key that was lost, or is in the wrong shard, would be counted as a new one. */
    private void update(RunningFolder up, Producer<byte[], byte[]> producer) throws Exception {
        send(producer, random.longs(UPDATES_PER_CHECKPOINT, 0, KEYS));
        awaitTotals(up);
    }

    private void awaitTotals(RunningFolder up) throws Exception {
        up.awaitRows("totals", KEYS + " " + events + " " + (long) KEYS * PAD_LENGTH);
    }

    private void assertSmallCheckpoints(FlinkProcesses flink, RunningFolder up, Producer<byte[], byte[]> producer)
            throws Exception {
        List<Double> uploaded = new ArrayList<>();
        for (int round = 0; round < MEASURED_CHECKPOINTS; round++) {
            send(producer, random.longs(UPDATES_PER_CHECKPOINT, 0, KEYS));
            long before =
                    flink.askJob("/checkpoints").at("/latest/completed/id").asLong();
            RunningFolder.until(
                    "another checkpoint is complete",
                    () -> flink.askJob("/checkpoints")
                                    .at("/latest/completed/id")
                                    .asLong()
                            > before);
            JsonNode checkpoint = flink.askJob("/checkpoints").at("/latest/completed");
            long pauseMillis = 0;
            for (JsonNode task : flink.askJob("").path("vertices")) {
                pauseMillis = Math.max(
                        pauseMillis,
                        flink.askJob("/checkpoints/details/" + checkpoint.path("id") + "/subtasks/"
                                        + task.path("id").asText())
                                .at("/summary/checkpoint_duration/sync/max")
                                .asLong());
            }
            double all = checkpoint.path("state_size").asDouble();
            double added = checkpoint.path("checkpointed_size").asDouble();
            uploaded.add(added / all);
            System.out.printf(
                    Locale.ROOT,
                    "Checkpoint: %.1f of %.0f MB uploaded, pause %d ms, %d ms in all%n",
                    added / 1e6,
                    all / 1e6,
                    pauseMillis,
                    checkpoint.path("end_to_end_duration").asLong());
        }
        awaitTotals(up);
        // The first ones may still have snapshots that the initial load has made due.
        assertThat(uploaded).filteredOn(fraction -> fraction < 0.01).hasSizeGreaterThan(MEASURED_CHECKPOINTS / 2);
        RunningFolder.until(
                "Flink's page counts rows",
                () -> flink.askJob("").findValues("read-records").stream().anyMatch(rows -> rows.asLong() == events));
    }
}
