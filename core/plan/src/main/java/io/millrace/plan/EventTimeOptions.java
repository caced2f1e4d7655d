package io.millrace.plan;

import java.time.Duration;
import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** What happens to events that are ahead of the clock, or behind the watermark. */
public final class EventTimeOptions {

    /**
     * How far an event may be ahead of the clock and still move the watermark up to the clock; zero lets watermarks pass the clock. It has no default
     * of its own, because a limit needs a real clock: the runtime sets {@link #DEFAULT_MAX_AHEAD}, tests do not.
     */
    public static final ConfigOption<Duration> MAX_AHEAD =
            ConfigOptions.key("millrace.event-time.max-ahead").durationType().noDefaultValue();

    /** Enough for the difference between two machines' clocks. */
    public static final Duration DEFAULT_MAX_AHEAD = Duration.ofMinutes(1);

    public static final ConfigOption<LateRows> LATE_ROWS =
            ConfigOptions.key("millrace.late-rows").enumType(LateRows.class).defaultValue(LateRows.DEAD_LETTER);

    private EventTimeOptions() {}

    /** Late rows are counted and left out of the result in either case. */
    public enum LateRows {
        DROP,
        DEAD_LETTER;

        /** As it is written in SQL: {@code drop}, {@code dead-letter}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
