package io.millrace.state;

import io.millrace.data.ByteSearch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** UUIDs by slot, in 16 bytes each. They come and go as their canonical text, in lower case. */
final class UuidPages {
    static final int TEXT_BYTES = 36;

    private static final long LOW_HALF = 0xFFFF_FFFFL;
    private static final long ONES = ByteSearch.repeated(1);
    private static final long LOW_NIBBLES = ByteSearch.repeated(0x0F);

    /** Two for each slot. Each holds sixteen digits: the first eight in the low nibbles of its bytes, and the others in the high ones. */
    private final LongPages halves = new LongPages(0);

    void ensureCapacity(int slots) {
        halves.ensureCapacity(Math.multiplyExact(slots, 2));
    }

    static boolean hasShape(byte[] text, int start, int length) {
        return length == TEXT_BYTES
                && text[start + 8] == '-'
                && text[start + 13] == '-'
                && text[start + 18] == '-'
                && text[start + 23] == '-';
    }

    /** Returns false, and leaves any value in the slot, if the text is not a canonical UUID. */
    boolean trySet(int slot, byte[] text, int start, int length) {
        return hasShape(text, start, length)
                && trySetHalf(2 * slot, ByteSearch.word(text, start), aroundHyphen(text, start + 9))
                && trySetHalf(2 * slot + 1, aroundHyphen(text, start + 19), ByteSearch.word(text, start + 28));
    }

    private boolean trySetHalf(int half, long first, long second) {
        long packed = nibbles(first) | nibbles(second) << 4;
        halves.set(half, packed);
        return digits(packed) == first && digits(packed >>> 4) == second;
    }

    boolean holds(int slot, byte[] text, int start, int length) {
        long first = halves.get(2 * slot);
        long second = halves.get(2 * slot + 1);
        return hasShape(text, start, length)
                && digits(first) == ByteSearch.word(text, start)
                && digits(first >>> 4) == aroundHyphen(text, start + 9)
                && digits(second) == aroundHyphen(text, start + 19)
                && digits(second >>> 4) == ByteSearch.word(text, start + 28);
    }

    /** Writes {@link #TEXT_BYTES} bytes. */
    void print(int slot, byte[] text, int start) {
        long first = halves.get(2 * slot);
        long second = halves.get(2 * slot + 1);
        long early = digits(first >>> 4);
        long late = digits(second);
        // Each word overwrites the surplus of the one before.
        ByteSearch.putWord(text, start, digits(first));
        ByteSearch.putWord(text, start + 8, early << 8 | '-');
        ByteSearch.putWord(text, start + 13, (early >>> 32) << 8 | '-');
        ByteSearch.putWord(text, start + 18, late << 8 | '-');
        ByteSearch.putWord(text, start + 23, (late >>> 32) << 8 | '-');
        ByteSearch.putWord(text, start + 28, digits(second >>> 4));
    }

    void clear(int slot) {
        halves.set(2 * slot, 0);
        halves.set(2 * slot + 1, 0);
    }

    /** The four characters from a position on, and the four behind the hyphen that follows them. */
    private static long aroundHyphen(byte[] text, int at) {
        return (ByteSearch.word(text, at) & LOW_HALF) | ByteSearch.word(text, at + 5) << 32;
    }

    /** The values of eight hexadecimal digits. */
    private static long nibbles(long digits) {
        return ((digits & LOW_NIBBLES) + 9 * ((digits >>> 6) & ONES)) & LOW_NIBBLES;
    }

    /** The digits of the low nibbles. */
    private static long digits(long packed) {
        long values = packed & LOW_NIBBLES;
        long letters = ((values + 6 * ONES) >>> 4) & ONES;
        return values + '0' * ONES + letters * ('a' - '0' - 10);
    }

    void write(int slots, DataOutput out) throws IOException {
        halves.write(2 * slots, new SlotBits(), out);
    }

    void read(int slots, DataInput in) throws IOException {
        for (int half = 0; half < 2 * slots; half++) {
            halves.set(half, in.readLong());
        }
    }

    long sizeBytes() {
        return halves.sizeBytes();
    }
}
