package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link FloatColumn}. */
public final class FloatColumnBuilder extends ColumnBuilder {
    private float[] values = {};

    public void append(float value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void append(Column from, int row) {
        if (from.isNull(row)) {
            appendNull();
        } else {
            append(((FloatColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            append((float) value);
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        float[] source = ((FloatColumn) from).values();
        float[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        FloatColumn column = new FloatColumn(values, takeNulls(), size);
        values = new float[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
