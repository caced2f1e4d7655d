package io.millrace.serve.store;

import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One term of an order or of an index.
 *
 * @param collation gives the text by which a value is ordered; null for the value itself, as in all indexes
 */
public record SortKey(
        int column,
        boolean descending,
        boolean nullsFirst,
        @Nullable UnaryOperator<String> collation) {
    public SortKey(int column, boolean descending, boolean nullsFirst) {
        this(column, descending, nullsFirst, null);
    }

    int compare(@Nullable Object left, @Nullable Object right, ValueType type) {
        return order(
                left == null,
                right == null,
                left == null || right == null ? 0 : type.compare(key(left, type), key(right, type)));
    }

    private Object key(Object cell, ValueType type) {
        return collation == null ? cell : collation.apply(type.text(cell)).getBytes(StandardCharsets.UTF_8);
    }

    /** Applies direction and null placement to the comparison of two cells, which only counts if neither is null. */
    int order(boolean isLeftNull, boolean isRightNull, int comparison) {
        if (isLeftNull || isRightNull) {
            return nullsFirst ? Boolean.compare(isRightNull, isLeftNull) : Boolean.compare(isLeftNull, isRightNull);
        }
        return descending ? -comparison : comparison;
    }
}
