package io.millrace.connect.format.json;

import io.millrace.connect.format.Digits;
import io.millrace.data.ByteSearch;

/**
 * Finds the ends of the most common values without a {@link JsonCursor}: {@code null}, ASCII strings without escapes, and unsigned integers.
 * All else, valid or not, is {@link #NOT_PLAIN} and left to the cursor. A word may be read beyond {@code limit}, but those bytes never count.
 */
final class PlainValues {
    static final int NOT_PLAIN = -1;
    static final int NULL_LENGTH = 4;

    private static final int NULL = 'n' | 'u' << 8 | 'l' << 16 | 'l' << 24;
    private static final long EVERY_BYTE = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long QUOTES = EVERY_BYTE * '"';
    private static final long BACKSLASHES = EVERY_BYTE * '\\';

    private PlainValues() {}

    /** @param word the eight bytes at {@code from} */
    static boolean isNull(long word, int from, int limit) {
        return (int) word == NULL && limit - from >= NULL_LENGTH;
    }

    /** The position after the value that starts at {@code from} with this word. */
    static int end(long word, byte[] in, int from, int limit) {
        if ((byte) word == '"') {
            return stringEnd(in, from, limit);
        }
        return isNull(word, from, limit) ? from + NULL_LENGTH : integerEnd(word, in, from, limit);
    }

    /** The position after the string whose opening quote is at {@code from}. */
    static int stringEnd(byte[] in, int from, int limit) {
        int i = skipAscii(in, from + 1, limit);
        return i < limit && in[i] == '"' ? i + 1 : NOT_PLAIN;
    }

    /** Steps over ASCII characters other than quotes and backslashes. It may pass the limit, and stops early near the end of the array. */
    static int skipAscii(byte[] in, int from, int limit) {
        int i = from;
        int last = Math.min(limit - 1, in.length - 2 * Long.BYTES);
        while (i <= last) {
            long first = stops(ByteSearch.word(in, i));
            long second = stops(ByteSearch.word(in, i + Long.BYTES));
            if ((first | second) != 0) {
                int count = ByteSearch.before(first);
                // The second word counts only if all eight bytes of the first do. A branch could not be predicted.
                return i + count + (ByteSearch.before(second) & -(count >>> 3));
            }
            i += 2 * Long.BYTES;
        }
        return i;
    }

    /** Exact for the first byte found; those after it may be flagged by a borrow. */
    private static long stops(long word) {
        return (((word ^ QUOTES) - EVERY_BYTE) | ((word ^ BACKSLASHES) - EVERY_BYTE) | word) & HIGH_BITS;
    }

    /** The position after an integer of up to sixteen digits that a comma or a closing brace follows. */
    static int integerEnd(long word, byte[] in, int from, int limit) {
        int digits = Digits.count(word);
        if (digits == Digits.PER_WORD) {
            digits += Digits.count(ByteSearch.wordOrRest(in, from + Long.BYTES));
        }
        boolean isValid = (byte) word == '0' ? digits == 1 : digits > 0;
        return isValid && endsValue(in, from + digits, limit) ? from + digits : NOT_PLAIN;
    }

    private static boolean endsValue(byte[] in, int at, int limit) {
        return at < limit && (in[at] == ',' || in[at] == '}');
    }
}
