package io.millrace.serve.table;

import io.millrace.serve.store.Checkpoint;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** By partition, the last record that a table has applied, for its checkpoints. Called under the table's lock only. */
final class LastRecords {
    private final Map<Integer, Checkpoint.LastRecord> known = new HashMap<>();

    /** Newer than those that are known. They are encoded and summed only for a checkpoint. */
    private final Map<Integer, Supplier<TableRecord>> pending = new HashMap<>();

    void restore(Map<Integer, Checkpoint.LastRecord> stored) {
        known.clear();
        known.putAll(stored);
    }

    void note(TableRecord record) {
        pending.put(record.partition(), () -> record);
    }

    void note(ColumnChanges changes) {
        int[] partitions = changes.partitions();
        int last = changes.rows().size() - 1;
        if (partitions == null) {
            note(0, changes.records(), last);
            return;
        }
        BitSet seen = new BitSet();
        for (int row = last; row >= 0; row--) {
            if (!seen.get(partitions[row])) {
                seen.set(partitions[row]);
                note(partitions[row], changes.records(), row);
            }
        }
    }

    private void note(int partition, IntFunction<TableRecord> records, int row) {
        pending.put(partition, () -> records.apply(row));
    }

    Map<Integer, Checkpoint.LastRecord> get() {
        pending.forEach((partition, supplier) -> {
            TableRecord record = supplier.get();
            known.put(
                    partition,
                    Checkpoint.LastRecord.of(record.offset(), record.timestampMillis(), record.key(), record.value()));
        });
        pending.clear();
        return new TreeMap<>(known);
    }
}
