package io.millrace.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/** Which settings of Millrace's topics its results depend on. The others only tune a topic, and managed clusters refuse some of them. */
final class TopicSettings {
    private static final List<String> TUNING = List.of(
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
            TopicConfig.SEGMENT_BYTES_CONFIG,
            TopicConfig.SEGMENT_MS_CONFIG,
            TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG,
            TopicConfig.DELETE_RETENTION_MS_CONFIG);

    private static final String UNLIMITED = "-1";

    /** Kafka's default is a little above this. */
    private static final long MIN_MESSAGE_BYTES = 1 << 20;

    /** Asks a broker about the settings of a new topic. */
    interface Validator {
        boolean accepts(Map<String, String> settings) throws InterruptedException;
    }

    private TopicSettings() {}

    /** A topic without a limit in time gets none in size either, which it would otherwise take from the cluster's default. */
    static Map<String, String> complete(Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(settings);
        if (UNLIMITED.equals(all.get(TopicConfig.RETENTION_MS_CONFIG))) {
            all.putIfAbsent(TopicConfig.RETENTION_BYTES_CONFIG, UNLIMITED);
        }
        return all;
    }

    /** The settings that results depend on, and those of the others that the broker accepts. The size of messages is lowered first. */
    static Map<String, String> accepted(Map<String, String> wanted, Validator broker) throws InterruptedException {
        Map<String, String> accepted = new TreeMap<>(wanted);
        TUNING.forEach(accepted::remove);
        for (String name : TUNING) {
            for (String value : wanted.containsKey(name) ? candidates(name, wanted.get(name)) : List.<String>of()) {
                Map<String, String> tried = new HashMap<>(accepted);
                tried.put(name, value);
                if (broker.accepts(tried)) {
                    accepted.put(name, value);
                    break;
                }
            }
        }
        return accepted;
    }

    private static List<String> candidates(String name, String wanted) {
        List<String> values = new ArrayList<>(List.of(wanted));
        if (name.equals(TopicConfig.MAX_MESSAGE_BYTES_CONFIG) && wanted.matches("\\d{1,10}")) {
            for (long bytes = Long.highestOneBit(Long.parseLong(wanted) - 1); bytes > MIN_MESSAGE_BYTES; bytes /= 2) {
                values.add(Long.toString(bytes));
            }
        }
        return values;
    }

    /** Those of the wanted settings that results depend on, and for which an existing topic has other values. */
    static Map<String, String> lacking(Map<String, String> wanted, Config existing) {
        Map<String, String> lacking = new TreeMap<>(wanted);
        lacking.entrySet().removeIf(setting -> {
            ConfigEntry entry = existing.get(setting.getKey());
            return TUNING.contains(setting.getKey())
                    || entry == null
                    || Objects.equals(entry.value(), setting.getValue());
        });
        return lacking;
    }
}
