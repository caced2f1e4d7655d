package io.millrace.expression.runtime;

import io.millrace.data.BytesColumn;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Makes a column of the strings or binary values that an expression gives. They stay where they lie as long as that is one
 * array, as for parts of an input column. Otherwise they are copied end to end, one that comes several times in a row once.
 */
public final class SliceColumnBuilder {
    private static final int EXPECTED_LENGTH = 8;

    private final int[] starts;
    private final int[] ends;
    private boolean @Nullable [] nulls;
    private int size;

    /** What the values lie in. */
    private byte[] bytes = {};

    /** Whether {@link #bytes} are copies, end to end. */
    private boolean copies;

    /** Where the last copy starts and ends. */
    private int copyStart;

    private int copyEnd;

    /** What the last copy is of; null if that may have changed. */
    private byte @Nullable [] lastBytes;

    private int lastStart;
    private int lastEnd;

    /** @param rows that will be appended */
    public SliceColumnBuilder(int rows) {
        starts = new int[rows];
        ends = new int[rows];
    }

    public void appendNull() {
        if (nulls == null) {
            nulls = new boolean[starts.length];
        }
        nulls[size++] = true;
    }

    public void append(Slice value) {
        if (value.bytes() == bytes && !copies) {
            starts[size] = value.start();
            ends[size++] = value.end();
        } else if (value.isEmpty()) {
            size++;
        } else {
            appendFromElsewhere(value);
        }
    }

    private void appendFromElsewhere(Slice value) {
        if (!copies && bytes.length == 0 && value.isStable()) {
            bytes = value.bytes();
            starts[size] = value.start();
            ends[size++] = value.end();
            return;
        }
        if (!copies) {
            copyAll(bytes);
        }
        copy(size++, value.bytes(), value.start(), value.end());
        if (!value.isStable()) {
            lastBytes = null;
        }
    }

    private void copyAll(byte[] from) {
        bytes = new byte[starts.length * EXPECTED_LENGTH];
        copies = true;
        for (int row = 0; row < size; row++) {
            copy(row, from, starts[row], ends[row]);
        }
    }

    private void copy(int row, byte[] from, int start, int end) {
        if (from != lastBytes || start != lastStart || end != lastEnd) {
            int length = end - start;
            if (length > bytes.length - copyEnd) {
                bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(copyEnd, length), 2 * bytes.length));
            }
            BytesColumn.copyShort(from, start, bytes, copyEnd, length);
            copyStart = copyEnd;
            copyEnd += length;
            lastBytes = from;
            lastStart = start;
            lastEnd = end;
        }
        starts[row] = copyStart;
        ends[row] = copyEnd;
    }

    public BytesColumn build() {
        return BytesColumn.slices(bytes, starts, ends, nulls, size);
    }
}
