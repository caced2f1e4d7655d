package io.millrace.connect.format.csv;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.TemporalPrinter;
import io.millrace.connect.format.Utf8;
import io.millrace.data.Batch;
import io.millrace.data.ByteSearch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.MillraceException;
import io.millrace.data.Values;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Encodes a row as a record without line break, with the bytes that Flink's {@code csv} format writes, but a text that would be read as NULL is quoted. */
final class CsvEncoder implements Encoder {
    /** Longer text is put between quotes unseen, as Jackson does. */
    private static final int LONGEST_SEEN_THROUGH = 3 * Long.BYTES;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final String TIMESTAMP_CHARACTERS = "0123456789+-: .Z";

    private final CsvOptions options;
    private final LogicalType[] types;
    private final int[] columns;
    private final TemporalPrinter temporal = new TemporalPrinter(false);
    private final ByteSink scratch = new ByteSink();

    /** Characters below this one may have a meaning, so text with one of them is put between quotes. */
    private final int firstSafe;

    /** Whether timestamps are put between quotes, for their space, and have nothing in them that is written twice. */
    private final boolean quotesTimestamps;

    private final byte[] nullText;
    private final boolean isOneText;

    CsvEncoder(EncoderRequest request, CsvOptions options) {
        this.options = options;
        this.types = request.type().getChildren().toArray(LogicalType[]::new);
        for (LogicalType type : types) {
            new CsvField(type, options); // refuses what has no form
        }
        this.columns = request.columns().stream().mapToInt(Integer::intValue).toArray();
        int largest = Math.max(Math.max(options.delimiter(), options.quote()), Math.max('\r', '\n'));
        this.firstSafe = largest + 1;
        this.nullText = Objects.requireNonNullElse(options.nullLiteral(), "").getBytes(StandardCharsets.UTF_8);
        this.isOneText = types.length == 1 && types[0].isAnyOf(LogicalTypeRoot.VARCHAR, LogicalTypeRoot.CHAR);
        this.quotesTimestamps = options.quote() >= 0
                && ' ' < firstSafe
                && TIMESTAMP_CHARACTERS.indexOf(options.quote()) < 0
                && TIMESTAMP_CHARACTERS.indexOf(options.escape()) < 0;
    }

