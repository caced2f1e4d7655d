package io.millrace.app.pipeline;

import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.LostInput;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.run.ClockAhead;
import io.millrace.engine.run.Latency;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.PipelineCounters;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.Resumed;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A pipeline on the native engine. */
final class NativeRun implements RunningPipeline {
    private static final long OBSERVATION_MILLIS = 250;
    private static final Duration SNAPSHOT_WAIT = Duration.ofSeconds(20);

    private final String name;
    private final boolean isWarmUp;
    private final Graph graph;
    private final GraphView view;
    private final Set<String> alertTables;
    private final DeadLetters deadLetters;
    private final NativePipeline pipeline;
    private final long startedMillis = System.currentTimeMillis();
    private final long startedCpuMillis = ProcessCpu.millis();
    private final StallDetector stalls = new StallDetector();
    private final InputAge inputAge = new InputAge();
    private final long toleranceMillis;

    private volatile Observation observed = new Observation(0, 0, Long.MAX_VALUE, Long.MAX_VALUE);
    private volatile long endedMillis;
    private volatile long endedCpuMillis;

    /** Since when input has waited in the splits, and in the systems that the sources copy; Long.MAX_VALUE if none does. */
    private record Observation(long atMillis, long backlogVersion, long inSplitsMillis, long outsideMillis) {}

    /** @param alertTables names of the tables whose rows are alerts */
    NativeRun(String name, Graph graph, GraphView view, Set<String> alertTables, PipelineSettings settings) {
        this.name = name;
        this.isWarmUp = settings.state() != null && settings.state().isWarmUp();
        this.graph = graph;
        this.toleranceMillis = Freshness.TOLERANCE_MILLIS + settings.miniBatch().latencyMillis();
        this.view = view;
        this.alertTables = alertTables;
        this.deadLetters = settings.deadLetters();
        this.pipeline = NativePipeline.start(name, graph, settings);
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        if (!pipeline.await(timeoutMillis)) {
            return false;
        }
        end();
        if (pipeline.failure() != null) {
            throw pipeline.failure();
        }
        return true;
    }

    @Override
    public boolean whenEnded(Runnable action) {
        pipeline.whenEnded(action);
        return pipeline.isShown(); // until then, the supervisor has to ask
    }

    private synchronized void end() {
        if (endedMillis == 0) {
            endedMillis = System.currentTimeMillis();
            endedCpuMillis = ProcessCpu.millis();
        }
    }

    @Override
    public RunSummary summary() {
        PipelineCounters counters = pipeline.counters();
        Latency latency = pipeline.latency();
        long lateRows =
                counters.nodes().stream().mapToLong(NodeCounters::lateRows).sum();
        return new RunSummary(
                counters.rowsIn(),
                counters.rowsOut(),
                counters.deadLetters(),
                lateRows,
                (endedMillis == 0 ? System.currentTimeMillis() : endedMillis) - startedMillis,
                (endedMillis == 0 ? ProcessCpu.millis() : endedCpuMillis) - startedCpuMillis,
                counters.epochs(),
                latency == null ? null : (double) latency.p50Millis(),
                latency == null ? null : (double) latency.p99Millis());
    }

    @Override
    public void follow(PlannedScript script) {
        view.follow(script);
    }

    @Override
    public PipelineStatus status() {
        PipelineCounters counters = pipeline.counters();
        long alerts = view.alerts(counters.nodes(), alertTables);
        Latency recent = counters.recentLatency();
        Freshness freshness = freshness();
        PipelineStatus status = new PipelineStatus(
                        name,
                        PipelineStatus.Engine.NATIVE,
                        state(),
                        note(freshness.isStalled()),
                        System.currentTimeMillis() - startedMillis,
                        view.nodes(counters.nodes(), leftOutRows()),
                        view.edges(counters.nodes()),
                        view.splits(
                                counters.splits(),
                                split -> counters.lag()
                                        .getOrDefault(split.source(), Map.of())
                                        .get(split.split())),
                        recent == null ? null : (double) recent.p50Millis(),
                        recent == null ? null : (double) recent.p99Millis(),
                        counters.epochs(),
                        counters.deadLetters(),
                        alerts)
                .catchingUp(counters.isCatchingUp())
                .withProgress(hasWorkLeft(counters), freshness);
        ClockAhead ahead = pipeline.clockAhead();
        if (ahead != null) {
            status = status.withSourceProblem(
                    new PipelineStatus.Problem(ahead.message(), ahead.hint(name), ahead.noticedMillis(), null));
        }
        status = SourceProblems.addTo(status, Stream.ofNullable(pipeline.lostRows()));
        status = SourceProblems.addTo(status, graph);
        StateKeeper keeper = pipeline.keeper();
        LostInput lost = keeper == null ? null : keeper.lostInput();
        if (lost != null) {
            status = status.withSourceProblem(
                    new PipelineStatus.Problem(lost.message(), lost.hint(name), lost.noticedMillis(), null));
        }
        return keeper == null ? status : status.lasting(pipeline.lastEpochCommitted(), snapshot(keeper.last()));
    }

