package io.millrace.connect.format.csv;

import io.millrace.connect.format.Framing;
import io.millrace.connect.format.LineFraming;
import io.millrace.data.ByteSearch;
import io.millrace.data.Limits;

/**
 * One record a line, but a line break between quotes belongs to the record. A quote that nobody closed costs its own line
 * only: what follows it is then read by lines again.
 */
final class CsvFraming extends Framing {
    private static final int NONE = -1;

    private final byte delimiter;
    private final int quote;
    private final int escape;
    private final boolean spacesBeforeQuotes;
    private final byte lineEnd;

    CsvFraming(CsvOptions options, byte lineEnd) {
        this.delimiter = options.delimiter();
        this.quote = options.quote();
        this.escape = options.escape();
        this.spacesBeforeQuotes = options.trimSpaces();
        this.lineEnd = lineEnd;
    }

    /** What ends the records of a text that begins with {@code bytes[from..to)}; see {@link LineFraming#lineEnd}. */
    static byte lineEnd(CsvOptions options, byte[] bytes, int from, int to) {
        boolean quoted = false;
        for (int i = from; i < to; i++) {
            byte value = bytes[i];
            if (value == options.escape()) {
                i++;
            } else if (value == options.quote()) {
                quoted = !quoted && (i == from || !Character.isLetterOrDigit(bytes[i - 1]));
            } else if (!quoted && (value == '\n' || value == '\r')) {
                return LineFraming.lineEnd(bytes, i, to);
            }
        }
        return '\n';
    }

    @Override
    public int next(byte[] bytes, int from, int to, boolean last) {
        int breaks = 0;
        boolean fieldStart = true;
        int i = from;
        while (i < to) {
            byte value = bytes[i];
            if (value == lineEnd) {
                return found(from, LineFraming.withoutReturn(bytes, from, i), 0, breaks + 1L, i + 1);
            } else if (value == escape) {
                i += 2;
                fieldStart = false;
            } else if (value == quote && fieldStart) {
                int closing = closingQuote(bytes, i + 1, to);
                boolean open = closing >= to;
                if ((open || closing + 1 == to) && !last && to - from <= Limits.MAX_EVENT_BYTES) {
                    return NONE; // what follows may close it, or be the second of two quotes
                }
                int end = Math.min(closing, to);
                int firstBreak = ByteSearch.indexOf(bytes, i, end, lineEnd);
                if (firstBreak < end) {
                    if (open || !endsField(bytes, closing + 1, to)) {
                        int lineEnds = LineFraming.withoutReturn(bytes, from, firstBreak);
                        return found(from, lineEnds, 0, breaks + 1L, firstBreak + 1);
                    }
                    breaks += count(bytes, firstBreak, end);
                }
                i = closing + 1;
                fieldStart = false;
            } else {
                fieldStart = value == delimiter || (fieldStart && spacesBeforeQuotes && value == ' ');
                i++;
            }
        }
        return last && from < to ? found(from, to, 0, breaks + 1L, to) : NONE;
    }

    private int count(byte[] bytes, int from, int to) {
        int breaks = 0;
        for (int i = from; i < to; i++) {
            breaks += bytes[i] == lineEnd ? 1 : 0;
        }
        return breaks;
    }

    /** The quote that closes a field, from behind the one that opened it; {@code to} or more if there is none. */
    private int closingQuote(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to) {
            if (bytes[i] == escape) {
                i += 2;
            } else if (bytes[i] != quote) {
                i++;
            } else if (i + 1 < to && bytes[i + 1] == quote) {
                i += 2;
            } else {
                return i;
            }
        }
        return i;
    }

    /** Whether nothing but spaces follows up to the end of a field. */
    private boolean endsField(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && (bytes[i] == ' ' || bytes[i] == '\r') && bytes[i] != delimiter && bytes[i] != lineEnd) {
            i++;
        }
        return i >= to || bytes[i] == delimiter || bytes[i] == lineEnd;
    }
}
