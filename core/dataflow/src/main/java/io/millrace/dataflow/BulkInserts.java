package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.RowColumn;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.KeyOrder;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.RowCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes the rows of a load straight to the cold store, for an operator that would only {@linkplain Spillable#copiedRows copy} them and then evict them.
 * It holds an epoch's batches back until it knows that all their keys are new; if not, the operator gets them. The output is the same either way.
 */
final class BulkInserts {
    private static final long MAX_HELD_BYTES = 16L << 20;

    /** Fewer rows than this fraction of a chunk are not worth a file. */
    private static final int MIN_ROWS_DIVISOR = 4;

    private final List<Batch> held = new ArrayList<>();
    private long heldBytes;
    private int heldRows;

    /** If it returns false, the batches of {@link #drain} precede this one. */
    boolean tryHold(Batch batch, Spillable operator, ColdState cold) {
        if (!cold.isLoading()
                || operator.copiedRows() == null
                || operator.keys().size() > 0
                || heldBytes > MAX_HELD_BYTES) {
            return false;
        }
        for (int row = 0; row < batch.size(); row++) {
            if (!Batch.isAddition(batch.rowKind(row))) {
                return false;
            }
        }
        // State gives nested rows back as objects, and the ends of later batches depend on that.
        if (Arrays.stream(batch.columns()).anyMatch(RowColumn.class::isInstance)) {
            return false;
        }
        held.add(batch);
        heldBytes += batch.sizeBytes();
        heldRows += batch.size();
        return true;
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    void drain(Consumer<Batch> receiver) {
        held.forEach(receiver);
        held.clear();
        heldBytes = 0;
        heldRows = 0;
    }

    /** Stores and emits the rows that it holds, if they are many and their keys are new. */
    void storeIfNew(Spillable operator, ColdState cold, Output output) {
        if (heldRows <= cold.sizes().chunk() / MIN_ROWS_DIVISOR) {
            return;
        }
        byte[][] keys = keys(operator);
        if (!areDistinct(keys) || Arrays.stream(cold.store().get(keys)).anyMatch(Objects::nonNull)) {
            return;
        }
        RowCodec codec = Objects.requireNonNull(operator.copiedRows());
        List<Entry> entries = new ArrayList<>(keys.length);
        held.forEach(batch -> addEntries(batch, keys, codec, entries));
        cold.store().put(entries);
        FullBatches batches = new FullBatches(output);
        drain(batch -> batches.emit(new Batch(batch.columns(), null, batch.size())));
        batches.finish();
    }

    private byte[][] keys(Spillable operator) {
        byte[][] keys = new byte[heldRows][];
        int[] rows = new int[held.stream().mapToInt(Batch::size).max().orElse(0)];
        Arrays.setAll(rows, row -> row);
        int done = 0;
        for (Batch batch : held) {
            Column[] columns =
                    IntStream.of(operator.keyColumns(0)).mapToObj(batch::column).toArray(Column[]::new);
            System.arraycopy(
                    KeyRecords.keysOf(operator.keys(), columns, rows, batch.size()), 0, keys, done, batch.size());
            done += batch.size();
        }
        return keys;
    }

    private static boolean areDistinct(byte[][] keys) {
        int[] order = KeyOrder.of(keys);
        int next = 1;
        while (next < keys.length && !Arrays.equals(keys[order[next - 1]], keys[order[next]])) {
            next++;
        }
        return next == keys.length;
    }

    private static void addEntries(Batch batch, byte[][] keys, RowCodec codec, List<Entry> entries) {
        RecordWriter record = new RecordWriter();
        for (int row = 0; row < batch.size(); row++) {
            codec.write(batch.columns(), row, record);
            entries.add(new Entry(keys[entries.size()], record.finish()));
        }
    }
}
