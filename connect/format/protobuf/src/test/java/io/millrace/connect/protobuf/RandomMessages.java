package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Random rows that a message can hold. */
final class RandomMessages {
    private static final String[] TEXTS = {"", "a", "Straße", "日本", "somewhat longer than the others"};

    private final Random random;

    RandomMessages(long seed) {
        this.random = new Random(seed);
    }

    GenericRowData row(Descriptor message, RowType type) {
        GenericRowData row = new GenericRowData(type.getFieldCount());
        Set<OneofDescriptor> chosen = new HashSet<>();
        for (int i = 0; i < type.getFieldCount(); i++) {
            FieldDescriptor field = message.findFieldByName(type.getFieldNames().get(i));
            OneofDescriptor oneOf = field.getRealContainingOneof();
            if (random.nextInt(3) > 0 && (oneOf == null || chosen.add(oneOf))) {
                row.setField(i, value(field, type.getTypeAt(i)));
            }
        }
        return row;
    }

    private Object value(FieldDescriptor field, LogicalType type) {
        if (field.isMapField()) {
            Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                entries.put(
                        single(field.getMessageType().findFieldByNumber(1), ((MapType) type).getKeyType()),
                        single(field.getMessageType().findFieldByNumber(2), ((MapType) type).getValueType()));
            }
            return new GenericMapData(entries);
        } else if (field.isRepeated()) {
            Object[] elements = new Object[random.nextInt(4)];
            for (int i = 0; i < elements.length; i++) {
                elements[i] = single(field, ((ArrayType) type).getElementType());
            }
            return new GenericArrayData(elements);
        }
        return single(field, type);
    }

    private Object single(FieldDescriptor field, LogicalType type) {
        long number = random.nextInt(4) == 0 ? 0 : random.nextLong() >> random.nextInt(64);
        return switch (field.getJavaType()) {
            case INT -> (int) number;
            case LONG -> number;
            case FLOAT -> (float) number / 8;
            case DOUBLE -> (double) number / 8;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> StringData.fromString(TEXTS[random.nextInt(TEXTS.length)]);
            case BYTE_STRING -> TEXTS[random.nextInt(TEXTS.length)].getBytes(java.nio.charset.StandardCharsets.UTF_8);
            case ENUM -> {
                List<EnumValueDescriptor> values = field.getEnumType().getValues();
                yield StringData.fromString(
                        values.get(random.nextInt(values.size())).getName());
            }
            case MESSAGE -> row(field.getMessageType(), (RowType) type);
        };
    }
}
