package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest {
    @TempDir
    Path folder;

    private TestProjectFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = new TestProjectFolder(folder).with("sources.sql", "CREATE TABLE t (x INT) WITH (KAFKA);");
    }

    /** The place and the severity of each line. */
    private static List<String> places(CommandRun run) {
        return run.out()
                .lines()
                .map(line -> line.replaceFirst("(: error|: warning): .*", "$1"))
                .toList();
    }

    @Test
    void anUnsupportedPlanIsAnErrorAtItsClauseWithAWayAround() throws IOException {
        CommandRun run = project.with("a.sql", """
                CREATE TABLE e (id INT, parent INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                CREATE VIEW tree AS WITH RECURSIVE r (id) AS (SELECT 0 UNION SELECT e.id FROM e JOIN r ON e.parent = r.id) SELECT * FROM r;
                CREATE MATERIALIZED VIEW fine AS SELECT COUNT(*) AS n FROM tree;
                CREATE MATERIALIZED VIEW either AS SELECT * FROM e
                MATCH_RECOGNIZE (ORDER BY ts MEASURES A.id AS a PATTERN (PERMUTE(A, B)) DEFINE A AS A.id > 1);
                CREATE MATERIALIZED VIEW total AS
                WITH RECURSIVE r (id) AS (SELECT id FROM e UNION SELECT MAX(id) FROM r) SELECT * FROM r;
                """).run("check");

        assertThat(run.out().lines().filter(line -> line.contains(": error: ")))
                .as(run.out())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("a.sql:5:1: error: Millrace does not support")
                                .contains("PERMUTE", "as alternatives"),
                        line -> assertThat(line)
                                .startsWith("a.sql:7:6: error: Millrace does not support")
                                .contains("an aggregate without GROUP BY", "in the outer query"));
    }

    @Test
    void refusesADifferenceFromPostgresInAViewThatOnlyClientsRead() throws IOException {
        CommandRun run = project.with("millrace.yaml", "dialect: postgres")
                .with("sources.sql", "CREATE TABLE t (id int PRIMARY KEY, amount numeric);")
                .with("a.sql", "CREATE VIEW labels AS SELECT id,\namount::text AS label FROM t;")
                .run("check");
        assertThat(run.out()).startsWith("a.sql:2:1: error: Converting a numeric to text");
    }

    @Test
    void printsEveryErrorAndNoneThatOnlyFollowsFromAnother() throws IOException {
        CommandRun run = project.with("a.sql", """
                        CREATE TABLE a1 AS SELECT y FROM t;
                        CREATE TABLE a2 AS SELECT z FROM t;
                        CREATE TABEL typo (x INT);
                        CREATE TABLE a3 AS SELECT x FROM typo;
                        """)
                .with("b.sql", "CREATE MATERIALIZED VIEW b AS SELECT y FROM a1;")
                .with("c.sql", "CREATE VIEW unused AS SELECT w FROM t;")
                .with("d.sql", "CREATE TABLE d AS SELECT x FROM t WHERE x > ${LIMIT};")
                .with("e.sql", "CREATE TABLE e AS SELECT 'unclosed FROM t;")
                .with("tests/t.sql", "TEST 'a';\nEXPECT b VALUES 1;\nINSERT t;")
                .with("dashboards/empty.yaml", "")
                .with("dashboards/good.yaml", "panels:\n  - title: A\n    sql: SELECT 1\n")
                .with("dashboards/typo.yaml", "panels:\n  - title: A\n    typ: bar\n")
                .run("check");
        assertThat(places(run))
                .as(run.out())
                .containsExactly(
                        "a.sql:1:27: error",
                        "a.sql:2:27: error",
                        "a.sql:3:8: error",
                        "c.sql:1:30: error",
                        "d.sql:1:45: error",
                        "e.sql:1:26: error",
                        "tests/t.sql:2:17: error",
                        "tests/t.sql:3:8: error",
                        "dashboards/empty.yaml:1:1: error",
                        "dashboards/typo.yaml:3:5: error");
        assertThat(run.out()).contains("3:5: error: A panel has no key 'typ'. Did you mean 'type'?");
        assertThat(run.err()).isEqualTo("10 errors, 0 warnings\n");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @Test
    void listsWhatADeploymentToFlinkWouldRefuse() throws IOException {
        project.with("a.sql", """
                        CREATE TABLE clicks (ts TIMESTAMP_LTZ(3), WATERMARK FOR ts AS ts) WITH (KAFKA);
                        CREATE MATERIALIZED VIEW seen AS SELECT ts FROM clicks;""")
                .with("b.sql", """
                        CREATE MATERIALIZED VIEW hourly AS SELECT window_start, COUNT(*) AS n
                        FROM TUMBLE(TABLE seen, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;""")
                .with(
                        "c.sql",
                        "CREATE MATERIALIZED VIEW recent AS SELECT ts FROM clicks WHERE ts > NOW() - INTERVAL '1' HOUR;")
                .with("d.sql", """
                        CREATE TABLE users (id INT PRIMARY KEY NOT ENFORCED) WITH ('connector' = 'postgres-cdc', 'hostname' = 'db',
                          'username' = 'u', 'password' = 'p', 'database-name' = 'd', 'table-name' = 'users');
                        CREATE MATERIALIZED VIEW ids AS SELECT id FROM users;""")
                .with("e.sql", """
                        CREATE TABLE copies (x INT) WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://localhost/d', 'table-name' = 'c');
                        INSERT INTO copies SELECT x FROM t;""");

        CommandRun run = project.run("check", "--for", "flink");

        assertThat(run.out().lines()).singleElement().asString().contains("e.sql:2:1: warning", "(localhost)");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void aJobRefusesAWatermarkAfterEachEvent() throws IOException {
        project.with("a.sql", """
                CREATE TABLE e (ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (KAFKA, 'scan.watermark.emit.strategy' = 'on-event');
                CREATE MATERIALIZED VIEW n AS SELECT COUNT(*) AS n FROM TUMBLE(TABLE e, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;""");
        assertThat(project.run("check").exitCode()).isZero();
        assertThat(project.run("check", "--for", "flink").out())
                .contains("a.sql:2:1: error: A job on a cluster does not support", "'on-event'");
    }

    @Test
    void findsAnUnknownTypeInAnEditableTableThatNothingReads() throws IOException {
        CommandRun run = project.with("a.sql", "CREATE TABLE names (id BIGINT PRIMARY KEY, name NOSUCHTYPE);")
                .run("check");

        assertThat(run.out()).contains("a.sql:1:49: error: ", "NOSUCHTYPE");
    }

    @Test
    void saysHowToServeAMultisetOfIntegers() throws IOException {
        String sql =
                "CREATE TABLE t (id INT PRIMARY KEY); CREATE MATERIALIZED VIEW c AS SELECT COLLECT(id) AS ids FROM t;";

        assertThat(project.with("a.sql", sql).run("check").out()).contains(": error: ", "COLLECT(CAST(x AS STRING))");
    }

    @Test
    void findsCyclesAndOptionsThatOnlyTheEngineRefuses() throws IOException {
        CommandRun run = project.with("a.sql", "CREATE MATERIALIZED VIEW a AS SELECT * FROM b;")
                .with("b.sql", "CREATE MATERIALIZED VIEW b AS SELECT * FROM a;")
                .with("c.sql", """
                        CREATE TABLE copy AS SELECT * FROM no_group;
                        CREATE TABLE no_group (x INT) WITH ('connector' = 'kafka', 'scan.startup.mode' = 'group-offsets');
                        """)
                .run("check");
        assertThat(run.out()).contains("cycle").containsPattern("c.sql:2:14: error: .*properties.group.id");
    }

    @Test
    void findsWhatTheServerWouldRefuseInAServedTable() throws IOException {
        CommandRun run = project.with(
                        "a.sql", "CREATE TABLE a WITH ('alert' = 'true', 'alert.key' = 'dire') AS SELECT x FROM t;")
                .with("b.sql", "CREATE TABLE b WITH ('indexes' = 'y') AS SELECT x FROM t;")
                .run("check");

        assertThat(run.out()).containsPattern("a.sql:1:\\d+: error: .*dire").containsPattern("b.sql:1:\\d+: error: ");
    }

    @Test
    void theAddressesOfConnectorsNeedNoValues() throws IOException {
        CommandRun run = project.with("a.sql", """
                        CREATE TABLE m (x INT) WITH ('connector' = 'mqtt', 'url' = '${M}', 'topic' = '${T}', 'format' = 'json');
                        CREATE TABLE k (x INT) WITH ('connector' = 'kinesis', 'stream.arn' = '${K}', 'format' = 'json');
                        CREATE TABLE p (x INT) WITH ('connector' = 'pulsar', 'service-url' = '${P}', 'topics' = '${T}',
                          'format' = 'json');
                        CREATE TABLE o (x INT) WITH ('connector' = 'opensearch', 'hosts' = '${O}', 'index' = '${T}');
                        INSERT INTO o SELECT * FROM m UNION ALL SELECT * FROM k UNION ALL SELECT * FROM p;
                        """).run("check");
        assertThat(run.exitCode()).as(run.out()).isZero();
    }

    @Test
    void printsTheWarningsOfThePlanner() throws IOException {
        CommandRun run = project.with("a.sql", "CREATE MATERIALIZED VIEW a AS\nSELECT AVG(x) AS mean FROM t;")
                .run("check");
        assertThat(run.out()).containsPattern("a.sql:2:8: warning: .*AVG");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void testsAreCheckedAgainstTheProjectWithoutRunning() throws IOException {
        CommandRun run = project.with("a.sql", "CREATE TABLE a AS SELECT x FROM t;")
                .with("tests/t.sql", "TEST 'fails'; EXPECT a VALUES (1);\nTEST 'wrong'; EXPECT a (y) EMPTY;")
                .run("check");
        assertThat(places(run)).containsExactly("tests/t.sql:2:25: error");
    }

    @Test
    void usesTheSettingsOfTheProjectAndFailsOnWarningsOnlyIfStrict() throws IOException {
        project.with("more/a.sql", "CREATE TABLE a AS SELECT x FROM t WHERE x > ${LIMIT};")
                .with("millrace.yaml", "set:\n  LIMIT: 3\n");
        CommandRun run = project.run("check");
        assertThat(places(run)).containsExactly("more/a.sql:1:1: warning");
        assertThat(run.exitCode()).isZero();
        assertThat(project.run("check", "--strict").exitCode()).isEqualTo(1);

        project.with("millrace.yaml", "set:\n  LIMIT: 3\nrun-folders: more\n");
        assertThat(project.run("check", "--strict").exitCode()).isZero();
        assertThat(places(project.run("check", "-D", "LIMIT=y"))).containsExactly("more/a.sql:1:45: error");
    }

    @Test
    void namesTheOperatorsWhoseWorkGrowsAndStillPasses() throws IOException {
        project.with("millrace.yaml", "dialect: postgres")
                .with("sources.sql", "CREATE TABLE t (id int PRIMARY KEY, name text, total int);")
                .with("a.sql", """
    CREATE MATERIALIZED VIEW outliers AS SELECT id FROM t WHERE total > 8 * (SELECT avg(total) FROM t);
    CREATE MATERIALIZED VIEW places AS SELECT id,
      rank() OVER (ORDER BY total) AS place FROM t;
    CREATE MATERIALIZED VIEW similar_names AS SELECT a.id, b.id AS other FROM t a
      JOIN t c ON c.id = a.total
      JOIN t b ON a.name LIKE b.name;
    CREATE MATERIALIZED VIEW shares AS SELECT id, total / (SELECT sum(total) FROM t) AS share FROM t;
    """);

        CommandRun run = project.run("check", "--strict");

        assertThat(run.exitCode()).as(run.out()).isZero();
        assertThat(run.out().lines().sorted())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("a.sql:3:10: cost: Without PARTITION BY")
                                .contains("rank <= N"),
                        line -> assertThat(line)
                                .startsWith("a.sql:6:3: cost: This join compares each changed row with all rows"),
                        line -> assertThat(line).startsWith("a.sql:7:").contains("cost: Whenever the single row"));
        assertThat(CommandRun.of("explain", folder.resolve("a.sql").toString()).out())
                .contains("its work for one change grows with its input", "a.sql:3:10: cost: ");
    }

    @Test
    void notesTheLimitationsThatConcernATableAndStillPasses() throws IOException {
        CommandRun run = project.with("a.sql", """
        CREATE TABLE lasting (x INT PRIMARY KEY NOT ENFORCED) WITH ('connector' = 'redis', 'host' = '${H}');
        CREATE TABLE expiring WITH ('ttl' = '1 h') LIKE lasting;
        CREATE TABLE hook (x INT) WITH ('connector' = 'webhook', 'url' = 'http://example.invalid');
        CREATE TABLE plain (x INT, ts TIMESTAMP(3)) WITH ('connector' = 'kafka-connect', 'config.connector.class' = 'Any');
        CREATE TABLE timed (WATERMARK FOR ts AS ts) LIKE plain;
        INSERT INTO lasting VALUES (1) ON CONFLICT DO DEDUPLICATE;
        INSERT INTO expiring VALUES (1) ON CONFLICT DO DEDUPLICATE;
        INSERT INTO hook SELECT x FROM plain UNION ALL SELECT x FROM timed;
        """).run("check", "--strict");

        assertThat(run.exitCode()).as(run.out()).isZero();
        assertThat(run.err())
                .contains(
                        "note: expiring, lasting (redis, lost rows): ",
                        "note: expiring (redis, read-back): ",
                        "note: timed (kafka-connect, backfill): ")
                .doesNotContain("webhook");
    }
}
