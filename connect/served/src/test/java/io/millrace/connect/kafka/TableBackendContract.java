package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.records.WrittenRows;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@link TableBackend} promises, on a real broker. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TableBackendContract {
    private static final RowType TYPE = (RowType) LogicalTypeParser.parse(
            "ROW<id BIGINT NOT NULL, name STRING>", TableBackendContract.class.getClassLoader());

    final RecordedCommits tables = new RecordedCommits();
    EmbeddedBroker broker;
    ClientProperties properties;
    String topic;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private AutoCloseable setUp;
    private int number;

    /** Prepares the broker and subscribes {@link #tables}; returns what undoes it. */
    abstract AutoCloseable setUp() throws Exception;

    abstract CommitPath expectedPath();

    /** What a pipeline of this process reads the table with. */
    abstract PolledFetcher newFetcher() throws Exception;

    @BeforeAll
    void start() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        properties = ClientProperties.of(Map.of("bootstrap.servers", broker.bootstrapServers()), "test");
        setUp = setUp();
    }

    @AfterAll
    void stop() throws Exception {
        setUp.close();
        broker.close();
    }

    @BeforeEach
    void nextTable() {
        number++;
        topic = ServedFormat.topic("t" + number);
        tables.applied.clear();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        opened.clear();
    }

    Sink resume(long expectedEpoch, int partitions, boolean hasKey) throws Exception {
        String name = "t" + number;
        Map<String, String> options = Map.of(
                "connector",
                "served",
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "partitions",
                String.valueOf(partitions),
                "export.interval",
                "10 s");
        Sink sink = new ServedConnector()
                .createSink(new SinkRequest(
                        new TableDefinition(name, name, TYPE, hasKey ? List.of("id") : List.of(), List.of(), options),
                        TYPE,
                        List.of(),
                        hasKey ? Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE) : Set.of(RowKind.INSERT)));
        opened.add(sink);
        sink.open();
        assertThat(sink.resume(new Lineage(name, "lineage"))).hasValue(expectedEpoch);
        assertThat(sink.commitPath()).isEqualTo(expectedPath());
        return sink;
    }

    /** The ids count from 0, and a null name deletes its row. */
    static void commit(Sink sink, long epoch, String... names) throws Exception {
        BatchBuilder rows = new BatchBuilder(TYPE);
        for (int id = 0; id < names.length; id++) {
            rows.append(
                    GenericRowData.of((long) id, StringData.fromString(names[id])),
                    names[id] == null ? Batch.DELETE : Batch.INSERT);
        }
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(rows.build());
            CompletableFuture<Void> committed = sink.commit(epoch, List.of(writer.stage()));
            sink.advanceTime(Long.MIN_VALUE, 0);
            committed.get();
        }
    }

    private <T extends Fetcher> T fromStart(T fetcher, int partitions) {
        opened.add(fetcher);
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(each -> new TopicPartition(topic, each))
                .toList();
        fetcher.assign(all);
        all.forEach(partition -> fetcher.seek(partition, 0));
        return fetcher;
    }

    /** A reader that waits at the end of the empty topic. */
    PolledFetcher reader(int partitions) throws Exception {
        PolledFetcher reader = fromStart(newFetcher(), partitions);
        reader.follow(true);
        Await.until(
                "the reader knows the ends",
                () -> IntStream.range(0, partitions)
                        .allMatch(each ->
                                reader.lagOf(new TopicPartition(topic, each)).getAsLong() == 0));
        return reader;
    }

    static List<Events> read(Fetcher fetcher, int count) throws Exception {
        List<Events> read = new ArrayList<>();
        Await.until("all events are read", () -> {
            read.addAll(fetcher.poll(Duration.ofMillis(20)).values());
            return read.stream().mapToInt(Events::size).sum() >= count;
        });
        return read;
    }

    void assertReplayFinds(List<Events> read, int partitions) throws Exception {
        List<String> expected = described(read);
        assertThat(stored()).hasSameSizeAs(expected);
        assertThat(described(read(
                        fromStart(new ConsumerFetcher(properties.clients(), ConsumerProfile.SCAN), partitions),
                        expected.size())))
                .isEqualTo(expected);
    }

    private static List<String> described(List<Events> read) {
        return read.stream()
                .flatMap(events -> IntStream.range(0, events.size())
                        .mapToObj(i -> events.partition() + " " + events.offset(i) + " " + Fingerprints.of(events, i)
                                + " " + Arrays.hashCode(events.copyOfValue(i)) + " "
                                + events.headers(i).hashCode()))
                .sorted()
                .toList();
    }

    List<String> stored() {
        return KafkaFixture.readCommitted(broker, topic).stream()
                .map(event -> event.partition() + " " + event.offset() + " " + event.value())
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "2, false"})
    void tablesAndReadersGetInMemoryWhatAReplayFetches(int partitions, boolean hasKey) throws Exception {
        Sink sink = resume(0, partitions, hasKey);
        PolledFetcher reader = reader(partitions);
        List<Events> read = new ArrayList<>();
        long epoch = 0;
        for (int size : new int[] {5, 17_000, 1}) { // too many for a shared transaction, and for one record batch
            commit(
                    sink,
                    ++epoch,
                    IntStream.range(0, size)
                            .mapToObj(id -> hasKey && id % 7 == 3 ? null : "n" + id)
                            .toArray(String[]::new));
            read.addAll(read(reader, size));
        }

        // On a busy machine, a commit may miss its time limit and be fetched.
        assertThat(read).anyMatch(events -> events.writtenRows(0) != null);
        for (Events events : read) {
            for (int i = 0; i < events.size(); i++) {
                WrittenRows rows = events.writtenRows(i);
                if (rows != null && events.valueSize(i) != Events.ABSENT) {
                    assertThat(KafkaFixture.text(events.copyOfValue(i)))
                            .startsWith("{\"id\":"
                                    + ((LongColumn) rows.batch().column(0)).get(rows.rowAt(events.offset(i))) + ",");
                }
                if (hasKey) {
                    assertThat(events.partition().partition())
                            .isEqualTo(BuiltInPartitioner.partitionForKey(events.copyOfKey(i), partitions));
                }
            }
        }
        assertReplayFinds(read, partitions);
        assertThat(tables.applied.stream().sorted().toList()).isEqualTo(stored());
    }

    @Test
    void anEpochThatWaitsInAFileReachesItsTableWithoutAFetch() throws Exception {
        int rows = (int) (Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 512) / 5_000);

        commit(
                resume(0, 1, true),
                1,
                Collections.nCopies(rows, "x".repeat(10_000)).toArray(String[]::new));

        assertThat(tables.applied.stream().sorted().toList()).hasSize(rows).isEqualTo(stored());
    }

    @Test
    void reportsWhereEachEpochEnds() throws Exception {
        Sink sink = resume(0, 1, true);
        assertThat(sink.trackEnds()).isTrue();
        commit(sink, 1, "a", "b");
        commit(sink, 3, "c");

        long last = KafkaFixture.readCommitted(broker, topic).get(2).offset();
        assertThat(sink.endsAfter(2).positions()).isEqualTo(Map.of(topic + "-0", 2L));
        assertThat(sink.endsAfter(3).positions()).isEqualTo(Map.of(topic + "-0", last + 1));
    }

    @Test
    void aSuccessorResumesAfterTheLastEpochAndFencesItsPredecessor() throws Exception {
        Sink older = resume(0, 1, true);
        commit(older, 7, "a");
        Sink newer = resume(7, 1, true);

        assertThatThrownBy(() -> commit(older, 8, "late")).hasMessageContaining("another process has taken over");
        commit(newer, 8, "b");
        assertThat(stored()).hasSize(2).noneMatch(row -> row.contains("late"));
    }

    @Test
    void aRefusedRowDeletesItsKeyAndReadersSeeNoAbortedRow() throws Exception {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(topic).with("max.message.bytes", "1000"));
        }
        Sink sink = resume(0, 1, true);
        PolledFetcher reader = reader(1);
        commit(sink, 1, "a", "x".repeat(1_100_000), "c");
        commit(sink, 2, "d");

        assertThat(sink.takeRefused()).hasSize(1);
        assertReplayFinds(read(reader, 4), 1);
        assertThat(stored()).filteredOn(row -> row.endsWith(" null")).hasSize(1);
    }

    @Test
    void readersAlsoGetTheRecordsOfAnotherWriter() throws Exception {
        Sink sink = resume(0, 1, false);
        PolledFetcher reader = reader(1);
        commit(sink, 1, "a");
        KafkaFixture.sendValues(broker, topic, "{\"id\":8}");
        commit(sink, 2, "b");

        assertReplayFinds(read(reader, 3), 1);
        assertThat(sink.commitPath().backend()).isEqualTo("Kafka");
    }
}
