package io.millrace.conformance.database;

import io.millrace.conformance.database.NativeQuery.Cut;
import java.util.EnumSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lateral and correlated subqueries of any form give a database's answers over changing tables. */
@Tag("slow")
class SubqueriesTest {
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
                "SELECT a.id, t.k FROM accounts a, LATERAL (SELECT COUNT(*) AS k FROM lines l WHERE l.n = a.id + 2) t",
                "SELECT (SELECT COUNT(*) FROM lines l WHERE l.n = a.n) AS k, MAX(a.id) FROM accounts a GROUP BY (SELECT COUNT(*) FROM lines l WHERE l.n = a.n)",
                "SELECT i.id, l.m, l.g FROM items i LEFT JOIN LATERAL (SELECT m, g FROM lines WHERE lines.n > i.n ORDER BY m, g DESC NULLS FIRST LIMIT 2 OFFSET 1) l ON TRUE",
                "SELECT id FROM accounts a WHERE n IN (SELECT n FROM stock s WHERE s.id <> a.id ORDER BY m, n LIMIT 3)",
                "SELECT t1.g, t1.b FROM notes AS t1 WHERE t1.b IS NOT NULL OR t1.b NOT IN (SELECT t2.b FROM items AS t2 WHERE t2.g > t1.g)"
            })
    void aSampleEqualsADatabase(String sql) {
        judge.assertEqual(sql, 1);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT t1.id FROM items t1 WHERE EXISTS (SELECT 1 FROM notes t2 WHERE t2.g = t1.g AND t1.n > (SELECT COUNT(*) FROM stock WHERE n > 2))",
                "SELECT t1.id FROM items t1 WHERE t1.id NOT IN (SELECT t2.id FROM notes t2 WHERE t1.n > (SELECT MIN(n) FROM stock))",
                "SELECT t1.id, (SELECT COUNT(*) FROM lines t2 WHERE t2.m = t1.m AND t1.n > (SELECT MIN(n) FROM items)) FROM stock t1",
                "SELECT t1.id, (SELECT COUNT(*) FROM lines t2 WHERE t2.m = t1.m AND t1.m IN (SELECT m FROM stock)) FROM stock t1",
                "SELECT a.id, t.k FROM accounts a LEFT JOIN LATERAL (SELECT COUNT(*) AS k FROM lines l WHERE l.m = a.id) t ON TRUE",
                "SELECT (SELECT COUNT(*) FROM rates r WHERE r.n IS NOT DISTINCT FROM t.k), e.ts FROM (SELECT CASE WHEN b THEN n END AS k, g FROM notes) t FULL JOIN events e ON t.g = e.g",
                "SELECT id, n FROM notes t WHERE (SELECT COUNT(*) FROM items i WHERE i.n = t.id AND t.n <= ALL (SELECT id FROM events)) > 0",
                "SELECT a.id, t.k FROM accounts a LEFT JOIN LATERAL (SELECT COUNT(*) AS k FROM lines l WHERE l.m = a.id) t ON t.k = 0",
                "SELECT a.id, t.k, t.s FROM accounts a LEFT JOIN LATERAL (SELECT COUNT(*) AS k, MAX(n) AS s FROM lines l WHERE l.m = a.id) t ON TRUE",
                "SELECT a.id, t.s FROM accounts a, LATERAL (SELECT MAX(n) AS s FROM lines l WHERE l.m = a.id) t",
                "SELECT id, (SELECT COUNT(*) + 1 FROM lines l WHERE l.m = a.id), (SELECT COALESCE(MAX(n), -1) FROM lines l WHERE l.m = a.id) FROM accounts a",
                "SELECT id, (SELECT COUNT(*) FROM lines l WHERE l.m = a.id HAVING COUNT(*) < 2) FROM accounts a",
                "SELECT id, (SELECT REGR_COUNT(m, n) FROM lines l WHERE l.m = a.id) FROM accounts a",
                "SELECT id FROM accounts a WHERE 0 IN (SELECT COUNT(*) FROM lines l WHERE l.m = a.id)",
                "SELECT id FROM accounts a WHERE n NOT IN (SELECT MAX(n) FROM lines l WHERE l.m = a.id)",
                "SELECT id FROM accounts a WHERE EXISTS (SELECT 1 FROM lines l WHERE l.m = a.id HAVING COUNT(*) = 0)",
                "SELECT id FROM accounts a WHERE (SELECT COUNT(*) + 1 FROM lines l WHERE l.m = a.id) > 0",
                "SELECT id FROM accounts a WHERE (SELECT COUNT(*) FROM lines l WHERE l.m = a.id HAVING COUNT(*) < 2) > 0",
                "SELECT g, [[EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n)::EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n)]] AS k, COUNT(*) FROM accounts a GROUP BY g, [[EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n)::k]] HAVING COUNT(*) > (SELECT COUNT(*) FROM notes WHERE notes.g = a.g AND n = 9) ORDER BY MAX(a.id) LIMIT 3",
                "SELECT (SELECT MAX(m) FROM lines l WHERE l.n = a.n) + 1 AS k, g, COUNT(*) FROM accounts a GROUP BY ROLLUP ([[(SELECT MAX(m) FROM lines l WHERE l.n = a.n) + 1::k]], g)",
                "SELECT COUNT(*) FROM accounts a GROUP BY (SELECT MAX(m) FROM lines l WHERE l.n = a.n)",
                "SELECT (SELECT COUNT(*) FROM lines) AS k, COUNT(*) FROM accounts a GROUP BY (SELECT COUNT(*) FROM lines)",
                "SELECT n IN (SELECT n FROM lines) AS k, COUNT(*) FROM accounts a GROUP BY [[n IN (SELECT n FROM lines)::k]]",
                "SELECT g, SUM((SELECT COUNT(*) FROM lines l WHERE l.n = a.n)) FROM accounts a GROUP BY g",
                "SELECT SUM((SELECT COUNT(*) FROM lines l WHERE l.n = a.n)) FROM accounts a",
                "SELECT g, COUNT(*) FILTER (WHERE EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n)), SUM(CASE WHEN n IN (SELECT n FROM lines) THEN 1 ELSE 0 END) FROM accounts a GROUP BY g",
                "SELECT t1.id, (SELECT COUNT(*) FROM items t2 WHERE t2.id = 9 OR t2.n IN (SELECT n FROM lines WHERE lines.g = t1.g)) FROM items t1",
                "SELECT t1.id, (SELECT COUNT(*) FROM items t2 WHERE t2.id NOT IN (SELECT id FROM notes WHERE notes.g = t1.g)) FROM items t1",
                "SELECT t1.id FROM items t1 WHERE EXISTS (SELECT 1 FROM items t2 WHERE t2.id = 9 OR t2.id IN (SELECT id FROM notes WHERE notes.g = t1.g))",
                "SELECT id, [[(n, g) IN (SELECT n, g FROM lines)::(EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n AND l.g = a.g) OR (EXISTS (SELECT 1 FROM lines l WHERE (l.n = a.n) IS NOT FALSE AND (l.g = a.g) IS NOT FALSE) AND NULL))]] FROM accounts a",
                "SELECT id FROM accounts a WHERE [[(n, g) NOT IN (SELECT n, g FROM lines)::NOT (EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n AND l.g = a.g) OR (EXISTS (SELECT 1 FROM lines l WHERE (l.n = a.n) IS NOT FALSE AND (l.g = a.g) IS NOT FALSE) AND NULL))]]",
                "SELECT id FROM accounts a WHERE id = 1 OR [[(n, g) NOT IN (SELECT n, g FROM lines)::NOT (EXISTS (SELECT 1 FROM lines l WHERE l.n = a.n AND l.g = a.g) OR (EXISTS (SELECT 1 FROM lines l WHERE (l.n = a.n) IS NOT FALSE AND (l.g = a.g) IS NOT FALSE) AND NULL))]]",
                "SELECT id, (SELECT MAX(n) FROM stock s WHERE s.id = a.id), [[(n, g) IN (SELECT n, g FROM lines WHERE m > a.id)::(EXISTS (SELECT 1 FROM lines l WHERE l.m > a.id AND l.n = a.n AND l.g = a.g) OR (EXISTS (SELECT 1 FROM lines l WHERE l.m > a.id AND (l.n = a.n) IS NOT FALSE AND (l.g = a.g) IS NOT FALSE) AND NULL))]] FROM accounts a",
                "SELECT id FROM accounts WHERE n <> ANY (SELECT n FROM items WHERE id = 2)",
                "SELECT id, shelf, n <> ANY (SELECT n FROM items WHERE id = 2), n = ALL (SELECT n FROM items WHERE id = 3) FROM stock",
                "SELECT id, n <> ANY (SELECT n FROM items WHERE id = 2), n = ALL (SELECT n FROM items WHERE id < 3) FROM notes",
                "SELECT id, n FROM notes WHERE n > ALL (SELECT n FROM items WHERE n < 2) AND n < ANY (SELECT n FROM stock)",
                "SELECT id, n FROM notes WHERE n > ALL (SELECT n FROM items WHERE n < 3 AND items.g = notes.g) OR id < ANY (SELECT n FROM stock WHERE stock.id = notes.id)",
                "SELECT id, n FROM notes WHERE n IN (SELECT n FROM items WHERE n < 2) OR id NOT IN (SELECT id FROM stock WHERE n = 1) OR n + 1 NOT IN (SELECT n FROM lines WHERE m = 10)",
                "SELECT id, n FROM notes WHERE EXISTS (SELECT 1 FROM items WHERE items.n = notes.n AND b) OR NOT EXISTS (SELECT 1 FROM stock WHERE stock.id = notes.id AND n = 1)",
                "SELECT c, c NOT IN (SELECT n FROM items WHERE n < 3), c > ANY (SELECT n FROM items), 1 IN (SELECT n FROM items), EXISTS (SELECT 1 FROM items WHERE n = 77) FROM (SELECT n AS c, id AS ck, id AS i, id AS cs, n AS d, n AS m FROM notes) WHERE ck + i + cs + d + m > 0",
                "SELECT (SELECT COUNT(*) FROM stock s WHERE s.id = t.k) FROM (SELECT DISTINCT 1 AS k FROM items WHERE n = 77) t",
                "SELECT id, n, n <> ANY (SELECT n FROM items WHERE items.id = stock.id), n = ALL (SELECT n FROM lines WHERE lines.m = stock.m), (SELECT COUNT(*) FROM notes WHERE notes.id = stock.id) FROM stock",
                "SELECT id FROM notes WHERE EXISTS (SELECT 1 FROM stock WHERE stock.id = notes.id AND n = ALL (SELECT n FROM items WHERE id = 2))",
                "SELECT id, (SELECT COUNT(*) FROM accounts a WHERE a.id = notes.id AND (a.n, a.g) NOT IN (SELECT n, g FROM lines WHERE n IS NOT NULL AND g IS NOT NULL)) FROM notes",
                "SELECT id, (SELECT COUNT(*) FROM notes WHERE notes.id = a.n) FROM accounts a WHERE x IS NOT NULL OR EXISTS (SELECT 1 FROM lines WHERE n = 77)",
                "SELECT i.id, l.m FROM items i, LATERAL (SELECT m FROM lines WHERE lines.n = i.n ORDER BY m DESC LIMIT 2) l",
                "SELECT id, (SELECT g FROM lines WHERE lines.n = a.n ORDER BY m DESC, g LIMIT 1) FROM accounts a",
                "SELECT id, (SELECT e.n FROM events e WHERE e.id = a.id ORDER BY ts DESC, n LIMIT 1), (SELECT COUNT(*) FROM lines l WHERE l.n = a.n) FROM accounts a",
                "SELECT id FROM accounts a WHERE n NOT IN (SELECT n FROM stock s WHERE s.id = a.id ORDER BY m, n LIMIT 2)",
                "SELECT id FROM accounts a WHERE EXISTS (SELECT 1 FROM stock s WHERE s.id = a.id ORDER BY m LIMIT 1 OFFSET 2)",
                "SELECT a.id, t.c, t.s FROM accounts a, LATERAL (SELECT COUNT(*) AS c, SUM(m) AS s FROM (SELECT m FROM stock s WHERE s.n = a.n ORDER BY m DESC LIMIT 2) x) t",
                "SELECT a.id, t.n FROM accounts a, LATERAL (SELECT n FROM stock s WHERE s.id = a.id UNION SELECT n + a.id FROM notes WHERE g = a.g ORDER BY n LIMIT 3) t",
                "SELECT a.id, t.n, t.g FROM accounts a, LATERAL (SELECT s.n, i.g FROM (SELECT * FROM stock WHERE id = a.id) s FULL JOIN items i ON i.n = s.n ORDER BY s.n, i.g LIMIT 3) t",
                "SELECT a.id, t.r FROM accounts a, LATERAL (SELECT RANK() OVER (ORDER BY m) AS r FROM stock s WHERE s.id = a.id ORDER BY r DESC LIMIT 1) t",
                "SELECT a.id, t.n FROM accounts a, LATERAL (SELECT n FROM stock s WHERE s.id = a.id ORDER BY n OFFSET 1 ROWS) t",
                "SELECT a.id, t.v FROM (SELECT id, ARRAY[n, id, 2] AS vs FROM accounts) a, LATERAL (SELECT v FROM UNNEST(a.vs) AS u(v) ORDER BY v DESC LIMIT 2) t",
                "SELECT a.id, u.v, (SELECT COUNT(*) FROM lines l WHERE l.n = u.v) FROM (SELECT id, ARRAY[n, id] AS vs FROM accounts) a, UNNEST(a.vs) AS u(v)",
                "SELECT id, (SELECT MAX(v) FROM (VALUES (1), (3)) AS t(v) WHERE v < a.n) FROM accounts a",
                "SELECT a.id, t.n, t.m FROM accounts a, LATERAL (SELECT s.n, (SELECT m FROM lines l WHERE l.n = s.n AND l.g = a.g ORDER BY m DESC LIMIT 1) AS m FROM stock s WHERE s.id = a.id ORDER BY s.n LIMIT 2) t",
                "SELECT id FROM accounts a WHERE EXISTS (SELECT 1 FROM stock s WHERE s.id = a.id AND s.m > (SELECT MIN(m) FROM lines l WHERE l.g = a.g))",
                "SELECT id, (SELECT COUNT(*) FROM stock s WHERE s.n IN (SELECT n FROM lines l WHERE l.g = a.g AND l.m = s.m)) FROM accounts a",
                "SELECT id, (SELECT COUNT(*) FROM stock s WHERE s.n > (SELECT MIN(n) FROM lines l WHERE l.g = a.g)) FROM accounts a",
                "SELECT a.id, i.id FROM accounts a [[JOIN items i ON a.id = (SELECT MAX(n) FROM lines l WHERE l.g = i.g)::JOIN items i ON TRUE WHERE a.id = (SELECT MAX(n) FROM lines l WHERE l.g = i.g)]]",
                "SELECT a.id, i.id FROM notes a [[JOIN items i ON::JOIN items i ON TRUE WHERE]] i.id IN (SELECT n FROM lines l WHERE l.g = a.g)",
                "SELECT a.id, i.id FROM notes a [[JOIN items i ON::JOIN items i ON TRUE WHERE]] i.id = a.id AND EXISTS (SELECT n FROM lines l WHERE l.g = a.g AND l.n > i.n)",
                "SELECT a.id, i.id FROM notes a [[JOIN items i ON::JOIN items i ON TRUE WHERE]] i.id = a.id AND a.n IN (SELECT n FROM stock WHERE m > 10)",
                "SELECT a.id, i.id FROM notes a LEFT JOIN items i ON i.id = a.id AND a.n < (SELECT MAX(n) FROM stock)",
                "SELECT t1.g, t1.n FROM notes AS t1 WHERE t1.n IS NOT NULL OR t1.n NOT IN (SELECT t2.n FROM items AS t2 WHERE t2.g > t1.g)",
                "SELECT a.id, u.v FROM (SELECT id, n, ARRAY[n, 2] vs FROM accounts) a LEFT JOIN [[UNNEST(a.vs) AS u(v) ON v > a.id::(SELECT v FROM UNNEST(a.vs) AS u(v) WHERE v > a.id) u ON TRUE]]"
            })
    void queriesEqualADatabase(String sql) {
        judge.assertEqual(sql, 3);
    }
}
