package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.PhysicalType;
import java.math.BigDecimal;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.DecimalType;

/** DECIMAL, from numbers and from text: rounded half up to the scale, unless it has to be exact. */
final class DecimalField extends JsonField {
    private final WrongValue wrong;
    private final int precision;
    private final int scale;
    private final boolean isLong;
    private final boolean isExact;

    DecimalField(DecimalType type, JsonOptions options) {
        super(options);
        wrong = new WrongValue(type);
        precision = type.getPrecision();
        scale = type.getScale();
        isExact = options.isExact();
        isLong = precision <= PhysicalType.MAX_LONG_DECIMAL_PRECISION;
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        token(cursor);
        if (isLong
                && !cursor.tokenEscaped
                && !(isExact && NumberText.hasDigitsBeyond(cursor.bytes, cursor.tokenStart, cursor.tokenEnd, scale))) {
            long unscaled =
                    NumberText.unscaledDecimal(cursor.bytes, cursor.tokenStart, cursor.tokenEnd, precision, scale);
            if (unscaled == NumberText.OVERFLOW) {
                throw wrong.of(cursor.text());
            } else if (unscaled != NumberText.NOT_PLAIN) {
                ((LongColumnBuilder) column).append(unscaled);
                return;
            }
        }
        column.appendInternal(general(cursor));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        token(cursor);
        return general(cursor);
    }

    private void token(JsonCursor cursor) throws DecodeException {
        int first = cursor.peek();
        if (first == 't' || first == 'f') {
            throw otherKind(wrong, cursor);
        }
        scalar(cursor, wrong);
    }

    private DecimalData general(JsonCursor cursor) throws DecodeException {
        try {
            String text = cursor.text().trim();
            if (text.length() > JsonCursor.MAX_NUMBER_LENGTH) {
                throw wrong.of(text);
            }
            BigDecimal value = new BigDecimal(text);
            if (isExact && value.scale() > scale && value.stripTrailingZeros().scale() > scale) {
                throw wrong.of(text);
            }
            return NumberText.decimal(value, precision, scale);
        } catch (NumberFormatException | ArithmeticException e) {
            throw wrong.of(cursor.text());
        }
    }
}
