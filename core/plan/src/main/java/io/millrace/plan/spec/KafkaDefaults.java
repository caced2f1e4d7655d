package io.millrace.plan.spec;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a table of the connector {@code kafka} or {@code upsert-kafka} need not say. */
public final class KafkaDefaults {
    public static final String TOPIC = "topic";

    /** The variable with the address of the project's broker. */
    public static final String BROKER_VARIABLE = "BROKER";

    private static final String EVENTS = "kafka";
    private static final String UPSERTS = "upsert-kafka";
    private static final String FORMAT = "json";

    /** A name that Kafka allows, and that is not internal to Kafka, the registry or Millrace. */
    private static final Pattern PLAIN_TOPIC = Pattern.compile("(?!_|millrace\\.)[\\w.-]{1,249}");

    private KafkaDefaults() {}

    /**
     * The options that a table's statement gets before it is planned, so that its plan says where its events are. None for other connectors.
     *
     * @param broker the project's; null if there is none
     */
    public static Map<String, String> missing(String table, Map<String, String> given, @Nullable String broker) {
        String connector = given.get("connector");
        Map<String, String> added = new LinkedHashMap<>();
        if (!EVENTS.equals(connector) && !UPSERTS.equals(connector)) {
            return added;
        }
        if (!given.containsKey("topic-pattern") && PLAIN_TOPIC.matcher(table).matches()) {
            added.put(TOPIC, table);
        }
        if (broker != null) {
            added.put("properties.bootstrap.servers", broker);
        }
        if (UPSERTS.equals(connector) || given.containsKey("key.fields")) {
            added.put("key.format", FORMAT);
        }
        if (!given.containsKey("format") && !given.containsKey("value.format")) {
            // The options of a format have the prefix of the option that names it.
            boolean hasPrefix = given.keySet().stream().anyMatch(key -> key.startsWith("value." + FORMAT + "."));
            added.put(UPSERTS.equals(connector) || hasPrefix ? "value.format" : "format", FORMAT);
        }
        added.keySet().removeAll(given.keySet());
        return added;
    }

    /**
     * The {@code scan.startup.mode} of a table that is read from Kafka. One with a consumer group starts at the group's offsets, as in Flink. Plans do not
     * hold this default, so that those of sinks and of existing sources stay as they are.
     */
    public static String startupMode(Map<String, String> options) {
        boolean hasGroup = EVENTS.equals(options.get("connector"))
                && (options.containsKey("properties.group.id") || options.containsKey("properties.auto.offset.reset"));
        return options.getOrDefault("scan.startup.mode", hasGroup ? "group-offsets" : "earliest-offset");
    }
}
