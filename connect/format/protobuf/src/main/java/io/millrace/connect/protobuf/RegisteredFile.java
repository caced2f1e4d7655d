package io.millrace.connect.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.LocalizedTextProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.registry.RegisteredSchema;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A file of Protobuf that a registry has, with those that it imports. */
final class RegisteredFile {
    /** What everybody may import without a reference. */
    private static final List<FileDescriptor> STANDARD = List.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            SourceContextProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor(),
            CalendarPeriodProto.getDescriptor(),
            ColorProto.getDescriptor(),
            DateProto.getDescriptor(),
            DateTimeProto.getDescriptor(),
            DayOfWeekProto.getDescriptor(),
            DecimalProto.getDescriptor(),
            ExprProto.getDescriptor(),
            FractionProto.getDescriptor(),
            IntervalProto.getDescriptor(),
            LatLngProto.getDescriptor(),
            LocalizedTextProto.getDescriptor(),
            MoneyProto.getDescriptor(),
            MonthProto.getDescriptor(),
            PhoneNumberProto.getDescriptor(),
            PostalAddressProto.getDescriptor(),
            QuaternionProto.getDescriptor(),
            TimeOfDayProto.getDescriptor(),
            ConfluentTypes.DECIMAL,
            ConfluentTypes.VARIANT);

    private RegisteredFile() {}

    /** @param schema as a registry gives it that was asked for descriptors */
    static FileDescriptor of(RegisteredSchema schema) throws DecodeException {
        Map<String, FileDescriptor> known = new HashMap<>();
        STANDARD.forEach(file -> known.put(file.getName(), file));
        for (RegisteredSchema.Reference reference : schema.references()) {
            known.put(reference.name(), link(reference.name(), reference.text(), known));
        }
        return link("schema " + schema.id(), schema.text(), known);
    }

    private static FileDescriptor link(String name, String descriptor, Map<String, FileDescriptor> known)
            throws DecodeException {
        try {
            FileDescriptorProto file =
                    FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(descriptor)).toBuilder()
                            .setName(name)
                            .build();
            return link(file, known);
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new DecodeException(
                    "the registry gives no descriptor of '" + name
                            + "' when it is asked with '?format=serialized'; with a class of the message, format 'protobuf' reads it");
        } catch (DescriptorValidationException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    /** Some registries know more files than they give references for: what is of their types cannot be read, all else can. */
    static FileDescriptor link(FileDescriptorProto file, Map<String, FileDescriptor> known)
            throws DescriptorValidationException {
        FileDescriptor[] imports = file.getDependencyList().stream()
                .map(known::get)
                .filter(Objects::nonNull)
                .toArray(FileDescriptor[]::new);
        return FileDescriptor.buildFrom(file, imports, true);
    }

    /** What a file can import that a table makes. */
    static FileDescriptor link(FileDescriptorProto file) throws DescriptorValidationException {
        Map<String, FileDescriptor> known = new HashMap<>();
        STANDARD.forEach(each -> known.put(each.getName(), each));
        return link(file, known);
    }
}
