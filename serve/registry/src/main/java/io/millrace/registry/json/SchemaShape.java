package io.millrace.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.schema.InvalidSchemaException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Whether the keywords of a schema have values that mean something, in any of the drafts; unknown ones are for others. */
final class SchemaShape {
    private static final Set<String> TYPES =
            Set.of("null", "boolean", "object", "array", "number", "string", "integer");

    private static final Set<String> ONE_SCHEMA = Set.of(
            "additionalItems",
            "additionalProperties",
            "contains",
            "contentSchema",
            "else",
            "if",
            "not",
            "propertyNames",
            "then",
            "unevaluatedItems",
            "unevaluatedProperties");
    private static final Set<String> SCHEMAS = Set.of("allOf", "anyOf", "oneOf", "prefixItems");
    private static final Set<String> SCHEMAS_BY_NAME =
            Set.of("$defs", "definitions", "dependentSchemas", "patternProperties", "properties");

    /** What the value of a keyword must be, in words, and how to tell. */
    private record Rule(String wanted, Predicate<JsonNode> isMet) {}

    private static final Rule COUNT = new Rule(
            "a whole number, 0 or more",
            value -> isWhole(value) && value.decimalValue().signum() >= 0);
    private static final Rule NUMBER = new Rule("a number", JsonNode::isNumber);
    private static final Rule NUMBER_OR_FLAG = new Rule("a number", value -> value.isNumber() || value.isBoolean());
    private static final Rule TEXT = new Rule("a text", JsonNode::isTextual);
    private static final Rule NAMES = new Rule("a list of names", SchemaShape::areTexts);

    private static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry("type", new Rule("one of " + new TreeSet<>(TYPES) + ", or a list of them", SchemaShape::isType)),
            Map.entry("enum", new Rule("a list", JsonNode::isArray)),
            Map.entry("required", new Rule("a list of names", value -> areTexts(value) || value.isBoolean())),
            Map.entry("pattern", TEXT),
            Map.entry(
                    "multipleOf",
                    new Rule(
                            "a number above 0",
                            value -> value.isNumber() && value.decimalValue().signum() > 0)),
            Map.entry("minimum", NUMBER),
            Map.entry("maximum", NUMBER),
            Map.entry("exclusiveMinimum", NUMBER_OR_FLAG),
            Map.entry("exclusiveMaximum", NUMBER_OR_FLAG),
            Map.entry("minLength", COUNT),
            Map.entry("maxLength", COUNT),
            Map.entry("minItems", COUNT),
            Map.entry("maxItems", COUNT),
            Map.entry("minProperties", COUNT),
            Map.entry("maxProperties", COUNT),
            Map.entry("uniqueItems", new Rule("true or false", JsonNode::isBoolean)),
            Map.entry("format", TEXT),
            Map.entry("title", TEXT),
            Map.entry("description", TEXT),
            Map.entry("$ref", TEXT),
            Map.entry(
                    "dependentRequired",
                    new Rule("lists of names by name", value -> value.isObject() && all(value, NAMES.isMet()))));

    private final SchemaDocuments documents;
    private final IdentityHashMap<JsonNode, Boolean> checked = new IdentityHashMap<>();

    SchemaShape(SchemaDocuments documents) {
        this.documents = documents;
    }

    /** @throws InvalidSchemaException with the place and what should be there */
    void check(JsonNode schema) {
        check(schema, "");
    }

    private void check(JsonNode schema, String place) {
        if (checked.put(schema, true) != null || schema.isBoolean()) {
            return;
        }
        if (!schema.isObject()) {
            throw wrong(place, "a schema", schema);
        }
        schema.properties().forEach(field -> {
            String name = field.getKey();
            JsonNode value = field.getValue();
            String at = place + "/" + name;
            Rule rule = RULES.get(name);
            if (rule != null && !rule.isMet().test(value)) {
                throw wrong(at, rule.wanted(), value);
            }
            if (ONE_SCHEMA.contains(name) || (name.equals("items") && !value.isArray())) {
                check(value, at);
            } else if (SCHEMAS.contains(name) || name.equals("items")) {
                checkList(value, at);
            } else if (SCHEMAS_BY_NAME.contains(name)) {
                if (!value.isObject()) {
                    throw wrong(at, "schemas by name", value);
                }
                value.properties().forEach(each -> check(each.getValue(), at + "/" + each.getKey()));
            }
        });
        if (schema.path("$ref").isTextual()) {
            try {
                documents.follow(schema);
            } catch (InvalidSchemaException e) {
                throw new InvalidSchemaException("At " + place + "/$ref: " + e.getMessage(), e);
            }
        }
    }

    private void checkList(JsonNode schemas, String place) {
        if (!schemas.isArray()) {
            throw wrong(place, "a list of schemas", schemas);
        }
        for (int i = 0; i < schemas.size(); i++) {
            check(schemas.get(i), place + "/" + i);
        }
    }

    private static InvalidSchemaException wrong(String place, String wanted, JsonNode value) {
        return new InvalidSchemaException(
                "At " + (place.isEmpty() ? "/" : place) + " there should be " + wanted + ", not " + value + ".");
    }

    private static boolean all(JsonNode values, Predicate<JsonNode> rule) {
        for (JsonNode value : values) {
            if (!rule.test(value)) {
                return false;
            }
        }
        return true;
    }

    private static boolean areTexts(JsonNode value) {
        return value.isArray() && all(value, JsonNode::isTextual);
    }

    private static boolean isWhole(JsonNode value) {
        return value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= 0;
    }

    private static boolean isType(JsonNode value) {
        return value.isTextual()
                ? TYPES.contains(value.textValue())
                : value.isArray() && !value.isEmpty() && all(value, each -> each.isTextual() && isType(each));
    }
}
