package io.millrace.app.sql;

import io.millrace.planner.result.PlannedQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/** The order that a query asks for. */
final class RowOrder {
    private final List<PlannedQuery.SortColumn> columns;
    private final RowData.FieldGetter[] fields;

    RowOrder(List<PlannedQuery.SortColumn> columns, ClassLoader classLoader) {
        this.columns = List.copyOf(columns);
        this.fields = new RowData.FieldGetter[columns.size()];
        for (int i = 0; i < fields.length; i++) {
            LogicalType type = LogicalTypeParser.parse(columns.get(i).type(), classLoader);
            fields[i] = RowData.createFieldGetter(type, columns.get(i).index());
        }
    }

    /** What a row is sorted by. */
    Key keyOf(RowData row) {
        List<@Nullable Object> values = new ArrayList<>(fields.length);
        for (RowData.FieldGetter field : fields) {
            Object value = field.getFieldOrNull(row);
            // The row is used again, and text is in its memory.
            values.add(value instanceof StringData text ? new Bytes(text.toBytes()) : ownBytes(value));
        }
        return new Key(values);
    }

    private static @Nullable Object ownBytes(@Nullable Object value) {
        return value instanceof byte[] bytes ? new Bytes(bytes.clone()) : value;
    }

    int compare(Key one, Key other) {
        for (int i = 0; i < fields.length; i++) {
            int compared =
                    compare(columns.get(i), one.values().get(i), other.values().get(i));
            if (compared != 0) {
                return compared;
            }
        }
        return 0;
    }

    @SuppressWarnings("unchecked") // values of one column are of one class, and SQL sorts by comparable ones only
    private static int compare(PlannedQuery.SortColumn column, @Nullable Object one, @Nullable Object other) {
        if (one == null || other == null) {
            int nullFirst = (one == null ? 0 : 1) - (other == null ? 0 : 1);
            return column.isNullLast() ? -nullFirst : nullFirst;
        }
        int compared = ((Comparable<Object>) one).compareTo(other);
        return column.isDescending() ? -compared : compared;
    }

    /** The values of the columns that a row is sorted by. */
    record Key(List<@Nullable Object> values) {}

    /** Text as SQL compares it: by the bytes of UTF-8. */
    private record Bytes(byte[] value) implements Comparable<Bytes> {
        @Override
        public int compareTo(Bytes other) {
            return Arrays.compareUnsigned(value, other.value);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bytes bytes && Arrays.equals(value, bytes.value);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(value);
        }
    }
}
