package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.conformance.oracle.Choices;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedScript;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries that earlier planners got wrong are right. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanCorrectionsTest {
    private SqlSession session;
    private DatabaseJudge judge;

    @BeforeAll
    void start() throws Exception {
        judge = new DatabaseJudge(InputTables.ALL, EnumSet.of(NativeQuery.Cut.RANDOM));
        session = DatabaseJudge.newSession(InputTables.ALL);
    }

    @AfterAll
    void stop() throws Exception {
        if (judge != null) {
            judge.close();
        }
    }

    private PlannedScript plan(String sql) {
        return session.planQuery(MaintainedTable.statement(Dialects.flink(sql)), true)
                .script();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT id, (SELECT SUM(m) FROM lines l WHERE l.n = a.id GROUP BY a.id) FROM accounts a
            SELECT a.id, t.r FROM accounts a, LATERAL (SELECT RANK() OVER (ORDER BY m) AS r FROM lines l WHERE l.n = a.id) t
            SELECT a.id, t.* FROM accounts a, LATERAL (SELECT g, COUNT(*), GROUPING(g) FROM lines l WHERE l.n = a.id GROUP BY \
                       [[ROLLUP (g)::g UNION ALL SELECT NULL, COUNT(*), 1 FROM lines l WHERE l.n = a.id]]) t
            SELECT a.id, t.* FROM accounts a, LATERAL (SELECT i.id, l.m FROM items i LEFT JOIN (SELECT * FROM lines WHERE n = a.id) l ON l.g = i.g) t
            SELECT id, (SELECT MAX(m) FROM lines l WHERE l.n = a.id) FROM accounts a
            SELECT id, (SELECT COALESCE(SUM(m), 0) FROM lines l WHERE l.n > a.n) FROM accounts a
            SELECT id, (SELECT m FROM lines l WHERE l.g = a.g ORDER BY m LIMIT 1) FROM accounts a
            SELECT i.id, l.g FROM items i LEFT JOIN lines l ON l.n = (SELECT MAX(id) FROM notes WHERE g = i.g)
            SELECT id, (SELECT [[CARDINALITY(COLLECT(n))::COUNT(DISTINCT n)]] FROM lines l WHERE l.g = a.g) FROM accounts a
            SELECT id, (SELECT SUM(m + COALESCE(a.n, 0)) FROM lines l WHERE l.n = a.id) FROM accounts a
            SELECT id, (SELECT SUM(m + COALESCE(a.k, 0)) FROM lines l WHERE l.n = a.id) FROM (SELECT id, NULLIF(n, 1) AS k FROM accounts) a
            SELECT id, (SELECT SUM(m + a.id) FROM lines l WHERE l.n = a.id) FROM accounts a
            SELECT a.id, t.c, (SELECT MAX(m) FROM lines WHERE n = a.id) FROM accounts a JOIN \
                       (SELECT d.g, COUNT(i.id) AS c FROM (SELECT DISTINCT g FROM accounts) d LEFT JOIN items i ON i.g = d.g GROUP BY d.g) t ON t.g = a.g
            SELECT g, COUNT(*), SUM(12 / [[n::NULLIF(n, 0)]]) FILTER (WHERE n <> 0) FROM items GROUP BY g
            SELECT g, COUNT(*), COUNT(DISTINCT ARRAY[12 / [[(id - 1)::NULLIF(id - 1, 0)]] ]) FILTER (WHERE id <> 1) FROM items GROUP BY g
            SELECT g, SUM(n * id) FILTER (WHERE n > 0), SUM(CAST(n AS BIGINT)) FILTER (WHERE n > 1) FROM items GROUP BY g
            SELECT id, TRY_CAST(n * 100 AS TINYINT) FROM items WHERE n = 2
            SELECT id, TRY_CAST(n * 100 AS TINYINT), UPPER('a'), 1.5 * 3, DATE '2024-02-28' < DATE '2024-03-01' FROM items WHERE n = 1
            SELECT g, COUNT(*) FROM items WHERE id < 0 GROUP BY ROLLUP (g) HAVING g IS NULL
            SELECT g, b, COUNT(*) FROM items WHERE id < 0 GROUP BY CUBE (g, b) HAVING GROUPING(b) = 1
            SELECT g, COUNT(*) FROM items GROUP BY ROLLUP (g) HAVING g IS NOT NULL
            SELECT l.*, s.m FROM lines l LEFT JOIN items i ON l.n = i.id LEFT JOIN stock s ON l.n = s.id AND s.n > i.id
            SELECT MAX(m) FROM (SELECT CAST(MAX(n) AS VARCHAR) AS m FROM events GROUP BY id)
            SELECT g, MAX(c), MIN(m) FROM (SELECT g, COUNT(*) AS c, MIN(n) AS m FROM events GROUP BY id, g) GROUP BY g
            SELECT id, MIN(n) AS m FROM events GROUP BY id ORDER BY m NULLS FIRST, id LIMIT 2
            SELECT id, COUNT(*) AS c, MAX(n) AS m FROM events GROUP BY id ORDER BY c DESC, m DESC NULLS LAST, id LIMIT 2
            SELECT SUM(m), COUNT(*) FROM (SELECT m FROM lines ORDER BY m OFFSET 2 ROWS) x
            SELECT id, (SELECT COUNT(*) FROM (SELECT g FROM notes l WHERE l.n = a.id ORDER BY g OFFSET 1) x) FROM accounts a
            WITH x AS (SELECT n FROM notes ORDER BY n DESC OFFSET 3) SELECT DISTINCT n FROM x
            """)
    void aQueryIsRight(String sql) {
        judge.assertEqual(sql, 3);
    }

    @ParameterizedTest
    @CsvSource({"doc", "ratio"})
    void aCorrectedGroupKeepsTheKeyOfItsView(String column) {
        PlannedScript script = postgresView("SELECT k, " + column + ", count(*) FROM t GROUP BY 1, 2");

        assertThat(script.sinks().get(0).primaryKey()).containsExactlyInAnyOrder("k", column);
    }

    private static PlannedScript postgresView(String sql) {
        return new PostgresView(PostgresView.session(PostgresTables.WITH_TYPED, "UTC"), sql, PostgresTables.WITH_TYPED)
                .script;
    }

    @Test
    void aLookupRetractsWhatItHasFound() {
        Names names = new Names();
        for (InputTable table : List.of(InputTables.ITEMS, InputTables.LINES, InputTables.NOTES)) {
            Query rows = names.aliased(table);
            String sql = "SELECT * FROM "
                    + LookupMaker.of(rows, "n", Choices.replay(new int[] {0, 99}), names)
                            .sql();

            judge.assertEqual(sql, 3);
        }
    }

    @Test
    void theKeyOfChangingRowsReachesALookup() {
        PlannedScript script = plan("SELECT s.n, COUNT(*) FROM (SELECT *, PROCTIME() AS t FROM items) i"
                + " JOIN stamps FOR SYSTEM_TIME AS OF i.t AS s ON s.id = i.n GROUP BY s.n");

        assertThat(PlanReader.read(script.compiled().json()).nodes())
                .filteredOn(LookupJoin.class::isInstance)
                .map(LookupJoin.class::cast)
                .singleElement()
                .satisfies(join -> {
                    assertThat(join.inputUpsertKey()).containsExactly(0);
                    assertThat(join.joinCondition()).isNull();
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT a.id%s FROM accounts a              | , (SELECT COALESCE(SUM(m), 0) FROM lines l WHERE l.n > a.n + %d)
            SELECT a.id FROM accounts a WHERE TRUE %s  | AND a.n IN (SELECT COUNT(*) FROM lines l WHERE l.n > a.id + %d)
            SELECT * FROM accounts a%s                 | , LATERAL (SELECT m FROM lines l WHERE l.n > a.n + %d ORDER BY m LIMIT 1)
            """)
    void aPlanGrowsLinearlyWithItsSubqueries(String query, String subquery) {
        String sql = query.formatted(
                IntStream.rangeClosed(1, 20).mapToObj(subquery::formatted).collect(Collectors.joining()));
        // Shared nodes are read on exponentially many paths, so nothing may follow each of them.
        Plan plan = assertTimeoutPreemptively(
                Duration.ofSeconds(60),
                () -> new MaintainedTable(session, "v", sql, InputTables.ALL)
                        .version()
                        .plan());
        assertThat(plan.nodes()).hasSizeBetween(20, 20 * 20);
    }

    @Test
    void subqueriesThatEarlierPlannersRefusedAreRight() {
        judge.assertEqual("SELECT i.id FROM items i LEFT JOIN lines l ON l.n IN (SELECT n FROM notes)", 3);
        judge.assertEqual(
                "SELECT (SELECT COUNT(*) FROM lines l WHERE l.n > t.r) FROM (SELECT [[RAND_INTEGER(1)::0]] AS r FROM notes) t",
                3);
    }

    @Test
    void anOrderThatPostgresKeepsIsNotIgnored() {
        SqlSession postgres = PostgresView.session(PostgresTables.TABLES, "UTC");
        postgres.execute(PostgresView.statement("CREATE VIEW sorted AS SELECT * FROM t ORDER BY id DESC"));

        assertThat("""
                SELECT id FROM sorted LIMIT 2
                SELECT id FROM (SELECT * FROM (SELECT id FROM t ORDER BY id DESC) a) b OFFSET 2
                WITH a AS (SELECT * FROM sorted WHERE n > 1) SELECT string_agg(name, ',') FROM a
                SELECT sum(n) OVER w FROM sorted WINDOW w AS (ROWS UNBOUNDED PRECEDING)
                SELECT ARRAY(SELECT id FROM sorted)
                (SELECT id FROM sorted) UNION ALL (SELECT id FROM u) LIMIT 1
                SELECT id, (SELECT unnest(tags) LIMIT 1) FROM t
                SELECT id, (SELECT x FROM (SELECT x FROM unnest(tags) x) a LIMIT 1) FROM t
                """.lines())
                .allSatisfy(sql -> assertThatThrownBy(() -> new PostgresView(postgres, sql, PostgresTables.TABLES))
                        .hasMessageContaining("Relying on the order of a subquery"));
    }
}
