package io.millrace.connect.format.json;

import io.millrace.data.ByteSearch;
import java.util.Arrays;

/**
 * The text that preceded a value of an earlier object, such as {@code , "price": }. It has been validated, so the same bytes at the same
 * place in another object name the same field.
 */
final class ValuePrefix {
    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final int MAX_BYTES = 256;

    // The first sixteen bytes. The initial values match nothing.
    private long first = 1;
    private long firstMask;
    private long second;
    private long secondMask;

    private byte[] rest = {};
    private int length;
    private int field;

    int length() {
        return length;
    }

    int field() {
        return field;
    }

    /** Remembers {@code in[from..to)}, unless that is too long. */
    void set(byte[] in, int from, int to, int newField) {
        if (to - from > MAX_BYTES) {
            return;
        }
        length = to - from;
        field = newField;
        firstMask = mask(length);
        first = ByteSearch.wordOrRest(in, from) & firstMask;
        secondMask = mask(Math.max(0, length - Long.BYTES));
        second = ByteSearch.wordOrRest(in, from + Long.BYTES) & secondMask;
        if (length > HEAD_BYTES) {
            rest = rest.length < length - HEAD_BYTES ? new byte[length] : rest;
            System.arraycopy(in, from + HEAD_BYTES, rest, 0, length - HEAD_BYTES);
        }
    }

    private static long mask(int bytes) {
        return bytes >= Long.BYTES ? -1L : (1L << (bytes * Byte.SIZE)) - 1;
    }

    /** Whether it is at {@code from}, and ends before {@code limit}. Always false in the last bytes of an array. */
    boolean matches(byte[] in, int from, int limit) {
        return length < limit - from
                && from <= in.length - HEAD_BYTES
                && (ByteSearch.word(in, from) & firstMask) == first
                && (ByteSearch.word(in, from + Long.BYTES) & secondMask) == second
                && (length <= HEAD_BYTES || matchesRest(in, from));
    }

    private boolean matchesRest(byte[] in, int from) {
        return Arrays.equals(in, from + HEAD_BYTES, from + length, rest, 0, length - HEAD_BYTES);
    }
}
