package io.millrace.serve.table;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Kind;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.store.Domain;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.RowLayout;
import io.millrace.serve.store.ValueType;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One condition on a column. In a query string {@code column=value} or {@code column.eq=value} is equality, and the
 * suffixes {@code .ne .gt .gte .lt .lte .in .contains .null} the others. All conditions of a query must hold.
 */
public record RowFilter(TableColumn column, Comparison comparison, String value) {

    private static final Pattern LISTED = Pattern.compile("\\G,(?:\"((?:[^\"]++|\"\")*+)\"|([^,\"]*+))(?=,|\\z)");

    /** How a column is compared with a value. */
    public enum Comparison {
        EQ,
        NE,
        GT,
        GTE,
        LT,
        LTE,
        /** Equal to one of a comma-separated list, in which a value can be quoted as in CSV. */
        IN,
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
        if (comparison == Comparison.IN) {
            var unused = alternatives(column, value); // checks them
        }
        boolean compares =
                comparison != Comparison.NULL && comparison != Comparison.CONTAINS && comparison != Comparison.IN;
        if (compares && column.kind().isNumber() && !isNumber(value)) {
            throw new QueryException(
                    "'" + value + "' is not a number, but column '" + column.name() + "' is " + column.type() + ".",
                    "Compare with a number, for example " + column.name() + ".gt=10.");
        }
        if (compares && column.kind().isTemporal()) {
            var unused = time(column, column.storage(), value); // checks it
        }
    }

    /** The value as a cell of the column; null if no cell is exactly this value, as for half a timestamp or a third decimal place. */
    @Nullable
    Object cell() {
        ValueType type = column.storage();
        TextType own = column.textType().orElse(null);
        if (own != null) {
            return own.hasSpellings()
                            || own.isJson()
                            || !own.canonicalIfValid(value).equals(value)
                    ? null
                    : type.parse(value);
        }
        Object cell = type.kind() == ValueType.Kind.JSON ? null : type.parse(value);
        return cell != null && order(type).applyAsInt(cell) == 0 ? cell : null;
    }

    /** Decides by a cell; see {@link ValueType}. */
    @FunctionalInterface
    interface CellTest {
        boolean accepts(@Nullable Object cell);
    }

    static Restriction allOf(List<RowFilter> filters, RowLayout layout, ColumnTypes types) {
        return filters.stream()
                .map(filter -> filter.restriction(layout, types))
                .reduce(Restriction.ALL, Restriction::and);
    }

    private Restriction restriction(RowLayout layout, ColumnTypes types) {
        Attribute stored = layout.column(layout.names().indexOf(column.name()));
        Domain domain = domain(types);
        if (domain != null) {
            return Restriction.of(stored, domain);
        }
        CellTest test = test(types);
        return Restriction.of(row -> test.accepts(row.cell(stored.column())));
    }

    /** Exactly the cells that pass; null if they are not ranges in the stored order. */
    private @Nullable Domain domain(ColumnTypes types) {
        ValueType type = column.storage();
        return switch (comparison) {
            case NULL -> value.equals("true") ? Domain.only(type, null) : Domain.notNull(type);
            case NE, CONTAINS -> null;
            case EQ -> {
                Object cell = cell();
                yield cell == null ? null : Domain.only(type, cell);
            }
            case IN -> {
                List<RowFilter> alternatives = alternatives(column, value);
                yield alternatives.stream().allMatch(each -> each.cell() != null) ? exactCells(alternatives) : null;
            }
            case GT, GTE, LT, LTE -> {
                Object cell = hasStoredOrder(types) ? cell() : null;
                yield cell == null
                        ? null
                        : accepts(1) ? Domain.above(type, cell, accepts(0)) : Domain.below(type, cell, accepts(0));
            }
        };
    }

    private boolean hasStoredOrder(ColumnTypes types) {
        return column.textType()
                        .filter(own -> own.family() != TextType.Family.UUID)
                        .isEmpty()
                && types.sortKeys(column).isEmpty();
    }

    /** The values of those equalities that are {@linkplain #cell cells}. */
    private Domain exactCells(List<RowFilter> equalities) {
        ValueType type = column.storage();
        return Domain.union(
                type,
                equalities.stream()
                        .map(RowFilter::cell)
                        .filter(Objects::nonNull)
                        .map(cell -> Domain.only(type, cell))
                        .toList());
    }

