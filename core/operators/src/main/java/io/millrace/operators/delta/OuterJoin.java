package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.plan.spec.JoinType;
import io.millrace.table.Matches;
import io.millrace.table.Probes;
import io.millrace.table.TableCursor;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Computes the rows of an {@link OuterJoinRelation} that given rows of one side are part of. */
final class OuterJoin {
    private final OuterJoinRelation relation;
    private final BitSet read;
    private final Lookup outerRows;
    private final Lookup innerRows;
    private final @Nullable CompiledCalc condition;
    private final EvaluationContext evaluation = OperatorEvaluation.again();

    /** Gets rows of the result in the order of the given rows, with their kinds. */
    @FunctionalInterface
    interface Receiver {
        /** @param origins by row, the given row that it comes from */
        void accept(Batch rows, int[] origins);
    }

    /** @param wanted columns of the result */
    OuterJoin(OuterJoinRelation relation, BitSet wanted, OperatorContext context) {
        Calculation rest = relation.condition();
        this.relation = relation;
        this.condition = rest == null ? null : rest.open();
        this.read = rest == null ? new BitSet() : rest.reads(new BitSet());
        read.or(wanted);
        this.outerRows = lookup(relation.outer(), context);
        this.innerRows = lookup(relation.inner(), context);
    }

    private Lookup lookup(OuterJoinRelation.Side side, OperatorContext context) {
        return new KeyLookup(side.relation(), side.key(), side.key().length, wantedColumns(side), context);
    }

    BitSet wantedColumns(OuterJoinRelation.Side side) {
        BitSet wanted = side.own(read);
        IntStream.of(side.key()).forEach(wanted::set);
        return wanted;
    }

    /** @param moment as of when the inner side is read */
    void ofOuterRows(Batch rows, TableCursor.Moment moment, Receiver receiver) {
        if (!relation.hasBothSides()) {
            int[] kept = Rows.where(haveMatches(rows, moment), relation.joinType() == JoinType.SEMI);
            if (kept.length > 0) {
                receiver.accept(
                        rows.gather(kept, kept.length).withRowKinds(Rows.kinds(rows.rowKinds(), kept, kept.length)),
                        kept);
            }
            return;
        }
        int[] next = {0};
        findMatches(rows, true, null, moment, found -> next[0] = withUnmatched(rows, next[0], found, receiver));
        if (next[0] < rows.size()) {
            int[] rest = IntStream.range(next[0], rows.size()).toArray();
            receiver.accept(
                    padded(rows.gather(rest, rest.length)).withRowKinds(Rows.kinds(rows.rowKinds(), rest, rest.length)),
                    rest);
        }
    }

    /** Hands over some matches, and before each the outer rows from {@code first} on that have none. Returns the row after them. */
    private int withUnmatched(Batch rows, int first, Matches found, Receiver receiver) {
        int capacity = found.count() + found.probes()[found.count() - 1] + 1 - first;
        int[] outer = new int[capacity];
        int[] inner = new int[capacity];
        int count = 0;
        int next = first;
        for (int i = 0; i < found.count(); i++) {
            for (; next < found.probes()[i]; next++) {
                outer[count] = next;
                inner[count++] = -1;
            }
            outer[count] = found.probes()[i];
            inner[count++] = found.matched()[i];
            next = found.probes()[i] + 1;
        }
        Column[] matched = new Column[found.rows().columnCount()];
        for (int column = 0; column < matched.length; column++) {
            matched[column] = found.rows().column(column).gatherOrNull(inner, count);
        }
        receiver.accept(
                both(rows.gather(outer, count).columns(), matched, Rows.kinds(rows.rowKinds(), outer, count), count),
                outer);
        return next;
    }

    /** Only for a join that has both sides. */
    void ofInnerRows(Batch rows, TableCursor.Moment moment, Receiver receiver) {
        findMatches(rows, false, null, moment, found -> receiver.accept(pairs(rows, false, found), found.probes()));
    }

    /** Outer rows as those of the result that have no match. */
    Batch padded(Batch rows) {
        if (!relation.hasBothSides()) {
            return rows;
        }
        Column[] nulls = relation.inner().relation().type().getChildren().stream()
                .map(type -> NullColumns.of(type, rows.size()))
                .toArray(Column[]::new);
        return both(rows.columns(), nulls, null, rows.size());
    }

    /** By outer row. */
    boolean[] haveMatches(Batch rows, TableCursor.Moment moment) {
        boolean[] have = new boolean[rows.size()];
        findMatches(rows, true, have, moment, found -> note(found, have));
        return have;
    }

    /** By key, whether one side has a row with it. */
    boolean[] exist(Batch keys, boolean isOuter, TableCursor.Moment moment) {
        boolean[] exist = new boolean[keys.size()];
        (isOuter ? outerRows : innerRows)
                .find(new Probes(keys.columns(), keys.size(), exist), moment, found -> note(found, exist));
        return exist;
    }

    private static void note(Matches found, boolean[] flags) {
        for (int i = 0; i < found.count(); i++) {
            flags[found.probes()[i]] = true;
        }
    }

    /** Hands over the outer rows that have some keys after the epoch. */
    void findOuterRows(Batch keys, Consumer<Batch> receiver) {
        outerRows.find(
                new Probes(keys.columns(), keys.size(), null),
                TableCursor.Moment.AFTER,
                found -> receiver.accept(found.rows().gather(found.matched(), found.count())));
    }

    private void findMatches(
            Batch rows,
            boolean areOuter,
            boolean @Nullable [] satisfied,
            TableCursor.Moment moment,
            Consumer<Matches> receiver) {
        Probes probes = new Probes(
                Rows.columns(rows, (areOuter ? relation.outer() : relation.inner()).key()), rows.size(), satisfied);
        (areOuter ? innerRows : outerRows).find(probes, moment, found -> {
            CompiledCalc filter = condition;
            if (filter == null) {
                receiver.accept(found);
                return;
            }
            Batch passed = filter.apply(pairs(rows, areOuter, found), evaluation);
            for (int i = 0; passed != null && i < passed.size(); i++) {
                found.probes()[i] = found.probes()[filter.inputRow(i)];
                found.matched()[i] = found.matched()[filter.inputRow(i)];
            }
            if (passed != null) {
                receiver.accept(new Matches(found.rows(), found.probes(), found.matched(), passed.size()));
            }
        });
    }

    private Batch pairs(Batch rows, boolean areOuter, Matches found) {
        Column[] given = rows.gather(found.probes(), found.count()).columns();
        Column[] matched = found.rows().gather(found.matched(), found.count()).columns();
        byte[] kinds = Rows.kinds(rows.rowKinds(), found.probes(), found.count());
        return both(areOuter ? given : matched, areOuter ? matched : given, kinds, found.count());
    }

    private Batch both(Column[] outer, Column[] inner, byte @Nullable [] kinds, int count) {
        Column[] columns = new Column[outer.length + inner.length];
        System.arraycopy(outer, 0, columns, relation.outer().start(), outer.length);
        System.arraycopy(inner, 0, columns, relation.inner().start(), inner.length);
        return new Batch(columns, kinds, count);
    }
}
