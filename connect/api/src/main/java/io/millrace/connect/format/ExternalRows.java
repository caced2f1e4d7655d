package io.millrace.connect.format;

import io.millrace.data.Batch;
import io.millrace.data.ExternalValues;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/**
 * Rows in the default conversion classes of their SQL types.
 *
 * @deprecated use {@link ExternalValues}
 */
@Deprecated
public final class ExternalRows {
    private ExternalRows() {}

    public static Row row(Batch batch, int row, RowType type) {
        return ExternalValues.row(batch, row, type);
    }

    public static @Nullable Object value(@Nullable Object internal, LogicalType type) {
        return ExternalValues.value(internal, type);
    }
}
