package io.millrace.operators.match;

import io.millrace.data.NotNativeException;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The {@code PATTERN} clause as a tree. */
sealed interface RowPattern {
    /** In place of a bound that a quantifier leaves out. */
    int UNBOUNDED = -1;

    record Variable(int index) implements RowPattern {}

    record Sequence(List<RowPattern> parts) implements RowPattern {}

    /** Earlier choices are preferred. */
    record Alternation(List<RowPattern> choices) implements RowPattern {}

    record Repetition(RowPattern body, int min, int max, boolean isReluctant) implements RowPattern {}

    /** @param variables receives the names, in the order of their first occurrence */
    static RowPattern of(Expression pattern, List<String> variables) {
        if (pattern instanceof Literal literal) {
            String name = String.valueOf(literal.value());
            if (!variables.contains(name)) {
                variables.add(name);
            }
            return new Variable(variables.indexOf(name));
        } else if (pattern instanceof Call call && call.calls("PATTERN_QUANTIFIER")) {
            List<Expression> operands = call.operands();
            return new Repetition(
                    of(operands.get(0), variables),
                    bound(operands.get(1)),
                    bound(operands.get(2)),
                    operands.get(3) instanceof Literal flag && Boolean.TRUE.equals(flag.value()));
        } else if (pattern instanceof Call call && (call.calls("PATTERN_CONCAT") || call.calls("|"))) {
            List<RowPattern> parts = new ArrayList<>();
            call.operands().forEach(operand -> parts.add(of(operand, variables)));
            return call.calls("|") ? new Alternation(parts) : new Sequence(parts);
        }
        throw new NotNativeException(
                "PERMUTE or an exclusion in a pattern", "Write the orders as alternatives, such as (A B | B A).");
    }

    private static int bound(Expression bound) {
        return ((Number) Objects.requireNonNull(((Literal) bound).value(), "bound")).intValue();
    }
}
