package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns some events of an epoch into a changelog with the old rows, in which each key changes once. Made under the lock of the log. */
final class NetChanges {
    private final RowLog log;
    private final TableColumns columns;
    private final int epochStart;
    private final int epochEnd;
    private final int baseRow;
    private final boolean[] isVisible;
    private int nextEvent;
    private @Nullable Batch changes;

    /** The offsets are those of a {@link TableCursor}. */
    NetChanges(RowLog log, TableColumns columns, long before, long after, long base) {
        this.log = log;
        this.columns = columns;
        this.epochStart = log.rowAt(before);
        this.epochEnd = log.rowAt(after);
        this.baseRow = log.rowAt(base);
        this.isVisible = columns.visibleStates();
    }

    /** Takes the {@linkplain TableEvents#rows events} from one on, until their old rows fill a batch. */
    NetChanges of(Batch events, int firstEvent, boolean hasUpdates) {
        int width = events.columnCount() - 1;
        if (!log.hasReplacedRows() && firstEvent == 0 && areAdditions(events)) {
            nextEvent = events.size();
            changes = Batch.of(events.size(), Arrays.copyOf(events.columns(), width));
            return this;
        }
        long[] offsets = ((LongColumn) events.column(width)).values();
        RowNumbers rows = new RowNumbers(events.size() - firstEvent);
        byte[] kinds = new byte[2 * (events.size() - firstEvent)];
        StoredColumn[] wide = columns.wideColumns(log);
        long oldBytes = 0;
        boolean hasOldRows = false;
        int row = log.rowAt(offsets[firstEvent]);
        for (nextEvent = firstEvent; nextEvent < events.size() && oldBytes < Limits.BATCH_BYTES; nextEvent++) {
            while (log.offset(row) < offsets[nextEvent]) {
                row++;
            }
            if (changesAgain(row)) {
                continue;
            }
            int old = oldVersion(row);
            boolean isAdded = isVisible[log.state(row)];
            boolean isUpdate = hasUpdates && isAdded && old != RowLog.NONE;
            if (old != RowLog.NONE) {
                hasOldRows = true;
                kinds[rows.count()] = isUpdate ? Batch.UPDATE_BEFORE : Batch.DELETE;
                rows.add(old);
                for (StoredColumn column : wide) {
                    oldBytes += column.length(old);
                }
            }
            if (isAdded) {
                kinds[rows.count()] = isUpdate ? Batch.UPDATE_AFTER : Batch.INSERT;
                rows.add(row);
            }
        }
        if (!hasOldRows && rows.count() == events.size()) {
            changes = Batch.of(events.size(), Arrays.copyOf(events.columns(), width));
        } else if (rows.count() > 0) {
            changes = new Batch(columns.gather(log, rows, null), hasOldRows ? kinds : null, rows.count());
        }
        return this;
    }

    private static boolean areAdditions(Batch events) {
        int row = 0;
        while (row < events.size() && Batch.isAddition(events.rowKind(row))) {
            row++;
        }
        return row == events.size();
    }

    private boolean changesAgain(int row) {
        for (int later = log.next(row); later < epochEnd; later = log.next(later)) {
            if (!log.isUnchanged(later, columns.mask())) {
                return true;
            }
        }
        return false;
    }

    /** The one that the reader had before the epoch. */
    private int oldVersion(int row) {
        int old = log.versionBefore(row, Math.max(epochStart, Math.min(baseRow, row)));
        return row >= baseRow && old != RowLog.NONE && old < epochStart && isVisible[log.state(old)]
                ? old
                : RowLog.NONE;
    }

    int nextEvent() {
        return nextEvent;
    }

    void emit(Consumer<Batch> receiver) {
        if (changes != null) {
            receiver.accept(changes);
        }
    }
}
