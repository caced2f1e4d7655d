package io.millrace.plan.changelog;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import java.util.Set;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Whether an expression can fail, which decides whether it may be evaluated for rows that it would not have seen. */
public final class Fallibility {
    /** An overflow does not count as a failure here, or hardly any condition could be moved. */
    private static final Set<String> INFALLIBLE =
            Set.of(("AND,OR,NOT,=,<>,<,<=,>,>=,IS NULL,IS NOT NULL,IS TRUE,IS NOT TRUE,IS FALSE,IS NOT FALSE,"
                            + "IS DISTINCT FROM,IS NOT DISTINCT FROM,SEARCH,CASE,IF,IFNULL,COALESCE,GREATEST,LEAST,TRY_CAST,"
                            + "+,-,*,ABS,SIGN,FLOOR,CEIL,ROUND,EXTRACT,REINTERPRET,PROCTIME,ROW,ARRAY,CARDINALITY,PARAMETER,"
                            + "||,CONCAT,CONCAT_WS,UPPER,LOWER,TRIM,CHAR_LENGTH,CHARACTER_LENGTH,SUBSTRING,SUBSTR,POSITION,REPLACE")
                    .split(","));

    private Fallibility() {}

    /** True unless it is known to have a value for every row. */
    public static boolean canFail(Expression expression) {
        return !ClockConditions.calls(expression).allMatch(Fallibility::isInfallible);
    }

    private static boolean isInfallible(Call call) {
        String operator = call.function() instanceof FunctionIdentifier.BuiltIn function ? function.name() : "";
        return switch (operator) {
            case "/", "/INT", "%", "MOD" ->
                call.operands().get(1) instanceof Literal divisor && !isZero(divisor.value());
            case "LIKE", "NOT LIKE" ->
                call.operands().size() == 2 && call.operands().get(1) instanceof Literal;
            case "CAST" ->
                call.type().is(LogicalTypeFamily.CHARACTER_STRING)
                        || (LogicalTypeCasts.supportsImplicitCast(
                                        call.operands().get(0).type().copy(true),
                                        call.type().copy(true))
                                && !isNarrowing(call.operands().get(0).type(), call.type()));
            default -> INFALLIBLE.contains(operator) || ClockConditions.isClock(call) || isTotalKernel(call);
        };
    }

    /** See {@link Kernel#isTotal}. */
    public static boolean isTotalKernel(Expression value) {
        return value instanceof Call call
                && Kernel.of(call.function()).filter(Kernel::isTotal).isPresent();
    }

    private static boolean isZero(@Nullable Object value) {
        return value instanceof DecimalData decimal
                ? decimal.toBigDecimal().signum() == 0
                : value instanceof Number number && number.doubleValue() == 0;
    }

    private static boolean isNarrowing(LogicalType from, LogicalType to) {
        return to instanceof DecimalType
                && (!from.is(LogicalTypeFamily.EXACT_NUMERIC) || integerDigits(from) > integerDigits(to));
    }

    private static int integerDigits(LogicalType type) {
        return LogicalTypeChecks.getPrecision(type) - LogicalTypeChecks.getScale(type);
    }
}
