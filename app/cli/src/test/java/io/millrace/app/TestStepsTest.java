package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the steps of a SQL test do. */
class TestStepsTest {
    @TempDir
    Path folder;

    private TestProjectFolder project;

    @BeforeEach
    void createProject() {
        project = new TestProjectFolder(folder);
    }

    private void assertPasses(String tests) throws IOException {
        CommandRun run = project.test(tests);
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    }

    @Test
    void aRowThatAJoinHasNoPartnersLeftForIsADeadLetter() throws Exception {
        project.with("joins.sql", """
                CREATE TABLE orders (id INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE TABLE payments (id INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE TABLE sales (id INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE TABLE prices (id INT PRIMARY KEY NOT ENFORCED, cents INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (UPSERTS);
                CREATE MATERIALIZED VIEW unpaid AS SELECT o.id FROM orders o LEFT JOIN payments p
                ON p.id = o.id AND p.ts BETWEEN o.ts AND o.ts + INTERVAL '1' HOUR WHERE p.id IS NULL;
                CREATE MATERIALIZED VIEW priced AS SELECT s.id, cents FROM sales s LEFT JOIN prices FOR SYSTEM_TIME AS OF s.ts p ON p.id = s.id;
                """);
        assertPasses("""
                TEST 'interval';
                INSERT INTO payments VALUES (1, '2025-01-01 08:10:00'), (2, '2025-01-01 12:00:00');
                INSERT INTO orders VALUES (2, '2025-01-01 12:00:00');
                INSERT INTO orders VALUES (1, '2025-01-01 08:00:00');
                EXPECT DEAD LETTERS 'late';
                EXPECT unpaid EMPTY;

                TEST 'temporal';
                INSERT INTO prices VALUES (1, 10, '2025-01-01 08:00:00');
                INSERT INTO prices VALUES (1, 20, '2025-01-01 10:00:00');
                INSERT INTO prices VALUES (2, 30, '2025-01-01 14:00:00');
                INSERT INTO sales VALUES (1, '2025-01-01 12:00:00');
                INSERT INTO sales VALUES (1, '2025-01-01 11:00:00');
                INSERT INTO sales VALUES (1, '2025-01-01 09:00:00');
                EXPECT DEAD LETTERS 'late';
                INSERT INTO sales VALUES (2, '2025-01-01 14:00:00');
                EXPECT priced VALUES (1, 20), (1, 20), (2, 30);
                """);
    }

    @Test
    void layersAgreeWithDuckDbUnderRandomChanges() throws Exception {
        String joined = "SELECT id, region, amount FROM sales JOIN shops ON sales.shop = shops.shop WHERE amount > 1";
        String totals = "SELECT region, COUNT(*) AS n, SUM(amount) AS total FROM joined GROUP BY region";
        project.with("sources.sql", """
                        CREATE TABLE sales (id INT, shop INT, amount INT, PRIMARY KEY (id) NOT ENFORCED) WITH (UPSERTS);
                        CREATE TABLE shops (shop INT, region INT NOT NULL, PRIMARY KEY (shop) NOT ENFORCED) WITH (%s);
                        """.formatted(TestProjectFolder.KAFKA.replace("'json'", "'debezium-json'")))
                .with("joined.sql", "CREATE MATERIALIZED VIEW joined AS " + joined)
                .with("totals.sql", "CREATE MATERIALIZED VIEW totals AS " + totals);
        StringBuilder tests = new StringBuilder();
        for (int seed = 0; seed < 10; seed++) {
            try (Connection duck = DriverManager.getConnection("jdbc:duckdb:");
                    Statement database = duck.createStatement()) {
                database.execute("CREATE TABLE sales (id INT PRIMARY KEY, shop INT, amount INT);"
                        + "CREATE TABLE shops (shop INT PRIMARY KEY, region INT); CREATE VIEW joined AS " + joined);
                tests.append("TEST 'seed ").append(seed).append("';\n");
                Random random = new Random(seed);
                for (int step = 0; step < 25; step++) {
                    String change = randomChange(random);
                    if (database.executeUpdate(change.replace("INSERT", "INSERT OR REPLACE")) > 0) {
                        tests.append(change).append(";\nEXPECT totals ").append(rows(database, totals));
                    }
                }
            }
        }
        assertThat(tests).contains("UPDATE shops", "DELETE FROM sales", "EXPECT totals VALUES");
        assertPasses(tests.toString());
    }

