package io.millrace.connect.cdc;

import io.millrace.data.InfiniteTime;
import java.time.LocalDateTime;

/** How a feed writes PostgreSQL's {@code infinity} and {@code -infinity}. */
enum InfiniteValues {
    /** As the bounds of Flink's types, which is what tables get unless they ask for the other way. */
    BOUNDS,
    WORDS;

    private static final LocalDateTime FIRST_MOMENT = LocalDateTime.of(1, 1, 1, 0, 0);
    private static final LocalDateTime LAST_MOMENT = LocalDateTime.of(9999, 12, 31, 23, 59, 59, 999_999_000);

    /** @param type {@code date}, {@code timestamp} or {@code timestamptz} */
    String text(boolean isPositive, String type) {
        if (this == WORDS) {
            return (isPositive ? InfiniteTime.POSITIVE : InfiniteTime.NEGATIVE).text();
        }
        LocalDateTime bound = isPositive ? LAST_MOMENT : FIRST_MOMENT;
        return type.equals("date") ? bound.toLocalDate().toString() : bound + (type.equals("timestamptz") ? "Z" : "");
    }
}
