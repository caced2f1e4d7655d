package io.millrace.connect.cdc;

import static java.util.Objects.requireNonNull;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.spill.SpillingMap;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Counts the copies of each row of a table without a key, while the table changes.
 *
 * <p>A scan sees the table at an unknown position of the log. For a row that the log does not change meanwhile, it gives the exact count.
 * For another row it gives bounds, so the table is scanned again until the bounds of every row have met. A row that is inserted or deleted
 * once takes at most two scans.
 */
final class RowCensus implements AutoCloseable {
    private final String table;
    private SpillingMap rows;

    /** Counts the scans, including those that were interrupted. */
    private int scan;

    private boolean isFirstRound = true;

    /** Takes a row with the number of its copies. */
    interface Output {
        void accept(FeedEvent row, long copies) throws InterruptedException;
    }

    /** What is known about one row. A round is a complete scan, and the log around it. */
    private static final class Tally {
        private static final int BYTES = 6 * Long.BYTES + Integer.BYTES;

        // Bounds of the count when the round began.
        long least;
        long most;

        // By how much the log has changed the count in this round: so far, and the extremes of that.
        long change;
        long minChange;
        long maxChange;

        long seen;
        int seenInScan;
        byte[] event = {};

        static Tally of(byte[] stored) {
            ByteBuffer in = ByteBuffer.wrap(stored);
            Tally tally = new Tally();
            tally.least = in.getLong();
            tally.most = in.getLong();
            tally.change = in.getLong();
            tally.minChange = in.getLong();
            tally.maxChange = in.getLong();
            tally.seen = in.getLong();
            tally.seenInScan = in.getInt();
            tally.event = Arrays.copyOfRange(stored, BYTES, stored.length);
            return tally;
        }

        byte[] bytes() {
            return ByteBuffer.allocate(BYTES + event.length)
                    .putLong(least)
                    .putLong(most)
                    .putLong(change)
                    .putLong(minChange)
                    .putLong(maxChange)
                    .putLong(seen)
                    .putInt(seenInScan)
                    .put(event)
                    .array();
        }

        /** The bounds for the next round. If a scan contradicts what was known, the scan counts. */
        Tally next(int scan) {
            long found = seenInScan == scan ? seen : 0;
            long low = Math.max(-minChange, found - maxChange);
            long high = found - minChange;
            boolean agrees = low <= most && least <= high;
            Tally next = new Tally();
            next.least = (agrees ? Math.max(least, low) : low) + change;
            next.most = (agrees ? Math.min(most, high) : high) + change;
            next.event = event;
            return next;
        }
    }

    RowCensus(String table) {
        this.table = table;
        this.rows = KeylessRows.newMap(table);
    }

    void beginScan() {
        scan++;
    }

    /** A scan has found a copy of a row. */
    void see(FeedEvent row) {
        update(row, tally -> {
            tally.seen = tally.seenInScan == scan ? tally.seen + 1 : 1;
            tally.seenInScan = scan;
        });
    }

    /** A transaction has added or removed copies of a row. */
    void change(FeedEvent row, long copies) {
        update(row, tally -> {
            tally.change += copies;
            tally.minChange = Math.min(tally.minChange, tally.change);
            tally.maxChange = Math.max(tally.maxChange, tally.change);
        });
    }

    private void update(FeedEvent row, Consumer<Tally> action) {
        byte[] digest = requireNonNull(row.key());
        byte[] stored = rows.get(digest);
        Tally tally = stored == null ? new Tally() : Tally.of(stored);
        if (stored == null) {
            tally.most = isFirstRound ? Long.MAX_VALUE : 0;
            tally.event = KeylessRows.bytes(row);
        }
        action.accept(tally);
        rows.put(digest, tally.bytes());
    }

    /** Called when the log has passed the end of a scan; returns whether all counts are known. */
    boolean endRound() {
        SpillingMap next = KeylessRows.newMap(table);
        AtomicBoolean isExact = new AtomicBoolean(true);
        rows.forEach((digest, stored) -> {
            Tally tally = Tally.of(stored).next(scan);
            isExact.compareAndSet(true, tally.least == tally.most);
            if (tally.most > 0) {
                next.put(digest, tally.bytes());
            }
        });
        rows.close();
        rows = next;
        isFirstRound = false;
        return isExact.get();
    }

    /** The result, after the last round. */
    void forEach(Output output) throws InterruptedException {
        rows.forEachInterruptibly((digest, stored) -> {
            Tally tally = Tally.of(stored);
            output.accept(KeylessRows.event(tally.event), tally.least);
        });
    }

    @Override
    public void close() {
        rows.close();
    }
}
