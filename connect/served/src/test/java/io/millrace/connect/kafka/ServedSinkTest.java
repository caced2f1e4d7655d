package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.commits.CommitLog;
import io.millrace.data.Batch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.dataflow.VersionedSink;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the engine asks of a served table when one version replaces another, on a real broker. */
@Tag("slow")
@ParameterizedClass(name = "commit log: {0}")
@ValueSource(booleans = {true, false})
class ServedSinkTest {
    private static final RowType TYPE = TestRows.rowType("name STRING, n BIGINT");
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private static EmbeddedBroker broker;
    private static CommitLog commits;
    private static Topics topics;

    private final String table = "totals" + NUMBER.incrementAndGet();
    private final String topic = ServedFormat.topic(table);
    private final Lineage first = new Lineage("shop", "state-1");
    private final Lineage second = new Lineage("shop", "state-2");
    private final Map<String, String> options = new HashMap<>(Map.of("connector", "served", "partitions", "2"));

    @Parameter
    private boolean hasCommitLog;

    @BeforeParameterizedClassInvocation
    static void start(boolean withCommitLog) {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        commits = withCommitLog ? CommitLog.open(broker.shareLog()) : null;
        topics = Topics.of(broker);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        topics.close();
        if (commits != null) {
            commits.close();
        }
        broker.close();
    }

    /** The newest content of each key. */
    private static final class Image implements VersionedSink.Records {
        final Map<String, byte[]> byKey = new TreeMap<>();

        static Image of(VersionedSink.Reader reader) throws Exception {
            Image image = new Image();
            try (reader) {
                reader.readToEnd(image);
            }
            return image;
        }

        @Override
        public void put(byte[] key, byte @Nullable [] content) {
            byKey.compute(new String(key, UTF_8), (same, old) -> content);
        }

        @Override
        public void clear() {
            byKey.clear();
        }
    }

    private VersionedSink open(String key) throws Exception {
        return open(key, TYPE, List.of());
    }

