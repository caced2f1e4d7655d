package io.millrace.app.sqltest;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** The values of columns that a row leaves out. They are NULL, except for those that a real source would supply. */
final class DefaultValues {
    private DefaultValues() {}

    /**
     * @param serial a number that no other row of the table has, for hidden key columns and offsets
     * @param clockMillis the time at which the row arrives
     */
    static @Nullable Object of(TableSchema.Column column, int serial, long clockMillis) {
        boolean isMetadata = column.metadataKey() != null;
        if (isMetadata && column.type().is(LogicalTypeFamily.TIMESTAMP)) {
            return TimestampData.fromEpochMillis(clockMillis);
        } else if (!column.isHidden() && (!isMetadata || column.type().isNullable())) {
            return null;
        }
        String text = isMetadata ? "" : String.valueOf(serial);
        return switch (column.type().getTypeRoot()) {
            case INTEGER, DATE -> isMetadata ? 0 : serial;
            case BIGINT -> (long) serial;
            case BOOLEAN -> false;
            case CHAR, VARCHAR -> StringData.fromString(text);
            case BINARY, VARBINARY -> text.getBytes(StandardCharsets.UTF_8);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TimestampData.fromEpochMillis(serial);
            case MAP -> new GenericMapData(Map.of());
            default -> null;
        };
    }
}
