package io.millrace.python;

import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.RowColumn;
import io.millrace.data.Values;
import io.millrace.plan.postgres.TextType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Reads the one column of a record batch in Arrow's IPC format; the reverse of {@link ArrowWriter}. */
final class ArrowReader {
    private static final long YEAR_10000_MICROS = 253_402_300_800_000_000L;

    private final RecordBatch batch = new RecordBatch();
    private final ByteBuffer body;
    private int nextNode;
    private int nextBuffer;

    /** A text is not a value of a type that is stored as text, such as {@code inet}. */
    static final class InvalidValueException extends Exception {
        private static final long serialVersionUID = 1;

        InvalidValueException(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private ArrowReader(ByteBuffer message) {
        int start = 2 * Integer.BYTES;
        int end = start + message.getInt(Integer.BYTES);
        Message.getRootAsMessage(message.slice(start, end - start)).header(batch);
        this.body = message.slice(end, message.limit() - end);
    }

    /** @param message little-endian */
    static Column column(ByteBuffer message, LogicalType type) throws InvalidValueException {
        return new ArrowReader(message).read(type, null);
    }

    /** @param nullRows those of the enclosing row, whose fields can have any value in Arrow */
    private Column read(LogicalType type, boolean @Nullable [] nullRows) throws InvalidValueException {
        FieldNode node = batch.nodes(nextNode++);
        int size = Math.toIntExact(node.length());
        ByteBuffer validity = buffer();
        boolean[] nulls = node.nullCount() == 0 ? nullRows : bits(validity, size, false);
        for (int row = 0; nulls != null && nullRows != null && row < size; row++) {
            nulls[row] |= nullRows[row];
        }
        if (type instanceof RowType row) {
            Column[] fields = new Column[row.getFieldCount()];
            for (int i = 0; i < fields.length; i++) {
                fields[i] = read(row.getTypeAt(i), nulls);
            }
            return new RowColumn(fields, row.getChildren(), nulls, size);
        }
        ByteBuffer in = buffer();
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> new BooleanColumn(bits(in, size, true), nulls, size);
            case TINYINT -> build(type, size, nulls, row -> in.get(row));
            case SMALLINT -> build(type, size, nulls, row -> in.getShort(row * Short.BYTES));
            case INTEGER, DATE -> new IntColumn(ints(in, size), nulls, size);
            case BIGINT, INTERVAL_DAY_TIME -> {
                long[] values = new long[size];
                in.asLongBuffer().get(values);
                yield new LongColumn(values, nulls, size);
            }
            case FLOAT -> {
                float[] values = new float[size];
                in.asFloatBuffer().get(values);
                yield new FloatColumn(values, nulls, size);
            }
            case DOUBLE -> {
                double[] values = new double[size];
                in.asDoubleBuffer().get(values);
                yield new DoubleColumn(values, nulls, size);
            }
            case DECIMAL -> build(type, size, nulls, row -> decimal(in, row, (DecimalType) type));
            case TIME_WITHOUT_TIME_ZONE ->
                build(type, size, nulls, row ->
                        (int) (truncated(in.getInt(row * Integer.BYTES) * 1_000L, type) / 1_000));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                build(type, size, nulls, row -> timestamp(rounded(in.getLong(row * Long.BYTES), type)));
            case CHAR, VARCHAR, BINARY, VARBINARY -> readBytes(type, offsets(in, size), nulls);
            case ARRAY -> readArrays((ArrayType) type, offsets(in, size), nulls);
            case MAP -> readMaps((MapType) type, offsets(in, size), nulls);
            default -> throw new IllegalArgumentException("no Arrow type for " + type);
        };
    }

    private Column readBytes(LogicalType type, int[] offsets, boolean @Nullable [] nulls) throws InvalidValueException {
        int size = offsets.length - 1;
        byte[] bytes = new byte[offsets[size]];
        buffer().get(bytes);
        BytesColumn texts = new BytesColumn(bytes, offsets, nulls, size);
        try {
            return TextType.of(type)
                    .map(stored -> build(
                            type,
                            size,
                            nulls,
                            row -> StringData.fromString(
                                    stored.canonical(texts.string(row).toString()))))
                    .orElse(texts);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new InvalidValueException(e);
        }
    }

