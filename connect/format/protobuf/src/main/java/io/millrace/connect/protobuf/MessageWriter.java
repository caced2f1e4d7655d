package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.NotNativeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Writes rows as messages, with the bytes that the classes of Protobuf write: fields in the order of their numbers, nulls not at all. */
final class MessageWriter {
    private final List<Field> fields = new ArrayList<>();
    private final RowData.FieldGetter[] getters;
    private final String nullLiteral;
    private final boolean checksUnsigned;

    /** Writes a value that is not null. */
    @FunctionalInterface
    private interface ValueWriter {
        void write(Object value, ByteSink into);
    }

    private record Field(int number, int index, ValueWriter writer) {}

    /** @param nullLiteral the text for null in arrays and maps, which have none in Protobuf */
    MessageWriter(Descriptor message, RowType type, String nullLiteral) {
        this(message, type, nullLiteral, false);
    }

    /** For a schema from a registry. Its unsigned fields take the column's value, whereas Flink's format gives them the bits. */
    static MessageWriter ofRegistered(Descriptor message, RowType type) {
        return new MessageWriter(message, type, "", true);
    }

    private MessageWriter(Descriptor message, RowType type, String nullLiteral, boolean checksUnsigned) {
        this.checksUnsigned = checksUnsigned;
        this.nullLiteral = nullLiteral;
        this.getters = new RowData.FieldGetter[type.getFieldCount()];
        for (int i = 0; i < getters.length; i++) {
            getters[i] = RowData.createFieldGetter(type.getTypeAt(i).copy(true), i);
            FieldDescriptor field = message.findFieldByName(type.getFieldNames().get(i));
            if (field == null || field.getType() == FieldDescriptor.Type.GROUP) {
                throw new NotNativeException(
                        "field '" + type.getFieldNames().get(i) + "' of message " + message.getFullName(),
                        "Each column must name a field of the message that is not a group.");
            }
            fields.add(new Field(field.getNumber(), i, writer(field, type.getTypeAt(i))));
        }
        fields.sort(Comparator.comparingInt(Field::number));
    }

    void write(RowData row, ByteSink into) {
        write(index -> index < row.getArity() ? getters[index].getFieldOrNull(row) : null, into);
    }

    /** @param values by field of the row type */
    void write(IntFunction<@Nullable Object> values, ByteSink into) {
        for (Field field : fields) {
            Object value = values.apply(field.index());
            if (value != null) {
                field.writer().write(value, into);
            }
        }
    }

    private ValueWriter writer(FieldDescriptor field, LogicalType type) {
        if (field.isMapField()) {
            return map(field, (MapType) type);
        } else if (field.isRepeated()) {
            return array(field, ((ArrayType) type).getElementType());
        }
        FieldWriter writer = single(field, type);
        return (value, into) -> {
            if (!writer.isLeftOut(value)) {
                writer.writeTagged(value, into);
            }
        };
    }

    private FieldWriter single(FieldDescriptor field, LogicalType type) {
        MessageWriter message = field.getType() == FieldDescriptor.Type.MESSAGE
                ? new MessageWriter(
                        field.getMessageType(),
                        type instanceof RowType row ? row : ColumnFit.TIMESTAMP,
                        nullLiteral,
                        checksUnsigned)
                : null;
        UnaryOperator<Object> conversion =
                checksUnsigned && ColumnFit.isUnsigned(field) ? WrittenValues.unsigned(field) : WrittenValues.of(type);
        return new FieldWriter(field, message, conversion, nullLiteral);
    }

    private ValueWriter array(FieldDescriptor field, LogicalType elementType) {
        FieldWriter element = single(field, elementType);
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(elementType.copy(true));
        ByteSink packed = new ByteSink();
        return (value, into) -> {
            ArrayData array = (ArrayData) value;
            packed.clear();
            for (int i = 0; i < array.size(); i++) {
                if (element.isPacked()) {
                    element.write(getter.getElementOrNull(array, i), packed);
                } else {
                    element.writeTagged(getter.getElementOrNull(array, i), into);
                }
            }
            if (packed.size() > 0) {
                putWithLength(element, packed, into);
            }
        };
    }

    private ValueWriter map(FieldDescriptor field, MapType type) {
        FieldWriter key = single(field.getMessageType().findFieldByNumber(1), type.getKeyType());
        FieldWriter value = single(field.getMessageType().findFieldByNumber(2), type.getValueType());
        FieldWriter whole = new FieldWriter(field, null, UnaryOperator.identity(), nullLiteral);
        ArrayData.ElementGetter keys =
                ArrayData.createElementGetter(type.getKeyType().copy(true));
        ArrayData.ElementGetter values =
                ArrayData.createElementGetter(type.getValueType().copy(true));
        ByteSink entry = new ByteSink();
        return (object, into) -> {
            MapData map = (MapData) object;
            Map<Object, Integer> indexes = new HashMap<>();
            for (int i = 0; i < map.size(); i++) {
                indexes.put(key.orForNull(keys.getElementOrNull(map.keyArray(), i)), i);
            }
            indexes.forEach((name, index) -> {
                entry.clear();
                key.writeTagged(keys.getElementOrNull(map.keyArray(), index), entry);
                value.writeTagged(values.getElementOrNull(map.valueArray(), index), entry);
                putWithLength(whole, entry, into);
            });
        };
    }

    private static void putWithLength(FieldWriter field, ByteSink value, ByteSink into) {
        into.putVarint(field.tagWithLength());
        into.putVarint(value.size());
        into.put(value.bytes(), 0, value.size());
    }
}
