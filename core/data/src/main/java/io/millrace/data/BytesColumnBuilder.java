package io.millrace.data;

import java.util.Arrays;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link BytesColumn}. Values that are appended one by one are copied, end to end. Those that are chosen from columns
 * stay where they are, as long as all of them lie in one array.
 */
public final class BytesColumnBuilder extends ColumnBuilder {
    private static final int INITIAL_BYTES = 256;
    private static final int MAX_SPARE_BYTES = 64 << 10;
    private static final int SHORT_BYTES = 2 * Long.BYTES;

    /** The values, or what they are chosen from. */
    private byte[] bytes = {};

    /** Of row {@code i} the end at {@code i + 1}; end to end that is also where the next one starts. */
    private int[] offsets = {0};

    /** Where rows start in an array that is not ours; null if it is, and values lie end to end. */
    private int @Nullable [] starts;

    private int expectedBytes = INITIAL_BYTES;
    private int lastBytes;

    /** Appends a copy of {@code from[start..end)}. */
    public void append(byte[] from, int start, int end) {
        ensureOne();
        int length = end - start;
        int position = reserve(length);
        if (length <= SHORT_BYTES && start <= from.length - SHORT_BYTES && position <= bytes.length - SHORT_BYTES) {
            // The surplus bytes land in unused space. The end of a loop over the length could not be predicted.
            ByteSearch.putWord(bytes, position, ByteSearch.word(from, start));
            ByteSearch.putWord(bytes, position + Long.BYTES, ByteSearch.word(from, start + Long.BYTES));
        } else {
            System.arraycopy(from, start, bytes, position, length);
        }
        offsets[++size] = position + length;
    }

    /**
     * Makes room for a value that the caller writes itself into {@link #bytes()} from the position returned; to be
     * followed by {@link #appendReserved}.
     */
    public int reserve(int length) {
        own();
        int position = offsets[size];
        if (length > bytes.length - position) {
            int grown = bytes.length == 0 ? expectedBytes : bytes.length * 2;
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(position, length), grown));
        }
        return position;
    }

    /** The array to write a reserved value into; valid until the next {@link #reserve}. */
    public byte[] bytes() {
        return bytes;
    }

    /** Appends the first {@code length} bytes of the room reserved last. */
    public void appendReserved(int length) {
        ensureOne();
        offsets[size + 1] = offsets[size] + length;
        size++;
    }

    @Override
    public void append(Column from, int row) {
        BytesColumn column = (BytesColumn) from;
        if (column.isNull(row)) {
            appendNull();
        } else {
            append(column.bytes(), column.start(row), column.end(row));
        }
    }

    @Override
    public void appendNull() {
        own();
        ensureOne();
        markNull(size);
        offsets[size + 1] = offsets[size];
        size++;
    }

    @Override
    public void appendNulls(int count) {
        own();
        int end = offsets[size];
        int from = size + 1;
        super.appendNulls(count);
        Arrays.fill(offsets, from, from + count, end);
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
        } else {
            byte[] from = value instanceof BinaryStringData string
                    ? string.toBytes()
                    : value instanceof StringData string ? string.toBytes() : (byte[]) value;
            append(from, 0, from.length);
        }
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        BytesColumn column = (BytesColumn) from;
        if (size == 0 && starts == null) {
            bytes = column.bytes();
            starts = new int[capacity()];
        }
        if (starts != null && bytes == column.bytes()) {
            share(starts, column, rows, start, end);
            return;
        }
        own();
        int[] fromStarts = column.starts();
        int[] fromEnds = column.ends();
        int shift = size - start + 1;
        int total = offsets[size];
        for (int i = start; i < end; i++) {
            int row = rows[i];
            total = Math.addExact(total, fromEnds[row] - fromStarts[row]);
            offsets[shift + i] = total;
        }
        reserve(total - offsets[size]);
        for (int i = start; i < end; i++) {
            int position = offsets[shift + i - 1];
            BytesColumn.copyShort(column.bytes(), fromStarts[rows[i]], bytes, position, offsets[shift + i] - position);
        }
    }

    private void share(int[] into, BytesColumn column, int[] rows, int start, int end) {
        int[] fromStarts = column.starts();
        int[] fromEnds = column.ends();
        int shift = size - start;
        for (int i = start; i < end; i++) {
            int row = rows[i];
            into[shift + i] = fromStarts[row];
            offsets[shift + i + 1] = fromEnds[row];
        }
    }

    @Override
    boolean shares(Column from) {
        return size == 0 || (starts != null && bytes == ((BytesColumn) from).bytes());
    }

    /** Others are to follow that do not lie in the same array. */
    private void own() {
        if (starts != null) {
            copyShared(starts);
            starts = null;
        }
    }

    /** Copies the values, end to end. */
    private void copyShared(int[] from) {
        int total = 0;
        for (int row = 0; row < size; row++) {
            total = Math.addExact(total, offsets[row + 1] - from[row]);
        }
        byte[] copy = new byte[Math.max(total, expectedBytes)];
        int position = 0;
        for (int row = 0; row < size; row++) {
            int length = offsets[row + 1] - from[row];
            BytesColumn.copyShort(bytes, from[row], copy, position, length);
            position += length;
            offsets[row + 1] = position;
        }
        bytes = copy;
    }

    @Override
    public Column build() {
        BytesColumn column;
        if (starts == null) {
            // Queues count only the values, so a short batch must not keep the array that was made for a long one.
            boolean isOversized = bytes.length - offsets[size] > Math.max(MAX_SPARE_BYTES, offsets[size] / 4);
            column = new BytesColumn(
                    isOversized ? Arrays.copyOf(bytes, offsets[size]) : bytes, offsets, takeNulls(), size);
            expectedBytes = Math.max(INITIAL_BYTES, nextCapacity(lastBytes, offsets[size]));
            lastBytes = offsets[size];
        } else {
            column = BytesColumn.slices(bytes, starts, Arrays.copyOfRange(offsets, 1, size + 1), takeNulls(), size);
            starts = null;
        }
        bytes = new byte[0];
        offsets = new int[] {0};
        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {
        offsets = Arrays.copyOf(offsets, newCapacity + 1);
        if (starts != null) {
            starts = Arrays.copyOf(starts, newCapacity);
        }
    }
}
