package io.millrace.upgrade.operators;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.lateral.FoundRows;
import io.millrace.operators.lateral.LateralRows;
import io.millrace.operators.lateral.RowCopies;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.binary.BinaryRowData;
import org.jspecify.annotations.Nullable;

/** One input of a delta join: its rows of an epoch, and what they meet on the other side. */
final class DeltaJoinSide implements AutoCloseable {
    private final DeltaJoinPlan plan;
    private final DeltaLookups lookups;
    private final @Nullable CompiledFilter condition;
    private final @Nullable Caches caches;
    private final LateralRows rows;
    private final RowCopies joinKeys;
    private final List<Batch> batches = new ArrayList<>();

    /** By batch: what its rows have found; with caches, only what was not known. */
    private List<FoundRows> found = List.of();

    /** By batch and row: the join key, null if a value in it is null, so that it equals no other. Only with caches. */
    private final List<@Nullable RowData[]> keys = new ArrayList<>();

    private int next;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    /**
     * What is known of both sides.
     *
     * @param own rows of this side
     * @param other rows of the other side
     */
    record Caches(DeltaJoinCache own, DeltaJoinCache other) {}

    DeltaJoinSide(DeltaJoinPlan plan, @Nullable Caches caches) {
        this.plan = plan;
        this.caches = caches;
        this.lookups = new DeltaLookups(plan);
        this.condition = plan.condition() == null ? null : plan.condition().newInstance();
        this.rows = new LateralRows(plan.foundType());
        this.joinKeys = new RowCopies(plan.type(), plan.joinKey());
    }

    void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        lookups.open(context);
    }

    void add(Batch batch) {
        batches.add(batch);
    }

    /** Looks up what the rows of this epoch meet, as far as it is not known. */
    void lookUp() {
        if (batches.isEmpty()) {
            return;
        }
        List<boolean[]> wanted = new ArrayList<>();
        boolean isAnyWanted = false;
        for (Batch batch : batches) {
            boolean[] ofBatch = new boolean[batch.size()];
            isAnyWanted |= caches == null ? wantAll(ofBatch) : wantUnknown(batch, caches.other(), ofBatch);
            wanted.add(ofBatch);
        }
        found = isAnyWanted ? lookups.find(batches, wanted) : List.of();
        if (caches != null) {
            for (int i = 0; i < found.size(); i++) {
                learn(found.get(i), keys.get(i), caches.other());
            }
        }
    }

    private static boolean wantAll(boolean[] wanted) {
        Arrays.fill(wanted, true);
        return true;
    }

    /** Whether there is a row whose key is not known and was not asked for by a row before. */
    private boolean wantUnknown(Batch batch, DeltaJoinCache other, boolean[] wanted) {
        RowData[] keysOfBatch = new RowData[batch.size()];
        boolean isAnyWanted = false;
        for (int row = 0; row < keysOfBatch.length; row++) {
            BinaryRowData key = joinKeys.of(batch, row);
            if (!key.anyNull()) {
                keysOfBatch[row] = key;
                wanted[row] = other.use(key);
                isAnyWanted |= wanted[row];
            }
        }
        keys.add(keysOfBatch);
        return isAnyWanted;
    }

    private static void learn(FoundRows found, @Nullable RowData[] keysOfBatch, DeltaJoinCache other) {
        for (int i = 0; i < found.size(); i++) {
            RowData key = keysOfBatch[found.leftRows()[i]];
            if (key != null) {
                other.add(key, found.rows(), i);
            }
        }
    }

    /** Joins the next batch of the epoch; null if no row meets another. */
    @Nullable
    Batch joinNext() {
        int index = next++;
        Batch batch = batches.get(index);
        FoundRows met = caches == null ? found.get(index) : recall(batch, keys.get(index), caches);
        if (met.size() == 0) {
            return null;
        }
        Batch joined = met.joined(batch, !plan.isLeft());
        if (condition == null) {
            return joined;
        }
        int[] kept = new int[joined.size()];
        int count = condition.select(joined, kept, evaluation);
        if (count == 0) {
            return null;
        }
        return count == joined.size() ? joined : joined.gather(kept, count);
    }

    /** What the rows of a batch meet by what is known; these rows are known from then on. */
    private FoundRows recall(Batch batch, @Nullable RowData[] keysOfBatch, Caches both) {
        for (int row = 0; row < keysOfBatch.length; row++) {
            RowData key = keysOfBatch[row];
            if (key != null) {
                for (RowData other : both.other().rows(key)) {
                    rows.add(row, other);
                }
                both.own().update(key, batch, row);
            }
        }
        return rows.take();
    }

    void endEpoch() {
        batches.clear();
        found = List.of();
        keys.clear();
        next = 0;
        if (caches != null) {
            caches.other().endEpoch();
        }
    }

    @Override
    public void close() {
        lookups.close();
        if (condition != null) {
            condition.close();
        }
    }
}
