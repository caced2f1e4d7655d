package io.millrace.data;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Some rows of a batch in their order, as a filter leaves them. Events of a kind often come one after the other: where rows
 * are neighbours for long, their values are copied run by run, not one by one.
 */
public final class Selection {
    private static final int MIN_RUN = 8;
    /** So many short runs at the start are enough to give up. */
    private static final int FIRST_RUNS = 16;

    private final int[] rows;
    private final int count;
    /** Where in {@link #rows} runs of neighbours end; null if they are short. */
    private final int @Nullable [] runEnds;

    /** Fields of a row share their flags, so those of the last column are kept with what came out. */
    private boolean @Nullable [] lastNulls;

    private boolean @Nullable [] lastSelected;

    /** @param rows ascending; its first {@code count} belong to the selection, as long as the selection is used */
    public Selection(int[] rows, int count) {
        this.rows = rows;
        this.count = count;
        runEnds = runEnds(rows, count);
    }

    private static int @Nullable [] runEnds(int[] rows, int count) {
        int[] ends = new int[count / MIN_RUN + FIRST_RUNS + 1];
        int runs = 0;
        for (int i = 1; i < count; i++) {
            if (rows[i] != rows[i - 1] + 1) {
                if (runs > i / MIN_RUN + FIRST_RUNS - 1) {
                    return null;
                }
                ends[runs++] = i;
            }
        }
        if (count > 0) {
            ends[runs++] = count;
        }
        return Arrays.copyOf(ends, runs);
    }

    public int[] rows() {
        return rows;
    }

    public int count() {
        return count;
    }

    /** Whether {@link #copy} is cheaper than {@link Column#gather}. */
    boolean hasLongRuns() {
        return runEnds != null;
    }

    /**
     * Copies the selected values by runs; only if {@link #hasLongRuns}.
     *
     * @param values an array, by row
     * @param selected an array of that type for {@link #count} values
     * @return {@code selected}
     */
    <A> A copy(A values, A selected) {
        int start = 0;
        for (int end : Objects.requireNonNull(runEnds)) {
            System.arraycopy(values, rows[start], selected, start, end - start);
            start = end;
        }
        return selected;
    }

    /** The flags of the selected rows, copied by runs; null if none of them is set. */
    boolean @Nullable [] ofNulls(boolean @Nullable [] nulls) {
        if (nulls == null) {
            return null;
        }
        if (nulls != lastNulls) {
            boolean[] selected = copy(nulls, new boolean[count]);
            lastSelected = Arrays.equals(selected, new boolean[count]) ? null : selected;
            lastNulls = nulls;
        }
        return lastSelected;
    }
}
