package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.FullBatches;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Snapshots;
import io.millrace.plan.expression.Expression;
import io.millrace.table.Matches;
import io.millrace.table.TableCursor;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The changes of an {@link InnerJoinRelation}, given those of its inputs. It gets the inputs one after the other, so a change meets the earlier
 * ones as they are after the epoch, and the later ones as they were before it. One instance takes all rows.
 */
public final class InnerJoinOperator implements Operator {
    private static final int VERSION = 1;

    private final InnerJoinRelation relation;
    private final List<CompiledCalc> keys;
    private final long[] inputRows;
    private @Nullable OperatorContext context;
    private @Nullable InnerJoin join;

    private InnerJoinOperator(InnerJoinRelation relation, List<Calculation> keys) {
        this.relation = relation;
        this.keys = keys.stream().map(Calculation::open).toList();
        this.inputRows = new long[keys.size()];
    }

    /**
     * @param inputs the types of the rows that it gets
     * @param withKeys by input, its columns followed by the keys that are computed from them, as the relation has them
     */
    public static OperatorFactory factory(
            InnerJoinRelation relation,
            List<RowType> inputs,
            List<List<Expression>> withKeys,
            ExpressionCompiler compiler) {
        List<Calculation> keys = IntStream.range(0, inputs.size())
                .mapToObj(input -> new Calculation(inputs.get(input), withKeys.get(input), null, compiler))
                .toList();
        return OperatorFactory.withState(
                        "no rows, since it looks them up in shared tables", () -> new InnerJoinOperator(relation, keys))
                .acceptingResults(true);
    }

    @Override
    public void open(OperatorContext newContext) {
        BitSet all = new BitSet();
        all.set(0, relation.type().getFieldCount());
        context = newContext;
        join = new InnerJoin(relation, all, newContext);
        join.countFilteredRowsIn(inputRows);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        OperatorContext own = Objects.requireNonNull(context);
        EvaluationContext evaluation = new OperatorEvaluation(own);
        inputRows[input] += netRows(batch);
        IntFunction<TableCursor.Moment> moments =
                other -> other < input ? TableCursor.Moment.AFTER : TableCursor.Moment.BEFORE;
        Batch rows = keys.get(input).apply(batch, evaluation);
        if (rows != null && haveRows(input, moments, own)) {
            Matches changes = new Matches(rows, Rows.all(rows.size()), Rows.all(rows.size()), rows.size());
            FullBatches batches = new FullBatches(output); // the number of candidates depends on the index
            Objects.requireNonNull(join)
                    .complete(
                            input,
                            changes,
                            rows.rowKinds(),
                            moments,
                            evaluation,
                            joined -> batches.emit(joined.rows()));
            batches.finish();
        }
    }

    private static int netRows(Batch batch) {
        int rows = batch.size();
        for (int row = 0; batch.rowKinds() != null && row < batch.size(); row++) {
            rows -= Batch.isAddition(batch.rowKind(row)) ? 0 : 2;
        }
        return rows;
    }

    private boolean haveRows(int changed, IntFunction<TableCursor.Moment> moments, OperatorContext own) {
        List<Relation> inputs = relation.graph().inputs();
        for (int input = 0; input < inputs.size(); input++) {
            if (input != changed && inputs.get(input).size(own, moments.apply(input)) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Bytes: the version, and the number of rows of each input (longs), by which it orders its searches. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        for (long rows : inputRows) {
            out.writeLong(rows);
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "join of shared tables");
        for (int input = 0; input < inputRows.length; input++) {
            inputRows[input] = in.readLong();
        }
    }
}