    private VersionedSink open(String key, RowType consumed, List<String> metadata) throws Exception {
        options.put("properties.bootstrap.servers", broker.bootstrapServers());
        TableDefinition definition = new TableDefinition(table, table, TYPE, List.of(key), List.of(), options);
        VersionedSink sink = (VersionedSink) new ServedConnector()
                .createSink(new SinkRequest(
                        definition, consumed, metadata, Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE)));
        sink.open();
        return sink;
    }

    /** Rows such as {@code a=1}. */
    private static Batch batch(String... rows) {
        List<TestRow> parsed = new ArrayList<>();
        for (String row : rows) {
            String[] parts = row.split("=", 2);
            parsed.add(TestRow.row(parts[0], Long.valueOf(parts[1])));
        }
        return TestRows.batch(TYPE, parsed);
    }

    private static void commit(VersionedSink sink, long epoch, StagedOutput staged) throws Exception {
        CompletableFuture<Void> committed = sink.commit(epoch, List.of(staged));
        sink.advanceTime(Long.MIN_VALUE, 0);
        committed.get();
    }

    private static void write(VersionedSink sink, long epoch, String... rows) throws Exception {
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(batch(rows));
            commit(sink, epoch, writer.stage());
        }
    }

    private void writeFirst(String... rows) throws Exception {
        try (VersionedSink sink = open("name")) {
            assertThat(sink.owner(first)).isNull();
            sink.resume(first);
            write(sink, 3, rows);
        }
    }

    /** Does what the engine does, but in memory. */
    private void replace(VersionedSink sink, long epoch, Batch rows) throws Exception {
        sink.hide();
        sink.resume(second);
        Image before = Image.of(sink.read());
        Image after = new Image();
        sink.encode(rows, after);
        Set<String> keys = new TreeSet<>(before.byKey.keySet());
        keys.addAll(after.byKey.keySet());
        try (VersionedSink.Difference difference = sink.newDifference()) {
            keys.forEach(key -> difference.add(key.getBytes(UTF_8), before.byKey.get(key), after.byKey.get(key)));
            commit(sink, epoch, difference.stage());
        }
        sink.show();
    }

    private List<ConsumerRecord<String, String>> switchRecords() {
        return KafkaFixture.readCommitted(broker, topic).stream()
                .filter(record -> record.headers().lastHeader(InternalTopics.VERSION_HEADER) != null)
                .toList();
    }

    private List<String> rows(VersionedSink sink, VersionedSink.Reader reader) throws Exception {
        Batch rows = sink.decode(List.copyOf(Image.of(reader).byKey.values()));
        return TestRows.rows(TYPE, rows).stream()
                .map(row -> row.value(0) + "=" + row.value(1))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"exactly-once", "at-least-once"})
    void oneCommitHasTheRowsThatDifferAndTheNewOwner(String guarantee) throws Exception {
        options.put("sink.delivery-guarantee", guarantee);
        writeFirst("same=1", "changed=1", "gone=1");
        try (VersionedSink sink = open("name")) {
            assertThat(sink.owner(second)).isEqualTo(first.id());
            assertThat(sink.isEmpty()).isFalse();

            replace(sink, 9, batch("same=1", "changed=2", "new=2"));

            assertThat(sink.owner(second)).isEqualTo(second.id());
            assertThat(sink.lastEpoch(second)).isEqualTo(9);
            write(sink, 10, "later=3");
            assertThat(rows(sink, sink.read())).containsExactly("changed=2", "later=3", "new=2", "same=1");
            assertThat(sink.lastEpoch(second)).isEqualTo(sink.remembersEpochs() ? 10 : 9);
        }
        assertThat(switchRecords()).hasSize(3).allSatisfy(record -> {
            assertThat(new String(
                            record.headers()
                                    .lastHeader(InternalTopics.VERSION_HEADER)
                                    .value(),
                            UTF_8))
                    .matches("[0-9a-f]{8} 3");
            assertThat(ServedFormat.EpochHeader.decode(record.headers()
                                    .lastHeader(InternalTopics.EPOCH_HEADER)
                                    .value())
                            .isTransactional())
                    .isEqualTo(!hasCommitLog || guarantee.equals("at-least-once"));
        });
        assertThat(topics.list())
                .noneMatch(name -> name.startsWith(InternalTopics.VERSION_PREFIX) && name.endsWith(topic));
    }

    @Test
    void theOwnerCanResumeIfTheDifferenceIsNeverCommitted() throws Exception {
        writeFirst("a=1");
        try (VersionedSink sink = open("name")) {
            sink.hide();
            sink.resume(second);
        }
        try (VersionedSink sink = open("name")) {
            assertThat(sink.owner(first)).isEqualTo(first.id());
            assertThat(sink.resume(first)).hasValue(3);
        }
    }

    @Test
    void aTableWithoutDifferencesChangesItsOwner() throws Exception {
        writeFirst("a=1");
        try (VersionedSink sink = open("name")) {
            replace(sink, 2, batch("a=1"));
        }
        try (VersionedSink sink = open("name")) {
            assertThat(sink.owner(first)).isEqualTo(second.id());
            assertThat(sink.lastEpoch(first)).isZero();
        }
        assertThat(switchRecords()).isEmpty();
    }

    @Test
    void oldKeysAreDeletedInThePartitionsThatHaveThem() throws Exception {
        topics.create(new TopicSpec(topic, 2, Map.of("cleanup.policy", "compact")));
        try (KafkaProducer<String, String> producer = producer()) {
            for (int partition = 0; partition < 2; partition++) {
                for (String name : List.of("a", "b", "c", "d")) {
                    String key = "{\"name\":\"" + name + partition + "\"}";
                    producer.send(new ProducerRecord<>(topic, partition, key, key))
                            .get();
                }
            }
        }
        try (VersionedSink sink = open("n")) {
            replace(sink, 1, batch("a=7"));
            assertThat(rows(sink, sink.read())).containsExactly("a=7");
        }
        assertThat(switchRecords())
                .filteredOn(record -> record.value() == null)
                .hasSize(8)
                .allMatch(record -> record.key().endsWith(record.partition() + "\"}"));
    }

    @Test
    void aRowThatIsTooLargeDeletesItsKey() throws Exception {
        topics.create(new TopicSpec(topic, 2, Map.of("cleanup.policy", "compact", "max.message.bytes", "1500")));
        try (VersionedSink sink = open("n")) {
            sink.resume(first);
            write(sink, 1, "small=1");
        }
        try (VersionedSink sink = open("n")) {
            replace(sink, 1, batch("x".repeat(2_000) + "=1", "other=2"));

            assertThat(sink.takeRefused()).hasSize(1);
            assertThat(rows(sink, sink.read())).containsExactly("other=2");
        }
    }

    @Test
    void metadataIsWrittenWithTheDifference() throws Exception {
        RowType withTime = TestRows.rowType("name STRING, n BIGINT, written TIMESTAMP_LTZ(3)");
        writeFirst("a=1", "b=1");
        try (VersionedSink sink = open("name", withTime, List.of("timestamp"))) {
            assertThat(sink.writesMetadata()).isTrue();
            Instant time = Instant.ofEpochMilli(1_000);

            replace(sink, 1, TestRows.batch(withTime, List.of(TestRow.row("a", 1L, time), TestRow.row("b", 2L, time))));

            assertThat(sink.decode(List.copyOf(Image.of(sink.read()).byKey.values()))
                            .column(2)
                            .isNull(0))
                    .isTrue();
            Image padded = new Image();
            sink.encode(batch("c=1"), padded);
            assertThat(padded.byKey).hasSize(1);
        }
        assertThat(switchRecords()).extracting(ConsumerRecord::timestamp).containsExactly(1_000L);
    }

    @Test
    void decodesTheContentThatARollbackFindsStored() throws Exception {
        byte[] stored = HexFormat.of().parseHex("00000001000000127b226e616d65223a2261222c226e223a357d");
        try (VersionedSink sink = open("name")) {
            assertThat(TestRows.rows(TYPE, sink.decode(List.of(stored)))).containsExactly(TestRow.row("a", 5L));
        }
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "client.id", "millrace-test"),
                new StringSerializer(),
                new StringSerializer());
    }
}
