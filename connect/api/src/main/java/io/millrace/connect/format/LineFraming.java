package io.millrace.connect.format;

import io.millrace.data.ByteSearch;

/** One event a line. */
public final class LineFraming extends Framing {
    private final byte lineEnd;

    /** @param lineEnd what ends a line; see {@link #lineEnd(byte[], int, int)} */
    public LineFraming(byte lineEnd) {
        this.lineEnd = lineEnd;
    }

    /** What ends the lines of a text that begins with {@code bytes[from..to)}: a line feed, or a lone carriage return. */
    public static byte lineEnd(byte[] bytes, int from, int to) {
        int first = ByteSearch.indexOfEither(bytes, from, to, (byte) '\n', (byte) '\r');
        boolean alone = first + 1 < to && bytes[first] == '\r' && bytes[first + 1] != '\n';
        return (byte) (alone ? '\r' : '\n');
    }

    @Override
    public int next(byte[] bytes, int from, int to, boolean last) {
        int end = ByteSearch.indexOf(bytes, from, to, lineEnd);
        if (end == to) {
            return last && from < to ? found(from, to, 0, 1, to) : -1;
        }
        return found(from, withoutReturn(bytes, from, end), 0, 1, end + 1);
    }

    /** The end of a line without the carriage return that stands before its line feed. */
    public static int withoutReturn(byte[] bytes, int from, int end) {
        return end > from && bytes[end - 1] == '\r' ? end - 1 : end;
    }
}
