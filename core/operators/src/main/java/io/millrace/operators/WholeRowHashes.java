package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Hashing;
import io.millrace.data.IntColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.state.KeyTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.ArrayDataSerializer;
import org.apache.flink.table.runtime.typeutils.InternalSerializers;
import org.apache.flink.table.runtime.typeutils.MapDataSerializer;
import org.apache.flink.table.runtime.typeutils.RowDataSerializer;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Hashes for a {@link KeyTable} whose keys are whole rows. Equal arrays, maps and rows may be objects of different classes, such as one
 * that was decoded and one that was restored, and then have different hash codes. They are hashed in Flink's binary format.
 */
public final class WholeRowHashes {
    private final int[] columns;
    /** By key column: how a structured value is hashed; null for other types. */
    private final List<@Nullable ToIntFunction<Object>> hashers = new ArrayList<>();

    /** @param types of the key columns */
    public WholeRowHashes(int[] columns, List<LogicalType> types) {
        this.columns = columns;
        types.forEach(type -> hashers.add(StructuredKeys.isStructured(type) ? hasher(type) : null));
    }

    private static ToIntFunction<Object> hasher(LogicalType type) {
        Object serializer = InternalSerializers.create(type);
        if (serializer instanceof ArrayDataSerializer arrays) {
            return value -> arrays.toBinaryArray((ArrayData) value).hashCode();
        } else if (serializer instanceof MapDataSerializer maps) {
            return value -> maps.toBinaryMap((MapData) value).hashCode();
        }
        return value ->
                ((RowDataSerializer) serializer).toBinaryRow((RowData) value).hashCode();
    }

    /** The batch with the hashes of its keys, which a key table then uses instead of its own. */
    public Batch attachedTo(Batch batch) {
        return attachedTo(batch, columns);
    }

    /** The same for a batch that has the keys in other columns. */
    public Batch attachedTo(Batch batch, int[] keyColumns) {
        return hashers.stream().allMatch(Objects::isNull)
                ? batch
                : batch.withKeyHashes(keyColumns, of(batch, keyColumns));
    }

    /** By row. */
    public int[] of(Batch batch, int[] keyColumns) {
        int size = batch.size();
        Column[] hashed = batch.columns().clone();
        for (int i = 0; i < keyColumns.length; i++) {
            ToIntFunction<Object> hasher = hashers.get(i);
            if (hasher != null) {
                ObjectColumn values = (ObjectColumn) batch.column(keyColumns[i]);
                int[] codes = new int[size];
                for (int row = 0; row < size; row++) {
                    Object value = values.isNull(row) ? null : values.get(row);
                    codes[row] = value == null ? 0 : hasher.applyAsInt(value);
                }
                hashed[keyColumns[i]] = new IntColumn(codes, null, size);
            }
        }
        int[] hashes = new int[size];
        Hashing.hash(Batch.of(size, hashed), keyColumns, hashes);
        return hashes;
    }
}