    /** A null passes only {@code .null=true}, as in SQL. */
    CellTest test(ColumnTypes types) {
        Domain domain = domain(types);
        if (domain != null) {
            return domain::contains;
        }
        Predicate<Object> test = switch (comparison) {
            case CONTAINS -> {
                ValueType type = column.storage();
                String part = value.toLowerCase(Locale.ROOT);
                yield cell -> type.text(cell).toLowerCase(Locale.ROOT).contains(part);
            }
            case IN -> anyOf(alternatives(column, value), types);
            case NE -> {
                CellTest isEqual = new RowFilter(column, Comparison.EQ, value).test(types);
                yield cell -> !isEqual.accepts(cell);
            }
            default -> {
                ToIntFunction<Object> order = order(types);
                yield cell -> accepts(order.applyAsInt(cell));
            }
        };
        return cell -> cell != null && test.test(cell);
    }

    /** Compares a cell with the value by their sort keys, if the type or the collation has any. */
    private ToIntFunction<Object> order(ColumnTypes types) {
        TextType own = column.textType().orElse(null);
        UnaryOperator<String> key = own != null
                ? types.sortKeys(column).orElse(own::canonicalIfValid)
                : comparison == Comparison.EQ ? null : types.sortKeys(column).orElse(null);
        ValueType type = column.storage();
        if (key == null) {
            return order(type);
        }
        String wanted = key.apply(value);
        return cell -> key.apply(type.text(cell)).compareTo(wanted);
    }

    /** Compares a cell with the value, which may be more precise than the column. */
    private ToIntFunction<Object> order(ValueType type) {
        Kind kind = column.kind();
        if (kind.isNumber()) {
            return cell -> compareNumbers(type.text(cell), value);
        } else if (kind.isTemporal()) {
            LocalDateTime time = time(column, type, value);
            return cell -> time(column, type, type.text(cell)).compareTo(time);
        }
        return kind == Kind.BOOL
                ? cell -> type.text(cell).compareToIgnoreCase(value)
                : cell -> type.text(cell).compareTo(value);
    }

    private static int compareNumbers(String left, String right) {
        try {
            int order = Double.compare(Double.parseDouble(left), Double.parseDouble(right));
            // A BIGINT or DECIMAL can differ beyond the 53 bits of a double.
            return order != 0 || left.equals(right) ? order : new BigDecimal(left).compareTo(new BigDecimal(right));
        } catch (NumberFormatException e) {
            return left.compareTo(right);
        }
    }

    private static LocalDateTime time(TableColumn column, ValueType type, String text) {
        LocalDateTime time = type.parseTime(text);
        if (time == null) {
            throw new QueryException(
                    "'" + text + "' is not a valid " + column.nullable().type() + " for column '" + column.name()
                            + "'.",
                    type.kind() == ValueType.Kind.TIME
                            ? "Write it as 09:30:00."
                            : "Write it as 2024-05-01, 2024-05-01T09:30:00Z or 2024-05-01T11:30:00+02:00. In a query string, + is %2B.");
        }
        return time;
    }

    private static List<RowFilter> alternatives(TableColumn column, String list) {
        List<RowFilter> filters = new ArrayList<>();
        Matcher item = LISTED.matcher("," + list);
        while (item.find()) {
            String quoted = item.group(1);
            filters.add(new RowFilter(
                    column, Comparison.EQ, quoted == null ? item.group(2) : quoted.replace("\"\"", "\"")));
            if (item.end() > list.length()) {
                return filters;
            }
        }
        throw new QueryException(
                "'" + column.name() + ".in' has a misplaced quote.",
                "Separate the values with commas. Put a value that contains a comma or a quote in double quotes, and double its quotes.");
    }

    private Predicate<Object> anyOf(List<RowFilter> equalities, ColumnTypes types) {
        Domain exact = exactCells(equalities);
        List<CellTest> others = equalities.stream()
                .filter(each -> each.cell() == null)
                .map(each -> each.test(types))
                .toList();
        return cell -> exact.contains(cell) || others.stream().anyMatch(test -> test.accepts(cell));
    }

    private boolean accepts(int order) {
        return switch (comparison) {
            case EQ -> order == 0;
            case NE -> order != 0;
            case GT -> order > 0;
            case GTE -> order >= 0;
            case LT -> order < 0;
            case LTE -> order <= 0;
            case IN, CONTAINS, NULL -> throw new IllegalStateException("not a comparison of order: " + comparison);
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
