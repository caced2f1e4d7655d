package io.millrace.engine.journal;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BooleanColumn;
import io.millrace.data.BooleanColumnBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumn;
import io.millrace.data.DoubleColumnBuilder;
import io.millrace.data.FloatColumn;
import io.millrace.data.FloatColumnBuilder;
import io.millrace.data.IntColumn;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumn;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.ObjectColumn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.table.runtime.typeutils.InternalSerializers;
import org.apache.flink.table.types.logical.RowType;

/** Turns the rows of a sink into {@link JournalEntry entries}, and back. Used by one thread. */
public final class JournalCodec {
    private final RowType type;
    private final JournalLayout layout;
    private final int[] columns;
    private final int[] keyColumns;
    private final Map<Integer, TypeSerializer<Object>> serializers = new HashMap<>();
    private final DataOutputSerializer object = new DataOutputSerializer(64);

    public JournalCodec(RowType type, List<String> key) {
        this.type = type;
        this.layout = JournalLayout.of(type, key);
        this.columns = layout.fields().stream()
                .mapToInt(field -> type.getFieldIndex(field.name()))
                .toArray();
        this.keyColumns = layout.key().stream().mapToInt(type::getFieldIndex).toArray();
    }

    public RowType type() {
        return type;
    }

    public JournalLayout layout() {
        return layout;
    }

    /** Writes an entry for each row. */
    void encode(Batch batch, DataOutputSerializer out) throws IOException {
        for (int row = 0; row < batch.size(); row++) {
            boolean isRow = Batch.isAddition(batch.rowKind(row));
            out.writeByte((isRow ? JournalEntry.Kind.ROW : JournalEntry.Kind.DELETED).code());
            writeValues(batch, keyColumns, row, out);
            writeValues(batch, columns, row, out);
        }
    }

    List<JournalEntry> entries(Batch batch) throws IOException {
        DataOutputSerializer out = new DataOutputSerializer(1 << 10);
        encode(batch, out);
        List<JournalEntry> entries = new ArrayList<>();
        for (ByteBuffer bytes = out.wrapAsByteBuffer(); bytes.hasRemaining(); ) {
            entries.add(JournalEntry.read(bytes));
        }
        return entries;
    }

    private void writeValues(Batch batch, int[] indexes, int row, DataOutputSerializer out) throws IOException {
        int start = out.length();
        out.writeInt(0);
        for (int index : indexes) {
            writeValue(batch.column(index), index, row, out);
        }
        out.writeIntUnsafe(out.length() - start - Integer.BYTES, start);
    }

    private void writeValue(Column column, int index, int row, DataOutputSerializer out) throws IOException {
        if (column.isNull(row)) {
            out.write(0);
        } else if (column instanceof BytesColumn bytes) {
            writeBytes(bytes.bytes(), bytes.start(row), bytes.length(row), out);
        } else if (column instanceof LongColumn longs) {
            writeNumber(longs.get(row), out);
        } else if (column instanceof IntColumn ints) {
            writeNumber(ints.get(row), out);
        } else if (column instanceof DoubleColumn doubles) {
            writeNumber(Double.doubleToLongBits(doubles.get(row)), out);
        } else if (column instanceof FloatColumn floats) {
            writeNumber(Float.floatToIntBits(floats.get(row)), out);
        } else if (column instanceof BooleanColumn booleans) {
            writeNumber(booleans.get(row) ? 1 : 0, out);
        } else {
            object.clear();
            serializer(index).serialize(Objects.requireNonNull(((ObjectColumn) column).get(row)), object);
            writeBytes(object.getSharedBuffer(), 0, object.length(), out);
        }
    }

    private static void writeBytes(byte[] bytes, int start, int length, DataOutputSerializer out) throws IOException {
        int rest = length + 1;
        for (; rest > 0x7F; rest >>>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
        out.write(bytes, start, length);
    }

    /** Zigzag-encoded, the low byte first, without leading zeros. */
    private static void writeNumber(long value, DataOutputSerializer out) throws IOException {
        long bits = (value << 1) ^ (value >> 63);
        int length = (Long.SIZE - Long.numberOfLeadingZeros(bits) + 7) / Byte.SIZE;
        out.write(length + 1);
        for (; bits != 0; bits >>>= Byte.SIZE) {
            out.write((int) bits);
        }
    }

    private static long readNumber(byte[] bytes, int start, int length) {
        long bits = 0;
        for (int i = 0; i < length; i++) {
            bits |= (bytes[start + i] & 0xFFL) << (i * Byte.SIZE);
        }
        return (bits >>> 1) ^ -(bits & 1);
    }

    /** The entries as upserts and deletions. */
    public Batch decode(List<JournalEntry> entries) throws IOException {
        BatchBuilder rows = new BatchBuilder(type);
        for (JournalEntry entry : entries) {
            ByteBuffer values = ByteBuffer.wrap(entry.row());
            for (int index : columns) {
                int length = JournalLayout.readLength(values);
                if (length < 0) {
                    rows.column(index).appendNull();
                } else {
                    readValue(entry.row(), values.position(), length, index, rows.column(index));
                    values.position(values.position() + length);
                }
            }
            rows.endRow(entry.kind() == JournalEntry.Kind.DELETED ? Batch.DELETE : Batch.UPDATE_AFTER);
        }
        return rows.build();
    }

    private void readValue(byte[] row, int start, int length, int index, ColumnBuilder column) throws IOException {
        if (column instanceof BytesColumnBuilder bytes) {
            bytes.append(row, start, start + length);
        } else if (column instanceof LongColumnBuilder longs) {
            longs.append(readNumber(row, start, length));
        } else if (column instanceof IntColumnBuilder ints) {
            ints.append(Math.toIntExact(readNumber(row, start, length)));
        } else if (column instanceof DoubleColumnBuilder doubles) {
            doubles.append(Double.longBitsToDouble(readNumber(row, start, length)));
        } else if (column instanceof FloatColumnBuilder floats) {
            floats.append(Float.intBitsToFloat((int) readNumber(row, start, length)));
        } else if (column instanceof BooleanColumnBuilder booleans) {
            booleans.append(length > 0);
        } else {
            column.appendInternal(serializer(index).deserialize(new DataInputDeserializer(row, start, length)));
        }
    }

    private TypeSerializer<Object> serializer(int index) {
        return serializers.computeIfAbsent(index, column -> InternalSerializers.create(type.getTypeAt(column)));
    }
}
