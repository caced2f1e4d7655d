package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.function.UnaryOperator;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.jspecify.annotations.Nullable;

/** Writes the values of one field that are no list and no map: without its tag, or with it. */
final class FieldWriter {
    private final FieldDescriptor field;
    private final int tag;

    /** Of a message; null for what is none. */
    private final @Nullable MessageWriter message;

    /** Stands for null where there can be none. */
    private final Object forNull;

    /** Makes what is written of a value of the column. */
    private final UnaryOperator<Object> conversion;

    private final ByteSink scratch = new ByteSink();

    FieldWriter(
            FieldDescriptor field,
            @Nullable MessageWriter message,
            UnaryOperator<Object> conversion,
            String nullLiteral) {
        this.field = field;
        this.conversion = conversion;
        this.tag = field.getNumber() << 3 | field.getLiteType().getWireType();
        this.message = message;
        this.forNull = forNull(field, nullLiteral);
    }

    private static Object forNull(FieldDescriptor field, String nullLiteral) {
        return switch (field.getJavaType()) {
            case INT -> 0;
            case LONG -> 0L;
            case FLOAT -> 0f;
            case DOUBLE -> 0d;
            case BOOLEAN -> false;
            case STRING -> StringData.fromString(nullLiteral);
            case BYTE_STRING -> new byte[0];
            case ENUM -> field.getEnumType().getValues().get(0).getNumber();
            case MESSAGE -> new org.apache.flink.table.data.GenericRowData(0);
        };
    }

    void writeTagged(@Nullable Object value, ByteSink into) {
        into.putVarint(tag);
        write(value, into);
    }

    void write(@Nullable Object given, ByteSink into) {
        Object value = given == null ? forNull : conversion.apply(given);
        switch (field.getType()) {
            case DOUBLE -> into.putLittleEndian(Double.doubleToRawLongBits((double) value), Double.BYTES);
            case FLOAT -> into.putLittleEndian(Float.floatToRawIntBits((float) value), Float.BYTES);
            case FIXED64, SFIXED64 -> into.putLittleEndian(((Number) value).longValue(), Long.BYTES);
            case FIXED32, SFIXED32 -> into.putLittleEndian(((Number) value).longValue(), Integer.BYTES);
            case SINT32, SINT64 -> {
                long number = ((Number) value).longValue();
                into.putVarint((number << 1) ^ (number >> 63));
            }
            case UINT32 -> into.putVarint(Integer.toUnsignedLong(((Number) value).intValue()));
            case INT32, INT64, UINT64 -> into.putVarint(((Number) value).longValue());
            case BOOL -> into.put((byte) ((boolean) value ? 1 : 0));
            case ENUM -> into.putVarint(number(value));
            case STRING, BYTES -> {
                byte[] bytes = value instanceof StringData text ? text.toBytes() : (byte[]) value;
                into.putVarint(bytes.length);
                into.put(bytes);
            }
            case MESSAGE -> {
                scratch.clear();
                if (given != null && message != null) {
                    message.write((RowData) value, scratch);
                }
                into.putVarint(scratch.size());
                into.put(scratch.bytes(), 0, scratch.size());
            }
            case GROUP -> throw new IllegalStateException("groups are refused earlier");
        }
    }

    /** Whether a value is not written, because it is what a reader takes for one that is missing. */
    boolean isLeftOut(Object value) {
        if (field.hasPresence()) {
            return false;
        }
        return switch (field.getType()) {
            case DOUBLE -> Double.doubleToRawLongBits((double) value) == 0;
            case FLOAT -> Float.floatToRawIntBits((float) value) == 0;
            case BOOL -> !(boolean) value;
            case ENUM -> number(value) == 0;
            case STRING -> value.toString().isEmpty();
            case BYTES -> ((byte[]) value).length == 0;
            case MESSAGE, GROUP -> false;
            default -> ((Number) conversion.apply(value)).longValue() == 0;
        };
    }

    /** An enum is written as a number, whether the column has its name or that number. */
    private int number(Object value) {
        if (value instanceof Number number) {
            return number.intValue();
        }
        EnumDescriptor type = field.getEnumType();
        EnumValueDescriptor named = type.findValueByName(value.toString());
        if (named == null) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "'" + value + "' is not a symbol of enum " + type.getName(),
                    "They are: "
                            + String.join(
                                    ", ",
                                    type.getValues().stream()
                                            .map(EnumValueDescriptor::getName)
                                            .toList())
                            + ".",
                    null);
        }
        return named.getNumber();
    }

    /** A key of a map, as Java's classes have it: it decides the order of the entries. */
    Object orForNull(@Nullable Object key) {
        Object value = key == null ? forNull : key;
        return value instanceof StringData text ? text.toString() : value;
    }

    /** Whether many values lie behind one tag, with their length. */
    boolean isPacked() {
        return field.isPacked();
    }

    /** The tag of a value that has a length, such as a packed list. */
    int tagWithLength() {
        return field.getNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
