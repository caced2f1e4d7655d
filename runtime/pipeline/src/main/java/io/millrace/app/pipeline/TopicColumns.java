package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.connect.file.FileInference;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicScanner;
import io.millrace.plan.InferredTable;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlDialect;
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
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Infers the columns of a JSON topic from its newest events, by the rules for files.
 *
 * <p>A pipeline's state belongs to its columns, so they change only when a later value needs a wider type. A project keeps them, as SQL, in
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
        Path kept = keptFile(file.name(), topic);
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

    /**
     * Keeps wider columns for an inferred table, if that lets events fit which it could not read.
     *
     * @throws MillraceException in that case, because the running version cannot go on
     */
    static synchronized void widen(PlannedTable table, List<byte[]> events) throws IOException {
        String running = table.columns().stream()
                .map(column -> SqlDialect.FLINK.quoted(column.name()) + " "
                        + column.type().replace(" NOT NULL", ""))
                .collect(Collectors.joining(", "));
        if (FileInference.widenedFor(events, running).equals(running)) {
            return;
        }
        String topic = table.options().getOrDefault("topic", "");
        String reason = "An event of topic '" + topic + "' has more digits than the columns that were inferred";
        Path kept = keptFile(table);
        if (kept == null || !Files.exists(kept)) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    reason,
                    "Declare the columns: 'millrace schema " + topic + "' writes the statement.",
                    null);
        }
        AtomicFile.write(
                kept, FileInference.widenedFor(events, Files.readString(kept).strip()) + "\n");
        throw new MillraceException(
                ErrorCode.DATA,
                reason + ", so they were widened in " + kept,
                "That is an edit of the views that read it, which 'millrace up' applies now.",
                null);
    }

    /** The kept columns of a script's topics, as far as they are not those that it was planned with; empty if there are none. */
    public static String keptSince(PlannedScript script) {
        StringBuilder changed = new StringBuilder();
        for (PlannedTable table : script.sources()) {
            Path kept = keptFile(table);
            try {
                String columns = kept == null ? "" : Files.readString(kept).strip();
                changed.append(script.sql().contains(columns) ? "" : columns);
            } catch (IOException e) {
                // They are inferred again at the next start.
            }
        }
        return changed.toString();
    }

    private static @Nullable Path keptFile(PlannedTable table) {
        String sqlFile = table.options().get(InferredTable.KEY);
        return sqlFile == null ? null : keptFile(sqlFile, table.options().getOrDefault("topic", ""));
    }

    /** Null if the SQL is in no project that has run. */
    private static @Nullable Path keptFile(String sqlFile, String topic) {
        try {
            Path path = Path.of(sqlFile);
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
