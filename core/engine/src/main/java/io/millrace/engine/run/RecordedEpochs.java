package io.millrace.engine.run;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.recovery.UnusableStateException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** Epochs of before a restart, which are run again as they were: their batches begin and end where they did. */
final class RecordedEpochs {
    private final Map<SplitName, NavigableSet<Long>> ends = new ConcurrentHashMap<>();
    private final long unknownEnd;

    RecordedEpochs(List<EpochRecord> epochs) {
        this.unknownEnd = Long.MAX_VALUE;
        epochs.forEach(this::add);
    }

    /** Of another process, which goes on: there will always be more. */
    RecordedEpochs() {
        this.unknownEnd = SplitOutput.NOT_YET;
    }

    void add(EpochRecord epoch) {
        for (EpochRecord.Range range : epoch.ranges()) {
            ends.computeIfAbsent(range.split(), split -> new ConcurrentSkipListSet<>())
                    .add(range.to());
        }
    }

    /** It has run. */
    void remove(EpochRecord epoch) {
        epoch.ranges()
                .forEach(
                        range -> Objects.requireNonNull(ends.get(range.split())).remove(range.to()));
    }

    /** Where the batch that begins at {@code from} ended, as {@link SplitOutput#endOfBatch} says it. From any thread. */
    long endAfter(SplitName split, long from) {
        NavigableSet<Long> ofSplit = ends.get(split);
        Long end = ofSplit == null ? null : ofSplit.higher(from);
        return end == null ? unknownEnd : end;
    }

    /** Fails unless a batch that was read again is the one that was read before. */
    static void check(EpochRecord.Range range, SourceBatch batch) {
        if (batch.from() != range.from() || batch.to() != range.to()) {
            throw gone(range, batch.from() + " to " + batch.to());
        }
    }

    /** @param found what is there instead */
    static MillraceException gone(EpochRecord.Range range, String found) {
        return new UnusableStateException(
                        "events that the pipeline had read before the restart no longer exist: " + range.from() + " to "
                                + range.to() + " of " + range.split().split() + ", but " + found,
                        null,
                        null)
                .with("split", range.split().split());
    }
}
