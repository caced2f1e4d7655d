package io.millrace.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** What a schema says, whichever draft it is written in. References are followed by the caller. */
final class Keywords {
    private static final Set<String> ALL_TYPES = Set.of("array", "boolean", "null", "number", "object", "string");
    /** Keywords that say nothing about what is accepted. */
    private static final Set<String> NOTES = Set.of(
            "$anchor",
            "$comment",
            "$defs",
            "$id",
            "$schema",
            "default",
            "definitions",
            "deprecated",
            "description",
            "examples",
            "format",
            "id",
            "readOnly",
            "title",
            "writeOnly");

    private Keywords() {}

    static boolean acceptsAll(JsonNode schema) {
        if (schema.isBoolean() || schema.isMissingNode()) {
            return schema.isMissingNode() || schema.booleanValue();
        }
        for (Iterator<String> names = schema.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!NOTES.contains(name) && !name.startsWith("x-")) {
                return false;
            }
        }
        return true;
    }

    static boolean acceptsNothing(JsonNode schema) {
        return schema.isBoolean() && !schema.booleanValue();
    }

    static JsonNode alternatives(JsonNode schema) {
        return schema.has("anyOf") ? schema.path("anyOf") : schema.path("oneOf");
    }

    static JsonNode withoutAlternatives(JsonNode schema) {
        ObjectNode rest = JsonNodeFactory.instance.objectNode();
        rest.setAll((ObjectNode) schema);
        rest.remove(schema.has("anyOf") ? "anyOf" : "oneOf");
        return rest;
    }

    /** The types that values may have. */
    static Set<String> types(JsonNode schema) {
        Set<String> types = new TreeSet<>();
        JsonNode said = schema.path("type");
        if (said.isTextual()) {
            types.add(said.textValue());
        } else if (said.isArray()) {
            said.forEach(type -> types.add(type.asText()));
        } else if (values(schema).isArray()) {
            values(schema).forEach(value -> types.add(value.getNodeType().name().toLowerCase(Locale.ROOT)));
        } else {
            types.addAll(ALL_TYPES);
        }
        return types;
    }

    /** The only values that are allowed, if there are such. */
    static JsonNode values(JsonNode schema) {
        if (schema.has("const")) {
            return JsonNodeFactory.instance.arrayNode().add(schema.path("const"));
        }
        return schema.has("enum") ? schema.path("enum") : MissingNode.getInstance();
    }

    static boolean contains(JsonNode values, JsonNode wanted) {
        for (JsonNode value : values) {
            boolean isSameNumber = value.isNumber()
                    && wanted.isNumber()
                    && value.decimalValue().compareTo(wanted.decimalValue()) == 0;
            if (isSameNumber || value.equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** What the first items of a list must be, one by one. */
    static JsonNode firstItems(JsonNode schema) {
        return schema.path("items").isArray() ? schema.path("items") : schema.path("prefixItems");
    }

    static JsonNode item(JsonNode schema, int index) {
        if (index < firstItems(schema).size()) {
            return firstItems(schema).get(index);
        }
        return orAnything(schema, schema.path("items").isArray() ? "additionalItems" : "items", "unevaluatedItems");
    }

    /** What a property of this name must be. */
    static JsonNode property(JsonNode schema, String name) {
        if (schema.path("properties").has(name)) {
            return schema.path("properties").path(name);
        }
        for (Map.Entry<String, JsonNode> pattern :
                schema.path("patternProperties").properties()) {
            if (matches(pattern.getKey(), name)) {
                return pattern.getValue();
            }
        }
        return otherProperties(schema);
    }

    private static boolean matches(String pattern, String name) {
        try {
            return Pattern.compile(pattern).matcher(name).find();
        } catch (PatternSyntaxException e) {
            return false; // an expression of JavaScript
        }
    }

    /** What properties must be that are not named. */
    static JsonNode otherProperties(JsonNode schema) {
        return orAnything(schema, "additionalProperties", "unevaluatedProperties");
    }

    private static JsonNode orAnything(JsonNode schema, String keyword, String newer) {
        String said = schema.has(keyword) ? keyword : newer;
        return schema.has(said) ? schema.path(said) : BooleanNode.TRUE;
    }

    /**
     * What both schemas accept, or a little more: of two limits that differ one is kept.
     */
    static JsonNode both(JsonNode one, JsonNode other) {
        if (!one.isObject() || !other.isObject()) {
            return acceptsNothing(one) || acceptsAll(other) ? one : other;
        }
        ObjectNode both = JsonNodeFactory.instance.objectNode();
        both.setAll((ObjectNode) one);
        both.remove("allOf");
        other.properties().forEach(field -> {
            String name = field.getKey();
            JsonNode mine = both.path(name);
            if (name.equals("required") && mine.isArray()) {
                ArrayNode names = JsonNodeFactory.instance.arrayNode().addAll((ArrayNode) mine);
                both.set(name, names.addAll((ArrayNode) field.getValue()));
            } else if (name.equals("properties") && mine.isObject()) {
                ObjectNode properties = JsonNodeFactory.instance.objectNode();
                properties.setAll((ObjectNode) mine);
                properties.setAll((ObjectNode) field.getValue());
                both.set(name, properties);
            } else if (!name.equals("allOf")) {
                both.set(name, field.getValue());
            }
        });
        return both;
    }

    /** Such as {@code MIN_LENGTH} for {@code minLength}. */
    static String constant(String keyword) {
        return keyword.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
    }
}
