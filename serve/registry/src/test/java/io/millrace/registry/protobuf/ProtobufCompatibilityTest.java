package io.millrace.registry.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Protobuf's language guide says about "updating a message type", a line each; and how files are kept. */
class ProtobufCompatibilityTest {

    @ParameterizedTest(name = "{1} reads {0}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            int32 a = 1;            | int32 a = 1; string b = 2; |
            int32 a = 1; int32 b=2; | int32 a = 1;               |
            int32 a = 1;            | int32 renamed = 1;         |
            int32 a = 1;            | int64 a = 1;               |
            uint64 a = 1;           | bool a = 1;                |
            int32 a = 1;            | E a = 1;                   |
            sint32 a = 1;           | sint64 a = 1;              |
            int32 a = 1;            | sint32 a = 1;              | FIELD_SCALAR_KIND_CHANGED
            fixed32 a = 1;          | sfixed32 a = 1;            |
            fixed64 a = 1;          | sfixed64 a = 1;            |
            fixed32 a = 1;          | fixed64 a = 1;             | FIELD_SCALAR_KIND_CHANGED
            fixed32 a = 1;          | float a = 1;               | FIELD_SCALAR_KIND_CHANGED
            string a = 1;           | bytes a = 1;               |
            string a = 1;           | int32 a = 1;               | FIELD_SCALAR_KIND_CHANGED
            string a = 1;           | M a = 1;                   | FIELD_KIND_CHANGED
            M a = 1;                | N a = 1;                   | FIELD_SCALAR_KIND_CHANGED
            string a = 1;           | repeated string a = 1;     |
            M a = 1;                | repeated M a = 1;          |
            int32 a = 1;            | repeated int32 a = 1;      | FIELD_NUMERIC_LABEL_CHANGED
            map<string, int32> a=1; | map<string, int64> a = 1;  |
            map<string, int32> a=1; | map<string, string> a = 1; | FIELD_SCALAR_KIND_CHANGED
            map<string, int32> a=1; | string a = 1;              | FIELD_KIND_CHANGED
            int32 a = 1;            | oneof o { int32 a = 1; }   |
            int32 a = 1;            | oneof o { int32 a = 1; string b = 2; } |
            int32 a = 1; int32 b=2; | oneof o { int32 a = 1; int32 b = 2; }  | MULTIPLE_FIELDS_MOVED_TO_ONEOF
            oneof o { int32 a = 1; } int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | FIELD_MOVED_TO_EXISTING_ONEOF
            oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; }              | ONEOF_FIELD_REMOVED
            oneof o { int32 a = 1; } | int32 a = 1; |
            optional int32 a = 1;   | int32 a = 1;               |
            """)
    void readsWhatLooksAlikeInTheBytes(String written, String reading, String kind) {
        assertThat(kinds(file(reading), file(written))).isEqualTo(kind == null ? List.of() : List.of(kind));
    }

    private static String file(String fields) {
        return "syntax = \"proto3\"; message A { " + fields + " }"
                + " message M { int32 x = 1; } message N { string x = 1; } enum E { ZERO = 0; }";
    }

    @Test
    void cannotMissRequiredFieldsOrMessages() {
        String old = "message A { optional int32 a = 1; } message B { optional int32 a = 1; }";

        assertThat(kinds("message A { required int32 a = 1; } message B { }", old))
                .containsExactly("REQUIRED_FIELD_ADDED");
        assertThat(kinds("message B { optional int32 a = 1; }", old)).containsExactly("MESSAGE_REMOVED");
        assertThat(kinds("package other; " + old, old)).isEmpty();
    }

    @Test
    void comparesMessagesThatHoldThemselves() {
        String tree = "syntax = \"proto3\"; message Tree { repeated Tree children = 1; }";

        assertThat(kinds(tree, tree)).isEmpty();
    }

    @Test
    void readsFilesAndDescriptorsAlike() {
        ReferencedSchema money = new ReferencedSchema(
                "shop/money.proto", "syntax = \"proto3\"; package shop; message Money { int64 cents = 1; }");
        ProtobufSchema text = ProtobufSchema.parse("""
                // What is sold.
                syntax = "proto3";
                package shop;
                import "shop/money.proto";
                import "google/protobuf/timestamp.proto";
                option java_package = "com.shop";
                message Order {
                  string order_id = 1; // unique
                  Money total = 2;
                  map<string, Line> lines = 3;
                  optional bool paid = 4 [deprecated = true];
                  oneof how { string card = 5; bytes token = 6 [json_name = "secret"]; }
                  google.protobuf.Timestamp at = 7;
                  repeated State states = 8;
                  message Line { int32 count = 1; }
                  enum State { option allow_alias = true; OPEN = 0; NEW = 0; DONE = 1; }
                }
                service Orders { rpc Follow (Order) returns (stream Order); }
                """, List.of(money));

        ProtobufSchema descriptor = ProtobufSchema.parse(text.serializedText(), List.of(money));

        assertThat(text.text())
                .startsWith("syntax = \"proto3\";\n\npackage shop;\n")
                .doesNotContain("//");
        assertThat(descriptor.identity()).isEqualTo(text.identity());
        assertThat(ProtobufSchema.parse(text.text(), List.of(money)).text()).isEqualTo(text.text());
        assertThat(ProtobufSchema.parse(text.normalizedText(), List.of(money)).normalizedText())
                .isEqualTo(text.normalizedText());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            messag A {}                                            | This is not a valid Protobuf file
            syntax = "proto3";                                     | neither a message nor an enum
            syntax = "proto3"; message A { B b = 1; }              | unable to resolve B
            syntax = "proto3"; message A { int32 a = 1; int32 b = 1; } | multiple fields share tag 1
            import "money.proto"; message A { }                    | It imports 'money.proto'
            YWJj                                                   | neither the text of a Protobuf file nor a FileDescriptorProto
            """)
    void saysWhatIsWrong(String text, String message) {
        assertThatThrownBy(() -> ProtobufSchema.parse(text, List.of()))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    private static List<String> kinds(String reading, String written) {
        return ProtobufSchema.parse(reading, List.of())
                .obstaclesToReading(ProtobufSchema.parse(written, List.of()))
                .stream()
                .map(Incompatibility::kind)
                .toList();
    }
}
