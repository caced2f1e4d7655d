package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.function.UnaryOperator;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;

/** What is written for types that Protobuf has no field for: the other direction of {@link ColumnFit}. */
final class WrittenValues {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private WrittenValues() {}

    static UnaryOperator<Object> of(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case DECIMAL ->
                value -> StringData.fromString(
                        ((DecimalData) value).toBigDecimal().toPlainString());
            case DATE ->
                value -> StringData.fromString(LocalDate.ofEpochDay((int) value).toString());
            case TIME_WITHOUT_TIME_ZONE ->
                value -> StringData.fromString(
                        LocalTime.ofNanoOfDay((int) value * NANOS_PER_MILLI).format(DateTimeFormatter.ISO_LOCAL_TIME));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                value -> timestamp((TimestampData) value);
            default -> UnaryOperator.identity();
        };
    }

    /** Converts an integer or a DECIMAL without a fraction to the bits of an unsigned field, and rejects values outside its range. */
    static UnaryOperator<Object> unsigned(FieldDescriptor field) {
        int bits = field.getJavaType() == FieldDescriptor.JavaType.INT ? Integer.SIZE : Long.SIZE;
        return value -> {
            BigInteger number = value instanceof DecimalData decimal
                    ? decimal.toBigDecimal().toBigInteger()
                    : BigInteger.valueOf(((Number) value).longValue());
            if (number.signum() < 0 || number.bitLength() > bits) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "'" + field.getName() + "' is an unsigned " + bits + "-bit field and cannot hold " + number);
            }
            return number.longValue();
        };
    }

    private static Object timestamp(TimestampData value) {
        long millis = value.getMillisecond();
        return GenericRowData.of(Math.floorDiv(millis, 1_000L), (int)
                (Math.floorMod(millis, 1_000L) * NANOS_PER_MILLI + value.getNanoOfMillisecond()));
    }
}
