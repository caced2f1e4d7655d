package io.millrace.serve.store;

import io.millrace.data.ByteSearch;
import java.util.stream.LongStream;

/** How many bytes {@link ValueType#writeJson} writes for a value, without writing them. */
final class JsonLengths {
    static final int NULL = 4;

    /** With quotes, and in the years 0 to 9999. */
    static final int DATE = 12;

    /** With quotes and without a {@linkplain #fraction fraction}. */
    static final int TIME = 10;

    static final int TIMESTAMP = 21;

    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> 10 * power).limit(19).toArray();

    private static final long ONES = ByteSearch.repeated(1);
    private static final long SPACES = ByteSearch.repeated(' ');
    private static final long QUOTES = ByteSearch.repeated('"');
    private static final long BACKSLASHES = ByteSearch.repeated('\\');
    private static final long HIGH_BITS = ByteSearch.repeated(0x80);

    private JsonLengths() {}

    /** @param exponent up to 18 */
    static long powerOfTen(int exponent) {
        return POWERS_OF_TEN[exponent];
    }

    /** The digits of a number that is not negative. */
    static int digits(long value) {
        long odd = value | 1;
        int atLeast = ((Long.SIZE - Long.numberOfLeadingZeros(odd)) * 1233) >>> 12; // 1233 / 4096 is log10(2)
        return odd >= POWERS_OF_TEN[atLeast] ? atLeast + 1 : atLeast;
    }

    static int integer(long value) {
        return value >= 0 ? digits(value) : 1 + digits(value == Long.MIN_VALUE ? Long.MAX_VALUE : -value);
    }

    /** @param digits of the unscaled value */
    static int decimal(boolean isNegative, int digits, int scale) {
        return (isNegative ? 1 : 0) + (scale == 0 ? digits : Math.max(digits, scale + 1) + 1);
    }

    /** The point and the digits of the fraction of a second. */
    static int fraction(int nanos) {
        if (nanos == 0) {
            return 0;
        }
        boolean isMillis = nanos % 1_000_000 == 0;
        int length = isMillis ? 4 : 10;
        for (int rest = isMillis ? nanos / 1_000_000 : nanos; rest % 10 == 0; rest /= 10) {
            length--;
        }
        return length;
    }

    /** Amounts with up to two decimals are counted. Other values have to be formatted, since the digits depend on the JDK. */
    static int ofDouble(double value, StringBuilder scratch) {
        double magnitude = Math.abs(value);
        double cents = Math.rint(magnitude * 100);
        if (magnitude < 1e7 && cents / 100 == magnitude) {
            long whole = (long) cents;
            return (Double.doubleToRawLongBits(value) < 0 ? 1 : 0) + digits(whole / 100) + (whole % 10 == 0 ? 2 : 3);
        }
        scratch.setLength(0);
        return scratch.append(value).length() + (Double.isFinite(value) ? 0 : 2);
    }

    static int ofFloat(float value, StringBuilder scratch) {
        scratch.setLength(0);
        return scratch.append(value).length() + (Float.isFinite(value) ? 0 : 2);
    }

    /** The string {@code text[from..to)}, with quotes and escapes; -1 if it is not valid UTF-8. */
    static int text(byte[] text, int from, int to) {
        int length = 2 + to - from;
        for (int at = endOfPlain(text, from, to); at < to; ) {
            int next = text[at];
            if (next >= 0) {
                length += next == '"' || next == '\\' ? 1 : next >= ' ' ? 0 : "\b\f\n\r\t".indexOf(next) >= 0 ? 1 : 5;
                at++;
            } else {
                int bytes = sequenceLength(text, at, to);
                if (bytes < 0) {
                    return -1;
                }
                length += bytes == 4 ? 8 : 0; // written as two escapes
                at += bytes;
            }
        }
        return length;
    }

    /** How far the text is ASCII without escapes, or up to seven bytes less. */
    private static int endOfPlain(byte[] text, int from, int to) {
        int at = from;
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            long word = ByteSearch.word(text, at);
            if ((((word - SPACES) | ((word ^ QUOTES) - ONES) | ((word ^ BACKSLASHES) - ONES) | word) & HIGH_BITS)
                    != 0) {
                break;
            }
        }
        return at;
    }

    /** The bytes of a character outside ASCII; -1 if it is truncated, overlong, a surrogate or beyond Unicode. */
    private static int sequenceLength(byte[] text, int at, int to) {
        int first = text[at] & 0xFF;
        int bytes = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
        if (first < 0xC2 || first > 0xF4 || at + bytes > to) {
            return -1;
        }
        int second = text[at + 1] & 0xFF;
        int least = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
        int most = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
        boolean isValid = second >= least && second <= most;
        for (int i = 2; i < bytes; i++) {
            isValid &= (text[at + i] & 0xC0) == 0x80;
        }
        return isValid ? bytes : -1;
    }
}
