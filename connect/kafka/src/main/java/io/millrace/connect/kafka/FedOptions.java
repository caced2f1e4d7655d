package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.kafka.InternalTopics;
import java.time.Duration;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** Options of every table whose events go into the log first. */
public final class FedOptions {
    public static final ConfigOption<String> TOPIC = ConfigOptions.key("log.topic")
            .stringType()
            .noDefaultValue()
            .withDescription("The topic that keeps what was read; '" + InternalTopics.FEED_PREFIX
                    + "<table>' if not given, with a suffix if that topic has another source.");

    public static final ConfigOption<Integer> PARTITIONS = ConfigOptions.key("log.partitions")
            .intType()
            .defaultValue(1)
            .withDescription("Partitions of the topic, if it has to be created. Events keep their order within one.");

    public static final ConfigOption<Duration> RETENTION = ConfigOptions.key("log.retention")
            .durationType()
            .noDefaultValue()
            .withDescription("How long events are kept; forever if not given.");

    public static final ConfigOption<String> ACCEPTED_GAP = ConfigOptions.key("log.accepted-gap")
            .stringType()
            .noDefaultValue()
            .withDescription("The time of a reported gap in the source's events, despite which the table is read.");

    static final List<ConfigOption<?>> ALL = List.of(TOPIC, PARTITIONS, RETENTION, ACCEPTED_GAP);

    private FedOptions() {}

    /** The topic of a table's events. */
    public static String topic(TableOptions options) {
        return options.find(TOPIC)
                .orElse(InternalTopics.FEED_PREFIX + options.table().name());
    }
}
