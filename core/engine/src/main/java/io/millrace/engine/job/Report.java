package io.millrace.engine.job;

import io.millrace.dataflow.Idleness;
import io.millrace.engine.run.SplitCounters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one task of a stage tells the tail and the {@link Conductor} at the end of a round.
 *
 * @param pipelines by index; only those for which there is something to say
 */
record Report(Input input, Map<Integer, OfPipeline> pipelines) {
    /**
     * @param isReady whether all its readers have opened their splits
     * @param isWhole whether the gated sources have reached the tick's cut
     * @param isAligned whether all readers of a partition are at the same offset
     * @param haveCandidatesCaughtUp whether they are about as far as the other pipelines
     * @param mostRows the most that one source has given in this epoch
     * @param completeMillis the time up to which it has taken all events of the sources that are not gated; only if the job follows the clock
     */
    record Input(
            boolean isReady,
            boolean isWhole,
            boolean isAligned,
            boolean haveCandidatesCaughtUp,
            long mostRows,
            long completeMillis) {
        /** Of a task that reads no source. */
        Input(boolean isReady, boolean isWhole, boolean isAligned, boolean haveCandidatesCaughtUp, long mostRows) {
            this(isReady, isWhole, isAligned, haveCandidatesCaughtUp, mostRows, Long.MAX_VALUE);
        }

        static final Input NONE = new Input(true, true, true, true, 0);

        /** Of an epoch that reads a {@link LinkBacklog}: its tables disagree, and the next one follows at once. */
        static final Input OF_BACKLOG = new Input(true, false, false, false, Long.MAX_VALUE);

        Input and(Input other) {
            return new Input(
                    isReady && other.isReady,
                    isWhole && other.isWhole,
                    isAligned && other.isAligned,
                    haveCandidatesCaughtUp && other.haveCandidatesCaughtUp,
                    Math.max(mostRows, other.mostRows),
                    Math.min(completeMillis, other.completeMillis));
        }
    }

    /**
     * @param openSources those of which more may come in this task
     * @param unreadSources those of which it has yet to take all that was there at its start
     * @param exchangeWatermarks those that have changed
     * @param splits only of a pipeline whose sources align their watermarks
     */
    record OfPipeline(
            Set<Integer> openSources,
            Set<Integer> unreadSources,
            Map<Integer, Long> exchangeWatermarks,
            List<SplitCounters> splits,
            Idleness idleness,
            boolean hasBacklog) {
        static final OfPipeline NOTHING =
                new OfPipeline(Set.of(), Set.of(), Map.of(), List.of(), Idleness.NEVER, false);

        OfPipeline and(OfPipeline other) {
            Map<Integer, Long> watermarks = new HashMap<>(exchangeWatermarks);
            watermarks.putAll(other.exchangeWatermarks);
            return new OfPipeline(
                    union(openSources, other.openSources),
                    union(unreadSources, other.unreadSources),
                    watermarks,
                    Stream.concat(splits.stream(), other.splits.stream()).toList(),
                    idleness.and(other.idleness),
                    hasBacklog || other.hasBacklog);
        }

        private static Set<Integer> union(Set<Integer> one, Set<Integer> other) {
            Set<Integer> both = new HashSet<>(one);
            both.addAll(other);
            return both;
        }
    }

    static Report merge(List<Report> reports) {
        Input input = Input.NONE;
        Map<Integer, OfPipeline> pipelines = new HashMap<>();
        for (Report report : reports) {
            input = input.and(report.input);
            report.pipelines.forEach((index, own) -> pipelines.merge(index, own, OfPipeline::and));
        }
        return new Report(input, pipelines);
    }

    OfPipeline of(int pipeline) {
        return pipelines.getOrDefault(pipeline, OfPipeline.NOTHING);
    }
}
