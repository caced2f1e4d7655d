package io.millrace.serve.store;

import org.jspecify.annotations.Nullable;

/** One term of an order or of an index. */
public record SortKey(Attribute attribute, boolean descending, boolean nullsFirst) {
    /** With NULL as the largest value, as in all indexes. */
    public SortKey(Attribute attribute, boolean descending) {
        this(attribute, descending, descending);
    }

    SortKey reversed() {
        return new SortKey(attribute, !descending, !nullsFirst);
    }

    int compare(@Nullable Object left, @Nullable Object right) {
        return order(
                left == null,
                right == null,
                left == null || right == null ? 0 : attribute.type().compare(left, right));
    }

    /** Applies direction and null placement to the comparison of two cells, which only counts if neither is null. */
    int order(boolean isLeftNull, boolean isRightNull, int comparison) {
        if (isLeftNull || isRightNull) {
            return nullsFirst ? Boolean.compare(isRightNull, isLeftNull) : Boolean.compare(isLeftNull, isRightNull);
        }
        return descending ? -comparison : comparison;
    }
}
