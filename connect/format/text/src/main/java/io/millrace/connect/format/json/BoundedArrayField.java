package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.plan.ArrayUses;
import java.util.Arrays;
import java.util.Objects;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.IntType;

/** An array column of PostgreSQL with a known {@linkplain ArrayUses use}. One that does not start at 1 is {@code {"first":3,"elements":[…]}}. */
final class BoundedArrayField extends JsonField {
    private final ArrayField elements;
    private final JsonField first;
    private final int highestSubscript;

    BoundedArrayField(ArrayType type, int highestSubscript, JsonOptions options) {
        super(options);
        this.elements = new ArrayField(type, options);
        this.first = of(new IntType(), options);
        this.highestSubscript = highestSubscript;
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        column.appendInternal(readValue(cursor));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        if (cursor.peek() != '{') {
            return elements.readValue(cursor);
        }
        cursor.enter();
        cursor.name();
        int firstSubscript = (Integer) Objects.requireNonNull(first.readValue(cursor));
        cursor.expect(',');
        cursor.name();
        GenericArrayData all = (GenericArrayData) elements.readValue(cursor);
        if (cursor.more('}')) {
            throw cursor.unexpected("the end of an array with bounds");
        }
        return highestSubscript == ArrayUses.ELEMENTS
                ? all
                : new GenericArrayData(fromOne(all.toObjectArray(), firstSubscript));
    }

    /** A subscript outside the bounds gives NULL. */
    private Object[] fromOne(Object[] given, long firstSubscript) {
        Object[] moved = Arrays.copyOf(given, highestSubscript);
        Arrays.setAll(moved, index -> {
            long from = index + 1 - firstSubscript;
            return from >= 0 && from < given.length ? given[(int) from] : null;
        });
        return moved;
    }
}
