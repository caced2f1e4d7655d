package io.millrace.connect.format.json;

import io.millrace.connect.format.Framing;
import io.millrace.data.Limits;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a text, wherever its lines break: those of one large array, and those written over several lines. What
 * stands between them (commas, brackets of arrays) is stepped over. An object without end costs no more than what stands
 * before the next line that begins one.
 */
final class JsonFraming extends Framing {
    private final byte lineEnd;

    /** Arrays around the objects that have begun and not ended. */
    private int openArrays;

    JsonFraming(byte lineEnd) {
        this.lineEnd = lineEnd;
    }

    @Override
    public int next(byte[] bytes, int from, int to, boolean last) {
        int start = from;
        int breaksBefore = 0;
        int arrays = openArrays;
        while (start < to && isBetween(bytes[start])) {
            byte value = bytes[start++];
            breaksBefore += value == lineEnd ? 1 : 0;
            arrays += value == '[' ? 1 : value == ']' ? -1 : 0;
        }
        if (start == to) {
            openArrays = last ? arrays : openArrays;
            return -1;
        }
        int behind = step(bytes, start, to, last, breaksBefore);
        openArrays = behind >= 0 ? arrays : openArrays;
        return behind;
    }

    private int step(byte[] bytes, int start, int to, boolean last, int breaksBefore) {
        int depth = 0;
        int breaks = 0;
        boolean quoted = false;
        for (int i = start; i < to; i++) {
            byte value = bytes[i];
            if (value == lineEnd) {
                breaks++;
            }
            if (quoted) {
                if (value == '\\') {
                    i++;
                } else if (value == '"') {
                    quoted = false;
                }
            } else if (value == '"') {
                quoted = true;
            } else if (value == '{' || value == '[') {
                depth++;
            } else if ((value == '}' || value == ']') && --depth <= 0) {
                return found(start, i + 1, breaksBefore, breaks, i + 1);
            } else if (depth == 0 && value == lineEnd) {
                return found(start, i, breaksBefore, breaks, i + 1); // no object at all
            }
        }
        return last || to - start > Limits.MAX_EVENT_BYTES ? broken(bytes, start, to, breaksBefore) : -1;
    }

    @Override
    public @Nullable String unfinished() {
        return openArrays > 0 ? "not JSON: the file ends before its array does" : null;
    }

    /** Ends an object that has no end: before the next line that begins with a brace. */
    private int broken(byte[] bytes, int start, int to, int breaksBefore) {
        int breaks = 0;
        for (int i = start; i < to; i++) {
            if (bytes[i] == lineEnd) {
                breaks++;
                int next = i + 1;
                while (next < to && (bytes[next] == ' ' || bytes[next] == '\t')) {
                    next++;
                }
                if (next < to && bytes[next] == '{') {
                    return found(start, i, breaksBefore, breaks, i + 1);
                }
            }
        }
        return found(start, to, breaksBefore, breaks, to);
    }

    private static boolean isBetween(byte value) {
        return value == ' '
                || value == '\n'
                || value == '\r'
                || value == '\t'
                || value == ','
                || value == '['
                || value == ']';
    }
}
