package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.isComparison;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.spec.JoinType;
import java.util.Set;

/** What expressions give for the rows that an outer join pads with NULL. */
final class NullRejection {
    private static final Set<String> STRICT =
            Set.of("+", "-", "*", "/", "NOT", "CAST", "LIKE", "UPPER", "LOWER", "ABS", "ONLY_VALUE");

    private NullRejection() {}

    /** The join that gives the same rows behind a filter, without padding rows that the filter removes. */
    static JoinType strengthened(JoinType type, Expression filter, Set<Integer> leftIds, Set<Integer> rightIds) {
        return switch (type) {
            case LEFT -> rejects(filter, rightIds) ? JoinType.INNER : type;
            case RIGHT -> rejects(filter, leftIds) ? JoinType.INNER : type;
            case FULL -> {
                if (rejects(filter, leftIds)) {
                    yield strengthened(JoinType.LEFT, filter, leftIds, rightIds);
                }
                yield rejects(filter, rightIds) ? JoinType.RIGHT : type;
            }
            case INNER, SEMI, ANTI -> type;
        };
    }

    private static boolean rejects(Expression condition, Set<Integer> nulls) {
        return switch (operator(condition)) {
            case "AND" -> children(condition).stream().anyMatch(part -> rejects(part, nulls));
            case "OR" -> children(condition).stream().allMatch(part -> rejects(part, nulls));
            case "IS NOT NULL", "IS TRUE", "IS FALSE" -> isNull(operand(condition, 0), nulls);
            default -> isNull(condition, nulls);
        };
    }

    private static boolean isNull(Expression value, Set<Integer> nulls) {
        if (value instanceof InputReference reference) {
            return nulls.contains(reference.index());
        }
        boolean isStrict = isComparison(value)
                || STRICT.contains(operator(value))
                || value instanceof FieldAccess
                || (value instanceof Call call
                        && Kernel.of(call.function())
                                .filter(kernel -> !kernel.acceptsNull())
                                .isPresent());
        return isStrict && children(value).stream().anyMatch(operand -> isNull(operand, nulls));
    }
}
