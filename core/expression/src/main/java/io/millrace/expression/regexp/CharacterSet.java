package io.millrace.expression.regexp;

/**
 * A set of characters: ASCII ones one by one, all others together.
 *
 * @param low a bit for each character below 64
 * @param high a bit for each character from 64 to 127
 * @param hasOthers whether some character outside of ASCII is in it; which ones is not known
 */
record CharacterSet(long low, long high, boolean hasOthers) {
    static final CharacterSet NONE = new CharacterSet(0, 0, false);
    static final CharacterSet ALL = new CharacterSet(-1, -1, true);
    static final CharacterSet DIGITS = range('0', '9');
    static final CharacterSet WORD =
            DIGITS.or(range('A', 'Z')).or(range('a', 'z')).or(of('_'));
    static final CharacterSet SPACE = range('\t', '\r').or(of(' '));
    static final CharacterSet LINE_ENDS = of('\n').or(of('\r'));

    static CharacterSet of(char character) {
        return range(character, character);
    }

    static CharacterSet range(char first, char last) {
        long low = 0;
        long high = 0;
        for (int character = first; character <= last; character++) {
            low |= character < 64 ? 1L << character : 0;
            high |= character < 64 ? 0 : 1L << character;
        }
        return new CharacterSet(low, high, false);
    }

    boolean has(int character) {
        return ((character < 64 ? low : high) >>> character & 1) != 0;
    }

    CharacterSet or(CharacterSet other) {
        return new CharacterSet(low | other.low, high | other.high, hasOthers || other.hasOthers);
    }

    /** All other characters. Only of sets that have none outside of ASCII, or all. */
    CharacterSet not() {
        return new CharacterSet(~low, ~high, !hasOthers);
    }

    /** With the other case of every ASCII letter in it. */
    CharacterSet ignoringCase() {
        long letters = ((1L << 26) - 1) << 1;
        long upper = high & letters;
        long lower = high >>> 32 & letters;
        return new CharacterSet(low, high | upper << 32 | lower, hasOthers);
    }

    /** Whether no ASCII character is in both. */
    boolean isApartFrom(CharacterSet other) {
        return (low & other.low) == 0 && (high & other.high) == 0;
    }

    /** Whether it is exactly one character, of ASCII. */
    boolean isSingle() {
        return !hasOthers && Long.bitCount(low) + Long.bitCount(high) == 1;
    }

    /** Its first ASCII character. */
    byte first() {
        return (byte) (low != 0 ? Long.numberOfTrailingZeros(low) : 64 + Long.numberOfTrailingZeros(high));
    }

    /** A flag for each byte; for those outside of ASCII the one given. */
    boolean[] table(boolean others) {
        boolean[] table = new boolean[256];
        for (int i = 0; i < table.length; i++) {
            table[i] = i < 128 ? has(i) : others;
        }
        return table;
    }
}
