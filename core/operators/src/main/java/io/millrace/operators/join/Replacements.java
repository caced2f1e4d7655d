package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.aggregate.TwoColumns;
import java.util.Arrays;

/**
 * Puts the row before an update where a stream does without it. The plan leaves it out where the input of a join is unique in
 * its join key; but whoever counts matches, or has a condition, has to know which row it is that goes. The join keeps it
 * anyway.
 *
 * <p>Of several rows of a unique key in a batch only the last counts.
 */
final class Replacements {
    private static final byte WHOLE = 0;
    private static final byte REPLACED = 1;
    private static final byte REPLACEMENT = 2;
    private static final byte UNKNOWN = 3;

    private final JoinSide side;
    /** By unique key: its last row in the batch. */
    private int[] lastRows = {};

    /** By row of the batch last made, what it is. */
    private byte[] roles = {};

    Replacements(JoinSide side) {
        this.side = side;
    }

    /** Whether the row behind takes the place of this one. */
    boolean isReplaced(int row) {
        return roles[row] == REPLACED;
    }

    /** Whether the row takes the place of the one before it. */
    boolean isReplacement(int row) {
        return roles[row] == REPLACEMENT;
    }

    /** Whether the row is a delete of one that is not kept. It may have no more than its key. */
    boolean isUnknown(int row) {
        return roles[row] == UNKNOWN;
    }

    /** Takes the rows that are replaced out of a list of rows: others go to their places. Returns how many are left. */
    int withoutReplaced(int[] rows, int count) {
        int left = 0;
        for (int i = 0; i < count; i++) {
            if (roles[rows[i]] != REPLACED) {
                rows[left++] = rows[i];
            }
        }
        return left;
    }

    /**
     * A batch with the rows that are replaced or deleted, as they were.
     *
     * @param keys join keys by row of the batch
     * @param keyLimit all of them are below it
     */
    Batch withRowsBefore(Batch batch, int[] keys, int keyLimit) {
        int size = batch.size();
        lastRows = SlotArrays.grow(lastRows, side.uniqueKeyLimit(keyLimit), 0);
        for (int row = 0; row < size; row++) {
            lastRows[side.uniqueKey(keys[row], row)] = row;
        }
        int[] oldSlots = new int[size];
        int oldCount = 0;
        int[] sources = new int[2 * size];
        byte[] kinds = new byte[2 * size];
        roles = roles.length < 2 * size ? new byte[2 * size] : roles;
        int count = 0;
        for (int row = 0; row < size; row++) {
            if (lastRows[side.uniqueKey(keys[row], row)] != row) {
                continue;
            }
            int old = side.rowToReplace(keys[row], row);
            boolean isAddition = Batch.isAddition(batch.rowKind(row));
            if (old >= 0) {
                sources[count] = oldCount;
                oldSlots[oldCount++] = old;
                roles[count] = isAddition ? REPLACED : WHOLE;
                kinds[count++] = isAddition ? Batch.UPDATE_BEFORE : Batch.DELETE;
            }
            if (isAddition || old < 0) {
                sources[count] = size + row;
                roles[count] = !isAddition ? UNKNOWN : old < 0 ? WHOLE : REPLACEMENT;
                kinds[count++] = batch.rowKind(row);
            }
        }
        return gather(batch, oldSlots, oldCount, sources, Arrays.copyOf(kinds, count), count);
    }

    /** @param sources a row that was kept, or, from the size of the batch on, a row of the batch */
    private Batch gather(Batch batch, int[] oldSlots, int oldCount, int[] sources, byte[] kinds, int count) {
        Column[] old = side.rows().gather(oldSlots, oldCount);
        Column[] columns = new Column[old.length];
        for (int row = 0; row < count; row++) {
            sources[row] -= sources[row] < batch.size() ? 0 : batch.size() - oldCount;
        }
        for (int i = 0; i < columns.length; i++) {
            columns[i] = TwoColumns.gather(old[i], batch.column(i), oldCount, sources, count);
        }
        return new Batch(columns, kinds, count);
    }
}
