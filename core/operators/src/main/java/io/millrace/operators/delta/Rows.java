package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Row numbers and kinds, as the joins of this package pass them on. */
final class Rows {
    private Rows() {}

    /** The numbers from 0. */
    static int[] all(int count) {
        int[] rows = new int[count];
        for (int row = 0; row < count; row++) {
            rows[row] = row;
        }
        return rows;
    }

    /** The numbers of the rows whose flags have a value. */
    static int[] where(boolean[] flags, boolean value) {
        int[] rows = new int[flags.length];
        int count = 0;
        for (int row = 0; row < flags.length; row++) {
            rows[count] = row;
            count += flags[row] == value ? 1 : 0;
        }
        return Arrays.copyOf(rows, count);
    }

    static Column[] columns(Batch rows, int[] positions) {
        Column[] columns = new Column[positions.length];
        Arrays.setAll(columns, i -> rows.column(positions[i]));
        return columns;
    }

    /** The kinds of what some rows lead to. The two rows of an update may have other matches, so there are only insertions and deletions. */
    static byte @Nullable [] kinds(byte @Nullable [] ofInput, int[] rows, int count) {
        if (ofInput == null) {
            return null;
        }
        byte[] kinds = new byte[count];
        for (int i = 0; i < count; i++) {
            kinds[i] = Batch.isAddition(ofInput[rows[i]]) ? Batch.INSERT : Batch.DELETE;
        }
        return kinds;
    }

    static Batch deleted(Batch rows) {
        byte[] kinds = new byte[rows.size()];
        Arrays.fill(kinds, Batch.DELETE);
        return rows.withRowKinds(kinds);
    }
}
