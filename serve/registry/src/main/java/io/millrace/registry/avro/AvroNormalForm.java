package io.millrace.registry.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.base.Json;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * One text for all ways of writing an Avro schema: full names in place of namespaces, attributes in a fixed order, aliases
 * sorted. Unlike Avro's "parsing canonical form" it keeps all that readers use, such as defaults, aliases and logical types.
 */
final class AvroNormalForm {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static final Set<String> PRIMITIVE =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");
    private static final Set<String> NAMED = Set.of("record", "error", "enum", "fixed");
    private static final List<String> ORDER = List.of(
            "type", "name", "doc", "aliases", "fields", "symbols", "size", "items", "values", "default", "order");

    private AvroNormalForm() {}

    static String of(String schema) {
        try {
            // The exact mapper keeps default values as they are written.
            return type(Json.exactMapper().readTree(schema), "").toString();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Avro writes its schemas as JSON", e);
        }
    }

    private static JsonNode type(JsonNode type, String namespace) {
        if (type.isTextual()) {
            return TextNode.valueOf(
                    PRIMITIVE.contains(type.textValue()) ? type.textValue() : fullName(type, namespace));
        }
        if (type.isArray()) {
            ArrayNode union = NODES.arrayNode();
            type.forEach(branch -> union.add(type(branch, namespace)));
            return union;
        }
        ObjectNode normal = type.deepCopy();
        String inner = namespace;
        if (NAMED.contains(type.path("type").asText())) {
            String name = type.path("namespace").isTextual()
                            && type.path("name").asText().indexOf('.') < 0
                    ? fullName(type.path("name"), type.path("namespace").asText())
                    : fullName(type.path("name"), namespace);
            normal.put("name", name);
            normal.remove("namespace");
            inner = name.substring(0, Math.max(0, name.lastIndexOf('.')));
            sortAliases(normal, inner);
        } else if (type.path("type").isContainerNode()) {
            normal.set("type", type(type.path("type"), namespace));
        }
        for (String part : List.of("items", "values")) {
            if (type.has(part)) {
                normal.set(part, type(type.path(part), inner));
            }
        }
        if (type.has("fields")) {
            ArrayNode fields = normal.putArray("fields");
            for (JsonNode field : type.path("fields")) {
                fields.add(field(field, inner));
            }
        }
        ObjectNode ordered = ordered(normal);
        return ordered.size() == 1 ? ordered.get("type") : ordered;
    }

    private static JsonNode field(JsonNode field, String namespace) {
        ObjectNode normal = field.deepCopy();
        normal.set("type", type(field.path("type"), namespace));
        if (field.path("order").asText().equals("ascending")) {
            normal.remove("order");
        }
        sortAliases(normal, "");
        return ordered(normal);
    }

    private static void sortAliases(ObjectNode named, String namespace) {
        Set<String> sorted = new TreeSet<>();
        named.path("aliases").forEach(alias -> sorted.add(fullName(alias, namespace)));
        named.remove("aliases");
        if (!sorted.isEmpty()) {
            ArrayNode aliases = named.putArray("aliases");
            sorted.forEach(aliases::add);
        }
    }

    private static String fullName(JsonNode name, String namespace) {
        String text = name.asText();
        return text.indexOf('.') >= 0 || namespace.isEmpty() ? text : namespace + "." + text;
    }

    /** Attributes of Avro in their order, then those of users by name. */
    private static ObjectNode ordered(ObjectNode object) {
        ObjectNode ordered = NODES.objectNode();
        for (String name : ORDER) {
            if (object.has(name)) {
                ordered.set(name, object.get(name));
            }
        }
        Set<String> others = new TreeSet<>();
        object.fieldNames().forEachRemaining(others::add);
        for (String name : others) {
            if (!ordered.has(name)) {
                ordered.set(name, object.get(name));
            }
        }
        return ordered;
    }
}
