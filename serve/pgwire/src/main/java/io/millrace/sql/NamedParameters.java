package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.NearestName;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@code parameters} of an HTTP request, as the numbered parameters of a prepared statement. Values that the statement does not use
 * are ignored, so that a dashboard can send the same values with all its queries.
 */
final class NamedParameters implements Statements.ParameterNames {
    private static final Map<String, BaseType> TYPES = Map.of(
            "text", BaseType.TEXT,
            "boolean", BaseType.BOOL,
            "bigint", BaseType.INT8,
            "numeric", BaseType.NUMERIC,
            "date", BaseType.DATE,
            "timestamp", BaseType.TIMESTAMP,
            "timestamptz", BaseType.TIMESTAMPTZ);

    private final Map<String, JsonNode> given;
    private final List<Parameter> used = new ArrayList<>();

    /**
     * @param type null if it is inferred from the statement
     * @param text the value in PostgreSQL's text format
     * @param offset of its first use in the statement
     */
    private record Parameter(
            String name, @Nullable BaseType type, @Nullable String text, int offset) {}

    NamedParameters(Map<String, JsonNode> given) {
        this.given = given;
    }

    @Override
    public int number(String name, int offset) {
        for (int i = 0; i < used.size(); i++) {
            if (used.get(i).name().equals(name)) {
                return i + 1;
            }
        }
        used.add(read(name, offset));
        return used.size();
    }

    private Parameter read(String name, int offset) {
        JsonNode entry = given.get(name);
        if (entry == null) {
            String hint = "Declare it under 'variables' or 'time' in a dashboard, or send its value in 'parameters'.";
            throw new SqlFailure(
                    SqlState.UNKNOWN_PARAMETER,
                    "there is no value for the parameter $" + name,
                    NearestName.hint(name, List.copyOf(new TreeSet<>(given.keySet())), hint),
                    offset);
        }
        JsonNode value = entry.isObject() ? entry.path("value") : entry;
        BaseType type = entry.isObject() ? TYPES.get(entry.path("type").asText()) : typeOf(value);
        if (!value.isValueNode() || (entry.isObject() && type == null)) {
            throw new SqlFailure(
                    SqlState.BAD_TEXT,
                    "the value of the parameter $" + name + " is not valid",
                    "Send a string, number, boolean or null, or {\"type\": …, \"value\": …} with one of the types "
                            + String.join(", ", new TreeSet<>(TYPES.keySet())) + ".",
                    offset);
        }
        return new Parameter(name, type, value.isNull() ? null : value.asText(), offset);
    }

    private static @Nullable BaseType typeOf(JsonNode value) {
        if (value.isNumber()) {
            return value.isIntegralNumber() && value.canConvertToLong() ? BaseType.INT8 : BaseType.NUMERIC;
        }
        return value.isBoolean() ? BaseType.BOOL : null;
    }

    /** After the statement has been split into tokens: the type of each parameter, or null where it is to be inferred. */
    List<@Nullable SqlType> declaredTypes() {
        List<@Nullable SqlType> types = new ArrayList<>();
        for (Parameter parameter : used) {
            BaseType type = parameter.type();
            types.add(type == null ? null : type.single());
        }
        return types;
    }

    /** @param types of the prepared statement's parameters */
    List<@Nullable Object> values(List<SqlType> types) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < Math.min(types.size(), used.size()); i++) {
            Parameter parameter = used.get(i);
            String text = parameter.text();
            try {
                values.add(text == null ? null : TextValues.read(text, types.get(i), ZoneOffset.UTC));
            } catch (SqlFailure e) {
                throw new SqlFailure(
                        e.state(),
                        "parameter $" + parameter.name() + ": " + e.getMessage(),
                        Objects.requireNonNullElse(e.hint(), "Change its value, or its type."),
                        parameter.offset());
            }
        }
        return values;
    }
}
