package io.millrace.connect.pulsar;

import io.millrace.connect.TableOptions;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * Which topics of which cluster a table is.
 *
 * @param client settings of Pulsar's client, by its names for them
 */
record ServiceOptions(String table, String url, List<String> topics, Map<String, String> client) {
    static final String CLIENT = "pulsar.client.";
    private static final ConfigOption<String> URL = text("service-url");
    private static final ConfigOption<String> ADMIN_URL = text("admin-url");
    static final ConfigOption<List<String>> TOPICS =
            ConfigOptions.key("topics").stringType().asList().noDefaultValue();

    ServiceOptions {
        topics = List.copyOf(topics);
        client = Map.copyOf(client);
    }

    static ConfigOption<String> text(String key) {
        return ConfigOptions.key(key).stringType().noDefaultValue();
    }

    static ServiceOptions read(TableOptions options) {
        options.withoutEffect(ADMIN_URL, "all requests go to 'service-url'");
        String url = options.get(URL);
        if (!url.matches("pulsar(\\+ssl)?://.+")) {
            throw options.wrong(
                    "'" + URL.key() + "' is '" + url + "'",
                    "It begins with pulsar:// or pulsar+ssl://, as in 'pulsar://localhost:6650'.");
        }
        List<String> topics = options.get(TOPICS);
        if (topics.isEmpty()) {
            throw options.wrong("'" + TOPICS.key() + "' names no topic", null);
        }
        return new ServiceOptions(options.table().name(), url, topics, options.allUnder(CLIENT));
    }

    /** For people. */
    String server() {
        return "Pulsar at " + url.substring(url.indexOf("//") + 2);
    }

    /** The topics without their partitions, in the same form however they are spelled. */
    List<String> wholeTopics() {
        return topics.stream()
                .map(topic -> topic.replaceFirst("^(persistent://)?(public/default/)?", "")
                        .replaceFirst("-partition-\\d+$", ""))
                .toList();
    }
}
