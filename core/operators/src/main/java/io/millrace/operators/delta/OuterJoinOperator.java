package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.CostNote;
import io.millrace.dataflow.FullBatches;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.plan.spec.JoinType;
import io.millrace.state.KeyTable;
import io.millrace.table.TableCursor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The changes of an {@link OuterJoinRelation}. Its first input is the outer side, whose changes meet the inner side as it was before the epoch.
 * The changes of the inner side then meet the outer side as it is afterwards.
 *
 * <p>It keeps no counts of matches. For each key that changes on the inner side, it asks once whether there was a match, and whether there is one.
 */
public final class OuterJoinOperator implements StatelessOperator {
    private final OuterJoinRelation relation;
    private final KeyTable changedKeys;
    private final KeyTable retractedKeys;
    private @Nullable OperatorContext context;
    private @Nullable OuterJoin join;

    /** The keys of the outer rows that may be left without a match. Their padded rows have to follow the last retraction of a match. */
    private final List<Batch> unmatchedKeys = new ArrayList<>();

    private OuterJoinOperator(OuterJoinRelation relation) {
        RowType inner = relation.inner().relation().type();
        this.relation = relation;
        this.changedKeys = new KeyTable(IntStream.of(relation.inner().key())
                .mapToObj(column -> inner.getTypeAt(column).copy(true))
                .toList());
        this.retractedKeys = new KeyTable(changedKeys.types());
    }

    public static OperatorFactory factory(OuterJoinRelation relation, CostNote.Rule cost) {
        return OperatorFactory.withState(
                        "no rows, since it looks them up in shared tables", () -> new OuterJoinOperator(relation), cost)
                .acceptingResults(true);
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        BitSet all = new BitSet();
        all.set(0, relation.type().getFieldCount());
        join = new OuterJoin(relation, all, newContext);
    }

    private OuterJoin join() {
        return Objects.requireNonNull(join);
    }

    @Override
    public boolean holdsKeysOfEpoch() {
        return true;
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        FullBatches batches = new FullBatches(output); // the number of candidates depends on the index
        if (input == 0) {
            join().ofOuterRows(batch, TableCursor.Moment.BEFORE, (rows, origins) -> batches.emit(rows));
        } else {
            processInner(batch, batches);
        }
        batches.finish();
    }

    private void processInner(Batch batch, Output output) {
        Batch keys = newKeys(changedKeys, batch);
        if (keys != null && relation.hasBothSides()) {
            forEachUnmatched(
                    mayBeUnmatched(keys, TableCursor.Moment.BEFORE),
                    TableCursor.Moment.BEFORE,
                    rows -> output.emit(Rows.deleted(rows)));
        } else if (keys != null) {
            emitTransitions(keys, output);
        }
        if (relation.hasBothSides()) {
            noteUnmatched(relation.condition() == null ? newRetractedKeys(batch) : keys);
            join().ofInnerRows(batch, TableCursor.Moment.AFTER, (rows, origins) -> output.emit(rows));
        }
    }

    /** Adds the keys of some rows to a set. Returns the new ones, or at least those of them that an outer row has; null if there are none. */
    private @Nullable Batch newKeys(KeyTable known, Batch batch) {
        known.findOrInsert(batch, relation.inner().key(), new int[batch.size()]);
        int count = known.newSlotCount();
        Relation outer = relation.outer().relation();
        if (count == 0 || outer.size(Objects.requireNonNull(context), TableCursor.Moment.AFTER) == 0) {
            return null;
        }
        Batch keys = Batch.of(count, known.gatherKeys(known.newSlots(), count));
        return outer.isFiltered() ? where(keys, join().exist(keys, true, TableCursor.Moment.AFTER), true) : keys;
    }

    /** If the key alone decides, one that only gets additions has a match afterwards. */
    private @Nullable Batch newRetractedKeys(Batch batch) {
        if (batch.rowKinds() == null) {
            return null;
        }
        int[] rows = IntStream.range(0, batch.size())
                .filter(row -> !Batch.isAddition(batch.rowKind(row)))
                .toArray();
        return rows.length == 0 ? null : newKeys(retractedKeys, batch.gather(rows, rows.length));
    }

    private static @Nullable Batch where(Batch rows, boolean[] flags, boolean value) {
        int[] kept = Rows.where(flags, value);
        return kept.length == 0 ? null : rows.gather(kept, kept.length);
    }

    /** Those of some keys whose outer rows may be without a match. If the key alone decides, the others' rows need not be read. */
    private @Nullable Batch mayBeUnmatched(Batch keys, TableCursor.Moment moment) {
        return relation.condition() == null ? where(keys, join().exist(keys, false, moment), false) : keys;
    }

    private void noteUnmatched(@Nullable Batch keys) {
        Batch later = keys == null ? null : mayBeUnmatched(keys, TableCursor.Moment.AFTER);
        if (later != null) {
            unmatchedKeys.add(later);
        }
    }

    private void forEachUnmatched(@Nullable Batch keys, TableCursor.Moment moment, Consumer<Batch> receiver) {
        if (keys != null) {
            join().findOuterRows(keys, rows -> {
                Batch unmatched =
                        relation.condition() == null ? rows : where(rows, join().haveMatches(rows, moment), false);
                if (unmatched != null) {
                    receiver.accept(join().padded(unmatched));
                }
            });
        }
    }

    /** For a semi or anti join: the outer rows that get their first match, or lose their last. */
    private void emitTransitions(Batch keys, Output output) {
        Batch changing = relation.condition() != null
                ? keys
                : where(
                        keys,
                        differ(
                                join().exist(keys, false, TableCursor.Moment.BEFORE),
                                join().exist(keys, false, TableCursor.Moment.AFTER)),
                        true);
        if (changing == null) {
            return;
        }
        join().findOuterRows(changing, rows -> {
            boolean[] have = join().haveMatches(rows, TableCursor.Moment.AFTER);
            byte[] kinds = new byte[rows.size()];
            for (int row = 0; row < kinds.length; row++) {
                kinds[row] = have[row] == (relation.joinType() == JoinType.SEMI) ? Batch.INSERT : Batch.DELETE;
            }
            Batch changes = relation.condition() == null
                    ? rows.withRowKinds(kinds)
                    : where(
                            rows.withRowKinds(kinds),
                            differ(join().haveMatches(rows, TableCursor.Moment.BEFORE), have),
                            true);
            if (changes != null) {
                output.emit(changes);
            }
        });
    }

    private static boolean[] differ(boolean[] before, boolean[] after) {
        boolean[] differ = new boolean[before.length];
        for (int i = 0; i < differ.length; i++) {
            differ[i] = before[i] != after[i];
        }
        return differ;
    }

    @Override
    public void endEpoch(Output output) {
        FullBatches batches = new FullBatches(output);
        unmatchedKeys.forEach(keys -> forEachUnmatched(keys, TableCursor.Moment.AFTER, batches::emit));
        batches.finish();
        unmatchedKeys.clear();
        if (changedKeys.size() > 0) {
            changedKeys.clear();
            retractedKeys.clear();
        }
    }
}
