package io.millrace.registry.protobuf;

import com.squareup.wire.schema.ErrorCollector;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Linker;
import com.squareup.wire.schema.Loader;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.SchemaException;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.millrace.registry.schema.Incompatibility;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ReferencedSchema;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of Protocol Buffers. Clients in Java send its text; those in other languages a {@code FileDescriptorProto} in base 64,
 * and want it back like that.
 */
public final class ProtobufSchema implements ParsedSchema {
    /** What the file is called among those it imports; nobody can import it by this name. */
    private static final String FILE = "schema.proto";

    private static final Pattern BASE_64 = Pattern.compile("[A-Za-z0-9+/\\s]+={0,2}\\s*");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*//.*\\n");
    private static final Pattern GAPS = Pattern.compile("\\n{3,}");

    private final ProtoFileElement element;
    private final Schema linked;
    private final ProtoFile file;

    private ProtobufSchema(ProtoFileElement element, Schema linked) {
        this.element = element;
        this.linked = linked;
        this.file = Objects.requireNonNull(linked.protoFile(FILE));
    }

    public static ProtobufSchema parse(String text, List<ReferencedSchema> references) {
        Map<String, ProtoFile> known = new HashMap<>();
        for (ReferencedSchema reference : references) {
            known.put(reference.name(), ProtoFile.Companion.get(element(reference.name(), reference.text(), known)));
        }
        ProtoFileElement element = element(FILE, text, known);
        return new ProtobufSchema(element, link(ProtoFile.Companion.get(element), known));
    }

    private static ProtoFileElement element(String name, String text, Map<String, ProtoFile> known) {
        String source = text;
        if (BASE_64.matcher(text).matches()) {
            // It imports descriptor.proto, and declares the options that a descriptor may have besides Google's.
            Schema descriptors =
                    link(Objects.requireNonNull(BuiltInImports.load(BuiltInImports.CONFLUENT_META)), known);
            source = new DescriptorText(descriptors).of(decode(text));
        }
        try {
            ProtoFileElement element = ProtoParser.Companion.parse(Location.get(name), source);
            if (element.getTypes().isEmpty()
                    && element.getExtendDeclarations().isEmpty()
                    && element.getServices().isEmpty()
                    && element.getPublicImports().isEmpty()) {
                throw new InvalidSchemaException("This Protobuf file has neither a message nor an enum.");
            }
            return element;
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new InvalidSchemaException("This is not a valid Protobuf file: " + e.getMessage(), e);
        }
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidSchemaException(
                    "This is neither the text of a Protobuf file nor a FileDescriptorProto in base 64.", e);
        }
    }

    /** Finds what each name means, in the file and in those that it imports. */
    private static Schema link(ProtoFile file, Map<String, ProtoFile> known) {
        ErrorCollector errors = new ErrorCollector();
        Loader loader = new Loader() {
            @Override
            public ProtoFile load(String path) {
                ProtoFile found = known.containsKey(path) ? known.get(path) : BuiltInImports.load(path);
                if (found == null) {
                    throw new InvalidSchemaException("It imports '" + path
                            + "', and has no reference of this name. References are: " + known.keySet() + ".");
                }
                return found;
            }

            @Override
            public Loader withErrors(ErrorCollector collector) {
                return this;
            }
        };
        try {
            Schema schema = new Linker(loader, errors, true, true).link(List.of(file));
            errors.throwIfNonEmpty();
            return schema;
        } catch (SchemaException | IllegalStateException | IllegalArgumentException e) {
            throw new InvalidSchemaException("This Protobuf file is invalid: " + e.getMessage(), e);
        }
    }

    /** The field with this number, be it in a oneof or not; null if there is none. */
    static @Nullable Field field(MessageType message, int tag) {
        for (Field field : message.getFieldsAndOneOfFields()) {
            if (field.getTag() == tag) {
                return field;
            }
        }
        return null;
    }

    /** Formatted anew and without comments, as Confluent's registry keeps it. */
    @Override
    public String text() {
        return format(element);
    }

    private static String format(ProtoFileElement element) {
        String text = COMMENT.matcher(element.toSchema()).replaceAll("");
        return GAPS.matcher(text).replaceAll("\n\n").strip() + "\n";
    }

    @Override
    public String normalizedText() {
        return format(new ProtobufNormalForm(linked).of(element));
    }

    /** Clients send the same file in two forms, of which only this is the same. */
    @Override
    public String identity() {
        return normalizedText();
    }

    @Override
    public String serializedText() {
        return Base64.getEncoder().encodeToString(DescriptorText.encode(linked, file));
    }

    @Override
    public List<Incompatibility> obstaclesToReading(ParsedSchema writer) {
        ProtobufSchema written = (ProtobufSchema) writer;
        return new ProtobufCompatibility(linked, written.linked).check(file, written.file);
    }
}
