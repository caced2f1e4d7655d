package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.PhysicalType;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.DecimalType;

/** DECIMAL, from a whole number in {@code bytes} or {@code fixed}, the highest byte first, that has the scale of its schema. */
final class DecimalField extends AvroField {
    private final WrongValue wrong;
    private final int precision;
    private final int scale;
    private final int writtenScale;
    private final int length;

    /** What no unscaled value of the column reaches; 0 if it is not kept as a long, or the scale is another one. */
    private final long tooLarge;

    /** @param length of a {@code fixed}, or {@link BinaryField#WITH_LENGTH} */
    DecimalField(DecimalType type, int writtenScale, int length) {
        this.wrong = new WrongValue(type);
        this.precision = type.getPrecision();
        this.scale = type.getScale();
        this.writtenScale = writtenScale;
        this.length = length;
        boolean isLong = precision <= PhysicalType.MAX_LONG_DECIMAL_PRECISION && scale == writtenScale;
        this.tooLarge = isLong ? BigInteger.TEN.pow(precision).longValueExact() : 0;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        int from = BinaryField.step(in, length);
        int to = in.position();
        if (tooLarge > 0 && to > from && to - from <= Long.BYTES) {
            byte[] bytes = in.bytes();
            long unscaled = bytes[from];
            for (int i = from + 1; i < to; i++) {
                unscaled = unscaled << Byte.SIZE | (bytes[i] & 0xFF);
            }
            if (unscaled > -tooLarge && unscaled < tooLarge) {
                ((LongColumnBuilder) column).append(unscaled);
                return;
            }
        }
        column.appendInternal(value(in, from));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return value(in, BinaryField.step(in, length));
    }

    private DecimalData value(BinaryCursor in, int from) throws DecodeException {
        if (from == in.position()) {
            throw in.fail("a decimal without a byte");
        }
        BigDecimal written = new BigDecimal(new BigInteger(in.bytes(), from, in.position() - from), writtenScale);
        try {
            return NumberText.decimal(written, precision, scale);
        } catch (ArithmeticException e) {
            throw wrong.of(written.toPlainString());
        }
    }
}
