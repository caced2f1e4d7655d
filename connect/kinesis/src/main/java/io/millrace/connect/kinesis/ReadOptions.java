package io.millrace.connect.kinesis;

import io.millrace.connect.TableOptions;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * How a stream is read.
 *
 * @param beginMillis the time of the first record at the very first start; 0: the oldest there is; Long.MAX_VALUE: the present
 * @param discoveryMillis how often it is asked which shards there are
 * @param emptyPauseMillis pause after an answer without records
 * @param fullPauseMillis pause after one with records
 */
record ReadOptions(
        long beginMillis, long discoveryMillis, long emptyPauseMillis, long fullPauseMillis, int recordsAtOnce) {
    private static final ConfigOption<String> POSITION =
            ConfigOptions.key("source.init.position").stringType().defaultValue("LATEST");
    private static final ConfigOption<String> TIMESTAMP = StreamOptions.text("source.init.timestamp");
    private static final ConfigOption<String> TIMESTAMP_FORMAT =
            ConfigOptions.key("source.init.timestamp.format").stringType().defaultValue("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    private static final ConfigOption<Duration> DISCOVERY = duration("source.shard.discovery.interval", 10_000);
    private static final ConfigOption<Duration> EMPTY_PAUSE =
            duration("source.reader.empty-records-fetch-interval", 250);
    private static final ConfigOption<Duration> FULL_PAUSE =
            duration("source.reader.nonempty-records-fetch-interval", 0);
    private static final ConfigOption<Integer> AT_ONCE = ConfigOptions.key("source.shard.get-records.max-record-count")
            .intType()
            .defaultValue(10_000);
    private static final ConfigOption<String> READER =
            ConfigOptions.key("source.reader.type").stringType().defaultValue("POLLING");
    private static final int MOST_AT_ONCE = 10_000;

    static final List<ConfigOption<?>> ALL =
            List.of(POSITION, TIMESTAMP, TIMESTAMP_FORMAT, DISCOVERY, EMPTY_PAUSE, FULL_PAUSE, AT_ONCE, READER);

    private static ConfigOption<Duration> duration(String key, long millis) {
        return ConfigOptions.key(key).durationType().defaultValue(Duration.ofMillis(millis));
    }

    static ReadOptions read(TableOptions options) {
        if (!options.get(READER).equalsIgnoreCase("POLLING")) {
            throw options.wrong(
                    "'source.reader.type' is " + options.get(READER),
                    "It can be POLLING: one reader serves all pipelines, so that none needs a connection of its own.");
        }
        int atOnce = options.get(AT_ONCE);
        if (atOnce < 1 || atOnce > MOST_AT_ONCE) {
            throw options.wrong("'" + AT_ONCE.key() + "' is " + atOnce, "It can be 1 to " + MOST_AT_ONCE + ".");
        }
        return new ReadOptions(
                begin(options),
                options.get(DISCOVERY).toMillis(),
                options.get(EMPTY_PAUSE).toMillis(),
                options.get(FULL_PAUSE).toMillis(),
                atOnce);
    }

    private static long begin(TableOptions options) {
        String position = options.get(POSITION).toUpperCase(Locale.ROOT);
        String format = options.get(TIMESTAMP_FORMAT);
        String timestamp = options.find(TIMESTAMP).orElse(null);
        return switch (position) {
            case "LATEST" -> Long.MAX_VALUE;
            case "TRIM_HORIZON" -> 0;
            case "AT_TIMESTAMP" -> {
                if (timestamp == null) {
                    throw options.wrong(
                            "option '" + TIMESTAMP.key() + "' is missing", "AT_TIMESTAMP needs a start time.");
                }
                yield millis(timestamp, format, options);
            }
            default ->
                throw options.wrong(
                        "'" + POSITION.key() + "' is '" + position + "'",
                        "It can be LATEST, TRIM_HORIZON or AT_TIMESTAMP.");
        };
    }

    /** As in Flink, seconds since 1970 will do as well. */
    private static long millis(String timestamp, String format, TableOptions options) {
        try {
            DateTimeFormatter form =
                    DateTimeFormatter.ofPattern(format, Locale.ROOT).withZone(ZoneId.systemDefault());
            return Instant.from(form.parse(timestamp)).toEpochMilli();
        } catch (DateTimeException | IllegalArgumentException e) {
            try {
                return (long) (Double.parseDouble(timestamp) * 1_000);
            } catch (NumberFormatException noNumber) {
                throw options.wrong(
                        "'" + TIMESTAMP.key() + "' is '" + timestamp + "'",
                        "Its form is " + format + ", or seconds since 1970.");
            }
        }
    }
}
