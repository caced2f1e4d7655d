package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A result depends on the rows, not on their history. {@code millrace test} runs each case in several cuts, and with restarts. */
class ResultsWithoutHistoryTest {
    @TempDir
    Path folder;

    private void verify(String project, String tests) throws IOException {
        CommandRun run =
                new TestProjectFolder(folder).with("views.sql", project).test(tests);
        assertThat(run.exitCode()).as(run.out()).isZero();
    }

    @Test
    void aGroupIsLeftOutWhileItsSumOverflows() throws IOException {
        verify("""
                CREATE TABLE t (id INT PRIMARY KEY, k STRING, i INT, b BIGINT, d DECIMAL(38, 0));
                CREATE MATERIALIZED VIEW sums AS SELECT k, SUM(i) AS i, SUM(b) AS b, SUM(d) AS d FROM t GROUP BY k;
                CREATE MATERIALIZED VIEW means AS
                SELECT AVG(i) AS i, STDDEV_POP(CAST(i AS DOUBLE)) AS deviation FROM t;
                CREATE MATERIALIZED VIEW so_far AS SELECT id, SUM(b) OVER (ORDER BY id) AS b FROM t;
                """, """
                INSERT INTO t VALUES (1, 'a', 2000000000, 9000000000000000000, NINES);

                TEST 'INT';
                INSERT INTO t (id, k, i) VALUES (2, 'a', 2000000000);
                EXPECT sums EMPTY;
                EXPECT DEAD LETTERS 'overflows';
                EXPECT means VALUES (2000000000, 0);
                DELETE FROM t WHERE id = 1;
                EXPECT sums (i) VALUES (2000000000);

                TEST 'BIGINT';
                INSERT INTO t (id, k, b) VALUES (2, 'a', 9000000000000000000);
                EXPECT sums EMPTY;
                EXPECT so_far (id) VALUES (1);
                EXPECT DEAD LETTERS 'overflows', 'overflows';
                UPDATE t SET b = 1 WHERE id = 1;
                EXPECT sums (b) VALUES (9000000000000000001);
                EXPECT so_far VALUES (1, 1), (2, 9000000000000000001);

                TEST 'DECIMAL';
                INSERT INTO t (id, k, d) VALUES (2, 'a', NINES);
                EXPECT sums EMPTY;
                EXPECT DEAD LETTERS 'overflows';
                DELETE FROM t WHERE id = 2;
                EXPECT sums (d) VALUES (NINES);
                """.replace("NINES", "9".repeat(38)));
    }

    @Test
    void sumsOfWindowsOverflowButTheirAveragesDoNot() throws IOException {
        verify("""
                CREATE TABLE t (k STRING, i INT, b BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (KAFKA);
                CREATE MATERIALIZED VIEW hourly AS SELECT k, SUM(i) AS i, AVG(b) AS b
                FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY k, window_start, window_end;
                CREATE MATERIALIZED VIEW moving AS SELECT k, AVG(i) OVER w AS mean, SUM(b) OVER w AS b FROM t
                WINDOW w AS (PARTITION BY k ORDER BY ts ROWS 1 PRECEDING);
                """, """
                TEST 'windows';
                INSERT INTO t VALUES ('a', 2000000000, 1, '2001-01-01 00:00:01'), ('a', 2000000000, 1, '2001-01-01 00:00:02'),
                  ('b', 1, 9000000000000000000, '2001-01-01 00:00:03'), ('b', 1, 9000000000000000000, '2001-01-01 00:00:04');
                ADVANCE WATERMARK TO '2001-01-02';
                EXPECT hourly VALUES ('b', 2, 9000000000000000000);
                EXPECT moving VALUES ('a', 2000000000, 1), ('a', 2000000000, 2), ('b', 1, 9000000000000000000);
                EXPECT DEAD LETTERS 'overflows', 'overflows';
                """);
    }

    @Test
    void aRowWhoseUpdateFailsLeavesTheResult() throws IOException {
        verify("""
                CREATE TABLE stock (item INT PRIMARY KEY, cents INT, qty INT);
                CREATE TABLE names (item INT PRIMARY KEY, name STRING);
                CREATE MATERIALIZED VIEW prices AS SELECT item, COALESCE(cents / qty, 0) AS cents FROM stock;
                CREATE MATERIALIZED VIEW named AS SELECT n.item, name, p.cents
                FROM names n LEFT JOIN (SELECT item, cents / qty AS cents FROM stock) p ON n.item = p.item;
                CREATE TABLE known (item INT PRIMARY KEY NOT ENFORCED, qty INT NOT NULL) WITH (UPSERTS);
                INSERT INTO known SELECT item, NULLIF(qty, 0) FROM stock;
                """, """
                TEST 'division by zero';
                INSERT INTO names VALUES (1, 'a');
                INSERT INTO stock VALUES (1, 10, 2), (2, 20, 2);
                UPDATE stock SET qty = 0 WHERE item = 1;
                EXPECT prices VALUES (2, 10);
                EXPECT named VALUES (1, 'a', NULL);
                EXPECT known VALUES (2, 2);
                EXPECT DEAD LETTERS 'by zero', 'by zero', 'NOT NULL';
                UPDATE stock SET qty = 5 WHERE item = 1;
                EXPECT prices VALUES (1, 2), (2, 10);
                EXPECT named VALUES (1, 'a', 2);
                """);
    }
}
