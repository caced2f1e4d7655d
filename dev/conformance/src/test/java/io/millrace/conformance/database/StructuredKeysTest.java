package io.millrace.conformance.database;

import io.millrace.conformance.database.NativeQuery.Cut;
import java.util.EnumSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Arrays, maps and rows are compared by value wherever they are keys, whichever operator has made them. */
@Tag("slow")
class StructuredKeysTest {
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
                "SELECT k['a'], k['b'], COUNT(*) FROM (SELECT CASE WHEN id > 2 THEN [[MAP['a', n, 'b', 1]::MAP{'a': n, 'b': 1}]] ELSE [[MAP['b', 1, 'a', n] ::MAP{'a': n, 'b': 1}]] END AS k FROM stock) GROUP BY k",
                "SELECT CAST(k AS STRING) FROM (SELECT ARRAY_AGG(g ORDER BY g) AS k FROM items GROUP BY id INTERSECT SELECT ARRAY[g] FROM lines)"
            })
    void aSampleEqualsADatabase(String sql) {
        judge.assertEqual(sql, 1);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT CAST(k AS STRING), COUNT(*) FROM (SELECT ARRAY[n, MOD(id, 2)] AS k FROM stock) GROUP BY k",
                "SELECT COUNT(DISTINCT k) FROM (SELECT ARRAY_AGG(g ORDER BY g) AS k FROM items GROUP BY id UNION ALL SELECT ARRAY[g] FROM lines)",
                "SELECT id, COUNT(*) OVER (PARTITION BY ARRAY[g]) FROM notes",
                "SELECT COUNT(*) FROM (SELECT ROW(n, ARRAY[g]) AS k FROM lines) GROUP BY k",
                "SELECT a.id, l.n FROM (SELECT id, ARRAY_AGG(g ORDER BY g) AS k FROM items GROUP BY id) a JOIN (SELECT n, ARRAY[g] AS k FROM lines WHERE g IS NOT NULL) l ON a.k = l.k"
            })
    void queriesEqualADatabase(String sql) {
        judge.assertEqual(sql, 3);
    }
}
