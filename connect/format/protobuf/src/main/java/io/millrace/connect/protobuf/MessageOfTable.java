package io.millrace.connect.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.Locale;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;

/**
 * The file whose first message has a field for each column of a table. Readers know fields by their numbers, so one that has a number
 * keeps it, whatever order the columns have: a file that is there already gets only the fields that it lacks.
 */
final class MessageOfTable {
    private static final String TIMESTAMP_FILE = "google/protobuf/timestamp.proto";

    private boolean hasTimestamps;

    private MessageOfTable() {}

    /** @param name what the message may be called */
    static FileDescriptorProto create(String name, RowType type) {
        FileDescriptorProto empty = FileDescriptorProto.newBuilder()
                .setSyntax("proto3")
                .addMessageType(DescriptorProto.newBuilder().setName(camelCase(name)))
                .build();
        return extend(empty, type);
    }

    /** The same file if its first message has a field for each column. */
    static FileDescriptorProto extend(FileDescriptorProto file, RowType type) {
        MessageOfTable made = new MessageOfTable();
        FileDescriptorProto.Builder extended = file.toBuilder();
        made.addFields(type, extended.getMessageTypeBuilder(0));
        if (made.hasTimestamps && !extended.getDependencyList().contains(TIMESTAMP_FILE)) {
            extended.addDependency(TIMESTAMP_FILE);
        }
        return extended.build();
    }

    private void addFields(RowType type, DescriptorProto.Builder message) {
        int next = 1;
        for (FieldDescriptorProto field : message.getFieldList()) {
            next = Math.max(next, field.getNumber() + 1);
        }
        for (DescriptorProto.ReservedRange range : message.getReservedRangeList()) {
            next = Math.max(next, range.getEnd());
        }
        for (RowType.RowField column : type.getFields()) {
            FieldDescriptorProto known = message.getFieldList().stream()
                    .filter(field -> field.getName().equals(column.getName()))
                    .findFirst()
                    .orElse(null);
            if (known == null) {
                message.addField(field(column.getName(), column.getType(), next++, message));
            } else if (column.getType() instanceof RowType row) {
                extendNested(known.getTypeName(), row, message);
            }
        }
    }

    /** A row may have got fields, too. */
    private void extendNested(String typeName, RowType row, DescriptorProto.Builder message) {
        String name = typeName.substring(typeName.lastIndexOf('.') + 1);
        for (DescriptorProto.Builder nested : message.getNestedTypeBuilderList()) {
            if (nested.getName().equals(name)) {
                addFields(row, nested);
            }
        }
    }

    private FieldDescriptorProto field(String name, LogicalType type, int number, DescriptorProto.Builder message) {
        FieldDescriptorProto.Builder field =
                FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
        switch (type.getTypeRoot()) {
            case ARRAY -> {
                describe(name, ((ArrayType) type).getElementType(), field, message);
                field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
            }
            case MAP -> entry(name, ((MapType) type).getKeyType(), ((MapType) type).getValueType(), field, message);
            default -> {
                describe(name, type, field, message);
                field.setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
                if (type.isNullable() && field.getType() != FieldDescriptorProto.Type.TYPE_MESSAGE) {
                    // That is how 'optional' is written down: as the only field of a choice.
                    field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                    message.addOneofDecl(OneofDescriptorProto.newBuilder().setName("_" + name));
                }
            }
        }
        return field.build();
    }

    private void describe(
            String name, LogicalType type, FieldDescriptorProto.Builder field, DescriptorProto.Builder message) {
        switch (type.getTypeRoot()) {
            case BOOLEAN -> field.setType(FieldDescriptorProto.Type.TYPE_BOOL);
            case TINYINT, SMALLINT, INTEGER -> field.setType(FieldDescriptorProto.Type.TYPE_INT32);
            case BIGINT -> field.setType(FieldDescriptorProto.Type.TYPE_INT64);
            case FLOAT -> field.setType(FieldDescriptorProto.Type.TYPE_FLOAT);
            case DOUBLE -> field.setType(FieldDescriptorProto.Type.TYPE_DOUBLE);
            case CHAR, VARCHAR, DECIMAL, DATE, TIME_WITHOUT_TIME_ZONE ->
                field.setType(FieldDescriptorProto.Type.TYPE_STRING);
            case BINARY, VARBINARY -> field.setType(FieldDescriptorProto.Type.TYPE_BYTES);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> {
                field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(".google.protobuf.Timestamp");
                hasTimestamps = true;
            }
            case ROW -> {
                DescriptorProto.Builder nested = DescriptorProto.newBuilder().setName(camelCase(name));
                addFields((RowType) type, nested);
                message.addNestedType(nested);
                field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(nested.getName());
            }
            default ->
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "'" + name + "' is " + type.asSummaryString() + ", for which Protobuf has no field",
                        "Write its parts as columns of their own, or in another format.",
                        null);
        }
    }

    /** A map is written as a list of messages with a key and a value. */
    private void entry(
            String name,
            LogicalType key,
            LogicalType value,
            FieldDescriptorProto.Builder field,
            DescriptorProto.Builder message) {
        DescriptorProto.Builder entry = DescriptorProto.newBuilder()
                .setName(camelCase(name) + "Entry")
                .setOptions(MessageOptions.newBuilder().setMapEntry(true));
        FieldDescriptorProto.Builder keyField = FieldDescriptorProto.newBuilder()
                .setName("key")
                .setNumber(1)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        FieldDescriptorProto.Builder valueField = FieldDescriptorProto.newBuilder()
                .setName("value")
                .setNumber(2)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        describe(name, key, keyField, entry);
        describe(name, value, valueField, entry);
        message.addNestedType(entry.addField(keyField).addField(valueField));
        field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setTypeName(entry.getName())
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    }

    /** {@code SalesByCity} for {@code sales_by_city}. */
    private static String camelCase(String name) {
        StringBuilder camel = new StringBuilder();
        for (String part : name.split("[^A-Za-z0-9]+")) {
            if (!part.isEmpty()) {
                camel.append(part.substring(0, 1).toUpperCase(Locale.ROOT)).append(part.substring(1));
            }
        }
        return camel.isEmpty() || Character.isDigit(camel.charAt(0)) ? "Row" + camel : camel.toString();
    }
}
