package io.millrace.operators.window;

import io.millrace.data.NotNativeException;
import java.time.Duration;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;

/**
 * When windows in {@code GROUP BY} fire beside their end, as Flink's options {@code table.exec.emit.*} say. A delay is in
 * milliseconds of processing time from the first row on; 0 fires for every row, {@link #NEVER} not at all.
 *
 * @param earlyDelayMillis while time has not passed the end of a window
 * @param lateDelayMillis after that
 * @param latenessMillis how long after its end a window still takes rows, in event time
 */
record WindowFiring(long earlyDelayMillis, long lateDelayMillis, long latenessMillis) {
    static final long NEVER = -1;

    private static final ConfigOption<Boolean> EARLY = enabled("early-fire");
    private static final ConfigOption<Duration> EARLY_DELAY = duration("early-fire.delay");
    private static final ConfigOption<Boolean> LATE = enabled("late-fire");
    private static final ConfigOption<Duration> LATE_DELAY = duration("late-fire.delay");
    private static final ConfigOption<Duration> ALLOW_LATENESS = duration("allow-lateness");

    private static ConfigOption<Boolean> enabled(String name) {
        return ConfigOptions.key("table.exec.emit." + name + ".enabled")
                .booleanType()
                .defaultValue(false);
    }

    private static ConfigOption<Duration> duration(String name) {
        return ConfigOptions.key("table.exec.emit." + name).durationType().noDefaultValue();
    }

    /**
     * Reads the options; refuses what Flink refuses, which then says so itself.
     *
     * @param settings those of the node
     * @param isRowtime whether the windows are of event time; in processing time no row is late
     * @param isSession whether they are sessions
     */
    static WindowFiring of(ReadableConfig settings, boolean isRowtime, boolean isSession) {
        long earlyDelay = delayMillis(settings, EARLY, EARLY_DELAY);
        long lateDelay = delayMillis(settings, LATE, LATE_DELAY);
        if (isSession && (earlyDelay != NEVER || lateDelay != NEVER)) {
            throw new NotNativeException(
                    "session windows that fire early or late", "Remove the settings table.exec.emit.* from this file.");
        }
        long lateness = lateDelay == NEVER
                ? 0
                : settings.getOptional(ALLOW_LATENESS)
                        .orElse(settings.get(ExecutionConfigOptions.IDLE_STATE_RETENTION))
                        .toMillis();
        if (lateDelay > lateness || (isRowtime && lateDelay != NEVER && lateness <= 0)) {
            throw new NotNativeException(LATE.key() + " with " + ALLOW_LATENESS.key() + " of " + lateness + " ms and "
                    + LATE_DELAY.key() + " of " + lateDelay + " ms");
        }
        return isRowtime ? new WindowFiring(earlyDelay, lateDelay, lateness) : new WindowFiring(earlyDelay, NEVER, 0);
    }

    private static long delayMillis(
            ReadableConfig settings, ConfigOption<Boolean> enabled, ConfigOption<Duration> delay) {
        if (!settings.get(enabled)) {
            return NEVER;
        }
        long millis = settings.getOptional(delay).map(Duration::toMillis).orElse(NEVER);
        if (millis < 0) {
            throw new NotNativeException(enabled.key() + " without " + delay.key());
        }
        return millis;
    }

    /** Whether windows fire at their end and never else. */
    boolean isOnce() {
        return earlyDelayMillis == NEVER && lateDelayMillis == NEVER;
    }
}
