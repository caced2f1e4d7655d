package io.millrace.connect.format.json;

import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.Framing;
import io.millrace.connect.format.LineFraming;
import io.millrace.data.ByteSearch;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * JSON files: one event a line, or one array of them, or objects over several lines. Which it is, the first line tells: lines
 * count if it is an object, or if it is a broken one and the next line begins another.
 */
final class JsonFileFormat implements FileFormat {
    private final Charset charset;
    private final Supplier<Decoder> decoders;

    JsonFileFormat(Charset charset, Supplier<Decoder> decoders) {
        this.charset = charset;
        this.decoders = decoders;
    }

    @Override
    public Charset charset() {
        return charset;
    }

    /** A name with other characters may be written with escapes. */
    @Override
    public boolean mayHaveColumn(String part, String name) {
        return !name.matches("[\\w .-]+")
                || part.toLowerCase(Locale.ROOT).contains('"' + name.toLowerCase(Locale.ROOT) + '"');
    }

    /** How the events of a file are told apart that begins with these bytes. */
    static Framing framing(byte[] bytes, int from, int to) {
        byte lineEnd = LineFraming.lineEnd(bytes, from, to);
        return isByLines(bytes, from, to, lineEnd) ? new LineFraming(lineEnd) : new JsonFraming(lineEnd);
    }

    @Override
    public Reading begin(byte[] bytes, int from, int to, boolean whole) {
        Framing framing = framing(bytes, from, to);
        Decoder decoder = decoders.get();
        Decoder unlessEmpty = (record, start, end, into, rowEnd) -> {
            if (skipSpace(record, start, end) < end) {
                decoder.decode(record, start, end, into, rowEnd);
            }
        };
        return new Reading(framing, unlessEmpty, List.of());
    }

    private static boolean isByLines(byte[] bytes, int from, int to, byte lineEnd) {
        int first = skipSpace(bytes, from, to);
        while (first < to && bytes[first] != '{' && bytes[first] != '[') {
            first = skipSpace(bytes, ByteSearch.indexOf(bytes, first, to, lineEnd), to); // a comment, or no JSON at all
        }
        if (first == to) {
            return true;
        }
        int end = ByteSearch.indexOf(bytes, first, to, lineEnd);
        int behind = new JsonFraming(lineEnd).next(bytes, first, end, false);
        if (behind >= 0) {
            return bytes[first] == '{' && skipSpace(bytes, behind, end) == end;
        }
        int next = end;
        while (next < to && (bytes[next] == '\n' || bytes[next] == '\r')) {
            next++;
        }
        return bytes[first] == '{' && (next == to || bytes[next] == '{');
    }

    private static int skipSpace(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && bytes[i] >= 0 && bytes[i] <= ' ') {
            i++;
        }
        return i;
    }
}
