package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code QUALIFY} conditions that use computed select items together with other columns. */
@Tag("slow")
class QualifyTest {
    private static final String SO_FAR = "WINDOW w AS (PARTITION BY sensor ORDER BY ts ROWS UNBOUNDED PRECEDING)";

    @TempDir
    private Path folder;

    private String table;

    @BeforeEach
    void writeReadings() throws Exception {
        Path file = Files.writeString(folder.resolve("readings.csv"), """
                a,2024-05-01 10:00:01,5,1
                a,2024-05-01 10:00:02,9,2
                a,2024-05-01 10:00:03,2,3
                b,2024-05-01 10:00:04,1,4
                b,2024-05-01 10:00:05,3,5
                """);
        table = """
                CREATE TABLE r (sensor STRING, ts TIMESTAMP(3), reading INT, id INT, WATERMARK FOR ts AS ts - INTERVAL '1' HOUR)
                WITH ('connector' = 'filesystem', 'path' = '%s', 'format' = 'csv');
                """.formatted(file);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT id, MIN(reading) OVER w AS lo, MAX(reading) OVER w AS hi FROM r %s QUALIFY GREATEST(reading - lo, hi - reading) > 3 | 2,5,9 3,2,9
            SELECT id, ts IS NULL AS n, sensor, MAX(reading) OVER w AS hi FROM r %s QUALIFY GREATEST(reading, 0) < hi | 3,FALSE,a,9
            SELECT id, GREATEST(reading, 3) AS g FROM r QUALIFY ROW_NUMBER() OVER (PARTITION BY sensor ORDER BY ts) = 1 AND g > 3 | 1,5
            SELECT *, MAX(reading) OVER w AS hi FROM (SELECT sensor, ts, reading FROM r) %s QUALIFY reading < hi | "a,2024-05-01_10:00:03.000,2,9"
            SELECT DISTINCT sensor, MAX(reading) OVER w AS hi FROM r %s QUALIFY hi > id | a,5 a,9
            SELECT ARRAY[id, 0][1], 'é' AS e, MAX(reading) OVER w AS hi FROM r %s QUALIFY reading < hi | 3,é,9
            SELECT sensor, GREATEST(SUM(reading), 0) AS g FROM r GROUP BY sensor QUALIFY ROW_NUMBER() OVER (ORDER BY g DESC) = 1 | a,16
            SELECT sensor, MAX(reading) AS hi, MAX(id) AS n FROM r GROUP BY sensor QUALIFY ROW_NUMBER() OVER (ORDER BY GREATEST(hi, n)) = 1 | b,3,5
            SELECT /*+ STATE_TTL('r' = '1d') */ sensor, SUM(id) AS n FROM r GROUP BY sensor QUALIFY ROW_NUMBER() OVER (ORDER BY n) = 1 | a,6
            SELECT sensor FROM r GROUP BY sensor QUALIFY ROW_NUMBER() OVER (ORDER BY SUM(reading)) = 1 | b
            SELECT id, MAX(reading) OVER w AS hi FROM r %s QUALIFY reading = hi ORDER BY reading DESC, id LIMIT 2 | 1,5 2,9
            SELECT id FROM (SELECT id, MAX(reading) OVER w AS hi FROM r %s QUALIFY reading < hi) UNION ALL SELECT 0 | 0 3
            SELECT id, ROW_NUMBER() OVER (PARTITION BY sensor ORDER BY ts) AS n FROM r QUALIFY n = 1 | 1,1 4,1
            """)
    void selectsTheRightRowsInAQueryAndInAView(String template, String expected) {
        String query = template.replace("%s", SO_FAR);

        assertThat(rows(query)).containsExactlyInAnyOrder(expected.split(" "));
        assertThat(rows("CREATE VIEW v AS " + query + "; SELECT * FROM v"))
                .containsExactlyInAnyOrder(expected.split(" "));
    }

    @Test
    void anErrorIsReportedInTheOriginalText() {
        CommandRun run = CommandRun.of(
                "sql", table + "SELECT MAX(reading) OVER w AS hi FROM r " + SO_FAR + " QUALIFY raeding < hi");

        assertThat(run.exitCode()).isNotZero();
        assertThat(run.err()).contains("QUALIFY raeding < hi");
    }

    private List<String> rows(String statements) {
        CommandRun run = CommandRun.of("sql", table + statements, "--format", "csv", "--local");
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().lines().skip(1).map(line -> line.replace(' ', '_')).toList();
    }
}
