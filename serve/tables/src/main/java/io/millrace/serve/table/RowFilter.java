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
import java.util.Set;
import java.util.TreeSet;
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
    Object cell(ValueType type) {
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

    /** The only cells that pass; empty if they cannot be listed. */
    List<Object> cells(ValueType type) {
        List<Object> cells = new ArrayList<>();
        for (RowFilter each : comparison == Comparison.IN ? alternatives(column, value) : List.of(this)) {
            Object cell = each.comparison == Comparison.EQ ? each.cell(type) : null;
            if (cell == null) {
                return List.of();
            }
            cells.add(cell);
        }
        return cells;
    }

    /** Decides by a cell; see {@link ValueType}. */
    @FunctionalInterface
    interface CellTest {
        boolean accepts(@Nullable Object cell);
    }

    static Restriction allOf(List<RowFilter> filters, RowLayout layout, ColumnTypes types) {
        Restriction all = Restriction.ALL;
        for (RowFilter filter : filters) {
            Attribute stored = layout.column(layout.names().indexOf(filter.column.name()));
            Domain domain = filter.domain(stored.type(), types);
            if (domain != null) {
                all = all.and(Restriction.of(stored, domain));
            } else {
                CellTest test = filter.test(stored.type(), types);
                all = all.and(Restriction.of(row -> test.accepts(row.cell(stored.column()))));
            }
        }
        return all;
    }

    /** Exactly the cells that pass; null if they are not ranges in the stored order. */
    private @Nullable Domain domain(ValueType type, ColumnTypes types) {
        return switch (comparison) {
            case NULL -> value.equals("true") ? Domain.only(type, null) : Domain.notNull(type);
            case NE, CONTAINS -> null;
            case EQ, IN -> {
                List<Object> cells = cells(type);
                yield cells.isEmpty()
                        ? null
                        : Domain.union(
                                type,
                                cells.stream()
                                        .map(cell -> Domain.only(type, cell))
                                        .toList());
            }
            case GT, GTE, LT, LTE -> {
                Object cell = column.textType()
                                        .filter(own -> own.family() != TextType.Family.UUID)
                                        .isPresent()
                                || types.sortKeys(column).isPresent()
                        ? null
                        : cell(type);
                yield cell == null
                        ? null
                        : accepts(1) ? Domain.above(type, cell, accepts(0)) : Domain.below(type, cell, accepts(0));
            }
        };
    }

    /** A null passes only {@code .null=true}, as in SQL. */
    CellTest test(ValueType type, ColumnTypes types) {
        if (comparison == Comparison.NULL) {
            boolean wantsNull = value.equals("true");
            return cell -> wantsNull == (cell == null);
        }
        if (comparison == Comparison.CONTAINS) {
            String part = value.toLowerCase(Locale.ROOT);
            return cell ->
                    cell != null && type.text(cell).toLowerCase(Locale.ROOT).contains(part);
        }
        if (comparison == Comparison.IN) {
            return anyOf(alternatives(column, value), type, types);
        }
        Object other = cell(type);
        TextType own = column.textType().orElse(null);
        if (own != null && (other == null || (comparison != Comparison.EQ && comparison != Comparison.NE))) {
            return byKeys(types.sortKeys(column).orElse(own::canonicalIfValid), type);
        }
        if (comparison != Comparison.EQ
                && comparison != Comparison.NE
                && types.sortKeys(column).isPresent()) {
            return byKeys(types.sortKeys(column).get(), type);
        }
        ToIntFunction<Object> order = other == null ? order(type) : cell -> type.compare(cell, other);
        return cell -> cell != null && accepts(order.applyAsInt(cell));
    }

    private CellTest byKeys(UnaryOperator<String> key, ValueType type) {
        String wanted = key.apply(value);
        return cell -> cell != null && accepts(key.apply(type.text(cell)).compareTo(wanted));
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
                    "'" + text + "' is not a valid " + column.type().replace(" NOT NULL", "") + " for column '"
                            + column.name() + "'.",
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

    private static CellTest anyOf(List<RowFilter> alternatives, ValueType type, ColumnTypes types) {
        Set<Object> cells = new TreeSet<>(type::compare);
        List<CellTest> inexact = new ArrayList<>();
        for (RowFilter alternative : alternatives) {
            Object cell = alternative.cell(type);
            if (cell == null) {
                inexact.add(alternative.test(type, types));
            } else {
                cells.add(cell);
            }
        }
        return cell -> cell != null && (cells.contains(cell) || inexact.stream().anyMatch(test -> test.accepts(cell)));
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
