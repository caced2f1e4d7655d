package io.millrace.connect.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.FieldSpelling;
import io.millrace.data.NotNativeException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Finds how to read messages into the columns of a table. What a field is that is not in a message follows Flink's format: in
 * {@code proto3} the default of its type, otherwise null; rows, arrays and maps are null; and with {@code read-default-values}
 * everything has its default. That the types fit, the planner has seen already.
 */
final class MessageReaders {
    private final boolean readDefaultValues;

    /** Whether the planner has compared the columns with the message. */
    private final boolean isChecked;

    private MessageReaders(boolean readDefaultValues, boolean isChecked) {
        this.readDefaultValues = readDefaultValues;
        this.isChecked = isChecked;
    }

    /** Of messages that a table names by their class. */
    static MessageReaders ofCheckedColumns(boolean readDefaultValues) {
        return new MessageReaders(readDefaultValues, true);
    }

    /**
     * Of messages whose schema comes with the events: fields are read as {@link ColumnFit} says, those that are not there are null, and
     * so is what an {@code optional} field does not say.
     */
    static MessageReaders ofAnySchema() {
        return new MessageReaders(false, false);
    }

    MessageReader of(Descriptor message, DecoderRequest request) {
        List<MessageReader.Field> fields = new ArrayList<>();
        Map<OneofDescriptor, Integer> oneOfs = new HashMap<>();
        RowType type = request.type();
        List<String> read = new ArrayList<>();
        for (int i = 0; i < type.getFieldCount(); i++) {
            String name = type.getFieldNames().get(i);
            if (request.columns().get(i) >= 0 && request.needed().get(i)) {
                FieldDescriptor field = field(message, name, type.getFieldNames());
                if (field == null) {
                    fields.add(
                            missing(name, type.getTypeAt(i), request.columns().get(i)));
                    continue;
                }
                read.add(field.getName());
                OneofDescriptor oneOf = field.getRealContainingOneof();
                int group = oneOf == null ? -1 : oneOfs.computeIfAbsent(oneOf, key -> oneOfs.size());
                fields.add(field(
                        field,
                        type.getTypeAt(i),
                        request.neededFields().get(i),
                        request.columns().get(i),
                        group,
                        readDefaultValues));
            }
        }
        oneOfs.forEach((oneOf, group) -> oneOf.getFields().stream()
                .filter(other -> !read.contains(other.getName()))
                .forEach(other -> fields.add(
                        new MessageReader.Field(other.getName(), other.getNumber(), null, -1, group, null, null))));
        return new MessageReader(fields);
    }

    private @Nullable FieldDescriptor field(Descriptor message, String name, List<String> columns) {
        FieldDescriptor field;
        try {
            String spelled = FieldSpelling.fieldOf(
                    name,
                    columns,
                    message.getFields().stream().map(FieldDescriptor::getName).toList());
            field = spelled == null ? null : message.findFieldByName(spelled);
        } catch (DecodeException e) {
            throw new ColumnFit.Misfit(String.valueOf(e.getMessage()));
        }
        if (isChecked && (field == null || field.getType() == FieldDescriptor.Type.GROUP)) {
            throw new NotNativeException(
                    "field '" + name + "' of message " + message.getFullName(),
                    "Each column must name a field of the message that is not a group.");
        }
        return field;
    }

    /** A column that the message has no field for: no field has number 0. */
    private static MessageReader.Field missing(String name, LogicalType type, int target) {
        if (!type.isNullable()) {
            throw new ColumnFit.Misfit("it has no '" + name + "', which is NOT NULL");
        }
        return new MessageReader.Field(name, 0, ProtoValues.NONE, target, -1, null, null);
    }

    private MessageReader.Field field(
            FieldDescriptor field,
            LogicalType type,
            @Nullable BitSet neededFields,
            int target,
            int oneOf,
            boolean hasDefault) {
        ProtoValue value;
        Function<List<@Nullable Object>, Object> whole = null;
        Object missing = null;
        if (field.isMapField() ? !(type instanceof MapType) : field.isRepeated() && !(type instanceof ArrayType)) {
            throw ColumnFit.misfit(field, type);
        }
        if (field.isMapField()) {
            value = entry(field.getMessageType(), (MapType) type);
            whole = MessageReaders::map;
            missing = hasDefault ? map(List.of()) : null;
        } else if (field.isRepeated()) {
            value = value(
                    field,
                    ((ArrayType) type).getElementType(),
                    null,
                    defaultValue(field, ((ArrayType) type).getElementType()));
            whole = elements -> new GenericArrayData(elements.toArray());
            missing = hasDefault ? new GenericArrayData(new Object[0]) : null;
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE && type instanceof RowType row) {
            MessageValue message = message(field.getMessageType(), row, neededFields);
            value = message;
            missing = hasDefault ? message.ofNothing() : null;
        } else {
            boolean isProto3 = field.getFile().toProto().getSyntax().equals("proto3");
            boolean isNeverNull = hasDefault || (isChecked ? isProto3 : !field.hasPresence() || !type.isNullable());
            missing = isNeverNull ? defaultValue(field, type) : null;
            value = value(field, type, null, missing);
        }
        return new MessageReader.Field(field.getName(), field.getNumber(), value, target, oneOf, whole, missing);
    }

