package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.StateTtl;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.spec.Columns;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Merges the output of local aggregates by key; emits, at the end of an epoch, how each group touched has changed. */
public final class GlobalGroupAggregateOperator extends GroupOperator {
    private final int firstAccumulator;

    private GlobalGroupAggregateOperator(Factory factory) {
        super(new GroupChanges(
                factory.calls,
                factory.outputType,
                factory.keyTypes,
                factory.grouping,
                factory.generateUpdateBefore,
                factory.ttlMillis,
                factory.totalWaitMillis));
        this.firstAccumulator = factory.grouping.length;
    }

    /**
     * Makes a node ready to run.
     *
     * @param inputType type of the rows that come in: keys and accumulators of the local aggregate
     * @param expressions finds the functions of users
     */
    public static OperatorFactory factory(
            GlobalGroupAggregate node, RowType inputType, ExpressionCompiler expressions) {
        return factory(node, inputType, expressions, GroupAggregateOperator.TOTAL_WAIT_MILLIS);
    }

    /** The same with another wait before a total over no rows is emitted. */
    public static OperatorFactory factory(
            GlobalGroupAggregate node, RowType inputType, ExpressionCompiler expressions, long totalWaitMillis) {
        return new Factory(node, inputType, expressions, totalWaitMillis).spilling();
    }

    private static final class Factory implements OperatorFactory {
        private final AggregateCalls calls;
        private final RowType outputType;
        private final List<LogicalType> keyTypes;
        private final int[] grouping;
        private final boolean generateUpdateBefore;
        private final long ttlMillis;
        private final long totalWaitMillis;

        Factory(GlobalGroupAggregate node, RowType inputType, ExpressionCompiler expressions, long totalWaitMillis) {
            this.outputType = node.outputType();
            this.totalWaitMillis = totalWaitMillis;
            this.ttlMillis = StateTtl.millis(node);
            this.calls = AggregateCalls.of(
                    node.aggregateCalls(),
                    node.needRetractions(),
                    node.localInputType(),
                    node.needRetraction(),
                    node.indexOfCountStar(),
                    expressions);
            this.grouping = Columns.toArray(node.grouping());
            this.keyTypes = GroupingKeys.types(grouping, inputType);
            this.generateUpdateBefore = node.generateUpdateBefore();
            calls.checkLayout(inputType, grouping.length);
        }

        @Override
        public Operator create() {
            return new GlobalGroupAggregateOperator(this);
        }

        @Override
        public String stateDescription() {
            return "by group: " + calls;
        }

        @Override
        public boolean emitsResult() {
            return ttlMillis == 0;
        }

        @Override
        public boolean acceptsResults() {
            return ttlMillis == 0 && calls.ignoresOrder();
        }
    }

    @Override
    void take(AggregateState state, Batch batch, int[] slots) {
        state.merge(batch, firstAccumulator, slots);
    }
}
