package io.millrace.operators.join;

import io.millrace.dataflow.CostNote;
import io.millrace.operators.StateTtl;
import io.millrace.plan.Join;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Says when a {@link JoinOperator} reads rows for one change that it does not emit, or emits rows that have not changed. */
record JoinCost(Join node, int leftWidth, @Nullable RangeCondition ranges) {
    private static final String INDEXED =
            "Add a condition that compares a value of each input with =, <, <=, >, >= or BETWEEN, joined by AND and before"
                    + " any that can fail. Write an OR as a UNION.";

    @Nullable
    CostNote note(CostNote.Context context) {
        JoinSpec join = node.join();
        if (context.isConstant(0) || context.isConstant(1)) {
            return null;
        }
        boolean[] isSingle = {context.isUnique(0, join.leftKeys()), context.isUnique(1, join.rightKeys())};
        if (!isSingle[0] && !isSingle[1] && ranges == null && join.nonEquiCondition() != null) {
            return new CostNote(
                    "This join compares each changed row with all rows of its other input"
                            + (join.leftKeys().isEmpty() ? "" : " that have its key"),
                    join.joinType() == JoinType.ANTI
                            ? "Write NOT IN as NOT EXISTS, or declare its columns NOT NULL. " + INDEXED
                            : INDEXED);
        } else if (join.leftKeys().isEmpty() && isSingle[0] != isSingle[1]) {
            return ofSingleRow(isSingle[0] ? 0 : 1, context.neededColumns());
        } else if (!isSingle[0] && !isSingle[1] && ranges != null && ranges.isOfText()) {
            return new CostNote(
                    "This join compares each changed row with all rows whose text begins with the same eight bytes",
                    "Compare numbers or times, or leave out the prefix that the values share.");
        } else if (!isSingle[0] && !isSingle[1] && isHalf() && (ranges == null || ranges.dimensions() == 1)) {
            return new CostNote(
                    "This subquery counts all its matches for each changed row",
                    "Give it one row for each key, with DISTINCT, min or max.");
        }
        for (int input = 0; input < isSingle.length; input++) {
            boolean hasKey = !(input == 0 ? node.leftUpsertKeys() : node.rightUpsertKeys()).isEmpty();
            if (StateTtl.millis(node, input) > 0 && !hasKey && !isSingle[input] && !context.isInsertOnly(input)) {
                return new CostNote(
                        "With a time to live, this join reads all rows of a key to find one that is updated or deleted",
                        "Remove the time to live, or select the primary key of each input.");
            }
        }
        return null;
    }

    private boolean isHalf() {
        return node.join().joinType() == JoinType.SEMI || node.join().joinType() == JoinType.ANTI;
    }

    private @Nullable CostNote ofSingleRow(int input, @Nullable BitSet needed) {
        JoinType type = node.join().joinType();
        if (isHalf() && node.join().nonEquiCondition() == null) {
            return null; // all rows come or go
        }
        String work =
                "Whenever the single row of one input changes, this join pairs it with all rows of the other again";
        boolean isOuter = type == JoinType.FULL
                || (input == 0 ? type != JoinType.INNER && type != JoinType.RIGHT : type == JoinType.RIGHT);
        boolean isBound = ranges != null && ranges.hasOnlyBounds(input) && !isOuter;
        if (isBound && needed == null) {
            return new CostNote(
                    work,
                    "Give the comparison a materialized view of its own, over tables that have a primary key or only get insertions.");
        }
        return needed != null
                        && isBound
                        && RangeCondition.byInput(
                                        needed.get(0, node.outputType().getFieldCount()), leftWidth)
                                .get(input)
                                .isEmpty()
                ? null
                : new CostNote(
                        work,
                        "Use that value only in a comparison, as in total > (SELECT avg(total) FROM orders). Or store it in a view of its own, and"
                                + " combine the two in the query that reads them.");
    }
}
