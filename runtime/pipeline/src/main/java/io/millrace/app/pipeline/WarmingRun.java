package io.millrace.app.pipeline;

import io.millrace.engine.run.Resumed;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A version whose sinks cannot be written beside those of the running one. It builds up its state in a {@linkplain
 * io.millrace.engine.run.Outputs.WarmUp warm-up}, and takes over by restarting from that state with its sinks connected.
 */
public final class WarmingRun implements RunningPipeline {
    private final Supplier<RunningPipeline> successor;
    private volatile RunningPipeline run;
    private volatile boolean isWarmUp = true;

    public WarmingRun(RunningPipeline warmUp, Supplier<RunningPipeline> successor) {
        this.run = warmUp;
        this.successor = successor;
    }

    @Override
    public void takeOver() {
        run.close();
        run = successor.get();
        isWarmUp = false;
    }

    @Override
    public boolean isReadyToTakeOver() {
        return run.isReadyToTakeOver();
    }

    @Override
    public boolean isShown() {
        return !isWarmUp && run.isShown();
    }

    @Override
    public void follow(PlannedScript script) {
        run.follow(script);
    }

    @Override
    public PipelineStatus status() {
        return run.status();
    }

    @Override
    public Freshness freshness() {
        return run.freshness();
    }

    @Override
    public Map<String, Long> leftOutRows() {
        return run.leftOutRows();
    }

    @Override
    public Map<String, Long> lostEvents() {
        return run.lostEvents();
    }

    @Override
    public @Nullable Resumed resumed() {
        return run.resumed();
    }

    @Override
    public void awaitSnapshot() throws InterruptedException {
        run.awaitSnapshot();
    }

    @Override
    public boolean whenEnded(Runnable action) {
        return !isWarmUp && run.whenEnded(action);
    }

    @Override
    public RunSummary summary() {
        return run.summary();
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        return run.await(timeoutMillis);
    }

    @Override
    public void close() {
        run.close();
    }
}
