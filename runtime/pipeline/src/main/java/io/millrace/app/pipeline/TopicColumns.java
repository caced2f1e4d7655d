package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.connect.file.FileInference;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicScanner;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Infers the columns of a JSON topic from its newest events, by the rules for files.
 *
 * <p>A pipeline's state belongs to its columns, so they must not change with the events. A project keeps them, as SQL, in
 * {@code .millrace/columns/TOPIC.sql}.
 */
public final class TopicColumns {
    private static final String PROPERTIES = "properties.";
    private static final int SAMPLED_EVENTS = 10_000;
    private static final long SAMPLED_BYTES = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private TopicColumns() {}

    /** The topic of a table is empty or missing. */
    public static final class NoEventsException extends MillraceException {
        private static final long serialVersionUID = 1;

        private final transient Map<String, String> options;

        private NoEventsException(String topic, Map<String, String> options) {
            super(
                    ErrorCode.NOT_FOUND,
                    "Topic '" + topic + "' has no JSON objects yet, so its columns cannot be inferred",
                    "Send an event first, or declare the columns.",
                    null);
            this.options = options;
        }

        /** The table's. */
        public Map<String, String> options() {
            return options;
        }
    }

    /**
     * The column definitions for a table; empty unless it reads one Kafka topic as JSON.
     *
     * @param mayConnect false to use only what the project has kept
     */
    static Optional<String> of(Map<String, String> options, SqlFile file, boolean mayConnect, Terminal terminal) {
        String topic = options.getOrDefault("topic", "");
        boolean isJson = "json".equals(options.getOrDefault("format", options.get("value.format")));
        if (!isJson || !topic.matches("[\\w.-]+") || !options.containsKey(PROPERTIES + "bootstrap.servers")) {
            return Optional.empty();
        }
        Path kept = keptFile(file, topic);
        try {
            if (kept != null && Files.exists(kept)) {
                return Optional.of(Files.readString(kept).strip());
            } else if (!mayConnect) {
                throw new MillraceException(
                        ErrorCode.SQL,
                        "The columns of topic '" + topic + "' cannot be inferred without a broker",
                        "Declare them: 'millrace schema " + topic + "' writes the statement.",
                        null);
            }
            Map<String, String> properties = new HashMap<>();
            Secrets.resolve(options).forEach((key, value) -> {
                if (key.startsWith(PROPERTIES)) {
                    properties.put(key.substring(PROPERTIES.length()), value);
                }
            });
            String columns = infer(KafkaClients.of(properties, "millrace-inference"), topic, options);
            if (kept != null) {
                Files.createDirectories(kept.resolveSibling(""));
                AtomicFile.write(kept, columns + "\n");
                terminal.say("The columns of topic '" + topic + "' were inferred from its events, and are kept in "
                        + kept + ".");
            }
            return Optional.of(columns);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The columns of topic '" + topic + "' cannot be kept in " + kept + ": " + e,
                    "Check the folder's permissions, or declare the columns.",
                    e);
        }
    }

    /** Null if the SQL is in no project that has run. */
    private static @Nullable Path keptFile(SqlFile file, String topic) {
        try {
            Path path = Path.of(file.name());
            Path data = StandaloneScript.projectOf(path).resolve(".millrace");
            return Files.isRegularFile(path) && Files.isDirectory(data)
                    ? data.resolve("columns").resolve(topic + ".sql")
                    : null;
        } catch (InvalidPathException e) {
            return null;
        }
    }

    /**
     * The column definitions, one on each line.
     *
     * @throws MillraceException if the topic has no JSON objects, or the broker does not answer
     */
    public static String infer(KafkaClients clients, String topic) {
        return infer(clients, topic, Map.of());
    }

    private static String infer(KafkaClients clients, String topic, Map<String, String> options) {
        String columns = FileInference.columnsOfJson(sample(clients, topic));
        if (columns.isEmpty()) {
            throw new NoEventsException(topic, options);
        }
        return columns;
    }

    private static List<byte[]> sample(KafkaClients clients, String topic) {
        List<byte[]> values = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            TopicScanner scanner = new TopicScanner(consumer, topic, TIMEOUT);
            List<TopicPartition> partitions = scanner.partitions();
            if (partitions.isEmpty()) {
                return values;
            }
            Map<TopicPartition, Long> ends = scanner.endOffsets(partitions);
            Map<TopicPartition, Long> starts = new HashMap<>(scanner.beginningOffsets(partitions));
            starts.replaceAll((partition, first) ->
                    Math.max(first, ends.getOrDefault(partition, first) - SAMPLED_EVENTS / partitions.size() - 1));
            long[] bytes = {0};
            scanner.scan(starts, ends, TIMEOUT, event -> {
                if (event.value() != null) {
                    values.add(event.value());
                    bytes[0] += event.value().length;
                }
                return bytes[0] < SAMPLED_BYTES;
            });
            return values;
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The columns of topic '" + topic + "' cannot be inferred from Kafka at "
                            + clients.bootstrapServers() + ": " + e.getMessage(),
                    "Start the broker, or declare the columns.",
                    e);
        }
    }
}
