package io.millrace.table;

import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a keyed table as of each recent offset of its log, for any number of {@link TableCursor}s. It is a cache of that log. One thread, the writer, appends events, and in between builds indexes and compacts the table in small steps.
 */
public final class SharedTable implements AutoCloseable {
    /** Of the bytes that {@link #write} gives, and of the file around them. Those of another version are not read. */
    public static final int VERSION = 2;

    /** The versions that a cursor has needed stay for so many events after it has closed, since its pipeline usually comes back. */
    static final long LINGERING_EVENTS = 1_000_000;

    private static final int STEP_ROWS = 16 * Limits.BATCH_ROWS;
    private static final int MIN_GARBAGE_ROWS = 16 * Limits.BATCH_ROWS;
    private static final long LOOK_MILLIS = 100;

    private final RowType type;
    private final int[] key;
    private final Path directory;
    private final Runnable onWork;
    private final int minGarbageRows;
    private final Defects defects = new Defects();
    private final WideColumns wideColumns;
    private volatile long end;

    // Guarded by this.
    private Generation current;
    private final Map<Object, Hold> holds = new HashMap<>();
    private final List<Lingering> lingering = new ArrayList<>();
    private long horizon;
    private boolean isClosed;

    // The writer's own.
    private @Nullable Generation next;
    private int copiedRows;
    private volatile boolean haveIndexesChanged;

    /** What a cursor needs. */
    private static final class Hold {
        private long offset;
        private final Set<IndexKey> indexes = new HashSet<>();
    }

    private record Lingering(long offset, long until) {}

    /** @param onWork has the writer call {@link #maintain} soon; from any thread */
    public SharedTable(RowType type, int[] key, Path directory, Runnable onWork) {
        this(type, key, directory, onWork, MIN_GARBAGE_ROWS);
    }

    SharedTable(RowType type, int[] key, Path directory, Runnable onWork, int minGarbageRows) {
        this.type = type;
        this.key = key;
        this.directory = directory;
        this.onWork = onWork;
        this.minGarbageRows = minGarbageRows;
        this.wideColumns = new WideColumns(type, key);
        this.current = new Generation(type, key, defects, directory);
    }

    public RowType type() {
        return type;
    }

    /** See {@link WideColumns#tryKeep}. */
    boolean keepColumns(BitSet columns) {
        return wideColumns.tryKeep(columns);
    }

    Defects defects() {
        return defects;
    }

    /** It has all events before this offset. */
    public long end() {
        return end;
    }

    /** For the writer. */
    public void append(TableChange change) {
        written()
                .append(new TableChange(
                        wideColumns.trim(change.rows()),
                        change.offsets(),
                        change.fingerprints(),
                        change.defect(),
                        change.failure()));
    }

    /** For the writer, after it has appended the events before an offset. */
    public void advanceTo(long offset) {
        end = offset;
    }

    private synchronized Generation written() {
        return current;
    }

    /** For the writer: takes a step of the work that is due, and returns whether there may be more. */
    public boolean maintain() {
        if (haveIndexesChanged) {
            haveIndexesChanged = false;
            if (!written().buildIndexes(dropUnwantedIndexes(), STEP_ROWS)) {
                haveIndexesChanged = true;
            }
            synchronized (this) {
                notifyAll();
            }
            return true;
        }
        Generation target = next == null && beginCompaction() ? new Generation(type, key, defects, directory) : next;
        next = target;
        if (target != null) {
            compact(target);
        }
        return target != null;
    }

    private synchronized Set<IndexKey> dropUnwantedIndexes() {
        Set<IndexKey> wanted = wantedIndexes();
        current.retainIndexes(wanted);
        return wanted;
    }

    private synchronized Set<IndexKey> wantedIndexes() {
        return holds.values().stream().flatMap(hold -> hold.indexes.stream()).collect(Collectors.toSet());
    }

