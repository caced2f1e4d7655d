package io.millrace.registry.protobuf;

import com.squareup.wire.ProtoAdapter;
import com.squareup.wire.schema.EnumType;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.Type;
import com.squareup.wire.schema.internal.SchemaEncoder;
import io.millrace.registry.schema.InvalidSchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Protobuf files from their descriptors, and back. A descriptor is itself a Protobuf message, {@code FileDescriptorProto} of
 * {@code google/protobuf/descriptor.proto}; it is read into maps by the names of its fields.
 */
final class DescriptorText {
    private static final String FILE_DESCRIPTOR = "google.protobuf.FileDescriptorProto";
    /** The end of a range of field numbers that has none. */
    private static final int MAX_TAG = (1 << 29) - 1;

    private final Schema descriptors;
    private final StringBuilder text = new StringBuilder();
    private boolean isProto3;

    /** @param descriptors with {@code descriptor.proto}, and the options that the file may use */
    DescriptorText(Schema descriptors) {
        this.descriptors = descriptors;
    }

    static byte[] encode(Schema schema, ProtoFile file) {
        byte[] bytes = new SchemaEncoder(schema).encode(file).toByteArray();
        Map<String, Object> descriptor = decode(schema, bytes);
        nameForJson(maps(descriptor, "message_type"), file.getTypes());
        return adapter(schema).encode(descriptor);
    }

    /** Wire's encoder leaves out the names that fields have in JSON. */
    private static void nameForJson(List<Map<String, Object>> descriptors, List<Type> types) {
        for (Type type : types) {
            for (Map<String, Object> descriptor : descriptors) {
                if (type instanceof MessageType message
                        && type.getType().getSimpleName().equals(descriptor.get("name"))) {
                    for (Map<String, Object> field : maps(descriptor, "field")) {
                        Field declared = ProtobufSchema.field(message, (Integer) field.get("number"));
                        if (declared != null && declared.getDeclaredJsonName() != null) {
                            field.put("json_name", declared.getDeclaredJsonName());
                        }
                    }
                    nameForJson(maps(descriptor, "nested_type"), type.getNestedTypes());
                }
            }
        }
    }

    private static ProtoAdapter<Object> adapter(Schema schema) {
        return schema.protoAdapter(FILE_DESCRIPTOR, true);
    }

    @SuppressWarnings("unchecked") // Wire reads messages without classes as maps
    private static Map<String, Object> decode(Schema schema, byte[] descriptor) {
        try {
            return (Map<String, Object>) adapter(schema).decode(descriptor);
        } catch (IOException | RuntimeException e) {
            throw new InvalidSchemaException(
                    "This is neither the text of a Protobuf file nor a FileDescriptorProto in base 64.", e);
        }
    }

    /** The file that a descriptor describes. */
    String of(byte[] descriptor) {
        Map<String, Object> file = decode(descriptors, descriptor);
        if (!file.containsKey("name") && !file.containsKey("message_type")) {
            throw new InvalidSchemaException(
                    "This is neither the text of a Protobuf file nor a FileDescriptorProto in base 64.");
        }
        isProto3 = "proto3".equals(file.get("syntax"));
        line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
        if (file.get("package") != null) {
            line("package " + file.get("package") + ";");
        }
        List<?> publicImports = list(file, "public_dependency");
        List<?> imports = list(file, "dependency");
        for (int i = 0; i < imports.size(); i++) {
            line("import " + (publicImports.contains(i) ? "public " : "") + quoted(imports.get(i)) + ";");
        }
        options(file, "File");
        enums(file);
        maps(file, "message_type").forEach(this::message);
        extensions(file);
        maps(file, "service").forEach(this::service);
        return text.toString();
    }

