package io.millrace.state;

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
import io.millrace.data.PhysicalType;
import io.millrace.data.Values;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalSerializers;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a row in spilled state. Equal rows have equal bytes, so they also serve as keys. Used by one thread.
 *
 * <p>A value starts with a count: 0 for null, else its length plus one. Numbers are zigzag-encoded, the high byte first and without leading
 * zeros, so that ascending keys lie together. Objects are what Flink's serializer writes.
 */
public final class RowCodec {
    private final List<LogicalType> types;
    private final @Nullable TypeSerializer<Object>[] serializers;
    private @Nullable DataOutputSerializer objectBytes;

    @SuppressWarnings("unchecked") // an array of a generic type
    public RowCodec(List<LogicalType> types) {
        this.types = types;
        this.serializers = (@Nullable TypeSerializer<Object>[]) new TypeSerializer<?>[types.size()];
    }

    /** Writes the rows {@code [0, count)}, each to the record at its position. */
    public void write(Column[] columns, int count, RecordWriter[] records) {
        for (int row = 0; row < count; row++) {
            write(columns, row, records[row]);
        }
    }

    public void write(Column[] columns, int row, RecordWriter out) {
        for (int i = 0; i < serializers.length; i++) {
            Column column = columns[i];
            // The common classes come first, so that their calls are inlined.
            if (column instanceof LongColumn longs && !longs.isNull(row)) {
                writeNumber(longs.get(row), out);
            } else if (column instanceof BytesColumn bytes && !bytes.isNull(row)) {
                out.writeCount(bytes.length(row) + 1L).write(bytes.bytes(), bytes.start(row), bytes.length(row));
            } else if (column instanceof IntColumn ints && !ints.isNull(row)) {
                writeNumber(ints.get(row), out);
            } else if (column.isNull(row)) {
                out.writeByte(0);
            } else if (column instanceof DoubleColumn doubles) {
                writeNumber(Double.doubleToLongBits(doubles.get(row)), out);
            } else if (column instanceof FloatColumn floats) {
                writeNumber(Float.floatToIntBits(floats.get(row)), out);
            } else if (column instanceof BooleanColumn booleans) {
                writeNumber(booleans.get(row) ? 1 : 0, out);
            } else {
                writeObject(i, Objects.requireNonNull(((ObjectColumn) column).get(row)), out);
            }
        }
    }

    /** Writes one of Flink's internal data structures, as the only column of a row. */
    public void writeValue(@Nullable Object value, RecordWriter out) {
        PhysicalType physical = PhysicalType.of(types.get(0));
        if (value == null) {
            out.writeByte(0);
        } else if (physical == PhysicalType.OBJECT) {
            writeObject(0, value, out);
        } else if (physical == PhysicalType.BYTES) {
            byte[] bytes = value instanceof StringData string ? string.toBytes() : (byte[]) value;
            out.writeCount(bytes.length + 1L).write(bytes);
        } else {
            writeNumber(
                    switch (physical) {
                        case BOOLEAN -> (Boolean) value ? 1 : 0;
                        case FLOAT -> Float.floatToIntBits(((Number) value).floatValue());
                        case DOUBLE -> Double.doubleToLongBits(((Number) value).doubleValue());
                        default -> Values.toLong(value);
                    },
                    out);
        }
    }

    /** Reads what {@link #writeValue} wrote. */
    public @Nullable Object readValue(RecordReader in) {
        int length = in.readSize() - 1;
        if (length < 0) {
            return null;
        }
        int start = in.skip(length);
        LogicalType type = types.get(0);
        return switch (PhysicalType.of(type)) {
            case BOOLEAN -> length > 0;
            case INT -> Values.fromInt((int) number(in.bytes(), start, length), type.getTypeRoot());
            case LONG -> Values.fromLong(number(in.bytes(), start, length), type);
            case FLOAT -> Float.intBitsToFloat((int) number(in.bytes(), start, length));
            case DOUBLE -> Double.longBitsToDouble(number(in.bytes(), start, length));
            case BYTES -> Values.fromBytes(Arrays.copyOfRange(in.bytes(), start, start + length), type);
            case OBJECT -> readObject(0, in.bytes(), start, length);
        };
    }

    private static void writeNumber(long value, RecordWriter out) {
        long bits = (value << 1) ^ (value >> 63);
        int length = (Long.SIZE - Long.numberOfLeadingZeros(bits) + 7) / Byte.SIZE;
        out.writeByte(length + 1).writeLowBytes(bits, length);
    }

    private void writeObject(int column, Object value, RecordWriter out) {
        DataOutputSerializer bytes = objectBytes == null ? new DataOutputSerializer(64) : objectBytes;
        objectBytes = bytes;
        bytes.clear();
        try {
            serializer(column).serialize(value, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.writeCount(bytes.length() + 1L).write(bytes.getSharedBuffer(), 0, bytes.length());
    }

    /** Reads a row from each of {@code records[0..count)}; a record may stand there several times. */
    public Column[] read(RecordReader[] records, int count) {
        return read(records, count, row -> {});
    }

    /** @param beforeRow reads what the caller has written before a row */
    public Column[] read(RecordReader[] records, int count, IntConsumer beforeRow) {
        ColumnBuilder[] builders = new ColumnBuilder[types.size()];
        for (int i = 0; i < builders.length; i++) {
            builders[i] = ColumnBuilder.of(PhysicalType.of(types.get(i)));
        }
        for (int row = 0; row < count; row++) {
            beforeRow.accept(row);
            for (int i = 0; i < builders.length; i++) {
                read(records[row], i, builders[i]);
            }
        }
        Column[] columns = new Column[builders.length];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = builders[i].build();
        }
        return columns;
    }

    /** Passes over a row. */
    public void skip(RecordReader in) {
        for (int i = 0; i < serializers.length; i++) {
            in.skip(Math.max(0, in.readSize() - 1));
        }
    }

    private void read(RecordReader in, int column, ColumnBuilder builder) {
        int length = in.readSize() - 1;
        if (length < 0) {
            builder.appendNull();
            return;
        }
        int start = in.skip(length);
        if (builder instanceof LongColumnBuilder longs) {
            longs.append(number(in.bytes(), start, length));
        } else if (builder instanceof BytesColumnBuilder bytes) {
            bytes.append(in.bytes(), start, start + length);
        } else if (builder instanceof IntColumnBuilder ints) {
            ints.append((int) number(in.bytes(), start, length));
        } else if (builder instanceof DoubleColumnBuilder doubles) {
            doubles.append(Double.longBitsToDouble(number(in.bytes(), start, length)));
        } else if (builder instanceof FloatColumnBuilder floats) {
            floats.append(Float.intBitsToFloat((int) number(in.bytes(), start, length)));
        } else if (builder instanceof BooleanColumnBuilder booleans) {
            booleans.append(length > 0);
        } else {
            builder.appendInternal(readObject(column, in.bytes(), start, length));
        }
    }

    private Object readObject(int column, byte[] bytes, int start, int length) {
        try {
            return serializer(column).deserialize(new DataInputDeserializer(bytes, start, length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long number(byte[] bytes, int start, int length) {
        long bits = 0;
        for (int i = 0; i < length; i++) {
            bits = bits << Byte.SIZE | (bytes[start + i] & 0xFF);
        }
        return (bits >>> 1) ^ -(bits & 1);
    }

    private TypeSerializer<Object> serializer(int column) {
        TypeSerializer<Object> known = serializers[column];
        if (known == null) {
            known = InternalSerializers.create(types.get(column));
            serializers[column] = known;
        }
        return known;
    }
}
