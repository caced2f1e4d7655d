package io.millrace.connect.format;

import org.jspecify.annotations.Nullable;

/**
 * Tells the events of one text apart: those of a file, from its beginning. Belongs to one reader, and knows the line on which
 * each event begins, so that people find it.
 */
public abstract class Framing {
    private int start;
    private int end;
    private long line = 1;
    private long lineBehind = 1;

    /**
     * Steps over the next event in {@code bytes[from..to)}, which begins where the one before ended.
     *
     * @param last whether the text ends at {@code to}
     * @return where the event after it begins; -1 if the event does not end before {@code to}, or if there is none
     */
    public abstract int next(byte[] bytes, int from, int to, boolean last);

    /** What is wrong with the end of the text, if it ends too early: a sentence for people. */
    public @Nullable String unfinished() {
        return null;
    }

    /** Where the event that was stepped over last begins. */
    public final int start() {
        return start;
    }

    /** Where it ends. */
    public final int end() {
        return end;
    }

    /** The line on which it begins, from 1. */
    public final long line() {
        return line;
    }

    /**
     * Remembers what was found.
     *
     * @param linesBefore breaks between the event before and this one
     * @param linesWithin breaks from its first byte to where the next one begins
     * @param behind what {@link #next} is to return
     */
    protected final int found(int from, int to, long linesBefore, long linesWithin, int behind) {
        start = from;
        end = to;
        line = lineBehind + linesBefore;
        lineBehind = line + linesWithin;
        return behind;
    }
}
