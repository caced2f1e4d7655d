package io.millrace.table;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of a range of offsets, as one reader of a {@link SharedTable} gets them.
 *
 * @param to the offset after the range
 * @param offsets those of all its events
 * @param fingerprints by event
 * @param rows the upserts and deletions that concern the reader, with their offsets as a further column; null if there are none
 * @param rowOffsets by row
 * @param failures of the events that lack one of the reader's columns for that reason
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, never compared
public record TableEvents(
        long to,
        long[] offsets,
        long[] fingerprints,
        @Nullable Batch rows,
        long[] rowOffsets,
        List<Failure> failures) {
    /** See {@link TableChange#failure}. */
    public record Failure(long offset, byte[] description) {}

    /**
     * Called under the lock of the log.
     *
     * @param base see {@link TableCursor}
     * @param mayEndEarlier whether it ends when it has a batch of the usual size
     */
    static TableEvents read(
            RowLog log, TableColumns columns, Defects defects, long base, long from, long to, boolean mayEndEarlier) {
        int first = log.rowAt(from);
        int limit = log.rowAt(to);
        int end = mayEndEarlier ? endOfBatch(log, columns, first, limit) : limit;
        int baseRow = log.rowAt(base);
        boolean[] isVisible = columns.visibleStates();
        RowNumbers events = new RowNumbers(end - first);
        RowNumbers rows = new RowNumbers(end - first);
        byte[] kinds = new byte[end - first];
        List<Failure> failures = new ArrayList<>(0);
        RowNumbers all = RowNumbers.range(first, end);
        int[] previous = log.previous(all);
        long[] unchanged = log.hasReplacedRows() ? log.unchangedColumns(all) : new long[0];
        for (int row = first; row < end; row++) {
            int state = log.state(row);
            if (row < baseRow && (log.next(row) < baseRow || state == RowLog.DELETED)) {
                continue;
            }
            events.add(row);
            boolean fails = !isVisible[state] && log.hasFailure(row);
            if (fails) {
                failures.add(new Failure(log.offset(row), log.failure(row)));
            }
            boolean replaces = row >= baseRow && previous[row - first] != RowLog.NONE;
            if (replaces
                    ? !RowLog.includes(unchanged[row - first], columns.mask())
                    : isVisible[state] || (fails && defects.of(state).hasKey())) {
                kinds[rows.count()] = isVisible[state] ? Batch.UPDATE_AFTER : Batch.DELETE;
                rows.add(row);
            }
        }
        long[] rowOffsets = log.offsets(rows);
        return new TableEvents(
                end == limit ? to : log.offset(end),
                rows.count() == events.count() ? rowOffsets : log.offsets(events),
                log.fingerprints(events),
                rows.count() == 0 ? null : withOffsets(columns.gather(log, rows, null), rowOffsets, kinds),
                rowOffsets,
                failures);
    }

    private static int endOfBatch(RowLog log, TableColumns columns, int first, int limit) {
        int end = (int) Math.min(limit, (long) first + Limits.BATCH_ROWS);
        StoredColumn[] wide = columns.wideColumns(log);
        long bytes = 0;
        for (StoredColumn column : wide) {
            bytes += (long) column.maxLength() * (end - first);
        }
        if (bytes < Limits.BATCH_BYTES) {
            return end;
        }
        bytes = 0;
        for (int row = first; row < end; row++) {
            for (StoredColumn column : wide) {
                bytes += column.length(row);
            }
            if (bytes >= Limits.BATCH_BYTES) {
                return row + 1;
            }
        }
        return end;
    }

    private static Batch withOffsets(Column[] columns, long[] offsets, byte[] kinds) {
        Column[] all = Arrays.copyOf(columns, columns.length + 1);
        all[columns.length] = new LongColumn(offsets, null, offsets.length);
        return new Batch(all, kinds, offsets.length);
    }
}
