package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.result.ZoneUse;
import io.millrace.planner.text.Script;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZoneUseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            postgres | default      | SELECT max(at), count(*) FILTER (WHERE zone = 'Asia/Tokyo') FROM t |
            postgres | default      | SELECT at::date FROM t                               | the project's time zone
            postgres | Europe/Oslo  | SELECT at::date FROM t                               | the definition of time zone Europe/Oslo
            postgres | UTC          | SELECT at AT TIME ZONE 'europe/paris' FROM t         | the definition of time zone Europe/Paris
            postgres | UTC          | SELECT date_trunc('day', at, 'Europe/Rome') FROM t   | the definition of time zone Europe/Rome
            postgres | UTC          | SELECT at AT TIME ZONE zone FROM t                   | the database of time zones
            flink    | UTC          | SELECT CONVERT_TZ(`zone`, 'UTC', 'Asia/Tokyo') AS v FROM t | the definition of time zone Asia/Tokyo
            flink    | default      | SELECT FROM_UNIXTIME(n) AS v FROM t                       | the project's time zone
            flink    | default      | SELECT COUNT(*) AS v FROM TUMBLE(TABLE w, DESCRIPTOR(`at`), INTERVAL '1' DAY) GROUP BY window_start, window_end | the project's time zone
            """)
    void aPlanNamesTheZonesThatItsResultsDependOn(String dialect, String zone, String query, String expected) {
        String sql = """
                SET 'table.local-time-zone' = '%s';
                CREATE TABLE t (`at` TIMESTAMP_LTZ(3), `zone` STRING, n BIGINT) WITH ('connector' = 'datagen');
                CREATE TABLE w (`at` TIMESTAMP_LTZ(3), WATERMARK FOR `at` AS `at`) WITH ('connector' = 'datagen');
                SET 'table.sql-dialect' = '%s';
                CREATE TABLE o WITH ('connector' = 'blackhole') AS %s;
                """.formatted(zone, dialect, query);

        ZoneUse use = ZoneUse.of(
                Planner.plan(Script.of("t.sql", sql), PlannerOptions.defaults().withCacheDirectory(null)));

        assertThat(use == null ? null : String.join(", ", use.digests().keySet()))
                .isEqualTo(expected);
    }
}
