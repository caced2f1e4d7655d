package io.millrace.kafka;

import static io.millrace.kafka.BrokerFixture.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@ParameterizedClass(name = "in the process: {0}")
@ValueSource(booleans = {false, true})
class CompactedTopicTest {
    private static BrokerFixture broker;

    @Parameter
    boolean isLocal;

    /** Records what a listener is told. */
    private static final class Calls implements CompactedTopic.Listener {
        private final List<String> calls = new ArrayList<>();

        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            calls.add(text(record.key()) + "=" + text(record.value()));
        }

        @Override
        public void reset() {
            calls.add("reset");
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        broker = new BrokerFixture(folder);
        broker.shareLog();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private KafkaClients clients(Map<String, String> given) {
        Map<String, String> properties = new HashMap<>(given);
        properties.put("bootstrap.servers", broker.clients().bootstrapServers());
        if (!isLocal) {
            properties.put("security.protocol", "PLAINTEXT");
        }
        KafkaClients clients = KafkaClients.of(properties, "test");
        assertThat(clients.localLog().isPresent()).isEqualTo(isLocal);
        return clients;
    }

    @Test
    void createsATopicOnlyOnce() throws Exception {
        String topic = "once-" + isLocal;
        assertThat(broker.topics().createIfMissing(CompactedTopic.newMarkerTopic(topic)))
                .isTrue();
        assertThat(broker.topics().createIfMissing(CompactedTopic.newMarkerTopic(topic)))
                .isFalse();
        assertThat(broker.topics().names()).contains(topic);
        assertThat(readAll(clients(Map.of()), topic)).isEmpty();
        assertThat(latest(clients(Map.of()), topic, "a")).isEmpty();
    }

    @Test
    void theLocalLogKnowsHowLongTombstonesAreKept() throws Exception {
        LocalLog log = LocalLog.at(broker.clients().bootstrapServers()).orElseThrow();
        broker.topics().createIfMissing(CompactedTopic.newMarkerTopic("markers"));
        broker.topics().createIfMissing(new NewTopic("events", 1, (short) 1));
        broker.write("markers", "a=1");
        broker.write("events", "a=1");

        assertThat(TopicAdmin.tombstoneRetention(
                        log.compactionSettings("markers").orElseThrow(), Duration.ZERO))
                .hasMinutes(1);
        assertThat(TopicAdmin.tombstoneRetention(
                        log.compactionSettings("events").orElseThrow(), Duration.ZERO))
                .isNull();
        assertThat(log.compactionSettings("missing")).isEmpty();
    }

    @Test
    void theLastRecordOfAKeyWinsAndATombstoneRemovesIt() throws Exception {
        String topic = broker.newTopic();
        broker.write(topic, "a=1", "b=1", "a=2", "b");

        assertThat(readAll(clients(Map.of()), topic)).isEqualTo(Map.of(key("a"), "2"));
        assertThat(latest(clients(Map.of()), topic, "a")).contains("2");
        assertThat(latest(clients(Map.of()), topic, "b")).isEmpty();
    }

    @Test
    void abortedRecordsAreInvisibleEvenIfTheUserReadsUncommitted() throws Exception {
        String topic = broker.newTopic();
        broker.write(topic, "a=1");
        try (Producer<byte[], byte[]> aborted = broker.begin(topic, "a=2", "b=2")) {
            aborted.abortTransaction();
        }
        KafkaClients uncommitted = clients(Map.of("isolation.level", "read_uncommitted"));

        assertThat(latest(uncommitted, topic, "a")).contains("1");
        assertThat(readAll(uncommitted, topic)).isEqualTo(Map.of(key("a"), "1"));
    }

    @ParameterizedTest(name = "shared: {0}")
    @ValueSource(booleans = {false, true})
    void onlyLatestWaitsForAnOpenTransactionThatHidesACommittedValue(boolean isShared) throws Exception {
        String topic = broker.newTopic();
        SharedTopic shared = new SharedTopic(topic);
        broker.write(topic, "mine=1");
        try (Producer<byte[], byte[]> other = broker.begin(topic, "theirs=1")) {
            try (Producer<byte[], byte[]> mine = broker.begin(topic, "mine=2")) {
                mine.commitTransaction();
            }
            assertThat(readAll(clients(Map.of()), topic)).isEqualTo(Map.of(key("mine"), "1"));

            FutureTask<Optional<String>> latest = new FutureTask<>(
                    () -> isShared ? latest(shared, "mine") : latest(clients(Map.of()), topic, "mine"));
            Thread reader = new Thread(latest);
            reader.start();
            while (!latest.isDone() && !isPolling(reader)) {
                Thread.sleep(1);
            }
            assertThat(shared.read(clients(Map.of()), List.of(key("mine"))).get(key("mine")))
                    .asString(UTF_8)
                    .isEqualTo("1");
            assertThat(latest).isNotDone();
            other.abortTransaction();
            assertThat(latest.get()).contains("2");
        }
    }

    @Test
    void aSharedTopicFollowsWritesTombstonesAndItsRecreation() throws Exception {
        String topic = broker.newTopic();
        SharedTopic shared = new SharedTopic(topic);
        assertThat(latest(shared, "a")).isEmpty();
        broker.write(topic, "a=1", "b=1", "c=1");
        assertThat(latest(shared, "a")).contains("1");

        broker.write(topic, "a=2", "b");
        try (Producer<byte[], byte[]> aborted = broker.begin(topic, "a=3")) {
            aborted.abortTransaction();
        }
        assertThat(latest(shared, "a")).contains("2");
        assertThat(shared.read(clients(Map.of()), List.of(key("a"), key("b")))).containsOnlyKeys(key("a"));

        broker.recreate(topic);
        broker.write(topic, IntStream.range(0, 20).mapToObj(i -> "b=" + i).toArray(String[]::new));
        assertThat(latest(shared, "a")).isEmpty();
        assertThat(latest(shared, "b")).contains("19");
    }

    @Test
    void aSharedTopicInTheProcessIsReadOnceUnlessLookUpsPause() throws Exception {
        String topic = broker.newTopic();
        broker.write(topic, "a=1");
        AtomicLong millis = new AtomicLong();
        SharedTopic shared = new SharedTopic(topic, millis::get);
        KafkaClients clients = clients(Map.of());
        byte[] first = shared.latest(clients, key("a").array()).orElseThrow();

        millis.addAndGet(SharedTopic.MAX_PAUSE_MILLIS);
        assertThat(shared.latest(clients, key("a").array()).orElseThrow() == first)
                .isEqualTo(isLocal);
        millis.addAndGet(SharedTopic.MAX_PAUSE_MILLIS + 1);
        assertThat(shared.latest(clients, key("a").array()).orElseThrow())
                .isNotSameAs(first)
                .isEqualTo(first);
    }

    private Optional<String> latest(SharedTopic topic, String key) throws InterruptedException {
        return topic.latest(clients(Map.of()), key.getBytes(UTF_8)).map(BrokerFixture::text);
    }

    /** A reader polls only after it has decided where to end. */
    private static boolean isPolling(Thread reader) {
        return Arrays.stream(reader.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(TopicScanner.class.getName())
                        && frame.getMethodName().equals("poll"));
    }

    @Test
    void latestFindsAValueFarBeforeTheEnd() throws Exception {
        String topic = broker.newTopic();
        broker.write(topic, "rare=1", "rare=2");
        broker.write(
                topic, IntStream.range(0, 20_000).mapToObj(i -> "busy=" + i).toArray(String[]::new));

        assertThat(latest(clients(Map.of()), topic, "rare")).contains("2");
        assertThat(latest(clients(Map.of()), topic, "busy")).contains("19999");
    }

    @Test
    void continuesWhereItWasAlsoAfterARereadThatStopsThere() throws Exception {
        String topic = broker.newTopic();
        try (CompactedTopic compacted = CompactedTopic.committed(clients(Map.of()), topic)) {
            broker.write(topic, "a=1");
            assertThat(readToEnd(compacted)).containsExactly("a=1");
            Map<TopicPartition, Long> afterFirst = compacted.positions();
            broker.write(topic, "b=1", "a");
            assertThat(readToEnd(compacted)).containsExactly("b=1", "a=(tombstone)");
            broker.write(topic, "c=1");

            assertThat(reread(compacted, afterFirst)).containsExactly("b=1", "a=(tombstone)");
            assertThat(reread(compacted, Map.of())).containsExactly("a=1", "b=1", "a=(tombstone)");
            assertThat(readToEnd(compacted)).containsExactly("c=1");
            assertThat(readToEnd(compacted)).isEmpty();
        }
    }

    @Test
    void startsOverWhenTheTopicIsRecreated() throws Exception {
        String topic = broker.newTopic();
        try (CompactedTopic compacted = CompactedTopic.committed(clients(Map.of()), topic)) {
            broker.write(topic, "a=1", "b=1", "c=1");
            assertThat(readToEnd(compacted)).hasSize(3);
            broker.recreate(topic);
            broker.write(topic, "d=1");

            assertThat(readToEnd(compacted)).containsExactly("reset", "d=1");
        }
    }

    @Test
    void startsOverWhenRetentionHasDeletedUnreadRecords() throws Exception {
        String topic = "expiring-" + isLocal;
        NewTopic definition = new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact,delete"));
        broker.topics().createIfMissing(definition);
        try (CompactedTopic compacted = CompactedTopic.committed(clients(Map.of()), topic)) {
            assertThat(readToEnd(compacted)).isEmpty();
            broker.write(topic, "a=1", "b=1", "c=1");
            broker.admin()
                    .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();

            assertThat(readToEnd(compacted)).containsExactly("reset", "c=1");
        }
    }

    @Test
    void aMissingTopicIsNotAnEmptyOne() {
        assertThatThrownBy(() -> readAll(clients(Map.of()), "missing")).isInstanceOf(RetriableException.class);
    }

    @Test
    void anOutageFailsRetriablyAndLosesNothing() throws Exception {
        String topic = broker.newTopic();
        try (CompactedTopic compacted = CompactedTopic.committed(clients(Map.of()), topic)) {
            broker.write(topic, "a=1");
            assertThat(readToEnd(compacted)).containsExactly("a=1");
            broker.stop();
            try {
                assertThatThrownBy(() -> compacted.readToEnd(new Calls())).isInstanceOf(RetriableException.class);
            } finally {
                broker.restart();
            }
            broker.write(topic, "b=1");

            assertThat(readToEnd(compacted)).containsExactly("b=1");
        }
    }

    /** Retries as callers do, because a consumer learns of a restart or a new topic only after a while. */
    private static List<String> readToEnd(CompactedTopic compacted) {
        Calls listener = new Calls();
        for (int attempt = 1; ; attempt++) {
            try {
                compacted.readToEnd(listener);
                return listener.calls;
            } catch (RetriableException e) {
                if (attempt == 10) {
                    throw e;
                }
            }
        }
    }

    private static List<String> reread(CompactedTopic compacted, Map<TopicPartition, Long> from) {
        Calls listener = new Calls();
        compacted.reread(from, listener::accept);
        return listener.calls;
    }

    private static Map<ByteBuffer, String> readAll(KafkaClients clients, String topic) {
        return CompactedTopic.readAll(clients, topic, record -> text(record.value()));
    }

    private static Optional<String> latest(KafkaClients clients, String topic, String key) {
        return CompactedTopic.latest(clients, topic, key.getBytes(UTF_8)).map(BrokerFixture::text);
    }

    private static ByteBuffer key(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
