package io.millrace.table;

import io.millrace.data.BytesColumn;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.spill.PageFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A byte string for each row; it is empty unless one was stored. */
final class ByteStrings {
    private static final int LENGTH_BITS = 26;
    private static final long LENGTH_MASK = (1L << LENGTH_BITS) - 1;

    /** By row, the start in {@link #bytes}, and below it the length. */
    private final Pages places;

    private final Pages bytes;
    private long end;
    private int maxLength;

    ByteStrings(PageFile file) {
        this.places = new Pages(file);
        this.bytes = new Pages(file);
    }

    void put(int row, byte[] from, int start, int length) {
        long first = end;
        places.putLong(row, reserve(length));
        bytes.putBytes(first, from, start, length);
    }

    /** Values that are adjacent in the column are copied together. */
    void putAll(int firstRow, BytesColumn values) {
        long[] added = new long[values.size()];
        for (int next = 0; next < added.length; ) {
            long first = end;
            int start = values.start(next);
            do {
                added[next] = reserve(values.length(next));
                next++;
            } while (next < added.length && values.start(next) == values.end(next - 1));
            bytes.putBytes(first, values.bytes(), start, (int) (end - first));
        }
        places.putLongs(firstRow, added, added.length);
    }

    /** Returns the place of the next value. */
    private long reserve(int length) {
        if (length > LENGTH_MASK || end >>> (Long.SIZE - LENGTH_BITS) != 0) {
            throw new MillraceException(
                    ErrorCode.EXHAUSTED, "a value has more than 64 MB, or its column more than 256 GB");
        }
        maxLength = Math.max(maxLength, length);
        end += length;
        return length == 0 ? 0 : ((end - length) << LENGTH_BITS) | length;
    }

    int maxLength() {
        return maxLength;
    }

    int length(int row) {
        return (int) (places.getLong(row) & LENGTH_MASK);
    }

    byte[] get(int row) {
        byte[] value = new byte[length(row)];
        bytes.getBytes(places.getLong(row) >>> LENGTH_BITS, value, 0, value.length);
        return value;
    }

    boolean areEqual(int row, int other) {
        return length(row) == length(other) && Arrays.equals(get(row), get(other));
    }

    /** Values that are adjacent in the file are copied together. */
    BytesColumn gather(RowNumbers rows, boolean @Nullable [] nulls) {
        long[] found = places.gatherLongs(rows);
        int[] offsets = new int[found.length + 1];
        for (int i = 0; i < found.length; i++) {
            offsets[i + 1] = Math.addExact(offsets[i], (int) (found[i] & LENGTH_MASK));
        }
        byte[] values = new byte[offsets[found.length]];
        for (int first = 0, next; first < found.length; first = next) {
            long start = found[first] >>> LENGTH_BITS;
            next = first + 1;
            while (next < found.length && found[next] >>> LENGTH_BITS == start + offsets[next] - offsets[first]) {
                next++;
            }
            bytes.getBytes(start, values, offsets[first], offsets[next] - offsets[first]);
        }
        return new BytesColumn(values, offsets, nulls, found.length);
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(end);
        out.writeInt(maxLength);
        places.write(out);
        bytes.write(out);
    }

    void read(DataInput in) throws IOException {
        end = in.readLong();
        maxLength = in.readInt();
        places.read(in);
        bytes.read(in);
    }
}
