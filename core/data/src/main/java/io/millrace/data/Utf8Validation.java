package io.millrace.data;

/** Checks UTF-8 as RFC 3629 defines it. */
public final class Utf8Validation {
    /** Of eight bytes; ASCII has none. */
    private static final long HIGH_BITS = 0x8080808080808080L;

    private Utf8Validation() {}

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
    public static int sequenceLength(byte[] bytes, int i, int to) {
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
}
