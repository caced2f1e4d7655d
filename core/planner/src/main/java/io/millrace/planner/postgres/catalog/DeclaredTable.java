package io.millrace.planner.postgres.catalog;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Effects;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * A table whose types and expressions are resolved, so that it is created, read and written without Flink's planner.
 *
 * @param columns generated ones refer to the others by their positions among those
 * @param watermark refers to all columns by position
 * @param effects those of the functions that its expressions call
 */
public record DeclaredTable(
        List<TableColumn> columns,
        List<String> key,
        @Nullable WatermarkDeclaration watermark,
        List<String> partitionColumns,
        Map<String, String> options,
        Effects effects) {
    /** One that has only physical columns. */
    public static DeclaredTable of(
            RowType columns, List<String> key, @Nullable WatermarkDeclaration watermark, Map<String, String> options) {
        return new DeclaredTable(
                map(columns.getFields(), field -> new TableColumn.Physical(field.getName(), field.getType())),
                key,
                watermark,
                List.of(),
                options,
                new Effects());
    }
}
