package io.millrace.connect.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import io.millrace.testkit.ShortLivedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Runs SQL over the table {@code numbers (n INT)} in processes that are killed while they write, and then to its end. */
final class KilledRuns {
    /** The numbers begin with 1. */
    static final int ROWS = 3_000;

    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final int ROWS_PER_SECOND = Math.max(1, ROWS / (3 * KILLS));

    private KilledRuns() {}

    /** @param key of the sink {@code t}; empty if it has none */
    static void run(Path folder, String statements, List<String> key) throws Exception {
        Files.writeString(
                folder.resolve("sql"),
                "CREATE TABLE numbers (n INT)"
                        + SqlRun.with(Map.of(
                                "connector",
                                "datagen",
                                "fields.n.kind",
                                "sequence",
                                "fields.n.start",
                                "1",
                                "fields.n.end",
                                "" + ROWS,
                                "rows-per-second",
                                "" + ROWS_PER_SECOND))
                        + statements);
        SqlRun run = plan(folder, key);
        Random random = new Random(Long.getLong("kills.seed", 0));
        for (int kill = 0; kill < KILLS; kill++) {
            Files.deleteIfExists(folder.resolve("writing"));
            Process process = start(folder, key);
            try {
                Await.until("rows are written", () -> Files.exists(folder.resolve("writing")) || !process.isAlive());
                Thread.sleep(random.nextInt(1_000));
                assertThat(process.isAlive() || (kill > 0 && process.exitValue() == 0))
                        .as(Files.readString(folder.resolve("log")))
                        .isTrue();
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
        try (NativePipeline pipeline = run.start(folder.resolve("state"))) {
            pipeline.await();
        }
        assertThat(run.letters()).isEmpty();
    }

    private static Process start(Path folder, List<String> key) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder));
        command.addAll(ShortLivedJvm.OPTIONS);
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("s3.") || name.equals(DefaultBroker.PROPERTY))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), KilledRuns.class.getName(), folder.toString()));
        command.addAll(key);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private static SqlRun plan(Path folder, List<String> key) throws IOException {
        SqlRun run = new SqlRun(Files.readString(folder.resolve("sql")), folder.resolve("plans"));
        return key.isEmpty() ? run : run.withJournal("t", key);
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        try (NativePipeline pipeline =
                plan(folder, List.of(arguments).subList(1, arguments.length)).start(folder.resolve("state"))) {
            Await.until("epochs are committed", () -> pipeline.epochsCommitted() > 2 || pipeline.await(1));
            Files.createFile(folder.resolve("writing"));
            pipeline.await();
        }
    }
}
