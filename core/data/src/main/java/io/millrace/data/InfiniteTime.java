package io.millrace.data;

import java.time.LocalDate;
import java.time.LocalDateTime;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's {@code infinity} and {@code -infinity} of dates and timestamps. Each is the start of one day, far beyond the years that functions compute
 * with, so operators compare, sort and store it as any other value. That day is a stored format.
 *
 * <p>Its year is the same in all time zones, and the difference between the two fits the microseconds of a {@code long}. The negative one precedes all dates of
 * PostgreSQL, and Flink's calendar still has it.
 */
public enum InfiniteTime {
    NEGATIVE("-infinity", LocalDate.of(-4_750, 7, 1)),
    POSITIVE("infinity", LocalDate.of(100_000, 7, 1));

    private static final long MILLIS_PER_DAY = 86_400_000;

    // As constants, for the loops that test each value.
    private static final long NEGATIVE_MILLIS = NEGATIVE.millis();
    private static final long POSITIVE_MILLIS = POSITIVE.millis();

    private final String text;
    private final LocalDate date;

    InfiniteTime(String text, LocalDate date) {
        this.text = text;
        this.date = date;
    }

    /** Null for any other text. */
    public static @Nullable InfiniteTime parse(String text) {
        String word = text.strip();
        if (word.equalsIgnoreCase(POSITIVE.text) || word.equalsIgnoreCase("+infinity")) {
            return POSITIVE;
        }
        return word.equalsIgnoreCase(NEGATIVE.text) ? NEGATIVE : null;
    }

    /** Null for a finite timestamp, as for the following methods. */
    public static @Nullable InfiniteTime ofMillis(long millis) {
        return millis == POSITIVE_MILLIS ? POSITIVE : millis == NEGATIVE_MILLIS ? NEGATIVE : null;
    }

    public static @Nullable InfiniteTime ofMicros(long micros) {
        return micros == POSITIVE_MILLIS * 1000 ? POSITIVE : micros == NEGATIVE_MILLIS * 1000 ? NEGATIVE : null;
    }

    public static @Nullable InfiniteTime ofDays(long days) {
        return ofMillis(days * MILLIS_PER_DAY);
    }

    /** For a value that may have been moved to a time zone. */
    public static @Nullable InfiniteTime ofYear(int year) {
        return year == POSITIVE.date.getYear() ? POSITIVE : year == NEGATIVE.date.getYear() ? NEGATIVE : null;
    }

    /** Adds to a timestamp, unless it is infinite. */
    public static long plusMillis(long millis, long added) {
        return millis == POSITIVE_MILLIS || millis == NEGATIVE_MILLIS ? millis : millis + added;
    }

    public String text() {
        return text;
    }

    public LocalDate date() {
        return date;
    }

    /** In UTC. */
    public LocalDateTime timestamp() {
        return date.atStartOfDay();
    }

    public int days() {
        return (int) date.toEpochDay();
    }

    public long millis() {
        return days() * MILLIS_PER_DAY;
    }

    public long micros() {
        return millis() * 1000;
    }
}