    /** Every read asks, so a recent observation serves unless the input that it found missing may have been committed since. */
    @Override
    public Freshness freshness() {
        if (state() != PipelineStatus.State.RUNNING) {
            return Freshness.CURRENT;
        }
        long now = System.currentTimeMillis();
        long version = pipeline.backlogVersion();
        Observation last = observed;
        if (Math.abs(now - last.atMillis()) >= OBSERVATION_MILLIS
                || (last.inSplitsMillis() != Long.MAX_VALUE && last.backlogVersion() != version)) {
            last = new Observation(
                    now, version, inputAge.observe(pipeline.backlogs(), now), sourcesBehindSinceMillis());
            observed = last;
        }
        long outsideMillis = last.outsideMillis() == Long.MAX_VALUE ? Long.MAX_VALUE : sourcesBehindSinceMillis();
        return Freshness.of(Math.min(last.inSplitsMillis(), outsideMillis), stalledSinceMillis(), toleranceMillis, now)
                .waitingForPipeline(unavailable() == null && pipeline.waitsForPipeline());
    }

    private long sourcesBehindSinceMillis() {
        return graph.sources().stream()
                .mapToLong(node -> node.source().behindSinceMillis())
                .reduce(Long.MAX_VALUE, Math::min);
    }

    private @Nullable Long stalledSinceMillis() {
        if (state() != PipelineStatus.State.RUNNING) {
            return null;
        }
        return stalls.observe(
                unavailable() != null,
                pipeline.isDelivering() || pipeline.waitingFor() != null,
                pipeline.epochsCommitted(),
                System.currentTimeMillis());
    }

    @Override
    public Map<String, Long> leftOutRows() {
        return pipeline.leftOutRows();
    }

    @Override
    public Map<String, Long> lostEvents() {
        return pipeline.lostEvents();
    }

    private boolean hasWorkLeft(PipelineCounters counters) {
        return counters.isCatchingUp()
                || counters.isDelivering()
                || pipeline.waitingFor() != null
                || counters.lag().values().stream()
                        .flatMap(splits -> splits.values().stream())
                        .anyMatch(lag -> lag > 0)
                || graph.sources().stream().anyMatch(node -> node.source().waitingFor() != null);
    }

    private static PipelineStatus.@Nullable Snapshot snapshot(StateKeeper.@Nullable Saved saved) {
        return saved == null
                ? null
                : new PipelineStatus.Snapshot(
                        saved.atMillis(), saved.bytes(), saved.tookMillis() < 0 ? null : saved.tookMillis());
    }

    @Override
    public @Nullable Resumed resumed() {
        return pipeline.resumed();
    }

    @Override
    public boolean isReadyToTakeOver() {
        return isWarmUp ? pipeline.isWarm() : pipeline.isReadyToShow();
    }

    @Override
    public void awaitSnapshot() throws InterruptedException {
        if (stalledSinceMillis() == null) {
            pipeline.awaitSnapshot(SNAPSHOT_WAIT);
        }
    }

    @Override
    public void settleOnClose() {
        pipeline.settleOnStop();
    }

    @Override
    public void takeOver() {
        pipeline.giveTurn();
    }

    @Override
    public boolean isShown() {
        return pipeline.isShown();
    }

    /** Why it failed, or what it waits for outside. */
    private @Nullable String note(boolean isStalled) {
        if (pipeline.failure() != null) {
            return pipeline.failure().getMessage();
        }
        String waitingFor = unavailable();
        String progress = waitingFor == null ? SourceProblems.progress(graph) : null;
        if (progress != null || state() != PipelineStatus.State.RUNNING) {
            return progress;
        }
        for (GraphNode.SourceNode source : graph.sources()) {
            waitingFor = waitingFor == null && !isStalled ? source.source().blockedBy() : waitingFor;
        }
        waitingFor = waitingFor == null ? pipeline.waitingFor() : waitingFor;
        if (waitingFor != null || isStalled) {
            return "Waiting for " + Objects.requireNonNullElse(waitingFor, "its sinks to acknowledge rows") + ".";
        }
        StateKeeper keeper = pipeline.keeper();
        return keeper == null || keeper.snapshotFailure() == null
                ? pipeline.activity()
                : "Its state could not be written; the previous snapshot remains valid: " + keeper.snapshotFailure();
    }

    /** The disk or outside system that it waits for; null if there is none. */
    private @Nullable String unavailable() {
        StateKeeper keeper = pipeline.keeper();
        String waitingFor = keeper == null ? null : keeper.waitingFor();
        for (GraphNode node : graph.nodes()) {
            if (waitingFor == null) {
                waitingFor = node instanceof GraphNode.SourceNode source
                        ? source.source().waitingFor()
                        : node instanceof GraphNode.SinkNode sink ? sink.sink().waitingFor() : null;
            }
        }
        return waitingFor;
    }

    private PipelineStatus.State state() {
        return switch (pipeline.state()) {
            case RUNNING -> PipelineStatus.State.RUNNING;
            case FINISHED, STOPPED -> PipelineStatus.State.FINISHED;
            case FAILED -> PipelineStatus.State.FAILED;
        };
    }

    @Override
    public void close() {
        pipeline.close();
        end();
        deadLetters.close();
    }
}
