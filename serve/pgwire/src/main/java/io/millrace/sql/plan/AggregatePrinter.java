package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.WindowBound;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/** Prints the calls of aggregate and window functions. */
final class AggregatePrinter {
    /** Leaves room for the fraction of a distance. */
    private static final int RANGE_SCALE = 10;

    private final ScalarPrinter scalars;

    AggregatePrinter(ScalarPrinter scalars) {
        this.scalars = scalars;
    }

    /** @param over the OVER clause; empty for a group */
    String print(Aggregation call, String over) {
        if (!(call.function() instanceof FunctionIdentifier.BuiltIn function)) {
            throw new UnprintableException("The function " + call.function().displayName());
        }
        List<String> arguments = map(call.arguments(), scalars::print);
        String suffix =
                (call.filter().equals(Scalars.TRUE) ? "" : " FILTER (WHERE " + scalars.print(call.filter()) + ")")
                        + over;
        String distinct = call.isDistinct() ? "DISTINCT " : "";
        String rest = "(" + distinct + String.join(", ", arguments) + ")" + suffix;
        String sql = switch (function.name()) {
            case "COUNT",
                    "SUM",
                    "AVG",
                    "MIN",
                    "MAX",
                    "ROW_NUMBER",
                    "RANK",
                    "DENSE_RANK",
                    "PERCENT_RANK",
                    "CUME_DIST",
                    "NTILE",
                    "LAG",
                    "LEAD" -> function.name() + rest;
            case "$SUM0" -> "coalesce(sum" + rest + ", 0)";
            case "$WELFORD_M2$1" -> squaredDeviations(arguments.get(0), distinct, suffix);
            case "ARRAY_AGG", "FOUND_VALUES" -> "list" + rest;
            default ->
                extra(
                        ExtraAggregate.parse(function.name())
                                .orElseThrow(() -> new UnprintableException("The function " + function.name())),
                        distinct,
                        arguments,
                        suffix);
        };
        return Representation.cast(sql, call.result().type());
    }

    /** DuckDB fails for NaN and the infinities, where PostgreSQL gives NaN. */
    private static String squaredDeviations(String value, String distinct, String suffix) {
        String isFinite = "isfinite(" + value + ")";
        String rest = "(" + distinct + "CASE WHEN " + isFinite + " THEN " + value + " END)" + suffix;
        return "CASE WHEN NOT bool_and(" + isFinite + ")" + suffix + " THEN 'NaN'::DOUBLE ELSE var_pop" + rest
                + " * count" + rest + " END";
    }

    private static String extra(ExtraAggregate function, String distinct, List<String> all, String suffix) {
        int count = all.size() - function.order().size();
        String arguments = distinct + String.join(", ", all.subList(0, count));
        String order = orderBy(map(
                function.order(), key -> sortKey(all.get(count + key.index()), key.isAscending(), key.nullIsLast())));
        String plain = function.kind() + "(" + arguments + ")" + suffix;
        return switch (function.kind()) {
            case ARRAY_AGG -> "list(" + arguments + order + ")" + suffix;
            // DuckDB's own functions need the fraction as a literal, and the plan has it in a column.
            case PERCENTILE_CONT, PERCENTILE_DISC ->
                (function.kind() == ExtraAggregate.Kind.PERCENTILE_CONT ? "continuous" : "discrete")
                        + "_percentile(list_sort(list(" + all.get(1) + ")" + suffix
                        + (function.order().get(0).isAscending() ? ", 'ASC'" : ", 'DESC'") + ", 'NULLS LAST'), max("
                        + arguments + "))";
            case MODE -> "list_mode(list(" + all.get(0) + order + ")" + suffix + ")";
            case CORR, REGR_SLOPE, REGR_INTERCEPT, REGR_R2 -> "nullif(" + plain + ", 'NaN')";
            case REGR_SXX ->
                !distinct.isEmpty() ? plain : squaredDeviations(paired(all.get(1), all.get(0)), distinct, suffix);
            case REGR_SYY ->
                !distinct.isEmpty() ? plain : squaredDeviations(paired(all.get(0), all.get(1)), distinct, suffix);
            default -> plain;
        };
    }

    private static String paired(String value, String other) {
        return "CASE WHEN " + other + " IS NOT NULL THEN " + value + " END";
    }

    private static String sortKey(String value, boolean isAscending, boolean nullIsLast) {
        return value + (isAscending ? " ASC" : " DESC") + (nullIsLast ? " NULLS LAST" : " NULLS FIRST");
    }

    private static String orderBy(List<String> keys) {
        return keys.isEmpty() ? "" : " ORDER BY " + String.join(", ", keys);
    }

    static String order(List<SortKey> keys) {
        return orderBy(map(keys, key -> sortKey(NodePrinter.name(key.column()), key.isAscending(), key.nullIsLast())));
    }

    static String over(List<Column> partition, String rest) {
        return " OVER (" + (partition.isEmpty() ? "" : "PARTITION BY " + NodePrinter.names(partition)) + rest + ")";
    }

