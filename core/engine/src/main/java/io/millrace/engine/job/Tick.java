package io.millrace.engine.job;

import io.millrace.engine.epoch.SplitName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Conductor} tells every task at the beginning of a round.
 *
 * @param conductor identifies it within its process
 * @param epoch counted by the job; a round that runs no epoch has the last one that has run
 * @param pipelines by index; only those for which there is something to say
 * @param candidateCuts how far candidates may read the job's own tables
 * @param backlogOf the pipeline that reads its {@link LinkBacklog}. Those before it are paused, and none gets input from outside. Else -1
 * @param isLast whether all sources have ended
 */
record Tick(
        String conductor,
        Kind kind,
        long epoch,
        long clockMillis,
        Map<Integer, ForPipeline> pipelines,
        @Nullable InputCut cut,
        List<InputCut.SourceCut> candidateCuts,
        int backlogOf,
        boolean isLast,
        @Nullable WriteOrder order) {
    enum Kind {
        /** Tasks load their state and start their readers. Repeated until all splits are open. */
        START,
        RUN,
        /** Only the writers act. Repeated while they hold the job back, after the last epoch, and before an export. */
        DELIVER,
        /** Tasks deliver what is pending, and send their state to the tail. */
        EXPORT
    }

    /**
     * @param endedSources those that have ended in all tasks since the last tick
     * @param exchangeWatermarks those that have changed since the last tick
     */
    record ForPipeline(
            Set<Integer> endedSources,
            boolean isLoadingTables,
            boolean wakesIdleSplits,
            Set<Integer> heldSources,
            Set<SplitName> heldSplits,
            Map<Integer, Long> exchangeWatermarks) {
        static final ForPipeline NOTHING = new ForPipeline(Set.of(), false, false, Set.of(), Set.of(), Map.of());
    }

    List<InputCut.SourceCut> sourceCuts() {
        return cut == null
                ? candidateCuts
                : Stream.concat(cut.sources().stream(), candidateCuts.stream()).toList();
    }

    boolean readsBacklog() {
        return backlogOf >= 0;
    }

    ForPipeline of(int pipeline) {
        return pipelines.getOrDefault(pipeline, ForPipeline.NOTHING);
    }
}
