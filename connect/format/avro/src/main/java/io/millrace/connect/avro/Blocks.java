package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;

/** Arrays and maps lie in blocks: how many elements follow, and those; nothing follows a block of none. */
final class Blocks {
    /** Elements without a byte of their own, such as nulls, that an array may have all the same. */
    private static final int MOST_EMPTY = 1 << 16;

    private Blocks() {}

    /** How many elements the next block has. */
    static long next(BinaryCursor in) throws DecodeException {
        long count = in.zigzag();
        if (count < 0) {
            in.zigzag(); // their length in bytes, for whoever skips them
            count = -count;
        }
        if (count < 0) {
            throw in.fail("a block of " + count + " elements");
        }
        return count;
    }

    /** Skips a block if it says how long it is: returns 0 then, otherwise how many elements there are to skip, or -1 at the end. */
    static long skipNext(BinaryCursor in) throws DecodeException {
        long count = in.zigzag();
        if (count < 0) {
            in.skip(in.zigzag());
            return 0;
        }
        return count == 0 ? -1 : count;
    }

    /** How many elements there can be from here on. */
    static int most(BinaryCursor in) {
        return in.remaining() + MOST_EMPTY;
    }

    static void check(BinaryCursor in, long elements, int most) throws DecodeException {
        if (elements > most) {
            throw in.fail("more elements than bytes");
        }
    }
}
