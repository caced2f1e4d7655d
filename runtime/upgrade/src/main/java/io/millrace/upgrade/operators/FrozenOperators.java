package io.millrace.upgrade.operators;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.engine.factory.HostedOperators;
import io.millrace.engine.graph.EarlierOperators;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.IncrementalGroupAggregate;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.PlanNode;
import java.util.List;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.types.logical.RowType;

/** The table from the nodes that only Flink's optimizer makes to their operators. */
public final class FrozenOperators implements EarlierOperators {
    @Override
    public OperatorFactory factory(
            PlanNode node, List<RowType> inputs, ReadableConfig settings, ExpressionCompiler expressions) {
        if (node instanceof IncrementalGroupAggregate aggregate) {
            return IncrementalGroupAggregateOperator.factory(aggregate, inputs.get(0), expressions);
        } else if (node instanceof MultiJoin join) {
            return MultiJoinOperator.factory(join, inputs, expressions);
        } else if (node instanceof DeltaJoin join) {
            return DeltaJoinOperator.factory(
                    join,
                    inputs.get(0),
                    inputs.get(1),
                    lookup -> HostedOperators.lookupSource(
                            lookup.source(), lookup.lookupKeys().keySet(), expressions),
                    settings,
                    expressions);
        }
        throw new NotNativeException("nodes of type " + node.getClass().getSimpleName());
    }
}