    private void message(Map<String, Object> message) {
        line("message " + message.get("name") + " {");
        options(message, "Message");
        Map<String, Map<String, Object>> entries = new HashMap<>();
        for (Map<String, Object> nested : maps(message, "nested_type")) {
            if (Boolean.TRUE.equals(map(nested, "options").get("map_entry"))) {
                entries.put(String.valueOf(nested.get("name")), nested);
            } else {
                message(nested);
            }
        }
        enums(message);
        List<Map<String, Object>> oneOfs = maps(message, "oneof_decl");
        for (int i = 0; i < oneOfs.size(); i++) {
            int index = i;
            List<Map<String, Object>> members = maps(message, "field").stream()
                    .filter(field -> oneOf(field) != null && Objects.equals(oneOf(field), index))
                    .toList();
            if (!members.isEmpty()) {
                line("oneof " + oneOfs.get(i).get("name") + " {");
                members.forEach(field -> field(field, "", entries));
                line("}");
            }
        }
        for (Map<String, Object> field : maps(message, "field")) {
            if (oneOf(field) == null) {
                field(field, label(field), entries);
            }
        }
        maps(message, "extension_range").forEach(range -> line("extensions " + range(range, 1) + ";"));
        reserved(message, 1);
        extensions(message);
        line("}");
    }

    /** An optional field of proto3 is the only one of a oneof that nobody has written. */
    private static @Nullable Object oneOf(Map<String, Object> field) {
        return Boolean.TRUE.equals(field.get("proto3_optional")) ? null : field.get("oneof_index");
    }

    private String label(Map<String, Object> field) {
        String label = String.valueOf(field.get("label")).replace("LABEL_", "").toLowerCase(Locale.ROOT);
        boolean isSaid = !isProto3 || !label.equals("optional") || Boolean.TRUE.equals(field.get("proto3_optional"));
        return isSaid ? label + " " : "";
    }

    private void field(Map<String, Object> field, String label, Map<String, Map<String, Object>> entries) {
        String type = type(field);
        Map<String, Object> entry = entries.get(type.substring(type.lastIndexOf('.') + 1));
        String declared = label + type;
        if (entry != null && label.startsWith("repeated")) {
            List<Map<String, Object>> parts = maps(entry, "field");
            declared = "map<" + type(parts.get(0)) + ", " + type(parts.get(1)) + ">";
        }
        List<String> settings = new ArrayList<>();
        if (field.get("default_value") != null) {
            boolean isText = type.equals("string") || type.equals("bytes");
            settings.add("default = " + (isText ? quoted(field.get("default_value")) : field.get("default_value")));
        }
        if (field.get("json_name") != null
                && !field.get("json_name").equals(camelCase(String.valueOf(field.get("name"))))) {
            settings.add("json_name = " + quoted(field.get("json_name")));
        }
        map(field, "options").forEach((name, value) -> settings.add(option("Field", name, value)));
        line(declared + " " + field.get("name") + " = " + field.get("number") + settings(settings) + ";");
    }

    private static String type(Map<String, Object> field) {
        String type = String.valueOf(field.get("type"));
        if (type.equals("TYPE_GROUP")) {
            throw new InvalidSchemaException("Field '" + field.get("name")
                    + "' is a group, which is only read in a file's text. Send that, or use a message.");
        }
        Object name = field.get("type_name");
        return name == null ? type.replace("TYPE_", "").toLowerCase(Locale.ROOT) : String.valueOf(name);
    }

    private void enums(Map<String, Object> parent) {
        for (Map<String, Object> values : maps(parent, "enum_type")) {
            line("enum " + values.get("name") + " {");
            options(values, "Enum");
            for (Map<String, Object> value : maps(values, "value")) {
                List<String> settings = new ArrayList<>();
                map(value, "options").forEach((name, set) -> settings.add(option("EnumValue", name, set)));
                line(value.get("name") + " = " + value.getOrDefault("number", 0) + settings(settings) + ";");
            }
            reserved(values, 0);
            line("}");
        }
    }

    private void extensions(Map<String, Object> parent) {
        for (Map<String, Object> extension : maps(parent, "extension")) {
            line("extend " + extension.get("extendee") + " {");
            field(extension, label(extension), Map.of());
            line("}");
        }
    }

