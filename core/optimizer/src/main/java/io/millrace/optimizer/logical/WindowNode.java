package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.WindowBound;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/** Adds the window functions of one {@code OVER} clause. */
public record WindowNode(
        LogicalNode input, List<Column> partition, List<SortKey> order, Frame frame, List<Aggregation> calls)
        implements LogicalNode {
    /** The offsets of its bounds are constant. */
    public record Frame(boolean isRows, WindowBound lower, WindowBound upper, Exclusion exclusion) {
        public static final Frame ROWS_SO_FAR =
                new Frame(true, new WindowBound.UnboundedPreceding(), new WindowBound.CurrentRow());

        public Frame(boolean isRows, WindowBound lower, WindowBound upper) {
            this(isRows, lower, upper, Exclusion.NO_OTHERS);
        }

        /** Whether it has no gap, and its offsets are whole rows, units or milliseconds. */
        public boolean isPlain() {
            return exclusion == Exclusion.NO_OTHERS && isPlain(lower) && isPlain(upper);
        }

        private static boolean isPlain(WindowBound bound) {
            return bound instanceof WindowBound.Bounded bounded
                    ? bounded.offset().type().isAnyOf(LogicalTypeFamily.INTEGER_NUMERIC, LogicalTypeFamily.INTERVAL)
                    : !(bound instanceof WindowBound.Groups
                            || bound instanceof WindowBound.Calendar
                            || bound instanceof WindowBound.Infinite);
        }
    }

    /** The same over another input, separately for each value of some of its columns. */
    public WindowNode per(List<Column> keys, LogicalNode newInput) {
        return new WindowNode(newInput, distinct(concat(partition, keys)), order, frame, calls);
    }

    @Override
    public List<Column> columns() {
        return concat(input.columns(), map(calls, Aggregation::result));
    }

    @Override
    public List<LogicalNode> inputs() {
        return List.of(input);
    }

    @Override
    public LogicalNode withInputs(List<LogicalNode> inputs) {
        return new WindowNode(inputs.get(0), partition, order, frame, calls);
    }

    @Override
    public List<Expression> expressions() {
        return calls.stream().flatMap(call -> call.expressions().stream()).toList();
    }

    @Override
    public LogicalNode rewrite(UnaryOperator<Expression> change) {
        return new WindowNode(input, partition, order, frame, map(calls, call -> call.rewrite(change)));
    }

    @Override
    public List<Column> operands() {
        return concat(partition, map(order, SortKey::column));
    }
}
