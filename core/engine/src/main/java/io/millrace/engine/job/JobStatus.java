package io.millrace.engine.job;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.dataflow.LogEnds;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a job publishes after each checkpoint.
 *
 * @param checkpoint the number of the last one that is known to be complete; 0 if there is none
 * @param epoch that of {@code pipelines}; later than the point's while that checkpoint is not delivered
 * @param pipelines by name
 * @param waitingFor the destination that keeps the job from delivering; null if none does
 * @param point null until the job has delivered anything
 */
public record JobStatus(
        long checkpoint,
        long atMillis,
        long epoch,
        Map<String, PipelineProgress> pipelines,
        @Nullable String waitingFor,
        @Nullable Point point) {
    /** Whether it keeps the job from starting again. */
    @JsonIgnore
    public boolean isFence() {
        return point != null && point.epoch() == Point.TAKEN_BACK;
    }

    /**
     * What all tables of the job include, once the tail has delivered a checkpoint.
     *
     * @param epoch counted by the job
     * @param clockMillis the clock of that epoch
     * @param hasCaughtUp whether it includes all input that was there when the tasks started
     * @param isAligned whether all readers of a partition were at the same offset
     * @param hasEnded whether all sources have
     * @param cut the id of the {@link InputCut} that it includes; null if the job is not gated
     * @param offsets how far the other partitions are included, by {@link io.millrace.engine.align.SplitState#keyOf key}
     * @param tables by topic; only those whose sinks can tell where their rows end
     * @param refusedRows by pipeline and table, how many rows the destinations of the tail and the writers have refused
     * @param haveCandidatesCaughtUp see {@link JobPipeline#isCandidate}
     * @param journals by pipeline, the sinks whose rows the job knows; null from a job of an earlier release
     */
    public record Point(
            long epoch,
            long clockMillis,
            boolean hasCaughtUp,
            boolean isAligned,
            boolean hasEnded,
            @Nullable String cut,
            Map<String, Long> offsets,
            Map<String, Table> tables,
            Map<String, Map<String, Long>> refusedRows,
            boolean haveCandidatesCaughtUp,
            Map<String, Set<String>> journals) {
        /** In place of the epoch, for a job that must not start again: no state is as new. */
        public static final long TAKEN_BACK = Long.MAX_VALUE;

        public Point {
            journals = journals == null ? Map.of() : journals;
        }
    }

    public record Table(LogEnds ends, long watermarkMillis) {
        /** Of two writers together. */
        Table and(Table other) {
            return new Table(ends.max(other.ends), Math.min(watermarkMillis, other.watermarkMillis));
        }
    }
}
