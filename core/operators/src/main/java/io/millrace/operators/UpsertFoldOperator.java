package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.state.KeyTable;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Turns changes that arrive in any order into upserts, without keeping rows between epochs. That requires exact retractions, and a key that is unique
 * at the end of each epoch. What remains of a key's changes after equal rows have canceled out is then its old row, its new row, or both.
 */
public final class UpsertFoldOperator implements Operator {
    private static final int NONE = -1;

    private final List<LogicalType> types;
    private final int[] primaryKey;
    private final int[] allColumns;

    /** The batches of the epoch, as long as they have only inserts, which need no folding. */
    private final List<Batch> inserts = new ArrayList<>();

    private @Nullable Fold fold;

    private UpsertFoldOperator(RowType type, int[] primaryKey) {
        this.types = type.getChildren();
        this.primaryKey = primaryKey;
        this.allColumns = IntStream.range(0, types.size()).toArray();
    }

    public static OperatorFactory factory(RowType inputType, int[] primaryKey) {
        return () -> new UpsertFoldOperator(inputType, primaryKey);
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public void process(int input, Batch batch, Output output) {
        if (fold == null && batch.rowKinds() == null) {
            inserts.add(batch);
            return;
        }
        Fold current = fold == null ? new Fold() : fold;
        fold = current;
        inserts.forEach(current::add);
        inserts.clear();
        current.add(batch);
    }

    @Override
    public void endEpoch(Output output) {
        inserts.forEach(output::emit);
        inserts.clear();
        if (fold != null) {
            fold.emit(output);
            fold = null;
        }
    }

    @Override
    public boolean holdsKeysOfEpoch() {
        return true;
    }

    @Override
    public void snapshot(DataOutput out) {}

    @Override
    public void restore(DataInput in) {}

    /** The changes of each key that have not canceled out, as a linked list with the newest first. */
    private final class Fold {
        private final KeyTable keys =
                new KeyTable(IntStream.of(primaryKey).mapToObj(types::get).toList());
        private final RowTable rows = new RowTable(types);
        private final BitSet isAddition = new BitSet();
        private int[] heads = {};
        private int[] next = {};

        void add(Batch batch) {
            int[] slots = new int[batch.size()];
            keys.findOrInsert(batch, primaryKey, slots);
            heads = SlotArrays.grow(heads, keys.slotLimit(), NONE);
            for (int row = 0; row < slots.length; row++) {
                boolean adds = Batch.isAddition(batch.rowKind(row));
                if (!tryCancel(slots[row], batch, row, adds)) {
                    int change = rows.allocate();
                    rows.set(change, batch, row);
                    isAddition.set(change, adds);
                    next = SlotArrays.grow(next, rows.slotLimit(), NONE);
                    next[change] = heads[slots[row]];
                    heads[slots[row]] = change;
                }
            }
        }

        private boolean tryCancel(int key, Batch batch, int row, boolean adds) {
            int previous = NONE;
            for (int change = heads[key]; change != NONE; change = next[change]) {
                if (isAddition.get(change) != adds && rows.rowEquals(change, batch, allColumns, row)) {
                    if (previous == NONE) {
                        heads[key] = next[change];
                    } else {
                        next[previous] = next[change];
                    }
                    rows.free(change);
                    return true;
                }
                previous = change;
            }
            return false;
        }

        void emit(Output output) {
            RowChanges upserts = new RowChanges();
            for (int key = 0; key < keys.slotLimit(); key++) {
                int added = remaining(key, true);
                int removed = remaining(key, false);
                if (added != NONE) {
                    upserts.add(added, removed == NONE ? Batch.INSERT : Batch.UPDATE_AFTER);
                } else if (removed != NONE) {
                    upserts.add(removed, Batch.DELETE);
                }
            }
            upserts.emit(rows, output);
        }

        private int remaining(int key, boolean adds) {
            int found = NONE;
            for (int change = heads[key]; change != NONE; change = next[change]) {
                if (isAddition.get(change) != adds) {
                    continue;
                } else if (found != NONE) {
                    throw new MillraceException(
                            ErrorCode.DATA,
                            "the query has given two rows for one key of its table, although the planner had derived that key as unique",
                            "Please report this. Until it is fixed, SET 'table.exec.sink.upsert-materialize' = 'FORCE' keeps the last row of each key.",
                            null);
                }
                found = change;
            }
            return found;
        }
    }
}
