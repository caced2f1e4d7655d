package io.millrace.engine.epoch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that an epoch depends on besides the state before it and the rows themselves. Whoever has the record, the state and
 * the sources can run the epoch again and gets the same.
 *
 * @param epoch number; the first is 1
 * @param processingTimeMillis the epoch's clock
 * @param opened splits that belong to their source from this epoch on
 * @param ranges what it takes from which split, in the order in which it takes it
 * @param finished splits of which nothing more comes
 * @param endedSources sources that get no more splits, by their index in the graph
 * @param answers what the outside has answered while it ran
 */
public record EpochRecord(
        long epoch,
        long processingTimeMillis,
        List<Opened> opened,
        List<Range> ranges,
        List<SplitName> finished,
        List<Integer> endedSources,
        List<Answers> answers) {
    public EpochRecord {
        opened = List.copyOf(opened);
        ranges = List.copyOf(ranges);
        finished = List.copyOf(finished);
        endedSources = List.copyOf(endedSources);
        answers = List.copyOf(answers);
    }

    /** The same epoch when it has run. */
    public EpochRecord with(List<Answers> newAnswers) {
        return new EpochRecord(epoch, processingTimeMillis, opened, ranges, finished, endedSources, newAnswers);
    }

    /**
     * What one instance was answered, in the order in which it asked.
     *
     * @param node its node in the graph
     * @param split null for a shard
     * @param shard -1 for a split
     */
    @SuppressWarnings("ArrayRecordComponent") // written and read, never compared
    public record Answers(int node, @Nullable SplitName split, int shard, byte[] bytes) {}

    /** A split that is read from this position on. */
    public record Opened(SplitName split, long position) {}

    /** The events {@code [from, to)} of a split. */
    public record Range(SplitName split, long from, long to) {}
}
