package io.millrace.serve.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Rows by primary key, all of them in memory. */
final class KeyedRows implements RowStore {

    /** Beside the bytes of its row and its key: the objects around them, and its place in the map. */
    private static final int OVERHEAD_BYTES = 175;

    private final Map<RowKey, Integer> slots = new HashMap<>();
    private final List<RowKey> keys = new ArrayList<>();
    private final RowPages rows = new RowPages();
    private long bytes;
    private long keyBytes;

    @Override
    public TableChange.@Nullable Operation put(@Nullable RowKey key, @Nullable StoredRow row) {
        RowKey known = Objects.requireNonNull(key);
        Integer slot = slots.get(known);
        if (row == null) {
            if (slot == null) {
                return null;
            }
            remove(slot);
            return TableChange.Operation.DELETE;
        }
        bytes += row.json().length;
        if (slot != null) {
            bytes -= rows.get(slot).json().length;
            rows.set(slot, row);
            return TableChange.Operation.UPDATE;
        }
        keyBytes += known.length();
        slots.put(known, keys.size());
        keys.add(known);
        rows.add(row);
        return TableChange.Operation.INSERT;
    }

    private void remove(int slot) {
        RowKey key = keys.get(slot);
        bytes -= rows.get(slot).json().length;
        keyBytes -= key.length();
        slots.remove(key);
        rows.remove(slot);
        RowKey last = keys.remove(keys.size() - 1);
        if (slot < keys.size()) {
            keys.set(slot, last);
            slots.put(last, slot);
        }
    }

    @Override
    public @Nullable StoredRow get(RowKey key) {
        Integer slot = slots.get(key);
        return slot == null ? null : rows.get(slot);
    }

    @Override
    public int size() {
        return keys.size();
    }

    @Override
    public List<StoredRow> copy() {
        return rows.snapshot();
    }

    @Override
    public List<StoredRow> removeIf(Predicate<StoredRow> condition) {
        List<StoredRow> removed = new ArrayList<>();
        for (int slot = keys.size() - 1; slot >= 0; slot--) {
            StoredRow row = rows.get(slot);
            if (condition.test(row)) {
                removed.add(row);
                remove(slot);
            }
        }
        return removed;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long heapBytes() {
        return bytes + keyBytes + (long) OVERHEAD_BYTES * keys.size();
    }
}
