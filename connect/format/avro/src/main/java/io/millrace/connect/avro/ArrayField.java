package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/** ARRAY, from blocks of elements. */
final class ArrayField extends AvroField {
    private final AvroField element;
    private final Class<?> elementClass;

    ArrayField(ArrayType type, AvroField element) {
        this.element = element;
        this.elementClass = LogicalTypeUtils.toInternalConversionClass(type.getElementType());
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        column.appendInternal(read(in));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        List<@Nullable Object> elements = new ArrayList<>();
        int most = Blocks.most(in);
        for (long count = Blocks.next(in); count > 0; count = Blocks.next(in)) {
            for (long i = 0; i < count; i++) {
                elements.add(element.read(in));
                Blocks.check(in, elements.size(), most);
            }
        }
        Object[] typed = (Object[]) Array.newInstance(elementClass, elements.size());
        return new GenericArrayData(elements.toArray(typed));
    }
}
