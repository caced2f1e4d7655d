package io.millrace.state;

import io.millrace.data.ByteSearch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.spill.LengthPrefixed;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Strings and binary values by slot, in pages of bytes. A slot has 8 bytes: where its value lies and, in the lower half, how
 * long it is. Values begin at multiples of {@link #UNIT_BYTES}; their place is the number of a page times the units of a page
 * plus the unit in it. A state that grows gets more pages, and only the first sixteen of them begin
 * small and are copied. A value that is larger than a page has one of its own size.
 *
 * <p>A value that is replaced or released leaves a hole, and the next value of as many units takes it: a state whose rows
 * are replaced all the time stays as large as it is. The holes of a size are a list: each holds, in its first unit, the place
 * of the next one plus one. Holes of values longer than {@link #MAX_HOLE_UNITS} are not listed. When more than half of all
 * bytes are holes, what is left is copied together.
 *
 * <p>While all values are UUIDs, they are in {@link UuidPages} instead. The first other value, or a caller that reads bytes in place, ends that.
 */
public final class BytesStateColumn extends StateColumn {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private static final int UNIT_BITS = 2;
    private static final int UNIT_BYTES = 1 << UNIT_BITS;
    private static final int PAGE_BITS = 18;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;
    private static final int PAGE_UNITS_BITS = PAGE_BITS - UNIT_BITS;
    private static final int PAGE_UNITS = 1 << PAGE_UNITS_BITS;
    /** One less than fit an int, so that a place plus one does too. */
    private static final int MAX_PAGES = (1 << (Integer.SIZE - PAGE_UNITS_BITS)) - 1;

    private static final int MAX_HOLE_UNITS = 256;

    private static final int MIN_BYTES_TO_COMPACT = 64 << 10;

    /** In a snapshot, in place of the first length. It is followed by {@link #hasUuid} behind its length (int), and two longs for each slot. */
    private static final int UUIDS = -1;

    private byte[][] pages = new byte[1][0];
    /** Index of the last page, and how much of it is used. */
    private int page;

    private int pageEnd;
    /** Bytes of all values and holes, and those of the holes. */
    private long usedBytes;

    private long wastedBytes;
    /** By units: the place of the first hole plus one, or 0. */
    private final int[] holes = new int[MAX_HOLE_UNITS + 1];

    /** By slot: place and length. Without any slot until there is a value: a column that is always null costs its flags only. */
    private final LongPages locations = new LongPages(0);

    private boolean hasValues;

    /** Null unless all values so far were UUIDs. */
    private @Nullable UuidPages uuids;

    /** The slots that have one of these; the values of the others are empty. */
    private BitSet hasUuid = new BitSet(0);

    /** The bytes in which a slot's value lies; valid until the next {@code set}. */
    public byte[] bytes(int slot) {
        long location = location(slot);
        return pages[pageOf(location)];
    }

    /** Where a slot's value begins in {@link #bytes}. */
    public int start(int slot) {
        return startOf(location(slot));
    }

    public int length(int slot) {
        return (int) location(slot);
    }

    private long location(int slot) {
        if (uuids != null) {
            expand(uuids);
        }
        return hasValues ? locations.get(slot) : 0;
    }

    /** Stores the UUIDs as text, from now on. */
    private void expand(UuidPages packed) {
        uuids = null;
        hasValues = true;
        locations.ensureCapacity(capacity());
        byte[] text = new byte[UuidPages.TEXT_BYTES];
        for (int slot = hasUuid.nextSetBit(0); slot >= 0; slot = hasUuid.nextSetBit(slot + 1)) {
            packed.print(slot, text, 0);
            put(slot, text, 0, text.length);
        }
        hasUuid = new BitSet(0);
    }

    private UuidPages uuids() {
        UuidPages packed = uuids;
        if (packed == null) {
            packed = new UuidPages();
            packed.ensureCapacity(capacity());
            uuids = packed;
        }
        return packed;
    }

    private boolean tryPutUuid(int slot, byte[] from, int start, int length) {
        if (uuids == null && !UuidPages.hasShape(from, start, length)) {
            return false;
        }
        UuidPages packed = uuids();
        if (packed.trySet(slot, from, start, length)) {
            hasUuid.set(slot);
            return true;
        }
        expand(packed);
        return false;
    }

    private static int pageOf(long location) {
        return (int) (location >>> (Integer.SIZE + PAGE_UNITS_BITS));
    }

    private static int startOf(long location) {
        return ((int) (location >>> Integer.SIZE) & (PAGE_UNITS - 1)) << UNIT_BITS;
    }

    private static int unitsOf(int length) {
        return (length + UNIT_BYTES - 1) >>> UNIT_BITS;
    }

    /** Sets a value to a copy of {@code from[start..end)}. */
    public void set(int slot, byte[] from, int start, int end) {
        discard(slot);
        compactIfWasteful();
        put(slot, from, start, end - start);
        clearNull(slot);
    }

    /** Makes a hole of a slot's value; its value is empty then. */
    private void discard(int slot) {
        if (uuids != null) {
            if (hasUuid.get(slot)) {
                uuids.clear(slot);
                hasUuid.clear(slot);
            }
            return;
        }
        long location = location(slot);
        int units = unitsOf((int) location);
        if (units == 0) {
            return;
        }
        wastedBytes += (long) units << UNIT_BITS;
        if (units <= MAX_HOLE_UNITS) {
            INTS.set(pages[pageOf(location)], startOf(location), holes[units]);
            holes[units] = (int) (location >>> Integer.SIZE) + 1;
        }
        locations.set(slot, 0);
    }

    /** Puts a value where there is room; the slot's value is empty so far. */
    private void put(int slot, byte[] from, int start, int length) {
        if (length == 0 || (!hasValues && tryPutUuid(slot, from, start, length))) {
            return;
        }
        if (!hasValues) {
            hasValues = true;
            locations.ensureCapacity(capacity());
        }
        int units = unitsOf(length);
        int place;
        if (units <= MAX_HOLE_UNITS && holes[units] != 0) {
            place = holes[units] - 1;
            holes[units] = (int) INTS.get(pages[place >>> PAGE_UNITS_BITS], (place & (PAGE_UNITS - 1)) << UNIT_BITS);
            wastedBytes -= (long) units << UNIT_BITS;
        } else {
            place = reserve(units << UNIT_BITS);
        }
        BytesColumn.copyShort(
                from, start, pages[place >>> PAGE_UNITS_BITS], (place & (PAGE_UNITS - 1)) << UNIT_BITS, length);
        locations.set(slot, ((long) place << Integer.SIZE) | length);
    }

    /** Takes room, so many bytes that they are whole units, from the end of the last page or a new one. */
    private int reserve(int bytes) {
        if (bytes > pages[page].length - pageEnd) {
            growPages(bytes);
        }
        int place = (page << PAGE_UNITS_BITS) | (pageEnd >>> UNIT_BITS);
        pageEnd += bytes;
        usedBytes += bytes;
        return place;
    }

    private void growPages(int bytes) {
        byte[] current = pages[page];
        if (bytes <= PAGE_BYTES - pageEnd) {
            int grown = Math.max(pageEnd + bytes, Math.max(256, current.length * 2));
            pages[page] = Arrays.copyOf(current, Math.min(grown, PAGE_BYTES));
            return;
        }
        if (page + 1 == MAX_PAGES) {
            throw new IllegalStateException("strings of one column of a state exceed 16 GiB in one shard");
        }
        page++;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, page + Math.max(1, page >> 1));
        }
        pages[page] = new byte[(int) Math.max(bytes, Math.min(PAGE_BYTES, usedBytes / 16))];
        pageEnd = 0;
    }

    private void compactIfWasteful() {
        if (wastedBytes <= usedBytes - wastedBytes || usedBytes < MIN_BYTES_TO_COMPACT) {
            return;
        }
        byte[][] old = pages;
        pages = new byte[1][(int) Math.min(PAGE_BYTES, usedBytes - wastedBytes)];
        page = 0;
        pageEnd = 0;
        usedBytes = 0;
        wastedBytes = 0;
        Arrays.fill(holes, 0);
        for (int slot = 0; slot < locations.capacity(); slot++) {
            long location = locations.get(slot);
            put(slot, old[pageOf(location)], startOf(location), (int) location);
        }
    }

    @Override
    public void setNull(int slot) {
        discard(slot);
        super.setNull(slot);
    }

    @Override
    void release(int slot) {
        discard(slot);
    }

    @Override
    public void set(int slot, Column from, int row) {
        if (from.isNull(row)) {
            setNull(slot);
        } else {
            BytesColumn bytes = (BytesColumn) from;
            set(slot, bytes.bytes(), bytes.start(row), bytes.end(row));
        }
    }

    @Override
    public void set(int[] slots, Column from, int[] rows, int count) {
        compactIfWasteful();
        BytesColumn bytes = (BytesColumn) from;
        boolean[] flags = from.nulls();
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (flags != null && flags[row]) {
                setNull(slots[i]);
            } else {
                discard(slots[i]);
                put(slots[i], bytes.bytes(), bytes.start(row), bytes.length(row));
                clearNull(slots[i]);
            }
        }
    }

    @Override
    public boolean valueEquals(int slot, Column other, int row) {
        if (isNull(slot) || other.isNull(row)) {
            return isNull(slot) && other.isNull(row);
        }
        return holds(slot, (BytesColumn) other, row);
    }

    @Override
    void checkEqual(int[] slots, Column other, int count) {
        if (isAnyNull() || other.nulls() != null) {
            super.checkEqual(slots, other, count);
            return;
        }
        BytesColumn wanted = (BytesColumn) other;
        for (int row = 0; row < count; row++) {
            if (slots[row] >= 0 && !holds(slots[row], wanted, row)) {
                slots[row] = -1;
            }
        }
    }

    /** Whether a slot's value is that of a row; neither is null. */
    private boolean holds(int slot, BytesColumn other, int row) {
        if (uuids != null) {
            return hasUuid.get(slot)
                    ? uuids.holds(slot, other.bytes(), other.start(row), other.length(row))
                    : other.length(row) == 0;
        }
        long location = location(slot);
        int length = (int) location;
        return length == other.length(row)
                && areEqual(pages[pageOf(location)], startOf(location), other.bytes(), other.start(row), length);
    }

    /** Compares a word at a time, the last one overlapping: most keys are too short for a call of {@link Arrays#equals}. */
    private static boolean areEqual(byte[] left, int leftStart, byte[] right, int rightStart, int length) {
        int last = length - Long.BYTES;
        if (last < 0) {
            int i = 0;
            while (i < length && left[leftStart + i] == right[rightStart + i]) {
                i++;
            }
            return i == length;
        }
        for (int i = 0; i < last; i += Long.BYTES) {
            if (ByteSearch.word(left, leftStart + i) != ByteSearch.word(right, rightStart + i)) {
                return false;
            }
        }
        return ByteSearch.word(left, leftStart + last) == ByteSearch.word(right, rightStart + last);
    }

    /** A slot that is named again soon is copied once: the rows of a join often share theirs. */
    @Override
    public BytesColumn gather(int[] slots, int count) {
        if (uuids != null) {
            return gather(uuids, slots, count);
        }
        long[] found = hasValues ? locations.gather(slots, count) : new long[count];
        int[] rows = firstRows(slots, count);
        int[] starts = new int[count];
        int[] ends = new int[count];
        int total = 0;
        for (int i = 0; i < count; i++) {
            if (rows[i] == i) {
                starts[i] = total;
                total = Math.addExact(total, (int) found[i]);
            } else {
                starts[i] = starts[rows[i]];
            }
            ends[i] = starts[i] + (int) found[i];
        }
        byte[] gathered = new byte[total];
        for (int i = 0; i < count; i++) {
            if (rows[i] == i) {
                BytesColumn.copyShort(pages[pageOf(found[i])], startOf(found[i]), gathered, starts[i], (int) found[i]);
            }
        }
        return BytesColumn.slices(gathered, starts, ends, gatherNulls(slots, count), count);
    }

    private BytesColumn gather(UuidPages packed, int[] slots, int count) {
        byte[] text = new byte[Math.multiplyExact(count, UuidPages.TEXT_BYTES)];
        int[] offsets = new int[count + 1];
        int end = 0;
        for (int i = 0; i < count; i++) {
            if (hasUuid.get(slots[i])) {
                packed.print(slots[i], text, end);
                end += UuidPages.TEXT_BYTES;
            }
            offsets[i + 1] = end;
        }
        return new BytesColumn(text, offsets, gatherNulls(slots, count), count);
    }

    @Override
    void writeValues(int slots, SlotBits absent, LogicalType type, DataOutput out) throws IOException {
        if (uuids != null && slots > 0) {
            out.writeInt(UUIDS);
            LengthPrefixed.write(hasUuid.toByteArray(), out);
            uuids.write(slots, out);
            return;
        }
        int[] lengths = new int[IntPages.PAGE_SLOTS];
        for (int first = 0; first < slots; first += lengths.length) {
            int count = Math.min(lengths.length, slots - first);
            for (int i = 0; i < count; i++) {
                lengths[i] = absent.get(first + i) ? 0 : (int) location(first + i);
            }
            StateOutput.writeInts(lengths, 0, count, out);
        }
        for (int slot = 0; hasValues && slot < slots; slot++) {
            long location = locations.get(slot);
            if ((int) location > 0 && !absent.get(slot)) {
                out.write(pages[pageOf(location)], startOf(location), (int) location);
            }
        }
    }

    /** Reads each value straight into a page: together they can exceed the 2 GiB of an array. */
    @Override
    void read(SlotBits free, LogicalType type, DataInput in) throws IOException {
        int slots = in.readInt();
        boolean hasNulls = in.readBoolean();
        for (int slot = 0; hasNulls && slot < slots; slot++) {
            if (in.readBoolean() && !free.get(slot)) {
                setNull(slot);
            }
        }
        int[] lengths = new int[slots];
        for (int slot = 0; slot < slots; slot++) {
            lengths[slot] = in.readInt();
            if (lengths[slot] == UUIDS) {
                hasUuid = BitSet.valueOf(LengthPrefixed.read(in));
                uuids().read(slots, in);
                return;
            }
        }
        for (int slot = 0; slot < slots; slot++) {
            int length = lengths[slot];
            if (length == 0) {
                continue;
            }
            if (!hasValues) {
                hasValues = true;
                locations.ensureCapacity(capacity());
            }
            long location = ((long) reserve(unitsOf(length) << UNIT_BITS) << Integer.SIZE) | length;
            in.readFully(pages[pageOf(location)], startOf(location), length);
            locations.set(slot, location);
        }
    }

    @Override
    void resize(int slots) {
        if (hasValues) {
            locations.ensureCapacity(slots);
        } else if (uuids != null) {
            uuids.ensureCapacity(slots);
        }
    }

    @Override
    long valueBytes() {
        long bytes = locations.sizeBytes() + (long) holes.length * Integer.BYTES;
        for (int i = 0; i <= page; i++) {
            bytes += pages[i].length;
        }
        return bytes + (uuids == null ? 0 : uuids.sizeBytes() + hasUuid.size() / Byte.SIZE);
    }
}
