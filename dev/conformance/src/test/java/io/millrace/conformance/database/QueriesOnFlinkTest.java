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
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;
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
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueriesOnFlinkTest {
    /** With these, Flink's result depends on the order in which its sources are read. */
    private static final Set<FlinkDifference> BY_CHANCE = Set.of(
            FlinkDifference.UNMATCHED_ROW,
            FlinkDifference.LATE_VERSION,
            FlinkDifference.SCALAR_SUBQUERY,
            FlinkDifference.TIES);

    /** Parts of the listed queries that meet differences 2, 8 and 21. */
    private static final List<String> WRONG_ON_FLINK =
            List.of("max(name) FROM t WHERE id < 0", "sum(price) / (SELECT", "OFFSET 2 FETCH");

    private final FlinkJobs cluster = new FlinkJobs();
    private final Database database = new Database(InputTables.ALL);
    private final SqlSession ours = DatabaseJudge.newSession(InputTables.ALL);
    private final SqlSession flinks = DatabaseJudge.newSession(InputTables.ALL, OptimizerChoice.FLINK);
    private final Map<String, List<Row>> streams = new HashMap<>();
    private final List<TableData> inputs = new ArrayList<>();

    QueriesOnFlinkTest() throws Exception {
        DataMaker maker = new DataMaker(Choices.ofSeed(1));
        for (InputTable table : InputTables.ALL) {
            TableData data = maker.data(table, 25);
            database.load(data);
            inputs.add(data);
            stream(data);
        }
        streams.put(
                "stamps",
                IntStream.range(0, LookupMaker.KEYS)
                        .mapToObj(id -> Row.of(id, id % 3, 0))
                        .toList());
    }

    private void stream(TableData data) {
        streams.put(
                data.table().name(),
                data.changes().stream()
                        .map(change -> Row.ofKind(change.kind(), change.values().toArray()))
                        .toList());
    }

    @AfterAll
    void close() throws Exception {
        cluster.close();
        database.close();
    }

    @Tag("slow")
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

    @Tag("slow")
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

    @Tag("slow")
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
            if (isWorse && !dependsOnChance(plan(ours, sql).script())) {
                findings.add(finding);
            }
        }
        System.out.println(right + " random queries are right on Flink");
        assertThat(findings).isEmpty();
        assertThat(right).isPositive();
    }

    /** A sample; all with {@code -Dpostgres.every=1}. */
    @Tag("slow")
    @Test
    void viewsInPostgresDialectHaveTheNativeRows() throws Exception {
        List<TableData> data = PostgresTables.data(1);
        List<String> pairs = PostgresTables.lines("extensions.sql");
        List<String> findings = differences(
                PostgresExtensionsTest.session(),
                inputs,
                IntStream.range(0, pairs.size() / 2)
                        .mapToObj(i -> pairs.get(2 * i))
                        .toList());
        data.forEach(this::stream);
        findings.addAll(differences(
                PostgresView.session(PostgresTables.TABLES, "UTC"), data, PostgresTables.lines("queries.sql")));
        assertThat(findings).isEmpty();
    }

    private List<String> differences(SqlSession session, List<TableData> data, List<String> queries) throws Exception {
        List<String> findings = new ArrayList<>();
        for (int i = 0; i < queries.size(); i += Integer.getInteger("postgres.every", 10)) {
            String sql = queries.get(i);
            if (!Pattern.compile(System.getProperty("postgres.only", ""))
                    .matcher(sql)
                    .find()) {
                continue;
            }
            PostgresView view = new PostgresView(
                    session, sql, data.stream().map(TableData::table).toList());
            String expected = shown(view, view.rows(data, NativeQuery.Cut.AT_ONCE, 1));
            String actual;
            try {
                actual = shown(view, view.rows(changes(view.script)));
            } catch (FlinkJobs.RefusedException e) {
                System.out.println("Refused: " + e.getMessage() + " " + sql);
                continue;
            } catch (Exception | AssertionError e) {
                actual = Failures.reason(e);
            }
            if (!actual.equals(expected)) {
                String finding = sql + "\n    " + actual + "\n    " + expected;
                boolean isKnown = dependsOnChance(view.script)
                        || isBeyondFlink(view.script)
                        || WRONG_ON_FLINK.stream().anyMatch(sql::contains);
                System.out.println((isKnown ? "Known: " : "Differs: ") + finding);
                if (!isKnown) {
                    findings.add(finding);
                }
            }
        }
        return findings;
    }

    /** Flink never backtracks in a pattern. */
    private static boolean isBeyondFlink(PlannedScript script) {
        return script.planJson().contains("PATTERN_QUANTIFIER");
    }

    private static String shown(PostgresView view, List<Row> rows) {
        return rows.stream()
                .map(row -> IntStream.range(0, view.columns().size())
                        .mapToObj(i -> PostgresValues.shown(row.getField(i)))
                        .toList()
                        .toString())
                .sorted()
                .toList()
                .toString();
    }

    private static boolean dependsOnChance(PlannedScript script) {
        Plan plan = PlanReader.read(script.planJson());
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
        }
        TableEnvironment environment = cluster.environment(Configuration.fromMap(script.configuration()));
        CollectingSinks.CHANGES.clear();
        environment.loadModule("sinks", new CollectingSinks());
        script.functions().forEach((name, type) -> environment.createTemporarySystemFunction(name, type, List.of()));
        FlinkJobs.load(environment, json.toJson()).execute().await(1, TimeUnit.MINUTES);
        return List.copyOf(CollectingSinks.CHANGES);
    }
}
