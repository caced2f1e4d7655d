package io.millrace.plan.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.plan.expression.Expression;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** A JSON object that is being written. Types and expressions can be values. */
final class Members {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Map<String, Object> values = new LinkedHashMap<>();

    static Members ofType(String type) {
        return new Members().put("type", type);
    }

    static Members ofKind(String kind) {
        return new Members().put("kind", kind);
    }

    /** Leaves out a member that is null. */
    Members put(String name, @Nullable Object value) {
        if (value != null) {
            values.put(name, value);
        }
        return this;
    }

    <T> Members put(String name, List<T> elements, Function<T, Object> writer) {
        return put(name, elements.stream().map(writer).toList());
    }

    Members putNull(String name) {
        return put(name, NODES.nullNode());
    }

    static JsonNode json(Object value) {
        if (value instanceof JsonNode ready) {
            return ready;
        } else if (value instanceof Members members) {
            return json(members.values);
        } else if (value instanceof String text) {
            return NODES.textNode(text);
        } else if (value instanceof Boolean truth) {
            return NODES.booleanNode(truth);
        } else if (value instanceof Integer || value instanceof Long) {
            return NODES.numberNode(((Number) value).longValue());
        } else if (value instanceof Enum<?> constant) {
            return NODES.textNode(constant.name());
        } else if (value instanceof Duration) {
            return NODES.textNode(value.toString());
        } else if (value instanceof ObjectIdentifier identifier) {
            return NODES.textNode(identifier.asSerializableString());
        } else if (value instanceof LogicalType type) {
            return json(TypeWriter.write(type));
        } else if (value instanceof Expression expression) {
            return json(ExpressionWriter.write(expression));
        } else if (value instanceof List<?> list) {
            return NODES.arrayNode().addAll(list.stream().map(Members::json).toList());
        } else if (value instanceof Map<?, ?> map) {
            ObjectNode object = NODES.objectNode();
            map.forEach((name, member) -> object.set(name.toString(), json(member)));
            return object;
        }
        throw unwritable(value);
    }

    static IllegalArgumentException unwritable(Object part) {
        return new IllegalArgumentException("A plan cannot be written with " + part);
    }
}
