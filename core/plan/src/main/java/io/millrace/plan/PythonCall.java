package io.millrace.plan;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The call of a Python function that a node makes. That is an {@link AsyncCorrelate}, or an {@link AsyncCalc} that appends one column to its input:
 * the call, or {@code CASE WHEN condition THEN call END}. Neither the condition nor the arguments can fail.
 *
 * @param condition null if the function is called for every row
 */
public record PythonCall(Call call, @Nullable Expression condition) {
    public static Optional<PythonCall> of(PlanNode node) {
        if (node instanceof AsyncCalc calc) {
            return of(calc.projection().get(calc.projection().size() - 1));
        }
        return node instanceof AsyncCorrelate correlate ? of(correlate.functionCall()) : Optional.empty();
    }

    private static Optional<PythonCall> of(Expression value) {
        if (value instanceof Call choice && choice.calls("CASE")) {
            return of(choice.operands().get(1))
                    .map(inner -> new PythonCall(inner.call, choice.operands().get(0)));
        }
        return value instanceof Call call && isPython(call)
                ? Optional.of(new PythonCall(call, null))
                : Optional.empty();
    }

    public static boolean isPython(Call call) {
        return call.function() instanceof FunctionIdentifier.Python;
    }

    public String name() {
        return call.function().displayName();
    }
}
