package io.millrace.conformance.database;

import io.millrace.conformance.database.NativeQuery.Cut;
import java.util.EnumSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Valid queries on which Flink's planner fails, or for which it makes a wrong plan, give a database's answers. */
@Tag("slow")
@Tag("extended")
class RefusedByFlinkTest {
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
                "SELECT *, COUNT(*) OVER (ORDER BY c) AS n FROM (SELECT MAX(ts) AS c FROM events WHERE ts IS NULL) AS t",
                "WITH t AS (SELECT id, ts FROM (SELECT id, ts, ROW_NUMBER() OVER (ORDER BY ts DESC, id) AS r FROM events) x WHERE r = 1) SELECT a.id, b.id FROM t a LEFT JOIN t b ON a.ts = b.ts AND b.id > 0",
                "SELECT DISTINCT t.c FROM (SELECT id FROM items WHERE n = 7) e, (SELECT n, COUNT(b) c FROM notes GROUP BY n) t",
                "SELECT t10.c7 AS c9, t5.c5 AS c10, t10.c7 AS c11 FROM (SELECT t4.c1 AS c3, t1.id AS c4, t2.n AS c5 FROM accounts AS t1 RIGHT JOIN stock AS t2 ON t1.id = t2.id CROSS JOIN LATERAL (SELECT t3.n AS c1, t3.m AS c2 FROM lines AS t3 WHERE t3.m = t2.m ORDER BY t3.m DESC, t3.n, t3.m LIMIT 3) AS t4 ORDER BY c4 ASC, c3, c5 LIMIT 4) AS t5 LEFT JOIN (SELECT CAST(CAST(t6.p - t6.n AS DECIMAL(10, 2)) + t6.n AS DECIMAL(10, 2)) AS c6, (t6.id - t6.n) AS c7, (t6.p > (SELECT COUNT(*) FROM rates AS t8 WHERE t8.g = t6.g)) AS c8 FROM items AS t6 WHERE (t6.n BETWEEN 1 AND 1 AND (t6.b <= t6.b OR t6.n = 3)) EXCEPT SELECT t9.p, t9.n, t9.b FROM items AS t9) AS t10 ON t5.c4 = t10.c7 WHERE (('a' LIKE 'a%' OR t5.c4 <> 0) AND t5.c3 <> COALESCE(t10.c7, t5.c4))",
                "SELECT ts, COUNT(*) OVER (ORDER BY ts) AS n FROM rates",
                "SELECT t1.d AS c1, (t2.n IN (SELECT t3.id FROM events AS t3 WHERE t3.x = t1.x AND (SELECT SUM(t5.m) FROM stock AS t5 WHERE t5.id > t3.id) > 1)) AS c2 FROM accounts AS t1 LEFT JOIN notes AS t2 ON t1.g = t2.g AND t1.d IS DISTINCT FROM t1.d",
                "SELECT t10.c10 AS c13, COUNT(*) AS c14, SUM(t10.c8) AS c15, COUNT(t12.c12) AS c16 FROM (SELECT t9.c5 AS c7, SUM(DISTINCT t9.c6) AS c8, MAX(t7.c2) AS c9, PERCENTILE_DISC(0.25) WITHIN GROUP (ORDER BY t9.c5) AS c10 FROM (SELECT *, SUM(c3) OVER (PARTITION BY c2 ORDER BY c2) AS c4 FROM (SELECT c1, c2, c3 FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY c1 ORDER BY c2 ASC, c1) AS c3 FROM (SELECT t1.shelf AS c1, t1.shelf AS c2 FROM stock AS t1 EXCEPT SELECT t3.g, t3.g FROM rates AS t2 FULL JOIN lines AS t3 ON t2.g = t3.g) AS t4) AS t5 WHERE c3 = 1) AS t6) AS t7 CROSS JOIN LATERAL (SELECT t8.m AS c5, t8.m AS c6 FROM stock AS t8 WHERE t8.m = t7.c3 ORDER BY t8.shelf, t8.m, t8.m LIMIT 1 OFFSET 1) AS t9 GROUP BY GROUPING SETS ((t9.c5), ()) HAVING AVG(CAST(t9.c6 AS DOUBLE)) = CAST(-0.25 AS DOUBLE)) AS t10 LEFT JOIN LATERAL (SELECT COUNT(*) AS c11, COALESCE(MIN(t11.g), 'a') AS c12 FROM items AS t11 WHERE t11.id = CASE WHEN t11.id NOT IN (2, 2) THEN t11.n ELSE t11.id END) AS t12 ON TRUE WHERE EXISTS (SELECT 1 FROM items AS t13) GROUP BY t10.c10",
                "SELECT c14 FROM (SELECT *, MAX(c9) OVER (ORDER BY c10) AS c14 FROM (SELECT c9, c10, c11, c12 FROM (SELECT *, ROW_NUMBER() OVER (ORDER BY c11 DESC NULLS LAST, c9, c10, c12) AS c13 FROM (SELECT *, MAX(c11) OVER (PARTITION BY c10 ORDER BY c9) AS c12 FROM (SELECT *, MAX(c9) OVER (PARTITION BY c9 ORDER BY c10) AS c11 FROM (SELECT g AS c9, SUM(n) AS c10 FROM events GROUP BY g) AS t13) AS t14) AS t15) AS t16 WHERE c13 = 2) AS t17) AS t18 JOIN notes ON notes.g = t18.c9",
                "SELECT * FROM (WITH RECURSIVE r(id) AS (SELECT 0 UNION SELECT n FROM items JOIN r ON r.id = items.id) SELECT * FROM r) t WHERE NULLIF(SUBSTRING('', 1, 1), 'b') LIKE 'a%'",
                "SELECT x.id, y.id FROM (SELECT * FROM items WHERE b) x JOIN (SELECT * FROM items WHERE b) y ON x.n = y.id",
                "SELECT id FROM items WHERE b UNION ALL SELECT n FROM items WHERE b AND n > 1",
                "SELECT r.id, a.id FROM rates r JOIN accounts a ON r.ts = a.d",
                "SELECT e.id, r.id FROM events e LEFT JOIN rates r ON e.ts BETWEEN r.ts AND r.ts + INTERVAL '5' SECOND AND e.id = r.id",
                "SELECT e.id, r.id FROM events e FULL JOIN rates r ON e.ts = r.ts",
                "SELECT e.id, f.id FROM events e LEFT JOIN (SELECT id, ts - INTERVAL '1' MINUTE AS d FROM events) f ON e.ts = f.d",
                "SELECT t2.ts AS c1 FROM accounts AS t1 JOIN rates AS t2 ON t1.n = t2.n EXCEPT ALL SELECT t5.ts FROM stock AS t3 LEFT JOIN rates AS t5 ON t3.shelf = t5.g",
                "SELECT ts FROM events UNION ALL SELECT r.ts FROM rates r JOIN items i ON i.id = r.id",
                "SELECT (SELECT COUNT(*) FROM rates AS t2 WHERE t2.ts IS NOT NULL AND t2.n NOT IN (SELECT t3.n FROM lines AS t3 WHERE t3.n IS NOT DISTINCT FROM t1.n)) AS c1, t1.n AS c2, t1.p AS c3 FROM lines AS t1 UNION ALL SELECT t4.m, t4.n, t4.p FROM lines AS t4 WHERE t4.m > 1 OR t4.p NOT IN (SELECT t5.p FROM items AS t5)",
                "SELECT COUNT(t5.c2) AS c4, MEDIAN(t5.c3) AS c5, COUNT(t5.c2) AS c6 FROM (SELECT t1.d AS c1, t1.x AS c2, MAX(t1.n) AS c3 FROM accounts AS t1 FULL JOIN lines AS t2 ON t1.g = t2.g WHERE (SELECT COUNT(*) + 1 FROM accounts AS t4 HAVING COUNT(*) < 2) = 2 GROUP BY t1.d, t1.x) AS t5",
                "SELECT DISTINCT COALESCE(CASE WHEN t1.p BETWEEN 2.25 AND 1.15 THEN t2.g ELSE t1.g END, t2.g) AS c1 FROM lines AS t1 LEFT JOIN rates AS t2 ON t1.g = t2.g AND t2.id IS DISTINCT FROM t2.id WHERE t2.ts IS NULL",
                "SELECT *, (COUNT(DISTINCT c7) OVER (ORDER BY c7 DESC NULLS LAST, c6 ROWS BETWEEN UNBOUNDED PRECEDING AND 3 PRECEDING) IS NULL) AS c8, MEDIAN(c7) OVER (PARTITION BY c7 ) AS c9, MEDIAN(c7) OVER (ORDER BY c7 RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING) AS c10 FROM (SELECT ((t7.c1 * 2) * 2) AS c6, CAST(CAST(t7.c4 + t9.c5 AS BIGINT) + t7.c1 AS BIGINT) AS c7 FROM (SELECT *, LAG(c2) OVER (PARTITION BY c2 ORDER BY c3 DESC, c1, c2) AS c4 FROM (SELECT t1.id AS c1, COUNT(*) AS c2, (SELECT COUNT(*) FROM events AS t5 WHERE t5.n = t1.id) AS c3 FROM rates AS t1 RIGHT JOIN rates AS t2 ON t1.g = t2.g RIGHT JOIN notes AS t3 ON t1.id = t3.n WHERE EXISTS (SELECT 1 FROM events AS t4 WHERE t4.g = t3.g AND t4.id BETWEEN 3 AND 1) GROUP BY ROLLUP (t1.id)) AS t6) AS t7 JOIN (SELECT CASE WHEN t8.ts IS NULL THEN (t8.n * 2) END AS c5 FROM rates AS t8 WHERE t8.n IS NULL) AS t9 ON t7.c1 = t9.c5 ORDER BY c7 DESC NULLS LAST, c6 LIMIT 5) AS t10"
            })
    void queriesEqualADatabase(String sql) {
        judge.assertEqual(sql, 2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT id, COUNT(*) OVER (%s) FROM rates | ORDER BY ts | ORDER BY ts DESC",
                "SELECT id, ts, COUNT(*) OVER (%s) FROM rates | ORDER BY ts | ORDER BY id",
                "SELECT id, COUNT(*) OVER (ORDER BY n NULLS %s) FROM items | FIRST | LAST",
                "SELECT id, LAG(n, %s) OVER (ORDER BY id) FROM items | 1 | 2",
                "SELECT id, LAG(n%s OVER (ORDER BY id) FROM items | ) | [[) IGNORE NULLS:: IGNORE NULLS)]]",
                "SELECT x, LAG(x, %s) OVER (ORDER BY x) FROM (VALUES (1), (2), (3)) t(x) | 1 | 2",
                "SELECT id, SUM(n) OVER (ORDER BY id ROWS %s PRECEDING) FROM items | 1 | 2",
                "SELECT %s FROM (SELECT LAG(n, 1) OVER w AS a, LAG(n, 2) OVER w AS b FROM items WINDOW w AS (ORDER BY id)) t | a | b",
                "(SELECT id, n FROM items ORDER BY n NULLS %s, id LIMIT 2) | FIRST | LAST"
            })
    void partsThatDifferInOneDetailAreNotMerged(String part, String one, String other) {
        judge.assertEqual(part.formatted(one) + " UNION ALL " + part.formatted(other), 2);
    }
}
