package io.millrace.registry.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule of "schema resolution" in Avro's specification, and how schemas are kept. */
class AvroCompatibilityTest {

    @ParameterizedTest(name = "{1} reads {0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "int"    | "long"   |
            "int"    | "float"  |
            "int"    | "double" |
            "long"   | "float"  |
            "long"   | "double" |
            "float"  | "double" |
            "string" | "bytes"  |
            "bytes"  | "string" |
            "long"   | "int"    | TYPE_MISMATCH
            "double" | "float"  | TYPE_MISMATCH
            "string" | "int"    | TYPE_MISMATCH
            "int"    | "null"   | TYPE_MISMATCH
            {"type":"array","items":"int"} | {"type":"array","items":"long"} |
            {"type":"array","items":"long"} | {"type":"array","items":"int"} | TYPE_MISMATCH
            {"type":"map","values":"int"} | {"type":"map","values":"double"} |
            {"type":"map","values":"int"} | {"type":"array","items":"int"} | TYPE_MISMATCH
            "int" | ["null","long"] |
            "string" | ["null","long"] | MISSING_UNION_BRANCH
            ["int","long"] | "long" |
            ["null","long"] | "long" | TYPE_MISMATCH
            ["null","int"] | ["null","int","string"] |
            ["null","string"] | ["null","int"] | MISSING_UNION_BRANCH
            {"type":"fixed","name":"F","size":4} | {"type":"fixed","name":"F","size":4} |
            {"type":"fixed","name":"F","size":4} | {"type":"fixed","name":"F","size":8} | FIXED_SIZE_MISMATCH
            {"type":"fixed","name":"F","size":4} | {"type":"fixed","name":"G","size":4} | NAME_MISMATCH
            {"type":"enum","name":"E","symbols":["A"]} | {"type":"enum","name":"E","symbols":["A","B"]} |
            {"type":"enum","name":"E","symbols":["A","B"]} | {"type":"enum","name":"E","symbols":["A"]} | MISSING_ENUM_SYMBOLS
            {"type":"enum","name":"E","symbols":["A","B"]} | {"type":"enum","name":"E","symbols":["A"],"default":"A"} |
            """)
    void resolvesAsTheSpecificationSays(String written, String reading, String kind) {
        assertThat(kinds(reading, written)).isEqualTo(kind == null ? List.of() : List.of(kind));
    }

    @ParameterizedTest(name = "{1} after {0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"name":"a","type":"int"} | {"name":"a","type":"int"},{"name":"b","type":"int","default":0} |
            {"name":"a","type":"int"} | {"name":"a","type":"int"},{"name":"b","type":"int"} | READER_FIELD_MISSING_DEFAULT_VALUE
            {"name":"a","type":"int"},{"name":"b","type":"int"} | {"name":"b","type":"int"} |
            {"name":"a","type":"int"} | {"name":"z","type":"int","aliases":["a"]} |
            {"name":"a","type":"int"} | {"name":"z","type":"int"} | READER_FIELD_MISSING_DEFAULT_VALUE
            {"name":"a","type":"int"},{"name":"b","type":"string"} | {"name":"b","type":"string"},{"name":"a","type":"long"} |
            {"name":"a","type":"int"} | {"name":"a","type":"string"} | TYPE_MISMATCH
            """)
    void matchesFieldsByName(String written, String reading, String kind) {
        assertThat(kinds(record(reading), record(written))).isEqualTo(kind == null ? List.of() : List.of(kind));
    }

    @Test
    void saysWhichFieldIsAtFault() {
        List<Incompatibility> found =
                parse(record("{\"name\":\"total\",\"type\":\"int\"}")).obstaclesToReading(parse(record("")));

        assertThat(found)
                .singleElement()
                .hasToString("READER_FIELD_MISSING_DEFAULT_VALUE at /fields/0: field 'total' is not"
                        + " in that data, and has no default");
    }

    @Test
    void comparesSchemasThatHoldThemselves() {
        String list = "{\"type\":\"record\",\"name\":\"L\",\"fields\":[{\"name\":\"next\",\"type\":[\"null\",\"L\"]}]}";

        assertThat(kinds(list, list)).isEmpty();
    }

    @Test
    void keepsReferencesAsNames() {
        ReferencedSchema customer = new ReferencedSchema(
                "shop.Customer", "{\"type\":\"record\",\"name\":\"Customer\",\"namespace\":\"shop\",\"fields\":[]}");
        String order =
                "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"by\",\"type\":\"shop.Customer\"}]}";

        AvroSchema schema = AvroSchema.parse(order, List.of(customer));

        assertThat(schema.text()).isEqualTo(order);
        assertThat(schema.resolvedText()).contains("\"fields\":[]");
        assertThatThrownBy(() -> AvroSchema.parse(order, List.of()))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining("shop.Customer");
    }

    @Test
    void normalizesWhatHasNoMeaning() {
        String one = """
                {"namespace": "shop", "doc": "An order", "name": "Order", "type": "record", "fields": [
                  {"type": {"type": "string"}, "name": "id", "order": "ascending"},
                  {"type": {"type": "enum", "name": "State", "symbols": ["OPEN"]}, "name": "state", "aliases": ["z", "a"]}]}
                """;
        String other = """
                {"type": "record", "name": "shop.Order", "doc": "An order", "fields": [
                  {"name": "id", "type": "string"},
                  {"name": "state", "aliases": ["a", "z"], "type": {"type": "enum", "symbols": ["OPEN"], "name": "shop.State"}}]}
                """;

        assertThat(parse(one).normalizedText()).isEqualTo(parse(other).normalizedText());
        assertThat(parse(parse(one).normalizedText()).normalizedText())
                .isEqualTo(parse(one).normalizedText());
        assertThat(parse("{\"type\": \"string\"}").text()).isEqualTo("\"string\"");
    }

    @Test
    void refusesWhatIsNoSchema() {
        for (String text : List.of("", "{", "\"strin\"", "{\"type\":\"record\",\"name\":\"A\"}", "[\"int\",\"int\"]")) {
            assertThatThrownBy(() -> parse(text)).as(text).isInstanceOf(InvalidSchemaException.class);
        }
    }

    private static String record(String fields) {
        return "{\"type\":\"record\",\"name\":\"R\",\"fields\":[" + fields + "]}";
    }

    private static List<String> kinds(String reading, String written) {
        return parse(reading).obstaclesToReading(parse(written)).stream()
                .map(Incompatibility::kind)
                .toList();
    }

    private static AvroSchema parse(String text) {
        return AvroSchema.parse(text, List.of());
    }
}
