package io.millrace.operators.aggregate;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.operators.SortOrder;
import io.millrace.plan.spec.SortField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Total orders of values in Flink's internal form. Arrays and rows are compared element by element. */
final class ValueOrder {
    private final boolean nullElementIsLast;

    ValueOrder(boolean nullElementIsLast) {
        this.nullElementIsLast = nullElementIsLast;
    }

    private Comparator<@Nullable Object> of(LogicalType type, boolean isAscending, boolean nullIsLast) {
        Comparator<Object> ascending = ascending(type);
        return (left, right) -> {
            if (left == null || right == null) {
                return left == null && right == null ? 0 : (left == null) == nullIsLast ? 1 : -1;
            }
            return isAscending ? ascending.compare(left, right) : ascending.compare(right, left);
        };
    }

    @SuppressWarnings("unchecked")
    private Comparator<Object> ascending(LogicalType type) {
        if (type instanceof ArrayType array) {
            return ofArrays(array.getElementType());
        } else if (type instanceof RowType row) {
            return ofRows(row.getChildren());
        } else if (type.is(LogicalTypeFamily.BINARY_STRING)) {
            return (left, right) -> Arrays.compareUnsigned((byte[]) left, (byte[]) right);
        } else if (!SortOrder.canSort(type)) {
            throw new MillraceException(
                    ErrorCode.SQL,
                    "An ordered aggregate cannot take values of type " + type.asSummaryString(),
                    "Convert the value to a string, for example with JSON_STRING.",
                    null);
        }
        return (left, right) -> ((Comparable<Object>) left).compareTo(right);
    }

    private Comparator<Object> ofArrays(LogicalType elementType) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(elementType.copy(true));
        Comparator<@Nullable Object> elements = of(elementType, true, nullElementIsLast);
        return (leftValue, rightValue) -> {
            ArrayData left = (ArrayData) leftValue;
            ArrayData right = (ArrayData) rightValue;
            for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
                int order = elements.compare(getter.getElementOrNull(left, i), getter.getElementOrNull(right, i));
                if (order != 0) {
                    return order;
                }
            }
            return Integer.compare(left.size(), right.size());
        };
    }

    private Comparator<Object> ofRows(List<LogicalType> types) {
        return ofRows(
                types,
                IntStream.range(0, types.size())
                        .mapToObj(index -> new SortField(index, true, nullElementIsLast))
                        .toList());
    }

    /** Compares {@link RowData} by some of its fields. */
    Comparator<Object> ofRows(List<LogicalType> types, List<SortField> fields) {
        List<Comparator<Object>> orders = new ArrayList<>();
        for (SortField field : fields) {
            LogicalType type = types.get(field.index());
            RowData.FieldGetter getter = RowData.createFieldGetter(type.copy(true), field.index());
            Comparator<@Nullable Object> values = of(type, field.isAscending(), field.nullIsLast());
            orders.add((left, right) ->
                    values.compare(getter.getFieldOrNull((RowData) left), getter.getFieldOrNull((RowData) right)));
        }
        return (left, right) -> {
            int order = 0;
            for (int i = 0; order == 0 && i < orders.size(); i++) {
                order = orders.get(i).compare(left, right);
            }
            return order;
        };
    }
}