    private void service(Map<String, Object> service) {
        line("service " + service.get("name") + " {");
        options(service, "Service");
        for (Map<String, Object> method : maps(service, "method")) {
            String request =
                    (Boolean.TRUE.equals(method.get("client_streaming")) ? "stream " : "") + method.get("input_type");
            String answer =
                    (Boolean.TRUE.equals(method.get("server_streaming")) ? "stream " : "") + method.get("output_type");
            line("rpc " + method.get("name") + " (" + request + ") returns (" + answer + ") {");
            options(method, "Method");
            line("}");
        }
        line("}");
    }

    /** @param beyond how far the end of a range is after its last number */
    private void reserved(Map<String, Object> parent, int beyond) {
        maps(parent, "reserved_range").forEach(range -> line("reserved " + range(range, beyond) + ";"));
        list(parent, "reserved_name").forEach(name -> line("reserved " + quoted(name) + ";"));
    }

    private static String range(Map<String, Object> range, int beyond) {
        int start = (Integer) range.getOrDefault("start", 0);
        int end = (Integer) range.getOrDefault("end", 0) - beyond;
        return start == end ? String.valueOf(start) : start + " to " + (end >= MAX_TAG ? "max" : end);
    }

    private void options(Map<String, Object> parent, String kind) {
        map(parent, "options").forEach((name, value) -> line("option " + option(kind, name, value) + ";"));
    }

    private String option(String kind, String name, Object value) {
        Type options = descriptors.getType("google.protobuf." + kind + "Options");
        Field field = options instanceof MessageType message
                ? message.getFieldsAndOneOfFields().stream()
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElse(null)
                : null;
        String written = field != null && field.isExtension() ? "(" + field.getQualifiedName() + ")" : name;
        return written + " = " + value(field == null ? null : field.getType(), value);
    }

    private String value(@Nullable ProtoType type, Object value) {
        if (value instanceof Map<?, ?> fields) {
            MessageType message = type != null && descriptors.getType(type) instanceof MessageType found ? found : null;
            return fields.entrySet().stream()
                    .map(each -> {
                        Field field = message == null ? null : message.field(String.valueOf(each.getKey()));
                        return each.getKey() + ": " + value(field == null ? null : field.getType(), each.getValue());
                    })
                    .collect(Collectors.joining(", ", "{ ", " }"));
        }
        if (value instanceof List<?> values) {
            return values.stream().map(each -> value(type, each)).collect(Collectors.joining(", ", "[", "]"));
        }
        boolean isWord = value instanceof Number
                || value instanceof Boolean
                || (type != null && descriptors.getType(type) instanceof EnumType);
        return isWord ? String.valueOf(value) : quoted(value);
    }

    private static String settings(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private static String quoted(Object value) {
        return "\""
                + String.valueOf(value)
                        .replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n") + "\"";
    }

    /** What a field is called in JSON if nobody says so. */
    private static String camelCase(String name) {
        StringBuilder camel = new StringBuilder();
        boolean isNext = false;
        for (int i = 0; i < name.length(); i++) {
            char letter = name.charAt(i);
            if (letter == '_') {
                isNext = true;
            } else {
                camel.append(isNext ? Character.toUpperCase(letter) : letter);
                isNext = false;
            }
        }
        return camel.toString();
    }

    @SuppressWarnings("unchecked") // see decode
    private static List<Map<String, Object>> maps(Map<String, Object> parent, String name) {
        return (List<Map<String, Object>>) (List<?>) list(parent, name);
    }

    private static List<?> list(Map<String, Object> parent, String name) {
        return parent.get(name) instanceof List<?> values ? values : List.of();
    }

    @SuppressWarnings("unchecked") // see decode
    private static Map<String, Object> map(Map<String, Object> parent, String name) {
        return parent.get(name) instanceof Map<?, ?> values ? (Map<String, Object>) values : Map.of();
    }

    private void line(String line) {
        text.append(line).append('\n');
    }
}
