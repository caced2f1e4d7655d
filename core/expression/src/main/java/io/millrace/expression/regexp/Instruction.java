package io.millrace.expression.regexp;

/**
 * A step of a compiled pattern. Unless said otherwise the next one follows.
 *
 * @param operation one of the constants here
 * @param set the characters of {@link #CHARACTER} and of repetitions
 * @param members the same as a flag for each byte, none outside of ASCII
 * @param literal what {@link #LITERAL} compares
 * @param least how often a repetition has to match; of {@link #GROUP} the place that it notes
 * @param most how often a repetition can match
 * @param target of jumps and choices
 */
record Instruction(
        int operation, CharacterSet set, boolean[] members, byte[] literal, int least, int most, int target) {
    /** The pattern has matched. */
    static final int MATCH = 0;

    static final int CHARACTER = 1;
    static final int LITERAL = 2;

    /** As many of a set as there are; then fewer, as long as what follows does not match. */
    static final int GREEDY = 3;

    /** As many of a set as there are: fewer would not help. */
    static final int ALL = 4;

    /** As few of a set as can be; then more, as long as what follows does not match. */
    static final int LAZY = 5;

    /** Notes where a group starts or ends. */
    static final int GROUP = 6;

    static final int JUMP = 7;

    /** Tries what follows, then the target. */
    static final int CHOICE = 8;

    /** Tries the target, then what follows. */
    static final int LATE_CHOICE = 9;

    static final int START = 10;
    static final int END = 11;
    static final int WORD_BOUNDARY = 12;

    private static final byte[] NO_LITERAL = {};

    static Instruction of(int operation, int target) {
        return new Instruction(operation, CharacterSet.NONE, new boolean[0], NO_LITERAL, 0, 0, target);
    }

    static Instruction group(int place) {
        return new Instruction(GROUP, CharacterSet.NONE, new boolean[0], NO_LITERAL, place, 0, 0);
    }

    static Instruction literal(byte[] literal) {
        CharacterSet first = CharacterSet.of((char) literal[0]);
        return new Instruction(LITERAL, first, new boolean[0], literal, 0, 0, 0);
    }

    static Instruction characters(int operation, CharacterSet set, int least, int most) {
        return new Instruction(operation, set, set.table(false), NO_LITERAL, least, most, 0);
    }
}