    @Override
    public void encode(Batch batch, int row, ByteSink into) {
        int start = into.size();
        for (int i = 0; i < columns.length; i++) {
            if (i > 0) {
                into.put(options.delimiter());
            }
            Column column = batch.column(columns[i]);
            if (!column.isNull(row)) {
                write(column, row, types[i], into);
            } else {
                into.put(nullText);
            }
        }
        if (into.size() == start && options.quote() >= 0) {
            // An empty line would be no record at all.
            if (isOneText && batch.column(columns[0]).isNull(row) && !options.emptyStringAsNull()) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "NULL as the only field of a record would be read as an empty text",
                        "Set 'csv.null-literal'.",
                        null);
            }
            into.put((byte) options.quote());
            into.put((byte) options.quote());
        }
    }

    /** Writes the header of a file. */
    void encodeNames(List<String> names, ByteSink into) {
        for (int i = 0; i < names.size(); i++) {
            if (i > 0) {
                into.put(options.delimiter());
            }
            writeText(names.get(i).getBytes(StandardCharsets.UTF_8), into);
        }
    }

    /** What is frequent goes straight from its column to the bytes. */
    private void write(Column column, int row, LogicalType type, ByteSink into) {
        LogicalTypeRoot root = type.getTypeRoot();
        switch (root) {
            case CHAR, VARCHAR -> {
                BytesColumn text = (BytesColumn) column;
                writeText(text.bytes(), text.start(row), text.end(row), into);
            }
            case INTEGER -> into.putDecimal(((IntColumn) column).get(row));
            case BIGINT -> into.putDecimal(((LongColumn) column).get(row));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> {
                if (column instanceof LongColumn millis) {
                    writeTimestamp(millis.get(row), 0, root, into);
                } else {
                    write(Values.get(column, type, row), root, into);
                }
            }
            default -> write(Values.get(column, type, row), root, into);
        }
    }

    private void writeTimestamp(long millis, int nanoOfMillisecond, LogicalTypeRoot root, ByteSink into) {
        boolean utc = root == LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
        if (quotesTimestamps) {
            into.put((byte) options.quote());
            temporal.timestamp(millis, nanoOfMillisecond, utc, into);
            into.put((byte) options.quote());
        } else {
            scratch.clear();
            temporal.timestamp(millis, nanoOfMillisecond, utc, scratch);
            writeText(scratch.bytes(), 0, scratch.size(), into);
        }
    }

    private void write(@Nullable Object value, LogicalTypeRoot root, ByteSink into) {
        if (value == null) {
            return;
        }
        switch (root) {
            case DECIMAL -> into.putAscii(decimal(((DecimalData) value).toBigDecimal()));
            case BINARY, VARBINARY -> writeText(Base64.getEncoder().encode((byte[]) value), into);
            case DATE -> {
                scratch.clear();
                temporal.date((int) value, scratch);
                writeText(scratch.bytes(), 0, scratch.size(), into);
            }
            case TIME_WITHOUT_TIME_ZONE -> {
                LocalTime time = LocalTime.ofNanoOfDay((int) value * NANOS_PER_MILLI);
                writeText(DateTimeFormatter.ISO_LOCAL_TIME.format(time).getBytes(StandardCharsets.US_ASCII), into);
            }
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> {
                TimestampData timestamp = (TimestampData) value;
                writeTimestamp(timestamp.getMillisecond(), timestamp.getNanoOfMillisecond(), root, into);
            }
            default -> into.putAscii(value.toString());
        }
    }

    private String decimal(BigDecimal value) {
        return options.scientificDecimals() ? value.stripTrailingZeros().toString() : value.toPlainString();
    }

    private void writeText(byte[] text, ByteSink into) {
        writeText(text, 0, text.length, into);
    }

    private void writeText(byte[] text, int start, int end, ByteSink into) {
        if (options.quote() >= 0 && needsQuotes(text, start, end)) {
            writeQuoted(text, start, end, into);
        } else {
            into.put(text, start, end);
        }
    }

    private boolean needsQuotes(byte[] text, int start, int end) {
        if (Arrays.equals(text, start, end, nullText, 0, nullText.length)) {
            return true;
        }
        if (Utf8.afterMark(text, start, end) > start) {
            return true; // at the beginning of a record it would be no part of the text
        }
        if (end - start > LONGEST_SEEN_THROUGH && isLong(text, start, end)) {
            return true;
        }
        for (int i = start; i < end; i++) {
            byte value = text[i];
            if (value >= 0 && (value < firstSafe || value == options.escape())) {
                return true;
            }
        }
        return false;
    }

    /** Whether text of more bytes than are seen through has more characters too, as Java counts them. */
    private static boolean isLong(byte[] text, int start, int end) {
        long first = ByteSearch.word(text, start)
                | ByteSearch.word(text, start + Long.BYTES)
                | ByteSearch.word(text, start + 2 * Long.BYTES);
        if ((first & ByteSearch.repeated(0x80)) == 0) {
            return true; // all of them are ASCII
        }
        int characters = 0;
        for (int i = start; i < end && characters <= LONGEST_SEEN_THROUGH; i++) {
            int value = text[i] & 0xFF;
            characters += value >= 0xF0 ? 2 : (value & 0xC0) == 0x80 ? 0 : 1;
        }
        return characters > LONGEST_SEEN_THROUGH;
    }

    /** Writes quotes and escape characters twice. */
    private void writeQuoted(byte[] text, int start, int end, ByteSink into) {
        byte quote = (byte) options.quote();
        byte escape = options.escape() < 0 ? quote : (byte) options.escape();
        into.put(quote);
        int copied = start;
        int special = ByteSearch.indexOfEither(text, start, end, quote, escape);
        while (special < end) {
            into.put(text, copied, special);
            into.put(text[special]);
            copied = special;
            special = ByteSearch.indexOfEither(text, special + 1, end, quote, escape);
        }
        into.put(text, copied, end);
        into.put(quote);
    }
}
