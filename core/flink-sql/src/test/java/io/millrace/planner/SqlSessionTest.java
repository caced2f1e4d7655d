package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlSessionTest {
    private final SqlSession session = new SqlSession(PlannerOptions.defaults());

    private SqlResult execute(String text) {
        return session.execute(statement(text));
    }

    private static SqlStatement statement(String text) {
        return Script.of("statement", text).statements().get(0);
    }

    private void createTables() {
        execute("CREATE TABLE fruits (id BIGINT, fruit_name STRING) WITH ('connector' = 'datagen')");
        execute("CREATE TABLE printed (fruit_name STRING, n BIGINT) WITH ('connector' = 'print')");
    }

    @Test
    void remembersWhatStatementsDefine() {
        createTables();

        assertThat(execute("SHOW TABLES"))
                .isEqualTo(new SqlResult.Rows(List.of("table name"), List.of(List.of("fruits"), List.of("printed"))));
        SqlResult.Rows described = (SqlResult.Rows) execute("DESCRIBE fruits");
        assertThat(described.rows())
                .extracting(row -> row.get(0) + " " + row.get(1))
                .containsExactly("id BIGINT", "fruit_name STRING");
        assertThat(((SqlResult.Text) execute("EXPLAIN SELECT id FROM fruits")).text())
                .contains("== operators ==");
        assertThat(((SqlResult.Text) execute("SHOW CREATE TABLE fruits")).text())
                .contains("'connector' = 'datagen'");
        execute("SET 'table.local-time-zone' = 'UTC'");
        assertThat(execute("SET"))
                .isEqualTo(
                        new SqlResult.Rows(List.of("key", "value"), List.of(List.of("table.local-time-zone", "UTC"))));
        assertThatThrownBy(() -> execute("DESCRIBE fruit")).isInstanceOf(SqlError.class);
    }

    @Test
    void plansQueriesIntoACollectingTable() {
        createTables();

        PlannedQuery inserts = session.planQuery(statement("SELECT id, UPPER(fruit_name) AS name FROM fruits"), true);
        PlannedQuery updates =
                session.planQuery(statement("SELECT fruit_name, COUNT(*) FROM fruits GROUP BY fruit_name"), true);

        assertThat(inserts.isUpdating()).isFalse();
        assertThat(inserts.columns())
                .extracting(c -> c.name() + " " + c.type())
                .containsExactly("id BIGINT", "name STRING");
        assertThat(inserts.script().sinks()).singleElement().satisfies(sink -> {
            assertThat(sink.connector()).isEqualTo("collect");
            assertThat(sink.options()).containsEntry("collection", inserts.collection());
        });
        assertThat(updates.isUpdating()).isTrue();
        assertThat(updates.changes()).containsExactly("INSERT", "UPDATE_BEFORE", "UPDATE_AFTER");
        assertThat(execute("SHOW TABLES")).asString().doesNotContain("query_");
        assertThatThrownBy(() -> session.planQuery(statement("SELECT nam FROM fruits"), true))
                .isInstanceOf(SqlError.class)
                .hasMessage("statement:1:8: Column 'nam' does not exist");
    }

    @Test
    void queriesKeepTheirConditionsWhenOneBeforeWasPlannedInAnotherOrder() {
        createTables();

        session.planQuery(
                statement("SELECT a.id FROM fruits a, fruits b, fruits c WHERE a.id = c.id AND b.id = c.id"), true);
        PlannedQuery outer = session.planQuery(
                statement("SELECT b.id FROM fruits a LEFT JOIN fruits b ON a.id = b.id AND a.fruit_name = 'fig'"),
                true);

        assertThat(outer.script().compiled().json()).containsPattern("\"nonEquiCondition\" : \\{[^}]*\"CALL\"");
    }

    @Test
    void whatHoldsForOnePlanDoesNotHoldForTheNext() {
        execute("CREATE TABLE tides (port STRING, level INT, at_time TIMESTAMP(3), WATERMARK FOR at_time AS at_time)"
                + " WITH ('connector' = 'datagen')");
        for (String key : List.of("h", "h, port")) {
            execute(
                    "CREATE TABLE `by " + key + "` (h TIMESTAMP(3), port STRING, level INT, PRIMARY KEY (" + key
                            + ") NOT ENFORCED) WITH ('connector' = 'upsert-kafka', 'topic' = 'highest',"
                            + " 'properties.bootstrap.servers' = 'localhost:1', 'key.format' = 'json', 'value.format' = 'json')");
        }
        String highest = " SELECT window_start, port, MAX(level) FROM TABLE(TUMBLE(TABLE tides, DESCRIPTOR(at_time),"
                + " INTERVAL '1' HOUR)) GROUP BY port, window_start, window_end";
        List<SqlStatement> lacksAColumn = List.of(statement("INSERT INTO `by h`" + highest));

        session.planInserts(List.of(statement("INSERT INTO `by h, port`" + highest)));
        assertThatThrownBy(() -> session.planInserts(lacksAColumn)).hasMessageContaining("The key of table 'by h'");

        execute("SET 'table.exec.sink.require-on-conflict' = 'false'");
        session.planInserts(lacksAColumn);
        execute("RESET 'table.exec.sink.require-on-conflict'");
        assertThatThrownBy(() -> session.planInserts(lacksAColumn)).hasMessageContaining("The key of table 'by h'");
    }

    @Test
    void plansInsertsOneByOne() {
        createTables();
        SqlStatement insert =
                statement("INSERT INTO printed SELECT fruit_name, COUNT(*) FROM fruits GROUP BY fruit_name");

        PlannedScript first = session.planInserts(List.of(insert));
        assertThatThrownBy(() -> session.planInserts(List.of(statement("INSERT INTO printed SELECT 1 FROM fruits"))))
                .isInstanceOf(SqlError.class);

        assertThat(session.planInserts(List.of(insert))).isEqualTo(first);
        assertThat(first.inserts()).hasSize(1);
    }

    @Test
    void knowsWhatScriptsDefineUntilItIsDefinedAnew() {
        session.know(definitionsOf(
                Script.of("a.sql", "CREATE VIEW ripe AS SELECT id FROM trees; INSERT INTO nowhere SELECT 1;"),
                Script.of("b.sql", "CREATE TABLE trees (id BIGINT) WITH ('connector' = 'datagen');"),
                Script.of("c.sql", "CREATE TABLE trees (id BIGINT) WITH ('connector' = 'datagen');"),
                Script.of("d.sql", "CREATE VIEW wrong AS SELECT nothing FROM trees;")));

        assertThat(session.planQuery(statement("SELECT * FROM ripe"), true).columns())
                .extracting(PlannedTable.Column::name)
                .containsExactly("id");
        execute("CREATE TABLE trees (height INT) WITH ('connector' = 'datagen')");
        assertThat(session.planQuery(statement("SELECT * FROM trees"), true).columns())
                .extracting(PlannedTable.Column::name)
                .containsExactly("height");
        assertThat(execute("SHOW TABLES")).asString().contains("ripe", "trees").doesNotContain("wrong");
        assertThatThrownBy(() -> session.planQuery(statement("SELECT * FROM wrong"), true))
                .hasMessageStartingWith("d.sql:1:29: Column 'nothing' does not exist");
    }

    @Test
    void aViewMeansTheTableOfItsOwnFileWhereTheNameIsAmbiguous() {
        String file = "CREATE TABLE t (%1$s INT) WITH ('connector' = 'datagen'); CREATE VIEW v%1$s AS SELECT * FROM t";
        session.know(definitionsOf(Script.of("a.sql", file.formatted("a")), Script.of("b.sql", file.formatted("b"))));

        for (String column : List.of("a", "b", "a")) {
            assertThat(session.planQuery(statement("SELECT * FROM v" + column), true)
                            .columns())
                    .extracting(PlannedTable.Column::name)
                    .containsExactly(column);
        }
        for (String query : List.of("SELECT * FROM t", "SELECT * FROM va, vb")) {
            assertThatThrownBy(() -> session.planQuery(statement(query), true))
                    .hasMessageContainingAll("ambiguous", "a.sql:1:14", "b.sql:1:14");
        }
    }

    @Test
    void completesNamesAndKeywords() {
        createTables();

        assertThat(complete("SELECT * FROM fru")).contains("fruits");
        assertThat(complete("SELECT fruit_ FROM fruits", "SELECT fruit_".length()))
                .contains("fruit_name");
        assertThat(complete("SELECT f.fr FROM fruits AS f", "SELECT f.fr".length()))
                .containsExactly("f.fruit_name");
        assertThat(complete("DESCRIBE fru")).containsExactly("fruits");
        assertThat(complete("SELECT 1 FROM fruits gro")).contains("GROUP BY");
        assertThat(complete("SELECT UPPE")).contains("UPPER");
        assertThat(complete("SEL")).contains("SELECT");
        assertThat(complete("SELECT 'open")).doesNotContain("fruits");
    }

    private List<String> complete(String text) {
        return complete(text, text.length());
    }

    private List<String> complete(String text, int cursor) {
        return session.complete(text, cursor, SqlDialect.FLINK);
    }

    @Test
    void explainShowsTheTemporalFilterOfAMaintainedTable() {
        createTables();
        assertThat(execute("EXPLAIN CREATE TABLE due AS SELECT id FROM fruits WHERE id < UNIX_TIMESTAMP()"))
                .asString()
                .contains("TemporalFilter");
    }

    private static Definitions definitionsOf(Script... scripts) {
        Definitions all = new Definitions();
        List.of(scripts).forEach(script -> all.add(script, true));
        return all;
    }
}
