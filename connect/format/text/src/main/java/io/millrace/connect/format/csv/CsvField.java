package io.millrace.connect.format.csv;

import com.fasterxml.jackson.core.Base64Variants;
import io.millrace.connect.format.CutDigits;
import io.millrace.connect.format.DateOrder;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.TemporalText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.BooleanColumnBuilder;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumnBuilder;
import io.millrace.data.FloatColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * Appends the text of a field to a column of its type. Everything but text may stand between spaces. What is no value of the
 * type is refused, also where Flink's {@code CsvToRowDataConverters} take it for false or null.
 */
final class CsvField {
    private static final int SAFE_DIGITS = 18;

    private final LogicalType type;
    private final LogicalTypeRoot root;
    private final NumberMarks numbers;
    private final DateOrder dates;
    private final TemporalText temporal = new TemporalText();
    private final WrongValue wrong;
    private final CutDigits cutDigits;
    private final boolean isExact;

    CsvField(LogicalType type, CsvOptions options) {
        this.type = type;
        this.numbers = options.numbers();
        this.dates = options.dates();
        this.wrong = WrongValue.ofCsv(type);
        this.cutDigits = new CutDigits(type);
        this.isExact = options.isInferred();
        this.root = type.getTypeRoot();
        switch (root) {
            case ARRAY, ROW, MAP, MULTISET, RAW, STRUCTURED_TYPE, DISTINCT_TYPE, VARIANT ->
                throw new NotNativeException(
                        "type " + type + " in format 'csv'",
                        "Use the format 'json', or declare the column as text and convert it in SQL.");
            case TIME_WITHOUT_TIME_ZONE -> {
                if (((TimeType) type).getPrecision() > 3) {
                    throw new NotNativeException("type " + type + " in format 'csv'", "Declare it as TIME(3).");
                }
            }
            default -> {}
        }
    }

    /** Whether an empty text is a value. */
    boolean mayBeEmpty() {
        return switch (root) {
            case CHAR, VARCHAR, BINARY, VARBINARY -> true;
            default -> false;
        };
    }

    /** Why {@link #append} has failed. */
    DecodeException wrong(String text) {
        return wrong.of(text);
    }

    /**
     * Appends the value of a text.
     *
     * @throws RuntimeException of some kind if the text is not a value of the type
     */
    void append(byte[] in, int from, int to, ColumnBuilder column) {
        if (!numbers.isPlain() && type.is(LogicalTypeFamily.NUMERIC)) {
            byte[] plain = numbers.plain(text(in, from, to)).getBytes(StandardCharsets.UTF_8);
            appendPlain(plain, 0, plain.length, column);
        } else {
            appendPlain(in, from, to, column);
        }
    }

    private void appendPlain(byte[] in, int from, int to, ColumnBuilder column) {
        switch (root) {
            case CHAR, VARCHAR -> ((BytesColumnBuilder) column).append(in, from, to);
            case TINYINT -> ((IntColumnBuilder) column).append(small(in, from, to, Byte.MAX_VALUE));
            case SMALLINT -> ((IntColumnBuilder) column).append(small(in, from, to, Short.MAX_VALUE));
            case INTEGER, INTERVAL_YEAR_MONTH ->
                ((IntColumnBuilder) column).append(Math.toIntExact(integer(in, from, to)));
            case BIGINT, INTERVAL_DAY_TIME -> ((LongColumnBuilder) column).append(integer(in, from, to));
            case BOOLEAN -> ((BooleanColumnBuilder) column).append(NumberText.truth(trimmed(in, from, to)));
            case FLOAT -> ((FloatColumnBuilder) column).append(NumberText.parseFloat(trimmed(in, from, to)));
            case DOUBLE -> {
                double value = NumberText.exactDouble(in, from, to);
                ((DoubleColumnBuilder) column)
                        .append(Double.isNaN(value) ? NumberText.parseDouble(trimmed(in, from, to)) : value);
            }
            case DECIMAL -> appendDecimal(in, from, to, column);
            case DATE, TIME_WITHOUT_TIME_ZONE, TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                appendTemporal(in, from, to, column);
            case BINARY, VARBINARY ->
                column.appendInternal(Base64Variants.MIME_NO_LINEFEEDS.decode(text(in, from, to)));
            default -> column.appendNull();
        }
    }

