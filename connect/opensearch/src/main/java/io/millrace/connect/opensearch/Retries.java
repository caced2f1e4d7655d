package io.millrace.connect.opensearch;

import io.millrace.base.Backoff;
import io.millrace.connect.TableOptions;
import java.time.Duration;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * How often documents are sent again that the server could not take, and when.
 *
 * @param most attempts after the first one, then the pipeline stops; null: as long as it takes
 * @param pause before the first one; null: as for all servers
 * @param isDoubled whether the pause before each further one is twice as long
 */
record Retries(@Nullable Integer most, @Nullable Duration pause, boolean isDoubled) {
    static final String MOST = "sink.bulk-flush.backoff.max-retries";

    private static final ConfigOption<Strategy> STRATEGY = ConfigOptions.key("sink.bulk-flush.backoff.strategy")
            .enumType(Strategy.class)
            .noDefaultValue();
    private static final ConfigOption<Integer> MAX_RETRIES =
            ConfigOptions.key(MOST).intType().noDefaultValue();
    private static final ConfigOption<Duration> DELAY =
            ConfigOptions.key("sink.bulk-flush.backoff.delay").durationType().noDefaultValue();

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /** Flink's names. */
    enum Strategy {
        DISABLED,
        CONSTANT,
        EXPONENTIAL
    }

    static Retries read(TableOptions options) {
        Strategy strategy = options.find(STRATEGY).orElse(null);
        Integer most = options.find(MAX_RETRIES).orElse(null);
        Duration pause = options.find(DELAY).orElse(null);
        if (most != null && most < 0) {
            throw options.wrong("'" + MOST + "' is " + most, "It can be 0 or more.");
        }
        return new Retries(
                strategy == Strategy.DISABLED ? Integer.valueOf(0) : most, pause, strategy != Strategy.CONSTANT);
    }

    /** Whether so many failures in a row are too many. */
    boolean areOver(int failures) {
        return most != null && failures > most;
    }

    /** The pause after so many failures in a row; null: as for all servers. */
    @Nullable
    Duration pauseAfter(int failures) {
        if (pause == null || !isDoubled || pause.compareTo(LONGEST_PAUSE) > 0) {
            return pause;
        }
        return Backoff.exponential(pause, LONGEST_PAUSE).withoutJitter().delay(failures);
    }
}
