package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.state.KeyTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Rows that belong to the rows of a batch: each with the number of its left row, ascending. Immutable.
 *
 * @param rows the rows found; may be none
 * @param leftRows the left row of each
 */
public record FoundRows(Batch rows, int[] leftRows) {
    private static final int MISSING = -1;

    public int size() {
        return rows.size();
    }

    /** Those that meet a condition on themselves. */
    public FoundRows filter(CompiledFilter condition, EvaluationContext evaluation) {
        return size() == 0 ? this : keep(condition, rows, evaluation);
    }

    /**
     * Those that meet a condition on the row that joins them with their left row.
     *
     * @param isFoundFirst whether their columns come before those of the left row
     */
    FoundRows filterJoined(Batch left, boolean isFoundFirst, CompiledFilter condition, EvaluationContext evaluation) {
        return size() == 0 ? this : keep(condition, joined(left, isFoundFirst), evaluation);
    }

    /**
     * Each with its left row, whose kind the joined row has.
     *
     * @param isFoundFirst whether their columns come before those of the left row
     */
    public Batch joined(Batch left, boolean isFoundFirst) {
        Batch gathered = left.gather(leftRows, size());
        return isFoundFirst
                ? gathered.withColumns(concat(rows.columns(), gathered.columns()))
                : sideBySide(gathered, rows.columns());
    }

    /** Those whose left rows are themselves {@code source.rows()}, as rows of the left rows of these. */
    public FoundRows through(FoundRows source) {
        int[] farLeftRows = new int[size()];
        for (int i = 0; i < farLeftRows.length; i++) {
            farLeftRows[i] = source.leftRows[leftRows[i]];
        }
        return new FoundRows(rows, farLeftRows);
    }

    /** The first of those that are equal and have the same left row. */
    public FoundRows distinct(RowType type) {
        List<LogicalType> types = new ArrayList<>(type.getChildren());
        types.add(new IntType(false));
        int[] all = new int[types.size()];
        Arrays.setAll(all, i -> i);
        int[] slots = new int[size()];
        IntColumn left = new IntColumn(leftRows, null, size());
        new KeyTable(types).findOrInsert(rows.withColumns(concat(rows.columns(), left)), all, slots);
        int[] kept = new int[size()];
        int count = 0;
        // Slots are given out in the order of rows: a row is the first of its kind if its slot is the next.
        for (int row = 0; row < slots.length; row++) {
            if (slots[row] == count) {
                kept[count++] = row;
            }
        }
        return keep(kept, count);
    }

    /** Joins these with others, of which those with the same left row belong together. */
    public FoundRows product(FoundRows others) {
        int[] mine = new int[Math.max(size(), others.size())];
        int[] theirs = new int[mine.length];
        int count = 0;
        int from = 0;
        for (int i = 0; i < size(); i++) {
            while (from < others.size() && others.leftRows[from] < leftRows[i]) {
                from++;
            }
            for (int j = from; j < others.size() && others.leftRows[j] == leftRows[i]; j++) {
                if (count == mine.length) {
                    mine = Arrays.copyOf(mine, count * 2);
                    theirs = Arrays.copyOf(theirs, count * 2);
                }
                mine[count] = i;
                theirs[count++] = j;
            }
        }
        Batch right = others.rows.gather(theirs, count);
        FoundRows left = keep(mine, count);
        return new FoundRows(sideBySide(left.rows, right.columns()), left.leftRows);
    }

    private FoundRows keep(CompiledFilter condition, Batch over, EvaluationContext evaluation) {
        int[] kept = new int[size()];
        int count = condition.select(over, kept, evaluation);
        return count == size() ? this : keep(kept, count);
    }

    private FoundRows keep(int[] kept, int count) {
        int[] keptLeft = new int[count];
        for (int i = 0; i < count; i++) {
            keptLeft[i] = leftRows[kept[i]];
        }
        return new FoundRows(rows.gather(kept, count), keptLeft);
    }

    /** The same with other columns; the projection drops no row. */
    public FoundRows project(CompiledCalc projection, RowType projected, EvaluationContext evaluation) {
        Batch result = size() == 0 ? null : projection.apply(rows, evaluation);
        return new FoundRows(result == null ? new BatchBuilder(projected).build() : result, leftRows);
    }

    /**
     * Joins a batch with these rows.
     *
     * @param isLeftJoin whether a left row without any gets a row of nulls
     * @return columns of the left row, then those found, with the kind of the left row; null if there is no row
     */
    @Nullable
    Batch join(Batch left, boolean isLeftJoin) {
        if (isLeftJoin) {
            return padded(left.size()).joined(left, false);
        }
        return size() == 0 ? null : joined(left, false);
    }

    /** With a row of nulls for each left row that has none. */
    FoundRows padded(int leftSize) {
        int[] joinedLeft = new int[leftSize + size()];
        int[] joinedRight = new int[leftSize + size()];
        int joined = 0;
        int next = 0;
        boolean isAnyMissing = false;
        for (int row = 0; row < leftSize; row++) {
            int before = joined;
            while (next < size() && leftRows[next] == row) {
                joinedLeft[joined] = row;
                joinedRight[joined++] = next++;
            }
            if (joined == before) {
                joinedLeft[joined] = row;
                joinedRight[joined++] = MISSING;
                isAnyMissing = true;
            }
        }
        Column[] columns = new Column[rows.columnCount()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = isAnyMissing ? rows.column(i).gatherOrNull(joinedRight, joined) : rows.column(i);
        }
        return new FoundRows(Batch.of(joined, columns), joinedLeft);
    }

    private static Batch sideBySide(Batch left, Column[] right) {
        return left.withColumns(concat(left.columns(), right));
    }

    private static Column[] concat(Column[] left, Column... right) {
        Column[] columns = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, columns, left.length, right.length);
        return columns;
    }
}
