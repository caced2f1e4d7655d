package io.millrace.plan.changelog;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.SearchRanges;
import io.millrace.plan.postgres.Kernel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * A condition split by how its conjuncts behave as the clock advances. The calendar can set a value back for a short time, as at the end of daylight
 * saving time. That does not count here, because the operators look for such setbacks themselves.
 *
 * @param others conjuncts that do not read the clock, or are not monotonic in it
 * @param rising conjuncts that stay true once they are true
 * @param falling conjuncts that stay false once they are false
 */
public record ClockConditions(List<Expression> others, List<Expression> rising, List<Expression> falling) {
    /** The functions whose value rises. */
    private static final Set<String> CLOCKS = Set.of(
            "NOW", "CURRENT_TIMESTAMP", "CURRENT_ROW_TIMESTAMP", "LOCALTIMESTAMP", "CURRENT_DATE", "UNIX_TIMESTAMP");

    private static final Set<String> TIMES_OF_DAY = Set.of("CURRENT_TIME", "LOCALTIME");
    private static final LogicalType BOOLEAN = new BooleanType();

    /** How a value moves with the clock; false is less than true. */
    private enum Trend {
        CONSTANT,
        UP,
        DOWN,
        UNKNOWN;

        Trend reversed() {
            return this == UP ? DOWN : this == DOWN ? UP : this;
        }

        Trend and(Trend other) {
            return this == CONSTANT || this == other ? other : other == CONSTANT ? this : UNKNOWN;
        }
    }

    public static ClockConditions of(@Nullable Expression condition) {
        ClockConditions split = new ClockConditions(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Expression conjunct : conjuncts(condition)) {
            List<Expression> bounds = readsClock(conjunct) ? bounds(conjunct) : List.of(conjunct);
            if (bounds.stream().map(ClockConditions::trend).allMatch(t -> t == Trend.UP || t == Trend.DOWN)) {
                bounds.forEach(bound -> (trend(bound) == Trend.UP ? split.rising : split.falling).add(bound));
            } else {
                split.others.add(conjunct);
            }
        }
        return split;
    }

    /** Whether a value only rises or only falls as the clock advances. */
    public static boolean isMonotonic(Expression value) {
        Trend trend = trend(value);
        return trend == Trend.UP || trend == Trend.DOWN;
    }

    /** The name of the kernel that an expression calls; empty for anything else. */
    public static String kernelName(Expression value) {
        return value instanceof Call call
                ? Kernel.of(call.function())
                        .map(kernel -> kernel.method().getName())
                        .orElse("")
                : "";
    }

    /** Whether it is PostgreSQL's {@code age}. The first two operands are local times, and a third says whether the result is negative. */
    public static boolean isAge(Expression value) {
        return kernelName(value).equals("age") || kernelName(value).equals("signedAge");
    }

    /** The text of a literal; empty for anything else. */
    public static String textOf(Expression value) {
        return value instanceof Literal literal && literal.value() != null
                ? literal.value().toString()
                : "";
    }

    /** Whether any conjunct can be maintained as time passes. */
    public boolean isTemporal() {
        return !rising.isEmpty() || !falling.isEmpty();
    }

    /** The operands of nested {@code AND}s; none for null. */
    public static List<Expression> conjuncts(@Nullable Expression condition) {
        if (condition instanceof Call call && call.calls("AND")) {
            return call.operands().stream()
                    .flatMap(operand -> conjuncts(operand).stream())
                    .toList();
        }
        return condition == null ? List.of() : List.of(condition);
    }

    public static @Nullable Expression and(List<Expression> conjuncts) {
        if (conjuncts.size() < 2) {
            return conjuncts.isEmpty() ? null : conjuncts.get(0);
        }
        return new Call(new FunctionIdentifier.BuiltIn("AND", 1, "BINARY"), conjuncts, BOOLEAN);
    }

    /** Whether this is a call of a function such as {@code NOW()}. */
    public static boolean isClock(Call call) {
        return call.operands().isEmpty()
                && call.function() instanceof FunctionIdentifier.BuiltIn function
                && (CLOCKS.contains(function.name()) || TIMES_OF_DAY.contains(function.name()));
    }

    public static boolean readsClock(Expression expression) {
        return calls(expression).anyMatch(ClockConditions::isClock);
    }

    /** All calls in an expression, outermost first. */
    public static Stream<Call> calls(Expression expression) {
        if (expression instanceof Call call) {
            return Stream.concat(Stream.of(call), call.operands().stream().flatMap(ClockConditions::calls));
        }
        return expression instanceof FieldAccess access ? calls(access.input()) : Stream.of();
    }

