package io.millrace.serve.table;

import io.millrace.serve.store.Selection;
import io.millrace.serve.store.ValueType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One condition on a column. In a query string {@code column=value} or {@code column.eq=value} is equality, and the
 * suffixes {@code .ne .gt .gte .lt .lte .contains .null} the others. All conditions of a query must hold.
 */
public record RowFilter(TableColumn column, Comparison comparison, String value) {

    /** How a column is compared with a value. */
    public enum Comparison {
        EQ,
        NE,
        GT,
        GTE,
        LT,
        LTE,
        CONTAINS,
        NULL;

        static @Nullable Comparison of(String suffix) {
            for (Comparison comparison : values()) {
                if (comparison.name().toLowerCase(Locale.ROOT).equals(suffix)) {
                    return comparison;
                }
            }
            return null;
        }
    }

    public RowFilter {
        if (comparison == Comparison.NULL && !value.equals("true") && !value.equals("false")) {
            throw new QueryException(
                    "'" + column.name() + ".null' takes true or false, not '" + value + "'.",
                    "Write " + column.name() + ".null=true for rows where the column is null.");
        }
        boolean compares = comparison != Comparison.NULL && comparison != Comparison.CONTAINS;
        if (compares && column.kind() == TableColumn.Kind.NUMBER && !isNumber(value)) {
            throw new QueryException(
                    "'" + value + "' is not a number, but column '" + column.name() + "' is " + column.type() + ".",
                    "Compare with a number, for example " + column.name() + ".gt=10.");
        }
    }

    /** The value as a cell of the column; null if no cell is exactly this value, as for half a timestamp or a third decimal place. */
    @Nullable
    Object cell(ValueType type) {
        Object cell = type.kind() == ValueType.Kind.JSON ? null : type.parse(value);
        return cell != null && RowOrder.compareValues(column.kind(), type.text(cell), value) == 0 ? cell : null;
    }

    /** A null passes only {@code .null=true}, as in SQL. */
    Selection.Test test(ValueType type) {
        if (comparison == Comparison.NULL) {
            boolean wantsNull = value.equals("true");
            return cell -> wantsNull == (cell == null);
        }
        if (comparison == Comparison.CONTAINS) {
            String part = value.toLowerCase(Locale.ROOT);
            return cell ->
                    cell != null && type.text(cell).toLowerCase(Locale.ROOT).contains(part);
        }
        Object other = cell(type);
        return cell -> cell != null
                && accepts(
                        other != null
                                ? type.compare(cell, other)
                                : RowOrder.compareValues(column.kind(), type.text(cell), value));
    }

    private boolean accepts(int order) {
        return switch (comparison) {
            case EQ -> order == 0;
            case NE -> order != 0;
            case GT -> order > 0;
            case GTE -> order >= 0;
            case LT -> order < 0;
            case LTE -> order <= 0;
            case CONTAINS, NULL -> throw new IllegalStateException("not a comparison of order: " + comparison);
        };
    }

    private static boolean isNumber(String text) {
        try {
            Double.parseDouble(text);
            return true;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
