package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.table;
import static io.millrace.connect.kafka.KafkaFixture.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.Connector;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Epochs that are visible as one, each once, whatever happens to the process or the broker. */
@Tag("slow")
class TransactionalSinkTest {
    private static final RowType TYPE =
            RowType.of(new LogicalType[] {new BigIntType(), VarCharType.STRING_TYPE}, new String[] {"id", "name"});
    private static final Lineage LINEAGE = new Lineage("shop", "state-1");
    private static final AtomicInteger TOPIC_NUMBER = new AtomicInteger();

    private static EmbeddedBroker broker;
    private static Topics topics;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        topics = Topics.of(broker);
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    /** A table of events in a topic of its own; the topic's name is in the table's, as its transactions are under that. */
    private static TableDefinition events(EmbeddedBroker on, String topic, String... options) {
        return named(
                topic,
                with(
                        table(
                                TYPE,
                                List.of(),
                                "connector",
                                "kafka",
                                "topic",
                                topic,
                                "properties.bootstrap.servers",
                                on.bootstrapServers(),
                                "format",
                                "json"),
                        options));
    }

    private static TableDefinition named(String name, TableDefinition table) {
        return new TableDefinition(
                table.identifier(),
                name,
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                table.options());
    }

    private static String newTopic() {
        String topic = "exact-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(topic));
        return topic;
    }

    private static Sink open(TableDefinition table) throws Exception {
        return open(KafkaConnector.ofEvents(), table, Set.of(RowKind.INSERT));
    }

    private static Sink open(Connector connector, TableDefinition table, Set<RowKind> kinds) throws Exception {
        Sink sink = connector.createSink(new SinkRequest(table, TYPE, List.of(), kinds));
        sink.open();
        return sink;
    }

    private static CompletableFuture<Void> commit(Sink sink, long epoch, String... names) throws Exception {
        return commit(sink, epoch, rows(epoch, names));
    }

    private static Batch rows(long epoch, String... names) {
        BatchBuilder builder = new BatchBuilder(TYPE);
        for (String name : names) {
            builder.append(GenericRowData.of(epoch, StringData.fromString(name)));
        }
        return builder.build();
    }

    private static CompletableFuture<Void> commit(Sink sink, long epoch, Batch rows) throws Exception {
        SinkWriter writer = sink.createWriter();
        writer.write(rows);
        CompletableFuture<Void> committed = sink.commit(epoch, List.of(writer.stage()));
        sink.advanceTime(Long.MIN_VALUE, 0);
        return committed;
    }

    /** The names in a topic that whoever reads committed events sees. */
    private static List<String> names(EmbeddedBroker on, String topic) {
        return KafkaFixture.readCommitted(on, topic).stream()
                .map(ConsumerRecord::value)
                .map(value -> value.replaceAll(".*\"name\":\"|\"}", ""))
                .toList();
    }

    @Test
    void theNextProcessLearnsWhichEpochIsThere() throws Exception {
        String topic = newTopic();
        try (Sink first = open(events(broker, topic))) {
            assertThat(first.resume(LINEAGE)).isEqualTo(OptionalLong.of(0));
            commit(first, 1, "a", "b").get();
            commit(first, 3, "c").get();
        }
        try (Sink second = open(events(broker, topic))) {
            assertThat(second.resume(LINEAGE)).isEqualTo(OptionalLong.of(3));
            commit(second, 4, "d").get();
        }
        try (Sink anew = open(events(broker, topic))) {
            assertThat(anew.resume(new Lineage("shop", "state-2"))).isEqualTo(OptionalLong.of(0));
        }
        assertThat(names(broker, topic)).containsExactly("a", "b", "c", "d");
    }

