package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link DoubleColumn}. */
public final class DoubleColumnBuilder extends ColumnBuilder {
    private double[] values = {};

    public void append(double value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void append(Column from, int row) {
        if (from.isNull(row)) {
            appendNull();
        } else {
            append(((DoubleColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            append((double) value);
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        double[] source = ((DoubleColumn) from).values();
        double[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        DoubleColumn column = new DoubleColumn(values, takeNulls(), size);
        values = new double[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
