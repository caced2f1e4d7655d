package io.millrace.serve.table;

import io.millrace.serve.store.CellBatch;
import io.millrace.serve.store.CellConverter;
import io.millrace.serve.store.DecodedRow;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowKey;
import io.millrace.serve.store.RowOrigin;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.RecordDecoder.Write;
import io.millrace.serve.table.TableChange.Operation;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Writes records and columns to a table's rows, and reports each change to its feed and its memory. Called under the table's lock only. */
final class RowWriter {
    private final TableDescriptor table;
    private final RowCodec codec;
    private final ChangeFeed feed;
    private final TableMemory memory;
    private final boolean hasHiddenKey;

    /** The type of the last columns. */
    private @Nullable RowType convertedType;

    /** Null if rows of that type are applied as records. */
    private @Nullable CellConverter converter;

    RowWriter(TableDescriptor table, RowCodec codec, ChangeFeed feed, TableMemory memory) {
        this.table = table;
        this.codec = codec;
        this.feed = feed;
        this.memory = memory;
        this.hasHiddenKey = table.hasHiddenKey();
    }

    /**
     * A row that is as it was gets only its new origin, and is no change.
     *
     * @throws UnreadableRowsException if the key's row is on disk and cannot be read
     */
    void write(RowTable rows, Write write) {
        RowKey key = write.key();
        DecodedRow row = write.row();
        Row before = row == null || key == null ? null : rows.get(key);
        if (row != null && before != null && before.hasValuesOf(row)) {
            memory.noteAppended(1, row.json().length);
            rows.put(row, origin(write.record(), before.origin().sequence()));
        } else if (row != null) {
            memory.noteAppended(1, row.json().length);
            RowOrigin origin = origin(write.record(), feed.sequence() + 1);
            Operation operation = rows.put(row, origin) ? Operation.UPDATE : Operation.INSERT;
            if (!feed.skipChange()) {
                StoredRow affected =
                        key != null && hasHiddenKey ? StoredRow.of(row.json(), origin, key.opaque()) : null;
                feed.tell(operation, write, row.json(), affected);
            }
        } else if (key != null) {
            Row old = hasHiddenKey ? rows.get(key) : null;
            StoredRow affected = old == null ? null : StoredRow.of(old, table);
            if (rows.remove(key) && !feed.skipChange()) {
                feed.tell(Operation.DELETE, write, null, affected);
            }
        }
    }

    private static RowOrigin origin(TableRecord record, long sequence) {
        return new RowOrigin(record.timestampMillis(), record.partition(), record.offset(), sequence);
    }

    /**
     * Writes columns. If a row on disk cannot be read, the table {@linkplain RowTable#fail fails}.
     *
     * @param asRecord applies the record of a row that cannot be taken from its columns
     */
    void write(RowTable rows, ColumnChanges changes, IntConsumer asRecord) {
        if (!Objects.equals(changes.type(), convertedType)) {
            converter = CellConverter.of(codec, changes.type());
        }
        convertedType = changes.type();
        for (int first = 0; first < changes.rows().size(); ) {
            if (converter == null) {
                asRecord.accept(first++);
                continue;
            }
            CellBatch cells = converter.convert(changes.rows(), first);
            cells.setOrigins(changes.timestampMillis(), changes.partitions(), changes.offsets(), first);
            for (int from = 0; from < cells.size(); ) {
                int to = cells.nextIrregular(from);
                if (to > from && !rows.hasFailed()) {
                    write(rows, cells, from, to);
                }
                if (to < cells.size()) {
                    asRecord.accept(first + to);
                }
                from = to + 1;
            }
            first += cells.size();
        }
    }

    private void write(RowTable rows, CellBatch cells, int from, int to) {
        try {
            rows.apply(cells, from, to, feed.sequence(), hasHiddenKey);
        } catch (UnreadableRowsException e) {
            rows.fail(e);
        }
        AppliedCells applied = AppliedCells.of(table, cells, from, to);
        memory.noteAppended(applied.additions(), applied.addedBytes());
        feed.tell(applied);
    }
}
