package io.millrace.engine.job;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the tail stores in a checkpoint, besides the output.
 *
 * @param epoch the job's last one
 * @param isWhole false within an {@link InputCut}; the output then waits for a later checkpoint
 * @param isLoading whether it has never had all input that was there at a start
 * @param pipelines by index
 * @see JobStatus.Point
 */
record TailCheckpoint(
        long epoch,
        long clockMillis,
        boolean isWhole,
        boolean isLoading,
        boolean hasCaughtUp,
        boolean isAligned,
        boolean hasEnded,
        boolean haveCandidatesCaughtUp,
        @Nullable String cut,
        Map<Integer, PipelineProgress> pipelines) {
    static final TailCheckpoint INITIAL =
            new TailCheckpoint(0, Long.MIN_VALUE, true, true, false, true, false, false, null, Map.of());

    /** @param hasReadInitialInput see {@link InitialInput} */
    TailCheckpoint after(Tick tick, Report report, boolean hasReadInitialInput) {
        InputCut taken = tick.cut();
        boolean isNowWhole = report.input().isWhole();
        return new TailCheckpoint(
                tick.epoch(),
                tick.clockMillis(),
                isNowWhole,
                isLoading
                        && !tick.isLast()
                        && !(isNowWhole && hasReadInitialInput && (taken == null || taken.completeMillis() != null)),
                isNowWhole && hasReadInitialInput,
                report.input().isAligned(),
                tick.isLast(),
                report.input().haveCandidatesCaughtUp(),
                taken == null ? null : taken.id(),
                pipelines);
    }

    TailCheckpoint with(Map<Integer, PipelineProgress> progress) {
        return new TailCheckpoint(
                epoch,
                clockMillis,
                isWhole,
                isLoading,
                hasCaughtUp,
                isAligned,
                hasEnded,
                haveCandidatesCaughtUp,
                cut,
                progress);
    }

    /** Whether its results are the answers to the queries. Otherwise the output of all pipelines waits for a later checkpoint. */
    boolean mayDeliver(JobPlan plan) {
        return isWhole && !(isLoading && plan.loadsResults()) && failingPipeline(plan) == null;
    }

    /** The name of one in which rows fail; null if there is none. */
    @Nullable
    String failingPipeline(JobPlan plan) {
        return pipelines.entrySet().stream()
                .filter(each -> !each.getValue().leftOutRows().isEmpty() && plan.waitsForFailingRows(each.getKey()))
                .map(each -> plan.pipeline(each.getKey()).name())
                .findFirst()
                .orElse(null);
    }

    TailCheckpoint withOnlySinkTimes() {
        Map<Integer, PipelineProgress> times = new TreeMap<>();
        pipelines.forEach((pipeline, progress) -> times.put(pipeline, PipelineProgress.ofSinks(progress.sinkTimes())));
        return with(times);
    }

    PipelineProgress of(int pipeline) {
        return pipelines.getOrDefault(pipeline, PipelineProgress.NOTHING);
    }
}
