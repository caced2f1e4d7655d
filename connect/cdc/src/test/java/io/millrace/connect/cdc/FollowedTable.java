package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.connect.Connector;
import io.millrace.connect.feed.FeedStream;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** A table that is fed, and what its log says of each key at the newest transaction boundary. */
final class FollowedTable implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Source source;
    private final KafkaConsumer<byte[], byte[]> log;
    private final Map<String, Map<String, Object>> rows = new TreeMap<>();
    private final Set<String> wentBack = new TreeSet<>();
    private final Set<Integer> sums = new TreeSet<>();
    private final Queue<ConsumerRecord<byte[], byte[]>> unapplied = new ArrayDeque<>();
    private final TopicPartition partition;
    private final Map<String, String> records = new HashMap<>();
    private int events;

    private FollowedTable(Source source, KafkaConsumer<byte[], byte[]> log) {
        this.source = source;
        this.log = log;
        this.partition = log.assignment().iterator().next();
    }

    static FollowedTable start(
            Connector connector, String servers, String table, List<String> key, Map<String, String> options)
            throws Exception {
        Map<String, String> all = new HashMap<>(options);
        all.put("connector", connector.identifier());
        all.put("properties.bootstrap.servers", servers);
        LogicalType[] types = key.stream()
                .map(column -> new VarCharType(false, VarCharType.MAX_LENGTH))
                .toArray(LogicalType[]::new);
        RowType type = RowType.of(false, types, key.toArray(String[]::new));
        TableDefinition definition = new TableDefinition("`c`.`d`.`" + table + "`", table, type, key, List.of(), all);
        Source source = connector.createSource(
                new SourceRequest(definition, type, List.of(), Collections.nCopies(key.size(), true), Long.MAX_VALUE));
        source.trackTransactions();
        source.createReaders(Map.of()); // starts the feed; the readers themselves are those of any topic
        KafkaConsumer<byte[], byte[]> log = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "isolation.level", "read_committed"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        List<TopicPartition> partitions = List.of(new TopicPartition("millrace.feed." + table, 0));
        log.assign(partitions);
        log.seekToBeginning(partitions);
        return new FollowedTable(source, log);
    }

    void await(String key, Predicate<@Nullable Map<String, Object>> condition) throws Exception {
        Await.until(key + " is as expected", () -> {
            read();
            return condition.test(rows.get(key));
        });
    }

    /** Waits for the rows with the ids 1 and 2, and asserts that their other values are equal and not null. */
    void assertRowsAgree() throws Exception {
        await("{\"id\":2}", row -> row != null);
        Map<String, Object> copied = new HashMap<>(row("{\"id\":1}"));
        copied.put("id", 2);
        assertThat(row("{\"id\":2}")).isEqualTo(copied).doesNotContainValue(null);
    }

    /** Waits until the log has had so many events. */
    void awaitEvents(int count) throws Exception {
        Await.until(count + " events", () -> {
            read();
            return events >= count;
        });
    }

    private void read() throws Exception {
        for (ConsumerRecord<byte[], byte[]> event : log.poll(Duration.ofMillis(50))) {
            events++;
            unapplied.add(event);
        }
        long read = log.position(partition);
        long boundary = source.transactionLog().boundaries().descendingMap().values().stream()
                .map(candidate -> candidate.positions().apply(partition.toString()))
                .filter(end -> end != null && end <= read)
                .findFirst()
                .orElse(0L);
        Map<String, Map<String, Object>> before = new HashMap<>();
        while (!unapplied.isEmpty() && unapplied.element().offset() < boundary) {
            ConsumerRecord<byte[], byte[]> event = unapplied.remove();
            String changed = new String(event.key(), StandardCharsets.UTF_8);
            if (!before.containsKey(changed)) {
                before.put(changed, rows.get(changed));
            }
            if (event.value() == null) {
                rows.remove(changed);
                records.remove(changed);
            } else {
                Map<String, String> headers = new TreeMap<>();
                event.headers()
                        .forEach(header ->
                                headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
                headers.remove(FeedStream.FIRST_COPY);
                records.put(changed, new String(event.value(), StandardCharsets.UTF_8) + headers);
                rows.put(changed, JSON.readValue(event.value(), new TypeReference<>() {}));
            }
        }
        if (!before.isEmpty()) {
            sums.add(rows.values().stream()
                    .mapToInt(row -> row.get("n") instanceof Integer n ? n : 0)
                    .sum());
        }
        before.forEach((key, row) -> {
            if (row != null
                    && rows.containsKey(key)
                    && row.get("n") instanceof Integer old
                    && old > (Integer) rows.get(key).get("n")) {
                wentBack.add(key);
            }
        });
    }

    /** Waits for a number of rows; returns the exact text and the headers of each, by the text of its key. */
    Map<String, String> awaitRecords(int count) throws Exception {
        Await.until(count + " rows", () -> {
            read();
            assertThat(String.valueOf(source.problem())).doesNotContain("could not be copied", "retrying");
            return records.size() == count;
        });
        return Map.copyOf(records);
    }

    /** How many events the log has had. */
    int events() {
        return events;
    }

    /** Keys whose column {@code n} got smaller at some time. */
    Set<String> wentBack() {
        return wentBack;
    }

    /** Those that column {@code n} has had at boundaries. */
    Set<Integer> sums() {
        return sums;
    }

    Map<String, Object> row(String key) {
        return rows.get(key);
    }

    Set<String> keys() {
        return rows.keySet();
    }

    @Override
    public void close() {
        source.close();
        log.close();
    }
}
