package io.millrace.registry.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One keyword of JSON Schema's validation vocabulary a line: a schema reads another's documents if it accepts all of them. */
class JsonCompatibilityTest {

    @ParameterizedTest(name = "{1} reads {0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"type":"string"} | {"type":"string"} |
            {"type":"string"} | {} |
            {"type":"string"} | true |
            {"type":"string"} | false | TYPE_NARROWED
            {} | {"type":"string"} | TYPE_NARROWED
            {"type":"integer"} | {"type":"number"} |
            {"type":"number"} | {"type":"integer"} | TYPE_CHANGED
            {"type":"string"} | {"type":["string","null"]} |
            {"type":["string","null"]} | {"type":"string"} | TYPE_NARROWED
            {"enum":["a"]} | {"enum":["a","b"]} |
            {"enum":["a","b"]} | {"enum":["a"]} | ENUM_ARRAY_NARROWED
            {"enum":["a"]} | {"type":"string"} |
            {"type":"string"} | {"type":"string","enum":["a"]} | ENUM_ARRAY_NARROWED
            {"const":1} | {"enum":[1.0,2]} |
            {"type":"string","maxLength":5} | {"type":"string","maxLength":9} |
            {"type":"string","maxLength":9} | {"type":"string","maxLength":5} | MAX_LENGTH_DECREASED
            {"type":"string"} | {"type":"string","maxLength":5} | MAX_LENGTH_ADDED
            {"type":"string"} | {"type":"string","minLength":0} |
            {"type":"string","minLength":1} | {"type":"string","minLength":2} | MIN_LENGTH_INCREASED
            {"type":"string"} | {"type":"string","pattern":"^a"} | PATTERN_ADDED
            {"type":"string","pattern":"^a"} | {"type":"string"} |
            {"type":"number","minimum":2} | {"type":"number","minimum":1} |
            {"type":"number","minimum":1} | {"type":"number","minimum":2} | MINIMUM_INCREASED
            {"type":"number","maximum":9} | {"type":"number","exclusiveMaximum":9} | EXCLUSIVE_MAXIMUM_ADDED
            {"type":"number","exclusiveMaximum":9} | {"type":"number","maximum":9} |
            {"type":"number","maximum":9,"exclusiveMaximum":true} | {"type":"number","exclusiveMaximum":9} |
            {"type":"number","multipleOf":10} | {"type":"number","multipleOf":5} |
            {"type":"number","multipleOf":5} | {"type":"number","multipleOf":10} | MULTIPLE_OF_CHANGED
            {"type":"integer"} | {"type":"number","multipleOf":1} |
            {"type":"array"} | {"type":"array","maxItems":3} | MAX_ITEMS_ADDED
            {"type":"array"} | {"type":"array","uniqueItems":true} | UNIQUE_ITEMS_ADDED
            {"type":"array","items":{"type":"integer"}} | {"type":"array","items":{"type":"number"}} |
            {"type":"array","items":{"type":"number"}} | {"type":"array","items":{"type":"integer"}} | TYPE_CHANGED
            {"type":"array","prefixItems":[{"type":"string"}],"items":false} | {"type":"array","items":[{"type":"string"}]} |
            {"type":"array","items":{"type":"string"}} | {"type":"array","prefixItems":[{"type":"null"}]} | TYPE_CHANGED
            {"anyOf":[{"type":"string"},{"type":"null"}]} | {"type":["string","null"]} |
            {"oneOf":[{"type":"string"},{"type":"null"}]} | {"oneOf":[{"type":"null"},{"type":"string"},{"type":"array"}]} |
            {"oneOf":[{"type":"string"},{"type":"null"}]} | {"oneOf":[{"type":"string"}]} | SUM_TYPE_NARROWED
            {"type":"string","maxLength":3} | {"allOf":[{"type":"string"},{"maxLength":5}]} |
            {"allOf":[{"type":"string"},{"maxLength":5}]} | {"type":"string","maxLength":5} |
            {"type":"string"} | {"type":"string","not":{"const":"a"}} | NOT_CHANGED
            """)
    void acceptsNoLessThanBefore(String written, String reading, String kind) {
        assertThat(kinds(reading, written)).isEqualTo(kind == null ? List.of() : List.of(kind));
    }

    @ParameterizedTest(name = "{1} reads {0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "properties":{} | "properties":{"a":{"type":"string"}} | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL
            "properties":{} | "properties":{"a":{}} |
            "additionalProperties":false | "properties":{"a":{"type":"string"}},"additionalProperties":false |
            "additionalProperties":{"type":"string"} | "properties":{"a":{"type":"string"}} |
            "additionalProperties":{"type":"string"} | "properties":{"a":{"type":"null"}} | TYPE_CHANGED
            "properties":{"a":{"type":"string"}} | "properties":{} |
            "properties":{"a":{"type":"string"}},"additionalProperties":false | "additionalProperties":false | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL
            "properties":{} | "additionalProperties":false | ADDITIONAL_PROPERTIES_REMOVED
            "properties":{"a":{"type":"integer"}} | "properties":{"a":{"type":"string"}} | TYPE_CHANGED
            "properties":{"a":{"type":"string"}} | "properties":{"a":{"type":"string"}},"required":["a"] | REQUIRED_ATTRIBUTE_ADDED
            "properties":{"a":{"type":"string"}} | "properties":{"a":{"type":"string","default":""}},"required":["a"] |
            "properties":{"a":{"type":"string"}},"required":["a"] | "properties":{"a":{"type":"string"}} |
            "patternProperties":{"^a":{"type":"string"}},"additionalProperties":false | "properties":{"ab":{"type":"string"}} |
            "minProperties":1 | "minProperties":2 | MIN_PROPERTIES_INCREASED
            "dependentRequired":{"a":["b"]} | "properties":{} |
            "properties":{} | "dependentRequired":{"a":["b"]} | DEPENDENCY_CHANGED
            """)
    void knowsOpenAndClosedObjects(String written, String reading, String kind) {
        assertThat(kinds("{\"type\":\"object\"," + reading + "}", "{\"type\":\"object\"," + written + "}"))
                .isEqualTo(kind == null ? List.of() : List.of(kind));
    }

