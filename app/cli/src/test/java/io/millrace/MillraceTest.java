package io.millrace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.testkit.ManualExample;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MillraceTest {
    @TempDir
    private Path folder;

    @Test
    void runsAFileIntoALiveTableAndAsksIt() throws Exception {
        Files.writeString(folder.resolve("rides.csv"), "tram,2.50\nferry,9\ntram,3.75\n");
        Path file = Files.writeString(folder.resolve("fares.sql"), """
                CREATE TABLE rides (kind STRING, fare DECIMAL(6, 2)) WITH (
                  'connector' = 'filesystem', 'path' = '${DATA}/rides.csv', 'format' = 'csv');
                CREATE TABLE fares AS SELECT kind, SUM(fare) AS fares FROM rides GROUP BY kind;
                """);

        try (Millrace millrace = Millrace.start(Map.of("table.sql-dialect", "flink"))) {
            millrace.run(file);

            assertThat(millrace.query("SELECT kind, fares FROM fares ORDER BY fares DESC"))
                    .containsExactly(
                            Map.of("kind", "ferry", "fares", new BigDecimal("9.00")),
                            Map.of("kind", "tram", "fares", new BigDecimal("6.25")));
        }
    }

    @Test
    void theExampleOfTheManualRuns() throws Exception {
        Files.writeString(folder.resolve("sales.csv"), "Finland,3\nNorway,5\nFinland,4\n");
        Path file = Files.writeString(
                folder.resolve("totals.sql"),
                ManualExample.read("docs/reference/java.md").text());
        try (Millrace millrace = Millrace.start()) {
            millrace.run(file);
            assertThat(millrace.query("SELECT country, total FROM totals ORDER BY country"))
                    .containsExactly(
                            Map.of("country", "Finland", "total", 7L), Map.of("country", "Norway", "total", 5L));
        }
    }

    @Test
    void givesJavasOwnObjectsAndSaysWhatHasNoEnd() throws Exception {
        try (Millrace millrace = Millrace.start(Map.of("WORD", "moi"))) {
            millrace.execute(
                    "CREATE TABLE clock (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '100');"
                            + " CREATE VIEW noon AS SELECT TIMESTAMP '2024-02-29 12:00:00' AS noon_at, '${WORD}' AS word, ARRAY[1, 2] AS a");

            Map<String, Object> row = millrace.query("SELECT * FROM noon").get(0);
            assertThat(row)
                    .containsEntry("noon_at", LocalDateTime.of(2024, 2, 29, 12, 0))
                    .containsEntry("word", "moi");
            assertThat((Object[]) row.get("a")).containsExactly(1, 2);
            assertThat(millrace.query("SELECT 5 AS five FROM clock LIMIT 2"))
                    .isEqualTo(List.of(Map.of("five", 5), Map.of("five", 5)));
            assertThatThrownBy(() -> millrace.query("SELECT COUNT(*) AS c FROM clock"))
                    .isInstanceOf(MillraceException.class)
                    .hasMessageStartingWith("This query never ends");
        }
    }

    @Test
    void twoSessionsHaveTheirOwnTables() throws Exception {
        try (Millrace first = Millrace.start();
                Millrace second = Millrace.start()) {
            first.execute("CREATE TABLE kept AS SELECT 1 AS n");
            second.execute("CREATE TABLE kept AS SELECT 2 AS n");

            assertThat(first.query("SELECT n FROM kept")).containsExactly(Map.of("n", 1));
            assertThat(second.query("SELECT n FROM kept")).containsExactly(Map.of("n", 2));
        }
    }
}
