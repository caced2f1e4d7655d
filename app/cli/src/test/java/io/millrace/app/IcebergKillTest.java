package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace run --state} writes an Iceberg table and is killed. In the end every row is there once. */
@Tag("slow")
class IcebergKillTest {
    private static final int FILES = 8;
    private static final int ROWS = 5_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void everyRowIsInTheTableOnce() throws Exception {
        Path numbers = Files.createDirectory(folder.resolve("numbers"));
        String lake = "CREATE TABLE lake (n INT) WITH ('connector' = 'iceberg', 'catalog-name' = 'lake',"
                + " 'catalog-type' = 'hadoop', 'warehouse' = '" + folder
                + "/warehouse', 'sink.commit-interval' = '1 ms');\n";
        String write = "SET 'execution.checkpointing.interval' = '100 ms';\n" + lake
                + "CREATE TABLE numbers (n INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '"
                + numbers
                + "', 'source.monitor-interval' = '10 ms');\nINSERT INTO lake SELECT n FROM numbers;";
        String[] arguments = {
            "run",
            CommandRun.file(folder, "write.sql", write),
            "--state",
            folder.resolve("state").toString()
        };
        addFiles(numbers, 0, FILES / 2);
        // Just after a commit of which the process does not learn any more.
        try (CommandProcess killed = KilledAtStep.start(folder, "files appended to a table", 2, arguments)) {
            assertThat(killed.process().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as(killed.err())
                    .isTrue();
        }
        addFiles(numbers, FILES / 2, FILES);
        try (CommandProcess last = CommandProcess.start(folder, arguments)) {
            Await.until(
                    "all rows are there",
                    LIMIT,
                    () -> rowsInTable() >= FILES * ROWS || !last.process().isAlive());
            assertThat(last.process().isAlive()).as(last.err()).isTrue();
        }
        CommandRun read = CommandRun.of("sql", lake + "SELECT COUNT(*), COUNT(DISTINCT n), MAX(n) FROM lake;");
        assertThat(read.out().replaceAll("\\s+", " ")).contains((" " + FILES * ROWS).repeat(3));
    }

    /** As the table says of its newest snapshot. */
    private int rowsInTable() throws Exception {
        Path metadata = folder.resolve("warehouse/default/lake/metadata");
        String version = Files.readString(metadata.resolve("version-hint.text"));
        Matcher total = Pattern.compile("\"total-records\"\\s*:\\s*\"(\\d+)\"")
                .matcher(Files.readString(metadata.resolve("v" + version + ".metadata.json")));
        int rows = 0;
        while (total.find()) {
            rows = Math.max(rows, Integer.parseInt(total.group(1)));
        }
        return rows;
    }

    private static void addFiles(Path folder, int from, int to) throws Exception {
        for (int file = from; file < to; file++) {
            Path written = folder.resolve("." + file);
            Files.writeString(
                    written,
                    IntStream.rangeClosed(file * ROWS + 1, (file + 1) * ROWS)
                            .mapToObj(String::valueOf)
                            .collect(Collectors.joining("\n")));
            Files.move(written, folder.resolve(file + ".csv"));
        }
    }
}