    @Test
    void whatWasOpenInACrashIsNotVisible() throws Exception {
        String topic = newTopic();
        try (Sink first = open(events(broker, topic))) {
            first.resume(LINEAGE);
            commit(first, 1, "a").get();
        }
        // As a process leaves it that is killed between its last row and the commit.
        KafkaProducer<byte[], byte[]> killed = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "transactional.id", "millrace-shop-" + topic),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        try {
            killed.initTransactions();
            killed.beginTransaction();
            var unused = killed.send(
                    new ProducerRecord<>(topic, "{\"id\":2,\"name\":\"b\"}".getBytes(StandardCharsets.UTF_8)));
            killed.flush();
            try (Sink second = open(events(broker, topic))) {
                assertThat(second.resume(LINEAGE)).isEqualTo(OptionalLong.of(1));
                commit(second, 2, "b again").get();
                assertThat(names(broker, topic)).containsExactly("a", "b again");
            }
        } finally {
            killed.close(Duration.ZERO);
        }
    }

    @Test
    void anOlderProcessIsFencedAndSaysSo() throws Exception {
        String topic = newTopic();
        try (Sink older = open(events(broker, topic));
                Sink newer = open(events(broker, topic))) {
            older.resume(LINEAGE);
            commit(older, 1, "a").get();
            assertThat(newer.resume(LINEAGE)).isEqualTo(OptionalLong.of(1));
            assertThatThrownBy(() -> commit(older, 2, "of the older").get())
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            MillraceException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.IN_USE))
                    .hasMessageContaining("another process has taken over writing to this table");
            commit(newer, 2, "b").get();
            assertThat(names(broker, topic)).containsExactly("a", "b");
        }
    }

    @Test
    void twoInsertsIntoATableWithAPrefixDoNotFenceEachOther() throws Exception {
        String topic = newTopic();
        TableDefinition table = events(broker, topic, "sink.transactional-id-prefix", "mine");
        try (Sink first = open(table);
                Sink second = open(table);
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            first.resume(LINEAGE);
            second.resume(new Lineage("shop#2", LINEAGE.id()));
            commit(first, 1, "a").get();
            commit(second, 1, "b").get();
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .contains("mine-shop-" + topic, "mine-shop#2-" + topic);
        }
        assertThat(names(broker, topic)).containsExactly("a", "b");
    }

    /** As the engine does it: first the rows for all tables, then the time. */
    @Test
    void theTablesOfAPipelineShareATransaction() throws Exception {
        String large = newTopic();
        String small = "exact-small-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(small).with("max.message.bytes", "1000"));
        for (int run = 0; run < 2; run++) {
            try (Sink first = open(events(broker, large));
                    Sink second = open(events(broker, small))) {
                assertThat(first.resume(LINEAGE)).isEqualTo(OptionalLong.of(3L * run));
                assertThat(second.resume(LINEAGE)).isEqualTo(OptionalLong.of(2L * run));
                CompletableFuture<Void> ofFirst = stage(first, 3 * run + 1, "a");
                assertThat(ofFirst).isNotDone();
                CompletableFuture<Void> ofSecond = stage(second, 3 * run + 1, "b", "x".repeat(2_000));
                first.advanceTime(0, 0);
                second.advanceTime(0, 0);
                CompletableFuture.allOf(ofFirst, ofSecond).get();
                assertThat(first.takeRefused()).isEmpty();
                assertThat(second.takeRefused())
                        .singleElement()
                        .satisfies(letter -> assertThat(letter.reason()).contains("refuses the row"));
                if (run == 0) {
                    commit(second, 2, "c").get();
                    commit(first, 3, "d").get();
                }
            }
        }
        assertThat(names(broker, large)).containsExactly("a", "d", "a");
        assertThat(names(broker, small)).containsExactly("b", "c", "b");
    }

    /** Earlier releases wrote each table under an id of its own, and markers without a writer. */
    @Test
    void tablesThatWereWrittenApartGoOnTogether() throws Exception {
        String first = newTopic();
        String second = newTopic();
        KafkaProducer<byte[], byte[]> former = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "transactional.id", "millrace-shop-" + second),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        try (Sink anew = open(events(broker, first))) {
            anew.resume(new Lineage("other", "makes the topic of markers"));
            former.initTransactions();
            former.beginTransaction();
            var unused = former.send(new ProducerRecord<>(
                    EpochMarkers.TOPIC,
                    ("{\"writer\":\"millrace-shop-" + second + "\"}").getBytes(StandardCharsets.UTF_8),
                    "{\"lineage\":\"state-1\",\"epoch\":41,\"process\":\"of before\",\"begun\":{\"0\":7}}"
                            .getBytes(StandardCharsets.UTF_8)));
            former.commitTransaction();
        }
        try (Sink one = open(events(broker, first));
                Sink other = open(events(broker, second))) {
            assertThat(one.resume(LINEAGE)).isEqualTo(OptionalLong.of(0));
            assertThat(other.resume(LINEAGE)).isEqualTo(OptionalLong.of(41));
            former.beginTransaction();
            assertThatThrownBy(() -> {
                        var unused = former.send(new ProducerRecord<>(second, new byte[] {1}));
                        former.commitTransaction();
                    })
                    .isInstanceOf(KafkaException.class);
            commit(other, 42, "a").get();
        } finally {
            former.close(Duration.ZERO);
        }
        assertThat(names(broker, second)).containsExactly("a");
    }

    private static CompletableFuture<Void> stage(Sink sink, long epoch, String... names) throws Exception {
        SinkWriter writer = sink.createWriter();
        writer.write(rows(epoch, names));
        return sink.commit(epoch, List.of(writer.stage()));
    }

    @Test
    void pipelinesOfOneNameWithOtherPrefixesRememberTheirOwnEpochs() throws Exception {
        String topic = newTopic();
        try (Sink mine = open(events(broker, topic, "sink.transactional-id-prefix", "mine"))) {
            mine.resume(LINEAGE);
            commit(mine, 7, "a").get();
        }
        try (Sink theirs = open(events(broker, topic, "sink.transactional-id-prefix", "theirs"))) {
            assertThat(theirs.resume(new Lineage("shop", "of-theirs"))).isEqualTo(OptionalLong.of(0));
            commit(theirs, 1, "b").get();
        }
        try (Sink mine = open(events(broker, topic, "sink.transactional-id-prefix", "mine"))) {
            assertThat(mine.resume(LINEAGE)).isEqualTo(OptionalLong.of(7));
        }
    }

    @Test
    void manyEpochsShareATransaction() throws Exception {
        String topic = newTopic();
        try (Sink sink = open(events(broker, topic))) {
            sink.resume(LINEAGE);
            List<CompletableFuture<Void>> committed = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            for (int epoch = 1; epoch <= 500; epoch++) {
                committed.add(commit(sink, epoch, "e" + epoch));
                expected.add("e" + epoch);
            }
            CompletableFuture.allOf(committed.toArray(CompletableFuture[]::new)).get();
            assertThat(names(broker, topic)).isEqualTo(expected);
            long end = topics.describe(topic).endOffsets().get(0);
            assertThat(end - 500).as("markers of transactions").isLessThan(250);
        }
        try (Sink next = open(events(broker, topic))) {
            assertThat(next.resume(LINEAGE)).isEqualTo(OptionalLong.of(500));
        }
    }

    @Test
    void rowsThatAreRefusedLeaveTheTransaction() throws Exception {
        String topic = "exact-small-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(topic).with("max.message.bytes", "1000"));
        try (Sink sink = open(events(broker, topic))) {
            sink.resume(LINEAGE);
            String[] names = new String[40];
            for (int i = 0; i < names.length; i++) {
                names[i] = i % 2 == 0 ? "fits" : "x".repeat(1_500 + i * 50);
            }
            commit(sink, 1, names).get();
            assertThat(names(broker, topic)).hasSize(20).containsOnly("fits");
            List<DeadLetter> refused = sink.takeRefused();
            assertThat(refused).hasSize(20);
            assertThat(refused.get(0).reason()).contains("refuses the row").contains("'max.message.bytes'");
            commit(sink, 2, "later").get();
            assertThat(names(broker, topic)).hasSize(21).endsWith("later");
            assertThat(sink.takeRefused()).isEmpty();
        }
    }

    @Test
    void invalidRowsOfOneTableCostNoRowOfAnother() throws Exception {
        String compacted = "exact-compacted-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(compacted).with("cleanup.policy", "compact"));
        String other = newTopic();
        String[] names =
                IntStream.range(0, 600).mapToObj(i -> i + "x".repeat(1_000)).toArray(String[]::new);
        try (Sink keyless = open(events(broker, compacted));
                Sink valid = open(events(broker, other))) {
            keyless.resume(LINEAGE);
            valid.resume(LINEAGE);
            CompletableFuture<Void> both = CompletableFuture.allOf(stage(valid, 1, "a"), stage(keyless, 1, names));
            valid.advanceTime(0, 0);
            both.get();

            assertThat(keyless.takeRefused()).hasSize(names.length);
            assertThat(valid.takeRefused()).isEmpty();
        }
        assertThat(names(broker, other)).containsExactly("a");
    }

    /** The producer still has many rows queued when it refuses one, and fails them with the same exception. */
    @Test
    void anEpochThatWaitsOnDiskArrivesInOrderWithoutItsRefusedRow() throws Exception {
        String topic = newTopic();
        String padding = "x".repeat(100_000);
        List<String> names = IntStream.range(0, (int) (StagedEvents.MAX_MEMORY_BYTES / padding.length()) + 30)
                .mapToObj(i -> i + padding)
                .toList();
        List<String> sent = new ArrayList<>(names);
        sent.add(names.size() - 10, "y".repeat(2_000_000));
        try (Sink sink = open(events(broker, topic, "properties.max.request.size", "1000000"))) {
            sink.resume(LINEAGE);
            commit(sink, 1, sent.toArray(String[]::new)).get();

            assertThat(KafkaFixture.readCommitted(broker, topic).stream()
                            .map(event -> event.value().replace(padding, "")))
                    .containsExactlyElementsOf(IntStream.range(0, names.size())
                            .mapToObj(i -> "{\"id\":1,\"name\":\"" + i + "\"}")
                            .toList());
            assertThat(sink.takeRefused()).hasSize(1);
        }
    }

    @Test
    void aBrokerThatComesBackHasEveryRowOnce() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch);
        EmbeddedBroker first = EmbeddedBroker.start(options);
        try (Sink sink = open(events(first, "orders"))) {
            sink.resume(LINEAGE);
            commit(sink, 1, "a").get();
            List<String> expected = new ArrayList<>(List.of("a"));
            List<CompletableFuture<Void>> committed = new ArrayList<>();
            Thread closing = new Thread(first::close);
            for (int epoch = 2; epoch <= 60; epoch++) {
                committed.add(commit(sink, epoch, "e" + epoch));
                expected.add("e" + epoch);
                if (epoch == 20) {
                    closing.start();
                }
                Thread.sleep(5);
            }
            closing.join();
            try (EmbeddedBroker second = EmbeddedBroker.start(options.withExactPort(first.port()))) {
                CompletableFuture.allOf(committed.toArray(CompletableFuture[]::new))
                        .get();
                assertThat(names(second, "orders")).isEqualTo(expected);
            }
        } finally {
            first.close();
        }
    }

    @Test
    void upsertAndServedTablesAreWrittenSoToo() throws Exception {
        String topic = newTopic();
        TableDefinition upserts = named(
                topic,
                table(
                        TYPE,
                        List.of("id"),
                        "connector",
                        "upsert-kafka",
                        "topic",
                        topic,
                        "properties.bootstrap.servers",
                        broker.bootstrapServers(),
                        "key.format",
                        "json",
                        "value.format",
                        "json"));
        TableDefinition served = named(
                "served_" + TOPIC_NUMBER.incrementAndGet(),
                table(
                        TYPE,
                        List.of("id"),
                        "connector",
                        "served",
                        "properties.bootstrap.servers",
                        broker.bootstrapServers()));
        Set<RowKind> kinds = Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);
        for (int run = 1; run <= 2; run++) {
            try (Sink first = open(KafkaConnector.ofUpserts(), upserts, kinds);
                    Sink second = open(new ServedConnector(), served, kinds)) {
                assertThat(first.resume(LINEAGE)).isEqualTo(OptionalLong.of(run - 1));
                assertThat(second.resume(LINEAGE)).isEqualTo(OptionalLong.of(run - 1));
                commit(first, run, "a").get();
                commit(second, run, "a").get();
            }
        }
        assertThat(names(broker, topic)).containsExactly("a", "a");
        assertThat(names(broker, "millrace.served." + served.name())).containsExactly("a", "a");
    }

    @Test
    void aTableCanDoWithoutTransactions() throws Exception {
        String topic = newTopic();
        for (String guarantee : List.of("at-least-once", "none")) {
            try (Sink sink = open(events(broker, topic, "sink.delivery-guarantee", guarantee))) {
                assertThat(sink.resume(LINEAGE)).isEmpty();
                commit(sink, 1, guarantee).get();
                sink.finish();
            }
        }
        try (Sink sink =
                open(events(broker, topic, "properties.acks", "1", "properties.enable.idempotence", "false"))) {
            assertThat(sink.resume(LINEAGE)).isEmpty();
        }
        assertThat(names(broker, topic)).containsExactly("at-least-once", "none");
        assertThat(topics.describe(topic).endOffsets()).containsEntry(0, 2L);
    }

    @Test
    void exactlyOnceWithoutAStateThatLastsIsATransactionForEachCommit() throws Exception {
        String topic = newTopic();
        try (Sink sink = open(events(
                broker, topic, "sink.delivery-guarantee", "exactly-once", "sink.transactional-id-prefix", "mine"))) {
            commit(sink, 1, "a", "b").get();
            assertThat(names(broker, topic)).containsExactly("a", "b");
            assertThat(topics.describe(topic).endOffsets()).containsEntry(0, 3L);
        }
    }
}
