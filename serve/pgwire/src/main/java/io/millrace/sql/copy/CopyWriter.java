package io.millrace.sql.copy;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.TextValues;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the rows of a {@code COPY TO}, each as the data of one message. */
public final class CopyWriter {

    private final CopyOptions options;
    private final List<ResultColumn> columns;
    private final ZoneId zone;
    private final boolean[] isQuoted;
    private boolean hasBegun;

    public CopyWriter(CopyOptions options, List<ResultColumn> columns, ZoneId zone) {
        this.options = options;
        this.columns = columns;
        this.zone = zone;
        this.isQuoted = options.isForced(CopyOptions.FORCE_QUOTE, columns);
    }

    /** The line of names; null if none is wanted. */
    public byte @Nullable [] header() {
        return options.header() == CopyOptions.Header.NONE
                ? null
                : line(i -> cell(columns.get(i).name(), false));
    }

    public byte[] row(@Nullable Object[] row) {
        if (options.format() != CopyOptions.Format.BINARY) {
            return line(i -> {
                Object value = row[i];
                return value == null
                        ? options.nullText()
                        : cell(TextValues.write(value, columns.get(i).type(), zone), isQuoted[i]);
            });
        }
        ByteArrayOutputStream out = binary(row.length);
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            byte[] bytes = value == null
                    ? new byte[0]
                    : BinaryValues.write(value, columns.get(i).type());
            out.writeBytes(ByteBuffer.allocate(4)
                    .putInt(value == null ? -1 : bytes.length)
                    .array());
            out.writeBytes(bytes);
        }
        return out.toByteArray();
    }

    /** What follows the last row; null for nothing. */
    public byte @Nullable [] trailer() {
        return options.format() == CopyOptions.Format.BINARY ? binary(-1).toByteArray() : null;
    }

    /** Clients expect the signature in one message with the first row, as PostgreSQL sends it. */
    private ByteArrayOutputStream binary(int fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (!hasBegun) {
            hasBegun = true;
            out.writeBytes(CopyOptions.SIGNATURE.getBytes(StandardCharsets.ISO_8859_1));
            out.writeBytes(new byte[8]); // no flags and no extension
        }
        out.write(fields >> 8);
        out.write(fields);
        return out;
    }

    private byte[] line(IntFunction<String> cells) {
        String line = IntStream.range(0, columns.size())
                .mapToObj(cells)
                .collect(Collectors.joining(String.valueOf(options.delimiter()), "", "\n"));
        Charset encoding = options.encoding();
        if (!encoding.equals(StandardCharsets.UTF_8) && !encoding.newEncoder().canEncode(line)) {
            throw new SqlFailure(SqlState.DATA, "a row has a character that the encoding " + encoding + " lacks");
        }
        return line.getBytes(encoding);
    }

    private String cell(String text, boolean isForced) {
        String delimiter = String.valueOf(options.delimiter());
        if (options.format() == CopyOptions.Format.TEXT) {
            return text.replace("\\", "\\\\")
                    .replace("\n", "\\n")
                    .replace("\r", "\\r")
                    .replace("\t", "\\t")
                    .replace(delimiter, "\\" + delimiter);
        }
        String quote = String.valueOf(options.quote());
        String escape = String.valueOf(options.escape());
        boolean needsQuotes = isForced
                || text.equals(options.nullText())
                || text.equals("\\.")
                || Stream.of(delimiter, quote, "\n", "\r").anyMatch(text::contains);
        if (!needsQuotes) {
            return text;
        }
        return quote
                + (escape.equals(quote) ? text : text.replace(escape, escape + escape)).replace(quote, escape + quote)
                + quote;
    }
}
