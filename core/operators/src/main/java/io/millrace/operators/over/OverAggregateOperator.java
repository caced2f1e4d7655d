package io.millrace.operators.over;

import io.millrace.data.Batch;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.CostNote;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SortOrder;
import io.millrace.operators.frame.WindowCost;
import io.millrace.operators.frame.WindowFunctionOperator;
import io.millrace.plan.OverAggregate;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Appends aggregates over the rows before each row of its partition: in the order of event time, when the watermark has come
 * to a row; in that of processing time, at once or, where rows of one millisecond share their frame, when it is over; or in
 * the order of any other columns, where a new row changes the results of those behind it.
 *
 * <p>All other windows run in {@link WindowFunctionOperator}. The choice for a given node must not change, since stored state depends on it.
 */
public final class OverAggregateOperator {
    private OverAggregateOperator() {}

    /**
     * Makes a node ready to run: operators that follow each other, one for each part of the node that sees a frame of its own.
     *
     * @param inputType type of the rows that come in
     * @param ttlMillis after what time without rows the state of a partition is to be forgotten; 0 for never
     * @param expressions finds the functions of users
     */
    public static List<OperatorFactory> factories(
            OverAggregate node, RowType inputType, long ttlMillis, ExpressionCompiler expressions) {
        if (!node.isOverChangingRows()) {
            try {
                return OverPart.of(node, inputType).stream()
                        .map(part -> new Factory(node, part, ttlMillis, expressions).spilling())
                        .toList();
            } catch (NotNativeException e) {
                if (node.followsTime()) {
                    throw e;
                }
            }
        }
        return List.of(WindowFunctionOperator.factory(node, inputType, ttlMillis, expressions));
    }

    private static final class Factory implements OperatorFactory {
        private final OverAggregate node;
        private final OverPlan plan;
        private final long ttlMillis;

        Factory(OverAggregate node, OverPart part, long ttlMillis, ExpressionCompiler expressions) {
            this.node = node;
            this.plan = OverPlan.of(part, expressions);
            this.ttlMillis = ttlMillis;
            if (plan.time() == OverPlan.Time.NONE) {
                SortOrder.check(plan.order(), part.inputType());
            }
        }

        @Override
        public Operator create() {
            return switch (plan.time()) {
                case EVENT -> new TimedOverOperator(plan, ttlMillis);
                case PROCESSING ->
                    plan.isRows() || plan.preceding() == OverPlan.UNBOUNDED
                            ? new ImmediateOverOperator(plan, ttlMillis)
                            : new TimedOverOperator(plan, ttlMillis);
                case NONE -> new SortedOverOperator(plan, ttlMillis);
            };
        }

        @Override
        public String stateDescription() {
            return plan.describe();
        }

        @Override
        public @Nullable CostNote costNote(CostNote.Context context) {
            return plan.time() == OverPlan.Time.NONE ? WindowCost.note(node, context) : null;
        }

        @Override
        public boolean emitsResult() {
            return plan.time() == OverPlan.Time.NONE && ttlMillis == 0;
        }

        @Override
        public boolean acceptsResults() {
            return emitsResult() && !plan.isRows() && plan.calls().ignoresOrder();
        }
    }

    static void checkInsertOnly(Batch batch) {
        if (batch.rowKinds() != null) {
            for (int row = 0; row < batch.size(); row++) {
                if (batch.rowKind(row) != Batch.INSERT) {
                    throw new IllegalStateException("an over aggregate in the order of time got an update or a delete");
                }
            }
        }
    }
}
