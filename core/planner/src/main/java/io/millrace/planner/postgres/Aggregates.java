package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Column;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.Arithmetic;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Matrices;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of an aggregate function, of a group or over a window. Most become one or more of the engine's, and a kernel that combines them. */
final class Aggregates {
    private static final Set<String> OF_ONE = Set.of(
            "count",
            "approx_count_distinct",
            "sum",
            "avg",
            "min",
            "max",
            "bool_and",
            "bool_or",
            "every",
            "bit_and",
            "bit_or",
            "array_agg",
            "json_agg",
            "jsonb_agg",
            "variance",
            "var_samp",
            "var_pop",
            "stddev",
            "stddev_samp",
            "stddev_pop");
    private static final Set<String> OF_TWO = Set.of(
            "string_agg",
            "json_object_agg",
            "jsonb_object_agg",
            "corr",
            "covar_pop",
            "covar_samp",
            "regr_avgx",
            "regr_avgy",
            "regr_count",
            "regr_intercept",
            "regr_r2",
            "regr_slope",
            "regr_sxx",
            "regr_sxy",
            "regr_syy");
    private static final Set<String> NEVER_NULL = Set.of(
            "COUNT", "$REGR_COUNT", "$SUM0", "ROW_NUMBER", "RANK", "DENSE_RANK", "PERCENT_RANK", "CUME_DIST", "NTILE");
    private static final Set<String> WITHIN_GROUP = Set.of("percentile_cont", "percentile_disc", "mode");

    private final Binding binding;
    private final Casts casts;
    private final Expr.Modifiers modifiers;
    private final List<Block.Order> order;
    private final @Nullable Value filter;
    private final Placement placement;

    /** Where aggregates are computed: for groups, over a window, or for a match. */
    interface Placement {
        /** Makes a call a value of the query. */
        Value place(Aggregation call);

        /** The order in which values are collected by a call that names none. */
        default List<Block.Order> inputOrder() {
            return List.of();
        }

        /** Otherwise averages and variances are made of their parts here. */
        default boolean hasAverages() {
            return false;
        }
    }

    Aggregates(
            Binding binding,
            Expr.Modifiers modifiers,
            List<Block.Order> order,
            @Nullable Value filter,
            Placement placement) {
        this.binding = binding;
        this.casts = binding.casts;
        this.modifiers = modifiers;
        this.order = order;
        this.filter = filter;
        this.placement = placement;
    }

