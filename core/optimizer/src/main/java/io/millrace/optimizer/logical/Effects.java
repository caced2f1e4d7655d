package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Scalars.forEachReference;
import static io.millrace.optimizer.logical.Scalars.hasCall;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.sizeOf;

import io.millrace.plan.PythonCall;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.postgres.Kernel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What evaluating an expression can do besides giving a value. That decides where it may be moved, and whether it may be repeated. */
public final class Effects {
    /** The largest expression, in nodes, that is copied to several places. It keeps nested queries from growing exponentially. */
    private static final int MAX_COPIED_SIZE = 40;

    private static final Set<String> VOLATILE =
            Set.of("RAND", "RAND_INTEGER", "UUID", "CURRENT_WATERMARK", "SOURCE_WATERMARK", "SESSION_CALL");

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
}
