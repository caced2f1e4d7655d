package io.millrace.expression.runtime;

import io.millrace.data.ByteSearch;
import io.millrace.data.Utf8Validation;
import java.util.Arrays;

/**
 * Recognizes UTF-8 text that is already what {@code jsonb} prints. Each method takes the start of a value, and returns its end or {@link #UNKNOWN}.
 * Rare forms are unknown although they are canonical, such as keys with escapes.
 */
final class CanonicalJson {
    static final int UNKNOWN = -1;

    private static final int MAX_DEPTH = 100;
    private static final int MAX_NUMBER_BYTES = 1000;
    private static final long HIGH_BITS = ByteSearch.repeated(0x80);
    private static final long ONES = ByteSearch.repeated(1);
    private static final long SPACES = ByteSearch.repeated(' ');
    private static final long QUOTES = ByteSearch.repeated('"');
    private static final long BACKSLASHES = ByteSearch.repeated('\\');

    private CanonicalJson() {}

    static boolean matches(Slice json) {
        return value(json.bytes(), json.start(), json.end(), 0) == json.end();
    }

    static int value(byte[] text, int start, int end, int depth) {
        if (start >= end || depth > MAX_DEPTH) {
            return UNKNOWN;
        }
        return switch (text[start]) {
            case '{' -> object(text, start, end, depth);
            case '[' -> array(text, start, end, depth);
            case '"' -> string(text, start, end);
            case 't' -> word(text, start, end, "true");
            case 'f' -> word(text, start, end, "false");
            case 'n' -> word(text, start, end, "null");
            default -> number(text, start, end);
        };
    }

    /** Keys ascend by their length, and then by their bytes. */
    private static int object(byte[] text, int start, int end, int depth) {
        int at = start + 1;
        if (has(text, at, end, '}')) {
            return at + 1;
        }
        int lastKey = 0;
        int lastLength = -1;
        while (has(text, at, end, '"')) {
            int key = at + 1;
            at = unescaped(text, key, end);
            int length = at - key;
            boolean ascends = length > lastLength
                    || (length == lastLength
                            && Arrays.compareUnsigned(text, lastKey, lastKey + length, text, key, at) < 0);
            if (!ascends || !has(text, at, end, '"') || !hasSeparator(text, at + 1, end, ':')) {
                return UNKNOWN;
            }
            lastKey = key;
            lastLength = length;
            at = value(text, at + 3, end, depth + 1);
            if (!hasSeparator(text, at, end, ',')) {
                return has(text, at, end, '}') ? at + 1 : UNKNOWN;
            }
            at += 2;
        }
        return UNKNOWN;
    }

    private static int array(byte[] text, int start, int end, int depth) {
        if (has(text, start + 1, end, ']')) {
            return start + 2;
        }
        int at = value(text, start + 1, end, depth + 1);
        while (hasSeparator(text, at, end, ',')) {
            at = value(text, at + 2, end, depth + 1);
        }
        return has(text, at, end, ']') ? at + 1 : UNKNOWN;
    }

    private static int string(byte[] text, int start, int end) {
        int at = unescaped(text, start + 1, end);
        while (at + 1 < end && text[at] == '\\' && "\"\\bfnrt".indexOf(text[at + 1]) >= 0) {
            at = unescaped(text, at + 2, end);
        }
        return has(text, at, end, '"') ? at + 1 : UNKNOWN;
    }

    /** The end of the valid characters that need no escape in a string. */
    static int unescaped(byte[] text, int start, int end) {
        int at = start;
        while (at < end) {
            long word = ByteSearch.wordOrRest(text, at);
            // Exact for the first byte that is a control character, a quote, a backslash or not ASCII.
            long special =
                    (word | (word - SPACES) | ((word ^ QUOTES) - ONES) | ((word ^ BACKSLASHES) - ONES)) & HIGH_BITS;
            at += ByteSearch.before(special);
            if (special != 0 && at < end) {
                int length = text[at] < 0 ? Utf8Validation.sequenceLength(text, at, end) : 0;
                if (length == 0) {
                    return at;
                }
                at += length;
            }
        }
        return end;
    }

    /** Without an exponent, and not a negative zero. */
    private static int number(byte[] text, int start, int end) {
        int first = text[start] == '-' ? start + 1 : start;
        int at = digits(text, first, end);
        if (at == first || (text[first] == '0' && at > first + 1)) {
            return UNKNOWN;
        }
        if (has(text, at, end, '.')) {
            at = digits(text, at + 1, end);
        }
        boolean isNegativeZero = first > start;
        for (int i = first; isNegativeZero && i < at; i++) {
            isNegativeZero = text[i] <= '0';
        }
        return text[at - 1] == '.' || isNegativeZero || at - start > MAX_NUMBER_BYTES ? UNKNOWN : at;
    }

    private static int digits(byte[] text, int start, int end) {
        int at = start;
        while (at < end && text[at] >= '0' && text[at] <= '9') {
            at++;
        }
        return at;
    }

    private static int word(byte[] text, int start, int end, String word) {
        for (int i = 1; i < word.length(); i++) {
            if (!has(text, start + i, end, word.charAt(i))) {
                return UNKNOWN;
            }
        }
        return start + word.length();
    }

    private static boolean hasSeparator(byte[] text, int at, int end, char separator) {
        return at >= 0 && at + 1 < end && text[at] == separator && text[at + 1] == ' ';
    }

    private static boolean has(byte[] text, int at, int end, char wanted) {
        return at >= 0 && at < end && text[at] == wanted;
    }
}
