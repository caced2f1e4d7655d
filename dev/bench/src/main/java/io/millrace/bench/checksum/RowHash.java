package io.millrace.bench.checksum;

import io.millrace.data.ByteSearch;

/**
 * The hash of a row: whole numbers as they are and hashes of all other values, each times an odd number that belongs to its
 * column; the sum is mixed. Written for both ways to get at values, whole columns and single rows, that have to agree bit by bit.
 */
final class RowHash {
    /** What a sum begins with: a row of zeros has a hash too. */
    static final long SEED = 0x632B_E59B_D9B4_E019L;

    static final long NULL = 0x5851_F42D_4C95_7F2DL;
    static final long TRUE = 0x2545_F491_4F6C_DD1DL;
    static final long FALSE = 0x1405_7B7E_F767_814FL;

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
    private static final long SECOND_MULTIPLIER = 0xD6E8_FEB8_6659_FD93L;
    private static final long THIRD_MULTIPLIER = 0xBF58_476D_1CE4_E5B9L;
    private static final long FOURTH_MULTIPLIER = 0x94D0_49BB_1331_11EBL;

    private RowHash() {}

    /** The odd number of a column. */
    static long factor(int column) {
        return mix(column + 1) | 1;
    }

    static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * MULTIPLIER;
        mixed = (mixed ^ (mixed >>> 29)) * SECOND_MULTIPLIER;
        return mixed ^ (mixed >>> 32);
    }

    /** The next state of the hash of bytes after four words of eight of them, little endian, that begin at some positions. */
    private static long step(long state, byte[] bytes, int first, int second, int third, int fourth) {
        // The products do not wait for each other.
        return (state ^ (state >>> 32)) * MULTIPLIER
                + ByteSearch.word(bytes, first) * SECOND_MULTIPLIER
                + ByteSearch.word(bytes, second) * THIRD_MULTIPLIER
                + ByteSearch.word(bytes, third) * FOURTH_MULTIPLIER
                + ByteSearch.word(bytes, fourth);
    }

    /**
     * Not mixed at the end, as the sum is. The last words overlap those before them, so that only the number of steps depends on
     * the length.
     */
    static long ofBytes(byte[] bytes, int start, int end) {
        int length = end - start;
        int last = end - Long.BYTES;
        if (length < Long.BYTES) {
            return shortWord(bytes, start, length) * MULTIPLIER + length;
        }
        if (length < 4 * Long.BYTES) {
            int second = Math.min(start + Long.BYTES, last);
            int third = Math.min(start + 2 * Long.BYTES, last);
            return step(length, bytes, start, second, third, last);
        }
        int lastStep = end - 4 * Long.BYTES;
        // Three steps for what most strings are, as a loop that ends after one or two could not be predicted.
        long state = step(length, bytes, start);
        int i = Math.min(start + 4 * Long.BYTES, lastStep);
        for (; i + 4 * Long.BYTES < lastStep; i += 4 * Long.BYTES) {
            state = step(state, bytes, i);
        }
        return step(step(state, bytes, i), bytes, lastStep);
    }

    private static long step(long state, byte[] bytes, int position) {
        return step(
                state, bytes, position, position + Long.BYTES, position + 2 * Long.BYTES, position + 3 * Long.BYTES);
    }

    /** Fewer than eight bytes as a word, little endian. */
    private static long shortWord(byte[] bytes, int start, int length) {
        return ByteSearch.wordOrRest(bytes, start) & ((1L << (Byte.SIZE * length)) - 1);
    }

    /** Of a timestamp that is finer than a millisecond. */
    static long ofTimestamp(long millis, int nanosOfMilli) {
        return mix(mix(millis) + nanosOfMilli);
    }
}
