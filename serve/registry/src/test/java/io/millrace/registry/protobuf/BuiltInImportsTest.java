package io.millrace.registry.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ReferencedSchema;
import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that Confluent's serializers import without sending a reference. */
class BuiltInImportsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            google/type/calendar_period.proto, google.type.CalendarPeriod
            google/type/color.proto, google.type.Color
            google/type/date.proto, google.type.Date
            google/type/datetime.proto, google.type.DateTime
            google/type/dayofweek.proto, google.type.DayOfWeek
            google/type/decimal.proto, google.type.Decimal
            google/type/expr.proto, google.type.Expr
            google/type/fraction.proto, google.type.Fraction
            google/type/interval.proto, google.type.Interval
            google/type/latlng.proto, google.type.LatLng
            google/type/localized_text.proto, google.type.LocalizedText
            google/type/money.proto, google.type.Money
            google/type/month.proto, google.type.Month
            google/type/phone_number.proto, google.type.PhoneNumber
            google/type/postal_address.proto, google.type.PostalAddress
            google/type/quaternion.proto, google.type.Quaternion
            google/type/timeofday.proto, google.type.TimeOfDay
            google/protobuf/api.proto, google.protobuf.Api
            google/protobuf/source_context.proto, google.protobuf.SourceContext
            google/protobuf/type.proto, google.protobuf.Type
            confluent/meta.proto, confluent.Meta
            confluent/type/decimal.proto, confluent.type.Decimal
            confluent/type/variant.proto, confluent.type.Variant
            """)
    void areKnownInTextAndInDescriptors(String file, String type) {
        ProtobufSchema text = parse("import \"" + file + "\"; message Sale { " + type + " it = 1; }");

        ProtobufSchema descriptor = ProtobufSchema.parse(text.serializedText(), List.of());

        assertThat(descriptor.identity()).isEqualTo(text.identity());
        assertThat(descriptor.obstaclesToReading(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(confluent.field_meta) = { params: [{ key: \"scale\", value: \"marker\" }, { key: \"a\", value: \"b\" }] }",
                "(confluent.field_meta) = { params: { key: \"scale\", value: \"marker\" } }",
                "(confluent.field_meta) = { doc: \"marker\", tags: [\"PII\", \"PRIVATE\"] }",
                "(confluent.field_meta) = { tags: \"marker\" }",
                "(confluent.field_meta).tags = \"marker\"",
                "(confluent.field_meta).tags = \"PII\", (confluent.field_meta).tags = \"marker\"",
                "(confluent.field_meta).doc = \"marker\""
            })
    void confluentsOptionsSurviveADescriptor(String option) {
        ProtobufSchema text = parse("""
                import "confluent/meta.proto";
                option (confluent.file_meta) = { doc: "of the file" };
                message Sale {
                  option (confluent.message_meta) = { doc: "of the message" };
                  string card = 1 [%s];
                }""".formatted(option));

        ProtobufSchema descriptor = ProtobufSchema.parse(text.serializedText(), List.of());

        assertThat(descriptor.text()).contains("(confluent.field_meta)", "marker", "of the file", "of the message");
        assertThat(ProtobufSchema.parse(descriptor.text(), List.of()).serializedText())
                .isEqualTo(text.serializedText());
    }

    @Test
    void aReferenceTakesPrecedence() {
        ReferencedSchema own = new ReferencedSchema(
                "google/type/money.proto", "syntax = \"proto3\"; package google.type; message Coins { int32 n = 1; }");

        ProtobufSchema schema = ProtobufSchema.parse(
                "syntax = \"proto3\"; import \"google/type/money.proto\"; message Sale { google.type.Coins it = 1; }",
                List.of(own));

        assertThat(schema.normalizedText()).contains(".google.type.Coins");
    }

    @ParameterizedTest
    @ValueSource(strings = {"google/type/none.proto", "confluent/none.proto", "google/type/../type/date.proto"})
    void otherFilesNeedAReference(String file) {
        assertThatThrownBy(() -> parse("import \"" + file + "\"; message Sale { }"))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining("It imports '" + file + "'");
    }

    /** A build or an upgrade can overwrite a jar of a running server. */
    @Test
    void areFoundWithoutReadingOtherJars(@TempDir Path folder) throws Exception {
        Path other = folder.resolve("other.jar");
        new JarOutputStream(Files.newOutputStream(other), new Manifest()).close();
        List<URL> classPath = new ArrayList<>(List.of(other.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader server =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method parse =
                    server.loadClass(ProtobufSchema.class.getName()).getMethod("parse", String.class, List.class);
            Files.write(other, new byte[0]);

            assertThat(parse.invoke(null, "syntax = \"proto3\"; message Sale { int32 cents = 1; }", List.of()))
                    .isNotNull();
        }
    }

    private static ProtobufSchema parse(String body) {
        return ProtobufSchema.parse("syntax = \"proto3\"; " + body, List.of());
    }
}
