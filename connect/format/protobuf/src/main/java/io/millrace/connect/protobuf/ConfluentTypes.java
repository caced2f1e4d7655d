package io.millrace.connect.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.OptionalInt;

/** The messages and the field option that Confluent's serializers import from {@code confluent/*}. No library on Maven Central has them. */
final class ConfluentTypes {
    static final FileDescriptor DECIMAL = file(
            "confluent/type/decimal.proto",
            "Decimal",
            field("value", 1, FieldDescriptorProto.Type.TYPE_BYTES),
            field("precision", 2, FieldDescriptorProto.Type.TYPE_UINT32),
            field("scale", 3, FieldDescriptorProto.Type.TYPE_INT32));

    static final FileDescriptor VARIANT = file(
            "confluent/type/variant.proto",
            "Variant",
            field("metadata", 1, FieldDescriptorProto.Type.TYPE_BYTES),
            field("value", 2, FieldDescriptorProto.Type.TYPE_BYTES));

    /** Field numbers of the option {@code confluent.field_meta}, of the map {@code params} in it, and in an entry of that map. */
    private static final int FIELD_META = 1088;

    private static final int PARAMS = 2;
    private static final int KEY = 1;
    private static final int VALUE = 2;

    private ConfluentTypes() {}

    /** A parameter of the field's {@code confluent.field_meta}, such as {@code scale}; empty if it is absent or not an integer. */
    static OptionalInt intParameter(FieldDescriptor field, String name) {
        try {
            for (ByteString meta : values(field.getOptions().toByteString(), FIELD_META)) {
                for (ByteString entry : values(meta, PARAMS)) {
                    List<ByteString> value = values(entry, VALUE);
                    if (values(entry, KEY).contains(ByteString.copyFromUtf8(name)) && !value.isEmpty()) {
                        return OptionalInt.of(Integer.parseInt(value.get(0).toStringUtf8()));
                    }
                }
            }
            return OptionalInt.empty();
        } catch (InvalidProtocolBufferException | NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    private static List<ByteString> values(ByteString message, int number) throws InvalidProtocolBufferException {
        return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    }

    private static FieldDescriptorProto field(String name, int number, FieldDescriptorProto.Type type) {
        return FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setType(type)
                .build();
    }

    private static FileDescriptor file(String path, String message, FieldDescriptorProto... fields) {
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName(path)
                .setSyntax("proto3")
                .setPackage("confluent.type")
                .addMessageType(DescriptorProto.newBuilder().setName(message).addAllField(List.of(fields)))
                .build();
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[0]);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
