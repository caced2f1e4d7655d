package io.millrace.connect.jdbc;

import io.millrace.data.InfiniteTime;
import io.millrace.data.NotNativeException;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Map;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Gives Flink's internal data structures of one type to a statement. */
final class ValueWriter {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** What stands for an infinite value in PostgreSQL's driver. */
    static final Map<Object, InfiniteTime> INFINITE = Map.of(
            LocalDate.MIN,
            InfiniteTime.NEGATIVE,
            LocalDateTime.MIN,
            InfiniteTime.NEGATIVE,
            OffsetDateTime.MIN,
            InfiniteTime.NEGATIVE,
            LocalDate.MAX,
            InfiniteTime.POSITIVE,
            LocalDateTime.MAX,
            InfiniteTime.POSITIVE,
            OffsetDateTime.MAX,
            InfiniteTime.POSITIVE);

    private final LogicalType type;
    private final StoredTable.Column stored;

    /** @param stored the column that the values are for */
    ValueWriter(LogicalType type, StoredTable.Column stored) {
        this.type = type;
        this.stored = stored;
        int unused = sqlType(); // refuses what it cannot write
    }

    void write(PreparedStatement statement, int parameter, @Nullable Object value) throws SQLException {
        if (value == null) {
            statement.setNull(parameter, sqlType());
        } else if (value instanceof ArrayData array) {
            // The database calls the type of an array by that of its elements.
            String elements = stored.typeName().replaceFirst("^_", "");
            statement.setArray(
                    parameter, statement.getConnection().createArrayOf(elements, array(array, ((ArrayType) type))));
        } else if (value instanceof byte[] bytes) {
            statement.setBytes(parameter, bytes);
        } else if (value instanceof Float real && stored.isMysqlFloat()) {
            // The server checks the range before it rounds, and would refuse the largest FLOAT.
            statement.setDouble(parameter, real);
        } else {
            Object external = external(value, type);
            if (external instanceof String text) {
                statement.setString(parameter, text);
            } else if (external instanceof BigDecimal decimal) {
                statement.setBigDecimal(parameter, decimal);
            } else {
                statement.setObject(parameter, external);
            }
        }
    }

    private static @Nullable Object[] array(ArrayData array, ArrayType type) {
        ArrayData.ElementGetter elements = ArrayData.createElementGetter(type.getElementType());
        @Nullable Object[] converted = new @Nullable Object[array.size()];
        for (int i = 0; i < converted.length; i++) {
            Object element = elements.getElementOrNull(array, i);
            converted[i] = element instanceof ArrayData inner
                    ? array(inner, (ArrayType) type.getElementType())
                    : element == null ? null : inArray(external(element, type.getElementType()));
        }
        return converted;
    }

    /** The driver takes the elements of an array as text. */
    private static Object inArray(Object value) {
        InfiniteTime infinite = INFINITE.get(value);
        return infinite == null ? value : infinite.text();
    }

    private static Object external(Object value, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case TINYINT -> (int) (byte) value;
            case CHAR, VARCHAR -> value.toString();
            // Only in arrays, where the driver takes bytes as text.
            case BINARY, VARBINARY -> "\\x" + HexFormat.of().formatHex((byte[]) value);
            case DECIMAL -> ((DecimalData) value).toBigDecimal();
            case DATE ->
                orExtreme(
                        InfiniteTime.ofDays((int) value),
                        LocalDate.ofEpochDay((int) value),
                        LocalDate.MIN,
                        LocalDate.MAX);
            case TIME_WITHOUT_TIME_ZONE -> LocalTime.ofNanoOfDay((int) value * NANOS_PER_MILLI);
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                orExtreme(
                        InfiniteTime.ofMillis(((TimestampData) value).getMillisecond()),
                        ((TimestampData) value).toLocalDateTime(),
                        LocalDateTime.MIN,
                        LocalDateTime.MAX);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                orExtreme(
                        InfiniteTime.ofMillis(((TimestampData) value).getMillisecond()),
                        ((TimestampData) value).toInstant().atOffset(ZoneOffset.UTC),
                        OffsetDateTime.MIN,
                        OffsetDateTime.MAX);
            default -> value;
        };
    }

    private int sqlType() {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> Types.BOOLEAN;
            case TINYINT, INTEGER -> Types.INTEGER;
            case SMALLINT -> Types.SMALLINT;
            case BIGINT -> Types.BIGINT;
            case FLOAT -> Types.REAL;
            case DOUBLE -> Types.DOUBLE;
            case DECIMAL -> Types.NUMERIC;
            case CHAR, VARCHAR -> Types.VARCHAR;
            case BINARY, VARBINARY -> Types.VARBINARY;
            case DATE -> Types.DATE;
            case TIME_WITHOUT_TIME_ZONE -> Types.TIME;
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> Types.NULL; // the column knows its zone
            case ARRAY -> Types.ARRAY;
            default -> throw new NotNativeException("column " + stored.name() + " of type " + type);
        };
    }

    /** PostgreSQL's driver sends the extremes of Java's types as infinite values. */
    private static <T> T orExtreme(@Nullable InfiniteTime infinite, T finite, T least, T greatest) {
        return infinite == null ? finite : infinite == InfiniteTime.POSITIVE ? greatest : least;
    }
}
