package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.jspecify.annotations.Nullable;

/** Compares the two rows of an update, where one follows the other in a batch. */
public final class UpdatePairs {
    private UpdatePairs() {}

    /** Whether a row is the old one of an update, and the next row the new one. */
    public static boolean beginsAt(Batch batch, int row) {
        return batch.rowKind(row) == Batch.UPDATE_BEFORE
                && row + 1 < batch.size()
                && batch.rowKind(row + 1) == Batch.UPDATE_AFTER;
    }

    /** Whether a row and the next one have the same value. Arrays, maps and rows always count as changed. */
    public static boolean isUnchanged(Column column, int row) {
        return areEqual(column, row, column, row + 1);
    }

    /** The same for any two rows of columns with one physical type. */
    public static boolean areEqual(Column column, int row, Column others, int other) {
        if (column.isNull(row) || others.isNull(other)) {
            return column.isNull(row) && others.isNull(other);
        } else if (column instanceof LongColumn longs) {
            return longs.get(row) == ((LongColumn) others).get(other);
        } else if (column instanceof IntColumn ints) {
            return ints.get(row) == ((IntColumn) others).get(other);
        } else if (column instanceof BytesColumn texts && others instanceof BytesColumn otherTexts) {
            return Arrays.equals(
                    texts.bytes(),
                    texts.start(row),
                    texts.end(row),
                    otherTexts.bytes(),
                    otherTexts.start(other),
                    otherTexts.end(other));
        } else if (column instanceof BooleanColumn flags) {
            return flags.get(row) == ((BooleanColumn) others).get(other);
        } else if (column instanceof DoubleColumn doubles) {
            return Double.compare(doubles.get(row), ((DoubleColumn) others).get(other)) == 0;
        } else if (column instanceof FloatColumn floats) {
            return Float.compare(floats.get(row), ((FloatColumn) others).get(other)) == 0;
        }
        Object value = ((ObjectColumn) column).get(row);
        return (value instanceof DecimalData || value instanceof TimestampData)
                && Objects.equals(value, ((ObjectColumn) others).get(other));
    }

    /** Drops the updates that change nothing, as a projection makes them. Null if no row is left. */
    public static @Nullable Batch withoutUnchanged(Batch batch) {
        BitSet dropped = null;
        for (int row = 0; batch.rowKinds() != null && row < batch.size(); row++) {
            if (beginsAt(batch, row) && isUnchanged(batch, row)) {
                dropped = dropped == null ? new BitSet() : dropped;
                dropped.set(row, row + 2);
            }
        }
        if (dropped == null) {
            return batch;
        }
        dropped.flip(0, batch.size());
        int[] kept = dropped.stream().toArray();
        return kept.length == 0 ? null : batch.gather(kept, kept.length);
    }

    /** Keys tend to come first, so it begins with the last column. */
    private static boolean isUnchanged(Batch batch, int row) {
        int column = batch.columnCount() - 1;
        while (column >= 0 && isUnchanged(batch.column(column), row)) {
            column--;
        }
        return column < 0;
    }
}
