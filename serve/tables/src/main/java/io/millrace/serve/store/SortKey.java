package io.millrace.serve.store;

/** One term of an order or of an index. */
public record SortKey(int column, boolean descending, boolean nullsFirst) {

    /** Applies direction and null placement to the comparison of two cells, which only counts if neither is null. */
    int order(boolean isLeftNull, boolean isRightNull, int comparison) {
        if (isLeftNull || isRightNull) {
            return nullsFirst ? Boolean.compare(isRightNull, isLeftNull) : Boolean.compare(isLeftNull, isRightNull);
        }
        return descending ? -comparison : comparison;
    }
}
