package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Events of shared tables that change no column of a pipeline. Its tables are right without them, so it publishes their point at once, and
 * leaves them to its next epoch. No record has them until then, and a restart reads them again. Used by the epoch loop's thread.
 */
final class OmittedInput {
    /** An epoch takes them by then, since the end of a copy, the status and compaction all go by the recorded positions. */
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long MAX_EVENTS = 16L * Limits.BATCH_ROWS;

    private final IntPredicate isShared;
    private List<SourceFeeds.TakenBatch> batches = List.of();
    private long dueNanos;

    /** @param isShared whether a source reads a shared table */
    OmittedInput(IntPredicate isShared) {
        this.isShared = isShared;
    }

    /** Hands its batches over, ahead of those that were taken since. */
    SourceFeeds.Taken before(SourceFeeds.Taken taken) {
        List<SourceFeeds.TakenBatch> omitted = batches;
        batches = List.of();
        if (omitted.isEmpty()) {
            dueNanos = System.nanoTime() + MAX_DELAY_NANOS;
            return taken;
        }
        return taken.withBatches(
                Stream.concat(omitted.stream(), taken.batches().stream()).toList());
    }

    /** {@code Long.MAX_VALUE} if it has nothing. */
    long untilDueNanos() {
        return batches.isEmpty() ? Long.MAX_VALUE : Math.max(0, dueNanos - System.nanoTime());
    }

    /** Keeps what {@link #before} has returned, if it needs no epoch. */
    boolean tryOmit(SourceFeeds.Taken taken) {
        long events = 0;
        for (SourceFeeds.TakenBatch each : taken.batches()) {
            SourceBatch batch = each.batch();
            if (!isShared.test(each.source())
                    || batch.rows() != null
                    || !batch.deadLetters().isEmpty()) {
                return false;
            }
            events += batch.to() - batch.from();
        }
        if (events > MAX_EVENTS
                || taken.allFinished()
                || !taken.withBatches(List.of()).isEmpty()) {
            return false;
        }
        batches = taken.batches();
        return true;
    }
}
