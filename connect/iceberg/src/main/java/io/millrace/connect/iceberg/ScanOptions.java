package io.millrace.connect.iceberg;

import io.millrace.connect.TableOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.iceberg.DataOperations;
import org.jspecify.annotations.Nullable;

/**
 * What of a table is read.
 *
 * @param snapshot null: the newest
 * @param asOfMillis the snapshot that was the newest then; null: now
 * @param monitorInterval how often new snapshots are looked for; null: never
 * @param skipped the operations whose snapshots may be left out without a problem being reported
 */
record ScanOptions(
        @Nullable Long snapshot,
        @Nullable Long asOfMillis,
        @Nullable Duration monitorInterval,
        Set<String> skipped) {
    static final ConfigOption<Boolean> STREAMING =
            ConfigOptions.key("streaming").booleanType().defaultValue(false);
    private static final ConfigOption<Duration> MONITOR_INTERVAL =
            ConfigOptions.key("monitor-interval").durationType().defaultValue(Duration.ofMinutes(1));
    private static final ConfigOption<Long> SNAPSHOT =
            ConfigOptions.key("snapshot-id").longType().noDefaultValue();
    private static final ConfigOption<Long> AS_OF =
            ConfigOptions.key("as-of-timestamp").longType().noDefaultValue();

    static final List<ConfigOption<?>> ALL = List.of(
            STREAMING,
            MONITOR_INTERVAL,
            SNAPSHOT,
            AS_OF,
            skipOption(DataOperations.DELETE),
            skipOption(DataOperations.OVERWRITE));

    /** As Iceberg's reader for Spark calls them. */
    static ConfigOption<Boolean> skipOption(String operation) {
        return ConfigOptions.key("streaming-skip-" + operation + "-snapshots")
                .booleanType()
                .defaultValue(false);
    }

    static ScanOptions read(TableOptions options) {
        boolean isStreaming = options.get(STREAMING);
        Duration interval = options.get(MONITOR_INTERVAL);
        Long snapshot = options.find(SNAPSHOT).orElse(null);
        Long asOf = options.find(AS_OF).orElse(null);
        if (snapshot != null && asOf != null) {
            throw options.wrong("'snapshot-id' and 'as-of-timestamp' cannot be combined", "Leave one of them out.");
        }
        Set<String> skipped = Stream.of(DataOperations.DELETE, DataOperations.OVERWRITE)
                .filter(operation -> options.get(skipOption(operation)))
                .collect(Collectors.toSet());
        return new ScanOptions(snapshot, asOf, isStreaming ? interval : null, skipped);
    }
}
