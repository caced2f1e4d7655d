package io.millrace.operators;

import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Columns of time that operators read as milliseconds. */
public final class TimeColumns {
    private TimeColumns() {}

    /**
     * Refuses a column of time that is not kept as milliseconds, which is one of more than three digits.
     *
     * @param what the message's beginning, before the column's type
     */
    public static void require(RowType rowType, int column, String what) {
        LogicalType type = rowType.getTypeAt(column);
        if (PhysicalType.of(type) != PhysicalType.LONG) {
            throw new NotNativeException(what + " " + type.asSummaryString());
        }
    }
}
