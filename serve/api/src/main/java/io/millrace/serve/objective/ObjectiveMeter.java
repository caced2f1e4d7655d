package io.millrace.serve.objective;

import io.millrace.serve.pipeline.PipelineStatus;
import org.jspecify.annotations.Nullable;

/** Judges one objective by the status of its pipeline, about once a second. It has no clock of its own. */
public final class ObjectiveMeter {
    /** Of a longer gap between two looks nothing is known: the machine may have slept. */
    private static final long LONGEST_STEP_MILLIS = 10_000;

    private final Objective objective;
    private final ErrorBudget budget;

    private long lookedMillis;
    private long epochs = -1;
    private long progressMillis;

    public ObjectiveMeter(Objective objective, ErrorBudget.Spent spent, long nowMillis) {
        this.objective = objective;
        this.budget = new ErrorBudget(objective, spent);
        this.lookedMillis = nowMillis;
        this.progressMillis = nowMillis;
    }

    public Objective objective() {
        return objective;
    }

    public ErrorBudget.Spent spent() {
        return budget.spent();
    }

    /** Takes the time since the last look from the budget if the objective is missed now. */
    public ObjectiveStatus look(PipelineStatus pipeline, long nowMillis) {
        boolean isNative = pipeline.engine() == PipelineStatus.Engine.NATIVE;
        Double measured = isNative ? measure(pipeline, nowMillis) : null;
        boolean hasFailed =
                pipeline.state() == PipelineStatus.State.FAILED || pipeline.state() == PipelineStatus.State.WAITING;
        boolean isMet = !hasFailed && (measured == null || measured < objective.limitMillis());
        if (!isMet && nowMillis > lookedMillis) {
            budget.spend(Math.min(LONGEST_STEP_MILLIS, nowMillis - lookedMillis), nowMillis);
        }
        lookedMillis = nowMillis;
        long spentMillis = budget.spentMillis(nowMillis);
        return new ObjectiveStatus(
                pipeline.name(),
                objective.name(),
                objective.target(),
                objective.periodMillis(),
                measured,
                isMet,
                objective.budgetMillis(),
                spentMillis,
                1 - (double) spentMillis / objective.budgetMillis(),
                budget.burnRate(nowMillis),
                budget.isBurning(nowMillis),
                isNative ? null : "Flink reports no latency: only the time in which the pipeline has failed counts.");
    }

    private @Nullable Double measure(PipelineStatus pipeline, long nowMillis) {
        boolean isRunning = pipeline.state() == PipelineStatus.State.RUNNING;
        boolean isWaitedFor = !pipeline.state().isHealthy() || (isRunning && pipeline.hasWorkLeft());
        if (!isWaitedFor || (pipeline.epochs() != epochs && !pipeline.isCatchingUp())) {
            progressMillis = nowMillis;
        }
        epochs = pipeline.epochs();
        Double latency =
                objective.kind() == Objective.Kind.P50 ? pipeline.latencyP50Millis() : pipeline.latencyP99Millis();
        if (objective.kind() != Objective.Kind.FRESH) {
            return isRunning ? latency : null;
        }
        // Latency is known of delivered events only; a pipeline that is stuck has none.
        return Math.max((double) (nowMillis - progressMillis), isRunning && latency != null ? latency : 0);
    }
}
