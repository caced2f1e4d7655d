package io.millrace.sql.duck;

import io.millrace.plan.postgres.Interval;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What DuckDB's driver gives, as the values that {@code BaseType} describes. */
final class DuckValues {
    private DuckValues() {}

    static List<ResultColumn> columns(ResultSetMetaData result) throws SQLException {
        List<ResultColumn> columns = new ArrayList<>();
        for (int i = 1; i <= result.getColumnCount(); i++) {
            String name = result.getColumnLabel(i);
            SqlType type = SqlType.ofDuck(result.getColumnTypeName(i));
            columns.add(new ResultColumn(
                    name, type.isArray() && Catalog.VECTORS.contains(name) ? BaseType.INT2VECTOR.single() : type));
        }
        return columns;
    }

    /**
     * The driver converts instants by way of the JVM's time zone, and is an hour off around a change of its clocks. This selects them, and nested values, from a
     * result in forms that arrive intact; null if there are none.
     */
    static @Nullable String intact(List<ResultColumn> columns) {
        List<String> items = new ArrayList<>();
        for (ResultColumn column : columns) {
            String item = "#" + (items.size() + 1);
            boolean isArray = column.type().isArray();
            items.add(
                    switch (column.type().base()) {
                        case TIMESTAMP, TIMESTAMPTZ ->
                            isArray
                                    ? "CAST(" + item + " AS VARCHAR[])"
                                    : column.type().base() == BaseType.TIMESTAMP
                                            ? item
                                            : "timezone('UTC', " + item + ")";
                        case JSON -> "to_json(" + item + ")";
                        default -> item;
                    });
        }
        return items.stream().allMatch(item -> item.startsWith("#")) ? null : "SELECT " + String.join(", ", items);
    }

    static @Nullable Object[] row(ResultSet result, List<ResultColumn> columns) throws SQLException {
        Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            try {
                row[i] = value(result, i + 1, columns.get(i).type());
            } catch (DateTimeException | ArithmeticException e) {
                throw new SqlFailure(
                        SqlState.OUT_OF_RANGE,
                        "a value of column \"" + columns.get(i).name() + "\" is out of range",
                        "Cast it to text.");
            }
        }
        return row;
    }

    private static @Nullable Object value(ResultSet result, int column, SqlType type) throws SQLException {
        Object value = result.getObject(column);
        if (value == null) {
            return null;
        } else if (type.isArray()) {
            return Stream.of((Object[]) ((Array) value).getArray())
                    .map(element -> element instanceof String text ? ofText(text, type.element()) : element)
                    .toList();
        }
        return switch (type.base()) {
            // A java.sql.Timestamp cannot be a time that the JVM's zone skips.
            case TIMESTAMP -> result.getObject(column, LocalDateTime.class);
            case TIMESTAMPTZ -> result.getObject(column, LocalDateTime.class).atOffset(ZoneOffset.UTC);
            case BYTEA -> result.getBytes(column);
            case INTERVAL -> ofText(value.toString(), type);
            case INT2VECTOR ->
                Stream.of((Object[]) ((Array) value).getArray())
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));
            case TEXT, JSON -> result.getString(column);
            default -> value;
        };
    }

    private static Object ofText(String text, SqlType type) {
        return type.base() == BaseType.INTERVAL
                ? Interval.parse(text).toString()
                : TextValues.read(text, type, ZoneOffset.UTC);
    }
}
