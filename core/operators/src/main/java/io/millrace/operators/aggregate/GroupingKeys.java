package io.millrace.operators.aggregate;

import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import io.millrace.plan.changelog.StructuredKeys;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;

/** What all aggregates check of their keys before they run. */
public final class GroupingKeys {
    private GroupingKeys() {}

    /** The types of the key columns; refuses those that have no equality here. Arrays, maps and rows have to be {@linkplain StructuredKeys converted}. */
    public static List<LogicalType> types(int[] grouping, RowType inputType) {
        List<LogicalType> types = new ArrayList<>(grouping.length);
        for (int column : grouping) {
            LogicalType type = inputType.getTypeAt(column);
            if (!hasEquality(type) && !StructuredKeys.isStructured(type)) {
                throw new NotNativeException("grouping by a " + type.asSummaryString());
            }
            types.add(type);
        }
        return types;
    }

    public static boolean hasEquality(LogicalType type) {
        return PhysicalType.of(type) != PhysicalType.OBJECT
                || type.is(LogicalTypeRoot.BITMAP)
                || type.is(LogicalTypeRoot.VARIANT)
                || type.is(LogicalTypeRoot.DECIMAL)
                || type.is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE)
                || type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
    }
}
