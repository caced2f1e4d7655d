package io.millrace.serve.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The newest rows of an append-only table, a fixed number at most. */
final class NewestRows implements RowStore {

    /** Beside the bytes of its row: the objects around them. */
    private static final int OVERHEAD_BYTES = 70;

    private final ArrayDeque<StoredRow> rows = new ArrayDeque<>();
    private final int limit;
    private long bytes;

    NewestRows(int limit) {
        this.limit = limit;
    }

    @Override
    public TableChange.@Nullable Operation put(@Nullable RowKey key, @Nullable StoredRow row) {
        if (row == null) {
            return null;
        }
        rows.addLast(row);
        bytes += row.json().length;
        if (rows.size() > limit) {
            bytes -= rows.removeFirst().json().length;
        }
        return TableChange.Operation.INSERT;
    }

    @Override
    public @Nullable StoredRow get(RowKey key) {
        return null;
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public List<StoredRow> copy() {
        return new ArrayList<>(rows);
    }

    @Override
    public List<StoredRow> removeIf(Predicate<StoredRow> condition) {
        List<StoredRow> removed = new ArrayList<>();
        rows.removeIf(row -> {
            boolean goes = condition.test(row);
            if (goes) {
                removed.add(row);
                bytes -= row.json().length;
            }
            return goes;
        });
        return removed;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long heapBytes() {
        return bytes + (long) OVERHEAD_BYTES * rows.size();
    }
}
