package io.millrace.serve.store;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The cells of one column in one segment.
 *
 * <p>A vector grows only at its end, so a {@link #view} shares its arrays and stays valid while the writer appends. A {@link #packed}
 * vector stores each number as its distance from the smallest, in as few bytes as the largest distance needs. A growing one takes
 * no bytes for its numbers as long as they are all equal.
 */
public final class ColumnVector {
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final byte[] NONE = {};
    private static final byte NULL = 1;
    private static final byte INVALID = 2;
    private static final int OBJECT_BYTES = 96;

    private final boolean hasBytes;
    private int width;
    private long base;
    private int size;

    /** The values; where cells are bytes, the end of each in {@link #data}. */
    private byte[] numbers;

    private byte[] data;

    /** One for each row up to the last that is null or invalid. */
    private byte[] flags;

    /** Whether a view has {@link #numbers}, so that {@link #insert} must copy them first. */
    private boolean isShared;

    /** How many numbers a growing vector makes room for at once, when it first needs any. */
    private int expectedSize;

    /** Of the numbers that were added, so that {@link #packed} need not read them again. */
    private long min = Long.MAX_VALUE;

    private long max = Long.MIN_VALUE;

    private ColumnVector(boolean hasBytes, int width, long base, int size, byte[] numbers, byte[] data, byte[] flags) {
        this.hasBytes = hasBytes;
        this.width = width;
        this.base = base;
        this.size = size;
        this.numbers = numbers;
        this.data = data;
        this.flags = flags;
    }

    static ColumnVector ofCells(boolean hasBytes, int expectedSize) {
        ColumnVector vector = new ColumnVector(hasBytes, 0, 0, 0, NONE, NONE, NONE);
        vector.expectedSize = expectedSize;
        return vector;
    }

    /** For the row numbers of an index. */
    static ColumnVector ofRowNumbers() {
        return new ColumnVector(false, Character.BYTES, 0, 0, NONE, NONE, NONE);
    }

    public long number(int row) {
        return switch (width) {
            case 0 -> base;
            case 1 -> base + (numbers[row] & 0xFF);
            case 2 -> base + (char) CHARS.get(numbers, 2 * row);
            case 4 -> base + Integer.toUnsignedLong((int) INTS.get(numbers, 4 * row));
            default -> base + (long) LONGS.get(numbers, 8 * row);
        };
    }

    private void setNumber(int row, long value) {
        long distance = value - base;
        switch (width) {
            case 0 -> {}
            case 1 -> numbers[row] = (byte) distance;
            case 2 -> CHARS.set(numbers, 2 * row, (char) distance);
            case 4 -> INTS.set(numbers, 4 * row, (int) distance);
            default -> LONGS.set(numbers, 8 * row, distance);
        }
    }

    private int start(int row) {
        return row == 0 ? 0 : (int) number(row - 1);
    }

    public byte[] bytes(int row) {
        int start = start(row);
        int end = (int) number(row);
        return start == end ? NONE : Arrays.copyOfRange(data, start, end);
    }

    /** Whether it is null or {@linkplain #isInvalid invalid}. */
    public boolean isNull(int row) {
        return row < flags.length && flags[row] != 0;
    }

    /** Whether the row's JSON has a value that does not fit the column's type. */
    public boolean isInvalid(int row) {
        return row < flags.length && flags[row] == INVALID;
    }

    boolean hasBytes() {
        return hasBytes;
    }

    boolean mayHaveNulls() {
        return flags.length > 0;
    }

    public @Nullable Object cell(int row) {
        if (isNull(row)) {
            return null;
        }
        return hasBytes ? bytes(row) : (Object) number(row);
    }

    /** Whether a row has exactly this cell, which is not null. */
    boolean has(int row, @Nullable Object cell) {
        if (isNull(row)) {
            return false;
        }
        return cell instanceof byte[] other
                ? Arrays.equals(data, start(row), (int) number(row), other, 0, other.length)
                : cell instanceof Long value && value == number(row);
    }

    /** Whether a row has exactly the bytes {@code other[from..to)}. */
    boolean has(int row, byte[] other, int from, int to) {
        return Arrays.equals(data, start(row), (int) number(row), other, from, to);
    }

    boolean isEmpty(int row) {
        return data.length == 0 || start(row) == number(row);
    }

    /** Reads a little of a row, so that the processor has it in its cache. The result has no meaning. */
    long touch(int row) {
        if (hasBytes) {
            int end = (int) number(row);
            return end == 0 ? 0 : data[end - 1];
        }
        return width == 0 ? 0 : numbers[row * width];
    }

    /** Compares two rows in the order of a term. */
    int compareRows(int left, int right, SortKey term) {
        if (isNull(left) || isNull(right)) {
            return term.order(isNull(left), isNull(right), 0);
        }
        return term.order(
                false,
                false,
                hasBytes
                        ? Arrays.compareUnsigned(
                                data, start(left), (int) number(left), data, start(right), (int) number(right))
                        : term.attribute().type().compareNumbers(number(left), number(right)));
    }

    /** The same for a row and a cell. */
    int compareWith(int row, @Nullable Object cell, SortKey term) {
        if (isNull(row) || cell == null) {
            return term.order(isNull(row), cell == null, 0);
        }
        return term.order(
                false,
                false,
                cell instanceof byte[] other
                        ? Arrays.compareUnsigned(data, start(row), (int) number(row), other, 0, other.length)
                        : term.attribute().type().compareNumbers(number(row), (Long) cell));
    }

    int size() {
        return size;
    }

    /** A domain with at least its cells. An invalid value counts as any, so that a filter meets it. */
    Domain bounds(Attribute column) {
        SortKey ascending = new SortKey(column, false);
        int least = -1;
        int greatest = -1;
        for (int row = 0; row < size; row++) {
            if (isInvalid(row)) {
                return Domain.all(column.type());
            } else if (!isNull(row)) {
                least = least < 0 || compareRows(row, least, ascending) < 0 ? row : least;
                greatest = greatest < 0 || compareRows(row, greatest, ascending) > 0 ? row : greatest;
            }
        }
        return Domain.ofBounds(
                column.type(), least < 0 ? null : cell(least), least < 0 ? null : cell(greatest), mayHaveNulls());
    }

    void add(@Nullable Object cell) {
        if (cell instanceof Long value) {
            addNumber(value);
        } else if (cell instanceof byte[] value) {
            addBytes(value, 0, value.length);
        } else {
            addFlagged(cell == null ? NULL : INVALID);
        }
    }

    /**
     * Appends {@code rows[0..count)} of another vector.
     *
     * @param scratch has room for so many numbers
     */
    void addFrom(ColumnVector other, int[] rows, int count, long[] scratch) {
        if (other.width == 0 && other.dataBytes() == 0 && !other.mayHaveNulls()) {
            addRepeated(hasBytes ? start(size) : other.base, count);
            return;
        }
        other.gather(rows, count, scratch);
        for (int i = 0; hasBytes && i < count; i++) {
            scratch[i] = slice(other.start(rows[i]), (int) scratch[i]);
        }
        for (int i = 0; other.mayHaveNulls() && i < count; i++) {
            if (other.isNull(rows[i])) {
                flagAhead(i, other.flags[rows[i]]);
            }
        }
        addAll(scratch, count, other.data);
    }

    /** A cell of bytes as one number: where it starts and ends in an array. */
    static long slice(int start, int end) {
        return (long) start << 32 | end;
    }

    static int sliceStart(long slice) {
        return (int) (slice >>> 32);
    }

    static int sliceEnd(long slice) {
        return (int) slice;
    }

    /** Makes a cell null that the next {@link #addAll} appends. */
    void setNullAhead(int index) {
        flagAhead(index, NULL);
    }

    private void flagAhead(int index, byte flag) {
        if (size + index >= flags.length) {
            flags = withRoom(flags, size + index + 1);
        }
        flags[size + index] = flag;
    }

    /**
     * Appends {@code cells[0..count)}, and may overwrite them.
     *
     * @param source where cells are bytes, what they are {@linkplain #slice slices} of; that of a null is empty
     */
    void addAll(long[] cells, int count, byte[] source) {
        if (hasBytes) {
            copySlices(cells, count, source);
        } else if (flags.length > size) {
            repeatUnderNulls(cells, count);
        }
        addNumbers(cells, count);
    }

    /** Replaces each slice with the end of its copy. */
    private void copySlices(long[] slices, int count, byte[] source) {
        int end = start(size);
        int needed = end;
        for (int i = 0; i < count; i++) {
            needed += sliceEnd(slices[i]) - sliceStart(slices[i]);
        }
        byte[] target = withRoom(data, needed);
        data = target;
        for (int i = 0; i < count; i++) {
            int from = sliceStart(slices[i]);
            int length = sliceEnd(slices[i]) - from;
            System.arraycopy(source, from, target, end, length);
            end += length;
            slices[i] = end;
        }
    }

    /** Repeating a number does not widen the packed vector. */
    private void repeatUnderNulls(long[] cells, int count) {
        long previous = size == 0 ? 0 : number(size - 1);
        for (int i = 0; i < count; i++) {
            previous = isNull(size + i) ? previous : cells[i];
            cells[i] = previous;
        }
    }

    /** {@link #number} for {@code rows[0..count)}, with one loop for each common width. */
    void gather(int[] rows, int count, long[] into) {
        byte[] source = numbers;
        long least = base;
        switch (width) {
            case 1 -> {
                for (int i = 0; i < count; i++) {
                    into[i] = least + (source[rows[i]] & 0xFF);
                }
            }
            case 2 -> {
                for (int i = 0; i < count; i++) {
                    into[i] = least + (char) CHARS.get(source, 2 * rows[i]);
                }
            }
            case 4 -> {
                for (int i = 0; i < count; i++) {
                    into[i] = least + Integer.toUnsignedLong((int) INTS.get(source, 4 * rows[i]));
                }
            }
            default -> {
                for (int i = 0; i < count; i++) {
                    into[i] = number(rows[i]);
                }
            }
        }
    }

    void addNumber(long value) {
        if (width == Long.BYTES && (size + 1) * Long.BYTES <= numbers.length) {
            LONGS.set(numbers, Long.BYTES * size++, value);
            min = Math.min(min, value);
            max = Math.max(max, value);
        } else {
            addRepeated(value, 1);
        }
    }

    /** Appends {@code values[0..count)} to the numbers. */
    void addNumbers(long[] values, int count) {
        if (width == 0 && areAll(size == 0 ? values[0] : base, values, count)) {
            addRepeated(values[0], count);
            return;
        }
        reserve(count);
        byte[] target = numbers;
        int first = size;
        long least = min;
        long most = max;
        for (int i = 0; i < count; i++) {
            long value = values[i];
            if (hasBytes) {
                INTS.set(target, 4 * (first + i), (int) value);
            } else {
                LONGS.set(target, 8 * (first + i), value);
            }
            least = Math.min(least, value);
            most = Math.max(most, value);
        }
        min = least;
        max = most;
        size += count;
    }

    private static boolean areAll(long value, long[] values, int count) {
        int equal = 0;
        while (equal < count && values[equal] == value) {
            equal++;
        }
        return equal == count;
    }

    private void addRepeated(long value, int count) {
        min = Math.min(min, value);
        max = Math.max(max, value);
        if (width == 0 && (size == 0 || value == base)) {
            base = value;
        } else {
            reserve(count);
            for (int row = size; row < size + count; row++) {
                setNumber(row, value);
            }
        }
        size += count;
    }

    /** Appends so many cells without any bytes. */
    void addEmpty(int count) {
        addRepeated(start(size), count);
    }

    /** Makes room for so many more numbers, which may differ from those so far. */
    private void reserve(int count) {
        if (width == 0) {
            long repeated = base;
            width = hasBytes ? Integer.BYTES : Long.BYTES;
            base = 0;
            numbers = withRoom(NONE, Math.max(expectedSize, size + count) * width);
            for (int row = 0; row < size; row++) {
                setNumber(row, repeated);
            }
        } else if ((size + count) * width > numbers.length) {
            numbers = withRoom(numbers, (size + count) * width);
        }
    }

    private void addBytes(byte[] source, int from, int to) {
        int start = start(size);
        if (start + to - from > data.length) {
            data = withRoom(data, start + to - from);
        }
        System.arraycopy(source, from, data, start, to - from);
        addNumber((long) start + to - from);
    }

    private void addFlagged(byte flag) {
        flagAhead(0, flag);
        addNumber(size == 0 ? 0 : number(size - 1)); // repeating a number does not widen the packed vector
    }

    /**
     * Inserts row numbers into an index.
     *
     * @param positions ascending; for each row, how many of the present entries precede it
     */
    void insert(int[] positions, int[] rows) {
        numbers = withRoom(isShared ? numbers.clone() : numbers, (size + rows.length) * width);
        isShared = false;
        int end = size;
        for (int i = rows.length - 1; i >= 0; i--) {
            int position = positions[i];
            System.arraycopy(numbers, position * width, numbers, (position + i + 1) * width, (end - position) * width);
            setNumber(position + i, rows[i]);
            end = position;
        }
        size += rows.length;
        min = 0;
        max = size - 1L;
    }

    /** Lengths are powers of two, so that the numbers of a full segment fit exactly, in whatever steps they were added. */
    private static byte[] withRoom(byte[] array, int length) {
        return length <= array.length
                ? array
                : Arrays.copyOf(array, Math.max(length, Integer.highestOneBit(length - 1) << 1));
    }

    ColumnVector view() {
        isShared = true;
        return new ColumnVector(hasBytes, width, base, size, numbers, data, flags);
    }

    boolean isConstant() {
        return width == 0;
    }

    /** The least number of a growing vector. */
    long leastAdded() {
        return min;
    }

    /** Of a growing vector with at least one row. */
    ColumnVector packed() {
        int bytes = (Long.SIZE - Long.numberOfLeadingZeros(max - min) + 7) / 8;
        int narrow = bytes <= 2 ? bytes : bytes <= 4 ? 4 : 8;
        ColumnVector packed = new ColumnVector(
                hasBytes,
                narrow,
                min,
                size,
                new byte[size * narrow],
                Arrays.copyOf(data, dataBytes()),
                Arrays.copyOf(flags, Math.min(size, flags.length)));
        packed.fillFrom(this);
        return packed;
    }

    private void fillFrom(ColumnVector wide) {
        byte[] source = wide.numbers;
        byte[] target = numbers;
        long shift = wide.base - base;
        int count = size;
        if (wide.width == Long.BYTES && width == Character.BYTES) {
            for (int row = 0; row < count; row++) {
                CHARS.set(target, 2 * row, (char) ((long) LONGS.get(source, 8 * row) + shift));
            }
        } else if (wide.width == Long.BYTES && width == Integer.BYTES) {
            for (int row = 0; row < count; row++) {
                INTS.set(target, 4 * row, (int) ((long) LONGS.get(source, 8 * row) + shift));
            }
        } else if (wide.width == Long.BYTES && width == Byte.BYTES) {
            for (int row = 0; row < count; row++) {
                target[row] = (byte) ((long) LONGS.get(source, 8 * row) + shift);
            }
        } else if (width > 0) {
            for (int row = 0; row < count; row++) {
                setNumber(row, wide.number(row));
            }
        }
    }

    private int dataBytes() {
        return hasBytes ? start(size) : 0;
    }

    long heapBytes() {
        return (long) OBJECT_BYTES + numbers.length + data.length + flags.length;
    }

    /** What a {@link SegmentFile} stores about a vector besides its arrays, which are the numbers, the data and the flags. */
    record Shape(boolean hasBytes, int width, long base, int size, int dataBytes, int flagBytes) {
        static final int BYTES = 22;

        static Shape read(ByteBuffer in) {
            return new Shape(in.get() != 0, in.get(), in.getLong(), in.getInt(), in.getInt(), in.getInt());
        }

        void write(ByteBuffer out) {
            out.put((byte) (hasBytes ? 1 : 0)).put((byte) width).putLong(base);
            out.putInt(size).putInt(dataBytes).putInt(flagBytes);
        }

        int numberBytes() {
            return size * width;
        }

        int arrayBytes() {
            return numberBytes() + dataBytes + flagBytes;
        }
    }

    /** The stored arrays of a vector. */
    @FunctionalInterface
    interface Bytes {
        byte[] read(int position, int count);
    }

    Shape shape() {
        return new Shape(hasBytes, width, base, size, dataBytes(), Math.min(size, flags.length));
    }

    void writeArrays(CompressedBlocks.Writer out) throws IOException {
        Shape shape = shape();
        out.put(numbers, shape.numberBytes());
        out.put(data, shape.dataBytes());
        out.put(flags, shape.flagBytes());
    }

    static ColumnVector read(Shape shape, Bytes in) {
        return new ColumnVector(
                shape.hasBytes(),
                shape.width(),
                shape.base(),
                shape.size(),
                in.read(0, shape.numberBytes()),
                in.read(shape.numberBytes(), shape.dataBytes()),
                in.read(shape.numberBytes() + shape.dataBytes(), shape.flagBytes()));
    }

    /** A vector with that one row. */
    static ColumnVector readCell(Shape shape, Bytes in, int row) {
        int width = shape.width();
        byte[] flag = row < shape.flagBytes() ? in.read(shape.numberBytes() + shape.dataBytes() + row, 1) : NONE;
        if (!shape.hasBytes()) {
            return new ColumnVector(false, width, shape.base(), 1, in.read(row * width, width), NONE, flag);
        }
        int count = row == 0 ? 1 : 2;
        byte[] numbers = in.read((row + 1 - count) * width, count * width);
        ColumnVector ends = new ColumnVector(false, width, shape.base(), count, numbers, NONE, NONE);
        int start = ends.start(count - 1);
        int length = (int) ends.number(count - 1) - start;
        return new ColumnVector(true, 0, length, 1, NONE, in.read(shape.numberBytes() + start, length), flag);
    }
}
