package io.millrace.sql.copy;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decodes the data of a {@code COPY FROM}. */
public final class CopyReader {

    private static final int MAX_FIELD_BYTES = 16 << 20;
    private static final int MAX_SHOWN_LENGTH = 200;

    private final CopyOptions options;
    private final String table;
    private final List<ResultColumn> columns;
    private final ZoneId zone;
    private final boolean[] isForcedNull;
    private final boolean[] isForcedNotNull;

    /** Where it is, for errors. */
    private LongSupplier line = () -> 0;

    private @Nullable String column;

    public CopyReader(CopyOptions options, String table, List<ResultColumn> columns, ZoneId zone) {
        this.options = options;
        this.table = table;
        this.columns = columns;
        this.zone = zone;
        this.isForcedNull = options.isForced(CopyOptions.FORCE_NULL, columns);
        this.isForcedNotNull = options.isForced(CopyOptions.FORCE_NOT_NULL, columns);
    }

    /** Reads to the end of the data. A failure, also one of the consumer, gets the line in its message. */
    public void read(InputStream data, Consumer<@Nullable Object[]> rows) throws IOException {
        try {
            if (options.format() == CopyOptions.Format.BINARY) {
                readBinary(new DataInputStream(data), rows);
            } else {
                readLines(new Lines(data, options), rows);
            }
            data.transferTo(OutputStream.nullOutputStream());
        } catch (SqlFailure e) {
            String message = String.valueOf(e.getMessage());
            throw new SqlFailure(
                    e.state(),
                    (message.length() > MAX_SHOWN_LENGTH ? message.substring(0, MAX_SHOWN_LENGTH) + "..." : message)
                            + " (COPY " + table + ", line " + line.getAsLong()
                            + (column == null ? "" : ", column " + column) + ")",
                    e.hint());
        }
    }

    private void readLines(Lines lines, Consumer<@Nullable Object[]> rows) throws IOException {
        line = lines::line;
        if (options.header() != CopyOptions.Header.NONE) {
            List<Lines.Field> header = lines.next();
            if (header == null) {
                return;
            } else if (options.header() == CopyOptions.Header.MATCH) {
                match(header);
            }
        }
        for (List<Lines.Field> fields = lines.next(); fields != null; fields = lines.next()) {
            requireWidth(fields);
            @Nullable Object[] row = new Object[fields.size()];
            for (int i = 0; i < row.length; i++) {
                Lines.Field field = fields.get(i);
                boolean isNull = field.isNullText()
                        ? !isForcedNotNull[i]
                        : isForcedNull[i] && field.text().equals(options.nullText());
                column = columns.get(i).name();
                row[i] = isNull ? null : value(field.text(), columns.get(i).type());
            }
            column = null;
            rows.accept(row);
        }
    }

    private Object value(String text, SqlType type) {
        try {
            return TextValues.read(text, type, zone);
        } catch (SqlFailure e) {
            String hint;
            if (text.equalsIgnoreCase(column)) {
                hint = "If the first line names the columns, add the option HEADER.";
            } else if (text.isBlank() || text.matches("(?i)null|n/?a|none|\\\\N")) {
                hint = "If that means NULL, add the option NULL " + Token.literal(text)
                        + ", or FORCE_NULL if it is in quotes.";
            } else {
                hint = switch (type.base()) {
                    case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> "Write dates and times as in 2024-05-01 09:30:00.";
                    case NUMERIC, FLOAT4, FLOAT8 ->
                        "Write numbers as in -1234.5, without units or separators of thousands.";
                    default -> e.hint();
                };
            }
            throw new SqlFailure(e.state(), String.valueOf(e.getMessage()), hint);
        }
    }

    private void match(List<Lines.Field> header) {
        requireWidth(header);
        for (int i = 0; i < columns.size(); i++) {
            if (!header.get(i).text().equalsIgnoreCase(columns.get(i).name())) {
                throw new SqlFailure(
                        SqlState.BAD_COPY_DATA,
                        "the header has \"" + header.get(i).text() + "\" where \""
                                + columns.get(i).name() + "\" is expected",
                        "List the columns in the order of the file: COPY " + table + " (…) FROM STDIN.");
            }
        }
    }

    private void requireWidth(List<Lines.Field> fields) {
        if (fields.size() > columns.size()) {
            throw new SqlFailure(
                    SqlState.BAD_COPY_DATA,
                    "extra data after last expected column",
                    "The line has " + fields.size() + " fields for " + columns.size() + " columns.");
        } else if (fields.size() < columns.size()) {
            throw new SqlFailure(
                    SqlState.BAD_COPY_DATA,
                    "missing data for column \"" + columns.get(fields.size()).name() + "\"",
                    fields.size() > 1
                            ? null
                            : fields.get(0).text().isBlank()
                                    ? "Remove the empty line."
                                    : "The line has no delimiter. Check the options FORMAT and DELIMITER.");
        }
    }

    private void readBinary(DataInputStream in, Consumer<@Nullable Object[]> rows) throws IOException {
        AtomicLong count = new AtomicLong();
        line = count::get;
        byte[] signature = CopyOptions.SIGNATURE.getBytes(StandardCharsets.ISO_8859_1);
        if (!Arrays.equals(take(in, signature.length).array(), signature)
                || take(in, 4).getInt() >>> 16 != 0) {
            throw new SqlFailure(SqlState.BAD_COPY_DATA, "COPY file signature not recognized");
        }
        take(in, take(in, 4).getInt());
        for (int first = in.read(); first >= 0; first = in.read()) {
            count.incrementAndGet();
            int fields = (short) (first << 8 | Byte.toUnsignedInt(take(in, 1).get()));
            if (fields == -1) {
                return;
            } else if (fields != columns.size()) {
                throw new SqlFailure(
                        SqlState.BAD_COPY_DATA, "row field count is " + fields + ", expected " + columns.size());
            }
            @Nullable Object[] row = new Object[fields];
            for (int i = 0; i < fields; i++) {
                column = columns.get(i).name();
                int length = take(in, 4).getInt();
                row[i] = length == -1
                        ? null
                        : scaled(
                                BinaryValues.read(
                                        take(in, length), columns.get(i).type()),
                                i);
            }
            column = null;
            rows.accept(row);
        }
    }

    private @Nullable Object scaled(@Nullable Object value, int index) {
        if (value instanceof List<?> elements) {
            return elements.stream().map(element -> scaled(element, index)).toList();
        }
        return value instanceof BigDecimal decimal
                ? decimal.setScale(columns.get(index).type().scale(), RoundingMode.HALF_UP)
                : value;
    }

    private static ByteBuffer take(InputStream in, int length) throws IOException {
        byte[] bytes = length < 0 || length > MAX_FIELD_BYTES ? null : in.readNBytes(length);
        if (bytes == null || bytes.length < length) {
            throw new SqlFailure(
                    SqlState.BAD_COPY_DATA, bytes == null ? "invalid field size" : "the data ends within a row");
        }
        return ByteBuffer.wrap(bytes);
    }
}