    @Test
    void followsReferences() {
        ReferencedSchema customer = new ReferencedSchema("customer.json", """
                {"$defs": {"name": {"type": "string", "maxLength": 5}},
                 "type": "object", "properties": {"name": {"$ref": "#/$defs/name"}}, "additionalProperties": false}
                """);
        JsonSchema order = JsonSchema.parse(
                "{\"type\": \"object\", \"properties\": {\"by\": {\"$ref\": \"customer.json\"}}}", List.of(customer));
        JsonSchema shorter = JsonSchema.parse("""
                {"type": "object", "properties": {"by": {"type": "object", "additionalProperties": false,
                  "properties": {"name": {"type": "string", "maxLength": 4}}}}}
                """, List.of());

        assertThat(order.obstaclesToReading(shorter)).isEmpty();
        assertThat(shorter.obstaclesToReading(order))
                .singleElement()
                .hasToString(
                        "MAX_LENGTH_DECREASED at /properties/by/properties/name/maxLength: 'maxLength' is 4, and was 5");
    }

    @Test
    void comparesSchemasThatHoldThemselves() {
        String tree = """
                {"$id": "http://localhost/tree", "type": "object",
                 "properties": {"children": {"type": "array", "items": {"$ref": "%s"}}}, "additionalProperties": false}
                """;

        assertThat(kinds(tree.formatted("#"), tree.formatted("http://localhost/tree")))
                .isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {                                    | This is not valid JSON
            "string"                             | is an object, or true or false
            {"type":"strin"}                     | At /type there should be one of
            {"properties":{"a":{"type":"x"}}}    | At /properties/a/type
            {"properties":{"a":1}}               | At /properties/a there should be a schema, not 1
            {"required":"a"}                     | At /required there should be a list of names
            {"maxLength":-1}                     | At /maxLength there should be a whole number
            {"allOf":{}}                         | At /allOf there should be a list of schemas
            {"items":{"$ref":"#/$defs/missing"}} | At /items/$ref: "$ref": "#/$defs/missing" leads nowhere
            {"$ref":"other.json"}                | needs a reference of this name
            {"a":1,"a":2}                        | Duplicate field 'a'
            """)
    void saysWhatIsWrong(String text, String message) {
        assertThatThrownBy(() -> JsonSchema.parse(text, List.of()))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void normalizesTheOrderOfNames() {
        JsonSchema schema = JsonSchema.parse("{\"type\": \"number\", \"minimum\": 1.50}", List.of());

        assertThat(schema.text()).isEqualTo("{\"type\":\"number\",\"minimum\":1.50}");
        assertThat(schema.normalizedText()).isEqualTo("{\"minimum\":1.50,\"type\":\"number\"}");
    }

    private static List<String> kinds(String reading, String written) {
        return JsonSchema.parse(reading, List.of()).obstaclesToReading(JsonSchema.parse(written, List.of())).stream()
                .map(Incompatibility::kind)
                .toList();
    }
}
