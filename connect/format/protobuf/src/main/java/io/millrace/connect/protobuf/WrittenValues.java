package io.millrace.connect.protobuf;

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

    private static Object timestamp(TimestampData value) {
        long millis = value.getMillisecond();
        return GenericRowData.of(Math.floorDiv(millis, 1_000L), (int)
                (Math.floorMod(millis, 1_000L) * NANOS_PER_MILLI + value.getNanoOfMillisecond()));
    }
}
