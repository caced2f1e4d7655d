package io.millrace.expression.runtime;

import io.millrace.data.ByteSearch;
import java.util.Arrays;

/**
 * Finds constant bytes in text: a word at a time by the one of them that texts have least, then compares the others there.
 * Immutable.
 */
public final class LiteralSearch {
    /** What logs and addresses are made of, the most frequent first; all other bytes are rarer. */
    private static final String FREQUENT = "e taoi/nrs.0-1:clhdm\",2=pugfw3by4v5k9867&_x";

    private final byte[] literal;

    /** Where the rarest byte is in the literal. */
    private final int rarest;

    private final byte rareByte;

    /**
     * @param literal at least one byte
     */
    public LiteralSearch(byte[] literal) {
        this.literal = literal.clone();
        int best = 0;
        for (int i = 1; i < literal.length; i++) {
            best = rarity(literal[i]) > rarity(literal[best]) ? i : best;
        }
        this.rarest = best;
        this.rareByte = literal[best];
    }

    private static int rarity(byte value) {
        int rank = FREQUENT.indexOf((char) (value & 0xFF));
        return rank < 0 ? FREQUENT.length() : rank;
    }

    public boolean isIn(Slice text) {
        return find(text.bytes(), text.start(), text.end()) >= 0;
    }

    /** Where the literal first stands in {@code text[start..end)}; -1 if it does not. */
    public int find(byte[] text, int start, int end) {
        int behind = end - literal.length + rarest + 1;
        int position = ByteSearch.indexOf(text, start + rarest, behind, rareByte);
        while (position < behind) {
            int found = position - rarest;
            if (Arrays.equals(text, found, found + literal.length, literal, 0, literal.length)) {
                return found;
            }
            position = ByteSearch.indexOf(text, position + 1, behind, rareByte);
        }
        return -1;
    }
}
