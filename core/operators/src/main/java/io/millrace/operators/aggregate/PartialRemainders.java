package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain SumAccumulators#remainder remainders} of one row of partial sums, on their way to the global aggregate. The plan has no column
 * for them, so they follow its last one.
 *
 * @param byColumn by the position of a sum among the accumulator columns
 */
record PartialRemainders(Map<Integer, ExactSum> byColumn) implements Serializable {
    /** The columns with one more, if there are sums; it is null in rows without a remainder. */
    static Column[] append(Column[] columns, Accumulators[] accumulators, int[] slots, int count) {
        @Nullable PartialRemainders[] rows = null;
        int column = 0;
        for (Accumulators each : accumulators) {
            if (each instanceof SumAccumulators sums) {
                rows = rows == null ? new PartialRemainders[count] : rows;
                collect(sums, column, slots, rows);
            }
            column += each.accumulatorTypes().length;
        }
        if (rows == null) {
            return columns;
        }
        Column[] all = Arrays.copyOf(columns, columns.length + 1);
        all[columns.length] = new ObjectColumn(rows, count);
        return all;
    }

    private static void collect(SumAccumulators sums, int column, int[] slots, @Nullable PartialRemainders[] rows) {
        for (int row = 0; row < rows.length; row++) {
            ExactSum remainder = sums.remainder(slots[row]);
            if (!remainder.isZero()) {
                PartialRemainders known = rows[row];
                PartialRemainders ofRow = known == null ? new PartialRemainders(new HashMap<>()) : known;
                ofRow.byColumn.put(column, remainder);
                rows[row] = ofRow;
            }
        }
    }

    /**
     * Adds the remainders of a batch, if it has any, to their sums.
     *
     * @param isMerged whether the accumulators of a call are merged; those of a DISTINCT call are computed from its values
     */
    static void merge(Batch batch, Accumulators[] accumulators, int[] slots, IntPredicate isMerged) {
        if (!(batch.column(batch.columnCount() - 1) instanceof ObjectColumn last)) {
            return;
        }
        for (int row = 0; row < batch.size(); row++) {
            if (last.get(row) instanceof PartialRemainders remainders) {
                int column = 0;
                for (int call = 0; call < accumulators.length; call++) {
                    ExactSum remainder = remainders.byColumn.get(column);
                    if (remainder != null && isMerged.test(call)) {
                        ((SumAccumulators) accumulators[call]).addRemainder(slots[row], remainder);
                    }
                    column += accumulators[call].accumulatorTypes().length;
                }
            }
        }
    }
}
