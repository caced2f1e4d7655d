package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.TemporalText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.PhysicalType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import org.apache.avro.Schema;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** A scalar that Avro's schema resolution does not promote to the column's type. It is converted through its text, as in JSON. */
final class ConvertedField extends AvroField {
    private final ScalarText text;
    private final LogicalType type;
    private final WrongValue wrong;

    /** Whether the schema says that the text ends in a UTC offset, as Debezium's temporal strings do. */
    private final boolean hasOffset;

    private ConvertedField(ScalarText text, LogicalType type, boolean hasOffset) {
        this.text = text;
        this.type = type;
        this.wrong = new WrongValue(type);
        this.hasOffset = hasOffset;
    }

    /** Null unless both sides are scalars. */
    static @Nullable AvroField of(Schema writer, LogicalType type) {
        ScalarText text = ScalarText.of(writer);
        boolean isScalar = type.is(LogicalTypeRoot.BOOLEAN)
                || type.isAnyOf(
                        LogicalTypeFamily.CHARACTER_STRING, LogicalTypeFamily.NUMERIC, LogicalTypeFamily.DATETIME);
        boolean hasOffset =
                writer.getType() == Schema.Type.STRING && AvroSchemas.temporal(writer) != AvroSchemas.Temporal.NONE;
        return text != null && isScalar ? new ConvertedField(text, type, hasOffset) : null;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        column.appendInternal(read(in));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        String value = text.read(in);
        try {
            return parse(value);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw wrong.of(value);
        }
    }

    private Object parse(String value) {
        return switch (type.getTypeRoot()) {
            case CHAR, VARCHAR -> StringData.fromString(value);
            case BOOLEAN -> NumberText.truth(value);
            case TINYINT -> BigDecimal.valueOf(NumberText.whole(value)).byteValueExact();
            case SMALLINT -> BigDecimal.valueOf(NumberText.whole(value)).shortValueExact();
            case INTEGER -> Math.toIntExact(NumberText.whole(value));
            case BIGINT -> NumberText.whole(value);
            case FLOAT -> NumberText.parseFloat(value);
            case DOUBLE -> NumberText.parseDouble(value);
            case DECIMAL ->
                NumberText.decimal(
                        new BigDecimal(value), ((DecimalType) type).getPrecision(), ((DecimalType) type).getScale());
            default -> temporal(value);
        };
    }

    /** A time or timestamp with an offset is read in UTC, like one that is written as a number. */
    private Object temporal(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        TemporalText parser = new TemporalText();
        if (type.is(LogicalTypeRoot.DATE)) {
            return hasOffset
                    ? Math.toIntExact(
                            LocalDate.parse(value, DateTimeFormatter.ISO_DATE).toEpochDay())
                    : parser.date(bytes, 0, bytes.length);
        } else if (type.is(LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE)) {
            return hasOffset
                    ? OffsetTime.parse(value)
                            .withOffsetSameInstant(ZoneOffset.UTC)
                            .get(ChronoField.MILLI_OF_DAY)
                    : parser.time(bytes, 0, bytes.length);
        }
        parser.readTimestamp(
                bytes, 0, bytes.length, hasOffset || type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE));
        return PhysicalType.of(type) == PhysicalType.LONG
                ? TimestampData.fromEpochMillis(parser.millis())
                : parser.timestamp();
    }
}
