package io.millrace.optimizer.clock;

import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.readsAny;
import static io.millrace.optimizer.logical.Scalars.references;
import static io.millrace.optimizer.logical.Scalars.substitute;
import static io.millrace.plan.changelog.ClockConditions.readsClock;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinType;
import java.util.HashMap;
import java.util.Map;

/**
 * A query may select the clock in one place and compare with it in another: {@code WITH p AS (SELECT now() AS cutoff) … WHERE ts > p.cutoff}. That column
 * changes continuously, but the comparison does not. This pass puts the clock into the comparison, where a maintained table can follow it.
 */
public final class ClockInlining {
    private final Effects effects;

    /** By the id of a column that has one row: its value, which reads only the clock. */
    private final Map<Integer, Expression> values = new HashMap<>();

    private ClockInlining(PlanningContext context) {
        this.effects = context.effects();
    }

    public static LogicalPlan apply(LogicalPlan plan, PlanningContext context) {
        boolean isMaintained = plan.roots().stream()
                .allMatch(root ->
                        root instanceof InsertNode insert && insert.target().isMaintained());
        return isMaintained ? plan.mapTrees(new ClockInlining(context)::rewrite) : plan;
    }

    private LogicalNode rewrite(LogicalNode given) {
        LogicalNode node = given.mapInputs(this::rewrite);
        LogicalNode inlined = values.isEmpty() ? node : node.rewrite(this::inlined);
        if (node instanceof ProjectNode project) {
            project.assignments().forEach(each -> note(each, project.input()));
        } else if (node instanceof SharedNode shared) {
            shared.assignments().forEach(each -> note(each, shared));
        } else if (node instanceof JoinNode join) {
            forgetPadded(join.type(), join.left(), join.right());
        } else if (node instanceof DependentJoinNode join
                && !(join.condition().equals(TRUE) && hasOneRow(join.right()))) {
            forgetPadded(join.type(), join.left(), join.right());
        }
        return inlined;
    }

    private void note(Assignment assignment, LogicalNode input) {
        Expression value = substitute(assignment.value(), values);
        if (readsClock(value)
                && references(value).isEmpty()
                && effects.canCopy(value)
                && (!references(assignment.value()).isEmpty() || hasOneRow(input))) {
            values.put(assignment.column().id(), value);
        }
    }

    private static boolean hasOneRow(LogicalNode node) {
        return node instanceof ProjectNode project
                ? hasOneRow(project.input())
                : node instanceof ValuesNode rows && rows.rows().size() == 1;
    }

    private void forgetPadded(JoinType type, LogicalNode left, LogicalNode right) {
        if (type == JoinType.LEFT || type == JoinType.FULL) {
            values.keySet().removeAll(right.ids());
        }
        if (type == JoinType.RIGHT || type == JoinType.FULL) {
            values.keySet().removeAll(left.ids());
        }
    }

    private Expression inlined(Expression value) {
        if (!readsAny(value, values.keySet()) || value instanceof InputReference) {
            return value;
        }
        Expression whole = substitute(value, values);
        return ClockSteps.changesRarely(whole) ? whole : mapChildren(value, this::inlined);
    }
}
