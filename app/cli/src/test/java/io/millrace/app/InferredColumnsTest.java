package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JSON topic may be declared without its columns. */
@Tag("slow")
class InferredColumnsTest {
    private static final String SOURCE = """
            CREATE TABLE sales %s WITH ('connector' = 'kafka');
            """;

    /** The stored format. */
    private static final String KEPT = """
              `shop` ROW<`city` STRING>,
              `items` BIGINT,
              `sold_at` TIMESTAMP(3)
            """;

    @TempDir
    private Path folder;

    @Test
    void columnsAreInferredOnceFromTheEvents() throws Exception {
        Files.writeString(folder.resolve("sources.sql"), SOURCE.formatted("(WATERMARK FOR sold_at AS sold_at)"));
        Files.writeString(folder.resolve("daily.sql"), """
                CREATE TABLE daily AS SELECT shop.city, SUM(items) AS items
                FROM TUMBLE(TABLE sales, DESCRIPTOR(sold_at), INTERVAL '1' DAY) GROUP BY shop.city, window_start, window_end""");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            // An attempt can also fail because the broker is slow to answer; the pipeline then tries again.
            RunningFolder.until("the pipeline waits for events", () -> {
                String status = up.text("/api/pipelines/daily");
                return Stream.of("sources.sql:1:14", "no JSON objects yet", "waiting")
                        .allMatch(status::contains);
            });
            CommandRun sent = CommandRun.of(
                    "send",
                    "--folder=" + folder,
                    "sales",
                    "{\"shop\": {\"city\": \"Oslo\"},\n \"items\": 2, \"sold_at\": \"2024-05-01T09:30:00.250\"}");
            assertThat(sent.exitCode()).as(sent.err()).isZero();
            up.post("/api/pipelines/daily/start", Map.of());
            up.post("/api/topics/sales", List.of(Map.of("sold_at", "2024-05-02 00:00:00", "added", true)));

            RunningFolder.until(
                    "a read does not time out",
                    () -> up.get("/api/tables/daily?wait=true").has("rows"));
            assertThat(up.get("/api/tables/daily?wait=true").path("rows").toString())
                    .isEqualTo("[{\"city\":\"Oslo\",\"items\":2}]");
            assertThat(CommandRun.of("schema", "--folder=" + folder, "sales").out())
                    .contains(
                            "CREATE TABLE `sales`",
                            "`items` BIGINT",
                            "`added` BOOLEAN",
                            "WITH (\n  'connector' = 'kafka'\n);");
        }
        assertThat(folder.resolve(".millrace/columns/sales.sql")).hasContent(KEPT.stripTrailing() + "\n");
    }

    @Test
    void theTopicOfARefusedViewIsCreated() throws Exception {
        Files.writeString(folder.resolve("sources.sql"), SOURCE.formatted("(items INT)"));
        Files.writeString(folder.resolve("total.sql"), "CREATE TABLE total AS SELECT SUM(itemz) AS n FROM sales");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            RunningFolder.until("the topic exists", () -> up.text("/api/topics").contains("\"sales\""));
        }
    }

    @Test
    void aValueWithMoreDigitsWidensItsColumnAndOneOfAnotherKindDoesNot() throws Exception {
        Files.writeString(folder.resolve("sources.sql"), SOURCE.formatted(""));
        Files.createDirectories(folder.resolve(".millrace/columns"));
        Files.writeString(folder.resolve(".millrace/columns/sales.sql"), KEPT);
        Files.writeString(folder.resolve("views.sql"), """
                CREATE MATERIALIZED VIEW total AS SELECT SUM(items) AS items FROM sales;
                CREATE MATERIALIZED VIEW twice AS SELECT CAST(items * 2 AS INT) AS items FROM total;
                """);
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.post("/api/topics/sales", List.of(Map.of("items", 10), Map.of("items", "n/a"), Map.of("items", 5)));
            up.awaitRows("total", "15");
            up.post("/api/topics/sales", Map.of("items", 2.5));
            up.awaitRows("twice", "35");
            up.post("/api/topics/sales", Map.of("items", 0.125));
            up.awaitRows("total", "17.625000");
        }
        assertThat(folder.resolve(".millrace/columns/sales.sql")).content().contains("`items` DECIMAL(38, 6)");
    }

    @Test
    void checkUsesWhatIsKeptAndKeepsThePlacesOfErrors() throws Exception {
        Files.writeString(folder.resolve("a.sql"), SOURCE.formatted("(WATERMARK FOR sold AS sold)") + """
                CREATE TABLE n AS SELECT SUM(items) AS n FROM sales""");
        assertThat(check()).contains("a.sql:1:14", "cannot be inferred without a broker", "millrace schema sales");

        Files.createDirectories(folder.resolve(".millrace/columns"));
        Files.writeString(folder.resolve(".millrace/columns/sales.sql"), KEPT);
        assertThat(check()).contains("a.sql:1:", "'sold'");
        Files.writeString(
                folder.resolve("a.sql"), SOURCE.formatted("").replace("'kafka'", "'kafka', 'formt' = ''") + """
                CREATE TABLE n AS SELECT SUM(items) AS n FROM sales""");
        assertThat(check()).contains("a.sql:1:50", "formt");
    }

    private String check() {
        CommandRun run = CommandRun.of("check", folder.toString());
        return run.out() + run.err();
    }
}
