package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.dataflow.CostNote;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.StateTtl;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.spec.Columns;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Aggregates by key without windows; emits, at the end of an epoch, how each group touched has changed. */
public final class GroupAggregateOperator extends GroupOperator {
    /** How long after the first epoch a total over no rows is emitted by default, in processing time. */
    public static final long TOTAL_WAIT_MILLIS = 1_000;

    private static final Set<String> COLLECTING = Set.of("ARRAY_AGG", "LISTAGG", "COLLECT");

    private final boolean needRetraction;

    private GroupAggregateOperator(Factory factory) {
        super(new GroupChanges(
                factory.calls,
                factory.outputType,
                factory.keyTypes,
                factory.grouping,
                factory.generateUpdateBefore,
                factory.ttlMillis,
                factory.totalWaitMillis));
        this.needRetraction = factory.needRetraction;
    }

    /**
     * Makes a node ready to run.
     *
     * @param inputType type of the rows that come in
     * @param expressions finds the functions of users
     */
    public static OperatorFactory factory(GroupAggregate node, RowType inputType, ExpressionCompiler expressions) {
        return factory(node, inputType, expressions, TOTAL_WAIT_MILLIS);
    }

    /** The same with another wait before a total over no rows is emitted. */
    public static OperatorFactory factory(
            GroupAggregate node, RowType inputType, ExpressionCompiler expressions, long totalWaitMillis) {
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
        private final boolean needRetraction;
        private final boolean collectsAllRows;

        Factory(GroupAggregate node, RowType inputType, ExpressionCompiler expressions, long totalWaitMillis) {
            this.outputType = node.outputType();
            this.totalWaitMillis = totalWaitMillis;
            this.ttlMillis = StateTtl.millis(node);
            this.calls = AggregateCalls.of(
                    node.aggregateCalls(), node.needRetractions(), inputType, node.needRetraction(), null, expressions);
            this.grouping = Columns.toArray(node.grouping());
            this.keyTypes = GroupingKeys.types(grouping, inputType);
            this.generateUpdateBefore = node.generateUpdateBefore();
            this.needRetraction = node.needRetraction();
            this.collectsAllRows = grouping.length == 0
                    && node.aggregateCalls().stream().anyMatch(call -> COLLECTING.contains(call.displayName()));
        }

        @Override
        public Operator create() {
            return new GroupAggregateOperator(this);
        }

        @Override
        public String stateDescription() {
            return "by group: " + calls;
        }

        @Override
        public @Nullable CostNote costNote(CostNote.Context context) {
            return collectsAllRows && !context.isConstant(0)
                    ? new CostNote(
                            "Without GROUP BY, each change builds the whole value of this aggregate again",
                            "Store the rows, and aggregate them in the query that reads the view.")
                    : null;
        }

        @Override
        public boolean emitsResult() {
            return ttlMillis == 0;
        }

        @Override
        public boolean acceptsResults() {
            return ttlMillis == 0 && calls.ignoresOrder();
        }

        @Override
        public void convertState(OperatorFactory from, List<Integer> oldCalls, DataInput in, DataOutput out)
                throws IOException {
            convertGroups(from, this, oldCalls, in, out);
        }
    }

    @Override
    void take(AggregateState state, Batch batch, int[] slots) {
        if (needRetraction) {
            state.accumulateKnown(batch, slots);
        } else {
            state.accumulate(batch, slots);
        }
    }
}
