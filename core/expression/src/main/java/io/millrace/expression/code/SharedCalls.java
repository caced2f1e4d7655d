package io.millrace.expression.code;

import io.millrace.data.PhysicalType;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import io.millrace.plan.expression.Symbol;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/**
 * Finds the calls that a condition and a projection have in common and that cost more than keeping what they gave: those of
 * functions over strings, large decimals and other objects, and of users' functions.
 */
public final class SharedCalls {
    private SharedCalls() {}

    /** The largest such calls. */
    public static Set<Call> of(Expression condition, List<Expression> projection) {
        Set<Call> inCondition = new HashSet<>();
        addAll(condition, inCondition);
        Set<Call> shared = new LinkedHashSet<>();
        projection.forEach(expression -> addShared(expression, inCondition, shared));
        return shared;
    }

    private static void addAll(Expression expression, Set<Call> calls) {
        if (expression instanceof Call call && isCostly(call)) {
            calls.add(call);
        }
        expression.children().forEach(child -> addAll(child, calls));
    }

    private static void addShared(Expression expression, Set<Call> inCondition, Set<Call> shared) {
        if (expression instanceof Call call && inCondition.contains(call)) {
            shared.add(call);
        } else {
            expression.children().forEach(child -> addShared(child, inCondition, shared));
        }
    }

    /** Truth values are left out: those of rows that pass a condition are seldom asked for again. */
    private static boolean isCostly(Call call) {
        return !call.type().is(LogicalTypeRoot.BOOLEAN)
                && (!(call.function() instanceof BuiltIn)
                        || PhysicalType.of(call.type()) == PhysicalType.BYTES
                        || call.operands().stream().anyMatch(SharedCalls::isReference));
    }

    private static boolean isReference(Expression expression) {
        if (expression instanceof Symbol) {
            return false;
        }
        PhysicalType form = PhysicalType.of(expression.type());
        return form == PhysicalType.BYTES || form == PhysicalType.OBJECT;
    }
}
