package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Served tables on an external cluster: pipelines share transactions, and the tables of the process get the columns. */
@Tag("slow")
class SharedTransactionsTest {
    private static final RowType TYPE = (RowType) LogicalTypeParser.parse(
            "ROW<id BIGINT NOT NULL, name STRING>", SharedTransactionsTest.class.getClassLoader());
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private static EmbeddedBroker broker;
    private static Topics topics;

    private final List<Pipeline> started = new ArrayList<>();

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(false));
        topics = Topics.of(broker);
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    /** Called before a pipeline starts. */
    void prepare(EmbeddedBroker on) {}

    /** How many of Kafka's own producers the shared transactions take. */
    int sharedRecordProducers() {
        return 1;
    }

    @AfterEach
    void stopPipelines() {
        started.forEach(pipeline -> pipeline.sink.close());
    }

    /** One start of a pipeline with one table of the same name. */
    private final class Pipeline {
        final String name;
        final String topic;
        final Sink sink;
        final long resumed;

        Pipeline(String... options) throws Exception {
            this(broker, "table" + NUMBER.incrementAndGet(), options);
        }

        Pipeline(EmbeddedBroker on, String name, String... options) throws Exception {
            prepare(on);
            this.name = name;
            this.topic = ServedFormat.topic(name);
            Map<String, String> required =
                    Map.of("connector", "served", "properties.bootstrap.servers", on.bootstrapServers());
            TableDefinition table = KafkaFixture.with(
                    new TableDefinition(name, name, TYPE, List.of("id"), List.of(), required), options);
            sink = new ServedConnector()
                    .createSink(new SinkRequest(table, TYPE, List.of(), Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE)));
            started.add(this);
            sink.open();
            resumed = sink.resume(new Lineage(name, "lineage")).orElseThrow();
        }

        CompletableFuture<Void> commit(long epoch, String... names) throws Exception {
            BatchBuilder rows = new BatchBuilder(TYPE);
            for (int id = 0; id < names.length; id++) {
                rows.append(GenericRowData.of((long) id, StringData.fromString(names[id])));
            }
            try (SinkWriter writer = sink.createWriter()) {
                writer.write(rows.build());
                CompletableFuture<Void> committed = sink.commit(epoch, List.of(writer.stage()));
                sink.advanceTime(Long.MIN_VALUE, 0);
                return committed;
            }
        }

        EpochMarkers markers() {
            ClientProperties properties =
                    ClientProperties.of(Map.of("bootstrap.servers", broker.bootstrapServers()), "test");
            return new EpochMarkers(properties, BrokerRetries.atStart(properties, name), ownId());
        }

        String ownId() {
            return "millrace-" + name + "-" + name;
        }

        List<String> names() {
            return namesIn(broker, topic);
        }
    }

    private static List<String> namesIn(EmbeddedBroker on, String topic) {
        return KafkaFixture.readCommitted(on, topic).stream()
                .map(event -> String.valueOf(event.value()).replaceAll(".*\"name\":\"|\"}", ""))
                .toList();
    }

    private static long producers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kafka-producer-network-thread"))
                .count();
    }

    private void awaitOneProducer() throws Exception {
        Await.until("the pipelines close their own producers", () -> producers() == sharedRecordProducers());
    }

    /** What another process does, also one of the last release, up to its announcement. */
    private static void fenceFromOutside(Pipeline pipeline) throws Exception {
        EpochMarkers markers = pipeline.markers();
        markers.fence(pipeline.ownId());
        markers.fence(markers.last().writer());
    }

    private static void send(ProducerRecord<byte[], byte[]> event) throws Exception {
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(broker.bootstrapServers(), "other").producer(ProducerProfile.INTERACTIVE)) {
            producer.send(event).get();
        }
    }

    private static void assertTakenOver(CompletableFuture<Void> commit) {
        assertThatThrownBy(commit::get)
                .cause()
                .hasMessageContaining("another process has taken over writing to this table");
    }

    private static String[] many(String name) {
        return Collections.nCopies(20_000, name).toArray(String[]::new);
    }

    @Test
    void pipelinesShareOneProducerAndItsTransactions() throws Exception {
        List<Pipeline> pipelines = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            pipelines.add(new Pipeline());
        }
        awaitOneProducer();
        long before = topics.describe(EpochMarkers.TOPIC).endOffsets().get(0);

        for (int epoch = 1; epoch <= 10; epoch++) {
            List<CompletableFuture<Void>> commits = new ArrayList<>();
            for (Pipeline pipeline : pipelines) {
                commits.add(pipeline.commit(epoch, "e" + epoch));
            }
            CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
                    .get();
        }

        assertThat(producers()).isEqualTo(sharedRecordProducers());
        long transactions = topics.describe(EpochMarkers.TOPIC).endOffsets().get(0) - before - 120;
        assertThat(transactions).isLessThan(100);
        for (Pipeline pipeline : pipelines) {
            assertThat(pipeline.names())
                    .isEqualTo(IntStream.rangeClosed(1, 10)
                            .mapToObj(epoch -> "e" + epoch)
                            .toList());
            assertThat(pipeline.markers().last().epoch()).isEqualTo(10);
        }
    }

    @Test
    void aSuccessorInThisProcessStopsOnlyItsOwnTable() throws Exception {
        Pipeline older = new Pipeline();
        Pipeline neighbor = new Pipeline();
        older.commit(1, "a").get();
        String shared = neighbor.markers().last().writer();

        Pipeline newer = new Pipeline(broker, older.name);
        assertTakenOver(older.commit(2, "of the older"));
        newer.commit(2, "b").get();
        neighbor.commit(1, "n").get();

        assertThat(newer.resumed).isEqualTo(1);
        assertThat(newer.names()).containsExactly("a", "b");
        assertThat(neighbor.markers().last().writer()).isEqualTo(shared).startsWith("millrace-shared-");
    }

    /** A large epoch does not go to the shared producer, and has to notice the successor too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorInAnotherProcessStopsItsTableAndTheOthersContinue(boolean isLarge) throws Exception {
        Pipeline older = new Pipeline();
        Pipeline neighbor = new Pipeline();
        older.commit(1, "a").get();
        neighbor.commit(1, "a").get();
        awaitOneProducer();

        fenceFromOutside(older);
        CompletableFuture<Void> late = older.commit(2, isLarge ? many("late") : new String[] {"late"});
        CompletableFuture<Void> innocent = isLarge ? null : neighbor.commit(2, "b");
        Await.until("the pipeline notices the fence", () -> late.isDone() || isWaitingForSuccessor(older));
        send(older.markers().event("lineage", 1, "successor"));

        assertTakenOver(late);
        (innocent == null ? neighbor.commit(2, "b") : innocent).get();
        neighbor.commit(3, "c").get();
        assertThat(older.names()).containsExactly("a");
        assertThat(neighbor.names()).containsExactly("a", "b", "c");
    }

    private static boolean isWaitingForSuccessor(Pipeline pipeline) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().contains(pipeline.name + "-transactions"))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getMethodName().equals("awaitSuccessor"));
    }

    /** A new version announces nothing before its first epoch, so the older process takes the fence for an accident. */
    @Test
    void aPredecessorThatHasContinuedIsFencedAgain() throws Exception {
        Pipeline older = new Pipeline();
        ClientProperties properties =
                ClientProperties.of(Map.of("bootstrap.servers", broker.bootstrapServers()), "test");
        TransactionalTable table = new TransactionalTable(
                older.name, older.ownId(), older.markers(), new Refusals(properties, older.name));
        try (Transactions newer =
                new Transactions(properties, older.ownId(), "next", BrokerRetries.atStart(properties, older.name))) {
            Pipeline neighbor = new Pipeline();
            fenceFromOutside(older);
            neighbor.commit(1, "notices the fence").get();
            long unused = newer.takeOver(table, null);
            older.commit(1, "a").get();
            assertThat(older.markers().last().alone()).isEqualTo(older.ownId());

            newer.commit(List.of(new TransactionPart(table, 1, List.of(new StagedEvents()))));

            assertTakenOver(older.commit(2, "b"));
        }
    }

    @Test
    void largeAndSmallEpochsKeepTheirOrder() throws Exception {
        Pipeline pipeline = new Pipeline();
        pipeline.commit(1, "a").get();
        awaitOneProducer();

        pipeline.commit(2, many("b")).get();
        pipeline.commit(3, "c").get();
        pipeline.sink.close();

        assertThat(pipeline.names()).hasSize(20_002).startsWith("a", "b").endsWith("b", "c");
        assertThat(new Pipeline(broker, pipeline.name).resumed).isEqualTo(3);
    }

    @Test
    void aRefusedRowCostsNoOtherRow() throws Exception {
        topics.create(TopicSpec.of(ServedFormat.topic("narrow")).with("max.message.bytes", "1000"));
        Pipeline narrow = new Pipeline(broker, "narrow");
        Pipeline neighbor = new Pipeline();

        CompletableFuture.allOf(
                        neighbor.commit(1, "a"), narrow.commit(1, "fits", "x".repeat(2_000)), neighbor.commit(2, "b"))
                .get();

        assertThat(narrow.names()).containsExactly("fits", "null");
        assertThat(narrow.sink.takeRefused()).hasSize(1);
        assertThat(neighbor.names()).containsExactly("a", "b");
    }

    @Test
    @Tag("extended")
    void aTopicThatTakesNoRowsStopsNoOtherPipeline() throws Exception {
        Pipeline stuck = new Pipeline();
        Pipeline neighbor = new Pipeline();
        stuck.commit(1, "a").get();
        topics.delete(stuck.topic);

        CompletableFuture<Void> waiting = stuck.commit(2, "b");
        neighbor.commit(1, "a").get();
        neighbor.commit(2, "b").get();

        assertThat(waiting).isNotDone();
        assertThat(neighbor.names()).containsExactly("a", "b");
    }

    @Test
    @Tag("extended")
    void aBrokerThatComesBackHasEveryRowOnce(@TempDir Path folder) throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        EmbeddedBroker first = EmbeddedBroker.start(options);
        try {
            List<Pipeline> pipelines = List.of(new Pipeline(first, "one"), new Pipeline(first, "two"));
            List<CompletableFuture<Void>> commits = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            Thread closing = new Thread(first::close);
            for (int epoch = 1; epoch <= 60; epoch++) {
                for (Pipeline pipeline : pipelines) {
                    commits.add(pipeline.commit(epoch, "e" + epoch));
                }
                expected.add("e" + epoch);
                if (epoch == 20) {
                    closing.start();
                }
                Thread.sleep(5);
            }
            closing.join();
            commits.add(pipelines.get(0).commit(61, "during"));
            Await.until(
                    "a pipeline reports the outage", () -> pipelines.get(0).sink.waitingFor() != null);
            try (EmbeddedBroker second = EmbeddedBroker.start(options.withExactPort(first.port()))) {
                CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
                        .get();
                assertThat(namesIn(second, pipelines.get(1).topic)).isEqualTo(expected);
                expected.add("during");
                assertThat(namesIn(second, pipelines.get(0).topic)).isEqualTo(expected);
                stopPipelines();
            }
        } finally {
            first.close();
        }
    }

    /** Allows the ids of pipelines, as a cluster that was set up for an earlier release may, and the shared one only with another prefix. */
    public static final class OwnIdsOnly extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            return actions.stream()
                    .map(action -> action.resourcePattern().name().startsWith("millrace-shared-")
                            ? AuthorizationResult.DENIED
                            : AuthorizationResult.ALLOWED)
                    .toList();
        }

        @Override
        public AuthorizationResult authorizeByResourceType(
                AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
            return AuthorizationResult.ALLOWED;
        }
    }

    @Test
    @Tag("extended")
    void pipelinesContinueIfTheSharedIdIsDeniedOrForgotten() throws Exception {
        Map<String, String> settings = Map.of(
                "authorizer.class.name", OwnIdsOnly.class.getName(),
                "transactional.id.expiration.ms", "2000",
                "transaction.remove.expired.transaction.cleanup.interval.ms", "100");
        try (EmbeddedBroker strict =
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withBrokerSettings(settings));
                Admin admin = KafkaClients.of(strict.bootstrapServers(), "test").admin()) {
            List<Pipeline> pipelines = List.of(
                    new Pipeline(strict, "denied"),
                    new Pipeline(strict, "idle", "sink.transactional-id-prefix", "other"));
            for (int epoch = 1; epoch <= 2; epoch++) {
                Await.until(
                        "no id is remembered",
                        () -> admin.listTransactions().all().get().isEmpty());
                for (Pipeline pipeline : pipelines) {
                    pipeline.commit(epoch, "e" + epoch).get();
                }
            }
            stopPipelines();

            pipelines.forEach(
                    pipeline -> assertThat(namesIn(strict, pipeline.topic)).containsExactly("e1", "e2"));
        }
    }

    /** Takes commits as a table does: only if it has all that precedes them. */
    private static final class Tables implements CommitSubscriber {
        final List<String> applied = new CopyOnWriteArrayList<>();
        final List<String> read = new CopyOnWriteArrayList<>();
        private final Map<Integer, Long> ends = new HashMap<>();

        @Override
        public boolean apply(Epoch epoch) {
            long[] starts = epoch.topics().get(0).starts();
            if (IntStream.range(0, starts.length).anyMatch(at -> starts[at] != ends.getOrDefault(at, 0L))) {
                return false;
            }
            for (Rows rows : epoch.rows()) {
                for (int row = 0; row < rows.batch().size(); row++) {
                    int partition = rows.partitions() == null ? 0 : rows.partitions()[row];
                    ends.put(partition, rows.offsets()[row] + 1);
                    applied.add(partition + " " + rows.offsets()[row] + " "
                            + epoch.header().timeMillis() + " "
                            + KafkaFixture.text(rows.encoder().value(rows.batch(), row)));
                }
            }
            return true;
        }

        @Override
        public CompletableFuture<Void> readUpTo(List<Topic> next) {
            long[] starts = next.get(0).starts();
            IntStream.range(0, starts.length).forEach(partition -> ends.put(partition, starts[partition]));
            read.add(Arrays.toString(starts));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> catchUp(Epoch epoch) {
            throw new AssertionError("only for the commit log");
        }

        @Override
        public void released(String topic) {
            throw new AssertionError("only for the commit log");
        }

        @Override
        public void reload(String topic) {
            throw new AssertionError("only for the commit log");
        }
    }

    @Test
    void tablesGetTheRowsAsTheTopicHasThem() throws Exception {
        Tables tables = new Tables();
        Runnable unsubscribe = CommitSubscribers.subscribe(broker.bootstrapServers(), tables);
        try {
            Pipeline pipeline = new Pipeline("partitions", "3");
            pipeline.commit(1, "a", "b", "c", "d", "e").get();
            CompletableFuture.allOf(
                            pipeline.commit(2, "f"), pipeline.commit(3, "g", "h"), pipeline.commit(4, "i", "j", "k"))
                    .get();

            assertThat(tables.read).isEmpty();
            assertThat(tables.applied)
                    .hasSize(11)
                    .containsExactlyInAnyOrderElementsOf(KafkaFixture.readCommitted(broker, pipeline.topic).stream()
                            .map(event -> event.partition() + " " + event.offset() + " " + event.timestamp() + " "
                                    + event.value())
                            .toList());
        } finally {
            unsubscribe.run();
        }
    }

    @Test
    void aTableReadsItsTopicOnceIfAnotherProgramHasWrittenToIt() throws Exception {
        Tables tables = new Tables();
        Runnable unsubscribe = CommitSubscribers.subscribe(broker.bootstrapServers(), tables);
        try {
            Pipeline pipeline = new Pipeline();
            pipeline.commit(1, "a").get();
            send(new ProducerRecord<>(pipeline.topic, new byte[] {'1'}, new byte[] {'1'}));
            pipeline.commit(2, "b").get();
            pipeline.commit(3, "c").get();

            assertThat(tables.read).containsExactly("[4]");
            assertThat(tables.applied).extracting(row -> row.substring(0, 3)).containsExactly("0 0", "0 5");
        } finally {
            unsubscribe.run();
        }
    }
}
