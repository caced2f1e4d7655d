package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.conformance.oracle.Choices;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Millrace's optimizer refuses, shows and shares, and how its plans grow. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NativePlannerTest {
    private final SqlSession session = DatabaseJudge.newSession(InputTables.ALL);

    @Test
    void aViewInPostgresDialectIsLookedUp() {
        session.execute(PostgresView.statement("CREATE VIEW low AS SELECT id, n + 1 AS m FROM stamps WHERE n < 2"));
        String sql =
                "SELECT m FROM (SELECT id, PROCTIME() AS p FROM notes) o JOIN low FOR SYSTEM_TIME AS OF o.p ON low.id = o.id";
        assertThat(session.planQuery(MaintainedTable.statement(sql), true)
                        .script()
                        .compiled()
                        .json())
                .contains("stream-exec-lookup-join");
    }

    private Plan plan(String sql) {
        return PlanReader.read(session.planQuery(MaintainedTable.statement(sql), true)
                .script()
                .compiled()
                .json());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            OVER        | months           | SELECT COUNT(*) OVER (ORDER BY d RANGE INTERVAL '1' MONTH PRECEDING) FROM accounts
            LAG         | decimal places   | SELECT LAG(n, 1, 0.5) OVER (ORDER BY id) FROM items
            d)          | no watermark     | SELECT * FROM TUMBLE(TABLE accounts, DESCRIPTOR(d), INTERVAL '1' DAY)
            SYSTEM_TIME | primary key      | SELECT r.g FROM events e JOIN rates FOR SYSTEM_TIME AS OF e.ts r ON r.n = e.n
            GROUP BY    | refers to a column | SELECT (SELECT MAX(n) FROM notes o WHERE o.id = i.n) FROM items i GROUP BY (SELECT MIN(n) FROM notes o WHERE o.id = i.n)
            TABLESAMPLE | is not supported | SELECT id FROM items TABLESAMPLE BERNOULLI(10)
            JOIN        | only one of      | SELECT 1 FROM items i FULL JOIN notes o ON i.n + o.n IN (SELECT n FROM lines)
            """)
    void aRefusalHasItsPlaceAndAHint(String word, String reason, String sql) {
        assertThatThrownBy(() -> plan(sql))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(SqlError.class, error -> {
                    assertThat(sql.substring(error.position().column() - 1)).startsWith(word);
                    assertThat(error.hint()).isNotBlank();
                });
    }

    /** The place is the one after the caret, although an earlier one has the same words. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT COUNT(*) OVER (ORDER BY d), COUNT(*) ^OVER (ORDER BY d RANGE INTERVAL '1' MONTH PRECEDING) FROM accounts",
                "SELECT LAG(n, 1, 7.0) OVER (ORDER BY id), ^LAG(n, 1, 0.5) OVER (ORDER BY id) FROM items",
                "SELECT d FROM accounts UNION ALL SELECT d FROM TUMBLE(TABLE accounts, DESCRIPTOR(^d), INTERVAL '1' DAY)",
                "SELECT r.g, s.g FROM events e JOIN rates FOR SYSTEM_TIME AS OF e.ts r ON r.id = e.id JOIN rates FOR ^SYSTEM_TIME AS OF e.ts s ON s.n = e.n",
                "SELECT 1 FROM stock s JOIN items i ON s.id = i.id FULL ^JOIN notes o ON i.n + o.n IN (SELECT n FROM lines)",
                "WITH a AS (SELECT COUNT(n) AS c FROM items), b AS (SELECT ^COUNT(n, g) AS c FROM items) SELECT a.c + b.c FROM a, b",
                "SELECT MEDIAN(n), COUNT(*) FROM items WHERE n IN (SELECT ^COUNT(n, g) FROM notes)"
            })
    void aRefusalIsShownWhereItArises(String marked) {
        assertThatThrownBy(() -> plan(marked.replace("^", "")))
                .isInstanceOfSatisfying(
                        SqlError.class,
                        error -> assertThat(error.position().offset()).isEqualTo(marked.indexOf('^')));
    }

    @Test
    void aRefusalInAViewIsShownInItsDefinition() {
        String view =
                "CREATE VIEW neighbors AS SELECT id, LAG(n) OVER (ORDER BY id) AS a, LAG(n, 1, 0.5) OVER (ORDER BY id) AS b FROM items";
        session.execute(MaintainedTable.statement(view));
        assertThatThrownBy(() -> plan("SELECT LAG(a + b) OVER (ORDER BY id) FROM neighbors"))
                .isInstanceOfSatisfying(
                        SqlError.class,
                        error -> assertThat(error.position().offset()).isEqualTo(view.lastIndexOf("LAG")));
    }

    @Test
    void typesThatFlinkLacksHaveTheirNamesUntilTheFirstPass() {
        List<List<String>> types = new ArrayList<>();
        SqlSession observed = DatabaseJudge.newSession(InputTables.ALL);
        observed.observeStages((name, plan) -> types.add(plan.roots().get(0).operands().stream()
                .map(column -> column.type().copy(true).asSummaryString())
                .toList()));
        observed.planQuery(
                PostgresView.statement(
                        "WITH w AS (SELECT g::jsonb AS j, ARRAY[g::uuid] AS u FROM notes) SELECT * FROM w UNION ALL SELECT * FROM w"),
                true);
        assertThat(types.get(0)).containsExactly("pg_catalog.jsonb", "ARRAY<pg_catalog.uuid>");
        assertThat(types.get(1))
                .as("the stored forms")
                .containsExactly("VARCHAR(2147483646)", "ARRAY<VARCHAR(2147483644)>");
    }

    @Test
    void anOptionOfFlinksConverterCanBeSetAfterItsFirstUse() {
        SqlSession own = DatabaseJudge.newSession(InputTables.ALL);
        SqlStatement explain = MaintainedTable.statement("EXPLAIN SELECT a * 2 FROM (SELECT n + 1 AS a FROM notes)");
        String separate = own.execute(explain).toString();
        own.execute(MaintainedTable.statement(
                "SET '" + OptimizerConfigOptions.TABLE_OPTIMIZER_SQL2REL_PROJECT_MERGE_ENABLED.key() + "' = 'true'"));
        assertThat(separate).contains("a#");
        assertThat(own.execute(explain).toString()).doesNotContain("a#");
    }

    @Test
    void explainShowsTheStagesThatChangeThePlan() {
        SqlResult result = session.execute(MaintainedTable.statement(
                "EXPLAIN SELECT id FROM items i WHERE EXISTS (SELECT 1 FROM notes o WHERE o.n = i.n)"));
        assertThat(result.toString())
                .containsSubsequence(
                        "== as written ==",
                        "DependentJoin SEMI",
                        "== decorrelate ==",
                        " Join SEMI",
                        "== operators ==",
                        "Join(")
                .doesNotContain("== order joins ==");
    }

    @Test
    void aStoredPlanOfTheFirstFormatStillRuns() throws Exception {
        String sql =
                "SELECT COUNT(*) AS c, MAX(id) AS m FROM items i WHERE n < (SELECT MAX(n) FROM notes o WHERE o.id <> i.id)";
        PlannedScript stored =
                new ObjectMapper().readValue(new File("src/test/resources/plans/stored.json"), PlannedScript.class);
        assertThat(PlanReader.read(stored.compiled().json()).isFinal()).isTrue();
        MaintainedTable view = new MaintainedTable(stored, InputTables.ALL);
        DataMaker maker = new DataMaker(Choices.ofSeed(1));
        List<TableData> data =
                InputTables.ALL.stream().map(table -> maker.data(table, 25)).toList();
        try (Database database = new Database(InputTables.ALL)) {
            for (TableData table : data) {
                database.load(table);
            }
            assertThat(view.fold(view.run(data, NativeQuery.Cut.RESTORED, 1))).isEqualTo(database.query(sql));
        }
    }

    @Test
    void theTermsOfARecursionMayRepeatAColumnName() {
        String sql =
                "WITH few AS (SELECT * FROM items) SELECT * FROM (WITH RECURSIVE r (id, root) AS (SELECT id, id FROM few UNION SELECT i.id, r.id FROM few i JOIN r ON i.n = r.id) SELECT * FROM r)";
        session.execute(MaintainedTable.statement("CREATE VIEW pairs AS " + sql));
        assertThat(Explain.text(plan(sql))).contains("Recursion");
        assertThat(Explain.text(plan("SELECT * FROM pairs"))).contains("Recursion");
    }

    @Test
    void aFilterStaysAboveSessions() {
        Plan plan = plan(
                "SELECT id, COUNT(*) FROM SESSION(TABLE events PARTITION BY id, DESCRIPTOR(ts), INTERVAL '5' SECOND) WHERE n = 1 GROUP BY id, window_start, window_end");
        assertThat(Explain.text(plan)).containsSubsequence("where=[n = 1]", "WindowTableFunction");
    }

    @Test
    void randomValuesAreNeitherRepeatedNorShared() {
        assertThat(Explain.text(plan("SELECT r, r + 1 FROM (SELECT RAND() AS r FROM notes) WHERE r < 0.5")))
                .containsOnlyOnce("RAND");
        assertThat(Explain.text(plan("SELECT RAND() FROM notes UNION ALL SELECT RAND() FROM notes")))
                .containsSubsequence("RAND", "RAND");
    }

    @Test
    void insertsIntoOneTableShareTheirSinkAndTheirSource() {
        session.execute(MaintainedTable.statement("CREATE TABLE log (n INT) WITH ('connector' = 'served')"));
        Plan plan = PlanReader.read(session.planInserts(Script.of(
                                "test",
                                "INSERT INTO log SELECT n FROM notes; INSERT INTO log SELECT id FROM notes WHERE b")
                        .statements())
                .compiled()
                .json());
        assertThat(Explain.text(plan)).containsOnlyOnce("Sink(").containsOnlyOnce("TableSourceScan(");
    }

    @Test
    void plansGrowLinearlyWithSubqueriesSideBySide() {
        assertLinear(count -> IntStream.range(0, count)
                .mapToObj(i -> "(SELECT COUNT(*) FROM notes o WHERE o.n + " + i + " < i.n)")
                .collect(Collectors.joining(", ", "SELECT ", " FROM items i")));
    }

    @Test
    void plansGrowLinearlyWithNesting() {
        assertLinear(depth -> {
            String sql = "0";
            for (int i = depth; i > 0; i--) {
                sql = "(SELECT MAX(t%1$d.n) FROM notes t%1$d WHERE t%1$d.id < t%2$d.n AND t%1$d.n > %3$s)"
                        .formatted(i, i - 1, sql);
            }
            return "SELECT " + sql + " FROM notes t0";
        });
    }

    private void assertLinear(IntFunction<String> query) {
        List<Integer> sizes = Stream.of(3, 6, 9)
                .map(size -> plan(query.apply(size)).nodes().size())
                .toList();
        assertThat(sizes.get(2) - sizes.get(1)).isEqualTo(sizes.get(1) - sizes.get(0));
    }
}
