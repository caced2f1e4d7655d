package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.pipeline.Serving;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How maintained tables and their readers are planned with the real {@code served} connector. No broker is contacted. */
class MaintainedTablePlansTest {
    private static final String BROKER = "'properties.bootstrap.servers' = '127.0.0.1:1'";
    private static final String WITH = " WITH (" + BROKER + ") ";
    private static final String SALES =
            "CREATE TABLE sales (id INT NOT NULL, country STRING, amount INT, ts TIMESTAMP(3),"
                    + " pt AS PROCTIME(), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');\n";
    private static final String REVENUE = "SELECT country, SUM(amount) AS revenue FROM sales GROUP BY country";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE MATERIALIZED TABLE t" + WITH,
                "CREATE OR ALTER MATERIALIZED TABLE t (country, revenue)" + WITH
                        + "START_MODE = FROM_BEGINNING FRESHNESS = INTERVAL '5' SECOND REFRESH_MODE = CONTINUOUS",
                "CREATE MATERIALIZED VIEW IF NOT EXISTS t" + WITH,
                "create or replace materialized view t (country, revenue)" + WITH
            })
    void allSpellingsHaveThePlanOfCreateTableAs(String head) {
        SqlStatement statement =
                Script.of("t.sql", head + " AS " + REVENUE).statements().get(0);
        assertThat(statement.kind()).isEqualTo(StatementKind.CREATE_TABLE_AS);
        assertThat(statement.isMaterialized()).isTrue();
        assertThat(statement.definedName()).contains("t");

        assertThat(plan(head + " AS " + REVENUE).compiled().json())
                .isEqualTo(plan("CREATE TABLE t" + WITH + "AS " + REVENUE)
                        .compiled()
                        .json());
    }

    @Test
    void aViewRenamesItsColumnsAndATableDeclaresThem() {
        assertThat(declaration("CREATE MATERIALIZED VIEW t (`the land`, total)" + WITH + "AS " + REVENUE))
                .startsWith("CREATE TABLE `t` (`the land` STRING NULL, `total` INT, PRIMARY KEY (`the land`) NOT");
        PlannedScript declared = plan("CREATE MATERIALIZED TABLE t (revenue BIGINT, PRIMARY KEY (id) NOT ENFORCED)"
                + " COMMENT 'by id'" + WITH + "AS SELECT id, SUM(amount) AS revenue FROM sales GROUP BY id");
        assertThat(MaintainedTables.declaration(declared.sinks().get(0)))
                .startsWith("CREATE TABLE `t` (`id` INT NOT NULL, `revenue` BIGINT, PRIMARY KEY (`id`) NOT");
        assertThat(declared.compiled().json()).contains("by id");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            TABLE t REFRESH_MODE = FULL AS SELECT 1                     | FULL        | REFRESH_MODE = FULL is not supported
            TABLE t START_MODE = FROM_NOW AS SELECT 1                   | FROM_NOW    | START_MODE = FROM_NOW is not supported
            TABLE t PARTITIONED BY (a) AS SELECT 1 AS a                 | PARTITIONED | PARTITIONED BY is not supported
            TABLE t DISTRIBUTED INTO 2 BUCKETS AS SELECT 1              | DISTRIBUTED | DISTRIBUTED BY is not supported
            TABLE t (WATERMARK FOR ts AS ts) AS SELECT ts FROM sales    | WATERMARK   | WATERMARK is not supported
            TABLE t FRESHNESS = INTERVAL '1' YEAR AS SELECT 1           | YEAR        | is not expected here
            TABLE t WITH ('connector' = 'print') AS SELECT 1            | 'print'     | cannot have connector 'print'
            VEIW t AS SELECT 1                                          | VEIW        | is not expected here
            VIEW t (a, second) AS SELECT 1                              | second      | names 2 columns
            VIEW t (a) AS SELECT amuont FROM sales                      | amuont      | amuont
            TABLE t FRESHNESS = INTERVAL '1' DAY AS SELECT x FROM sales | x FROM      | 'x'
            """)
    void errorsAreAtTheirPlace(String rest, String place, String message) {
        String statement = "CREATE MATERIALIZED " + rest;
        assertThatThrownBy(() -> plan(statement))
                .isInstanceOf(SqlError.class)
                .hasMessageStartingWith("t.sql:2:" + (statement.indexOf(place) + 1) + ":")
                .hasMessageContaining(message);
    }

    @Test
    void ifNotExistsKeepsTheFirstDefinition() {
        PlannedScript planned = plan("CREATE MATERIALIZED VIEW t" + WITH + "AS " + REVENUE
                + "; CREATE MATERIALIZED VIEW IF NOT EXISTS t AS SELECT 1");
        assertThat(planned.inserts()).hasSize(1);
    }

    @Test
    void readersSeeANullableKeyAndCanLookItUp() {
        String declaration = declaration("CREATE TABLE t WITH ('alert' = 'true', " + BROKER + ") AS " + REVENUE);
        assertThat(declaration)
                .isEqualTo(
                        "CREATE TABLE `t` (`country` STRING NULL, `revenue` INT, PRIMARY KEY (`country`) NOT ENFORCED)"
                                + " WITH ('connector' = 'served', " + BROKER + ")");

        assertThat(read(declaration, "SELECT revenue FROM t WHERE country IS NULL")
                        .compiled()
                        .json())
                .contains("IS NULL");
        assertThat(nodes(read(
                        declaration,
                        "SELECT revenue FROM sales s JOIN t FOR SYSTEM_TIME AS OF s.pt ON s.country = t.country")))
                .contains("stream-exec-lookup-join");
    }

    @Test
    void readersGetTheEventTimeOfTheQuery() {
        String windows = declaration("CREATE MATERIALIZED VIEW t" + WITH
                + "AS SELECT COUNT(*) AS n, window_time AS `at` FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' HOUR)"
                + " GROUP BY window_start, window_end, window_time");
        assertThat(windows).contains("WATERMARK FOR `at` AS SOURCE_WATERMARK()").doesNotContain("PRIMARY KEY");
        PlannedScript daily = read(
                windows,
                "SELECT SUM(n) AS n FROM TUMBLE(TABLE t, DESCRIPTOR(`at`), INTERVAL '1' DAY) GROUP BY window_start, window_end");
        assertThat(nodes(daily)).contains("stream-exec-watermark-assigner");
        assertThat(daily.compiled().json()).doesNotContain("WatermarkPushDown");

        String newest = declaration("CREATE MATERIALIZED VIEW t" + WITH + "AS SELECT country, amount, ts FROM sales"
                + " QUALIFY ROW_NUMBER() OVER (PARTITION BY country ORDER BY ts DESC) = 1");
        assertThat(nodes(read(
                        newest,
                        "SELECT t.amount FROM sales s JOIN t FOR SYSTEM_TIME AS OF s.ts ON s.country = t.country")))
                .contains("stream-exec-temporal-join");

        assertThat(declaration("CREATE TABLE t" + WITH + "AS SELECT ts, COUNT(*) AS n FROM sales GROUP BY ts"))
                .doesNotContain("WATERMARK");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT region, n FROM regions WHERE region = 'watch'                                | region
            SELECT n FROM regions WHERE region = 'watch' AND n > 3                              | ""
            SELECT region, n FROM regions WHERE region <> 'watch'                               | region
            SELECT n FROM regions WHERE region = 'watch' OR n > 3                               |
            SELECT region, hall, n FROM halls WHERE region = 'watch'                            | region,hall
            SELECT country, COUNT(*) AS n FROM sales WHERE country = 'DE' GROUP BY country      | country
            """)
    void aFilterOnTheKeyDoesNotMakeEachValueAnotherAlert(String query, String alertKey) {
        String keyed = "CREATE TABLE %s (region STRING, hall INT, n BIGINT, PRIMARY KEY (%s) NOT ENFORCED)"
                + " WITH ('connector' = 'served', " + BROKER + ");";
        PlannedTable alerts = plan(keyed.formatted("regions", "region") + keyed.formatted("halls", "region, hall")
                        + "CREATE TABLE t WITH ('alert' = 'true', " + BROKER + ") AS " + query)
                .sinks()
                .get(0);

        String byDefault = alerts.primaryKey().contains("$n") ? null : String.join(",", alerts.primaryKey());
        assertThat(alerts.options().getOrDefault("alert.key", byDefault)).isEqualTo(alertKey);
    }

    @Test
    void readersDoNotSeeHiddenColumns() {
        String declaration = "CREATE TABLE t (n BIGINT, `$row` INT NOT NULL, PRIMARY KEY (`$row`) NOT ENFORCED)"
                + " WITH ('connector' = 'served', " + BROKER + ")";
        PlannedScript reader = read(declaration, "SELECT a.*, b.n AS m FROM t a, t b");
        assertThat(reader.sinks().get(0).columns())
                .extracting(PlannedTable.Column::name)
                .containsExactly("n", "m");
        assertThat(MaintainedTables.declaration(reader.sources().get(0))).contains("PRIMARY KEY (`$row`)");
        assertThatThrownBy(() -> read(declaration, "SELECT `$row` FROM t")).hasMessageContaining("$row");
    }

    @Test
    void aReaderCompletesTombstonesBeforeItComputesWithThem() {
        String counts =
                declaration("CREATE TABLE t" + WITH + "AS SELECT country, COUNT(*) AS n FROM sales GROUP BY country");

        assertThat(nodes(plan(counts + "; CREATE TABLE copy" + WITH + "AS SELECT country, n + 1 AS m FROM t")))
                .contains("stream-exec-changelog-normalize");
    }

    @Test
    void aLaterStatementDoesNotSeeHiddenColumns() {
        PlannedScript planned = plan("CREATE TABLE t" + WITH + "AS SELECT COUNT(*) AS n FROM sales; CREATE TABLE u"
                + WITH + "AS SELECT * FROM t");

        assertThat(planned.sinks()).hasSize(2).allSatisfy(table -> {
            assertThat(table.columns()).extracting(PlannedTable.Column::name).containsExactly("n", "$row");
            assertThat(table.primaryKey()).containsExactly("$row");
        });
    }

    @Test
    void aSessionShowsReplacesAndDropsATableWithHiddenColumns() {
        SqlSession session = new SqlSession(PlannerOptions.defaults());
        String total = " MATERIALIZED VIEW t COMMENT 'all sales'" + WITH + "AS SELECT COUNT(*) AS n FROM sales";
        session.execute(statement(SALES));
        session.planInserts(List.of(statement("CREATE" + total)));
        session.planInserts(List.of(statement("CREATE OR REPLACE" + total)));

        assertThat(session.execute(statement("SHOW CREATE TABLE t")).toString()).contains("all sales", "$row");
        assertThat(session.execute(statement("DESCRIBE t")).toString()).doesNotContain("$row");
        session.execute(statement("DROP MATERIALIZED VIEW t"));
        assertThatThrownBy(() -> session.planQuery(statement("SELECT * FROM t"), false))
                .hasMessageContaining("does not exist");
    }

    @Test
    void aDeclaredKeyNeedsNoConflictClauseIfItIsUnique() {
        String head = "CREATE MATERIALIZED TABLE t (PRIMARY KEY (id) NOT ENFORCED)" + WITH;
        String newest = "(SELECT id, MAX(country) AS country FROM sales GROUP BY id) s";
        assertThat(plan(head + "AS SELECT id, revenue FROM " + newest + " JOIN (" + REVENUE + ") r USING (country)")
                        .sinks()
                        .get(0)
                        .primaryKey())
                .containsExactly("id");
        assertThatThrownBy(() -> plan(head + "AS SELECT id, COUNT(*) AS n FROM sales GROUP BY id, country"))
                .isInstanceOfSatisfying(
                        SqlError.class, e -> assertThat(e.hint()).startsWith("Remove the PRIMARY KEY"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            -n,land  | SELECT country, COUNT(*) AS n FROM sales GROUP BY country ORDER BY n DESC NULLS LAST, 1
            -n,land  | (SELECT s.country, count(*) n FROM sales s GROUP BY s.country ORDER BY COUNT(*) DESC, s.country)
            land     | SELECT country, id FROM sales ORDER BY country, amount, id
                     | SELECT country, COUNT(*) AS n FROM sales GROUP BY country ORDER BY n LIMIT 3
            """)
    void anOrderWithoutALimitIsTheDefaultOrder(String order, String query) {
        PlannedScript script = plan("CREATE MATERIALIZED VIEW t (land)" + WITH + "AS " + query);

        assertThat(script.compiled().json()).doesNotContain("stream-exec-sort_");
        assertThat(String.join(",", Serving.descriptor(script.sinks().get(0)).order()))
                .isEqualTo(order == null ? "" : order);
    }

    @Test
    void rowsThatCouldNotBeRetractedAreRefused() {
        String statement = "CREATE TABLE t" + WITH + "AS SELECT COUNT(*) AS n, UUID() AS u FROM sales GROUP BY id";
        assertThatThrownBy(() -> plan(statement))
                .hasMessageStartingWith("t.sql:2:" + (statement.indexOf("UUID") + 1) + ": UUID has another value");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            NOW  | SELECT id, SUM(n * SECOND(NOW())) AS late FROM c GROUP BY id
            NOW  | SELECT n < SECOND(NOW()) AS late, COUNT(*) AS ids FROM c GROUP BY n < SECOND(NOW())
                 | SELECT id, SUM(n * HOUR(NOW())) AS late FROM c GROUP BY id
                 | SELECT id, SUM(CASE WHEN t < NOW() THEN n END) AS late FROM c GROUP BY id
                 | SELECT t < NOW() AS late, COUNT(*) AS ids FROM c GROUP BY t < NOW()
                 | SELECT id, SUM(RAND()) AS r FROM sales WHERE ts < NOW() GROUP BY id
                 | SELECT id, PROCTIME() AS arrived FROM sales WHERE ts < NOW() AND id > 0
            RAND | SELECT n, COUNT(*) AS ids FROM c WHERE RAND() < n - 1 GROUP BY n
            RAND | SELECT a.n, SUM(b.r) AS r FROM c a JOIN (SELECT id, RAND() AS r FROM c) b ON a.n = b.id GROUP BY a.n
                 | SELECT n, COUNT(*) AS ids, CURRENT_ROW_TIMESTAMP() AS seen FROM c WHERE t < NOW() GROUP BY n
                 | SELECT id, SUM(CASE WHEN ts < NOW() THEN 1 END) AS late FROM sales GROUP BY id
            """)
    void aggregatesOfVolatileValuesAreRefusedOverRowsThatChange(String function, String query) {
        String line =
                "CREATE VIEW c AS SELECT id, country, COUNT(*) AS n, MAX(ts) AS t FROM sales GROUP BY id, country;"
                        + " CREATE MATERIALIZED VIEW v" + WITH + "AS " + query;
        if (function == null) {
            assertThat(plan(line).sinks()).hasSize(1);
        } else {
            assertThatThrownBy(() -> plan(line))
                    .hasMessageStartingWith(
                            "t.sql:2:" + (line.indexOf(function) + 1) + ": " + function + " has another value");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            INTEGER_AVERAGE | AVG(amount)  | SELECT AVG(amount * 1.0) AS a, AVG(amount) AS b FROM sales
            INTEGER_AVERAGE | AVG(id)      | SELECT AVG(id) OVER (ORDER BY ts) AS a FROM sales
            INTEGER_AVERAGE | STDDEV_POP   | SELECT STDDEV_POP(id) AS s, VARIANCE(id * 1e0) AS v FROM sales
            DECIMAL_WITHOUT_SCALE | NUMERIC | SELECT CAST(id AS DECIMAL(9)) AS a, CAST(id AS NUMERIC) AS b FROM sales
            DATE_PATTERN    | 'YYYY-MM'    | SELECT DATE_FORMAT(ts, 'YYYY-ww') AS w, DATE_FORMAT(COALESCE(ts, ts), 'YYYY-MM') AS m FROM sales
            HIDDEN_COLUMN   | `$max`       | SELECT id AS `$max`, ts FROM sales
            DATE_PATTERN    | 'MM-DD'      | SELECT DATE_FORMAT(ts, 'yyyy-DDD') AS d, DATE_FORMAT(ts, 'MM-DD') AS m FROM sales
                            |              | SELECT id FROM sales WHERE ts > NOW() - INTERVAL '1' DAY AND HOUR(NOW()) = amount
            ARRIVAL_TIME    | PROCTIME()   | SELECT id FROM sales WHERE ts > PROCTIME() - INTERVAL '1' HOUR
                            |              | SELECT id, PROCTIME() AS arrived, CURRENT_ROW_TIMESTAMP() AS seen FROM sales
                            |              | SELECT n, seen FROM stamped
            UNBOUNDED_STATE | JOIN sales   | SELECT a.id FROM sales a JOIN sales b ON a.id = b.amount
            UNBOUNDED_STATE | DISTINCT id  | SELECT country, COUNT(DISTINCT id) AS n FROM sales GROUP BY country
            UNBOUNDED_STATE | DISTINCT cou | SELECT DISTINCT country FROM sales
            UNBOUNDED_STATE | ROW_NUMBER   | SELECT id, amount FROM sales QUALIFY ROW_NUMBER() OVER (PARTITION BY id ORDER BY ts) = 1
                            |              | SELECT country, AVG(CAST(amount AS DOUBLE)) AS a FROM sales GROUP BY country
                            |              | SELECT DISTINCT country FROM today
                            |              | SELECT /*+ STATE_TTL('a' = '1d', 'b' = '1d') */ a.id FROM sales a JOIN sales b ON a.id = b.amount
                            |              | SELECT DISTINCT n FROM few
            """)
    void warningsAreAtTheirPlace(SqlWarning.Kind kind, String place, String query) {
        String line = "CREATE VIEW today AS SELECT * FROM sales WHERE ts >= CURRENT_DATE;"
                + " CREATE TABLE stamped (n INT, seen AS LOCALTIMESTAMP) WITH ('connector' = 'datagen');"
                + " CREATE TABLE few (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '3');"
                + " CREATE MATERIALIZED VIEW t" + WITH + "AS " + query;

        assertThat(plan(line).warnings().stream().map(warning -> warning.kind() + " " + warning.position()))
                .isEqualTo(kind == null ? List.of() : List.of(kind + " t.sql:2:" + (line.indexOf(place) + 1)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            NOW() AS     | SELECT id, NOW() AS seen FROM sales WHERE ts > NOW() - INTERVAL '1' HOUR
            NOW()) =     | SELECT id FROM sales WHERE ts > NOW() - INTERVAL '1' DAY AND SECOND(NOW()) = amount
            CURRENT_DATE | SELECT COUNT(*) AS n FROM TUMBLE(TABLE today, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end
            NOW())       | SELECT * FROM sales MATCH_RECOGNIZE (ORDER BY ts MEASURES A.id AS a PATTERN (A) DEFINE A AS A.ts < NOW())
            NOW() AS a   | SELECT * FROM sales MATCH_RECOGNIZE (ORDER BY ts MEASURES NOW() AS a PATTERN (A) DEFINE A AS A.id > 1)
            NOW() AS s   | SELECT n, NOW() AS s FROM stamped
            """)
    void aClockThatWouldStandStillIsRefusedAtItsPlace(String place, String query) {
        String line = "CREATE VIEW today AS SELECT * FROM sales WHERE ts >= CURRENT_DATE;"
                + " CREATE TABLE stamped (n INT, seen AS LOCALTIMESTAMP) WITH ('connector' = 'datagen');"
                + " CREATE MATERIALIZED VIEW t" + WITH + "AS " + query;

        assertThatThrownBy(() -> plan(line))
                .hasMessageStartingWith("t.sql:2:" + (line.indexOf(place) + 1) + ": Table 't' cannot keep this");
    }

    @Test
    void aChangelogWithAKeyIsNormalizedOrHasAWarning() {
        String option = "millrace.changelog.normalize";
        String table = "CREATE TABLE accounts (id INT PRIMARY KEY NOT ENFORCED, cents INT) WITH ("
                + TestProjectFolder.KAFKA.replace("${BROKER}", "localhost:1").replace("'json'", "'debezium-json'")
                + ");";
        String sum = table + "CREATE MATERIALIZED VIEW t" + WITH + "AS SELECT SUM(cents) AS cents FROM accounts";
        PlannedScript normalized = plan(sum);
        assertThatThrownBy(() -> plan(sum.replace(" PRIMARY KEY NOT ENFORCED", "")))
                .hasMessageContaining("Table 'accounts' has change events, so it needs a PRIMARY KEY");
        PlannedScript plain = plan("SET '" + option + "' = 'false';" + sum);
        PlannedScript byFlink = plan("SET 'table.exec.source.cdc-events-duplicate' = 'true';" + sum);
        PlannedScript copy = plan(table + "CREATE TABLE seen WITH ('connector' = 'print') AS SELECT * FROM accounts");

        assertThat(normalized.configuration()).containsEntry(option, "true");
        assertThat(plain.configuration()).containsEntry(option, "false");
        assertThat(List.of(byFlink, copy))
                .noneMatch(script -> script.configuration().containsKey(option));
        assertThat(List.of(normalized, plain, byFlink))
                .allMatch(script -> script.warnings().isEmpty());
        assertThat(copy.warnings())
                .singleElement()
                .matches(warning -> warning.hint().contains(option));

        String ofFiles = sum.replaceFirst(
                "'connector' = 'kafka'.*?'format'", "'connector' = 'filesystem', 'path' = '/changes', 'format'");
        assertThat(plan(ofFiles).warnings())
                .singleElement()
                .matches(warning -> warning.hint().contains(option + "' = 'true'"));
        PlannedScript tolerant = plan("SET '" + option + "' = 'true';" + ofFiles);
        assertThat(tolerant.warnings()).isEmpty();
        assertThat(tolerant.plan(getClass().getClassLoader()).nodes()).anyMatch(ChangelogNormalize.class::isInstance);
    }

    @Test
    void aWatermarkThatHasNoEffectGetsAWarning() {
        String line = "CREATE TABLE t (WATERMARK FOR ts AS ts)" + WITH + "AS SELECT id, ts FROM sales";

        assertThat(plan(line).warnings().stream().map(warning -> warning.kind() + " " + warning.position()))
                .containsExactly("IGNORED_CLAUSE t.sql:2:17");
    }

    @Test
    void warningsAndEventTimeComeBackFromThePlanCache(@TempDir Path cache) {
        Script script = Script.of(
                "t.sql", SALES + "CREATE TABLE t" + WITH + "AS SELECT ts, AVG(id) OVER (ORDER BY ts) AS a FROM sales");
        PlannerOptions options = PlannerOptions.defaults().withCacheDirectory(cache);
        PlannedScript first = Planner.plan(script, options);

        assertThat(first.warnings()).hasSize(1);
        assertThat(first.sinks().get(0).eventTime()).isEqualTo("ts");
        assertThat(Planner.plan(script, options)).isEqualTo(first);
    }

    private static SqlStatement statement(String sql) {
        return Script.of("t.sql", sql).statements().get(0);
    }

    private static String declaration(String sql) {
        return MaintainedTables.declaration(plan(sql).sinks().get(0));
    }

    private static PlannedScript read(String declaration, String query) {
        return plan(declaration + "; CREATE TABLE seen WITH ('connector' = 'print') AS " + query);
    }

    private static List<String> nodes(PlannedScript script) {
        return CompiledPlanJson.parse(script.compiled().json()).nodes().stream()
                .map(CompiledPlanJson::type)
                .toList();
    }

    private static PlannedScript plan(String sql) {
        return Planner.plan(
                Script.of("t.sql", SALES + sql), PlannerOptions.defaults().withCacheDirectory(null));
    }
}