    /** An equality or a range as its lower and upper bound; any other condition as it is. */
    private static List<Expression> bounds(Expression conjunct) {
        if (conjunct instanceof Call call && call.calls("=")) {
            return List.of(compare(">=", call.operands()), compare("<=", call.operands()));
        } else if (conjunct instanceof Call call
                && call.calls("SEARCH")
                && call.operands().get(1) instanceof SearchRanges search
                && search.ranges().size() == 1
                && search.nullAs() != SearchRanges.NullAs.TRUE) {
            Expression value = call.operands().get(0);
            SearchRanges.Bound lower = search.ranges().get(0).lower();
            SearchRanges.Bound upper = search.ranges().get(0).upper();
            if (lower != null && upper != null) {
                return List.of(
                        compare(lower.isClosed() ? ">=" : ">", List.of(value, lower.value())),
                        compare(upper.isClosed() ? "<=" : "<", List.of(value, upper.value())));
            }
        }
        return List.of(conjunct);
    }

    private static Expression compare(String operator, List<Expression> operands) {
        return new Call(new FunctionIdentifier.BuiltIn(operator, 1, "BINARY"), operands, BOOLEAN);
    }

    private static Trend trend(Expression expression) {
        if (!readsClock(expression)) {
            return Trend.CONSTANT;
        }
        if (!(expression instanceof Call call && call.function() instanceof FunctionIdentifier.BuiltIn function)) {
            return expression instanceof Call other ? trendOfKernel(other) : Trend.UNKNOWN;
        }
        if (isClock(call)) {
            return CLOCKS.contains(function.name()) ? Trend.UP : Trend.UNKNOWN;
        }
        List<Expression> operands = call.operands();
        Trend first = trend(operands.get(0));
        Trend last = trend(operands.get(operands.size() - 1));
        return switch (function.name()) {
            case "AND", "OR", "+", "DATETIME_PLUS", "GREATEST", "LEAST" ->
                operands.stream().map(ClockConditions::trend).reduce(Trend.CONSTANT, Trend::and);
            case "NOT" -> first.reversed();
            case ">", ">=" -> isOrdered(operands.get(0).type()) ? first.and(last.reversed()) : Trend.UNKNOWN;
            case "<", "<=" -> isOrdered(operands.get(0).type()) ? last.and(first.reversed()) : Trend.UNKNOWN;
            case "-" -> operands.size() == 1 ? first.reversed() : first.and(last.reversed());
            case "*" -> first == Trend.CONSTANT ? scaled(last, operands.get(0)) : scaled(first, operands.get(1));
            case "/", "/INT" -> scaled(first, operands.get(1));
            case "TIMESTAMPDIFF" -> last.and(trend(operands.get(1)).reversed());
            case "CAST", "REINTERPRET", "FLOOR", "CEIL", "TO_TIMESTAMP_LTZ" ->
                isOrdered(call.type()) && operands.stream().skip(1).noneMatch(ClockConditions::readsClock)
                        ? first
                        : Trend.UNKNOWN;
            default -> Trend.UNKNOWN;
        };
    }

    private static Trend trendOfKernel(Call call) {
        List<Expression> operands = call.operands();
        return switch (kernelName(call)) {
            case "numericDivide", "floatDivide", "numericMultiply" -> scaled(trend(operands.get(0)), operands.get(1));
            case "intervalLength" -> trendOfField("epoch", operands.get(0));
            case "intervalField" -> trendOfField(textOf(operands.get(0)), operands.get(1));
            default -> trendOfArguments(call);
        };
    }

    /** Only the largest field of an interval never starts again. */
    private static Trend trendOfField(String field, Expression interval) {
        String kernel = kernelName(interval);
        if (kernel.equals("elapsed") && (field.equals("day") || field.equals("epoch"))) {
            return trend(((Call) interval).operands().get(0));
        } else if (isAge(interval) && (field.equals("year") || field.equals("epoch"))) {
            List<Expression> times = ((Call) interval).operands();
            return trend(times.get(0)).and(trend(times.get(1)).reversed());
        }
        return Trend.UNKNOWN;
    }

    private static Trend trendOfArguments(Call call) {
        Kernel kernel = Kernel.of(call.function()).orElse(null);
        Trend all = kernel == null ? Trend.UNKNOWN : Trend.CONSTANT;
        for (int i = 0; kernel != null && i < call.operands().size(); i++) {
            Trend operand = trend(call.operands().get(i));
            if (operand != Trend.CONSTANT) {
                int direction = kernel.direction(i);
                all = all.and(direction > 0 ? operand : direction < 0 ? operand.reversed() : Trend.UNKNOWN);
            }
        }
        return all;
    }

    private static Trend scaled(Trend trend, Expression factor) {
        if (factor instanceof Literal literal && literal.value() != null) {
            return literal.value().toString().startsWith("-") ? trend.reversed() : trend;
        }
        return Trend.UNKNOWN;
    }

    /** Whether later instants have greater values of this type. A time of day starts again every day. */
    private static boolean isOrdered(LogicalType type) {
        return type.is(LogicalTypeRoot.DATE)
                || type.isAnyOf(LogicalTypeFamily.TIMESTAMP, LogicalTypeFamily.NUMERIC, LogicalTypeFamily.INTERVAL);
    }
}
