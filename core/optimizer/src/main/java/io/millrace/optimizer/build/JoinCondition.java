package io.millrace.optimizer.build;

import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.spec.JoinType;
import java.util.Collections;

/** An {@code ON} clause that has subqueries. */
public interface JoinCondition {
    /** The condition, over rows that have the columns of its subqueries. */
    FilterNode computedOver(LogicalNode rows);

    /** The rows for which it is true. */
    LogicalNode appliedTo(LogicalNode rows);

    /** The subqueries of an outer join are computed on the input that they refer to. If that is both, the padded input becomes a lateral one. */
    default LogicalNode addTo(JoinNode join) {
        if (join.type() == JoinType.INNER) {
            return appliedTo(join);
        }
        FilterNode onLeft = computedOver(join.left());
        if (Collections.disjoint(onLeft.input().outerIds(), join.right().ids())) {
            return join.with(onLeft.input(), join.right(), onLeft.condition());
        } else if (join.type() == JoinType.RIGHT) {
            return new DependentJoinNode(JoinType.LEFT, join.right(), appliedTo(join.left()), TRUE);
        }
        FilterNode onRight = computedOver(join.right());
        if (Collections.disjoint(onRight.input().outerIds(), join.left().ids())) {
            return join.with(join.left(), onRight.input(), onRight.condition());
        } else if (join.type() == JoinType.LEFT) {
            return new DependentJoinNode(JoinType.LEFT, join.left(), appliedTo(join.right()), TRUE);
        }
        throw new PlanningException(
                PlanningException.Clause.JOIN,
                "The subqueries in the ON of a FULL JOIN can refer to only one of its tables",
                "Compute them before the join, in derived tables.");
    }
}
