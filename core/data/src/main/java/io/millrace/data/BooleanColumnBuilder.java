package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link BooleanColumn}. */
public final class BooleanColumnBuilder extends ColumnBuilder {
    private boolean[] values = {};

    public void append(boolean value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void append(Column from, int row) {
        if (from.isNull(row)) {
            appendNull();
        } else {
            append(((BooleanColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            append((boolean) value);
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        boolean[] source = ((BooleanColumn) from).values();
        boolean[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        BooleanColumn column = new BooleanColumn(values, takeNulls(), size);
        values = new boolean[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
