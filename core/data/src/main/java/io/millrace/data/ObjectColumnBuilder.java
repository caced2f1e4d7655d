package io.millrace.data;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds {@link ObjectColumn}. */
public final class ObjectColumnBuilder extends ColumnBuilder {
    private @Nullable Object[] values = {};

    @Override
    public void append(Column from, int row) {
        appendInternal(((ObjectColumn) from).get(row));
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        ensureOne();
        values[size++] = value;
    }

    @Override
    public void appendNull() {
        appendInternal(null);
    }

    @Override
    public void appendNulls(int count) {
        for (int i = 0; i < count; i++) {
            appendInternal(null);
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        @Nullable Object[] source = ((ObjectColumn) from).values();
        @Nullable Object[] target = values;
        int shift = size - start;
        for (int i = start; i < end; i++) {
            target[shift + i] = source[rows[i]];
        }
    }

    @Override
    public Column build() {
        ObjectColumn column = new ObjectColumn(values, size);
        values = new @Nullable Object[0];
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        values = Arrays.copyOf(values, newCapacity);
    }
}
