package io.millrace.data;

import io.millrace.data.BatchPacker.Tag;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.memory.MemorySegmentFactory;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.binary.BinaryArrayData;
import org.apache.flink.table.data.binary.BinaryMapData;
import org.apache.flink.table.data.binary.BinaryRowData;
import org.apache.flink.table.data.binary.BinarySection;
import org.apache.flink.table.data.binary.NestedRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;
import org.apache.flink.types.variant.BinaryVariant;
import org.jspecify.annotations.Nullable;

/** Restores what a {@link BatchPacker} has packed. */
public final class BatchUnpacker {
    private static final Tag[] TAGS = Tag.values();

    private final ByteBuffer in;
    private final List<Object> references;

    private BatchUnpacker(ByteBuffer bytes, List<Object> references) {
        this.in = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
        this.references = references;
    }

    /** The batch keeps the array for its strings, so that must not change. */
    public static Batch unpack(byte[] bytes, List<Object> references) {
        return unpack(ByteBuffer.wrap(bytes), references);
    }

    static Batch unpack(ByteBuffer bytes, List<Object> references) {
        return new BatchUnpacker(bytes, references).batch();
    }

    private Batch batch() {
        int size = in.getInt();
        Column[] columns = new Column[in.getInt()];
        byte[] kinds = flag() ? bytes(size) : null;
        for (int i = 0; i < columns.length; i++) {
            columns[i] = column(size);
        }
        return new Batch(columns, kinds, size);
    }

    private ByteBuffer take(int bytes) {
        ByteBuffer taken = in.slice().order(in.order());
        in.position(in.position() + bytes);
        return taken;
    }

    private boolean flag() {
        return in.get() != 0;
    }

    private boolean[] flags(int size) {
        boolean[] flags = new boolean[size];
        byte[] bytes = in.array();
        int start = in.arrayOffset() + in.position();
        in.position(in.position() + size);
        for (int row = 0; row < size; row++) {
            flags[row] = bytes[start + row] != 0;
        }
        return flags;
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private byte[] bytes() {
        return bytes(in.getInt());
    }

    private Object reference() {
        return references.get(in.getInt());
    }

    private Column column(int size) {
        boolean[] nulls = flag() ? flags(size) : null;
        Tag tag = TAGS[in.get()];
        return switch (tag) {
            case LONG -> {
                long[] values = new long[size];
                take(size * Long.BYTES).asLongBuffer().get(values);
                yield new LongColumn(values, nulls, size);
            }
            case INT -> {
                int[] values = new int[size];
                take(size * Integer.BYTES).asIntBuffer().get(values);
                yield new IntColumn(values, nulls, size);
            }
            case DOUBLE -> {
                double[] values = new double[size];
                take(size * Double.BYTES).asDoubleBuffer().get(values);
                yield new DoubleColumn(values, nulls, size);
            }
            case FLOAT -> {
                float[] values = new float[size];
                take(size * Float.BYTES).asFloatBuffer().get(values);
                yield new FloatColumn(values, nulls, size);
            }
            case BOOLEAN -> new BooleanColumn(flags(size), nulls, size);
            case BYTES -> strings(nulls, size);
            case ROWS -> rows(nulls, size);
            case OBJECTS -> new ObjectColumn(fill(new Object[size]), size);
            default -> throw new IllegalStateException("A packed column has the tag of a value: tag=" + tag);
        };
    }

    private Column strings(boolean @Nullable [] nulls, int size) {
        int[] offsets = new int[size + 1];
        take(size * Integer.BYTES).asIntBuffer().get(offsets, 1, size);
        offsets[0] = in.arrayOffset() + in.position();
        for (int row = 0; row < size; row++) {
            offsets[row + 1] += offsets[row];
        }
        in.position(offsets[size] - in.arrayOffset());
        return new BytesColumn(in.array(), offsets, nulls, size);
    }

    private Column rows(boolean @Nullable [] nulls, int size) {
        @SuppressWarnings("unchecked") // the list that the column had
        List<LogicalType> types = (List<LogicalType>) reference();
        Column[] fields = new Column[types.size()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = column(size);
        }
        return new RowColumn(fields, types, nulls, size);
    }

    private @Nullable Object[] fill(@Nullable Object[] values) {
        for (int i = 0; i < values.length; i++) {
            values[i] = value();
        }
        return values;
    }

    private @Nullable Object value() {
        Tag tag = TAGS[in.get()];
        return switch (tag) {
            case NULL -> null;
            case BOOLEAN -> flag();
            case BYTE -> in.get();
            case SHORT -> in.getShort();
            case INT -> in.getInt();
            case LONG -> in.getLong();
            case FLOAT -> in.getFloat();
            case DOUBLE -> in.getDouble();
            case BYTES -> bytes();
            case STRING -> StringData.fromBytes(bytes());
            case COMPACT_DECIMAL, DECIMAL -> decimal(tag == Tag.COMPACT_DECIMAL);
            case TIMESTAMP -> TimestampData.fromEpochMillis(in.getLong(), in.getInt());
            case VARIANT -> new BinaryVariant(bytes(), bytes());
            case ARRAY -> array();
            case MAP -> map();
            case ROW -> GenericRowData.ofKind(RowKind.fromByteValue(in.get()), fill(new Object[in.getInt()]));
            case BINARY_ARRAY -> section(new BinaryArrayData());
            case BINARY_MAP -> section(new BinaryMapData());
            case BINARY_ROW -> section(new BinaryRowData(in.getInt()));
            case NESTED_ROW -> section(new NestedRowData(in.getInt()));
            case REFERENCE -> reference();
            case OBJECTS, ROWS -> throw new IllegalStateException("A packed value has the tag of a column: tag=" + tag);
        };
    }

    private @Nullable DecimalData decimal(boolean isCompact) {
        int precision = in.get();
        int scale = in.get();
        return isCompact
                ? DecimalData.fromUnscaledLong(in.getLong(), precision, scale)
                : DecimalData.fromUnscaledBytes(bytes(), precision, scale);
    }

    private GenericArrayData array() {
        int size = in.getInt();
        boolean isPrimitive = flag();
        Class<?> element = (Class<?>) reference();
        GenericArrayData boxed = new GenericArrayData(fill((Object[]) Array.newInstance(element, size)));
        if (!isPrimitive) {
            return boxed;
        } else if (element == Long.class) {
            return new GenericArrayData(boxed.toLongArray());
        } else if (element == Integer.class) {
            return new GenericArrayData(boxed.toIntArray());
        } else if (element == Double.class) {
            return new GenericArrayData(boxed.toDoubleArray());
        } else if (element == Float.class) {
            return new GenericArrayData(boxed.toFloatArray());
        } else if (element == Short.class) {
            return new GenericArrayData(boxed.toShortArray());
        } else if (element == Byte.class) {
            return new GenericArrayData(boxed.toByteArray());
        }
        return new GenericArrayData(boxed.toBooleanArray());
    }

    private GenericMapData map() {
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (Object key : fill(new Object[in.getInt()])) {
            entries.put(key, value());
        }
        return new GenericMapData(entries);
    }

    private BinarySection section(BinarySection empty) {
        byte[] bytes = bytes();
        empty.pointTo(MemorySegmentFactory.wrap(bytes), 0, bytes.length);
        return empty;
    }
}
