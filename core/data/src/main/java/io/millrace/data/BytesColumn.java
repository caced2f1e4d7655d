package io.millrace.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.jspecify.annotations.Nullable;

/**
 * Strings (UTF-8) or binary values: row {@code i} is {@code bytes[starts[i]..ends[i])}. The values may lie in any order,
 * with gaps and overlaps: choosing rows copies where they lie, not what they are. So a column keeps alive all the bytes
 * that it was chosen from; it is not to be kept for longer than an epoch (state copies values to its own pages). A null row
 * is empty.
 */
public final class BytesColumn implements Column {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final byte[] bytes;
    private final int[] starts;
    private final int[] ends;
    private final boolean @Nullable [] nulls;
    private final int size;

    /** Bytes of all values together; -1: not counted yet. Whoever counts them first comes to the same number. */
    private volatile long valueBytes;

    /**
     * Values end to end.
     *
     * @param offsets {@code size + 1} ascending positions in {@code bytes}
     */
    public BytesColumn(byte[] bytes, int[] offsets, boolean @Nullable [] nulls, int size) {
        this(bytes, offsets, Arrays.copyOfRange(offsets, 1, size + 1), nulls, size, offsets[size] - offsets[0]);
        if (offsets[size] > bytes.length) {
            throw new IllegalArgumentException("offset " + offsets[size] + " beyond " + bytes.length + " bytes");
        }
    }

    private BytesColumn(byte[] bytes, int[] starts, int[] ends, boolean @Nullable [] nulls, int size, long valueBytes) {
        Column.checkLengths(size, Math.min(starts.length, ends.length), nulls);
        this.bytes = bytes;
        this.starts = starts;
        this.ends = ends;
        this.nulls = nulls;
        this.size = size;
        this.valueBytes = valueBytes;
    }

    /**
     * Values that lie anywhere in {@code bytes}, which may be longer than they are together.
     *
     * @param starts by row
     * @param ends by row, not before their starts
     */
    public static BytesColumn slices(byte[] bytes, int[] starts, int[] ends, boolean @Nullable [] nulls, int size) {
        return new BytesColumn(bytes, starts, ends, nulls, size, -1);
    }

    /** What the values lie in; not to be written to. */
    public byte[] bytes() {
        return bytes;
    }

    /** Where rows start in {@link #bytes()}; not to be written to. */
    public int[] starts() {
        return starts;
    }

    /** Where rows end in {@link #bytes()}; not to be written to. */
    public int[] ends() {
        return ends;
    }

    public int start(int row) {
        return starts[row];
    }

    public int end(int row) {
        return ends[row];
    }

    public int length(int row) {
        return ends[row] - starts[row];
    }

    /** The value as Flink's string over the same bytes, without a copy. */
    public BinaryStringData string(int row) {
        return BinaryStringData.fromBytes(bytes, starts[row], length(row));
    }

    /** A copy of the value. */
    public byte[] copy(int row) {
        return Arrays.copyOfRange(bytes, starts[row], ends[row]);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean @Nullable [] nulls() {
        return nulls;
    }

    @Override
    public PhysicalType physicalType() {
        return PhysicalType.BYTES;
    }

    @Override
    public BytesColumn gather(int[] rows, int count) {
        int[] gatheredStarts = new int[count];
        int[] gatheredEnds = new int[count];
        for (int i = 0; i < count; i++) {
            gatheredStarts[i] = starts[rows[i]];
            gatheredEnds[i] = ends[rows[i]];
        }
        return new BytesColumn(bytes, gatheredStarts, gatheredEnds, Column.gatherNulls(nulls, rows, count), count, -1);
    }

    @Override
    public BytesColumn select(Selection selection) {
        int count = selection.count();
        if (!selection.hasLongRuns()) {
            return gather(selection.rows(), count);
        }
        int[] selectedStarts = selection.copy(starts, new int[count]);
        int[] selectedEnds = selection.copy(ends, new int[count]);
        return new BytesColumn(bytes, selectedStarts, selectedEnds, selection.ofNulls(nulls), count, -1);
    }

    @Override
    public BytesColumn gatherOrNull(int[] rows, int count) {
        int[] gatheredStarts = new int[count];
        int[] gatheredEnds = new int[count];
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (row >= 0) {
                gatheredStarts[i] = starts[row];
                gatheredEnds[i] = ends[row];
            }
        }
        return new BytesColumn(
                bytes, gatheredStarts, gatheredEnds, Column.gatherNullsOrMissing(nulls, rows, count), count, -1);
    }

    /** The end of the longest run of neighbours {@code rows[start..)} whose values stand end to end. */
    public int endOfRun(int[] rows, int start, int count) {
        int end = start + 1;
        while (end < count && starts[rows[end]] == ends[rows[end - 1]]) {
            end++;
        }
        return end;
    }

    /** Copies a value. For the few bytes that most strings have, two overlapping words are cheaper than a call or a loop. */
    public static void copyShort(byte[] from, int fromIndex, byte[] to, int toIndex, int length) {
        if (length > 16) {
            System.arraycopy(from, fromIndex, to, toIndex, length);
        } else if (length >= Long.BYTES) {
            long tail = ByteSearch.word(from, fromIndex + length - Long.BYTES);
            ByteSearch.putWord(to, toIndex, ByteSearch.word(from, fromIndex));
            ByteSearch.putWord(to, toIndex + length - Long.BYTES, tail);
        } else if (length >= Integer.BYTES) {
            int tail = (int) INTS.get(from, fromIndex + length - Integer.BYTES);
            INTS.set(to, toIndex, (int) INTS.get(from, fromIndex));
            INTS.set(to, toIndex + length - Integer.BYTES, tail);
        } else {
            for (int i = 0; i < length; i++) {
                to[toIndex + i] = from[fromIndex + i];
            }
        }
    }

    /** Bytes of all values together. */
    public long valueBytes() {
        long total = valueBytes;
        if (total < 0) {
            total = 0;
            for (int row = 0; row < size; row++) {
                total += ends[row] - starts[row];
            }
            valueBytes = total;
        }
        return total;
    }

    @Override
    public long sizeBytes() {
        return valueBytes() + (long) size * (2 * Integer.BYTES + (nulls == null ? 0 : 1));
    }
}