    /** A compaction drops at least a third of the rows, so its cost is proportional to the changes. */
    private synchronized boolean beginCompaction() {
        RowLog log = current.log;
        int minGarbage = Math.max(minGarbageRows, log.size() / 3);
        if (log.size() - log.liveRows() < minGarbage) {
            return false;
        }
        lingering.removeIf(left -> left.until < end);
        long oldest = LongStream.concat(
                        holds.values().stream().mapToLong(hold -> hold.offset),
                        lingering.stream().mapToLong(Lingering::offset))
                .reduce(end, Math::min);
        // Each later event may keep itself and the row that it replaces.
        long kept = 2L * (log.size() - log.rowAt(oldest));
        if (oldest <= horizon || log.size() - log.liveRows() - kept < minGarbage) {
            return false;
        }
        horizon = oldest;
        copiedRows = 0;
        return true;
    }

    private void compact(Generation target) {
        RowLog log = written().log;
        int firstRecent = log.rowAt(horizon());
        int stepEnd = (int) Math.min(log.size(), (long) copiedRows + Limits.BATCH_ROWS);
        RowNumbers kept = new RowNumbers(stepEnd - copiedRows);
        for (long bytes = 0; copiedRows < stepEnd && bytes < Limits.BATCH_BYTES; copiedRows++) {
            if (copiedRows >= firstRecent
                    || (log.next(copiedRows) >= firstRecent && log.state(copiedRows) != RowLog.DELETED)) {
                kept.add(copiedRows);
                for (int column = 0; column < type.getFieldCount(); column++) {
                    bytes += log.column(column).length(copiedRows);
                }
            }
        }
        target.log.copy(log, kept);
        target.extendIndexes();
        if (copiedRows == log.size() && target.buildIndexes(wantedIndexes(), STEP_ROWS)) {
            next = null;
            replaceCurrent(target).close();
        }
    }

    private synchronized Generation replaceCurrent(Generation target) {
        Generation old = current;
        current = target;
        notifyAll();
        return old;
    }

    private synchronized long horizon() {
        return horizon;
    }

    /**
     * Keeps the versions that were current at an offset or later.
     *
     * @param offset negative for a cursor that has read nothing
     * @return the earliest offset as of which the holder can read the table; negative if that is after the one that it needs
     */
    synchronized long hold(Object holder, long offset) {
        if (isClosed || (offset >= 0 && offset < horizon)) {
            return -1;
        }
        Hold hold = holds.computeIfAbsent(holder, added -> new Hold());
        hold.offset = Math.max(offset, horizon);
        return hold.offset;
    }

    synchronized void requestIndexes(Object holder, Set<IndexKey> indexes) {
        if (Objects.requireNonNull(holds.get(holder)).indexes.addAll(indexes)) {
            haveIndexesChanged = true;
            onWork.run();
        }
    }

    synchronized void release(Object holder) {
        Hold hold = holds.remove(holder);
        if (hold != null) {
            lingering.removeIf(left -> left.until < end || left.offset >= hold.offset);
            lingering.add(new Lingering(hold.offset, end + LINGERING_EVENTS));
        }
    }

    /** The current generation, which the caller closes. */
    synchronized Generation pin() {
        if (isClosed) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the stored rows of a table are gone");
        }
        return current.retain();
    }

    /**
     * The same, once it has an index that was requested.
     *
     * @param checkCanceled is called now and then, and throws to end the wait
     */
    synchronized Generation pin(IndexKey index, Runnable checkCanceled) {
        try {
            while (!isClosed && current.index(index) == null) {
                checkCanceled.run();
                wait(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the wait for an index was interrupted", null, e);
        }
        return pin();
    }

    /** For the writer. The bytes are only for a machine with the same byte order. */
    public void write(DataOutput out) throws IOException {
        out.writeLong(horizon());
        defects.write(out);
        wideColumns.write(out);
        written().write(out);
    }

    /** Fills a new table of the same type, before it has a cursor. Its rows count once it is {@linkplain #advanceTo advanced} to its former end. */
    public synchronized void read(DataInput in) throws IOException {
        horizon = in.readLong();
        defects.read(in);
        wideColumns.read(in);
        current.read(in);
    }

    /** For the writer. */
    public long diskBytes() {
        return written().log.file().sizeBytes()
                + (next == null ? 0 : next.log.file().sizeBytes());
    }

    /** For the writer. Reads that have begun can finish. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            notifyAll();
            current.close();
            if (next != null) {
                next.close();
            }
        }
    }
}
