package io.millrace.conformance.database;

import static io.millrace.conformance.database.MaintainedTable.statement;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.conformance.oracle.Choices;
import io.millrace.plan.Calc;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedScript;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While rows arrive and the clock advances, a maintained table becomes what a database answers at the clock's last reading. */
@Tag("slow")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TemporalFiltersTest {
    private static final int FIRST_SEED = Integer.getInteger("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 4);
    /** Event times are seconds after this, and the column {@code accounts.d} is half days after it. */
    private static final Instant START = Instant.parse("2024-02-28T23:59:30Z");

    private final SqlSession session = new SqlSession(PlannerOptions.defaults());
    private Database database;

    @BeforeAll
    void start() throws Exception {
        database = new Database(InputTables.ALL);
        session.execute(statement("SET 'table.local-time-zone' = 'UTC'"));
        InputTables.ALL.forEach(table -> session.execute(statement(table.planned())));
    }

    @AfterAll
    void stop() throws Exception {
        if (database != null) {
            database.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, g FROM events WHERE ts > NOW() - INTERVAL '20' SECOND",
                "SELECT * FROM events WHERE CURRENT_TIMESTAMP - INTERVAL '20' SECOND <= ts AND n > 0",
                "SELECT g, MAX(n) AS m FROM events WHERE ts + INTERVAL '15' SECOND > LOCALTIMESTAMP GROUP BY g",
                "SELECT COUNT(*) AS c FROM events WHERE ts BETWEEN NOW() - INTERVAL '10' SECOND AND NOW()",
                "SELECT id FROM events WHERE ts < CURRENT_DATE",
                "SELECT id FROM events WHERE [[CAST(ts AS TIMESTAMP_LTZ(3))::ts]] <= NOW()",
                "SELECT id FROM events WHERE ts > [[TIMESTAMPADD(SECOND, -9, LOCALTIMESTAMP)::NOW() - INTERVAL 9 SECOND]]",
                "SELECT id FROM events WHERE [[TIMESTAMPDIFF(SECOND, ts, LOCALTIMESTAMP)::date_sub('second', ts, NOW())]]"
                        + " BETWEEN 2 AND 12",
                "SELECT id FROM events WHERE [[TIMESTAMPDIFF(MINUTE, CAST(ts AS TIMESTAMP_LTZ(3)), NOW())"
                        + "::date_sub('minute', ts, NOW())]] < 1",
                "SELECT id FROM accounts WHERE [[TIMESTAMPDIFF(SECOND, LOCALTIMESTAMP, ::date_sub('second', NOW(), ]]"
                        + "COALESCE(d, TIMESTAMP '9999-12-31 00:00:00')) - 1 > n",
                "SELECT id FROM accounts WHERE d + (12 / [[n::NULLIF(n, 0)]]) * INTERVAL '1' HOUR > LOCALTIMESTAMP",
                "SELECT g FROM events GROUP BY g HAVING MAX(ts) < NOW() - INTERVAL '5' SECOND",
                "SELECT id, n FROM rates WHERE ts >= NOW() - INTERVAL '20' SECOND",
                "SELECT e.id, i.n FROM events e JOIN items i ON e.id = i.id AND e.ts > NOW() - INTERVAL '20' SECOND",
                "SELECT i.id, e.n FROM items i LEFT JOIN events e ON e.id = i.id AND e.ts > NOW() - INTERVAL '9' SECOND",
                "SELECT id FROM items i WHERE NOT EXISTS"
                        + " (SELECT 1 FROM events e WHERE e.id = i.id AND e.ts > NOW() - INTERVAL '9' SECOND)",
                "SELECT e.id, n.g FROM events e JOIN notes n ON e.id = n.id"
                        + " WHERE e.ts + n.n * INTERVAL '5' SECOND > LOCALTIMESTAMP",
                "SELECT g, COUNT(*) AS c FROM events WHERE ts > NOW() - INTERVAL '20' SECOND GROUP BY g"
                        + " ORDER BY c DESC, g LIMIT 2",
                "SELECT id, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY ts) AS r FROM events"
                        + " WHERE ts > NOW() - INTERVAL '20' SECOND) t WHERE r = 1",
                "SELECT id, g FROM accounts WHERE d IS NULL OR d > NOW() - INTERVAL '1' DAY",
                "SELECT g, SUM(n) AS s FROM accounts WHERE CAST(d AS DATE) = CURRENT_DATE GROUP BY g",
                "SELECT n FROM accounts WHERE d >= [[FLOOR(LOCALTIMESTAMP TO DAY)::date_trunc('day', NOW())]]",
                "SELECT id FROM accounts WHERE NOT (d < CURRENT_DATE - INTERVAL '1' DAY)"
            })
    void theTableFollowsTheClock(String sql) throws Exception {
        assertFollowsTheClock(session, sql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT g, COUNT(*) FILTER (WHERE ts > NOW() - INTERVAL '20' SECOND) AS recent, COUNT(*) AS c FROM events GROUP BY g",
                "SELECT SUM(CASE WHEN NOT (d < NOW() - INTERVAL '1' DAY) THEN n ELSE 7 END) AS s, MAX(n) FILTER (WHERE CAST(d AS DATE) = CURRENT_DATE) AS m FROM accounts",
                "SELECT d < LOCALTIMESTAMP AS due, COUNT(*) AS c FROM accounts GROUP BY d < LOCALTIMESTAMP"
            })
    void theArgumentsOfAggregatesFollowTheClock(String sql) throws Exception {
        assertFollowsTheClock(session, sql);
    }

    private void assertFollowsTheClock(SqlSession session, String sql) throws Exception {
        MaintainedTable table = new MaintainedTable(session, "recent", Dialects.flink(sql), InputTables.ALL);
        assertThat(table.kindOfKey()).isNotEqualTo("none");

        Duration span = sql.contains("accounts") ? Duration.ofDays(3) : Duration.ofSeconds(90);
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            List<TableData> data = load(seed);
            Instant end = START.plus(span.multipliedBy(seed - FIRST_SEED + 1).dividedBy(SEEDS + 1));
            List<String> expected = database.query(at(end, Dialects.database(sql)));
            for (Cut cut : Cut.values()) {
                assertThat(table.fold(table.run(data, cut, seed, START, end)))
                        .as("seed %d, %s, at %s", seed, cut, end)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void anotherSinkOfTheSameViewJudgesEachRowOnce() throws Exception {
        session.execute(statement("CREATE VIEW fresh AS SELECT id FROM events WHERE ts > NOW() - INTERVAL '1' HOUR"));
        session.execute(statement("CREATE TABLE log (id INT) WITH ('connector' = 'served')"));
        PlannedScript both = session.planInserts(List.of(
                statement("CREATE MATERIALIZED VIEW kept AS SELECT * FROM fresh"),
                statement("INSERT INTO log SELECT * FROM fresh")));
        Plan plan = SoundPlan.of(
                        PlanReader.read(both.compiled().json()), scan -> Set.of(RowKind.INSERT), sink -> true, Map.of())
                .plan();

        Map<Boolean, List<PlanNode>> bySink = new HashMap<>();
        plan.roots().forEach(sink -> bySink.put(sink.description().contains("kept"), plan.upstream(sink)));
        assertThat(bySink.get(true)).anyMatch(TemporalFilter.class::isInstance);
        assertThat(bySink.get(false))
                .noneMatch(TemporalFilter.class::isInstance)
                .anyMatch(node -> node instanceof Calc calc
                        && String.valueOf(calc.condition()).contains("NOW"));
        assertThat(plan.nodes()).filteredOn(TableSourceScan.class::isInstance).hasSize(1);
    }

    private List<TableData> load(int seed) throws Exception {
        DataMaker maker = new DataMaker(Choices.ofSeed(seed));
        List<TableData> data = InputTables.ALL.stream().map(maker::data).toList();
        for (TableData table : data) {
            database.load(table);
        }
        return data;
    }

    private static String at(Instant time, String sql) {
        LocalDateTime local = LocalDateTime.ofInstant(time, ZoneOffset.UTC);
        String timestamp = local.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
        return sql.replaceAll("NOW\\(\\)|CURRENT_TIMESTAMP|LOCALTIMESTAMP", "TIMESTAMP '" + timestamp + "'")
                .replace("CURRENT_DATE", "DATE '" + local.toLocalDate() + "'");
    }
}
