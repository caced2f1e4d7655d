package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.hasCall;
import static io.millrace.optimizer.logical.Scalars.ifElse;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.List;

/** Computes both sides of each equality of a join in its inputs, as columns of one type by which rows can be hashed. */
public final class JoinKeys {
    private final PlanningContext context;

    public JoinKeys(PlanningContext context) {
        this.context = context;
    }

    public LogicalNode apply(LogicalNode tree) {
        return tree.bottomUp(
                node -> node instanceof JoinNode || node instanceof TemporalJoinNode ? withKeys(node) : node);
    }

    /** A scalar subquery with several rows is an error only for the rows that are joined with it. */
    static boolean canPrecompute(Expression key, PlanningContext context) {
        return !context.effects().isVolatileApartFromPython(key)
                && !Effects.readsClock(key)
                && !hasCall(key, call -> call.calls("ONLY_VALUE"));
    }

    private LogicalNode withKeys(LogicalNode join) {
        LogicalNode left = join.inputs().get(0);
        LogicalNode right = join.inputs().get(1);
        List<Assignment> leftKeys = new ArrayList<>();
        List<Assignment> rightKeys = new ArrayList<>();
        List<Expression> condition = new ArrayList<>();
        for (Expression conjunct : conjuncts(join.expressions().get(0))) {
            condition.add(Equality.between(left.ids(), right.ids(), conjunct).stream()
                    .findFirst()
                    .filter(equality -> canPrecompute(conjunct, context))
                    .flatMap(Equality::coerced)
                    .map(equality -> equality.with(
                                    key(equality.left(), left, condition, leftKeys),
                                    key(equality.right(), right, condition, rightKeys))
                            .conjunct())
                    .orElse(conjunct));
        }
        return join.withInputs(List.of(left.extend(leftKeys), right.extend(rightKeys)))
                .rewrite(old -> and(condition));
    }

    /** A key that can fail stays guarded by the earlier conjuncts on its input. */
    private Expression key(Expression value, LogicalNode input, List<Expression> earlier, List<Assignment> keys) {
        Expression guard = Fallibility.canFail(value)
                ? and(matching(earlier, test -> readsOnly(test, input.ids()) && canPrecompute(test, context)))
                : TRUE;
        return context.columnFor(
                        guard.equals(TRUE) ? value : ifElse(guard, value, nullOf(value.type())), input.columns(), keys)
                .reference();
    }
}
