package io.millrace.python;

import io.millrace.plan.postgres.TextType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/**
 * The SQL types that a Python function can have. Timestamps travel as microseconds. A map travels as a list of keys and values, since
 * Arrow's maps have no NULL key.
 */
public final class ArrowTypes {
    static final int MICROSECOND_DIGITS = 6;

    private ArrowTypes() {}

    /**
     * A declared type as a function has it: nullable throughout and, as in PostgreSQL, without a limit on its length.
     *
     * @throws IllegalArgumentException if Python has no such type
     */
    public static LogicalType normalized(LogicalType type) {
        var unused = describe(type);
        return switch (type.getTypeRoot()) {
            case CHAR, VARCHAR -> TextType.of(type).isPresent() ? type.copy(true) : VarCharType.STRING_TYPE;
            case BINARY, VARBINARY -> new VarBinaryType(VarBinaryType.MAX_LENGTH);
            case ARRAY -> new ArrayType(normalized(type.getChildren().get(0)));
            case MAP ->
                new MapType(
                        normalized(type.getChildren().get(0)),
                        normalized(type.getChildren().get(1)));
            case ROW ->
                new RowType(((RowType) type)
                        .getFields().stream()
                                .map(field -> new RowType.RowField(field.getName(), normalized(field.getType())))
                                .toList());
            default -> type.copy(true);
        };
    }

    public static List<LogicalType> parametersOf(PythonFunction function) {
        return function.parameters().stream().map(ArrowTypes::parse).toList();
    }

    public static LogicalType resultOf(PythonFunction function) {
        return parse(function.result());
    }

    private static LogicalType parse(String type) {
        return LogicalTypeParser.parse(type, ArrowTypes.class.getClassLoader());
    }

    /** A key of {@code TYPES} in {@code millrace_values.py}, and its arguments. */
    static List<Object> describe(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> List.of("boolean");
            case TINYINT -> List.of("integer", Byte.SIZE);
            case SMALLINT -> List.of("integer", Short.SIZE);
            case INTEGER -> List.of("integer", Integer.SIZE);
            case BIGINT -> List.of("integer", Long.SIZE);
            case FLOAT -> List.of("real");
            case DOUBLE -> List.of("double");
            case DECIMAL -> List.of("numeric", LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
            case CHAR, VARCHAR ->
                List.of(TextType.of(type).map(ArrowTypes::nameOf).orElse("text"));
            case BINARY, VARBINARY -> List.of("bytes");
            case DATE -> List.of("date");
            case TIME_WITHOUT_TIME_ZONE -> List.of("time");
            case INTERVAL_DAY_TIME -> List.of("duration");
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> {
                if (LogicalTypeChecks.getPrecision(type) > MICROSECOND_DIGITS) {
                    throw new IllegalArgumentException("Python's timestamps have a precision of at most 6");
                }
                yield List.of("timestamp", type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE));
            }
            case ARRAY -> List.of("list", describe(type.getChildren().get(0)));
            case MAP ->
                List.of(
                        "map",
                        describe(type.getChildren().get(0)),
                        describe(type.getChildren().get(1)));
            case ROW -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                ((RowType) type).getFields().forEach(field -> fields.put(field.getName(), describe(field.getType())));
                yield List.of("row", fields);
            }
            default -> throw new IllegalArgumentException("A Python function cannot have the type " + type);
        };
    }

    private static String nameOf(TextType type) {
        return switch (type.family()) {
            case JSON, JSONB -> "json";
            case UUID -> "uuid";
            case ENUM, OPAQUE ->
                throw new IllegalArgumentException(
                        "A Python function cannot have an enum, or a type without operations");
            default -> "text";
        };
    }
}
