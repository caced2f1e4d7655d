package io.millrace.connect.format;

/** Decimal digits in text, eight at a time: a word is that of {@link io.millrace.data.ByteSearch}. */
public final class Digits {
    /** Digits in a word at most. */
    public static final int PER_WORD = Long.BYTES;

    private static final long ZEROS = 0x3030303030303030L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    /** Takes any byte above 9 past 127; bytes up to 9 stay below, and carry nothing into the next one. */
    private static final long ABOVE_NINE = 0x7676767676767676L;

    private Digits() {}

    /** How many digits a word begins with, 0 to 8. */
    public static int count(long word) {
        return Long.numberOfTrailingZeros(aboveNine(word ^ ZEROS)) >>> 3;
    }

    /** Whether each byte of a word is a number up to 9. */
    public static boolean areBelowTen(long values) {
        return aboveNine(values) == 0;
    }

    /** The high bit of the first byte above 9; those of later bytes mean nothing. */
    private static long aboveNine(long values) {
        return ((values + ABOVE_NINE) | values) & HIGH_BITS;
    }

    /**
     * The number that the first {@code count} digits of a word make.
     *
     * @param count 1 to 8, and no more than {@link #count} says
     */
    public static int value(long word, int count) {
        // Digits that are not there become zeros in front: shifted in below, where the leading digits are.
        long digits = (word ^ ZEROS) << ((PER_WORD - count) * Byte.SIZE);
        // Neighbours make numbers up to 99, in every second byte; then those, four at a time, one number.
        long pairs = digits * 10 + (digits >>> 8);
        long evens = pairs & 0x000000FF000000FFL;
        long odds = (pairs >>> 16) & 0x000000FF000000FFL;
        return (int) ((evens * 0x000F424000000064L + odds * 0x0000271000000001L) >>> 32);
    }

    /** How many digits a number has that is not negative. */
    static int ofNumber(long number) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(number | 1);
        int digits = (bits * 1233) >>> 12; // by log10(2); too small by one at most
        return (number | 1) >= NumberText.powerOfTen(digits) ? digits + 1 : digits;
    }
}