    private Column readArrays(ArrayType type, int[] offsets, boolean @Nullable [] nulls) throws InvalidValueException {
        Column elements = read(type.getElementType(), null);
        return build(
                type,
                offsets.length - 1,
                nulls,
                row -> new GenericArrayData(IntStream.range(offsets[row], offsets[row + 1])
                        .mapToObj(i -> Values.get(elements, type.getElementType(), i))
                        .toArray()));
    }

    private Column readMaps(MapType type, int[] offsets, boolean @Nullable [] nulls) throws InvalidValueException {
        RowColumn entries = (RowColumn) read(RowType.of(type.getKeyType(), type.getValueType()), null);
        return build(type, offsets.length - 1, nulls, row -> {
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = offsets[row]; i < offsets[row + 1]; i++) {
                map.put(
                        Values.get(entries.field(0), type.getKeyType(), i),
                        Values.get(entries.field(1), type.getValueType(), i));
            }
            return new GenericMapData(map);
        });
    }

    private static Column build(LogicalType type, int size, boolean @Nullable [] nulls, IntFunction<Object> value) {
        ColumnBuilder column = ColumnBuilder.of(type);
        for (int row = 0; row < size; row++) {
            column.appendInternal(nulls != null && nulls[row] ? null : value.apply(row));
        }
        return column.build();
    }

    private static DecimalData decimal(ByteBuffer in, int row, DecimalType type) {
        int at = row * ArrowWriter.DECIMAL_BYTES;
        if (DecimalData.isCompact(type.getPrecision())) {
            return DecimalData.fromUnscaledLong(in.getLong(at), type.getPrecision(), type.getScale());
        }
        ByteBuffer bigEndian = ByteBuffer.allocate(ArrowWriter.DECIMAL_BYTES);
        bigEndian.putLong(in.getLong(at + Long.BYTES)).putLong(in.getLong(at));
        return DecimalData.fromUnscaledBytes(bigEndian.array(), type.getPrecision(), type.getScale());
    }

    /** As a column of that precision stores it. Python's last datetime stays within its year. */
    private static long rounded(long micros, LogicalType type) {
        long nearest = truncated(micros + unit(type) / 2, type);
        return nearest < YEAR_10000_MICROS ? nearest : truncated(micros, type);
    }

    private static long truncated(long micros, LogicalType type) {
        return micros - Math.floorMod(micros, unit(type));
    }

    private static long unit(LogicalType type) {
        long unit = 1;
        for (int digits = LogicalTypeChecks.getPrecision(type); digits < ArrowTypes.MICROSECOND_DIGITS; digits++) {
            unit *= 10;
        }
        return unit;
    }

    private static TimestampData timestamp(long micros) {
        return TimestampData.fromEpochMillis(Math.floorDiv(micros, 1_000), Math.floorMod(micros, 1_000) * 1_000);
    }

    /** An empty column may have none. */
    private static int[] offsets(ByteBuffer in, int size) {
        return size == 0 ? new int[1] : ints(in, size + 1);
    }

    private static int[] ints(ByteBuffer in, int count) {
        int[] values = new int[count];
        in.asIntBuffer().get(values);
        return values;
    }

    private static boolean[] bits(ByteBuffer in, int size, boolean one) {
        BitSet bits = BitSet.valueOf(in);
        boolean[] flags = new boolean[size];
        for (int row = 0; row < size; row++) {
            flags[row] = bits.get(row) == one;
        }
        return flags;
    }

    private ByteBuffer buffer() {
        Buffer place = batch.buffers(nextBuffer++);
        return body.slice(Math.toIntExact(place.offset()), Math.toIntExact(place.length()))
                .order(ByteOrder.LITTLE_ENDIAN);
    }
}
