package io.millrace.registry.avro;

import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/** A schema of Avro; Avro's own library reads and compares it. */
public final class AvroSchema implements ParsedSchema {
    private final Schema schema;
    private final String text;

    private AvroSchema(Schema schema, String text) {
        this.schema = schema;
        this.text = text;
    }

    public static AvroSchema parse(String text, List<ReferencedSchema> references) {
        // Producers are full of "default": "null" where null is meant, and Confluent's registry takes them.
        Schema.Parser parser = new Schema.Parser().setValidateDefaults(false);
        String name = "";
        try {
            for (ReferencedSchema reference : references) {
                name = "The reference '" + reference.name() + "': ";
                parser.parse(reference.text());
            }
            name = "";
            List<Schema> known = List.copyOf(parser.getTypes().values());
            Schema schema = parser.parse(text);
            return new AvroSchema(schema, known.isEmpty() ? schema.toString() : textBeside(known, schema));
        } catch (NullPointerException e) {
            // Avro's way to say that a schema is nothing but the name of a type that nobody defines.
            throw new InvalidSchemaException(
                    name + "This is not a valid Avro schema: the type is not defined. " + text, e);
        } catch (AvroRuntimeException e) {
            throw new InvalidSchemaException(name + "This is not a valid Avro schema: " + e.getMessage(), e);
        }
    }

    @SuppressWarnings("deprecation") // what is to be used instead writes the types out that others define
    private static String textBeside(List<Schema> known, Schema schema) {
        return schema.toString(known, false);
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        return AvroNormalForm.of(text);
    }

    /** With the types that it refers to written out, as Avro's own libraries in clients know it. */
    @Override
    public String resolvedText() {
        return schema.toString();
    }

    @Override
    public List<Incompatibility> obstaclesToReading(ParsedSchema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(schema, ((AvroSchema) writer).schema)
                .getResult()
                .getIncompatibilities()
                .stream()
                .map(AvroSchema::explain)
                .toList();
    }

    private static Incompatibility explain(SchemaCompatibility.Incompatibility found) {
        String detail = found.getMessage();
        String reason = switch (found.getType()) {
            case NAME_MISMATCH -> "it has another name (" + detail + ")";
            case FIXED_SIZE_MISMATCH -> "it has another size (" + detail + ")";
            case MISSING_ENUM_SYMBOLS -> "symbols are gone, and there is no default for them: " + detail;
            case READER_FIELD_MISSING_DEFAULT_VALUE -> "field '" + detail + "' is not in that data, and has no default";
            case TYPE_MISMATCH -> "the type is another one (" + detail + ")";
            case MISSING_UNION_BRANCH -> "the union lacks a type (" + detail + ")";
        };
        return new Incompatibility(found.getType().name(), found.getLocation(), reason);
    }
}
