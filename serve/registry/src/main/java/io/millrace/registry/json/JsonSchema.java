package io.millrace.registry.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A schema of JSON Schema, with those that it refers to. */
public final class JsonSchema implements ParsedSchema {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** Numbers stay as they are written. */
    private static final ObjectReader JSON = Json.exactMapper()
            .reader()
            .withFeatures(
                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                    DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private final JsonNode root;
    private final SchemaDocuments documents;

    private JsonSchema(JsonNode root, SchemaDocuments documents) {
        this.root = root;
        this.documents = documents;
    }

    public static JsonSchema parse(String text, List<ReferencedSchema> references) {
        Map<String, JsonNode> others = new LinkedHashMap<>();
        references.forEach(reference -> others.put(reference.name(), read(reference.text())));
        JsonNode root = read(text);
        SchemaDocuments documents = new SchemaDocuments(root, others);
        new SchemaShape(documents).check(root);
        return new JsonSchema(root, documents);
    }

    private static JsonNode read(String text) {
        JsonNode schema;
        try {
            schema = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new InvalidSchemaException("This is not valid JSON: " + e.getOriginalMessage(), e);
        }
        if (!schema.isObject() && !schema.isBoolean()) {
            throw new InvalidSchemaException("A JSON Schema is an object, or true or false; this is "
                    + (schema.isMissingNode() ? "nothing" : schema) + ".");
        }
        return schema;
    }

    @Override
    public String text() {
        return root.toString();
    }

    /** With names in the order of the alphabet. */
    @Override
    public String normalizedText() {
        return sorted(root).toString();
    }

    private static JsonNode sorted(JsonNode node) {
        if (node.isArray()) {
            ArrayNode array = NODES.arrayNode();
            node.forEach(each -> array.add(sorted(each)));
            return array;
        }
        if (!node.isObject()) {
            return node;
        }
        Map<String, JsonNode> byName = new TreeMap<>();
        node.properties().forEach(field -> byName.put(field.getKey(), sorted(field.getValue())));
        ObjectNode object = NODES.objectNode();
        object.setAll(byName);
        return object;
    }

    @Override
    public List<Incompatibility> obstaclesToReading(ParsedSchema writer) {
        JsonSchema written = (JsonSchema) writer;
        return new JsonCompatibility(documents, written.documents).check(root, written.root);
    }
}
