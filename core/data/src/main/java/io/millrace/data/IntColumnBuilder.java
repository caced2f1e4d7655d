package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link IntColumn}. */
public final class IntColumnBuilder extends ColumnBuilder {
    private int[] values = {};

    public void append(int value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void append(Column from, int row) {
        if (from.isNull(row)) {
            appendNull();
        } else {
            append(((IntColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            append(((Number) value).intValue());
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        int[] source = ((IntColumn) from).values();
        int[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        IntColumn column = new IntColumn(values, takeNulls(), size);
        values = new int[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
