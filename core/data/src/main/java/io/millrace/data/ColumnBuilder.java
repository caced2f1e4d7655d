package io.millrace.data;

import java.util.Arrays;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Collects values, row after row, into a {@link Column}. Not thread-safe. Usable again after {@link #build}. */
public abstract sealed class ColumnBuilder
        permits BooleanColumnBuilder,
                IntColumnBuilder,
                LongColumnBuilder,
                FloatColumnBuilder,
                DoubleColumnBuilder,
                BytesColumnBuilder,
                RowColumnBuilder,
                ObjectColumnBuilder {
    private static final int INITIAL_ROWS = 16;

    /** Null flags; allocated at the first null. */
    boolean @Nullable [] nulls;

    int size;

    /** Rows to make room for at first: about those of the columns built before, since batches of one place are alike. */
    private int expectedRows = INITIAL_ROWS;

    private int lastRows;

    /** The rows that fit without {@link #grow}. */
    private int capacity;

    ColumnBuilder() {}

    public static ColumnBuilder of(LogicalType type) {
        return type.is(LogicalTypeRoot.ROW) ? new RowColumnBuilder(type.getChildren()) : of(PhysicalType.of(type));
    }

    /** Collects values of columns that are like this one. */
    static ColumnBuilder like(Column column) {
        return column instanceof RowColumn rows ? new RowColumnBuilder(rows.types()) : of(column.physicalType());
    }

    public static ColumnBuilder of(PhysicalType type) {
        return switch (type) {
            case BOOLEAN -> new BooleanColumnBuilder();
            case INT -> new IntColumnBuilder();
            case LONG -> new LongColumnBuilder();
            case FLOAT -> new FloatColumnBuilder();
            case DOUBLE -> new DoubleColumnBuilder();
            case BYTES -> new BytesColumnBuilder();
            case OBJECT -> new ObjectColumnBuilder();
        };
    }

    /** Rows appended so far. */
    public final int size() {
        return size;
    }

    /** Appends a row of a column of the same physical type. */
    public abstract void append(Column from, int row);

    /** Appends the rows {@code rows[start..end)} of a column of the same physical type. */
    public final void appendAll(Column from, int[] rows, int start, int end) {
        ensure(end - start);
        boolean[] fromNulls = from.nulls();
        if (fromNulls != null) {
            for (int i = start; i < end; i++) {
                if (fromNulls[rows[i]]) {
                    markNull(size + i - start);
                }
            }
        }
        copyValues(from, rows, start, end);
        size += end - start;
    }

    /** Copies values behind those that are there; room is made, flags are set, and the caller counts the rows. */
    abstract void copyValues(Column from, int[] rows, int start, int end);

    /** Whether no value is copied from where it lies, neither of those that are here nor of these, when they are appended. */
    boolean shares(Column from) {
        return true;
    }

    /** Appends a value given as Flink's internal data structure. */
    public abstract void appendInternal(@Nullable Object value);

    /** The column of all rows appended; the builder is empty afterwards. */
    public abstract Column build();

    final int capacity() {
        return capacity;
    }

    abstract void grow(int newCapacity);

    public void appendNull() {
        ensureOne();
        markNull(size);
        size++;
    }

    /** Appends nulls, many at a time. */
    public void appendNulls(int count) {
        if (count > 0) {
            ensure(count);
            boolean[] flags = nulls == null ? new boolean[capacity()] : nulls;
            Arrays.fill(flags, size, size + count, true);
            nulls = flags;
            size += count;
        }
    }

    /** Takes back rows, so that {@code newSize} are left; for a decoder that fails in the middle of an event. */
    public void truncate(int newSize) {
        if (nulls != null && newSize < size) {
            Arrays.fill(nulls, newSize, size, false);
        }
        size = Math.min(size, newSize);
    }

    final void ensureOne() {
        if (size == capacity) {
            ensure(1);
        }
    }

    private void ensure(int rows) {

        int needed = Math.addExact(size, rows);
        if (needed > capacity) {
            int newCapacity = Math.max(needed, capacity == 0 ? expectedRows : capacity * 2);
            grow(newCapacity);
            capacity = newCapacity;
            if (nulls != null) {
                nulls = Arrays.copyOf(nulls, newCapacity);
            }
        }
    }

    final void markNull(int row) {
        if (nulls == null) {
            nulls = new boolean[capacity()];
        }
        nulls[row] = true;
    }

    /** Begins anew: forgets the rows, and remembers how many they were. */
    final void startOver() {
        expectedRows = Math.max(INITIAL_ROWS, nextCapacity(lastRows, size));
        lastRows = size;
        capacity = 0;
        size = 0;
    }

    /** The room for the next column, from the sizes of the last two. If they vary it has a margin, because growing allocates three times as much. */
    static int nextCapacity(int sizeBefore, int size) {
        if (sizeBefore == size) {
            return size;
        }
        long larger = Math.max(size, Math.min(sizeBefore, 2L * size));
        return (int) Math.max(size, Math.min(larger + larger / 8, Integer.MAX_VALUE / 2));
    }

    final boolean @Nullable [] takeNulls() {
        boolean[] taken = nulls;
        nulls = null;
        return taken;
    }
}
