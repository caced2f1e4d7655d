package io.millrace.optimizer.logical;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RetryOptions;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.flink.table.connector.ChangelogMode;
import org.jspecify.annotations.Nullable;

/**
 * Joins each left row with the rows that a lookup finds when it arrives.
 *
 * @param right a scan, or projections and filters of one
 */
public record LookupJoinNode(
        JoinType type,
        LogicalNode left,
        LogicalNode right,
        Expression condition,
        Lookups lookups,
        @Nullable RetryOptions retries)
        implements LogicalNode {
    /** Asks the connector how it looks rows up. */
    public interface Lookups {
        /** Null if lookups by these columns are synchronous. */
        @Nullable
        AsyncOptions asyncOptions(List<String> keys, ChangelogMode input);
    }

    @Override
    public List<Column> columns() {
        return JoinNode.joined(type, left.columns(), right.columns());
    }

    @Override
    public List<LogicalNode> inputs() {
        return List.of(left, right);
    }

    @Override
    public LogicalNode withInputs(List<LogicalNode> inputs) {
        return new LookupJoinNode(type, inputs.get(0), inputs.get(1), condition, lookups, retries);
    }

    @Override
    public List<Expression> expressions() {
        return List.of(condition);
    }

    @Override
    public LogicalNode rewrite(UnaryOperator<Expression> change) {
        return new LookupJoinNode(type, left, right, change.apply(condition), lookups, retries);
    }
}
