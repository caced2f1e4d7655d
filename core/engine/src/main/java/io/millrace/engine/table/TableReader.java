package io.millrace.engine.table;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EventFingerprints;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.table.TableCursor;
import io.millrace.table.TableEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the events of one split of a shared table for one source, ahead of the epochs that move its cursor. It opens its split once that is verified. */
final class TableReader implements PolledReader {
    /** While it waits for the epochs of another process. */
    private static final long LOOK_MILLIS = 5;

    private final String name;
    private final TableCursor cursor;
    private final TableFollower follower;
    private final String split;
    private final TableFollower.Partition partition;
    private volatile long position;
    private volatile long initialEnd = Long.MAX_VALUE;
    private @Nullable Runnable listener;
    private boolean isOpen;
    private boolean isMoreToCome;

    /** @param name of the table, for people */
    TableReader(String name, String split, TableCursor cursor, TableFollower follower) {
        this.name = name;
        this.cursor = cursor;
        this.follower = follower;
        this.split = split;
        this.partition = follower.partition(split);
        this.position = cursor.position();
    }

    @Override
    public boolean canBePolled() {
        return true;
    }

    @Override
    public long poll(Output output) throws Exception {
        listen(output::wake);
        return step(output, output);
    }

    @Override
    public void run(SplitOutput output) throws Exception {
        Semaphore news = new Semaphore(0);
        listen(news::release);
        try {
            while (true) {
                var unused = news.tryAcquire(step(output, null), TimeUnit.MILLISECONDS);
                unused = news.drainPermits() > 0;
            }
        } finally {
            endPolling();
        }
    }

    private void listen(Runnable wake) {
        if (listener == null) {
            listener = wake;
            follower.listeners().add(wake);
        }
    }

    @Override
    public void endPolling() {
        follower.listeners().remove(listener);
    }

    /** Hands over one batch at most, and returns the milliseconds until the next step. */
    private long step(SplitOutput output, @Nullable Output polled) throws Exception {
        Throwable failure = follower.failure();
        if (failure != null) {
            throw failure instanceof Exception known ? known : new IllegalStateException(failure);
        }
        boolean hasCaughtUp = follower.hasCaughtUp();
        long end = partition.table().end();
        if (!isOpen && !tryOpen(output, end)) {
            return IDLE;
        }
        initialEnd = hasCaughtUp ? Math.min(initialEnd, end) : initialEnd;
        long recordedEnd = output.endOfBatch(split, position);
        boolean isRecorded = recordedEnd != Long.MAX_VALUE;
        if (recordedEnd == SplitOutput.NOT_YET) {
            return LOOK_MILLIS;
        } else if ((isRecorded ? recordedEnd > end : position == end) || (polled != null && !polled.hasRoom())) {
            return IDLE;
        } else if (polled != null
                && !isRecorded
                && !isMoreToCome
                && position >= initialEnd
                && polled.isPaced()
                && polled.defers(end - position)) {
            return IDLE;
        }
        SourceBatch batch = read(isRecorded ? recordedEnd : end, !isRecorded);
        position = batch.to();
        isMoreToCome = position < end;
        if (isMoreToCome) {
            output.emitWithMoreToCome(List.of(batch));
        } else {
            output.emit(List.of(batch));
        }
        return isMoreToCome || isRecorded ? 0 : IDLE;
    }

    private boolean tryOpen(SplitOutput output, long end) throws InterruptedException {
        if (end < cursor.requiredEnd()) {
            return false;
        } else if (!cursor.verify()) {
            throw new ChangedInputException(
                    "the log of table " + name + " no longer has the rows that the table had at offset " + position);
        }
        output.open(Map.of(split, position));
        isOpen = true;
        return true;
    }

    private SourceBatch read(long end, boolean mayEndEarlier) {
        TableEvents events = cursor.read(position, end, mayEndEarlier);
        List<DeadLetter> letters = new ArrayList<>(0);
        for (TableEvents.Failure failure : events.failures()) {
            Optional.ofNullable(follower.log().deadLetter(split, failure, cursor.neededColumns()))
                    .ifPresent(letters::add);
        }
        long[] offsets = events.offsets();
        long firstMillis =
                offsets.length == 0 ? Long.MIN_VALUE : partition.times().millis(offsets[0], false);
        return new SourceBatch(
                split,
                position,
                events.to(),
                events.rows(),
                letters,
                firstMillis,
                firstMillis == Long.MIN_VALUE
                        ? firstMillis
                        : partition.times().millis(offsets[offsets.length - 1], true),
                events.rowOffsets(),
                new EventFingerprints(offsets, events.fingerprints(), offsets.length));
    }

    /** From any thread. */
    boolean hasReachedInitialEnd() {
        return position >= initialEnd;
    }

    /** From any thread. */
    long lag() {
        return Math.max(0, partition.table().end() + follower.lag(split) - position);
    }

    String split() {
        return split;
    }
}
