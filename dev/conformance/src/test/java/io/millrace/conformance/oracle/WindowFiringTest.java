package io.millrace.conformance.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.graph.GraphCompiler;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.flink.table.planner.factories.TestValuesTableFactory;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Windows in GROUP BY under the options {@code table.exec.emit.*}: row by row the engine gives the changes that Flink gives,
 * and cut in any way the same table.
 */
@Tag("slow")
@Tag("extended")
class WindowFiringTest {
    private static final int FIRST_SEED = Integer.getInteger("oracle.from", 1);
    private static final int SEEDS = 1;
    private static final int IN_TIME = 3;
    private static final int OUT_OF_ORDER = 20;
    private static final LocalDateTime START = LocalDateTime.of(2024, 2, 28, 23, 59);
    private static final String AGGREGATES =
            "COUNT(*) AS c, SUM(v) AS s, MIN(v) AS m, COUNT(DISTINCT v) AS d, AVG(CAST(v AS DOUBLE) / 3) AS a";

    private static final String TUMBLE = "SELECT k, " + AGGREGATES + ", TUMBLE_END(ts, INTERVAL '10' SECOND) AS e"
            + " FROM t GROUP BY k, TUMBLE(ts, INTERVAL '10' SECOND)";
    private static final String HOP = "SELECT k, " + AGGREGATES
            + ", HOP_START(ts, INTERVAL '5' SECOND, INTERVAL '15' SECOND) AS b"
            + ", HOP_ROWTIME(ts, INTERVAL '5' SECOND, INTERVAL '15' SECOND) AS r"
            + " FROM t GROUP BY k, HOP(ts, INTERVAL '5' SECOND, INTERVAL '15' SECOND)";

    private static Oracle oracle;
    private static FlinkOracle flink;

    /** When windows fire, and whether rows are dropped or wait in vain, which then depends on how watermarks move. */
    enum Firing {
        EARLY(true, "early-fire.enabled=true early-fire.delay=0ms"),
        EARLY_AFTER_AN_HOUR(true, "early-fire.enabled=true early-fire.delay=1h"),
        LATE(true, "late-fire.enabled=true late-fire.delay=0ms allow-lateness=7s"),
        LATE_WITHOUT_END(false, "late-fire.enabled=true late-fire.delay=0ms allow-lateness=1d"),
        LATE_AFTER_AN_HOUR(true, "late-fire.enabled=true late-fire.delay=1h allow-lateness=1h"),
        EARLY_AND_LATE(
                true,
                "early-fire.enabled=true early-fire.delay=0ms late-fire.enabled=true late-fire.delay=0ms"
                        + " allow-lateness=4s"),
        EARLY_AND_LATE_AFTER_AN_HOUR(
                true,
                "early-fire.enabled=true early-fire.delay=0ms late-fire.enabled=true late-fire.delay=1h"
                        + " allow-lateness=2h");

        private final boolean usesTime;
        private final String options;

        Firing(boolean usesTime, String options) {
            this.usesTime = usesTime;
            this.options = options;
        }

        Map<String, String> settings() {
            Map<String, String> settings = new TreeMap<>();
            for (String option : options.split(" ")) {
                int equals = option.indexOf('=');
                settings.put("table.exec.emit." + option.substring(0, equals), option.substring(equals + 1));
            }
            return settings;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        oracle = new Oracle();
        flink = new FlinkOracle();
    }

    @AfterAll
    static void stop() {
        oracle.close();
        flink.close();
    }

    @ParameterizedTest
    @EnumSource
    void tumblingWindows(Firing firing) throws Exception {
        compare(firing, StreamTable.Mode.APPEND, TUMBLE);
    }

    @ParameterizedTest
    @EnumSource
    void hoppingWindows(Firing firing) throws Exception {
        compare(firing, StreamTable.Mode.APPEND, HOP);
    }

    @ParameterizedTest
    @EnumSource
    void rowsThatAreTakenBack(Firing firing) throws Exception {
        // Quarters add up exactly. Flink keeps the rounding errors of retracted rows, and the engine does not.
        compare(firing, StreamTable.Mode.RETRACT, TUMBLE.replace("/ 3", "/ 4"));
        compare(firing, StreamTable.Mode.RETRACT, HOP.replace("/ 3", "/ 4"));
    }

