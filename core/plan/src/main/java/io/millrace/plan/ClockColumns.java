package io.millrace.plan;

import io.millrace.plan.expression.Expression;
import java.util.List;

/**
 * Gives each row a time that later expressions read in place of the clock, and updates the row whenever that makes a difference to them. So they
 * compute the same values for a row and for its retraction. Flink has no such node. The time follows the input's columns, in the two forms of a
 * {@link TemporalFilter}.
 *
 * @param steps over the columns of the output. At a row's time, they have the values that they have now. Once any of them has changed, they never
 *     all have their former values again
 */
public record ClockColumns(NodeHeader header, List<Expression> steps) implements PlanNode {
    public ClockColumns {
        steps = List.copyOf(steps);
    }
}
