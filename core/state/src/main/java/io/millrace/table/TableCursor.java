package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * One pipeline's copy of a table, which is only a position in a {@link SharedTable}. An epoch moves it, and sees the rows before and after that.
 * A checksum of those rows tells after a restart whether the log still leads to them.
 *
 * <p>A cursor that starts late never sees the versions that were replaced before its <em>base</em>, as if the log had been compacted there.
 *
 * <p>The epoch's thread moves it. In between, the epoch's workers may search it. {@link #read} is for any thread.
 */
public final class TableCursor {
    private static final int VERSION = 1;

    /** The same bytes, of a cursor that was {@linkplain #move moved} and has not been verified since. */
    private static final int MOVED_VERSION = 2;

    private final RowType type;
    private final BitSet needed;
    private final Set<IndexKey> indexes = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Attachment attachment;
    private volatile boolean isVerified;

    /** Empty until it is first attached. */
    private String logId = "";

    private boolean isMoved;
    private long base;
    private long position;
    private RowSum sum = RowSum.EMPTY;
    private long positionBefore;
    private long rowsBefore;

    /** The position of the last snapshot. A restart may also use the one before it. */
    private long markedPosition;

    private record Attachment(SharedTable table, TableColumns columns) {}

    /** A moment of an epoch. */
    public enum Moment {
        BEFORE,
        AFTER
    }

    /** @param needed the columns of the type that are read, with the key */
    public TableCursor(RowType type, BitSet needed) {
        this.type = type;
        this.needed = needed;
    }

    /** Whether it has read nothing but this log. */
    public boolean belongsTo(String otherLogId) {
        return position == 0 || isMoved || logId.equals(otherLogId);
    }

    /** False if the table lacks a column, or the versions at the cursor's position. */
    public synchronized boolean tryAttach(SharedTable table, String tableLogId) {
        TableColumns columns = TableColumns.of(table, type, needed);
        long earliest = columns == null || !table.keepColumns(columns.needed())
                ? -1
                : table.hold(this, position == 0 ? -1 : Math.max(base, position));
        if (columns == null || earliest < 0) {
            return false;
        }
        logId = tableLogId;
        base = position == 0 ? earliest : base;
        markedPosition = position;
        attachment = new Attachment(table, columns);
        table.requestIndexes(this, indexes);
        return true;
    }

    public synchronized void detach() {
        Attachment own = attachment;
        attachment = null;
        isVerified = false;
        if (own != null) {
            own.table.release(this);
        }
    }

    private Attachment attached() {
        Attachment own = attachment;
        if (own == null) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the table is not being read");
        }
        return own;
    }

    /** Has the table build an index, which a search by that key waits for. */
    public synchronized void requireIndex(IndexKey index) {
        Attachment own = attachment;
        if (indexes.add(index) && own != null) {
            own.table.requestIndexes(this, indexes);
        }
    }

    public long position() {
        return position;
    }

    /** The table has to reach this offset before it can be {@linkplain #verify verified}. */
    public long requiredEnd() {
        return Math.max(base, position);
    }

    /** Whether the table has the rows that the cursor had at its position. Until that is known, no epoch may run. */
    public boolean verify() {
        if (!isVerified) {
            RowSum found = locked(log -> RowSum.EMPTY.after(log, 0, log.rowAt(position), log.rowAt(requiredEnd())));
            if (isMoved && found.rows() == sum.rows()) {
                sum = found;
                isMoved = false;
            }
            isVerified = found.equals(sum);
        }
        return isVerified;
    }

    public boolean isVerified() {
        return isVerified;
    }

    private <T> T locked(Function<RowLog, T> action) {
        try (Generation generation = attached().table.pin()) {
            generation.log.lock.readLock().lock();
            try {
                return action.apply(generation.log);
            } finally {
                generation.log.lock.readLock().unlock();
            }
        }
    }

    /** As columns of the table. */
    public BitSet neededColumns() {
        return attached().columns.needed();
    }

    /** @param to not beyond the end of the table */
    public TableEvents read(long from, long to, boolean mayEndEarlier) {
        Attachment own = attached();
        return locked(log -> TableEvents.read(log, own.columns, own.table.defects(), base, from, to, mayEndEarlier));
    }

    /** Hands over the rows at its position, as upserts. It must be verified, and must not move meanwhile. */
    public void readRows(Consumer<Batch> receiver) {
        Attachment own = attached();
        for (long next = 0; next < position; ) {
            long from = next;
            TableEvents events = locked(log ->
                    TableEvents.read(log, own.columns, own.table.defects(), requiredEnd(), from, position, true));
            next = events.to();
            Batch all = events.rows();
            int[] kept = all == null
                    ? new int[0]
                    : IntStream.range(0, all.size())
                            .filter(row -> Batch.isAddition(all.rowKind(row)))
                            .toArray();
            if (all != null && kept.length > 0) {
                receiver.accept(all.withColumns(Arrays.copyOf(all.columns(), all.columnCount() - 1))
                        .gather(kept, kept.length));
            }
        }
    }

    public void beginEpoch() {
        positionBefore = position;
        rowsBefore = sum.rows();
    }

    /** The epoch takes the events up to an offset. */
    public void advanceTo(long offset) {
        sum = locked(log -> sum.after(log, log.rowAt(position), log.rowAt(offset), log.rowAt(base)));
        position = offset;
        if (positionBefore - markedPosition > SharedTable.LINGERING_EVENTS) {
            mark(positionBefore); // it takes no snapshots
        }
    }

    private void mark(long offset) {
        Attachment own = attachment;
        if (own != null) {
            var unused = own.table.hold(this, Math.max(base, markedPosition));
        }
        markedPosition = offset;
    }

    /** The number of rows, including any that lack one of its columns. */
    public long rows(Moment moment) {
        return moment == Moment.BEFORE ? rowsBefore : sum.rows();
    }

    /**
     * Hands over the net changes of the epoch for the keys whose last {@linkplain TableEvents#rows event} is among these.
     *
     * @param hasUpdates whether a replaced row is an update, rather than a deletion and an insertion
     */
    public void changes(Batch events, boolean hasUpdates, Consumer<Batch> receiver) {
        TableColumns columns = attached().columns;
        for (int from = 0; from < events.size(); ) {
            int first = from;
            NetChanges changes = locked(
                    log -> new NetChanges(log, columns, positionBefore, position, base).of(events, first, hasUpdates));
            from = changes.nextEvent();
            changes.emit(receiver);
        }
    }

    /**
     * Hands over at least the rows that have the probes' keys.
     *
     * @param index null for the primary key, whose columns the probes then have in its order
     * @param wanted the columns to read
     * @param rejected rows that may be left out
     */
    public void find(
            @Nullable IndexKey index,
            Probes probes,
            Moment moment,
            BitSet wanted,
            RejectedRows rejected,
            Runnable checkCanceled,
            Consumer<Matches> receiver) {
        if (rows(moment) == 0) {
            return;
        }
        try (TableSearch search = search(index, probes, moment, rejected, checkCanceled)) {
            search.run(wanted, receiver);
        }
    }

    TableSearch search(
            @Nullable IndexKey index, Probes probes, Moment moment, RejectedRows rejected, Runnable checkCanceled) {
        Attachment own = attached();
        TableSearch search = new TableSearch(
                index == null ? own.table.pin() : own.table.pin(index, checkCanceled),
                index,
                own.columns,
                probes,
                rejected);
        search.begin(moment == Moment.BEFORE ? positionBefore : position, base);
        return search;
    }

    /** Bytes: the version, the id of the log (UTF), and the base, position, number of rows and checksum (longs). */
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(isMoved ? MOVED_VERSION : VERSION);
        out.writeUTF(logId);
        out.writeLong(base);
        out.writeLong(position);
        out.writeLong(sum.rows());
        out.writeLong(sum.checksum());
        mark(position);
    }

    /** Called before it is attached. */
    public void restore(DataInput in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION && version != MOVED_VERSION) {
            throw new IOException(
                    "a table's position of version " + version + "; this program reads up to " + MOVED_VERSION);
        }
        isMoved = version == MOVED_VERSION;
        logId = in.readUTF();
        base = in.readLong();
        position = in.readLong();
        sum = new RowSum(in.readLong(), in.readLong());
    }

    /**
     * Lets a restored cursor continue in a copy of its log, whose events have other checksums. The number of rows verifies it there:
     * compaction can take rows away from a position, but cannot add or change one.
     *
     * @param positions gives the position in the copy for one in the old log
     */
    public void move(LongUnaryOperator positions) {
        isMoved = true;
        base = 0; // it is not located in the copy; if it had hidden a row, the count differs
        position = positions.applyAsLong(position);
    }
}
