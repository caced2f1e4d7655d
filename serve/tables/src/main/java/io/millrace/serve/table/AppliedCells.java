package io.millrace.serve.table;

import io.millrace.serve.store.CellBatch;
import io.millrace.serve.store.DetachedRow;
import io.millrace.serve.store.RowOrigin;
import io.millrace.serve.table.TableChange.Operation;
import java.util.function.Consumer;

/**
 * The changes that the rows {@code from..to} of a batch have made to a table. Their JSON is made when a reader asks for them.
 *
 * @param lastSequence 0 if they have made none
 * @param additions how many of them are rows that were appended
 * @param addedBytes the length of the JSON of those
 */
record AppliedCells(
        TableDescriptor table,
        CellBatch cells,
        int from,
        int to,
        long lastSequence,
        long bytes,
        int additions,
        long addedBytes)
        implements RecentChanges.Entry {

    static AppliedCells of(TableDescriptor table, CellBatch cells, int from, int to) {
        long lastSequence = 0;
        long bytes = 0;
        int additions = 0;
        long addedBytes = 0;
        for (int row = from; row < to; row++) {
            lastSequence = Math.max(lastSequence, cells.sequence(row));
            bytes += cells.jsonLength(row);
            if (!cells.isDeletion(row)) {
                additions++;
                addedBytes += cells.jsonLength(row);
            }
        }
        // The JSON lacks hidden columns, which may be much longer than the others.
        long kept = Math.max(bytes, (long) cells.dataBytes() * (to - from) / cells.size());
        return new AppliedCells(table, cells, from, to, lastSequence, kept, additions, addedBytes);
    }

    @Override
    public int count() {
        return to - from;
    }

    @Override
    public void forEachAfter(long sequence, Consumer<TableChange> action) {
        boolean hasHiddenKey = lastSequence > sequence && table.hasHiddenKey();
        for (int row = from; lastSequence > sequence && row < to; row++) {
            if (cells.sequence(row) > sequence) {
                action.accept(change(row, hasHiddenKey));
            }
        }
    }

    private TableChange change(int row, boolean hasHiddenKey) {
        RowOrigin origin = cells.origin(row);
        boolean isDeletion = cells.isDeletion(row);
        Operation operation = isDeletion ? Operation.DELETE : cells.hadRow(row) ? Operation.UPDATE : Operation.INSERT;
        byte[] json = isDeletion ? null : cells.json(row);
        if (!hasHiddenKey) {
            byte[] key = table.appendOnly() ? null : cells.keyJson(row);
            return new TableChange(origin.sequence(), operation, key, json, origin.timestampMillis(), null);
        }
        String opaqueKey = cells.key(row).opaque();
        StoredRow affected;
        if (json == null) {
            DetachedRow removed = cells.removed(row);
            affected = StoredRow.of(removed.json(), removed.origin(), opaqueKey);
        } else {
            affected = StoredRow.of(json, origin, opaqueKey);
        }
        byte[] key = RecordDecoder.opaqueKeyJson(opaqueKey);
        return new TableChange(origin.sequence(), operation, key, json, origin.timestampMillis(), affected);
    }
}
