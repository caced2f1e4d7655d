package io.millrace.operators;

import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.postgres.Kernel;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What an expression depends on besides its row. A null expression depends on nothing. */
public final class Volatility {
    private static final Set<String> OF_ARRIVAL = Set.of("CURRENT_WATERMARK", "PROCTIME_MATERIALIZE");
    private static final Set<String> OF_CLOCK_OR_CHANCE = Set.of(
            "NOW",
            "CURRENT_TIMESTAMP",
            "CURRENT_ROW_TIMESTAMP",
            "CURRENT_DATE",
            "CURRENT_TIME",
            "LOCALTIME",
            "LOCALTIMESTAMP",
            "PROCTIME",
            "RAND",
            "RAND_INTEGER",
            "UUID");

    private Volatility() {}

    /** Whether it gives the same value whenever it is evaluated for a row. That is not assumed of user-defined functions. */
    public static boolean isImmutable(@Nullable Expression expression) {
        return !hasCall(
                expression,
                call -> call.function() instanceof FunctionIdentifier.BuiltIn
                        ? isVolatile(call)
                        : Kernel.of(call.function()).isEmpty());
    }

    /** Whether it calls a built-in function whose value differs from one evaluation to the next. */
    public static boolean readsClockOrChance(@Nullable Expression expression) {
        return hasCall(expression, Volatility::isVolatile);
    }

    private static boolean isVolatile(Call call) {
        return OF_ARRIVAL.stream().anyMatch(call::calls)
                || OF_CLOCK_OR_CHANCE.stream().anyMatch(call::calls)
                || (call.calls("UNIX_TIMESTAMP") && call.operands().isEmpty());
    }

    /** Whether any of them reads the watermark, or the time at which its row arrived. */
    public static boolean readsArrival(List<Expression> expressions, @Nullable Expression condition) {
        Predicate<Call> reads = call -> OF_ARRIVAL.stream().anyMatch(call::calls);
        return hasCall(condition, reads) || expressions.stream().anyMatch(expression -> hasCall(expression, reads));
    }

    private static boolean hasCall(@Nullable Expression expression, Predicate<Call> test) {
        return expression != null && ClockConditions.calls(expression).anyMatch(test);
    }
}
