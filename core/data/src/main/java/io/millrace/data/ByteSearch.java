package io.millrace.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Finds bytes eight at a time. A word is eight bytes of an array, the first one lowest. */
public final class ByteSearch {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final long LOW_BITS = 0x7F7F_7F7F_7F7F_7F7FL;

    private ByteSearch() {}

    /** The eight bytes from {@code at}, which must all be in the array. */
    public static long word(byte[] in, int at) {
        return (long) LONGS.get(in, at);
    }

    /** Writes eight bytes. */
    public static void putWord(byte[] into, int at, long word) {
        LONGS.set(into, at, word);
    }

    /** As {@link #word}, with zeros for bytes behind the array. */
    public static long wordOrRest(byte[] in, int at) {
        if (at + Long.BYTES <= in.length) {
            return word(in, at);
        }
        long rest = 0;
        for (int i = in.length - 1; i >= at; i--) {
            rest = rest << Byte.SIZE | (in[i] & 0xFF);
        }
        return rest;
    }

    /** A word of eight times the same byte. */
    public static long repeated(int value) {
        return (value & 0xFF) * EACH_BYTE;
    }

    /** The high bit of every byte in which two words are equal; no other bit. */
    public static long equalBytes(long word, long other) {
        long difference = word ^ other;
        return ~(((difference & LOW_BITS) + LOW_BITS) | difference | LOW_BITS);
    }

    /** How many bytes of a word come before the first flag that {@link #equalBytes} has set. */
    public static int before(long flags) {
        return Long.numberOfTrailingZeros(flags) >>> 3;
    }

    /** Where a byte stands first in {@code bytes[start..end)}; {@code end} if it does not. */
    public static int indexOf(byte[] bytes, int start, int end, byte wanted) {
        return indexOfEither(bytes, start, end, wanted, wanted);
    }

    /** Where one of two bytes stands first in {@code bytes[start..end)}; {@code end} if none does. */
    public static int indexOfEither(byte[] bytes, int start, int end, byte wanted, byte orWanted) {
        long pattern = repeated(wanted);
        long orPattern = repeated(orWanted);
        int position = start;
        // A word may reach beyond the end: what is found there does not count.
        while (position < end && position + Long.BYTES <= bytes.length) {
            long word = word(bytes, position);
            long difference = word ^ pattern;
            long orDifference = word ^ orPattern;
            // Cheaper than equalBytes: exact for the first byte found, what lies behind it may borrow.
            long found = (((difference - EACH_BYTE) & ~difference) | ((orDifference - EACH_BYTE) & ~orDifference))
                    & ~LOW_BITS;
            if (found != 0) {
                return Math.min(position + before(found), end);
            }
            position += Long.BYTES;
        }
        while (position < end && bytes[position] != wanted && bytes[position] != orWanted) {
            position++;
        }
        return Math.min(position, end);
    }
}
