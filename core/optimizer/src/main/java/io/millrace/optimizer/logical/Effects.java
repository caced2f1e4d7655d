package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Scalars.forEachReference;
import static io.millrace.optimizer.logical.Scalars.hasCall;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.sizeOf;

import io.millrace.plan.PythonCall;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** What evaluating an expression can do besides giving a value. That decides where it may be moved, and whether it may be repeated. */
public final class Effects {
    /** The largest expression, in nodes, that is copied to several places. It keeps nested queries from growing exponentially. */
    private static final int MAX_COPIED_SIZE = 40;

    private static final Set<String> VOLATILE =
            Set.of("RAND", "RAND_INTEGER", "UUID", "CURRENT_WATERMARK", "SOURCE_WATERMARK", "SESSION_CALL");

    /** An overflow does not count as a failure here, or hardly any condition could be moved. */
    private static final Set<String> INFALLIBLE =
            Set.of(("AND,OR,NOT,=,<>,<,<=,>,>=,IS NULL,IS NOT NULL,IS TRUE,IS NOT TRUE,IS FALSE,IS NOT FALSE,"
                            + "IS DISTINCT FROM,IS NOT DISTINCT FROM,SEARCH,CASE,IF,IFNULL,COALESCE,GREATEST,LEAST,TRY_CAST,"
                            + "+,-,*,ABS,SIGN,FLOOR,CEIL,ROUND,EXTRACT,REINTERPRET,PROCTIME,ROW,ARRAY,CARDINALITY,PARAMETER,"
                            + "||,CONCAT,CONCAT_WS,UPPER,LOWER,TRIM,CHAR_LENGTH,CHARACTER_LENGTH,SUBSTRING,SUBSTR,POSITION,REPLACE")
                    .split(","));

    private final Set<FunctionIdentifier> nondeterministic = new HashSet<>();
    private final Set<FunctionIdentifier> asynchronous = new HashSet<>();

    /** A front end declares each user-defined function that it resolves. */
    public void declare(FunctionIdentifier function, boolean isDeterministic, boolean isAsync) {
        if (!isDeterministic) {
            nondeterministic.add(function);
        }
        if (isAsync) {
            asynchronous.add(function);
        }
    }

    /** Takes over what was declared while a table's generated columns were bound. */
    public void include(Effects others) {
        nondeterministic.addAll(others.nondeterministic);
        asynchronous.addAll(others.asynchronous);
    }

    public boolean isAsync(FunctionIdentifier function) {
        return function instanceof FunctionIdentifier.Python || asynchronous.contains(function);
    }

    public boolean hasAsyncCall(Expression expression) {
        return hasCall(expression, call -> isAsync(call.function()));
    }

    /** Whether two evaluations in one epoch can differ. The clock stands still within an epoch. */
    public boolean isVolatile(Expression expression) {
        return hasCall(expression, this::isVolatileCall);
    }

    /** The result of a Python function stays with its row, so one call for each row can replace several. */
    public boolean isVolatileApartFromPython(Expression expression) {
        return hasCall(expression, call -> isVolatileCall(call) && !PythonCall.isPython(call));
    }

    private boolean isVolatileCall(Call call) {
        return VOLATILE.contains(operator(call))
                || nondeterministic.contains(call.function())
                || isAsync(call.function());
    }

    /** Whether its value depends only on the row. */
    public boolean isImmutable(Expression expression) {
        return !isVolatile(expression) && !readsClock(expression);
    }

    public static boolean readsClock(Expression expression) {
        return hasCall(expression, call -> ClockConditions.isClock(call) || call.calls("PROCTIME"));
    }

    public static boolean callsUserCode(Expression expression) {
        return hasCall(
                expression,
                call -> operator(call).isEmpty() && Kernel.of(call.function()).isEmpty());
    }

    public boolean canCopy(Expression expression) {
        return sizeOf(expression) <= MAX_COPIED_SIZE && !isVolatile(expression);
    }

    /** Whether some values can be substituted into their readers. */
    public boolean canInline(Map<Integer, Expression> values, List<Expression> readers) {
        Map<Integer, Integer> uses = new HashMap<>();
        readers.forEach(
                reader -> forEachReference(reader, reference -> uses.merge(reference.index(), 1, Integer::sum)));
        return values.entrySet().stream()
                .allMatch(each -> uses.getOrDefault(each.getKey(), 0) < 2
                        || (canCopy(each.getValue()) && !callsUserCode(each.getValue())));
    }

    /** True unless it is known to have a value for every row. */
    public static boolean canFail(Expression expression) {
        return hasCall(expression, call -> !isInfallible(call));
    }

    private static boolean isInfallible(Call call) {
        return switch (operator(call)) {
            case "/", "/INT", "%", "MOD" -> operand(call, 1) instanceof Literal divisor && !isZero(divisor.value());
            case "LIKE", "NOT LIKE" -> call.operands().size() == 2 && operand(call, 1) instanceof Literal;
            case "CAST" ->
                call.type().is(LogicalTypeFamily.CHARACTER_STRING)
                        || (LogicalTypeCasts.supportsImplicitCast(
                                        operand(call, 0).type().copy(true),
                                        call.type().copy(true))
                                && !isNarrowing(operand(call, 0).type(), call.type()));
            default -> INFALLIBLE.contains(operator(call)) || ClockConditions.isClock(call) || isTotalKernel(call);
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
