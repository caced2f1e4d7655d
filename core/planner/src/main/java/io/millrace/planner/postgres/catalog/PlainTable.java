package io.millrace.planner.postgres.catalog;

import io.millrace.plan.expression.Expression;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A table that has only stored columns. It is declared and read without Flink's planner. */
public record PlainTable(
        RowType columns, List<String> key, @Nullable Watermark watermark, Map<String, String> options) {
    /**
     * @param value refers to the columns by position
     * @param sql the same in Flink's dialect
     */
    public record Watermark(String column, Expression value, String sql) {}

    public PlainTable withOptions(Map<String, String> others) {
        return new PlainTable(columns, key, watermark, others);
    }
}
