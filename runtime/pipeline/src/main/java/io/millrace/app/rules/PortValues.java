package io.millrace.app.rules;

import io.millrace.plan.postgres.KernelValues;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Converts between the values of the SQL port and Flink's internal data structures. */
final class PortValues {
    private PortValues() {}

    static @Nullable Object toInternal(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case TINYINT -> ((Number) value).byteValue();
            case CHAR, VARCHAR -> StringData.fromString(value.toString());
            case DATE -> Math.toIntExact(((LocalDate) value).toEpochDay());
            case TIME_WITHOUT_TIME_ZONE -> ((LocalTime) value).get(ChronoField.MILLI_OF_DAY);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> TimestampData.fromLocalDateTime((LocalDateTime) value);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TimestampData.fromInstant(((OffsetDateTime) value).toInstant());
            case ARRAY ->
                new GenericArrayData(((List<?>) value)
                        .stream()
                                .map(each -> toInternal(each, type.getChildren().get(0)))
                                .toArray());
            default -> KernelValues.toInternal(value, type);
        };
    }

    static @Nullable Object fromInternal(@Nullable Object value, LogicalType type) {
        return fromKernel(KernelValues.fromInternal(value, type), type);
    }

    private static @Nullable Object fromKernel(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case DATE -> LocalDate.ofEpochDay((Integer) value);
            case TIME_WITHOUT_TIME_ZONE -> LocalTime.MIDNIGHT.plus(Duration.ofMillis((Integer) value));
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                KernelValues.timestamp((Long) value).toLocalDateTime();
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                KernelValues.timestamp((Long) value).toInstant().atOffset(ZoneOffset.UTC);
            case ARRAY ->
                ((List<?>) value)
                        .stream()
                                .map(each -> fromKernel(each, type.getChildren().get(0)))
                                .toList();
            default -> value;
        };
    }
}
