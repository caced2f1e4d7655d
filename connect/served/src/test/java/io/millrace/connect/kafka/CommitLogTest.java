package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerFiles;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.backbone.WritePause;
import io.millrace.connect.commits.CommitLog;
import io.millrace.data.BatchBuilder;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogAppender;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.testkit.Await;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Served tables that commit to the log of a real embedded broker, as Kafka's clients and other pipelines see them. */
@SuppressWarnings("try") // pipelines end in the middle
@Tag("slow")
class CommitLogTest {
    private static final RowType COUNTS = type("ROW<name STRING NOT NULL, n BIGINT>");
    private static final AtomicInteger NUMBER = new AtomicInteger();

    /** Only a request for offsets exports within a test. */
    private static final String[] LAZY = {"export.interval", "10 s"};

    /** A setting of the producer keeps a table in Kafka transactions. */
    private static final String[] IN_TRANSACTIONS = {"properties.acks", "all"};

    private static EmbeddedBroker broker;
    private static LocalLog log;
    private static CommitLog commits;
    private static Topics topics;

    private final String name = "table" + NUMBER.incrementAndGet();
    private final String topic = ServedFormat.topic(name);

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        log = broker.shareLog();
        commits = CommitLog.open(log);
        topics = Topics.of(broker);
    }

    @AfterAll
    static void stop() {
        topics.close();
        commits.close();
        broker.close();
    }

    private static RowType type(String text) {
        return (RowType) LogicalTypeParser.parse(text, CommitLogTest.class.getClassLoader());
    }

    private static Sink sink(String address, String table, RowType type, List<String> key, String... options) {
        Map<String, String> with =
                new HashMap<>(Map.of("connector", "served", "properties.bootstrap.servers", address));
        for (int i = 0; i < options.length; i += 2) {
            with.put(options[i], options[i + 1]);
        }
        Set<RowKind> kinds = key.isEmpty() ? Set.of(RowKind.INSERT) : Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE);
        return new ServedConnector()
                .createSink(new SinkRequest(
                        new TableDefinition(table, table, type, key, List.of(), with), type, List.of(), kinds));
    }

    /** One start of a pipeline with one table. */
    private final class Table implements AutoCloseable {
        final Sink sink;
        final RowType type;
        final long resumed;

        Table(Sink sink, RowType type) throws Exception {
            this.sink = sink;
            this.type = type;
            sink.open();
            this.resumed = sink.resume(new Lineage(name, "lineage")).orElseThrow();
        }

        Table(String... options) throws Exception {
            this(sink(broker.bootstrapServers(), name, COUNTS, List.of("name"), options), COUNTS);
        }

        CompletableFuture<Void> commit(long epoch, List<RowData> rows) throws Exception {
            BatchBuilder batch = new BatchBuilder(type);
            rows.forEach(batch::append);
            try (SinkWriter writer = sink.createWriter()) {
                writer.write(batch.build());
                return sink.commit(epoch, List.of(writer.stage()));
            }
        }

        void write(long epoch, List<RowData> rows) throws Exception {
            CompletableFuture<Void> committed = commit(epoch, rows);
            sink.advanceTime(Long.MIN_VALUE, 0);
            committed.get();
        }

        void write(long epoch, String key, long count) throws Exception {
            write(epoch, List.of(count(key, count)));
        }

        @Override
        public void close() {
            sink.close();
        }
    }

    private static RowData count(String key, long count) {
        return GenericRowData.of(StringData.fromString(key), count);
    }

    private static String json(String key, long count) {
        return "{\"name\":\"" + key + "\",\"n\":" + count + "}";
    }

    private List<String> values() {
        return KafkaFixture.readCommitted(broker, topic).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static List<Boolean> areTransactional(String topic) {
        return KafkaFixture.readCommitted(broker, topic).stream()
                .map(event -> event.headers().lastHeader(InternalTopics.EPOCH_HEADER))
                .filter(header -> header != null)
                .map(header -> EpochHeader.decode(header.value()).isTransactional())
                .toList();
    }

    private LogAppender stored() {
        return log.appender(new TopicPartition(topic, 0));
    }

    @Test
    void exportsTheRecordsThatATransactionWouldWrite() throws Exception {
        RowType type = type(
                "ROW<id BIGINT, `a \"b\"` STRING, d DOUBLE, f FLOAT, money DECIMAL(30, 2), t TIMESTAMP(3),"
                        + " fine TIMESTAMP_LTZ(9), `day` DATE, blob BYTES, yes BOOLEAN, list ARRAY<STRING>, tags MAP<STRING, INT>, inside ROW<x INT>>");
        List<RowData> rows = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            GenericRowData row = GenericRowData.of(
                    i == 7 ? null : (long) i,
                    StringData.fromString("é\n\"" + i),
                    i == 3 ? Double.NaN : i / 3.0,
                    i / 7f,
                    DecimalData.fromBigDecimal(BigDecimal.valueOf(i, 1).scaleByPowerOfTen(i), 30, 2),
                    TimestampData.fromEpochMillis(i * 86_400_123L),
                    TimestampData.fromEpochMillis(-i, i),
                    i * 1_000,
                    new byte[i],
                    i % 2 == 0,
                    new GenericArrayData(new StringData[] {null, StringData.fromString("x")}),
                    new GenericMapData(Map.of(StringData.fromString("k"), i)),
                    GenericRowData.of(i % 3 == 0 ? null : i));
            row.setField(2 + i % 11, null);
            row.setRowKind(i % 5 == 4 ? RowKind.DELETE : RowKind.UPDATE_AFTER);
            rows.add(row);
        }
        List<List<String>> records = new ArrayList<>();
        for (String acks : List.of("export.interval=0", "properties.acks=all")) {
            String table = name + "_" + records.size();
            String[] option = acks.split("=", 2);
            Sink sink = sink(
                    broker.bootstrapServers(),
                    table,
                    type,
                    List.of("a \"b\"", "id"),
                    "partitions",
                    "3",
                    option[0],
                    option[1]);
            try (Table written = new Table(sink, type)) {
                written.write(1, rows);
            }
            assertThat(areTransactional(ServedFormat.topic(table))).containsOnly(!records.isEmpty());
            records.add(KafkaFixture.readCommitted(broker, ServedFormat.topic(table)).stream()
                    .map(event -> event.partition() + " " + event.offset() + " " + event.key() + " " + event.value())
                    .sorted()
                    .toList());
        }
        assertThat(records.get(0)).hasSize(rows.size()).isEqualTo(records.get(1));
    }

    @Test
    void aPipelineReadsRowsBeforeTheTopicHasThemAndAConsumerThatAsksForTheEndGetsAll() throws Exception {
        try (Table table = new Table(LAZY);
                LogFetcher fetcher = new LogFetcher(broker.bootstrapServers(), IsolationLevel.READ_COMMITTED)) {
            assertThat(table.sink.trackEnds()).isTrue();
            TopicPartition partition = new TopicPartition(topic, 0);
            fetcher.assign(List.of(partition));
            fetcher.seek(partition, 0);
            table.write(1, List.of(count("a", 1), count("b", 1)));
            table.write(3, "a", 2);
            Events early = fetcher.poll(Await.LIMIT).get(partition);
            assertThat(stored().endOffset()).isZero();
            assertThat(table.sink.endsAfter(2).positions()).isEqualTo(Map.of(topic + "-0", 2L));
            assertThat(table.sink.endsAfter(3).positions()).isEqualTo(Map.of(topic + "-0", 3L));

            assertThat(values()).containsExactly(json("a", 1), json("b", 1), json("a", 2));
            fetcher.seek(partition, 0);
            assertThat(fingerprints(fetcher.poll(Await.LIMIT).get(partition)))
                    .as("a replay finds the same events")
                    .hasSize(3)
                    .isEqualTo(fingerprints(early));
        }
        try (Table again = new Table()) {
            assertThat(again.resumed).isEqualTo(3);
        }
    }

    private static List<Long> fingerprints(Events events) {
        return IntStream.range(0, events.size())
                .mapToObj(event -> Fingerprints.of(events, event))
                .toList();
    }

    @Test
    void rowsReachTheTopicWithoutARequest() throws Exception {
        try (Table table = new Table()) {
            table.write(1, "a", 1);
            table.write(2, "a", 2);
            Await.until("both rows are exported", () -> stored().endOffset() == 2);
        }
    }

    @Test
    void underLoadOnlyTheNewestRowOfEachKeyIsExportedUnlessAPipelineReadsTheTable() throws Exception {
        int keys = 1_000;
        try (Table table = new Table(LAZY)) {
            for (int epoch = 1; epoch <= 12; epoch++) {
                long count = epoch;
                table.write(
                        epoch,
                        IntStream.range(0, keys)
                                .mapToObj(key -> count("k" + key, count))
                                .toList());
                if (epoch == 6) {
                    List<ConsumerRecord<String, String>> events = KafkaFixture.readCommitted(broker, topic);
                    // And the last row of each earlier epoch.
                    assertThat(events).hasSize(keys + 5);
                    assertThat(events.get(5).offset()).isEqualTo(5L * keys);
                    assertThat(events.get(5).value()).isEqualTo(json("k0", 6));
                    EpochHeader last = EpochHeader.decode(events.get(keys + 4)
                            .headers()
                            .lastHeader(InternalTopics.EPOCH_HEADER)
                            .value());
                    assertThat(last.topics()).containsExactly(new ServedFormat.TopicCount(topic, -1, keys + 5));
                    commits.keepEveryChange(topic::equals);
                }
            }
            assertThat(values()).hasSize(keys + 5 + 6 * keys);
        }
    }

    @Test
    void aTableContinuesInTransactionsWhenSomebodyElseWritesToItsTopic() throws Exception {
        try (Table table = new Table(LAZY)) {
            assertThat(table.sink.trackEnds()).isTrue();
            table.write(1, "a", 1);
            KafkaFixture.send(broker, topic, 0, List.<String[]>of(new String[] {"{\"name\":\"x\"}", json("x", 9)}));
            table.write(2, "a", 2);
            assertThat(values()).containsExactly(json("a", 1), json("x", 9), json("a", 2));
            assertThat(areTransactional(topic)).containsExactly(false, true);
            assertThat(table.sink.endsAfter(1).positions()).containsEntry(topic + "-0", 1L);
            assertThat(table.sink.endsAfter(2).positions()).containsEntry(topic + "-0", 3L);
        }
    }

    @Test
    void theNextCommitWaitsForTablesThatHaveMissedOne() throws Exception {
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        Runnable unsubscribe = commits.subscribe(
                new RecordedCommits() {
                    @Override
                    public boolean apply(Epoch epoch) {
                        return caughtUp.isDone();
                    }

                    @Override
                    public CompletableFuture<Void> catchUp(Epoch epoch) {
                        return caughtUp.completeOnTimeout(null, 500, TimeUnit.MILLISECONDS);
                    }
                },
                "tables");
        try (Table table = new Table(LAZY)) {
            for (long epoch = 1; epoch <= 2; epoch++) {
                var unused = table.commit(epoch, List.of(count("a", epoch)));
                table.sink.advanceTime(Long.MIN_VALUE, 0);
            }

            assertThat(caughtUp).isDone();
        } finally {
            unsubscribe.run();
        }
    }

    @Test
    void writersOfBothKindsFenceEachOther() throws Exception {
        try (Table first = new Table(LAZY)) {
            first.write(1, "a", 1);
            try (Table second = new Table(IN_TRANSACTIONS)) {
                assertThat(second.resumed).isEqualTo(1);
                assertThatThrownBy(() -> first.write(2, "a", 99))
                        .hasMessageContaining("another process has taken over");
                second.write(2, "a", 2);
                try (Table third = new Table(LAZY)) {
                    assertThat(third.resumed).isEqualTo(2);
                    third.write(3, "a", 3);
                    try (Table fourth = new Table(LAZY)) {
                        assertThat(fourth.resumed).isEqualTo(3);
                        assertThatThrownBy(() -> third.write(4, "a", 99))
                                .hasMessageContaining("another process has taken over");
                    }
                    assertThatThrownBy(() -> second.write(3, "a", 99))
                            .hasMessageContaining("another process has taken over");
                }
            }
        }
        assertThat(values()).containsExactly(json("a", 1), json("a", 2), json("a", 3));
        assertThat(areTransactional(topic)).containsExactly(false, true, false);
    }

    @Test
    void aPipelineThatAlsoWritesAKafkaTableKeepsAllItsTablesInOneTransaction() throws Exception {
        for (boolean isServedFirst : List.of(true, false)) {
            String table = name + "_" + isServedFirst;
            Sink served = sink(broker.bootstrapServers(), table, COUNTS, List.of("name"));
            TableDefinition other = KafkaFixture.table(
                    COUNTS,
                    List.of(),
                    "topic",
                    name,
                    "format",
                    "json",
                    "properties.bootstrap.servers",
                    broker.bootstrapServers());
            try (Sink plain = KafkaConnector.ofEvents()
                    .createSink(new SinkRequest(other, COUNTS, List.of(), Set.of(RowKind.INSERT)))) {
                assertThat(isServedFirst ? plain.join(served) : served.join(plain))
                        .isFalse();
                try (Table written = new Table(served, COUNTS)) {
                    written.write(1, "a", 1);
                }
            }
            assertThat(areTransactional(ServedFormat.topic(table))).containsExactly(true);
        }
    }

    @Test
    void aRowThatIsTooLargeBecomesADeadLetterAndDeletesItsKey() throws Exception {
        topics.create(new TopicSpec(topic, 1, Map.of("cleanup.policy", "compact", "max.message.bytes", "2000")));
        RowType type = type("ROW<name STRING, text STRING>");
        StringData large = StringData.fromString("x".repeat(3_000));
        StringData a = StringData.fromString("a");
        try (Table table = new Table(sink(broker.bootstrapServers(), name, type, List.of("name")), type)) {
            table.write(1, List.of(GenericRowData.of(a, a), GenericRowData.of(a, large), GenericRowData.of(large, a)));
            assertThat(table.sink.takeRefused())
                    .extracting(DeadLetter::reason)
                    .hasSize(2)
                    .allMatch(reason -> reason.contains("Raise 'max.message.bytes'"));
        }
        assertThat(values()).containsExactly("{\"name\":\"a\",\"text\":\"a\"}", null);
        assertThat(areTransactional(topic)).containsOnly(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRowThatCannotBeEncodedIsReportedAndDeletesItsKey(boolean inTransactions) throws Exception {
        RowType type = type("ROW<name STRING, tags MAP<STRING, INT>>");
        String[] options = inTransactions ? new String[] {"properties.linger.ms", "1"} : new String[0];
        BatchBuilder batch = new BatchBuilder(type);
        for (StringData tag : Arrays.asList(StringData.fromString("x"), null)) {
            batch.append(GenericRowData.of(
                    StringData.fromString("a"), new GenericMapData(Collections.singletonMap(tag, 1))));
        }
        List<Integer> refused = new ArrayList<>();
        try (Table table = new Table(sink(broker.bootstrapServers(), name, type, List.of("name"), options), type);
                SinkWriter writer = table.sink.createWriter()) {
            writer.write(batch.build(), refused::add);
            CompletableFuture<Void> committed = table.sink.commit(1, List.of(writer.stage()));
            table.sink.advanceTime(Long.MIN_VALUE, 0);
            committed.get();
            assertThat(table.sink.takeRefused()).hasSize(1);
        }
        assertThat(refused).containsExactly(1);
        assertThat(values()).containsExactly("{\"name\":\"a\",\"tags\":{\"x\":1}}", null);
        assertThat(areTransactional(topic)).containsOnly(inTransactions);
    }

    @Test
    void anEpochThatIsLargerThanItsShareOfTheHeapGoesThroughAFile() throws Exception {
        String padding = "x".repeat(2_000);
        int rows = (int) (Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 512) / 1_000);
        try (Table table = new Table(sink(broker.bootstrapServers(), name, COUNTS, List.of()), COUNTS)) {
            table.write(
                    1,
                    IntStream.range(0, rows)
                            .mapToObj(row -> count(padding, row))
                            .toList());
        }
        assertThat(values())
                .isEqualTo(IntStream.range(0, rows)
                        .mapToObj(row -> json(padding, row))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"producer", "uncompressed"})
    void manyWideRowsAreCompressedUnlessTheTopicForbidsIt(String compression) throws Exception {
        String padding = "x".repeat(400);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)
                            .configs(Map.of("cleanup.policy", "compact", "compression.type", compression))))
                    .all()
                    .get();
            try (Table table = new Table()) {
                table.write(
                        1,
                        IntStream.range(0, 2_000)
                                .mapToObj(row -> count(row + padding, row))
                                .toList());
            }

            assertThat(values())
                    .isEqualTo(IntStream.range(0, 2_000)
                            .mapToObj(row -> json(row + padding, row))
                            .toList());
            int node = admin.describeCluster().nodes().get().iterator().next().id();
            long bytes = admin.describeLogDirs(List.of(node))
                    .allDescriptions()
                    .get()
                    .get(node)
                    .values()
                    .iterator()
                    .next()
                    .replicaInfos()
                    .get(new TopicPartition(topic, 0))
                    .size();
            assertThat(bytes < 500_000).as("%s bytes", bytes).isEqualTo(compression.equals("producer"));
        }
    }

    /** As the marker of a transaction that had no record in the partition would: the broker does not announce those. */
    @Test
    void anAppendWithoutNoticeLosesNoRowAndStopsReaders() throws Exception {
        try (Table table = new Table(LAZY);
                LocalLog.Partition reader =
                        log.open(new TopicPartition(topic, 0), IsolationLevel.READ_COMMITTED, () -> {})) {
            table.write(1, "a", 1);
            SimpleRecord other = new SimpleRecord(System.currentTimeMillis(), "{\"name\":\"x\"}".getBytes(UTF_8), null);
            stored().produce(MemoryRecords.withRecords(Compression.NONE, other).buffer());
            assertThat(values()).containsExactly(null, json("a", 1));
            assertThatThrownBy(reader::endOffset)
                    .isInstanceOf(MillraceException.class)
                    .hasMessageContaining("another program wrote");
            table.write(2, "a", 2);
            assertThat(values()).containsExactly(null, json("a", 1), json("a", 2));
        }
    }

    @Test
    void aBrokerThatWasKilledGetsTheRowsThatWereOnlyInTheLog(@TempDir Path copy) throws Exception {
        List<Long> fingerprints;
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Table table = new Table(LAZY)) {
            table.write(1, "a", 1);
            assertThat(values()).hasSize(1);
            table.write(2, "b", 2);
            fingerprints = readInProcess(broker, partition, 1);
            assertThat(stored().endOffset()).isEqualTo(1);
            try (WritePause pause = WritePause.begin(broker.dataDirectory())) {
                copyNeeded(log.folder(), Files.createDirectories(copy.resolve("kafka")));
            }
        }
        try (EmbeddedBroker second =
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withDataDirectory(copy));
                CommitLog recovered = CommitLog.open(second.shareLog());
                Table table = new Table(sink(second.bootstrapServers(), name, COUNTS, List.of("name")), COUNTS)) {
            assertThat(table.resumed).isEqualTo(2);
            assertThat(readInProcess(second, partition, 1)).isEqualTo(fingerprints);
            table.write(3, "a", 3);
            assertThat(KafkaFixture.readCommitted(second, topic))
                    .extracting(ConsumerRecord::value)
                    .containsExactly(json("a", 1), json("b", 2), json("a", 3));
        }
    }

    private static List<Long> readInProcess(EmbeddedBroker from, TopicPartition partition, long offset) {
        try (LogFetcher fetcher = new LogFetcher(from.bootstrapServers(), IsolationLevel.READ_COMMITTED)) {
            fetcher.assign(List.of(partition));
            fetcher.seek(partition, offset);
            return fingerprints(fetcher.poll(Await.LIMIT).get(partition));
        }
    }

    private static void copyNeeded(Path from, Path to) throws Exception {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                String fileName = file.getFileName().toString();
                boolean isNeeded = BrokerFiles.isNeeded(fileName, Files.isDirectory(file));
                if (isNeeded && Files.isDirectory(file)) {
                    copyNeeded(file, Files.createDirectory(to.resolve(fileName)));
                } else if (isNeeded) {
                    Files.copy(file, to.resolve(fileName));
                }
            }
        }
    }

    @Test
    void refusesAnIntervalThatItCannotKeep() {
        assertThatThrownBy(() -> new Table("export.interval", "1 min"))
                .hasMessageContaining("'export.interval' is longer than 10 seconds");
    }
}
