package io.millrace.bench.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.Resumed;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.Plan;
import io.millrace.planner.result.PlannedScript;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/** A query on the native engine. */
public final class NativeJob implements Job {
    /** As {@code millrace up} does it. */
    public static final long SNAPSHOT_MILLIS = 10_000;

    private final NativePipeline pipeline;

    private NativeJob(NativePipeline pipeline) {
        this.pipeline = pipeline;
    }

    static NativeJob start(PlannedScript planned, int workers) {
        return start(translate(planned), workers);
    }

    public static NativeJob start(PlannedScript planned, int workers, String stateFolder, long snapshotIntervalMillis) {
        return start(translate(planned), workers, state(stateFolder, snapshotIntervalMillis));
    }

    /** @param state what outlives the process; null: nothing */
    static NativeJob start(Graph graph, int workers, @Nullable StateSettings state) {
        return start(graph, PipelineSettings.of(workers, new NoDeadLetters()).withState(state));
    }

    static StateSettings state(String folder, long snapshotIntervalMillis) {
        return new StateSettings(StateFolder.open(Path.of(folder), "bench"), snapshotIntervalMillis);
    }

    static NativeJob start(Graph graph, int workers) {
        return start(graph, PipelineSettings.of(workers, new NoDeadLetters()));
    }

    private static NativeJob start(Graph graph, PipelineSettings settings) {
        return new NativeJob(NativePipeline.start("bench", graph, settings));
    }

    /**
     * The operators of a plan, their code generated.
     *
     * @throws NotNativeException with the first reason why the engine does not run the plan
     */
    static Graph translate(PlannedScript planned) {
        Plan plan = planned.compiled().plan();
        Configuration configuration = Configuration.fromMap(planned.configuration());
        FunctionClasses functions = new FunctionClasses(NativeJob.class.getClassLoader(), planned.functions());
        try (GraphCompiler compiler = GraphCompiler.prepare(plan, BenchConnectors.create(), configuration, functions)) {
            List<NodeCoverage> uncovered = compiler.coverage().stream()
                    .filter(node -> !node.isNative())
                    .toList();
            if (!uncovered.isEmpty()) {
                String more = uncovered.size() == 1 ? "" : ", and " + (uncovered.size() - 1) + " more";
                throw new NotNativeException(uncovered.get(0).reason() + more);
            }
            return compiler.link();
        }
    }

    @Override
    public long rowsRead() {
        return pipeline.rowsIn();
    }

    /** Bytes of all state, as the operators count them. */
    public long stateBytes() {
        return pipeline.counters().nodes().stream()
                .mapToLong(NodeCounters::stateBytes)
                .sum();
    }

    /** The newest snapshot; null if there is none. */
    public StateKeeper.@Nullable Saved snapshot() {
        StateKeeper keeper = pipeline.keeper();
        return keeper == null ? null : keeper.last();
    }

    /** The last epoch whose rows have arrived, in this process or one before. */
    public long lastEpoch() {
        return pipeline.lastEpochCommitted();
    }

    /** The last epoch of the process before; 0 if there was none. */
    public long resumedEpoch() {
        Resumed resumed = pipeline.resumed();
        return resumed == null ? 0 : resumed.epoch();
    }

    /** Rows that the sinks have delivered. */
    long rowsWritten() {
        return pipeline.counters().rowsOut();
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        if (!pipeline.await(timeoutMillis)) {
            return false;
        }
        pipeline.await(); // throws what made it fail
        return true;
    }

    @Override
    public void close() {
        pipeline.close();
    }

    /** Events of a benchmark can be decoded; where one cannot, nothing that is measured is worth anything. */
    private static final class NoDeadLetters implements DeadLetters {
        @Override
        public void accept(List<DeadLetter> letters) {
            if (!letters.isEmpty()) {
                throw new MillraceException(
                        ErrorCode.INTERNAL,
                        "An event was not decoded: " + letters.get(0).reason());
            }
        }
    }
}
