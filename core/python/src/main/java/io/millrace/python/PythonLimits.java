package io.millrace.python;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.ReadableConfig;

/**
 * What the workers of one module may use.
 *
 * @param timeout for one call of a function
 * @param memory the resident memory of one worker
 */
public record PythonLimits(Duration timeout, MemorySize memory, int workers) {
    public static final ConfigOption<Duration> TIMEOUT =
            ConfigOptions.key("millrace.python.timeout").durationType().defaultValue(Duration.ofSeconds(30));
    public static final ConfigOption<MemorySize> MEMORY =
            ConfigOptions.key("millrace.python.memory").memoryType().defaultValue(MemorySize.ofMebiBytes(2_048));
    public static final ConfigOption<Integer> WORKERS =
            ConfigOptions.key("millrace.python.workers").intType().noDefaultValue();
    public static final List<ConfigOption<?>> OPTIONS = List.of(TIMEOUT, MEMORY, WORKERS);

    private static final Duration MIN_IMPORT_TIMEOUT = Duration.ofMinutes(1);

    public PythonLimits {
        require(
                timeout.toMillis() > 0 && timeout.compareTo(Duration.ofDays(1)) <= 0,
                TIMEOUT,
                "between 1 ms and 1 day");
        require(memory.getBytes() > 0, MEMORY, "positive");
        require(workers > 0, WORKERS, "positive");
    }

    public static PythonLimits of(ReadableConfig settings) {
        return new PythonLimits(
                settings.get(TIMEOUT),
                settings.get(MEMORY),
                settings.getOptional(WORKERS)
                        .orElse(Math.max(4, Runtime.getRuntime().availableProcessors())));
    }

    Duration importTimeout() {
        return timeout.compareTo(MIN_IMPORT_TIMEOUT) > 0 ? timeout : MIN_IMPORT_TIMEOUT;
    }

    private static void require(boolean holds, ConfigOption<?> option, String range) {
        if (!holds) {
            throw new MillraceException(
                    ErrorCode.OPTION, "'" + option.key() + "' must be " + range, "Change its SET statement.", null);
        }
    }
}
