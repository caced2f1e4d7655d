package io.millrace.connect.format;

import java.time.LocalDate;
import java.time.LocalTime;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** Values as they stand in the names of things outside: ids of documents, keys of Redis. */
public final class KeyText {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private KeyText() {}

    /** Whether values of this type have such a text, a different one for each. */
    public static boolean isThere(LogicalType type) {
        return type.is(LogicalTypeFamily.CHARACTER_STRING)
                || type.is(LogicalTypeFamily.NUMERIC)
                || type.is(LogicalTypeFamily.DATETIME)
                || type.is(LogicalTypeRoot.BOOLEAN);
    }

    /** @param internal as in Flink's internal data structures */
    public static String of(Object internal, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case DATE -> LocalDate.ofEpochDay((int) internal).toString();
            case TIME_WITHOUT_TIME_ZONE ->
                LocalTime.ofNanoOfDay((int) internal * NANOS_PER_MILLI).toString();
            default -> internal.toString();
        };
    }
}
