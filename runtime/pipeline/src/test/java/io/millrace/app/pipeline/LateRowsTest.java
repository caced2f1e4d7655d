package io.millrace.app.pipeline;

import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.NodeCounters;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Late rows and events from the future, from the SQL to counters and dead letters. */
@Tag("slow")
class LateRowsTest {

    private static final RowType EVENTS = TestRows.rowType("device STRING, ts TIMESTAMP(3)");
    private static final long HOUR = 3_600_000;
    private static final String PER_MINUTE = """
            SELECT device, COUNT(*) FROM TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '1' MINUTE)
            GROUP BY device, window_start, window_end""";

    private final List<DeadLetter> letters = new ArrayList<>();

    @Test
    void lateRowsOfOneKeyAndWindowAreCountedOneByOne() {
        assertThat(lateRows(
                        "SET 'millrace.late-rows' = 'drop';",
                        PER_MINUTE,
                        List.of(row("a", HOUR)),
                        List.of(row("a", 1L), row("a", 2L), row("a", HOUR), row("a", 3L))))
                .isEqualTo(3);
        assertThat(letters).isEmpty();
    }

    @Test
    void lateRowsAreDeadLetters() {
        String over = "SELECT device, COUNT(*) OVER (PARTITION BY device ORDER BY ts) FROM events";
        for (String query : List.of(PER_MINUTE, over)) {
            letters.clear();

            long late = lateRows("", query, List.of(row("a", HOUR)), List.of(row("b", 1L), row("b", 2L)));

            assertThat(late).isEqualTo(2);
            assertThat(letters).hasSize(2).allSatisfy(letter -> {
                assertThat(letter.kind()).isEqualTo("The row is late");
                assertThat(new String(letter.bytes(), StandardCharsets.UTF_8)).contains("\"device\":\"b\"");
            });
        }
    }

    @Test
    void anEventFromTheFutureMakesNoOtherOneLate() {
        long late = lateRows(
                "SET 'millrace.event-time.max-ahead' = '1 h';",
                PER_MINUTE,
                List.of(row("a", HOUR), row("wrong", 99 * HOUR)),
                List.of(row("a", 2 * HOUR)));

        assertThat(late).isZero();
        assertThat(letters).isEmpty();
    }

    /** The computed column keeps the engine from looking ahead at the event times. */
    @ParameterizedTest
    @ValueSource(
            strings = {"WATERMARK FOR ts AS ts", "at_time AS ts + INTERVAL '1' SECOND, WATERMARK FOR at_time AS at_time"
            })
    void aWatermarkAfterEachEventMakesTheSameRowsLateInEpochsOfAnySize(String watermark) {
        List<TestRow> rows = List.of(
                row("a", 1L),
                row("a", HOUR),
                row("late", 2L),
                row("a", HOUR),
                row("a", HOUR + 30_000),
                row("a", 2 * HOUR - 60_000),
                row("later", HOUR + 5),
                row("a", 2 * HOUR - 60_000));
        for (int size = 1; size <= rows.size(); size++) {
            Graph graph = graph("""
                    CREATE TABLE events (device STRING, ts TIMESTAMP(3), %s)
                    WITH ('connector' = 'filesystem', 'path' = 'events', 'format' = 'csv', 'scan.watermark.emit.strategy' = 'on-event');
                    CREATE TABLE counts (device STRING, n BIGINT) WITH ('connector' = 'blackhole');
                    INSERT INTO counts %s;""".formatted(
                            watermark, PER_MINUTE.replace("(ts)", "(" + watermark.replaceFirst(".* ", "") + ")")));
            letters.clear();
            long counts = 0;
            try (Dataflow dataflow = new Dataflow("late", graph, 1)) {
                dataflow.openSplit(0, "split");
                for (int from = 0; from < rows.size(); from += size) {
                    int to = Math.min(rows.size(), from + size);
                    if (to == rows.size()) {
                        dataflow.finishSplit(0, "split");
                        dataflow.finishSource(0);
                    }
                    List<Dataflow.Input> inputs =
                            List.of(new Dataflow.Input(0, "split", TestRows.batch(EVENTS, rows.subList(from, to))));
                    for (Dataflow.Staged staged : dataflow.runEpoch(from + 1, 2 * HOUR, inputs)) {
                        counts += staged.outputs().stream()
                                .mapToLong(StagedOutput::rows)
                                .sum();
                    }
                    letters.addAll(dataflow.takeDeadLetters(inputs));
                }
            }

            assertThat(counts).as("windows in epochs of %d", size).isEqualTo(3);
            assertThat(letters)
                    .as("epochs of %d", size)
                    .extracting(letter ->
                            new String(letter.bytes(), StandardCharsets.UTF_8).replaceFirst(".*\"(later?)\".*", "$1"))
                    .containsExactly("late", "later");
        }
    }

    /** Runs two epochs at two o'clock. */
    private long lateRows(String settings, String query, List<TestRow> first, List<TestRow> second) {
        Graph graph = graph(settings + """

                CREATE TABLE events (device STRING, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
                CREATE TABLE counts (device STRING, n BIGINT) WITH ('connector' = 'blackhole');
                INSERT INTO counts
                """ + query + ";");
        try (Dataflow dataflow = new Dataflow("late", graph, 1)) {
            dataflow.openSplit(0, "split");
            long epoch = 0;
            for (List<TestRow> rows : List.of(first, second)) {
                List<Dataflow.Input> inputs = List.of(new Dataflow.Input(0, "split", TestRows.batch(EVENTS, rows)));
                dataflow.runEpoch(++epoch, 2 * HOUR, inputs);
                letters.addAll(dataflow.takeDeadLetters(inputs));
            }
            return dataflow.counters().stream()
                    .mapToLong(NodeCounters::lateRows)
                    .sum();
        }
    }

    static Graph graph(String sql) {
        PlannedScript script = Planner.plan(
                Script.of("late.sql", sql), PlannerOptions.defaults().withCacheDirectory(null));
        return GraphCompiler.compile(
                PlanReader.read(script.compiled().json()),
                new MemoryConnectors()
                        .source("events", new MemorySource(EVENTS, "split"))
                        .sink("counts", request -> new MemorySink(request.consumedType())),
                Configuration.fromMap(script.configuration()),
                FunctionClasses.of(LateRowsTest.class.getClassLoader()));
    }
}
