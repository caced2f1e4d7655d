package io.millrace.expression.runtime;

import io.millrace.data.ByteSearch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a text between separators that are one ASCII character. The text is gone through once, however many parts are
 * asked for, and not further than the last of them. Takes one text after the other; not thread-safe.
 */
public final class SplitText {
    private final long pattern;
    private Slice text = Slice.EMPTY;
    private byte[] bytes = {};
    private int end;

    /** Where each part found so far ends. */
    private int[] ends = new int[16];

    private int found;

    /** How far the text has been gone through; behind its end when all parts are found. */
    private int position;

    public SplitText(byte separator) {
        this.pattern = ByteSearch.repeated(separator);
    }

    /** Starts with another text, which has to stay as it is while its parts are asked for. */
    public SplitText of(Slice newText) {
        text = newText;
        bytes = newText.bytes();
        end = newText.end();
        position = newText.start();
        found = 0;
        return this;
    }

    /** The part with that number, from 0; null if there is none. An empty text has no parts. */
    public @Nullable Slice part(int index, Slice result) {
        while (found <= index && position <= end) {
            findInWord();
        }
        if (index < 0 || index >= found || text.isEmpty()) {
            return null;
        }
        return result.set(text, index == 0 ? text.start() : ends[index - 1] + 1, ends[index]);
    }

    /** Finds the parts that end in the next eight bytes. */
    private void findInWord() {
        if (found + Long.BYTES >= ends.length) {
            ends = Arrays.copyOf(ends, 2 * ends.length);
        }
        long flags = ByteSearch.equalBytes(ByteSearch.wordOrRest(bytes, position), pattern);
        for (; flags != 0; flags &= flags - 1) {
            int separator = position + ByteSearch.before(flags);
            if (separator >= end) {
                break;
            }
            ends[found++] = separator;
        }
        position += Long.BYTES;
        if (position > end) {
            ends[found++] = end;
        }
    }
}
