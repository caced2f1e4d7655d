package io.millrace.registry.protobuf;

import com.squareup.wire.schema.EnumType;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.OneOf;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.Type;
import io.millrace.registry.schema.Incompatibility;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Whether one file reads what was written with another, by what Protobuf's language guide says about "updating a message type":
 * fields are known by their numbers, and some types look alike in the bytes. Names, packages and the order of fields do not matter.
 */
final class ProtobufCompatibility {
    /** Types that are written in the same way; enums count as {@code int32}. */
    private static final Map<ProtoType, String> WRITTEN_AS = Map.ofEntries(
            Map.entry(ProtoType.INT32, "a varint"),
            Map.entry(ProtoType.INT64, "a varint"),
            Map.entry(ProtoType.UINT32, "a varint"),
            Map.entry(ProtoType.UINT64, "a varint"),
            Map.entry(ProtoType.BOOL, "a varint"),
            Map.entry(ProtoType.SINT32, "a zigzag varint"),
            Map.entry(ProtoType.SINT64, "a zigzag varint"),
            Map.entry(ProtoType.FIXED32, "32 bits"),
            Map.entry(ProtoType.SFIXED32, "32 bits"),
            Map.entry(ProtoType.FIXED64, "64 bits"),
            Map.entry(ProtoType.SFIXED64, "64 bits"),
            Map.entry(ProtoType.FLOAT, "a float"),
            Map.entry(ProtoType.DOUBLE, "a double"),
            Map.entry(ProtoType.STRING, "text or bytes"),
            Map.entry(ProtoType.BYTES, "text or bytes"));

    private static final String MESSAGE = "a message";

    private final Schema reader;
    private final Schema writer;
    private final List<Incompatibility> found = new ArrayList<>();
    /** Messages may hold themselves. */
    private final Set<List<MessageType>> compared = new HashSet<>();

    ProtobufCompatibility(Schema reader, Schema writer) {
        this.reader = reader;
        this.writer = writer;
    }

    List<Incompatibility> check(ProtoFile reading, ProtoFile written) {
        messages(reading.getTypes(), written.getTypes(), "");
        return found;
    }

    private void messages(List<Type> reading, List<Type> written, String place) {
        for (Type old : written) {
            if (old instanceof MessageType oldMessage) {
                String name = old.getType().getSimpleName();
                MessageType now = message(reading, name);
                if (now == null) {
                    add("MESSAGE_REMOVED", place + "/" + name, "there is no message of this name any more");
                } else {
                    message(now, oldMessage, place + "/" + name);
                    messages(now.getNestedTypes(), old.getNestedTypes(), place + "/" + name);
                }
            }
        }
    }

    private static @Nullable MessageType message(List<Type> types, String name) {
        for (Type type : types) {
            if (type instanceof MessageType message
                    && type.getType().getSimpleName().equals(name)) {
                return message;
            }
        }
        return null;
    }

    private void message(MessageType reading, MessageType written, String place) {
        if (!compared.add(List.of(reading, written))) {
            return;
        }
        for (Field old : written.getFieldsAndOneOfFields()) {
            Field now = ProtobufSchema.field(reading, old.getTag());
            if (now != null) {
                field(now, old, place + "/" + old.getTag());
            }
        }
        for (Field now : reading.getRequiredFields()) {
            Field old = ProtobufSchema.field(written, now.getTag());
            if (old == null || !old.isRequired()) {
                add(
                        "REQUIRED_FIELD_ADDED",
                        place + "/" + now.getTag(),
                        "field '" + now.getName() + "' is required, and may be missing there");
            }
        }
        reading.getOneOfs().forEach(oneOf -> fieldsThatMovedIn(oneOf, written, place));
        written.getOneOfs().forEach(oneOf -> fieldsThatAreGone(oneOf, reading, place));
    }

    /** Fields that could be set together before: only one of them is read now. */
    private void fieldsThatMovedIn(OneOf oneOf, MessageType written, String place) {
        Set<Integer> moved = new HashSet<>();
        boolean wasThere = false;
        for (Field field : oneOf.getFields()) {
            Field old = ProtobufSchema.field(written, field.getTag());
            if (old != null && oneOfWith(written, old) == null) {
                moved.add(field.getTag());
            } else if (old != null) {
                wasThere = true;
            }
        }
        if (moved.size() > 1 || (wasThere && !moved.isEmpty())) {
            add(
                    wasThere ? "FIELD_MOVED_TO_EXISTING_ONEOF" : "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
                    place + "/" + oneOf.getName(),
                    "fields " + moved + " could be set together with others of this oneof, and only one is kept");
        }
    }

    private void fieldsThatAreGone(OneOf oneOf, MessageType reading, String place) {
        boolean isStillThere = oneOf.getFields().stream().anyMatch(field -> {
            Field now = ProtobufSchema.field(reading, field.getTag());
            return now != null && oneOfWith(reading, now) != null;
        });
        for (Field old : oneOf.getFields()) {
            if (isStillThere && ProtobufSchema.field(reading, old.getTag()) == null) {
                add(
                        "ONEOF_FIELD_REMOVED",
                        place + "/" + oneOf.getName(),
                        "field '" + old.getName() + "' is gone, and the oneof looks empty where it was set");
            }
        }
    }

    private static @Nullable OneOf oneOfWith(MessageType message, Field field) {
        for (OneOf oneOf : message.getOneOfs()) {
            if (oneOf.getFields().contains(field)) {
                return oneOf;
            }
        }
        return null;
    }

    private void field(Field reading, Field written, String place) {
        ProtoType now = reading.getType();
        ProtoType old = written.getType();
        if (now == null || old == null) {
            return;
        }
        if (now.isMap() && old.isMap()) {
            type(now.getKeyType(), old.getKeyType(), place + "/key");
            type(now.getValueType(), old.getValueType(), place + "/value");
        } else if (now.isMap() || old.isMap()) {
            add("FIELD_KIND_CHANGED", place, "one of " + old + " and " + now + " is a map");
        } else {
            type(now, old, place);
            boolean isNumber = !writtenAs(reader, now).equals(MESSAGE)
                    && !writtenAs(reader, now).equals("text or bytes");
            if (reading.isRepeated() != written.isRepeated() && isNumber) {
                add(
                        "FIELD_NUMERIC_LABEL_CHANGED",
                        place,
                        "numbers that are repeated are written in another way than single ones");
            }
        }
    }

    private void type(@Nullable ProtoType now, @Nullable ProtoType old, String place) {
        if (now == null || old == null) {
            return;
        }
        String reads = writtenAs(reader, now);
        String wrote = writtenAs(writer, old);
        if (!reads.equals(wrote)) {
            boolean isScalar = !reads.equals(MESSAGE) && !wrote.equals(MESSAGE);
            add(
                    isScalar ? "FIELD_SCALAR_KIND_CHANGED" : "FIELD_KIND_CHANGED",
                    place,
                    old + " is written as " + wrote + ", and " + now + " is read as " + reads);
        } else if (reads.equals(MESSAGE)
                && reader.getType(now) instanceof MessageType reading
                && writer.getType(old) instanceof MessageType written) {
            message(reading, written, place);
        }
    }

    private static String writtenAs(Schema schema, ProtoType type) {
        if (type.isScalar()) {
            return String.valueOf(WRITTEN_AS.get(type));
        }
        return schema.getType(type) instanceof EnumType ? "a varint" : MESSAGE;
    }

    private void add(String kind, String place, String reason) {
        found.add(new Incompatibility(kind, place, reason));
    }
}
