package io.millrace.connect.format.json;

import io.millrace.connect.format.CutDigits;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.TemporalText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** DATE, TIME, TIMESTAMP and TIMESTAMP_LTZ (with an offset behind), from text in either standard. */
final class TemporalField extends JsonField {
    /** Of {@code +02:00}. */
    private static final int OFFSET_LENGTH = 6;

    private static final int TIME_DIGITS = 3;

    private final LogicalTypeRoot root;
    private final boolean dropsOffset;
    private final boolean isExact;

    /** A timestamp with more fractional digits is an error. */
    private final int maxDigits;

    private final @Nullable EpochUnit epochUnit;
    private final WrongValue wrong;
    private final CutDigits cutDigits;
    private final TemporalText text = new TemporalText();

    TemporalField(LogicalType type, JsonOptions options) {
        super(options);
        root = type.getTypeRoot();
        epochUnit = options.epochUnit();
        isExact = options.isExact();
        maxDigits = options.isInferred() && type.is(LogicalTypeFamily.TIMESTAMP)
                ? LogicalTypeChecks.getPrecision(type)
                : TimestampType.MAX_PRECISION;
        dropsOffset = options.dropsOffsets() && root == LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE;
        wrong = WrongValue.ofJson(type);
        cutDigits = new CutDigits(type);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        int value = parse(cursor);
        if (column instanceof LongColumnBuilder longs) {
            longs.append(cutDigits.millisOf(text));
        } else if (column instanceof IntColumnBuilder ints) {
            ints.append(value);
        } else {
            column.appendInternal(text.timestamp());
        }
    }

    @Override
    int appendPlain(long word, byte[] in, int from, int limit, ColumnBuilder column) {
        boolean isInstant = root == LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
        int quote = from + 1 + TemporalText.MILLIS_LENGTH + (isInstant ? 1 : 0);
        if ((byte) word == '"'
                && quote < limit
                && in[quote] == '"'
                && (!isInstant || in[quote - 1] == 'Z')
                && column instanceof LongColumnBuilder longs
                && text.readInSameMinute(in, from + 1)) {
            longs.append(cutDigits.millisOf(text));
            return quote + 1;
        }
        return PlainValues.NOT_PLAIN;
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        int value = parse(cursor);
        if (root == LogicalTypeRoot.DATE || root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE) {
            return value;
        }
        return text.timestamp();
    }

    /** Returns the value of a date or a time; that of a timestamp is in {@link #text}. */
    private int parse(JsonCursor cursor) throws DecodeException {
        scalar(cursor, wrong);
        byte[] in = cursor.bytes;
        int from = cursor.tokenStart;
        int to = cursor.tokenEnd;
        if (cursor.tokenEscaped) {
            in = cursor.text().getBytes(StandardCharsets.UTF_8);
            from = 0;
            to = in.length;
        }
        if (isExact
                && root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE
                && NumberText.hasDigitsBeyond(in, from, to, TIME_DIGITS)) {
            throw wrong.of(cursor.text());
        }
        try {
            return switch (root) {
                case DATE -> text.date(in, from, to);
                case TIME_WITHOUT_TIME_ZONE -> text.time(in, from, to);
                default -> {
                    if (epochUnit == null || !epochUnit.read(cursor.text(), text)) {
                        int end = dropsOffset ? startOfOffset(in, from, to) : to;
                        text.readTimestamp(in, from, end, root == LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
                    }
                    if (text.exceeds(maxDigits)) {
                        throw wrong.of(cursor.text());
                    }
                    yield 0;
                }
            };
        } catch (DateTimeException | ArithmeticException e) {
            throw wrong.of(cursor.text());
        }
    }

    /** Where {@code Z} or {@code +02:00} begins; the end if the text has neither. */
    private static int startOfOffset(byte[] in, int from, int to) {
        if (to > from && in[to - 1] == 'Z') {
            return to - 1;
        }
        int sign = to - OFFSET_LENGTH;
        return sign > from && (in[sign] == '+' || in[sign] == '-') && in[to - 3] == ':' ? sign : to;
    }
}
