package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.planner.SqlSession;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code WITH RECURSIVE} gives a database's answers over changing tables, and ends even where a database would not. */
@Tag("slow")
class RecursionTest {
    private static DatabaseJudge judge;

    @BeforeAll
    static void start() throws Exception {
        judge = new DatabaseJudge(InputTables.ALL, EnumSet.allOf(Cut.class));
    }

    @AfterAll
    static void stop() throws Exception {
        judge.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WITH RECURSIVE r AS (SELECT n AS a, CAST(m / 10 AS INT) AS z FROM lines UNION SELECT r.a, CAST(l.m / 10 AS INT) FROM r JOIN lines l ON l.n = r.z) SELECT a, COUNT(*) FROM r GROUP BY a",
                "WITH RECURSIVE r(id, depth, path) AS (SELECT id, 0, 'x' FROM items WHERE n IS NULL OR n = 0 UNION ALL SELECT s.n, r.depth + 1, r.path || s.shelf FROM r JOIN stock s ON s.id = r.id AND s.n >= r.depth WHERE r.depth < 4) SELECT * FROM r"
            })
    void aSampleEqualsADatabase(String sql) {
        judge.assertEqual(sql, 1);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "WITH RECURSIVE r(id) AS (SELECT id FROM items WHERE b UNION SELECT a.n FROM accounts a JOIN r ON a.id = r.id) SELECT * FROM r",
                "WITH RECURSIVE c(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM c WHERE i < 20) SELECT i, (SELECT COUNT(*) FROM lines WHERE n = i) FROM c",
                "WITH RECURSIVE e AS (SELECT id, n FROM stock), r(id) AS (SELECT 0 UNION SELECT DISTINCT e.n FROM r LEFT JOIN e ON e.id = r.id) SELECT x.id, y.id FROM r x JOIN r y ON x.id < y.id",
                "WITH RECURSIVE r(id) AS (SELECT id FROM notes WHERE n = 1 UNION SELECT MOD(id + 1, 7) FROM r WHERE NOT EXISTS (SELECT 1 FROM items i WHERE i.id = r.id AND i.b)) SELECT g FROM accounts WHERE n IN (SELECT id FROM r)",
                "WITH RECURSIVE r(id, total) AS (SELECT id, CAST(0 AS DECIMAL(10, 2)) FROM items WHERE id < 2 UNION ALL SELECT i.id, r.total + i.p FROM items i JOIN r ON i.id = r.id + 1) SELECT * FROM r",
                "WITH RECURSIVE r(id) AS (SELECT MIN(id) FROM items UNION SELECT (SELECT MAX(n) FROM lines WHERE lines.n <= r.id + 1) FROM r), s(id, k) AS (SELECT id, 0 FROM r UNION ALL SELECT id, k + 1 FROM s WHERE k < id) SELECT * FROM s",
                "WITH RECURSIVE r(id, k) AS (SELECT id, 0 FROM items UNION ALL SELECT x.n, k + 1 FROM r, LATERAL (SELECT n FROM stock s WHERE s.id >= r.id ORDER BY m DESC, n LIMIT 1) x WHERE k < 3) SELECT * FROM r",
                "WITH RECURSIVE r(id, k) AS (SELECT id, 0 FROM items UNION ALL SELECT s.n, MAX(k) + 1 FROM r JOIN stock s ON s.id = r.id WHERE k < 3 GROUP BY s.n) SELECT * FROM r",
                "SELECT * FROM (WITH RECURSIVE r(id, ts) AS (SELECT id, ts FROM events WHERE n = 0 UNION SELECT a.n, r.ts FROM r, accounts a WHERE a.id = r.id) SELECT id FROM r WHERE id > 0) t",
                "WITH RECURSIVE r(id, path) AS (SELECT id, ARRAY[id] FROM items UNION SELECT s.n, ARRAY_APPEND(path, s.n) FROM r JOIN stock s ON s.id = r.id WHERE NOT ARRAY_CONTAINS(path, s.n) AND s.n IS NOT NULL) SELECT id, CAST(path AS STRING) FROM r"
            })
    void queriesEqualADatabase(String sql) {
        judge.assertEqual(sql, 3);
    }

    private static final InputTable EDGES = new InputTable(
            "edges",
            List.of(new Field("id", Field.INT, false), new Field("parent", Field.INT, true)),
            1,
            InputTable.Stream.UPSERT,
            -1);

    private static final String BELOW_ZERO =
            "WITH RECURSIVE below (id) AS (SELECT 0 %s SELECT e.id FROM edges e JOIN below b ON e.parent = b.id) SELECT * FROM below";

    private static MaintainedTable view(String union, String... settings) {
        SqlSession session = DatabaseJudge.newSession(List.of(EDGES));
        for (String setting : settings) {
            session.execute(MaintainedTable.statement("SET " + setting));
        }
        return new MaintainedTable(session, "reached", BELOW_ZERO.formatted(union), List.of(EDGES));
    }

    /** Pairs of a node and its new parent. */
    private static List<TableData> edges(int... pairs) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < pairs.length; i += 2) {
            changes.add(new Change(pairs[i], RowKind.UPDATE_AFTER, List.of(pairs[i], pairs[i + 1])));
        }
        return List.of(new TableData(EDGES, changes));
    }

    @Test
    void aCycleLeavesWhenItIsCutOffAndOtherRowsAreNotTouched() throws Exception {
        MaintainedTable view = view("UNION");
        List<Row> changes = view.run(edges(1, 0, 2, 1, 3, 0, 4, 3, 4, 0, 1, 2), Cut.ROW_BY_ROW, 0);

        assertThat(changes)
                .extracting(row -> row.getKind().shortString() + row.getField(0))
                .containsExactlyInAnyOrder("+I0", "+I1", "+I2", "+I3", "+I4", "-D1", "-D2");
    }

    @Test
    void aCycleUnderUnionAllEndsAtTheLimitUntilItIsCorrected() throws Exception {
        String limit = "'millrace.recursion.max-iterations' = '4'";
        MaintainedTable view = view("UNION ALL", limit);

        assertThat(view.fold(view.run(edges(1, 0, 0, 1), Cut.RESTORED, 0)))
                .containsExactly("[0]", "[0]", "[0]", "[1]", "[1]");
        assertThat(view.fold(view.run(edges(1, 0, 0, 1, 0, 9), Cut.ROW_BY_ROW, 0)))
                .containsExactly("[0]", "[1]");
        MaintainedTable failing = view("UNION ALL", limit, "'millrace.on-error' = 'fail'");
        assertThatThrownBy(() -> failing.run(edges(1, 0, 0, 1), Cut.AT_ONCE, 0))
                .hasMessageContaining("still adds rows after 4 iterations");
    }

    @Test
    void tooManyRowsStopThePipeline() {
        MaintainedTable view = view("UNION ALL", "'millrace.recursion.max-rows' = '50'");

        assertThatThrownBy(() -> view.run(edges(1, 0, 0, 1), Cut.AT_ONCE, 0)).hasMessageContaining("more than 50 rows");
    }
}
