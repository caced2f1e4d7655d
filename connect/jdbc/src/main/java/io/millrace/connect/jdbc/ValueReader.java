package io.millrace.connect.jdbc;

import io.millrace.data.ErrorCode;
import io.millrace.data.InfiniteTime;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Date;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.utils.DateTimeUtils;
import org.jspecify.annotations.Nullable;

/** Reads the values of one column, as Flink's internal data structures of the type that the SQL script declares. */
@FunctionalInterface
interface ValueReader {
    /** The value in the row where the result stands; null for NULL. */
    @Nullable
    Object read(ResultSet rows, int column) throws SQLException;

    /**
     * @param type the declared type
     * @param stored what the column is in the database
     */
    static ValueReader of(LogicalType type, StoredTable.Column stored) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> (rows, i) -> orNull(rows, rows.getBoolean(i));
            case TINYINT ->
                (rows, i) -> orNull(rows, (byte) within(rows.getInt(i), Byte.MIN_VALUE, Byte.MAX_VALUE, type));
            case SMALLINT ->
                (rows, i) -> orNull(rows, (short) within(rows.getInt(i), Short.MIN_VALUE, Short.MAX_VALUE, type));
            case INTEGER -> (rows, i) -> orNull(rows, rows.getInt(i));
            case BIGINT -> (rows, i) -> orNull(rows, rows.getLong(i));
            case FLOAT -> (rows, i) -> orNull(rows, rows.getFloat(i));
            case DOUBLE -> (rows, i) -> orNull(rows, rows.getDouble(i));
            case DECIMAL -> (rows, i) -> decimal(rows.getBigDecimal(i), (DecimalType) type);
            case CHAR, VARCHAR -> (rows, i) -> StringData.fromString(rows.getString(i));
            case BINARY, VARBINARY -> ResultSet::getBytes;
            case DATE -> (rows, i) -> element(rows.getObject(i, LocalDate.class), type);
            case TIME_WITHOUT_TIME_ZONE -> (rows, i) -> element(rows.getObject(i, LocalTime.class), type);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                "timestamptz".equals(stored.typeName())
                        ? (rows, i) -> element(rows.getObject(i, OffsetDateTime.class), type)
                        : (rows, i) -> element(rows.getObject(i, LocalDateTime.class), type);
            case ARRAY -> ofArray(((ArrayType) type).getElementType(), stored);
            default -> throw new NotNativeException("column " + stored.name() + " of type " + type);
        };
    }

    /** The driver's arrays of dates and times hold {@code java.sql} values, which lose milliseconds, old dates and the hours that DST skips. */
    private static ValueReader ofArray(LogicalType element, StoredTable.Column stored) {
        if (!element.is(LogicalTypeFamily.DATETIME) || !stored.typeName().matches("_(date|time|timestamp(tz)?)")) {
            return (rows, i) -> array(fromOne(rows, i), element);
        }
        ValueReader reader = of(
                element,
                new StoredTable.Column(
                        stored.name(), stored.typeName().substring(1), Types.OTHER, stored.scale(), true));
        return (rows, i) -> {
            Array value = fromOne(rows, i);
            if (value == null) {
                return null;
            }
            List<@Nullable Object> values = new ArrayList<>();
            try (ResultSet elements = value.getResultSet()) {
                while (elements.next()) {
                    values.add(reader.read(elements, 2)); // the first column is the index
                }
            }
            return new GenericArrayData(values.toArray());
        };
    }

    /** PostgreSQL prints the bounds of an array before its elements if a subscript does not start at 1. */
    private static @Nullable Array fromOne(ResultSet rows, int column) throws SQLException {
        String text = rows.getString(column);
        if (text != null && text.startsWith("[")) {
            throw new MillraceException(ErrorCode.DATA, "an array does not start at 1: " + text);
        }
        return rows.getArray(column);
    }

    private static @Nullable Object orNull(ResultSet rows, Object value) throws SQLException {
        return rows.wasNull() ? null : value;
    }

    private static int within(int value, int least, int most, LogicalType type) {
        if (value < least || value > most) {
            throw unfit(value, type);
        }
        return value;
    }

    private static @Nullable DecimalData decimal(@Nullable BigDecimal value, DecimalType type) {
        if (value == null) {
            return null;
        }
        DecimalData decimal = DecimalData.fromBigDecimal(value, type.getPrecision(), type.getScale());
        if (decimal == null || decimal.toBigDecimal().compareTo(value) != 0) {
            throw unfit(value, type);
        }
        return decimal;
    }

    private static MillraceException unfit(Object value, LogicalType type) {
        return new MillraceException(ErrorCode.DATA, "a value is not a valid " + type.copy(true) + ": " + value);
    }

    private static @Nullable GenericArrayData array(@Nullable Array value, LogicalType type) throws SQLException {
        if (value == null) {
            return null;
        }
        Object[] elements = (Object[]) value.getArray();
        Object[] converted = new Object[elements.length];
        for (int i = 0; i < elements.length; i++) {
            converted[i] = element(elements[i], type);
        }
        return new GenericArrayData(converted);
    }

    /** Of what drivers give where nobody has said in which form, as in arrays. */
    private static @Nullable Object element(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return null;
        }
        InfiniteTime infinite = type.is(LogicalTypeFamily.DATETIME) ? ValueWriter.INFINITE.get(value) : null;
        if (infinite != null) {
            return type.is(LogicalTypeFamily.TIMESTAMP)
                    ? TimestampData.fromLocalDateTime(infinite.timestamp())
                    : (Object) infinite.days();
        }
        return switch (type.getTypeRoot()) {
            case TINYINT -> (byte) within(((Number) value).intValue(), Byte.MIN_VALUE, Byte.MAX_VALUE, type);
            case SMALLINT -> (short) within(((Number) value).intValue(), Short.MIN_VALUE, Short.MAX_VALUE, type);
            case INTEGER -> Math.toIntExact(((Number) value).longValue());
            case BIGINT -> ((Number) value).longValue();
            case FLOAT -> ((Number) value).floatValue();
            case DOUBLE -> ((Number) value).doubleValue();
            case DECIMAL -> decimal(new BigDecimal(value.toString()), (DecimalType) type);
            case CHAR, VARCHAR -> StringData.fromString(value.toString());
            case DATE -> Math.toIntExact(date(value).toEpochDay());
            case TIME_WITHOUT_TIME_ZONE -> (int) (time(value).toNanoOfDay() / 1_000_000);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp(local(value), type);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp(universal(value), type);
            case ARRAY -> {
                Object[] elements = (Object[]) value;
                Object[] converted = new Object[elements.length];
                for (int i = 0; i < elements.length; i++) {
                    converted[i] = element(elements[i], ((ArrayType) type).getElementType());
                }
                yield new GenericArrayData(converted);
            }
            default -> value;
        };
    }

    private static LocalDate date(Object value) {
        return value instanceof Date date ? date.toLocalDate() : (LocalDate) value;
    }

    private static LocalTime time(Object value) {
        return value instanceof Time time ? time.toLocalTime() : (LocalTime) value;
    }

    /** What a clock here shows at a moment. */
    private static LocalDateTime local(Object value) {
        if (value instanceof OffsetDateTime moment) {
            return moment.atZoneSameInstant(ZoneId.systemDefault()).toLocalDateTime();
        }
        return value instanceof Timestamp timestamp ? timestamp.toLocalDateTime() : (LocalDateTime) value;
    }

    /** The moment at which a clock here shows a time. */
    private static LocalDateTime universal(Object value) {
        OffsetDateTime moment = value instanceof OffsetDateTime known
                ? known
                : local(value).atZone(ZoneId.systemDefault()).toOffsetDateTime();
        return moment.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
    }

    /** Without the digits that the type does not have. */
    private static TimestampData timestamp(LocalDateTime value, LogicalType type) {
        return DateTimeUtils.truncate(TimestampData.fromLocalDateTime(value), LogicalTypeChecks.getPrecision(type));
    }
}
