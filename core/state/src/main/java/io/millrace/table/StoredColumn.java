package io.millrace.table;

import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.data.PhysicalType;
import io.millrace.spill.PageFile;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.RowCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** The values of one column, by row. A row is written once. Several threads may read it while none writes. */
final class StoredColumn {
    private final LogicalType type;
    private final PhysicalType physical;
    private final boolean isTimestamp;
    private final Pages nulls;
    private final Pages ints;
    private final Pages longs;
    private final ByteStrings strings;

    StoredColumn(LogicalType type, PageFile file) {
        this.type = type;
        this.physical = PhysicalType.of(type);
        this.isTimestamp = type.isAnyOf(
                LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE, LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        this.nulls = new Pages(file);
        this.ints = new Pages(file);
        this.longs = new Pages(file);
        this.strings = new ByteStrings(file);
    }

    void put(int firstRow, Column values) {
        if (values instanceof LongColumn numbers) {
            putLongs(firstRow, numbers);
        } else if (values instanceof IntColumn numbers) {
            putInts(firstRow, numbers);
        } else if (values instanceof BytesColumn texts) {
            strings.putAll(firstRow, texts);
        } else {
            putOthers(firstRow, values);
        }
        boolean[] flags = values.nulls();
        for (int i = 0; flags != null && i < values.size(); i++) {
            if (flags[i]) {
                nulls.putByte(firstRow + i, (byte) 1);
            }
        }
    }

    private void putLongs(int firstRow, LongColumn numbers) {
        if (numbers.nulls() == null) {
            longs.putLongs(firstRow, numbers.values(), numbers.size());
            return;
        }
        for (int i = 0; i < numbers.size(); i++) {
            longs.putLong(firstRow + i, numbers.isNull(i) ? 0 : numbers.get(i));
        }
    }

    private void putInts(int firstRow, IntColumn numbers) {
        if (numbers.nulls() == null) {
            ints.putInts(firstRow, numbers.values(), numbers.size());
            return;
        }
        for (int i = 0; i < numbers.size(); i++) {
            ints.putInt(firstRow + i, numbers.isNull(i) ? 0 : numbers.get(i));
        }
    }

    private void putOthers(int firstRow, Column values) {
        RowCodec codec = new RowCodec(List.of(type));
        RecordWriter record = new RecordWriter();
        for (int i = 0; i < values.size(); i++) {
            int row = firstRow + i;
            if (values.isNull(i)) {
                continue;
            }
            if (values instanceof BooleanColumn flags) {
                ints.putInt(row, flags.get(i) ? 1 : 0);
            } else if (values instanceof FloatColumn numbers) {
                ints.putInt(row, Float.floatToIntBits(numbers.get(i)));
            } else if (values instanceof DoubleColumn numbers) {
                longs.putLong(row, Double.doubleToLongBits(numbers.get(i)));
            } else if (((ObjectColumn) values).get(i) instanceof TimestampData time) {
                longs.putLong(row, time.getMillisecond());
                ints.putInt(row, time.getNanoOfMillisecond());
            } else {
                codec.writeValue(((ObjectColumn) values).get(i), record.clear());
                strings.put(row, record.buffer(), 0, record.size());
            }
        }
    }

    Column gather(RowNumbers rows) {
        boolean[] flags = nulls.gatherFlags(rows);
        int count = rows.count();
        return switch (physical) {
            case INT -> new IntColumn(ints.gatherInts(rows), flags, count);
            case LONG -> new LongColumn(longs.gatherLongs(rows), flags, count);
            case BYTES -> strings.gather(rows, flags);
            case BOOLEAN -> booleans(ints.gatherInts(rows), flags);
            case FLOAT -> floats(ints.gatherInts(rows), flags);
            case DOUBLE -> doubles(longs.gatherLongs(rows), flags);
            case OBJECT ->
                isTimestamp ? timestamps(longs.gatherLongs(rows), ints.gatherInts(rows), flags) : objects(rows, flags);
        };
    }

    private static Column booleans(int[] bits, boolean @Nullable [] nulls) {
        boolean[] values = new boolean[bits.length];
        for (int i = 0; i < bits.length; i++) {
            values[i] = bits[i] != 0;
        }
        return new BooleanColumn(values, nulls, bits.length);
    }

    private static Column floats(int[] bits, boolean @Nullable [] nulls) {
        float[] values = new float[bits.length];
        for (int i = 0; i < bits.length; i++) {
            values[i] = Float.intBitsToFloat(bits[i]);
        }
        return new FloatColumn(values, nulls, bits.length);
    }

    private static Column doubles(long[] bits, boolean @Nullable [] nulls) {
        double[] values = new double[bits.length];
        for (int i = 0; i < bits.length; i++) {
            values[i] = Double.longBitsToDouble(bits[i]);
        }
        return new DoubleColumn(values, nulls, bits.length);
    }

    private static Column timestamps(long[] millis, int[] nanos, boolean @Nullable [] nulls) {
        @Nullable Object[] values = new @Nullable Object[millis.length];
        for (int i = 0; i < millis.length; i++) {
            values[i] = nulls != null && nulls[i] ? null : TimestampData.fromEpochMillis(millis[i], nanos[i]);
        }
        return new ObjectColumn(values, millis.length);
    }

    private Column objects(RowNumbers rows, boolean @Nullable [] nulls) {
        RowCodec codec = new RowCodec(List.of(type));
        @Nullable Object[] values = new @Nullable Object[rows.count()];
        for (int i = 0; i < values.length; i++) {
            values[i] = nulls != null && nulls[i] ? null : codec.readValue(new RecordReader(strings.get(rows.get(i))));
        }
        return new ObjectColumn(values, values.length);
    }

    /** The parts that a type does not use hold zeros. */
    boolean areEqual(int row, int other) {
        return longs.getLong(row) == longs.getLong(other)
                && ints.getInt(row) == ints.getInt(other)
                && nulls.getByte(row) == nulls.getByte(other)
                && strings.areEqual(row, other);
    }

    boolean hasVariableWidth() {
        return physical == PhysicalType.BYTES || (physical == PhysicalType.OBJECT && !isTimestamp);
    }

    /** The bytes of a value of {@linkplain #hasVariableWidth variable width}. */
    int length(int row) {
        return strings.length(row);
    }

    /** No {@link #length} is greater. */
    int maxLength() {
        return strings.maxLength();
    }

    void write(DataOutput out) throws IOException {
        nulls.write(out);
        ints.write(out);
        longs.write(out);
        strings.write(out);
    }

    void read(DataInput in) throws IOException {
        nulls.read(in);
        ints.read(in);
        longs.read(in);
        strings.read(in);
    }
}
