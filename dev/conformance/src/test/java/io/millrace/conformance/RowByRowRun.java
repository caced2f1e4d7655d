package io.millrace.conformance;

import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.NodeCounters;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.spec.Ability;
import io.millrace.testkit.TestRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.flink.types.Row;

/**
 * Runs a program's plan with each row as an epoch of its own: first the rows that Flink's test reads before its restore, then
 * those after it. Either on one dataflow; or on two, of which the second goes on from the first one's snapshot where Flink's
 * test restores; or with a dataflow that lives for one epoch only, where the next one is new and goes on from its snapshot.
 */
final class RowByRowRun {
    /** When state is taken out and restored into a new dataflow. */
    enum Restores {
        NEVER,
        /** Where Flink's test does so, and without watermarks, which Flink's savepoints do not hold. */
        WHERE_FLINK_DOES,
        AFTER_EVERY_EPOCH
    }

    /** Longer than any window of a program in processing time. */
    static final Duration WINDOWS_END = Duration.ofMinutes(1);

    /** The savepoints that Flink's tests restore were taken long ago: longer than any time to live of a program. */
    static final Duration RESTORE_PAUSE = Duration.ofDays(100);

    private final TestProgram program;
    private final Course course;
    private final Restores restores;
    private final ProgramConnectors connectors = new ProgramConnectors();
    private final ManualTime time = new ManualTime();
    private final OperatorPace pace;
    private final Graph graph;
    private final boolean seesWatermark;
    private final Set<Row> rowsBehind = Collections.newSetFromMap(new IdentityHashMap<>());
    private final SteppedDataflow dataflow;

    RowByRowRun(TestProgram program, Plan plan, ProgramCompiler.Compiled compiled, Course course, Restores restores) {
        this.program = program;
        this.course = course;
        this.restores = restores;
        this.pace = course.pace();
        this.graph = pace.of(GraphCompiler.compile(plan, connectors, compiled.configuration(), compiled.functions()));
        this.seesWatermark = seesWatermark(plan);
        this.dataflow = new SteppedDataflow(program.id(), graph, 1);
    }

    /** Whether functions are told where the watermark stands at a row, and may give that out. */
    private static boolean seesWatermark(Plan plan) {
        return plan.nodes().stream().anyMatch(ProcessTableFunction.class::isInstance)
                && plan.nodes().stream().anyMatch(RowByRowRun::makesWatermarks);
    }

    private static boolean makesWatermarks(PlanNode node) {
        return node instanceof WatermarkAssigner
                || (node instanceof TableSourceScan scan
                        && scan.source().abilities().stream().anyMatch(Ability.WatermarkPushDown.class::isInstance));
    }

    /**
     * Rows, known by their identity, that came when the watermark had passed the one that they themselves make; all rows if
     * functions are told where it stands.
     */
    Set<Row> rowsBehind() {
        return rowsBehind;
    }

    /** Runs to the end and gives the tables it wrote; throws what an epoch or a restore throws. */
    ProgramConnectors run() throws Exception {
        try {
            runSourcesOfPlan();
            PhasedTableFactory.setAfterRestore(false);
            feed(true);
            PhasedTableFactory.setAfterRestore(true);
            if (course.isOneInterval() && program.endsWithInput()) {
                dataflow.endInput();
            }
            feed(false);
            if (program.endsWithInput()) {
                dataflow.endInput();
                runEpoch(List.of());
            }
        } finally {
            dataflow.close();
        }
        return connectors;
    }

    /** Runs the rows that the plan has in itself, those of VALUES; their sources end with the last of them. */
    private void runSourcesOfPlan() throws Exception {
        List<Dataflow.Input> rows = new ArrayList<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            if (node.source() instanceof FedSource) {
                dataflow.addSplit(node.index(), FedSource.SPLIT);
            } else {
                dataflow.read(node).forEach(input -> rows.addAll(rowsOf(input)));
            }
        }
        for (int i = 0; i + 1 < rows.size(); i++) {
            runEpoch(rows.subList(i, i + 1));
        }
        for (GraphNode.SourceNode node : graph.sources()) {
            if (!(node.source() instanceof FedSource)) {
                dataflow.endRead(node);
            }
        }
        runEpoch(rows.isEmpty() ? rows : rows.subList(rows.size() - 1, rows.size()));
    }

    /** The rows of a batch, each by itself. */
    private static List<Dataflow.Input> rowsOf(Dataflow.Input input) {
        List<Dataflow.Input> rows = new ArrayList<>();
        for (int row = 0; row < input.rows().size(); row++) {
            rows.add(new Dataflow.Input(
                    input.source(), input.split(), input.rows().gather(new int[] {row}, 1)));
        }
        return rows;
    }

    private void feed(boolean isBeforeRestore) throws Exception {
        List<TestProgram.SourceRow> rows = course.rows(program, isBeforeRestore);
        int rowsOfEpoch = course.isOneInterval() ? Math.max(1, rows.size()) : 1;
        for (int from = 0; from < rows.size(); from += rowsOfEpoch) {
            List<TestProgram.SourceRow> taken = rows.subList(from, from + rowsOfEpoch);
            taken.forEach(row -> connectors.append(row.source(), row.row()));
            List<Dataflow.Input> inputs = takeAppended();
            if (restores == Restores.NEVER && (seesWatermark || isBehind(inputs))) {
                taken.forEach(row -> rowsBehind.add(row.row()));
            }
            runEpoch(inputs);
            while (pace.endFull()) {
                runEpoch(List.of());
            }
        }
        if (isBeforeRestore ? program.hasRestore() : !program.endsWithInput()) {
            endMiniBatches();
            if (isBeforeRestore && restores == Restores.WHERE_FLINK_DOES) {
                dataflow.restartWithoutWatermarks();
            }
            time.advance(isBeforeRestore ? RESTORE_PAUSE : WINDOWS_END);
            while (dataflow.dataflow().nextTimerMillis() <= time.millis()) {
                runEpoch(List.of());
                endMiniBatches();
            }
        }
    }

    private void endMiniBatches() throws Exception {
        while (pace.endAll()) {
            runEpoch(List.of());
        }
    }

    /** Whether a watermark is past the one that these rows make when they come alone. */
    private boolean isBehind(List<Dataflow.Input> inputs) {
        List<NodeCounters> now = dataflow.dataflow().counters();
        if (now.stream().noneMatch(node -> node.watermarkMillis() != Watermarks.UNKNOWN)) {
            return false;
        }
        try (Dataflow alone = dataflow.sibling()) {
            alone.runEpoch(1, time.millis(), inputs);
            return alone.counters().stream()
                    .filter(node -> node.watermarkMillis() != Watermarks.UNKNOWN)
                    .anyMatch(node ->
                            node.watermarkMillis() < now.get(node.index()).watermarkMillis());
        }
    }

    private List<Dataflow.Input> takeAppended() {
        List<Dataflow.Input> inputs = new ArrayList<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            if (node.source() instanceof FedSource source) {
                source.takeAppended()
                        .forEach(row -> inputs.add(
                                new Dataflow.Input(node.index(), FedSource.SPLIT, TestRows.batch(source.type(), row))));
            }
        }
        return inputs;
    }

    private void runEpoch(List<Dataflow.Input> inputs) throws Exception {
        dataflow.runEpoch(time.millis(), inputs);
        if (restores == Restores.AFTER_EVERY_EPOCH) {
            dataflow.restart();
        }
    }
}