    private ProtoValue value(
            FieldDescriptor field, LogicalType type, @Nullable BitSet neededFields, @Nullable Object missing) {
        ColumnFit fit = isChecked ? ColumnFit.asDeclared(type) : ColumnFit.of(field, type);
        ProtoValue value = valueAs(fit.read(), field, neededFields, missing);
        return fit.conversion() == null ? value : new ColumnFit.Converted(value, fit.conversion());
    }

    private ProtoValue valueAs(
            LogicalType type, FieldDescriptor field, @Nullable BitSet neededFields, @Nullable Object missing) {
        return switch (field.getJavaType()) {
            case INT, LONG, BOOLEAN -> new ProtoValues.OfNumber(field, type);
            case FLOAT, DOUBLE -> new ProtoValues.OfFloating(field);
            case STRING, BYTE_STRING -> new ProtoValues.OfBytes(field);
            case ENUM ->
                type.is(LogicalTypeFamily.CHARACTER_STRING)
                        ? new ProtoValues.OfEnum(field.getEnumType(), missing)
                        : new ProtoValues.OfNumber(field, type);
            case MESSAGE -> message(field.getMessageType(), (RowType) type, neededFields);
        };
    }

    private MessageValue message(Descriptor message, RowType type, @Nullable BitSet neededFields) {
        List<Boolean> needed = new ArrayList<>(Collections.nCopies(type.getFieldCount(), true));
        for (int i = 0; neededFields != null && i < needed.size(); i++) {
            needed.set(i, neededFields.get(i));
        }
        DecoderRequest request =
                new DecoderRequest(type, DecoderRequest.all(type).columns(), needed);
        return new MessageValue(of(message, request), type.getFieldCount());
    }

    /** An entry of a map is a message with a key and a value, which are never null. */
    private MessageValue entry(Descriptor entry, MapType type) {
        List<MessageReader.Field> fields = List.of(
                field(entry.findFieldByNumber(1), type.getKeyType(), null, 0, -1, true),
                field(entry.findFieldByNumber(2), type.getValueType(), null, 1, -1, true));
        return new MessageValue(new MessageReader(fields), fields.size());
    }

    private static Object map(List<@Nullable Object> entries) {
        // As in Flink, so that a map that is printed shows its entries in the same order; a function of the keys alone.
        Map<@Nullable Object, @Nullable Object> map = new HashMap<>();
        for (Object entry : entries) {
            RowData row = (RowData) entry;
            map.put(keyOrValue(row, 0), keyOrValue(row, 1));
        }
        return new GenericMapData(map);
    }

    private static @Nullable Object keyOrValue(RowData entry, int index) {
        return ((org.apache.flink.table.data.GenericRowData) entry).getField(index);
    }

    private @Nullable Object defaultValue(FieldDescriptor field, LogicalType type) {
        if (!isChecked) {
            ColumnFit fit = ColumnFit.of(field, type);
            Object value = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    ? message(field.getMessageType(), (RowType) fit.read(), null)
                            .ofNothing()
                    : defaultValueAs(fit.read(), field);
            try {
                return value == null || fit.conversion() == null
                        ? value
                        : fit.conversion().convert(value);
            } catch (DecodeException e) {
                return null; // an empty text is no date
            }
        }
        return defaultValueAs(type, field);
    }

    private static @Nullable Object defaultValueAs(LogicalType type, FieldDescriptor field) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return null;
        }
        Object value = field.isRepeated() ? null : field.getDefaultValue();
        if (value instanceof EnumValueDescriptor name) {
            return switch (type.getTypeRoot()) {
                case TINYINT -> (byte) name.getNumber();
                case SMALLINT -> (short) name.getNumber();
                case INTEGER -> name.getNumber();
                case BIGINT -> (long) name.getNumber();
                default -> StringData.fromString(name.getName());
            };
        } else if (value instanceof ByteString bytes) {
            return bytes.toByteArray();
        }
        if (value instanceof Integer number && type.is(LogicalTypeRoot.BIGINT)) {
            return number.longValue();
        }
        return value instanceof String text ? StringData.fromString(text) : value;
    }
}
