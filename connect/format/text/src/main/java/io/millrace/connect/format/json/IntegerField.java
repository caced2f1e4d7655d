package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Digits;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ByteSearch;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** TINYINT to BIGINT and the intervals; from numbers and from text, also with a fraction of zeros or an exponent. */
final class IntegerField extends JsonField {
    /** So many digits fit a long, whatever they are. */
    private static final int SAFE_DIGITS = 18;

    private final LogicalTypeRoot root;
    private final WrongValue wrong;
    private final boolean isLong;
    private final long smallest;
    private final long largest;

    IntegerField(LogicalType type, JsonOptions options) {
        super(options);
        root = type.getTypeRoot();
        wrong = new WrongValue(type);
        isLong = root == LogicalTypeRoot.BIGINT || root == LogicalTypeRoot.INTERVAL_DAY_TIME;
        largest = isLong
                ? Long.MAX_VALUE
                : root == LogicalTypeRoot.TINYINT
                        ? Byte.MAX_VALUE
                        : root == LogicalTypeRoot.SMALLINT ? Short.MAX_VALUE : Integer.MAX_VALUE;
        smallest = -largest - 1;
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        add(value(cursor), column);
    }

    @Override
    int appendPlain(long word, byte[] in, int from, int limit, ColumnBuilder column) {
        int end = PlainValues.integerEnd(word, in, from, limit);
        if (end == PlainValues.NOT_PLAIN) {
            return end;
        }
        int digits = end - from;
        long value = digits <= Digits.PER_WORD
                ? Digits.value(word, digits)
                : Digits.value(word, digits - Digits.PER_WORD) * 100_000_000L
                        + Digits.value(ByteSearch.word(in, end - Long.BYTES), Digits.PER_WORD);
        if (value > largest) {
            return PlainValues.NOT_PLAIN;
        }
        add(value, column);
        return end;
    }

    private void add(long value, ColumnBuilder column) {
        if (isLong) {
            ((LongColumnBuilder) column).append(value);
        } else {
            ((IntColumnBuilder) column).append((int) value);
        }
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        long value = value(cursor);
        return switch (root) {
            case TINYINT -> (byte) value;
            case SMALLINT -> (short) value;
            case BIGINT, INTERVAL_DAY_TIME -> value;
            default -> (int) value;
        };
    }

    private long value(JsonCursor cursor) throws DecodeException {
        int first = cursor.peek();
        byte[] in = cursor.bytes;
        int limit = cursor.limit;
        int start = cursor.position;
        int i = first == '-' ? start + 1 : start;
        int firstDigit = i;
        long magnitude = 0;
        if (i + Long.BYTES <= in.length) {
            long word = ByteSearch.word(in, i);
            int count = Math.min(Digits.count(word), limit - i);
            if (count > 0) {
                magnitude = Digits.value(word, count);
                i += count;
            }
        }
        while (i < limit) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9) {
                break;
            }
            magnitude = magnitude * 10 + digit;
            i++;
        }
        int digits = i - firstDigit;
        boolean plain = digits > 0
                && digits <= SAFE_DIGITS
                && (digits == 1 || in[firstDigit] != '0')
                && (i == limit || (in[i] != '.' && in[i] != 'e' && in[i] != 'E'));
        if (!plain) {
            return uncommon(cursor);
        }
        long value = first == '-' ? -magnitude : magnitude;
        if (value < smallest || value > largest) {
            throw wrong.of(Long.toString(value));
        }
        cursor.position = i;
        return value;
    }

    private long uncommon(JsonCursor cursor) throws DecodeException {
        scalar(cursor, wrong);
        String text = cursor.text();
        try {
            long whole = NumberText.whole(text.trim());
            if (whole >= smallest && whole <= largest) {
                return whole;
            }
        } catch (ArithmeticException | NumberFormatException e) {
            throw wrong.of(text); // it has a fraction, or is no number
        }
        throw wrong.of(text);
    }
}
