package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/** ARRAY. */
final class ArrayField extends JsonField {
    private final JsonField element;
    private final Class<?> elementClass;
    private final WrongValue wrong;

    ArrayField(ArrayType type, JsonOptions options) {
        super(options);
        this.element = of(type.getElementType(), options);
        this.elementClass = LogicalTypeUtils.toInternalConversionClass(type.getElementType());
        this.wrong = new WrongValue(type);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        column.appendInternal(readValue(cursor));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        if (cursor.peek() != '[') {
            throw otherKind(wrong, cursor);
        }
        cursor.enter();
        List<@Nullable Object> elements = new ArrayList<>();
        if (cursor.peek() == ']') {
            cursor.leave();
        } else {
            do {
                elements.add(element.read(cursor));
            } while (cursor.more(']'));
        }
        Object[] typed = (Object[]) Array.newInstance(elementClass, elements.size());
        return new GenericArrayData(elements.toArray(typed));
    }
}
