package io.millrace.connect.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.registry.RegisteredSchema;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Messages as maps, lists and plain values, for people who look at events without a table. */
public final class ProtobufFields {
    private ProtobufFields() {}

    /**
     * @param descriptor of a file, in base 64
     * @param imports descriptors by the names of their files, each before those that import it
     * @return gives the fields of what follows the schema's id in an event; nothing if that does not fit
     */
    public static Function<byte[], Optional<Map<String, Object>>> reader(
            String descriptor, Map<String, String> imports) {
        List<RegisteredSchema.Reference> references = new ArrayList<>();
        imports.forEach((name, text) -> references.add(new RegisteredSchema.Reference(name, text)));
        try {
            FileDescriptor file = RegisteredFile.of(new RegisteredSchema(0, "PROTOBUF", descriptor, references));
            return bytes -> read(file, bytes);
        } catch (DecodeException e) {
            return bytes -> Optional.empty();
        }
    }

    private static Optional<Map<String, Object>> read(FileDescriptor file, byte[] bytes) {
        BinaryCursor in = new BinaryCursor();
        in.reset(bytes, 0, bytes.length);
        try {
            Descriptor type = MessagePlace.read(in, file).in(file);
            return type == null
                    ? Optional.empty()
                    : Optional.of(fields(
                            DynamicMessage.parseFrom(type, Arrays.copyOfRange(bytes, in.position(), bytes.length))));
        } catch (DecodeException | InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** With the zeros and empty texts that Protobuf does not send, so that filters find them. */
    private static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isMapField()) {
                Map<String, Object> entries = new LinkedHashMap<>();
                for (Object entry : (List<?>) message.getField(field)) {
                    Map<String, Object> pair = fields((Message) entry);
                    entries.put(String.valueOf(pair.get("key")), pair.get("value"));
                }
                fields.put(field.getName(), entries);
            } else if (!field.hasPresence() || message.hasField(field)) {
                fields.put(field.getName(), plain(field, message.getField(field)));
            }
        }
        return fields;
    }

    private static Object plain(FieldDescriptor field, Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> plain(field, item)).toList();
        }
        return switch (field.getType()) {
            case MESSAGE, GROUP -> fields((Message) value);
            case ENUM -> ((EnumValueDescriptor) value).getName();
            case BYTES -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
            case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
            case UINT64, FIXED64 -> new BigInteger(Long.toUnsignedString((Long) value));
            default -> value;
        };
    }
}
