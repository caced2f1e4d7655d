package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.dataflow.Steps;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines that write Iceberg tables are killed and edited. In the end every row is there once, and every key has its last row. */
@Tag("slow")
@Tag("extended")
@Tag("isolated")
class IcebergKillTest {
    private static final int FILES = 8;
    private static final int ROWS = 5_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void everyRowIsInTheTableOnce() throws Exception {
        Path numbers = Files.createDirectory(folder.resolve("numbers"));
        String tables = numbers(numbers)
                + iceberg("lake (n INT)")
                + iceberg("keyed (k INT PRIMARY KEY NOT ENFORCED, c BIGINT)");
        // Half of the keys are deleted with the last rows.
        String write = "SET 'execution.checkpointing.interval' = '100 ms';\n" + tables + """
                INSERT INTO lake SELECT n FROM numbers;
                INSERT INTO keyed SELECT n % 100, COUNT(*) FROM numbers GROUP BY n % 100 HAVING COUNT(*) < 400 OR n % 100 < 50;
                """;
        String[] arguments = {
            "run",
            CommandRun.file(folder, "write.sql", write),
            "--state",
            folder.resolve("state").toString()
        };
        // Just after a commit of which the process does not learn any more.
        try (CommandProcess killed = KilledAtStep.start(folder, "files appended to a table", 5, arguments)) {
            for (int file = 0; file < FILES / 2; file++) { // one at a time, so that there are several commits
                int rows = (file + 1) * ROWS;
                addFiles(numbers, file, file + 1);
                Await.until(
                        "a file is committed",
                        () -> rowsIn("lake") >= rows || !killed.process().isAlive());
            }
            assertThat(killed.process().waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as(killed.err())
                    .isTrue();
        }
        addFiles(numbers, FILES / 2, FILES);
        try (CommandProcess last = CommandProcess.start(folder, arguments)) {
            Await.until(
                    "all rows are there",
                    () -> (rowsIn("lake") >= FILES * ROWS && rowsIn("keyed") == 50)
                            || !last.process().isAlive());
            assertThat(last.process().isAlive()).as(last.err()).isTrue();
        }
        assertThat(query(tables + "SELECT COUNT(*), COUNT(DISTINCT n), MAX(n) FROM lake;"))
                .contains((" " + FILES * ROWS).repeat(3));
        assertThat(query(tables + "SELECT COUNT(*), MAX(k), SUM(c) FROM keyed;"))
                .contains(" 50 49 20000");
    }

    @Test
    void anEditSendsTheDifferenceAndAddsAColumn() throws Exception {
        Path numbers = Files.createDirectory(folder.resolve("numbers"));
        Path project = Files.createDirectory(folder.resolve("project"));
        addFiles(numbers, 0, 1);
        Files.writeString(
                project.resolve("copy.sql"),
                numbers(numbers) + iceberg("keyed (n INT PRIMARY KEY NOT ENFORCED)")
                        + "INSERT INTO keyed SELECT n FROM numbers WHERE n <= 10;");
        String wider =
                iceberg("keyed (n INT PRIMARY KEY NOT ENFORCED, twice INT)").replace("1 ms", "1 h");
        try (RunningFolder up = new RunningFolder(project, 1)) {
            RunningFolder.until("the first version has written", () -> rowsIn("keyed") == 10);
            CompletableFuture<Integer> atRelease = new CompletableFuture<>();
            Steps.watch(step -> {
                try {
                    if (step.equals("switchover released")) {
                        atRelease.complete(rowsIn("keyed"));
                    }
                } catch (Exception e) {
                    atRelease.completeExceptionally(e);
                }
            });
            Files.writeString(
                    project.resolve("copy.sql"),
                    numbers(numbers) + wider
                            + "INSERT INTO keyed SELECT n, 2 * n FROM numbers WHERE n BETWEEN 8 AND 12;");
            assertThat(atRelease.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("rows when the old version is forgotten")
                    .isEqualTo(5);
            assertThat(up.get("/api/pipelines").findValuesAsText("state")).doesNotContain("failed");
        } finally {
            Steps.watch(step -> {});
        }
        assertThat(query(wider + "SELECT COUNT(*), MIN(n), SUM(twice) FROM keyed;"))
                .contains(" 5 8 100");
    }

    private static String numbers(Path path) {
        return "CREATE TABLE numbers (n INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '" + path
                + "', 'source.monitor-interval' = '10 ms');\n";
    }

    private String iceberg(String declaration) {
        return "CREATE TABLE " + declaration + " WITH ('connector' = 'iceberg', 'catalog-name' = 'lake',"
                + " 'catalog-type' = 'hadoop', 'warehouse' = '" + folder
                + "/warehouse', 'sink.commit-interval' = '1 ms');\n";
    }

    private static String query(String sql) throws Exception {
        return CommandRun.of("sql", sql).out().replaceAll("\\s+", " ");
    }

    /** As the table says of its newest snapshot; -1 while that cannot be told. */
    private int rowsIn(String table) throws Exception {
        Path metadata = folder.resolve("warehouse/default/" + table + "/metadata");
        try {
            String version = Files.readString(metadata.resolve("version-hint.text"));
            JsonNode snapshots = Json.mapper()
                    .readTree(Files.readString(metadata.resolve("v" + version + ".metadata.json")))
                    .path("snapshots");
            JsonNode summary = snapshots.path(snapshots.size() - 1).path("summary");
            return summary.path("total-records").asInt()
                    - summary.path("total-position-deletes").asInt();
        } catch (NoSuchFileException e) {
            return -1;
        }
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
