package io.millrace.upgrade.operators;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.lateral.LookupSource;
import io.millrace.plan.DeltaJoin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins two streams by looking up in the tables of the other side what each row meets at this moment: {@link DeltaJoin}, over
 * any connector with Flink's asynchronous lookup functions. It has no state; rows that are looked up may be kept in caches
 * ({@code table.exec.delta-join.cache-enabled}), which are not part of a snapshot. Follows Flink's StreamingDeltaJoinOperator.
 *
 * <p>All lookups of an epoch are started together, each distinct key once; then the rows are joined in the order in which
 * they came. A row that is joined before one of the other side has in general found it already, and is found by it: both
 * give the joined row, as on Flink, where the later of the two counts.
 */
public final class DeltaJoinOperator implements StatelessOperator {
    private final DeltaJoinSide left;
    private final DeltaJoinSide right;

    /** The sides of the epoch's batches, in the order in which these came. */
    private final List<DeltaJoinSide> arrived = new ArrayList<>();

    /** How many join keys the caches of an instance hold, of the rows of each table. */
    private record CacheSizes(long leftKeys, long rightKeys) {
        static @Nullable CacheSizes of(ReadableConfig settings) {
            return settings.get(ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_CACHE_ENABLED)
                    ? new CacheSizes(
                            positive(settings, ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_LEFT_CACHE_SIZE),
                            positive(settings, ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_RIGHT_CACHE_SIZE))
                    : null;
        }

        private static long positive(ReadableConfig settings, ConfigOption<Long> option) {
            long size = settings.get(option);
            if (size <= 0) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "Option " + option.key() + " is " + size + "; a cache must hold at least one key",
                        "To do without caches, set " + ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_CACHE_ENABLED.key()
                                + " to false.",
                        null);
            }
            return size;
        }
    }

    private DeltaJoinOperator(DeltaJoinPlan leftPlan, DeltaJoinPlan rightPlan, @Nullable CacheSizes sizes) {
        if (sizes == null) {
            left = new DeltaJoinSide(leftPlan, null);
            right = new DeltaJoinSide(rightPlan, null);
        } else {
            DeltaJoinCache leftRows = new DeltaJoinCache(leftPlan, sizes.leftKeys());
            DeltaJoinCache rightRows = new DeltaJoinCache(rightPlan, sizes.rightKeys());
            left = new DeltaJoinSide(leftPlan, new DeltaJoinSide.Caches(leftRows, rightRows));
            right = new DeltaJoinSide(rightPlan, new DeltaJoinSide.Caches(rightRows, leftRows));
        }
    }

    /**
     * The join of a node.
     *
     * @param sources where the lookups of the node go
     * @param settings of the pipeline: whether to keep what is looked up, and how much of it
     */
    public static OperatorFactory factory(
            DeltaJoin node,
            RowType leftType,
            RowType rightType,
            Function<DeltaJoin.Lookup, LookupSource> sources,
            ReadableConfig settings,
            ExpressionCompiler compiler) {
        DeltaJoinPlan leftPlan = DeltaJoinPlan.of(node, true, leftType, rightType, sources, compiler);
        DeltaJoinPlan rightPlan = DeltaJoinPlan.of(node, false, leftType, rightType, sources, compiler);
        CacheSizes sizes = CacheSizes.of(settings);
        String description = sizes == null
                ? ""
                : "what is looked up, a shard the rows of " + sizes.leftKeys() + " keys on the left and "
                        + sizes.rightKeys() + " on the right, not in snapshots";
        return OperatorFactory.withState(description, () -> new DeltaJoinOperator(leftPlan, rightPlan, sizes))
                .acceptingResults(false);
    }

    @Override
    public void open(OperatorContext context) {
        left.open(context);
        right.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        for (int row = 0; row < batch.size(); row++) {
            if (!Batch.isAddition(batch.rowKind(row))) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "A delta join got a row that is deleted or updated from; it can only add and update rows",
                        "Flink plans it where a table's source says that it gives no such rows: this one gives them.",
                        null);
            }
        }
        DeltaJoinSide side = input == 0 ? left : right;
        side.add(batch);
        arrived.add(side);
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        if (arrived.isEmpty()) {
            return;
        }
        left.lookUp();
        right.lookUp();
        for (DeltaJoinSide side : arrived) {
            Batch joined = side.joinNext();
            if (joined != null) {
                output.emit(joined);
            }
        }
        arrived.clear();
        left.endEpoch();
        right.endEpoch();
    }

    @Override
    public void close() {
        left.close();
        right.close();
    }
}