    private static int small(byte[] in, int from, int to, int largest) {
        long value = integer(in, from, to);
        if (value > largest || value < -largest - 1) {
            throw new ArithmeticException("out of range");
        }
        return (int) value;
    }

    private static long integer(byte[] in, int from, int to) {
        boolean negative = from < to && in[from] == '-';
        int first = negative ? from + 1 : from;
        long magnitude = 0;
        for (int i = first; i < to; i++) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9) {
                return NumberText.whole(trimmed(in, from, to));
            }
            magnitude = magnitude * 10 + digit;
        }
        if (to == first || to - first > SAFE_DIGITS) {
            return NumberText.whole(trimmed(in, from, to));
        }
        return negative ? -magnitude : magnitude;
    }

    private void appendDecimal(byte[] in, int from, int to, ColumnBuilder column) {
        DecimalType decimal = (DecimalType) type;
        if (column instanceof LongColumnBuilder longs
                && !(isExact && NumberText.hasDigitsBeyond(in, from, to, decimal.getScale()))
                && decimal.getPrecision() <= PhysicalType.MAX_LONG_DECIMAL_PRECISION) {
            long unscaled = NumberText.unscaledDecimal(in, from, to, decimal.getPrecision(), decimal.getScale());
            if (unscaled == NumberText.OVERFLOW) {
                throw new ArithmeticException("too many digits");
            } else if (unscaled != NumberText.NOT_PLAIN) {
                longs.append(unscaled);
                return;
            }
        }
        BigDecimal value = new BigDecimal(trimmed(in, from, to));
        if (isExact && value.stripTrailingZeros().scale() > decimal.getScale()) {
            throw new ArithmeticException("too many digits");
        }
        column.appendInternal(NumberText.decimal(value, decimal.getPrecision(), decimal.getScale()));
    }

    private void appendTemporal(byte[] in, int from, int to, ColumnBuilder column) {
        int first = from;
        int last = to;
        while (first < last && in[first] == ' ') {
            first++;
        }
        while (last > first && in[last - 1] == ' ') {
            last--;
        }
        String written = isIso(in, first, last) ? null : iso(text(in, first, last));
        if (written == null) {
            appendIso(in, first, last, column);
        } else {
            byte[] iso = written.getBytes(StandardCharsets.UTF_8);
            appendIso(iso, 0, iso.length, column);
        }
    }

    /** Whether a text begins like {@code 2024-12-31} or {@code 12:30}. */
    private static boolean isIso(byte[] in, int from, int to) {
        return to - from > 4 && (in[from + 4] == '-' ? Character.isDigit(in[from + 2]) : in[from + 2] == ':');
    }

    private @Nullable String iso(String text) {
        return root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE ? DateOrder.isoTime(text) : dates.iso(text);
    }

    private void appendIso(byte[] in, int first, int last, ColumnBuilder column) {
        if (root == LogicalTypeRoot.DATE) {
            ((IntColumnBuilder) column).append(temporal.date(in, first, last));
            return;
        } else if (root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE) {
            ((IntColumnBuilder) column).append(time(in, first, last));
            return;
        }
        temporal.readTimestamp(in, first, last, root == LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        if (isExact && temporal.exceeds(LogicalTypeChecks.getPrecision(type))) {
            throw new ArithmeticException("too many digits");
        } else if (column instanceof LongColumnBuilder longs) {
            longs.append(cutDigits.millisOf(temporal));
        } else {
            column.appendInternal(temporal.timestamp());
        }
    }

    private int time(byte[] in, int from, int to) {
        int millis = temporal.time(in, from, to);
        int unit = switch (LogicalTypeChecks.getPrecision(type)) {
            case 0 -> 1000;
            case 1 -> 100;
            case 2 -> 10;
            default -> 1;
        };
        return millis / unit * unit;
    }

    private static String text(byte[] in, int from, int to) {
        return new String(in, from, to - from, StandardCharsets.UTF_8);
    }

    private static String trimmed(byte[] in, int from, int to) {
        return text(in, from, to).trim();
    }
}
