package io.millrace.connect.format;

import io.millrace.data.ByteSearch;

/** UTF-8 as RFC 3629 has it: no overlong forms, no surrogates, nothing above U+10FFFF. */
public final class Utf8 {
    /** What the reason of an event begins with that is not UTF-8. */
    public static final String NOT_UTF8 = "not UTF-8";

    private static final int MARK_LENGTH = 3;

    /** Of eight bytes; ASCII has none. */
    private static final long HIGH_BITS = 0x8080808080808080L;

    private Utf8() {}

    /** That the byte at {@code at} of an event from {@code from} is not valid. */
    public static DecodeException invalid(byte[] bytes, int from, int at) {
        return new DecodeException(String.format("%s: byte 0x%02X at byte %d", NOT_UTF8, bytes[at], at - from));
    }

    /** @throws DecodeException if {@code bytes[from..to)} is no valid text */
    public static void check(byte[] bytes, int from, int to) throws DecodeException {
        int wrong = firstInvalid(bytes, from, to);
        if (wrong < to) {
            throw invalid(bytes, from, wrong);
        }
    }

    /** Where text begins: behind the byte order mark, if it has one. */
    public static int afterMark(byte[] bytes, int from, int to) {
        boolean marked = to - from >= MARK_LENGTH
                && bytes[from] == (byte) 0xEF
                && bytes[from + 1] == (byte) 0xBB
                && bytes[from + 2] == (byte) 0xBF;
        return marked ? from + MARK_LENGTH : from;
    }

    /** The index of the first byte in {@code [from, to)} that is not part of valid UTF-8; {@code to} if all is valid. */
    public static int firstInvalid(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to) {
            if (i + Long.BYTES <= to && (ByteSearch.word(bytes, i) & HIGH_BITS) == 0) {
                i += Long.BYTES;
                continue;
            }
            int lead = bytes[i];
            if (lead >= 0) {
                i++;
                continue;
            }
            int length = sequenceLength(bytes, i, to);
            if (length == 0) {
                return i;
            }
            i += length;
        }
        return to;
    }

    /** Length of the sequence of more than one byte that starts at {@code i}; 0 if it is not valid. */
    private static int sequenceLength(byte[] bytes, int i, int to) {
        int lead = bytes[i] & 0xFF;
        if (lead >= 0xC2 && lead <= 0xDF) {
            return i + 1 < to && isContinuation(bytes[i + 1]) ? 2 : 0;
        } else if ((lead & 0xF0) == 0xE0) {
            if (i + 2 >= to || !isContinuation(bytes[i + 1]) || !isContinuation(bytes[i + 2])) {
                return 0;
            }
            int second = bytes[i + 1] & 0xFF;
            boolean overlong = lead == 0xE0 && second < 0xA0;
            boolean surrogate = lead == 0xED && second > 0x9F;
            return overlong || surrogate ? 0 : 3;
        } else if (lead >= 0xF0 && lead <= 0xF4) {
            if (i + 3 >= to
                    || !isContinuation(bytes[i + 1])
                    || !isContinuation(bytes[i + 2])
                    || !isContinuation(bytes[i + 3])) {
                return 0;
            }
            int second = bytes[i + 1] & 0xFF;
            boolean overlong = lead == 0xF0 && second < 0x90;
            boolean tooLarge = lead == 0xF4 && second > 0x8F;
            return overlong || tooLarge ? 0 : 4;
        }
        return 0;
    }

    private static boolean isContinuation(byte value) {
        return (value & 0xC0) == 0x80;
    }

    /** Writes a code point and returns the index behind it. */
    public static int put(int codePoint, byte[] into, int at) {
        int i = at;
        if (codePoint < 0x80) {
            into[i++] = (byte) codePoint;
        } else if (codePoint < 0x800) {
            into[i++] = (byte) (0xC0 | (codePoint >> 6));
            into[i++] = (byte) (0x80 | (codePoint & 0x3F));
        } else if (codePoint < 0x10000) {
            into[i++] = (byte) (0xE0 | (codePoint >> 12));
            into[i++] = (byte) (0x80 | ((codePoint >> 6) & 0x3F));
            into[i++] = (byte) (0x80 | (codePoint & 0x3F));
        } else {
            into[i++] = (byte) (0xF0 | (codePoint >> 18));
            into[i++] = (byte) (0x80 | ((codePoint >> 12) & 0x3F));
            into[i++] = (byte) (0x80 | ((codePoint >> 6) & 0x3F));
            into[i++] = (byte) (0x80 | (codePoint & 0x3F));
        }
        return i;
    }
}
