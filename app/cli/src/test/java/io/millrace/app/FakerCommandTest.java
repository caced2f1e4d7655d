package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables of made-up rows, as tutorials of Flink begin with them. */
@Tag("slow")
class FakerCommandTest {
    @TempDir
    private Path folder;

    @Test
    void aTableIsReadWithWatermarksAndLookedUpIn() throws Exception {
        String script = CommandRun.file(folder, "visits.sql", """
                CREATE TABLE visits (person INT, page STRING, seen TIMESTAMP(3), now AS PROCTIME(),
                  WATERMARK FOR seen AS seen - INTERVAL '15' SECONDS)
                WITH ('connector' = 'faker', 'number-of-rows' = '200', 'rows-per-second' = '1000',
                  'fields.person.expression' = '#{number.numberBetween ''1'',''4''}',
                  'fields.page.expression' = '#{regexify ''/(home|shop)''}',
                  'fields.now.expression' = '#{date.past ''5'',''SECONDS''}',
                  'fields.seen.expression' = '#{date.past ''15'',''5'',''SECONDS''}');
                CREATE TABLE people (id INT, name STRING) WITH ('connector' = 'faker',
                  'fields.id.expression' = '#{number.numberBetween ''1'',''4''}', 'fields.name.expression' = '#{Name.firstName}');
                CREATE TABLE counts (person INT, name STRING, visits BIGINT) WITH ('connector' = 'print');
                INSERT INTO counts SELECT person, MIN(name), COUNT(*) FROM visits
                  JOIN people FOR SYSTEM_TIME AS OF visits.now ON id = person
                  GROUP BY person, TUMBLE(seen, INTERVAL '99' DAYS);
                """);
        CommandRun run = CommandRun.of("run", script);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines())
                .hasSizeGreaterThan(2)
                .allMatch(line -> line.matches(".*\\+I\\[[1-3], \\w+, \\d+]"));
        assertThat(run.out()
                        .lines()
                        .mapToInt(line -> Integer.parseInt(line.replaceAll(".* (\\d+)]", "$1")))
                        .sum())
                .isEqualTo(200);
    }
}