    @ParameterizedTest
    @EnumSource
    void aggregatesOverWindowsThatChange(Firing firing) {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            String query = "SELECT k, MAX(s), SUM(c) FROM (" + TUMBLE + ") GROUP BY k";
            compareTables(program(firing, table(StreamTable.Mode.APPEND, OUT_OF_ORDER, seed), query));
        }
    }

    /** Without late rows the table does not depend on how streams are cut into epochs. */
    @ParameterizedTest
    @EnumSource
    void epochsOfAnySize(Firing firing) {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            StreamTable table = table(StreamTable.Mode.APPEND, IN_TIME, seed);
            compareTables(program(firing, table, TUMBLE));
            compareTables(program(firing, table, HOP));
        }
    }

    /** One window has all rows, so that the result does not depend on the clock; only early firing shows it. */
    @ParameterizedTest
    @EnumSource(names = {"EARLY", "EARLY_AND_LATE"})
    void windowsOfProcessingTime(Firing firing) throws Exception {
        String query = "SELECT k, " + AGGREGATES + " FROM (SELECT *, PROCTIME() AS p FROM t)"
                + " GROUP BY k, TUMBLE(p, INTERVAL '10000' DAY(5))";
        compare(firing, StreamTable.Mode.APPEND, query);
    }

    private static void compare(Firing firing, StreamTable.Mode mode, String query) throws Exception {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            OracleProgram program = program(firing, table(mode, OUT_OF_ORDER, seed), query);
            compareTables(program);
            compareChanges(program);
        }
    }

    private static OracleProgram program(Firing firing, StreamTable table, String query) {
        return new OracleProgram(List.of(table), firing.settings(), query, firing.usesTime);
    }

    private static void compareTables(OracleProgram program) {
        Verdict verdict = oracle.judge(program);

        assertThat(verdict.detail()).isEmpty();
        assertThat(verdict.kind()).isEqualTo(Verdict.Kind.EQUAL);
        assertThat(verdict.expected()).isNotEmpty();
    }

    /** Which of the keys of a window comes first at its end is open, so changes are compared in the order of their text. */
    private static void compareChanges(OracleProgram program) throws Exception {
        try {
            FlinkOracle.Planned planned = flink.plan(program);
            EngineRun.Tables tables = new EngineRun.Tables(program);
            var graph = GraphCompiler.compile(
                    PlanReader.read(planned.json()),
                    tables,
                    planned.configuration(),
                    FunctionClasses.of(WindowFiringTest.class.getClassLoader()));
            new EngineRun(program, graph, tables, EngineRun.Mode.ROW_BY_ROW).run();
            flink.run(planned);
            assertThat(sorted(tables.sink().rows()))
                    .isEqualTo(sorted(TestValuesTableFactory.getRawResults(FlinkOracle.SINK)));
        } finally {
            flink.forget();
        }
    }

    private static List<String> sorted(List<Row> changes) {
        return changes.stream().map(Row::toString).sorted().toList();
    }

    /**
     * A row a second, under a watermark that allows for 2 seconds of disorder; some are taken back where the mode has that.
     *
     * @param disorderSeconds by less than this half of the rows are behind; the others are so by less than {@link #IN_TIME}
     */
    private static StreamTable table(StreamTable.Mode mode, int disorderSeconds, int seed) {
        Random random = new Random(seed);
        List<Change> changes = new ArrayList<>();
        List<List<String>> present = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            if (mode == StreamTable.Mode.RETRACT && !present.isEmpty() && random.nextInt(3) == 0) {
                changes.add(new Change(i, RowKind.DELETE, present.remove(random.nextInt(present.size()))));
                continue;
            }
            LocalDateTime time =
                    START.plusSeconds(i - random.nextInt(random.nextBoolean() ? IN_TIME : disorderSeconds));
            List<String> row = Arrays.asList(
                    "k" + random.nextInt(3),
                    time.format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss")),
                    random.nextInt(5) == 0 ? null : String.valueOf(random.nextInt(4)));
            changes.add(new Change(i, RowKind.INSERT, row));
            present.add(row);
        }
        List<Column> columns =
                List.of(new Column("k", "STRING"), new Column("ts", "TIMESTAMP(3)"), new Column("v", "INT"));
        return new StreamTable("t", columns, mode, 2, changes);
    }
}
