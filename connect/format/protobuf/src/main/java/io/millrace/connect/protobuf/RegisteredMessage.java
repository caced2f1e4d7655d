package io.millrace.connect.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaRegistry;
import io.millrace.data.MillraceException;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The message that a table writes: the first one of its subject's newest schema, which gets the fields that it lacks. The registry hears
 * of it when the first event is written. Used by all writers of the table.
 */
final class RegisteredMessage {
    private static final String TYPE = "PROTOBUF";

    private final TableOptions options;
    private final SchemaRegistry registry;
    private final String subject;
    private final RowType type;
    private @Nullable Known known;

    /** @param id of the schema */
    record Known(Descriptor message, int id) {}

    RegisteredMessage(TableOptions options, RowType type) {
        this.options = options;
        this.registry = SchemaRegistry.withDescriptors(RegistryOptions.read(options));
        this.subject = RegistryOptions.subject(options);
        this.type = type;
        link(MessageOfTable.create(options.table().name(), type)); // refuses columns that have no form
    }

    synchronized Known get() {
        if (known == null) {
            known = find();
        }
        return known;
    }

    private Known find() {
        Optional<RegisteredSchema> newest =
                registry.latest(subject).filter(schema -> schema.type().equals(TYPE));
        if (newest.isPresent()) {
            FileDescriptor file = file(newest.get());
            FileDescriptorProto extended = MessageOfTable.extend(file.toProto(), type);
            if (extended.equals(file.toProto())) {
                return new Known(checked(file), newest.get().id());
            } else if (!newest.get().references().isEmpty()) {
                throw wrong(
                        "the schema lacks columns of the table, and imports others",
                        "Register one that has all columns.");
            }
            return register(extended);
        }
        return register(MessageOfTable.create(options.table().name(), type));
    }

    private FileDescriptor file(RegisteredSchema schema) {
        try {
            return RegisteredFile.of(schema);
        } catch (DecodeException e) {
            throw wrong(String.valueOf(e.getMessage()), null);
        }
    }

    private Known register(FileDescriptorProto file) {
        Descriptor message = checked(link(file));
        String descriptor = Base64.getEncoder().encodeToString(file.toByteArray());
        return new Known(message, registry.register(subject, TYPE, descriptor));
    }

    private FileDescriptor link(FileDescriptorProto file) {
        try {
            return RegisteredFile.link(file);
        } catch (DescriptorValidationException e) {
            throw wrong(
                    "the columns do not form a valid Protobuf message: " + e.getMessage(),
                    "Names have letters, digits and underscores; AS gives a column another one.");
        }
    }

    /** The first message, if its fields take all that the columns can hold. */
    private Descriptor checked(FileDescriptor file) {
        Descriptor message = file.getMessageTypes().get(0);
        check(message, type);
        return message;
    }

    private void check(Descriptor message, RowType row) {
        for (RowType.RowField column : row.getFields()) {
            FieldDescriptor field = message.findFieldByName(column.getName());
            if (field == null) {
                throw wrong(
                        "its message " + message.getName() + " has no field '" + column.getName() + "'",
                        "Register a schema that has it.");
            }
            check(field, column.getType());
        }
    }

    private void check(FieldDescriptor field, LogicalType type) {
        boolean fits = field.isMapField() ? type instanceof MapType : field.isRepeated() == type instanceof ArrayType;
        if (fits && type instanceof MapType map) {
            check(field.getMessageType().findFieldByNumber(1), map.getKeyType());
            check(field.getMessageType().findFieldByNumber(2), map.getValueType());
            return;
        }
        LogicalType single = type instanceof ArrayType array ? array.getElementType() : type;
        if (!fits || !ColumnFit.isWritable(field, single)) {
            throw wrong(
                    "field '" + field.getName() + "' of its schema is "
                            + field.getType().name().toLowerCase(Locale.ROOT) + ", and cannot hold "
                            + type.asSummaryString(),
                    "CAST the column, or write to another subject.");
        } else if (single instanceof RowType row) {
            check(field.getMessageType(), row);
        }
    }

    private MillraceException wrong(String message, @Nullable String hint) {
        return options.wrong("subject '" + subject + "' cannot be written to: " + message, hint);
    }
}
