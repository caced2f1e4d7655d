package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link LongColumn}. */
public final class LongColumnBuilder extends ColumnBuilder {
    private long[] values = {};

    public void append(long value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void append(Column from, int row) {
        if (from.isNull(row)) {
            appendNull();
        } else {
            append(((LongColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            append(Values.toLong(value));
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        long[] source = ((LongColumn) from).values();
        long[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        LongColumn column = new LongColumn(values, takeNulls(), size);
        values = new long[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
