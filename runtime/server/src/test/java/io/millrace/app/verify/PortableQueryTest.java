package io.millrace.app.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PortableQueryTest {
    @Test
    void hasThePlainViewsThatItUses() {
        assertThat(portable("SELECT `n` FROM large WHERE n <= 1.5", ""))
                .contains(
                        "WITH \"large\" AS (SELECT n FROM t WHERE n IN (8, 9)), \"v\" AS (SELECT \"n\" FROM large WHERE n <= 1.5) SELECT * FROM \"v\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT AVG(n) FROM t",
                "SELECT n FROM halves",
                "SELECT n FROM t LIMIT 1",
                "SELECT t.n FROM t ASOF JOIN large l ON t.n >= l.n",
                "SELECT n FROM t WHERE EXISTS (SELECT 1 FROM large l WHERE l.n = t.n GROUP BY ROLLUP (l.n))",
                "SELECT n FROM t WHERE weight > 1",
                "SELECT n FROM t WHERE n > 1e3",
                "SELECT DISTINCT ON (n) n FROM t",
                "SELECT n FROM t WHERE (n, n) NOT IN (SELECT n, n FROM t)"
            })
    void leavesOutWhatMayMeanSomethingElse(String query) {
        assertThat(portable(query, "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "count(l), false",
        "count(DISTINCT l.*), false",
        "l IS NULL, false",
        "(l) NOTNULL, false",
        "count(*), true",
        "count(l.n), true",
        "n IS NULL, true"
    })
    void leavesOutWholeRows(String value, boolean isPortable) {
        assertThat(portable("SET 'table.sql-dialect' = 'postgres';", "SELECT " + value + " FROM large l", "")
                        .isPresent())
                .isEqualTo(isPortable);
    }

    @Test
    void leavesOutDecimalsThatMayBeRounded() {
        assertThat(portable("SELECT n FROM t", "DECIMAL(10, 2) DECIMAL(38, 2)")).isPresent();
        assertThat(portable("SELECT n FROM t", "DECIMAL(30, 5) DECIMAL(38, 6)")).isEmpty();
    }

    private static Optional<String> portable(String query, String typesInPlan) {
        return portable("", query, typesInPlan);
    }

    private static Optional<String> portable(String settings, String query, String typesInPlan) {
        Script script = Script.of("v.sql", settings + """
                CREATE VIEW large AS SELECT n FROM t WHERE n IN (8, 9);
                CREATE VIEW halves AS SELECT n / 2 AS n FROM t;
                CREATE MATERIALIZED VIEW v AS
                """ + query);
        var n = new PlannedTable.Column("n", "INT", PlannedTable.Kind.PHYSICAL, null);
        var weight = new PlannedTable.Column("weight", "DOUBLE", PlannedTable.Kind.PHYSICAL, null);
        var source = new PlannedTable("t", "t", false, List.of(n, weight), List.of(), Map.of(), true, false);
        var view = new PlannedTable("v", "v", false, List.of(n), List.of(), Map.of(), false, true);
        return PortableQuery.of(
                script,
                new PlannedScript(
                        typesInPlan, Map.of(), List.of(source, view), List.of(), List.of(), Map.of(), List.of(), ""),
                view);
    }
}