    private static String randomChange(Random random) {
        int shop = random.nextInt(3);
        int id = random.nextInt(6);
        int value = random.nextInt(5);
        return switch (random.nextInt(8)) {
            case 0, 1 -> "INSERT INTO shops VALUES (%d, %d)".formatted(shop, value % 2);
            case 2 -> "UPDATE shops SET region = %d WHERE shop = %d".formatted(value % 2, shop);
            case 3 -> "UPDATE sales SET amount = %d WHERE shop = %d".formatted(value, shop);
            case 4 -> "DELETE FROM sales WHERE id = " + id;
            case 5 -> "DELETE FROM shops WHERE shop = " + shop;
            default ->
                "INSERT INTO sales VALUES (%d, %d, %d), (%d, %d, 3), (%d, 0, NULL)"
                        .formatted(id, shop, value, id + 1, value % 3, id + 2);
        };
    }

    private static String rows(Statement database, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = database.executeQuery(query)) {
            while (result.next()) {
                rows.add("(%s, %s, %s)".formatted(result.getString(1), result.getString(2), result.getString(3)));
            }
        }
        return rows.isEmpty() ? "EMPTY;\n" : "VALUES " + String.join(", ", rows) + ";\n";
    }

    @Test
    void hiddenColumnsAndNullKeysNeedNoAttention() throws IOException {
        project.with("layers.sql", """
                CREATE TABLE t (k STRING) WITH (KAFKA);
                CREATE MATERIALIZED VIEW counts AS SELECT k, COUNT(*) AS n FROM t GROUP BY k;
                CREATE MATERIALIZED VIEW sizes AS SELECT n FROM counts;
                CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS groups_seen, SUM(n) AS n FROM sizes;
                """);
        assertPasses("""
                TEST 'from the source';
                EXPECT total VALUES (0, NULL);
                INSERT INTO t VALUES ('a'), (NULL), (NULL), ('a');
                EXPECT counts VALUES ('a', 2), (NULL, 2);
                EXPECT sizes VALUES (2), (2);
                EXPECT total VALUES (2, 4);
                TEST 'in place of a table whose key has NULL';
                INSERT INTO counts VALUES (NULL, 1), ('a', 5), (NULL, 2);
                UPDATE counts SET n = 3 WHERE k IS NULL;
                EXPECT sizes VALUES (3), (5);
                TEST 'in place of a table with duplicates';
                INSERT INTO sizes VALUES (2), (2), (3);
                UPDATE sizes SET n = 1 WHERE n = 2;
                DELETE FROM sizes WHERE n = 3;
                EXPECT total VALUES (2, 2);
                """);
    }

    @Test
    void literalsOfAllTypesMeanWhatTheFormatReadsAndCanBeRecorded() throws IOException {
        project.with("types.sql", """
                SET 'table.local-time-zone' = 'Europe/Oslo';
                CREATE TABLE t (a BOOLEAN, b TINYINT, c BIGINT, d FLOAT, e DOUBLE, f DECIMAL(30, 2), g BYTES, h DATE,
                  i TIME(0), j TIMESTAMP(9), k TIMESTAMP_LTZ(3), l ARRAY<INT>, m MAP<STRING, DOUBLE>,
                  n ROW<x STRING, y ARRAY<DATE>>, `o p` STRING) WITH (KAFKA);
                CREATE TABLE copy AS SELECT * FROM t;
                """);
        String row = "(TRUE, -128, 9007199254740993, 0.1, -1.5e-30, 12.50, X'00FF', '2024-02-29', '23:59:01',"
                + " '1969-12-31 23:59:59.123456789', '2024-10-27 02:30:00+01:00', ARRAY[1, NULL], MAP['a', 1, 'b', 2.5],"
                + " ROW('x', ARRAY[]), 'it''s')";
        String event = """
                '{"a": true, "b": -128, "c": 9007199254740993, "d": 0.1, "e": -1.5e-30, "f": 12.5, "g": "AP8=",
                  "h": "2024-02-29", "i": "23:59:01", "j": "1969-12-31 23:59:59.123456789", "k": "2024-10-27 01:30:00Z",
                  "l": [1, null], "m": {"b": 2.5, "a": 1}, "n": {"x": "x", "y": []}, "o p": "it''s"}'""";
        project.test(
                "TEST 'a'; INSERT INTO t VALUES " + row + "; INSERT INTO t EVENTS " + event + "; EXPECT copy;",
                "--record");
        String recorded = project.read("tests/t.sql");
        String line = "  " + row.replace("e-30", "E-30");
        assertThat(recorded).endsWith("n, `o p`) VALUES\n" + line + ",\n" + line + ";");
        assertPasses(recorded);
    }

    @Test
    void theClockMovesOnlyWhenATestAdvancesIt() throws IOException {
        project.with("clock.sql", """
                CREATE TABLE t (x INT, sent TIMESTAMP_LTZ(3) METADATA FROM 'timestamp', at_offset INT METADATA FROM 'offset',
                  arrived AS PROCTIME()) WITH (KAFKA);
                CREATE TABLE seen AS SELECT sent, at_offset FROM t;
                CREATE TABLE per_minute AS SELECT window_start, SUM(x) AS total
                FROM TUMBLE(TABLE t, DESCRIPTOR(arrived), INTERVAL '1' MINUTE) GROUP BY window_start, window_end;
                """);
        assertPasses("""
                TEST 'windows by the clock';
                ADVANCE CLOCK TO TIMESTAMP '2025-01-01 08:00:30';
                INSERT INTO t VALUES (1);
                ADVANCE CLOCK BY INTERVAL '29' SECOND;
                INSERT INTO t (x, at_offset) VALUES (2, 77);
                EXPECT per_minute EMPTY;
                ADVANCE CLOCK BY INTERVAL '1' SECOND;
                EXPECT per_minute VALUES ('2025-01-01 08:00:00', 3);
                EXPECT seen VALUES ('2025-01-01 08:00:30', 0), ('2025-01-01 08:00:59', 77);
                """);
    }

    @Test
    void rowsLeaveATemporalFilterAsTheClockAdvances() throws IOException {
        project.with("recent.sql", """
                CREATE TABLE t (ts TIMESTAMP_LTZ(3)) WITH (KAFKA);
                CREATE MATERIALIZED VIEW recent AS SELECT ts FROM t WHERE ts > NOW() - INTERVAL '1' HOUR;
                CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) AS n FROM recent;
                """);
        assertPasses("""
                TEST 'an hour';
                ADVANCE CLOCK TO '2025-01-01 08:00:00';
                INSERT INTO t VALUES ('2025-01-01 06:00:00'), ('2025-01-01 07:30:00'), ('2025-01-01 07:45:00');
                EXPECT counted VALUES (2);
                ADVANCE CLOCK BY INTERVAL '30' MINUTE;
                EXPECT recent VALUES ('2025-01-01 07:45:00');
                EXPECT counted VALUES (1);
                """);
    }

    @Test
    void valuesCanBeExpressionsOfTheClockAndRowsCanComeFromAQuery() throws IOException {
        project.with("recent.sql", """
                SET 'table.sql-dialect' = 'postgres';
                CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n;
                CREATE TABLE t (id int PRIMARY KEY, at timestamptz, tags text[], ok boolean, day date) WITH (connector = 'upsert-kafka');
                CREATE MATERIALIZED VIEW late AS SELECT * FROM t WHERE age(now(), at) > interval '5 min';
                """);

        project.with("millrace.yaml", "dialect: postgres\ntime-zone: Europe/Oslo\n");
        assertPasses("""
                TEST 'late';
                ADVANCE CLOCK TO '2025-01-01 08:00:00';
                INSERT INTO t (id, at) VALUES (1, now() - interval '2 minutes');
                INSERT INTO t SELECT twice(n), now() - n * interval '2 min', ARRAY['t' || n, NULL], n > 2, 'yesterday'::date FROM generate_series(2, 3) n;
                EXPECT late VALUES (6, '2025-01-01 07:54:00', ARRAY['t3', NULL], TRUE, '2024-12-31');
                ADVANCE CLOCK TO now() + interval '4 min';
                UPDATE t SET at = now(), ok = 1 > 2 WHERE id = 2 + 2;
                DELETE FROM t WHERE id = twice(3) AND ok = TRUE;
                EXPECT late (id, at) VALUES (1, now() - interval '6 minutes');
                """);
        assertThat(project.test("TEST 'a'; INSERT INTO t SELECT * FROM t; EXPECT late EMPTY;\n"
                                + "TEST 'b'; INSERT INTO t (id) VALUES (1 / 0); EXPECT late EMPTY;")
                        .out())
                .contains("t.sql:1:25", "cannot read tables", "t.sql:2:38", "division by zero");
    }

    @Test
    void eachSourceHasItsOwnWatermarkEvenWhenItIsIdle() throws IOException {
        project.with("union.sql", """
                SET 'table.exec.source.idle-timeout' = '1 min';
                CREATE TABLE a (ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE TABLE b LIKE a;
                CREATE VIEW ab AS SELECT * FROM a UNION ALL SELECT * FROM b;
                CREATE TABLE daily AS SELECT window_start, COUNT(*) AS n
                FROM TUMBLE(TABLE ab, DESCRIPTOR(ts), INTERVAL '1' DAY) GROUP BY window_start, window_end;
                """);
        assertPasses("""
                INSERT INTO a VALUES ('2025-01-01 08:00:00');
                TEST 'the slower source decides';
                ADVANCE WATERMARK FOR a TO '2025-01-02';
                EXPECT daily EMPTY;
                ADVANCE WATERMARK FOR b TO '2025-01-02';
                EXPECT daily (n) VALUES (1);
                TEST 'idle sources';
                ADVANCE CLOCK BY INTERVAL '2' MINUTE;
                EXPECT daily EMPTY;
                ADVANCE WATERMARK FOR a TO '2025-01-02';
                EXPECT daily (n) VALUES (1);
                """);
    }

    @Test
    void rawEventsOfAnUpsertTopicHaveKeysAndTombstones() throws IOException {
        project.with("upserts.sql", """
                CREATE TABLE t (id INT, x INT, PRIMARY KEY (id) NOT ENFORCED) WITH (UPSERTS);
                CREATE TABLE copy AS SELECT * FROM t;
                """);
        assertPasses("""
                TEST 'a';
                INSERT INTO t EVENTS ('{"id": 1}', '{"id": 1, "x": 1}'), ('{"id": 2}', '{"id": 2, "x": 2}'),
                  ('{"id": 1}', '{"id": 1, "x": 3}'), ('{"id": 2}', NULL), ('{"id": "two"}', NULL);
                EXPECT copy VALUES (1, 3);
                EXPECT DEAD LETTERS 'in the key';
                """);
    }

    @Test
    void aChangelogWithAKeyToleratesRepeats() throws IOException {
        project.with("bank.sql", """
                CREATE TABLE accounts (id INT PRIMARY KEY NOT ENFORCED, cents INT NOT NULL, ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
                WITH (%s);
                CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS n, SUM(cents) AS cents FROM accounts WHERE id > 0 AND cents > 0;
                """.formatted(TestProjectFolder.KAFKA.replace("'json'", "'debezium-json'")));
        assertPasses(
                """
                TEST 'a second snapshot, a repeated update, a delete with only the key, a truncate';
                INSERT INTO accounts EVENTS '{"op": "r", "after": <1, 100>}', '{"op": "r", "after": <2, 20>}';
                INSERT INTO accounts EVENTS '{"op": "r", "after": <1, 100>}', '{"op": "r", "after": <2, 20>}';
                EXPECT total VALUES (2, 120);
                INSERT INTO accounts EVENTS '{"op": "u", "before": <1, 100>, "after": <1, 300>}';
                INSERT INTO accounts EVENTS '{"op": "u", "before": <1, 100>, "after": <1, 300>}';
                EXPECT total VALUES (2, 320);
                INSERT INTO accounts EVENTS '{"op": "d", "before": {"id": 2}}', '{"op": "d", "before": {"id": 2}}';
                EXPECT total VALUES (1, 300);
                INSERT INTO accounts EVENTS '{"op": "c", "after": <3, 3>}', '{"op": "t"}', '{"op": "c", "after": <4, 4>}';
                EXPECT total VALUES (1, 4);
                """.replaceAll("<(\\d+), (\\d+)>", "{\"id\": $1, \"cents\": $2, \"ts\": \"2025-01-01 00:00:00\"}"));
    }

    @Test
    void aFileThatIsNamedByItsPathIsReplacedToo() throws IOException {
        project.with("prices.csv", "item,price\nmug,3\n")
                .with("prices.sql", "CREATE TABLE copy AS SELECT * FROM '${DATA}/prices.csv';");
        assertPasses("TEST 'a'; INSERT INTO 'prices.csv' VALUES ('bag', 4); EXPECT copy VALUES ('bag', 4);");
    }

    @Test
    void databasesAndModelsAreReplacedAndNeedNeitherVariablesNorSecrets() throws IOException {
        try (ServerSocketChannel outside = ServerSocketChannel.open()) {
            outside.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            testWithOutsideAt("127.0.0.1:" + outside.socket().getLocalPort());
            assertThat(outside.accept())
                    .as("a connection to the broker or the model")
                    .isNull();
        }
    }

    private void testWithOutsideAt(String address) throws IOException {
        project.with("millrace.yaml", "set:\n  BROKER: " + address + "\n");
        project.with("outside.sql", """
                CREATE TABLE reviews (shop INT, text STRING, arrived AS PROCTIME()) WITH (KAFKA);
                CREATE TABLE shops (id INT, name STRING, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'jdbc',
                  'url' = '${DB_URL}', 'table-name' = 'shops', 'username' = '${DB_USER}', 'password' = '${env:NOT_SET}');
                CREATE MODEL mood INPUT (text STRING) OUTPUT (mood STRING) WITH ('provider' = 'openai',
                  'endpoint' = 'http://%s/v1/chat/completions', 'model' = 'm', 'api-key' = '${env:NOT_SET_2}');
                CREATE TABLE judged (name STRING, mood STRING) WITH ('connector' = 'webhook', 'url' = '${HOOK}');
                CREATE VIEW named AS SELECT name, text FROM reviews LEFT JOIN shops FOR SYSTEM_TIME AS OF arrived ON shop = id;
                INSERT INTO judged SELECT name, mood FROM ML_PREDICT(TABLE named, MODEL mood, DESCRIPTOR(text));
                """.formatted(address));
        assertPasses("""
                TEST 'a lookup sees the table as it is then';
                INSERT INTO mood (mood) VALUES ('neutral');
                INSERT INTO mood VALUES ('Great!', 'pleased');
                INSERT INTO shops VALUES (1, 'old');
                INSERT INTO reviews VALUES (1, 'Great!'), (2, 'Hm');
                UPDATE shops SET name = 'new' WHERE id = 1;
                INSERT INTO reviews VALUES (1, 'Hm');
                EXPECT judged VALUES ('old', 'pleased'), (NULL, 'neutral'), ('new', 'neutral');
                """);
        assertThat(project.test("TEST 'a';\nINSERT INTO reviews VALUES (1, 'Hm');\nEXPECT judged EMPTY;")
                        .out())
                .contains("t.sql:2:1: Model 'mood' has no answer for ('Hm')", "0 passed, 1 failed");
        assertThat(project.run("check").exitCode()).isZero();
    }
}
