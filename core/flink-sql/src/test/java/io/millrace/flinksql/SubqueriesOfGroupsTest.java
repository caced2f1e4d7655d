package io.millrace.flinksql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries with GROUP BY that hold subqueries about their groups. What they answer is tested beside a database. */
class SubqueriesOfGroupsTest {
    private static final String TABLES = """
            CREATE TABLE trips (city STRING, km INT, day1 DATE) WITH ('connector' = 'datagen');
            CREATE TABLE fares (town STRING, euro INT) WITH ('connector' = 'datagen');
            CREATE TABLE printed (a STRING, b BIGINT) WITH ('connector' = 'print');
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO printed SELECT city, COUNT(*) FROM trips GROUP BY city HAVING SUM(km) > (SELECT SUM(euro) FROM fares"
                        + " WHERE town = city)",
                "INSERT INTO printed (b, a) (SELECT (SELECT COUNT(*) FROM fares f WHERE f.town = t.city), t.city FROM trips t"
                        + " GROUP BY t.city)",
                "INSERT INTO printed WITH c AS (SELECT city, MAX(km) AS k FROM trips GROUP BY city HAVING EXISTS (SELECT 1 FROM"
                        + " fares WHERE town = city)) SELECT city, COUNT(*) FROM c GROUP BY city",
                "CREATE VIEW v AS SELECT city, CAST((SELECT MAX(euro) FROM fares WHERE town = UPPER(city)) AS DECIMAL(10, 2)) AS m,"
                        + " COUNT(*) FILTER (WHERE km > 2) AS n FROM trips GROUP BY UPPER(city), city;"
                        + " INSERT INTO printed SELECT city, n FROM v WHERE m IS DISTINCT FROM 3",
                "CREATE VIEW v AS SELECT city FROM trips GROUP BY city HAVING NOT EXISTS (SELECT 1 FROM fares);"
                        + " INSERT INTO printed SELECT city, 1 FROM v",
                "CREATE TABLE best WITH ('connector' = 'print') AS SELECT day1, COUNT(DISTINCT km) FROM trips GROUP BY day1, city"
                        + " HAVING COUNT(*) IN (SELECT euro FROM fares WHERE town = city)",
            })
    void arePlanned(String statements) {
        Script script = Script.read(List.of(new SqlFile("trips.sql", TABLES + statements + ";")), Map.of());

        PlannedScript planned = Planner.plan(script, PlannerOptions.defaults().withCacheDirectory(null));

        assertThat(PlanReader.read(planned.compiled().json()).roots()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SELECT `t`.`a` FROM `d`.`t` AS `t` WHERE `t`.`a` = (SELECT 1 FROM `u` AS `u` WHERE `u`.`a` = `t`.`a`)
                    SELECT MAX((SELECT 1 FROM `u` AS `u` WHERE `u`.`a` = `t`.`a`)) FROM `t` AS `t` GROUP BY `t`.`b`
                    SELECT `t`.`a` FROM `t` AS `t` GROUP BY `t`.`a` HAVING EXISTS (SELECT 1 FROM `t` AS `t` WHERE `t`.`b` = 1)
                    """)
    void othersStayAsTheyAre(String query) {
        assertThat(SubqueriesOfGroups.askedOfATable(query)).isEqualTo(query);
    }
}
