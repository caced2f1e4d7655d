package io.millrace.app.pipeline;

import io.millrace.dataflow.CostNote;
import io.millrace.planner.text.SqlPosition;
import org.jspecify.annotations.Nullable;

/**
 * An operator whose work for one change grows with its input.
 *
 * @param position null in a query, which has no place in a file
 */
public record OperatorCost(int planNodeId, @Nullable SqlPosition position, CostNote note) {
    /** One line: {@code file:line:column: cost: work. Advice.} */
    public String render() {
        return (position == null ? "" : position + ": ") + "cost: " + note.work() + ". " + note.advice();
    }
}
