package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.dataflow.Steps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table without a key is emptied and filled again in plain view, slowly enough for its readers to keep up with it. */
@Tag("slow")
class RefilledLayerTest {
    private static final int ROWS = 40;

    @TempDir
    private Path folder;

    @AfterEach
    void stopWatching() {
        Steps.watch(step -> {});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLayersAboveKeepTheirRowsUntilItIsComplete(boolean isEdited) throws Exception {
        CommandRun.file(folder, "layers.sql", """
                CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '5',
                  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '%d');
                CREATE MATERIALIZED VIEW bottom AS SELECT n FROM numbers;
                CREATE MATERIALIZED VIEW middle AS SELECT n %% 3 AS bucket, COUNT(*) AS n FROM bottom GROUP BY n %% 3;
                CREATE MATERIALIZED VIEW summit AS SELECT SUM(n) AS n FROM middle;""".formatted(ROWS));
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            RunningFolder.until("all rows are counted", () -> count(up, "summit") == ROWS);
            RunningFolder.until(
                    "the source has ended",
                    () -> up.text("/api/pipelines/bottom").contains("finished"));

            AtomicBoolean isFirst = new AtomicBoolean(true);
            Steps.watch(step -> {
                if (step.equals("epoch recorded") && isFirst.getAndSet(false)) {
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2)); // the table is empty, and has no new point yet
                }
            });
            if (isEdited) {
                Path file = folder.resolve("layers.sql");
                Files.writeString(
                        file,
                        Files.readString(file).replace("SELECT n FROM numbers", "SELECT n + 3 AS n FROM numbers"));
            } else {
                up.post("/api/pipelines/bottom/reset", Map.of());
            }
            Set<Long> counts = new TreeSet<>();
            Set<Long> read = new TreeSet<>();
            RunningFolder.until("the bottom layer is filled again", () -> {
                for (String table : List.of("middle", "summit")) {
                    JsonNode answer = up.get("/api/tables/" + table);
                    if (!answer.has("error")) {
                        counts.add(sum(answer));
                    }
                }
                // A read fails if the load takes longer than it waits.
                JsonNode bottom = up.get("/api/tables/bottom");
                if (!bottom.has("error")) {
                    counts.add(bottom.path("total").asLong());
                }
                long rowsIn = up.get("/api/pipelines/bottom").path("rowsIn").asLong();
                read.add(rowsIn);
                return rowsIn == ROWS && read.size() > 1;
            });
            assertThat(counts).containsExactly((long) ROWS);
            RunningFolder.until("the middle layer has taken over", () -> {
                JsonNode middle = up.get("/api/pipelines/middle");
                return middle.path("healthy").asBoolean()
                        && middle.path("rowsIn").asLong() == ROWS
                        && !middle.path("catchingUp").asBoolean(true);
            });
            assertThat(count(up, "summit")).isEqualTo(ROWS);
        }
    }

    private static long count(RunningFolder up, String table) throws Exception {
        return sum(up.get("/api/tables/" + table));
    }

    private static long sum(JsonNode table) {
        return table.path("rows").findValues("n").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }
}
