package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each kind of edit means for the state. An edit replaces one text in {@link #SQL}. */
class StateMappingTest {
    private static final String SQL = """
            SET 'table.local-time-zone' = 'UTC';
            CREATE TABLE sales (shop STRING, item INT, cents BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND)
            WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json', 'properties.bootstrap.servers' = 'one:1',
              'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE stored (shop STRING, total BIGINT, PRIMARY KEY (shop) NOT ENFORCED)
            WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://db/shop?user=a', 'table-name' = 't', 'username' = 'u', 'password' = 'spring');
            CREATE TABLE hook (shop STRING) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:1/a');
            INSERT INTO stored SELECT shop, SUM(cents) AS total FROM sales WHERE cents > 0 GROUP BY shop;
            INSERT INTO hook SELECT shop FROM sales WHERE cents > 100;
            CREATE TABLE most AS SELECT MAX(n) AS n FROM (SELECT item, COUNT(*) AS n FROM sales WHERE item > 7 GROUP BY item);
            """;

    private static PipelineRuntime runtime;
    private static PlannedScript before;

    @BeforeAll
    static void plan() {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        runtime = PipelineRuntime.createOffline("localhost:9092", new Terminal());
        before = runtime.plan(Script.of("a.sql", SQL));
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'spring'              | 'summer', 'sink.max-retries' = '9'        | exact
            user=a                | user=b                                    | exact
            one:1                 | two:2                                     | exact
            SET                   | SET 'execution.checkpointing.interval' = '1 min'; SET | exact
            (shop STRING, item    | (note STRING, shop STRING, item           | exact
            SUM(cents) AS total   | SUM(cents) AS other                       | exact
            cents > 100           | cents > 200                               | exact
            1:1/a                 | 1:1/b                                     | exact
            INSERT INTO stored    | --                                        | exact, drops state
            db/shop               | db/other                                  | from now on
            cents > 0             | cents > 5                                 | from now on
            SUM(cents)            | SUM(cents * 2)                            | from now on, drops state, empty: SUM in the GroupAggregate for stored
            shop, SUM(cents) AS total FROM sales WHERE cents > 0 GROUP BY shop | UPPER(shop), SUM(cents) FROM sales GROUP BY UPPER(shop) | from now on, drops state, empty: the GroupAggregate for stored
            item > 7              | item > 8                                  | impossible: the GroupAggregate for most
            INTERVAL '1' SECOND   | INTERVAL '2' SECOND                       | impossible: the GroupAggregate for most
            'UTC'                 | 'Asia/Tokyo'                              | impossible: the GroupAggregate for most
            'topic' = 'sales'     | 'topic' = 'other'                         | impossible: the GroupAggregate for most
            """)
    void verdict(String text, String replacement, String expected) {
        assertThat(SQL).containsOnlyOnce(text);
        PlannedScript after = runtime.plan(Script.of("a.sql", SQL.replace(text, replacement)));

        assertThat(describe(Objects.requireNonNull(runtime.map(before, after)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ONE_PHASE | TUMBLE  | SUM(cents), COUNT(*) | COUNT(*), MAX(item), SUM(cents) | empty: MAX in the WindowAggregate for sums
            TWO_PHASE | TUMBLE  | SUM(cents), COUNT(*) | COUNT(*), MAX(item), SUM(cents) | empty: MAX in the GlobalWindowAggregate for sums
            TWO_PHASE | TUMBLE  | SUM(cents)           | SUM(cents * 2)                  | drops state, empty: SUM in the GlobalWindowAggregate for sums
            AUTO      | SESSION | SUM(cents)           | MAX(item), SUM(cents)           | empty: MAX in the WindowAggregate for sums
            """)
    void windowsKeepTheCallsThatStay(String phases, String function, String calls, String newCalls, String expected) {
        String sql = SQL.substring(0, SQL.indexOf("CREATE TABLE stored"))
                + """
                SET 'table.optimizer.agg-phase-strategy' = '%s';
                CREATE TABLE sums AS SELECT shop, window_start, window_end, %%s
                  FROM TABLE(%s(TABLE sales%s, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY shop, window_start, window_end;
                """.formatted(phases, function, function.equals("SESSION") ? " PARTITION BY shop" : "");
        PlannedScript old = runtime.plan(Script.of("a.sql", sql.formatted(calls)));
        PlannedScript edited = runtime.plan(Script.of("a.sql", sql.formatted(newCalls)));
        PlannedScript longer =
                runtime.plan(Script.of("a.sql", sql.formatted(calls).replace("'1' HOUR", "'2' HOUR")));

        assertThat(describe(Objects.requireNonNull(runtime.map(old, edited)))).isEqualTo("from now on, " + expected);
        assertThat(describe(Objects.requireNonNull(runtime.map(old, longer)))).contains("drops state, empty: the ");
    }

    private static String describe(StateMapping mapping) {
        return mapping.obstacle()
                .map(operator -> "impossible: " + operator)
                .orElse((mapping.isExact("hook"::equals) ? "exact" : "from now on")
                        + (mapping.dropsState() ? ", drops state" : "")
                        + (mapping.startingEmpty().isEmpty()
                                ? ""
                                : ", empty: " + String.join(", ", mapping.startingEmpty())));
    }
}
