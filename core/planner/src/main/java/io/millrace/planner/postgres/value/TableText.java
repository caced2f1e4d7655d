package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Clause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;

/** Writes types and tables as PostgreSQL's dialect declares them. */
public record TableText(UserTypes types) {
    private static final int USUAL_PRECISION = 6;

    /** A {@code CREATE TABLE} over several lines, without a semicolon. */
    public String create(String name, RowType columns, List<String> key, Map<String, String> options) {
        List<String> elements = new ArrayList<>(map(
                columns.getFields(),
                column -> Clause.quoted(column.getName()) + " " + type(column.getType())
                        + (column.getType().isNullable() ? "" : " NOT NULL")));
        if (!key.isEmpty()) {
            elements.add("PRIMARY KEY (" + String.join(", ", map(key, Clause::quoted)) + ")");
        }
        List<String> settings = map(
                options.entrySet(),
                option -> (option.getKey().matches("\\w+([.-]\\w+)*")
                                ? option.getKey()
                                : FlinkText.literal(option.getKey()))
                        + " = " + FlinkText.literal(option.getValue()));
        return "CREATE TABLE " + Clause.quoted(name) + lines(elements)
                + (options.isEmpty() ? "" : " WITH" + lines(settings));
    }

    private static String lines(List<String> elements) {
        return " (\n  " + String.join(",\n  ", elements) + "\n)";
    }

    /** Without {@code NOT NULL}. A type that only Flink has keeps its name. */
    public String type(LogicalType logical) {
        Type type = Type.of(logical);
        return switch (type.kind()) {
            case TIMESTAMP, TIMESTAMPTZ ->
                type + (type.precision() < USUAL_PRECISION ? "(" + type.precision() + ")" : "");
            case ENUM, OPAQUE -> Clause.path(types.name(type.stored()));
            case TEXT ->
                logical instanceof VarCharType text && text.getLength() < VarCharType.MAX_LENGTH && !type.isCollated()
                        ? "varchar(" + text.getLength() + ")"
                        : "text";
            case ARRAY -> type(logical.getChildren().get(0)) + "[]";
            case STRUCT ->
                "struct("
                        + String.join(
                                ", ",
                                map(
                                        ((RowType) logical).getFields(),
                                        field -> Clause.quoted(field.getName()) + " " + type(field.getType())))
                        + ")";
            case MAP -> "map(" + String.join(", ", map(logical.getChildren(), this::type)) + ")";
            default -> type.withModifiers();
        };
    }
}
