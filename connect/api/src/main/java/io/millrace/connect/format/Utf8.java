package io.millrace.connect.format;

import io.millrace.data.Utf8Validation;

/** UTF-8 as RFC 3629 has it: no overlong forms, no surrogates, nothing above U+10FFFF. */
public final class Utf8 {
    /** What the reason of an event begins with that is not UTF-8. */
    public static final String NOT_UTF8 = "not UTF-8";

    private static final int MARK_LENGTH = 3;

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

    /** See {@link Utf8Validation#firstInvalid}. */
    public static int firstInvalid(byte[] bytes, int from, int to) {
        return Utf8Validation.firstInvalid(bytes, from, to);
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
