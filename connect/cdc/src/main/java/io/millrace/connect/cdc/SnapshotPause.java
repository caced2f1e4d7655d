package io.millrace.connect.cdc;

import io.millrace.connect.feed.FeedOrigin;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Pauses a stream where its topics have exactly the transactions that a snapshot of PostgreSQL sees: before the first one that it does not.
 * Transactions do not always become visible in the order of the log, so the stream then checks that no visible one follows.
 */
final class SnapshotPause implements AutoCloseable {
    private static final long MAX_PAUSE_SECONDS = 10;
    private static final long MAX_WAIT_SECONDS = 60;

    private final CountDownLatch paused = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final CountDownLatch checked = new CountDownLatch(1);
    private volatile boolean isExact = true;

    // Of the stream's thread. The log has the lower 32 bits of transaction ids, which wrap around.
    private int firstUnassigned;
    private Set<Integer> running = Set.of();
    private long horizon;

    /**
     * @param snapshot as {@code xmin:xmax:xip,…}
     * @param position of the log, behind all that the snapshot sees
     */
    void begin(String snapshot, long position, LogCursor cursor) {
        List<Integer> ids = Stream.of(snapshot.split("[:,]"))
                .map(id -> (int) Long.parseLong(id))
                .toList();
        firstUnassigned = ids.get(1);
        running = Set.copyOf(ids.subList(2, ids.size()));
        horizon = position;
        cursor.await(position);
    }

    boolean isOver() {
        return checked.getCount() == 0;
    }

    /** Called by the stream before it applies a record. */
    void before(SourceRecord record, RecordKind kind, LogCursor cursor, StreamState state) throws InterruptedException {
        if (isOver()) {
            return;
        }
        if (cursor.position() >= horizon) {
            pause(state);
            checked.countDown();
        } else if (kind == RecordKind.ROW || kind == RecordKind.TRUNCATE) {
            int id = ((Struct) record.value())
                    .getStruct("source")
                    .getInt64("txId")
                    .intValue();
            if (id - firstUnassigned >= 0 || running.contains(id)) {
                pause(state);
            } else if (paused.getCount() == 0) {
                isExact = false;
            }
        }
    }

    private void pause(StreamState state) throws InterruptedException {
        if (paused.getCount() > 0) {
            state.publish();
            isExact = state.tables().stream().allMatch(table -> table.readers.isEmpty() || table.isAtBoundary());
            paused.countDown();
            if (!resumed.await(MAX_PAUSE_SECONDS, TimeUnit.SECONDS)) {
                isExact = false;
            }
        }
    }

    /** Runs an action during the pause, on the caller's thread; returns whether it has seen the state of the snapshot. */
    boolean run(FeedOrigin.AtState action) throws InterruptedException {
        boolean hasRun = paused.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS) && isExact && action.run();
        resumed.countDown();
        return hasRun && checked.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS) && isExact;
    }

    @Override
    public void close() {
        resumed.countDown();
        checked.countDown();
    }
}
