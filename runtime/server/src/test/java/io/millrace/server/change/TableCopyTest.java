package io.millrace.server.change;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicScanner;
import io.millrace.planner.result.PlannedTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class TableCopyTest {
    private static final String ID = "3Fh1aXgsQ0WJb5b7q2Jc7g";

    private static EmbeddedBroker broker;
    private static Topics topics;
    private static TableCopy copies;
    private static KafkaClients clients;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        topics = Topics.of(broker);
        copies = new TableCopy(broker.bootstrapServers());
        clients = KafkaClients.of(broker.bootstrapServers(), "test");
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    @Test
    void onlyTheNamesOfTopLevelFieldsChange() {
        Map<String, String> columns = Map.of("a", "größe", "q\"", "b\\");

        assertThat(TableCopy.renamed(
                        "{\"é\":\"a\", \"a\" : {\"a\":1.50},\"q\\\"\":[{\"a\":null}]}".getBytes(UTF_8), columns))
                .asString(UTF_8)
                .isEqualTo("{\"é\":\"a\", \"größe\" : {\"a\":1.50},\"b\\\\\":[{\"a\":null}]}");
        assertThat(TableCopy.renamed("{\"a\":".getBytes(UTF_8), columns))
                .asString(UTF_8)
                .isEqualTo("{\"a\":");
        assertThat(TableCopy.renamed(null, columns)).isNull();
    }

    @Test
    void aStagedCopyIsPutInPlaceOnlyForItsVersionAndAlsoAfterACrash() throws Exception {
        RenamedTable table = new RenamedTable(table("staged", "a"), table("staged", "b"));
        String topic = table.toTopic();
        topics.create(TopicSpec.of(topic));
        send(topic, "{\"a\":1}", null);

        copies.stage(table, "new");
        copies.finish(List.of(topic), "old");
        assertThat(copies.isStaged(topic)).isFalse();
        assertThat(read(topic)).containsExactly("{\"a\":1}");

        // The crash comes when the table's own topic is gone.
        copies.stage(table, "new");
        topics.delete(topic);
        assertThat(copies.isStaged(topic)).isTrue();
        copies.finish(List.of(topic), "new");
        assertThat(copies.isStaged(topic)).isFalse();
        assertThat(read(topic)).containsExactly("{\"b\":1}");
    }

    /** The headers and the notes are samples of stored formats. */
    @Test
    void aReaderFindsItsPositionByTheHeaders() throws Exception {
        topics.create(TopicSpec.of("copy"));
        send("copy", "{}", ID + " 10 10");
        send("copy", "{}", ID + " 11 12");
        send("copy", "{}", ID + " 13 13");
        send("copy", "{}", null);

        assertThat(List.of(10L, 11L, 12L, 13L, 14L, 15L))
                .map(position -> {
                    CopiedTopic copy = reader(ID, position);
                    assertThat(copy.canContinue()).isTrue();
                    copy.locate(Map.of());
                    return copy.position("original-0", position);
                })
                .containsExactly(0L, 1L, 1L, 2L, 3L, 3L);
        assertThat(reader(ID, 9).canContinue())
                .as("it has not read what the copy lacks")
                .isFalse();
        assertThat(reader("AAAAAAAAAAAAAAAAAAAAAg", 12).canContinue())
                .as("it has read another topic")
                .isFalse();
    }

    private static CopiedTopic reader(String topicId, long position) {
        SourceCoverage read =
                new SourceCoverage("original-0 " + topicId + " 0\n", Map.of("original-0", position), List.of());
        return new CopiedTopic(clients, "original", "copy", List.of(read));
    }

    private static PlannedTable table(String name, String column) {
        List<PlannedTable.Column> columns =
                List.of(new PlannedTable.Column(column, "INT", PlannedTable.Kind.PHYSICAL, null));
        return new PlannedTable(name, name, false, columns, List.of(), Map.of("connector", "served"), false, true);
    }

    private static void send(String topic, String value, @Nullable String origin) throws Exception {
        ProducerRecord<byte[], byte[]> row = new ProducerRecord<>(topic, value.getBytes(UTF_8));
        if (origin != null) {
            row.headers().add(new RecordHeader("millrace.origin", origin.getBytes(UTF_8)));
        }
        try (Producer<byte[], byte[]> producer = clients.producer(ProducerProfile.BULK)) {
            producer.send(row).get();
        }
    }

    private static List<String> read(String topic) {
        List<String> rows = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            TopicScanner scanner = new TopicScanner(consumer, topic, Duration.ofMinutes(1));
            scanner.scan(
                    scanner.beginningOffsets(scanner.partitions()),
                    scanner.endOffsets(scanner.partitions()),
                    null,
                    row -> rows.add(new String(row.value(), UTF_8)));
        }
        return rows;
    }
}
