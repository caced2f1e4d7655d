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