    String over(WindowNode window) {
        WindowNode.Frame frame = window.frame();
        List<WindowBound> bounds = List.of(frame.lower(), frame.upper());
        String unit = frame.isRows()
                ? " ROWS"
                : bounds.stream().anyMatch(WindowBound.Groups.class::isInstance) ? " GROUPS" : " RANGE";
        boolean hasDistance = unit.equals(" RANGE")
                && bounds.stream()
                        .anyMatch(
                                bound -> bound instanceof WindowBound.Bounded || bound instanceof WindowBound.Calendar);
        if (hasDistance && frame.exclusion() != Exclusion.NO_OTHERS) {
            throw new UnprintableException("This frame"); // DuckDB can leave other rows out of its aggregates
        }
        String order = hasDistance
                ? orderBy(
                        map(window.order(), key -> sortKey(rangeKey(key, bounds), key.isAscending(), key.nullIsLast())))
                : order(window.order());
        // The frame of a row whose key is NULL ends at its peers, whatever the distance.
        UnaryOperator<String> ofRow =
                distance -> hasDistance && reachesNull(window.order().get(0), bounds)
                        ? "(CASE WHEN " + NodePrinter.name(window.order().get(0).column()) + " IS NULL THEN ("
                                + distance + ") - (" + distance + ") ELSE " + distance + " END)"
                        : distance;
        UnaryOperator<String> ofEnd = hasDistance && isPreceding(frame.upper())
                ? distance -> nullAtPeers(window.order().get(0).column(), distance)
                : ofRow;
        return over(
                window.partition(),
                order + unit + " BETWEEN " + bound(frame.lower(), ofRow) + " AND " + bound(frame.upper(), ofEnd)
                        + (frame.exclusion() == Exclusion.NO_OTHERS
                                ? ""
                                : " EXCLUDE " + frame.exclusion().name().replace('_', ' ')));
    }

    /**
     * The sort key in a type to which DuckDB adds the distances as PostgreSQL does. If the other end is unbounded, DuckDB also searches the rows whose key is
     * NULL, and reads arbitrary values there. So NULL is replaced by a value beyond all others.
     */
    private static String rangeKey(SortKey key, List<WindowBound> bounds) {
        String name = NodePrinter.name(key.column());
        LogicalType type = key.column().type();
        String sign = key.isAscending() == key.nullIsLast() ? "" : "-";
        boolean reachesNull = reachesNull(key, bounds);
        BinaryOperator<String> widened =
                (wide, far) -> reachesNull ? "coalesce(" + name + "::" + wide + ", '" + far + "')" : name + "::" + wide;
        if (type.is(LogicalTypeFamily.TIMESTAMP)) {
            boolean isZoned = bounds.stream()
                    .anyMatch(bound -> bound instanceof WindowBound.Calendar calendar
                            && !calendar.zone().isEmpty());
            return (isZoned ? "make_timestamptz(" : "make_timestamp(") + widened.apply("BIGINT", sign + "4e18") + ")";
        } else if (type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)) {
            return widened.apply("DOUBLE", sign + "Infinity");
        }
        int scale = Math.max(RANGE_SCALE, type instanceof DecimalType decimal ? decimal.getScale() : 0);
        return widened.apply("DECIMAL(38," + scale + ")", sign + "9e" + (37 - scale));
    }

    private static boolean isPreceding(WindowBound bound) {
        return (bound instanceof WindowBound.Bounded distance && distance.isPreceding())
                || (bound instanceof WindowBound.Calendar calendar && calendar.isPreceding());
    }

    /**
     * A distance that is NULL where it leads to the row's own peers. DuckDB then ends the frame behind them. Its search would start from an uninitialized hint in a
     * partition's first row, and sometimes end among them.
     */
    private static String nullAtPeers(Column key, String distance) {
        String name = NodePrinter.name(key);
        String moves =
                key.type().is(LogicalTypeFamily.APPROXIMATE_NUMERIC) ? "isfinite(" + name + ")" : name + " IS NOT NULL";
        return "(CASE WHEN " + moves + " THEN nullif(" + distance + ", (" + distance + ") - (" + distance + ")) END)";
    }

    private static boolean reachesNull(SortKey key, List<WindowBound> bounds) {
        return bounds.contains(
                key.nullIsLast() ? new WindowBound.UnboundedFollowing() : new WindowBound.UnboundedPreceding());
    }

    private String bound(WindowBound bound, UnaryOperator<String> ofRow) {
        if (bound instanceof WindowBound.Bounded distance) {
            String offset = scalars.print(distance.offset());
            return at(
                    ofRow.apply(
                            distance.offset().type().is(LogicalTypeFamily.INTERVAL)
                                    ? "to_microseconds(1000 * " + offset + ")"
                                    : offset),
                    distance.isPreceding());
        } else if (bound instanceof WindowBound.Groups groups) {
            return at(String.valueOf(groups.count()), groups.isPreceding());
        } else if (bound instanceof WindowBound.Calendar calendar) {
            Interval parts = Interval.parse(calendar.interval());
            return at(
                    ofRow.apply("(to_months(" + parts.months() + ") + to_days(" + parts.days() + ") + to_microseconds("
                            + parts.micros() + "))"),
                    calendar.isPreceding());
        } else if (bound instanceof WindowBound.Infinite) {
            throw new UnprintableException("An infinite distance");
        }
        return bound instanceof WindowBound.CurrentRow
                ? "CURRENT ROW"
                : at("UNBOUNDED", bound instanceof WindowBound.UnboundedPreceding);
    }

    private static String at(String distance, boolean isPreceding) {
        return distance + (isPreceding ? " PRECEDING" : " FOLLOWING");
    }
}