    static Set<String> names() {
        return Stream.of(OF_ONE, OF_TWO, WITHIN_GROUP)
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static boolean has(String name) {
        return OF_ONE.contains(name) || OF_TWO.contains(name) || WITHIN_GROUP.contains(name);
    }

    /** Whether the result depends on the order of the rows. */
    static boolean collects(String name) {
        return name.endsWith("_agg");
    }

    Value call(String name, List<Value> arguments) {
        if (WITHIN_GROUP.contains(name) != modifiers.isWithinGroup()) {
            throw new Invalid(
                    modifiers.isWithinGroup()
                            ? name + " cannot have WITHIN GROUP"
                            : name + " needs WITHIN GROUP (ORDER BY …)",
                    null);
        } else if (modifiers.isWithinGroup()) {
            return withinGroup(name, arguments);
        } else if (name.equals("count") && arguments.isEmpty()) {
            return filter != null && modifiers.over() != null
                    ? skipping("COUNT", Type.INT8, Literals.integer(1))
                    : skipping("COUNT", Type.INT8);
        } else if (arguments.size() != (OF_ONE.contains(name) ? 1 : 2)) {
            throw Functions.noSuchForm(name, arguments, List.of());
        }
        Value value = modifiers.isDistinct() && !arguments.get(0).type().hasSpellings()
                ? casts.groupable(arguments.get(0))
                : casts.resolved(arguments.get(0));
        Value result = switch (name) {
            case "count" ->
                skipping("COUNT", Type.INT8, modifiers.isDistinct() ? casts.identity(arguments.get(0)) : value);
            case "approx_count_distinct" -> placed(unplaced("COUNT", Type.INT8, passing(casts.identity(value))), true);
            case "sum" ->
                value.type().equals(Type.MONEY)
                        ? casts.exactly(Objects.requireNonNull(sum(value)), Type.MONEY)
                        : sum(value);
            case "avg" -> average(value);
            case "min", "max" -> extreme(name.toUpperCase(Locale.ROOT), value);
            case "bool_and", "every", "bool_or" ->
                skipping(
                        name.equals("bool_or") ? "MAX" : "MIN", Type.BOOL, casts.implicit(arguments.get(0), Kind.BOOL));
            case "bit_and", "bit_or" -> value.kind().isInteger() ? bits(value, name.equals("bit_and")) : null;
            case "variance", "var_samp", "var_pop", "stddev", "stddev_samp", "stddev_pop" -> spread(name, value);
            default -> collects(name) ? collected(name, value, arguments) : ofPairs(name, arguments);
        };
        if (result == null) {
            throw Functions.noSuchForm(name, arguments, List.of());
        }
        return result;
    }

    /** A function that the user has written in Java. */
    Value java(Call call) {
        if (!order.isEmpty() || (filter != null && modifiers.over() != null)) {
            throw Invalid.unsupported("ORDER BY, or FILTER over a window, for a function in Java", null);
        }
        return placed(unplaced(call), modifiers.isDistinct());
    }

    /** A call whose result has no column yet, so that equal calls are equal. */
    static Aggregation unplaced(String function, Type type, Value... arguments) {
        return unplaced(BuiltIns.call(
                function,
                type.ofColumn().copy(!NEVER_NULL.contains(function)),
                map(List.of(arguments), Value::expression)));
    }

    private static Aggregation unplaced(Call call) {
        return new Aggregation(
                new Column(-1, call.function().displayName().toLowerCase(Locale.ROOT), call.type()),
                call.function(),
                call.operands(),
                TRUE,
                false,
                false);
    }

    /** A function that skips NULL. */
    private Value skipping(String function, Type type, Value... arguments) {
        return placed(
                unplaced(function, type, passing(arguments)),
                modifiers.isDistinct() && !function.equals("MIN") && !function.equals("MAX"));
    }

    /** A window has no FILTER, so the rows that fail it give NULL. */
    private Value[] passing(Value... arguments) {
        Value condition = modifiers.over() == null ? null : filter;
        return condition == null
                ? arguments
                : Stream.of(arguments)
                        .map(each -> BuiltIns.onlyIf(condition, each))
                        .toArray(Value[]::new);
    }

    /** The sort keys follow the arguments. */
    private Value ordered(String function, Type type, List<Value> arguments, List<Block.Order> keys) {
        List<SortField> fields =
                zip(range(keys.size()), keys, (i, key) -> new SortField(i, !key.isDescending(), !key.isNullFirst()));
        return placed(
                unplaced(
                        extra(function, fields),
                        type,
                        concat(arguments, map(keys, Block.Order::value)).toArray(Value[]::new)),
                modifiers.isDistinct());
    }

    static String extra(String function, List<SortField> order) {
        return new ExtraAggregate(ExtraAggregate.Kind.named(function).orElseThrow(), order).plannedName();
    }

    private Value placed(Aggregation call, boolean isDistinct) {
        Expression condition = filter == null || modifiers.over() != null
                ? TRUE
                : (filter.isNullable() ? BuiltIns.test("IS TRUE", filter) : filter).expression();
        return placement.place(
                new Aggregation(call.result(), call.function(), call.arguments(), condition, isDistinct, false));
    }

    private @Nullable Value sum(Value value) {
        return switch (value.kind()) {
            case INT2, INT4 -> skipping("SUM", Type.INT8, casts.to(value, Kind.INT8));
            case INT8, NUMERIC ->
                skipping("SUM", Type.withDigits(Type.MAX_DIGITS, value.type().scale()), casts.to(value, Kind.NUMERIC));
            case FLOAT4, FLOAT8 -> skipping("SUM", value.type(), value);
            case INTERVAL ->
                modifiers.isDistinct()
                        ? null
                        : kernel(
                                "intervalOf",
                                Type.INTERVAL,
                                sumOfPart(value, 0),
                                sumOfPart(value, 1),
                                sumOfPart(value, 2));
            default -> null;
        };
    }

    private Value bits(Value value, boolean isAnd) {
        Value values = placed(unplaced("ARRAY_AGG", value.type().array(), passing(value)), modifiers.over() == null);
        return kernel("joinedBits", Type.of(value.kind()), values, Literals.bool(isAnd));
    }

    private Value sumOfPart(Value interval, int part) {
        return skipping("SUM", Type.INT8, kernel("intervalPart", Type.INT8, interval, Literals.integer(part)));
    }

    private @Nullable Value average(Value value) {
        if (value.kind().isFloat()) {
            Value number = casts.to(value, Kind.FLOAT8);
            return placement.hasAverages()
                    ? skipping("AVG", Type.FLOAT8, number)
                    : floating("/", skipping("SUM", Type.FLOAT8, number), skipping("COUNT", Type.INT8, number));
        }
        Value sum = sum(value);
        if (sum != null) {
            casts.scales().aggregated("sum", List.of(value), sum);
        }
        return sum == null
                ? null
                : binding.operators.apply(
                        "/",
                        List.of(
                                sum.kind() == Kind.INT8 ? casts.to(sum, Kind.NUMERIC) : sum,
                                skipping("COUNT", Type.INT8, value)));
    }

    private @Nullable Value extreme(String function, Value value) {
        if (value.kind() == Kind.INTERVAL) {
            return kernel(
                    "sortedInterval",
                    Type.INTERVAL,
                    skipping(function, Type.TEXT, kernel("sortableInterval", Type.TEXT, value)));
        }
        if (casts.hasSortKey(value.type())) {
            return casts.picked(
                    List.of(value.kind() == Kind.CIDR ? casts.to(value, Kind.INET) : value),
                    keys -> skipping(function, Type.TEXT, keys.get(0)));
        }
        boolean isOrdered = value.kind().isNumber()
                || value.kind().isDateOrTimestamp()
                || value.kind() == Kind.TEXT
                || value.kind() == Kind.TIME;
        return isOrdered ? skipping(function, value.type(), value) : null;
    }

    private @Nullable Value spread(String name, Value value) {
        boolean isSample = !name.endsWith("_pop");
        boolean isRoot = name.startsWith("stddev");
        if (modifiers.isDistinct() || !value.kind().isNumber()) {
            return null;
        } else if (value.kind().isFloat()) {
            return floatingSpread(casts.to(value, Kind.FLOAT8), isSample, isRoot);
        }
        Value number = casts.to(value, Kind.NUMERIC);
        Value sum = Objects.requireNonNull(sum(number));
        Value squares = Objects.requireNonNull(sum(Arithmetic.binary(casts, "*", number, number)));
        return kernel(
                "numericVariance",
                Type.NUMERIC,
                skipping("COUNT", Type.INT8, value),
                sum,
                squares,
                Literals.bool(isSample),
                Literals.bool(isRoot));
    }

    private Value floatingSpread(Value number, boolean isSample, boolean isRoot) {
        if (placement.hasAverages()) {
            return skipping((isRoot ? "STDDEV" : "VAR") + (isSample ? "_SAMP" : "_POP"), Type.FLOAT8, number);
        }
        Value deviations = skipping("$WELFORD_M2$1", Type.FLOAT8, number);
        Value count = skipping("COUNT", Type.INT8, number);
        Value divisor = isSample ? BuiltIns.strict("-", Type.INT8, count, Literals.integer(1)) : count;

        Value variance =
                BuiltIns.onlyIf(BuiltIns.test(">", divisor, Literals.integer(0)), floating("/", deviations, divisor));
        return isRoot ? kernel("floatSqrt", Type.FLOAT8, variance) : variance;
    }

    private static Value floating(String operator, Value left, Value right) {
        return BuiltIns.strict(operator, Type.FLOAT8, left, right);
    }

    private Value ofPairs(String name, List<Value> arguments) {
        return skipping(
                extra(name, List.of()),
                name.equals("regr_count") ? Type.INT8 : Type.FLOAT8,
                casts.implicit(arguments.get(0), Kind.FLOAT8),
                casts.implicit(arguments.get(1), Kind.FLOAT8));
    }

    private Value collected(String name, Value value, List<Value> arguments) {
        if (filter != null && modifiers.over() != null) {
            throw Invalid.unsupported("FILTER for " + name + " over a window", "Filter the rows in a subquery.");
        }
        Type json = Type.of(name.startsWith("jsonb") ? Kind.JSONB : Kind.JSON);
        if (name.endsWith("_object_agg")) {
            Value pairs = array(binding.generic.pair(value, arguments.get(1)));
            return GenericFunctions.typed(kernel("jsonObject", Type.TEXT, pairs, Literals.text(" ")), json);
        } else if (name.startsWith("json")) {
            boolean hasLines = name.equals("json_agg") && value.origin() == Value.Origin.ROW;

            Value elements = array(casts.inZone(value));
            Value text = hasLines
                    ? kernel("jsonLines", Type.TEXT, elements)
                    : kernel(
                            "jsonArrayOf",
                            Type.TEXT,
                            elements,
                            GenericFunctions.jsonCode(value.type()),
                            casts.zoneFor(value.type()));
            return GenericFunctions.typed(binding.generic.withNumbers(text, value), json);
        } else if (name.equals("array_agg")) {
            return value.kind() == Kind.ARRAY && !modifiers.isDistinct()
                    ? matrix(Matrices.row(casts, value))
                    : array(value);
        }
        Value separator = casts.implicit(arguments.get(1), Kind.TEXT);
        if (!separator.isConstant()) {
            throw Invalid.unsupported("A separator that is not a constant", "Put it before each value with ||.");
        }
        return kernel(
                "joinedValues",
                Type.TEXT,
                array(casts.implicit(value, Kind.TEXT)),
                separator.isNull() ? Literals.text("") : separator);
    }

    private Value matrix(Value row) {
        Type type = Matrices.typeOf(row.type());
        return order.isEmpty()
                ? placed(unplaced("ARRAY_AGG", type, row), false)
                : ordered("array_agg", type, List.of(row), order);
    }

    /** With DISTINCT, PostgreSQL returns the values in ascending order. */
    private Value array(Value value) {
        if (value.kind() == Kind.ARRAY) {
            throw Invalid.unsupported("Collecting arrays in this way", "Convert the inner arrays with to_jsonb.");
        }
        Value sortKey = casts.hasSortKey(value.type()) && modifiers.isDistinct() ? casts.sortable(value) : value;
        List<Block.Order> keys = order.isEmpty() && modifiers.isDistinct() && Operators.isPlain(sortKey.kind())
                ? List.of(new Block.Order(sortKey, 0, false, false))
                : modifiers.isDistinct() ? map(order, this::withOneZero) : order;
        if (modifiers.isDistinct()
                && !keys.stream().allMatch(key -> key.value().expression().equals(sortKey.expression()))) {
            throw new Invalid(
                    "An aggregate with DISTINCT can only be ordered by its argument",
                    "Order by the argument, or remove DISTINCT.");
        }
        if (modifiers.isDistinct() && casts.hasSortKey(value.type())) {
            Value code = casts.collations().orderCode(value.type());
            Value both = kernel("withSortKey", Type.TEXT, value, code);
            return kernel(
                    "distinctValues",
                    value.type().array(),
                    ordered(
                            "array_agg",
                            Type.TEXT.array(),
                            List.of(both),
                            List.of(keys.get(0).by(both))),
                    code);
        }
        if (modifiers.isDistinct() && value.kind() == Kind.JSONB) {
            Value spellings = placed(
                    unplaced("ARRAY_AGG", value.type().array(), GenericFunctions.typed(value, value.type())), true);
            return kernel("withoutRepeats", value.type().array(), spellings, casts.code(value.type()));
        } else if (keys.isEmpty()) {
            return placed(unplaced("ARRAY_AGG", value.type().array(), value), modifiers.isDistinct());
        }
        // The engine sorts -0 before 0, which would keep a later key from deciding.
        return ordered(
                "array_agg",
                value.type().array(),
                List.of(value),
                zip(range(keys.size()), keys, (i, key) -> i < keys.size() - 1 ? withOneZero(key) : key));
    }

    private Block.Order withOneZero(Block.Order key) {
        return key.value().kind().isFloat() ? key.by(casts.groupable(key.value())) : key;
    }

    private Value withinGroup(String name, List<Value> arguments) {
        if (order.size() != 1 || arguments.size() != (name.equals("mode") ? 0 : 1) || modifiers.over() != null) {
            throw new Invalid(
                    name + " takes " + (name.equals("mode") ? "no argument" : "a fraction")
                            + ", one value to order by, and no window",
                    null);
        }
        if (!arguments.isEmpty() && arguments.get(0).value() instanceof List<?> fractions && !fractions.isEmpty()) {
            Type type = arguments.get(0).type().element();
            List<Value> results = fractions.stream()
                    .map(each -> withinGroup(name, List.of(Literals.of(each, type))))
                    .toList();
            return BuiltIns.onlyIf(BuiltIns.test("IS NOT NULL", results.get(0)), casts.array(results));
        }
        Block.Order key = order.get(0);
        boolean isContinuous = name.equals("percentile_cont");
        Value value = isContinuous ? casts.implicit(key.value(), Kind.FLOAT8) : key.value();
        List<Value> fraction = List.of();
        if (!arguments.isEmpty()) {
            Value given = arguments.get(0);
            if (!(given.kind().convertsTo(Kind.FLOAT8)
                    && casts.to(given, Kind.NUMERIC).value() instanceof BigDecimal number)) {
                throw Invalid.unsupported("A fraction that is not one constant", null);
            }
            if (number.signum() < 0 || number.compareTo(BigDecimal.ONE) > 0) {
                throw new Invalid("The fraction must be from 0 to 1", null);
            }
            fraction = List.of(Literals.numeric(number));
        }
        if (value.kind() == Kind.ARRAY && casts.hasSortKey(value.type().element())) {
            throw Invalid.unsupported(name + " of values of type " + value.type(), "Apply it to one element.");
        }
        if (name.equals("mode")) {
            if (value.type().hasSpellings()) {
                throw Invalid.unsupported(
                        "mode of values of type " + value.type(),
                        "Cast them to text; use lower(…) to ignore their case.");
            }
            value = casts.groupable(value);
        }
        List<Value> direct = fraction;
        return casts.picked(
                List.of(value), keys -> ordered(name, keys.get(0).type(), direct, List.of(key.by(keys.get(0)))));
    }
}
