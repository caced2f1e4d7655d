package io.millrace.engine.epoch;

import io.millrace.dataflow.InputDigest;
import io.millrace.dataflow.LastEvent;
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
 * @param watermarks those that sources take over from the pipelines that write their tables
 * @param wakesIdleSplits see {@link io.millrace.dataflow.EpochClock#wakesIdleSplits}
 * @param viewClockMillis the time by which conditions on the clock are judged; not later than the epoch's clock
 * @param output how much of its results, and of those that were withheld before, went to the sinks
 */
public record EpochRecord(
        long epoch,
        long processingTimeMillis,
        List<Opened> opened,
        List<Range> ranges,
        List<SplitName> finished,
        List<Integer> endedSources,
        List<Answers> answers,
        List<SourceWatermark> watermarks,
        boolean wakesIdleSplits,
        long viewClockMillis,
        Output output) {

    /** What an epoch does with the rows for its sinks. */
    public enum Output {
        /** The sinks get all rows so far. */
        COMPLETE,
        /** The rows so far are not the query's answer, and wait. */
        WITHHELD,
        /** They are the answer, but too many for one commit of some sink, which gets a part. */
        PARTIAL
    }

    public EpochRecord {
        opened = List.copyOf(opened);
        ranges = List.copyOf(ranges);
        finished = List.copyOf(finished);
        endedSources = List.copyOf(endedSources);
        answers = List.copyOf(answers);
        watermarks = List.copyOf(watermarks);
    }

    /** With one clock, and nothing withheld. */
    public EpochRecord(
            long epoch,
            long processingTimeMillis,
            List<Opened> opened,
            List<Range> ranges,
            List<SplitName> finished,
            List<Integer> endedSources,
            List<Answers> answers,
            List<SourceWatermark> watermarks,
            boolean wakesIdleSplits) {
        this(
                epoch,
                processingTimeMillis,
                opened,
                ranges,
                finished,
                endedSources,
                answers,
                watermarks,
                wakesIdleSplits,
                processingTimeMillis,
                Output.COMPLETE);
    }

    /** Without watermarks from other pipelines. */
    public EpochRecord(
            long epoch,
            long processingTimeMillis,
            List<Opened> opened,
            List<Range> ranges,
            List<SplitName> finished,
            List<Integer> endedSources,
            List<Answers> answers) {
        this(epoch, processingTimeMillis, opened, ranges, finished, endedSources, answers, List.of(), false);
    }

    /** The same epoch when it has run. */
    public EpochRecord with(List<Answers> newAnswers, Output newOutput) {
        return new EpochRecord(
                epoch,
                processingTimeMillis,
                opened,
                ranges,
                finished,
                endedSources,
                newAnswers,
                watermarks,
                wakesIdleSplits,
                viewClockMillis,
                newOutput);
    }

    /**
     * The last epoch whose results the sinks have. That is earlier than the last one that has arrived while results are withheld.
     *
     * @param epochs those since a snapshot, which never has withheld results
     */
    public static long lastDelivered(List<EpochRecord> epochs, long arrived) {
        long delivered = arrived;
        for (int i = epochs.size() - 1; i >= 0; i--) {
            EpochRecord record = epochs.get(i);
            if (record.epoch <= arrived && record.output == Output.COMPLETE) {
                break;
            }
            delivered = Math.min(delivered, record.epoch - 1);
        }
        return delivered;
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

    /** After the rows of the epoch, the watermark of all splits of a source moves to this time. */
    public record SourceWatermark(int source, long millis) {}

    /**
     * The events {@code [from, to)} of a split.
     *
     * @param digest identifies them; null if the source provides no fingerprints, or an earlier release wrote the record
     */
    public record Range(
            SplitName split, long from, long to, @Nullable InputDigest digest) {

        public Range(SplitName split, long from, long to) {
            this(split, from, to, null);
        }

        /** The split's last event after this range, given the one before it; null if it is not known. */
        public @Nullable LastEvent lastEvent(@Nullable LastEvent before) {
            if (digest == null) {
                return null;
            } else if (digest.events() > 0) {
                return digest.lastEvent(to);
            }
            return before == null || before.readTo() != from
                    ? null
                    : new LastEvent(before.position(), before.fingerprint(), to);
        }
    }
}
