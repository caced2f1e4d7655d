package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.conformance.Failures;
import io.millrace.conformance.FlinkJobs;
import io.millrace.conformance.oracle.Choices;
import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.engines.FlinkDifference;
import io.millrace.plan.engines.FlinkDifferences;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.OptimizerChoice;
import io.millrace.planner.PlannedQuery;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.SqlSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.planner.factories.TestValuesTableFactory;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our plans on Flink's operators give the rows of a database. Random queries take {@code -Doracle.seeds=N} and {@code -Doracle.from=M}. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueriesOnFlinkTest {
    /** With these, Flink's result depends on the order in which its sources are read. */
    private static final Set<FlinkDifference> BY_CHANCE = Set.of(
            FlinkDifference.UNMATCHED_ROW,
            FlinkDifference.LATE_VERSION,
            FlinkDifference.SCALAR_SUBQUERY,
            FlinkDifference.TIES);

    private final FlinkJobs cluster = new FlinkJobs();
    private final Database database = new Database(InputTables.ALL);
    private final SqlSession ours = DatabaseJudge.newSession(InputTables.ALL);
    private final SqlSession flinks = DatabaseJudge.newSession(InputTables.ALL, OptimizerChoice.FLINK);
    private final Map<String, List<Row>> streams = new HashMap<>();

    QueriesOnFlinkTest() throws Exception {
        DataMaker maker = new DataMaker(Choices.ofSeed(1));
        for (InputTable table : InputTables.ALL) {
            TableData data = maker.data(table, 25);
            database.load(data);
            streams.put(
                    table.name(),
                    data.changes().stream()
                            .map(change ->
                                    Row.ofKind(change.kind(), change.values().toArray()))
                            .toList());
        }
        streams.put(
                "stamps",
                IntStream.range(0, LookupMaker.KEYS)
                        .mapToObj(id -> Row.of(id, id % 3, 0))
                        .toList());
    }

    @AfterAll
    void close() throws Exception {
        cluster.close();
        database.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, (SELECT a.g FROM accounts a WHERE a.id + 1 = o.id) FROM notes o",
                "SELECT v + 1 FROM (SELECT id AS v FROM notes UNION ALL SELECT n FROM notes) t",
                "SELECT g, COUNT(*), SUM(n) FROM notes WHERE id < -100 GROUP BY ROLLUP (g)",
                "SELECT id, r FROM (SELECT id, ROW_NUMBER() OVER (ORDER BY id DESC) AS r FROM items) t WHERE r <= id",
                "SELECT n FROM notes EXCEPT ALL SELECT n FROM items",
                "SELECT id, n IN (SELECT n FROM items) FROM notes WHERE g NOT IN ('', 'x') AND id IN (1, 2, 3)",
                "SELECT id FROM events WHERE ts > TIMESTAMP '2001-01-01 00:00:00' AND CAST(ts AS TIME) <> TIME '23:59:00'"
            })
    void adaptedNodesGiveTheRightRows(String sql) throws Exception {
        assertThat(run(plan(ours, sql))).isEqualTo(database.query(sql));
    }

    @Test
    void miniBatchesKeepTheRows() throws Exception {
        SqlSession session = DatabaseJudge.newSession(InputTables.ALL);
        Map.of("enabled", "true", "allow-latency", "1 s", "size", "5")
                .forEach((key, value) -> session.execute(
                        MaintainedTable.statement("SET 'table.exec.mini-batch." + key + "' = '" + value + "'")));
        for (String calls : List.of("COUNT(DISTINCT n), SUM(n)", "COUNT(*), MAX(ts), SUM(n)")) {
            String sql = "SELECT g, " + calls + " FROM events GROUP BY g";
            assertThat(run(plan(session, sql))).isEqualTo(database.query(sql));
        }
    }

    @Test
    void aViewWithoutAKeyNumbersItsEqualRows() throws Exception {
        String sql = "SELECT g, n FROM lines";
        PlannedScript view =
                ours.planInserts(List.of(MaintainedTable.statement("CREATE MATERIALIZED VIEW v AS " + sql)));
        assertThat(DatabaseJudge.folded(changes(view), 2)).isEqualTo(database.query(sql));
    }

    @Test
    void noRandomQueryGetsAWorseAnswerThanFromFlinksOptimizer() {
        long from = Long.getLong("oracle.from", 0);
        List<String> findings = new ArrayList<>();
        int right = 0;
        for (long seed = from; seed < from + Integer.getInteger("oracle.seeds", 10); seed++) {
            String sql = new QueryMaker(Choices.ofSeed(seed), InputTables.ALL)
                    .query()
                    .sql();
            String expected = outcome(() -> database.query(Dialects.database(sql)));
            String actual = outcome(() -> run(plan(ours, sql)));
            if (actual.equals(expected)) {
                right++;
                continue;
            }
            boolean isWorse = outcome(() -> run(plan(flinks, sql))).equals(expected);
            String finding = "Seed " + seed + (isWorse ? " is worse: " : " is wrong with both: ") + actual + "\n"
                    + expected + "\n" + Dialects.flink(sql);
            System.out.println(finding);
            if (isWorse && !dependsOnChance(sql)) {
                findings.add(finding);
            }
        }
        System.out.println(right + " random queries are right on Flink");
        assertThat(findings).isEmpty();
        assertThat(right).isPositive();
    }

    private boolean dependsOnChance(String sql) {
        Plan plan = PlanReader.read(plan(ours, sql).script().planJson());
        return !Collections.disjoint(
                BY_CHANCE, FlinkDifferences.of(plan, (Sink) plan.roots().get(0), scan -> Set.of(RowKind.values())));
    }

    private static String outcome(Callable<List<String>> rows) {
        try {
            return rows.call().toString();
        } catch (Exception | AssertionError e) {
            return Failures.reason(e);
        }
    }

    private static PlannedQuery plan(SqlSession session, String sql) {
        return session.planQuery(MaintainedTable.statement(Dialects.flink(sql)), true);
    }

    private List<String> run(PlannedQuery query) throws Exception {
        return DatabaseJudge.folded(changes(query.script()), query.columns().size());
    }

    private List<Row> changes(PlannedScript script) throws Exception {
        TestValuesTableFactory.clearAllData();
        CompiledPlanJson json = CompiledPlanJson.parseExact(script.planJson());
        for (ObjectNode node : json.nodes()) {
            for (JsonNode table : List.of(CompiledPlanJson.sourceTable(node), CompiledPlanJson.lookupTable(node))) {
                if (CompiledPlanJson.optionsOf(table) instanceof ObjectNode options) {
                    options.put(
                            "data-id",
                            TestValuesTableFactory.registerData(streams.get(
                                    table.path("identifier").asText().replaceAll(".*\\.|`", ""))));
                }
            }
            if (CompiledPlanJson.optionsOf(CompiledPlanJson.sinkTable(node)) instanceof ObjectNode options) {
                node.withObject("/dynamicTableSink/table/resolvedTable/schema")
                        .remove("primaryKey"); // this connector takes no nullable one
                options.removeAll().put("connector", "values").put("sink-insert-only", "false");
            }
        }
        FlinkJobs.load(cluster.environment(Configuration.fromMap(script.configuration())), json.toJson())
                .execute()
                .await(1, TimeUnit.MINUTES);
        return TestValuesTableFactory.getRawResults(script.sinks().get(0).name());
    }
}
