package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What each filter of a node's calls leaves of the batch at hand; computed at its first use. */
final class Selections {
    private final int[] filterColumns;
    private final @Nullable Selection[] selections;

    /** See {@link #passed}; reused by the next batch. */
    private int[] passed = {};

    private boolean isPassedKnown;

    /** @param filterColumns the columns of the filters by position; that at position 0 is no filter */
    Selections(int[] filterColumns) {
        this.filterColumns = filterColumns;
        this.selections = new Selection[filterColumns.length];
    }

    /**
     * Rows of a batch.
     *
     * @param rows which, or null for all
     * @param slots their groups
     * @param rowKinds their kinds, or null if all are added
     */
    record Selection(int @Nullable [] rows, int[] slots, byte @Nullable [] rowKinds, int count) {
        Column[] gather(Batch batch, int[] columns) {
            Column[] gathered = new Column[columns.length];
            for (int i = 0; i < columns.length; i++) {
                Column column = batch.column(columns[i]);
                gathered[i] = rows == null ? column : column.gather(rows, count);
            }
            return gathered;
        }

        /** By row of the batch: 1 if it is added, -1 if it is taken back, 0 if it is not selected. */
        long[] deltas(int batchSize) {
            long[] deltas = new long[batchSize];
            for (int i = 0; i < count; i++) {
                deltas[rows == null ? i : rows[i]] = Accumulators.sign(rowKinds, i);
            }
            return deltas;
        }
    }

    /** Goes to another batch. */
    void use(int[] slots, byte @Nullable [] rowKinds, int count) {
        clear();
        selections[0] = new Selection(null, slots, rowKinds, count);
    }

    /** What a filter, by its position, leaves of the batch at hand. */
    Selection of(int filter, Batch batch) {
        Selection selection = selections[filter];
        if (selection == null) {
            selection = filter((BooleanColumn) batch.column(filterColumns[filter]), all());
            selections[filter] = selection;
        }
        return selection;
    }

    /** All rows of the batch at hand. */
    Selection all() {
        Selection all = selections[0];
        if (all == null) {
            throw new IllegalStateException("no batch at hand");
        }
        return all;
    }

    /** A bit by row for each filter that the row passes, at the filter's position if below 32; that at position 0 all pass. */
    int[] passed(Batch batch) {
        if (isPassedKnown) {
            return passed;
        }
        int size = batch.size();
        int[] bits = passed.length < size ? new int[size] : passed;
        Arrays.fill(bits, 0, size, 1);
        for (int filter = 1; filter < Math.min(filterColumns.length, Integer.SIZE); filter++) {
            BooleanColumn column = (BooleanColumn) batch.column(filterColumns[filter]);
            addBit(bits, 1 << filter, column.values(), column.nulls(), size);
        }
        passed = bits;
        isPassedKnown = true;
        return bits;
    }

    private static void addBit(int[] bits, int bit, boolean[] values, boolean @Nullable [] nulls, int count) {
        if (nulls == null) {
            for (int row = 0; row < count; row++) {
                bits[row] |= values[row] ? bit : 0;
            }
            return;
        }
        for (int row = 0; row < count; row++) {
            bits[row] |= values[row] && !nulls[row] ? bit : 0;
        }
    }

    /** Lets the batch go. */
    void clear() {
        isPassedKnown = false;
        Arrays.fill(selections, null);
    }

    private static Selection filter(BooleanColumn passes, Selection all) {
        boolean[] values = passes.values();
        boolean[] nulls = passes.nulls();
        int[] rows = new int[all.count()];
        int count = 0;
        for (int row = 0; row < all.count(); row++) {
            if (values[row] && (nulls == null || !nulls[row])) {
                rows[count++] = row;
            }
        }
        if (count == all.count()) {
            return all;
        }
        byte[] rowKinds = all.rowKinds();
        return new Selection(
                rows,
                AggregateState.gather(all.slots(), rows, count),
                rowKinds == null ? null : AggregateState.gather(rowKinds, rows, count),
                count);
    }
}
