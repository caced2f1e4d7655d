package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LocalTopics;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TopicScanner;
import io.millrace.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the reading of the embedded broker's log in the process with Kafka's consumer. */
@Tag("slow")
@Tag("smoke")
class LogFetcherTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 2);
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final Duration SHORT = Duration.ofMillis(20);

    private static EmbeddedBroker broker;
    private static Topics topics;
    private static KafkaClients clients;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(false));
        broker.shareLog();
        topics = Topics.of(broker);
        clients = KafkaClients.of(broker.bootstrapServers(), "test");
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    @Test
    void randomLogsGiveTheSameEventsFromAnyOffset() throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Random random = new Random(seed);
            TopicPartition partition = create(TopicSpec.of("random-" + seed)
                    .with("message.timestamp.type", seed % 2 == 0 ? "CreateTime" : "LogAppendTime"));
            long end = writeRandomly(partition, random);
            long start = random.nextLong(end / 4);
            deleteBefore(partition, start);
            assertSameEvents(partition, start, end, random);
        }
    }

    @Test
    void topicsAreDescribedAsAnAdminClientWould() throws Exception {
        topics.create(TopicSpec.of("described").withPartitions(3));
        TopicPartition partition = create(TopicSpec.of("measured"));
        long end = writeRandomly(partition, new Random(FIRST_SEED));
        deleteBefore(partition, 1);
        LocalTopics local = LocalTopics.of(clients).orElseThrow();
        try (Admin admin = clients.admin()) {
            assertThat(local.names()).isEqualTo(new TopicAdmin(admin, Await.LIMIT).names());
            Uuid id = admin.describeTopics(List.of("described"))
                    .allTopicNames()
                    .get()
                    .get("described")
                    .topicId();
            assertThat(local.describe(List.of("described", "missing")).values())
                    .singleElement()
                    .satisfies(topic -> {
                        assertThat(topic.topicId()).isEqualTo(id);
                        assertThat(topic.partitions()).hasSize(3);
                    });
        }
        assertThat(local.offsets(List.of(partition), LocalLog.Partition::startOffset))
                .contains(Map.of(partition, 1L));
        assertThat(local.offsets(List.of(partition), LocalLog.Partition::endOffset))
                .contains(Map.of(partition, end));
        assertThat(local.offsets(List.of(new TopicPartition("missing", 0)), LocalLog.Partition::endOffset))
                .isEmpty();
    }

    /** The broker's cleaner looks for work every 15 seconds. */
    @Test
    @Tag("extended")
    void compactedLogsGiveTheSameEvents() throws Exception {
        Random random = new Random(FIRST_SEED);
        TopicPartition partition = create(TopicSpec.of("compacted")
                .compacted()
                .with("segment.ms", "1")
                .with("min.cleanable.dirty.ratio", "0")
                .with("delete.retention.ms", "0"));
        long end = writeRandomly(partition, random);
        Await.until("the log is compacted", () -> {
            try (Fetcher all = local("read_uncommitted")) {
                return read(all, partition, 0).size() < end / 2;
            }
        });
        topics.setIfDefault(partition.topic(), "min.compaction.lag.ms", "86400000");
        // The cleaner may still be at work, so the comparison has to agree once.
        Await.until("both read the same", () -> {
            try (Fetcher local = local("read_committed");
                    Fetcher remote = remote("read_committed")) {
                return read(local, partition, 0).equals(read(remote, partition, 0));
            }
        });
        assertSameEvents(partition, 0, end, random);
    }

    private static void assertSameEvents(TopicPartition partition, long start, long end, Random random) {
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
            try (Fetcher local = local(isolation);
                    Fetcher remote = remote(isolation)) {
                assertThat(local.beginningOffsets(Set.of(partition), Await.LIMIT))
                        .containsEntry(partition, start);
                assertThat(local.endOffsets(Set.of(partition), Await.LIMIT))
                        .isEqualTo(remote.endOffsets(Set.of(partition), Await.LIMIT));
                assertThat(read(local, partition, start)).isNotEmpty().isEqualTo(read(remote, partition, start));
                for (int trial = 0; trial < 8; trial++) {
                    long from = random.nextLong(start, end);
                    assertThat(read(local, partition, from))
                            .as("%s from %d, %s", partition, from, isolation)
                            .isEqualTo(read(remote, partition, from));
                }
            }
            KafkaClients own = clients.with("isolation.level", isolation);
            assertThat(own.localLog()).isPresent();
            try (TopicScanner local = TopicScanner.open(own, partition.topic(), Await.LIMIT);
                    TopicScanner remote =
                            new TopicScanner(own.consumer(ConsumerProfile.SCAN), partition.topic(), Await.LIMIT)) {
                assertThat(scan(local)).isNotEmpty().isEqualTo(scan(remote));
            }
        }
    }

    /** All that is known of each record. */
    private static List<List<Object>> scan(TopicScanner scanner) {
        List<TopicPartition> partitions = scanner.partitions();
        List<List<Object>> described = new ArrayList<>();
        scanner.scan(
                scanner.beginningOffsets(partitions),
                scanner.endOffsets(partitions),
                Await.LIMIT,
                record -> described.add(List.of(
                        record.offset(),
                        record.timestamp(),
                        record.timestampType(),
                        record.leaderEpoch(),
                        record.serializedKeySize(),
                        record.serializedValueSize(),
                        Arrays.hashCode(record.key()),
                        Arrays.hashCode(record.value()),
                        List.of(record.headers().toArray()))));
        return described;
    }

    /** Interleaves a producer for each codec; some write in transactions, which they commit or abort. Returns the end offset. */
    private static long writeRandomly(TopicPartition partition, Random random) throws Exception {
        List<Producer<byte[], byte[]>> producers = new ArrayList<>();
        try {
            boolean[] isOpen = new boolean[CODECS.size()];
            int transactional = random.nextInt(2);
            for (int i = 0; i < CODECS.size(); i++) {
                KafkaClients own =
                        clients.with("compression.type", CODECS.get(i)).with("linger.ms", 60_000);
                boolean hasTransactions = i % 2 == transactional;
                own = hasTransactions ? own.transactional(partition + "-" + i, Duration.ofMinutes(10)) : own;
                producers.add(own.producer(ProducerProfile.BULK));
                if (hasTransactions) {
                    producers.get(i).initTransactions();
                }
            }
            for (int step = 0; step < 60 + CODECS.size(); step++) {
                boolean isLastRound = step >= 60;
                int i = isLastRound ? step - 60 : random.nextInt(CODECS.size());
                Producer<byte[], byte[]> producer = producers.get(i);
                if (i % 2 == transactional && !isOpen[i]) {
                    producer.beginTransaction();
                    isOpen[i] = true;
                }
                for (int count = 1 + random.nextInt(30); count > 0; count--) {
                    var unused = producer.send(randomRecord(partition, random));
                }
                producer.flush();
                if (isOpen[i] && (isLastRound || random.nextBoolean())) {
                    isOpen[i] = false;
                    if (random.nextBoolean()) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
            }
        } finally {
            producers.forEach(Producer::close);
        }
        // A transaction's marker is written after its producer has the answer.
        Await.until(
                "no transaction is open", () -> end(partition, "read_committed") == end(partition, "read_uncommitted"));
        return end(partition, "read_committed");
    }

    private static ProducerRecord<byte[], byte[]> randomRecord(TopicPartition partition, Random random) {
        boolean needsKey = partition.topic().equals("compacted");
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                partition.topic(),
                0,
                System.currentTimeMillis() - (needsKey ? 0 : random.nextLong(1_000_000)),
                needsKey ? ("k" + random.nextInt(100)).getBytes(UTF_8) : randomBytes(random, 20),
                randomBytes(random, random.nextInt(60) == 0 ? 100_000 : 300));
        for (int count = random.nextInt(4); count > 0; count--) {
            record.headers().add(List.of("a", "größe", "").get(random.nextInt(3)), randomBytes(random, 200));
        }
        return record;
    }

    private static byte @Nullable [] randomBytes(Random random, int limit) {
        int kind = random.nextInt(8);
        byte[] bytes = new byte[kind == 1 ? 0 : random.nextInt(limit)];
        random.nextBytes(bytes);
        return kind == 0 ? null : bytes;
    }

    @Test
    void aBatchThatExpandsGreatlyIsReadInParts() {
        TopicPartition partition = create(TopicSpec.of("expanding"));
        try (Producer<byte[], byte[]> producer = clients.with("compression.type", "zstd")
                .with("batch.size", 64 << 20)
                .with("buffer.memory", 128 << 20)
                .with("linger.ms", 60_000)
                .producer(ProducerProfile.BULK)) {
            for (int i = 0; i < 40; i++) {
                var unused = producer.send(new ProducerRecord<>(partition.topic(), new byte[500_000]));
            }
        }
        try (Fetcher local = local("read_committed");
                Fetcher remote = remote("read_committed")) {
            seek(local, partition, 0);
            assertThat(local.poll(Await.LIMIT)
                            .getOrDefault(partition, Events.NONE)
                            .size())
                    .isBetween(1, 39);
            assertThat(read(local, partition, 0)).hasSize(40).isEqualTo(read(remote, partition, 0));
        }
    }

    @Test
    void aPollReturnsAsSoonAsATransactionCommits() throws Exception {
        TopicPartition partition = create(TopicSpec.of("commits"));
        try (Fetcher local = local("read_committed");
                Producer<byte[], byte[]> producer =
                        clients.transactional("commits", Duration.ofMinutes(10)).producer(ProducerProfile.BULK)) {
            seek(local, partition, 0);
            producer.initTransactions();
            for (int round = 0; round < 30; round++) {
                producer.beginTransaction();
                var unused = producer.send(new ProducerRecord<>(partition.topic(), new byte[1]));
                producer.flush();
                assertThat(local.poll(Duration.ZERO)).isEmpty();
                FutureTask<Map<TopicPartition, Events>> poll = new FutureTask<>(() -> local.poll(Duration.ofDays(1)));
                Threads.startDaemon("poll", poll);
                producer.commitTransaction();

                assertThat(poll.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).containsKey(partition);
                assertThat(local.position(partition, SHORT)).isEqualTo(2 * round + 2);
            }
        }
    }

    @Test
    void aPositionOutsideTheLogFailsAsInAConsumer() throws Exception {
        TopicPartition partition = create(TopicSpec.of("truncated"));
        KafkaFixture.sendValues(broker, partition.topic(), "a", "b", "c");
        deleteBefore(partition, 2);
        try (Fetcher local = local("read_committed");
                Fetcher remote = remote("read_committed")) {
            for (Fetcher fetcher : List.of(local, remote)) {
                for (long offset : List.of(1L, 4L)) {
                    seek(fetcher, partition, offset);
                    assertThatThrownBy(() -> fetcher.poll(Await.LIMIT))
                            .isInstanceOfSatisfying(
                                    OffsetOutOfRangeException.class,
                                    failure -> assertThat(failure.offsetOutOfRangePartitions())
                                            .isEqualTo(Map.of(partition, offset)));
                }
            }
        }
    }

    @Test
    void theEventsOfARecreatedTopicComeWithNewMetadata() {
        TopicPartition partition = create(TopicSpec.of("recreated"));
        KafkaFixture.sendValues(broker, partition.topic(), "old");
        try (Fetcher local = local("read_committed")) {
            assertThat(read(local, partition, 0)).hasSize(1);
            local.forgetNewMetadata();
            assertThat(local.poll(SHORT)).isEmpty();
            assertThat(local.hasNewMetadata()).isFalse();

            topics.delete(partition.topic());
            create(TopicSpec.of(partition.topic()));
            KafkaFixture.sendValues(broker, partition.topic(), "new", "newer");

            assertThat(local.poll(Await.LIMIT)).containsKey(partition);
            assertThat(local.hasNewMetadata()).isTrue();
        }
    }

    @Test
    void interruptsOfReadersDoNotCloseTheFilesOfTheBroker() throws Exception {
        TopicPartition partition = create(TopicSpec.of("interrupted"));
        KafkaFixture.sendValues(broker, partition.topic(), "x".repeat(500_000));
        for (int round = 0; round < 20; round++) {
            try (Fetcher local = local("read_committed")) {
                FutureTask<Void> reading = new FutureTask<>(() -> {
                    while (true) {
                        seek(local, partition, 0);
                        local.poll(SHORT);
                    }
                });
                Thread reader = Threads.startDaemon("reader", reading);
                TimeUnit.MILLISECONDS.sleep(2);
                reader.interrupt();
                assertThatThrownBy(reading::get).hasCauseInstanceOf(InterruptException.class);
            }
        }
        KafkaFixture.sendValues(broker, partition.topic(), "after");
        assertThat(KafkaFixture.readTopic(broker, partition.topic())).hasSize(2);
    }

    @Test
    void aWakeUpEndsOnePollAndAPausedPartitionGivesNothing() {
        TopicPartition partition = create(TopicSpec.of("paused"));
        KafkaFixture.sendValues(broker, partition.topic(), "a");
        try (Fetcher local = local("read_committed")) {
            seek(local, partition, 0);
            local.pauseOnly(Set.of(partition));
            local.wakeup();
            assertThatThrownBy(() -> local.poll(Duration.ofDays(1))).isInstanceOf(WakeupException.class);
            assertThat(local.poll(SHORT)).isEmpty();
            assertThat(local.currentLag(partition)).hasValue(1);

            local.pauseOnly(Set.of());
            assertThat(local.poll(Await.LIMIT)).containsKey(partition);
        }
    }

    @Test
    void aTableWithALoginOrAnotherSettingOfTheConsumerUsesOne() throws Exception {
        Map<Map<String, String>, Boolean> isRemote = Map.of(
                Map.of("group.id", "g", "linger.ms", "1"), false,
                Map.of("security.protocol", "PLAINTEXT"), true,
                Map.of("max.poll.records", "1"), true);
        for (Map.Entry<Map<String, String>, Boolean> expected : isRemote.entrySet()) {
            Map<String, String> given = new HashMap<>(expected.getKey());
            given.put("bootstrap.servers", "localhost:" + broker.port());
            ClientProperties properties = ClientProperties.of(given, "test");
            try (Fetcher fetcher =
                    Fetcher.open(properties, ConsumerProfile.SOURCE, BrokerRetries.atStart(properties, "t"))) {
                assertThat(fetcher.isRemote()).as("%s", given).isEqualTo(expected.getValue());
            }
        }
    }

    private static TopicPartition create(TopicSpec spec) {
        topics.create(spec.withPartitions(1));
        return new TopicPartition(spec.name(), 0);
    }

    private static void deleteBefore(TopicPartition partition, long offset) throws Exception {
        try (Admin admin = clients.admin()) {
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private static Fetcher local(String isolation) {
        return new LogFetcher(
                broker.bootstrapServers(),
                ClientProperties.of(Map.of("isolation.level", isolation), "test")
                        .isolation());
    }

    private static Fetcher remote(String isolation) {
        return new ConsumerFetcher(clients.with("isolation.level", isolation), ConsumerProfile.SCAN);
    }

    private static long end(TopicPartition partition, String isolation) {
        try (Fetcher local = local(isolation)) {
            return local.endOffsets(Set.of(partition), Await.LIMIT).getOrDefault(partition, -1L);
        }
    }

    private static void seek(Fetcher fetcher, TopicPartition partition, long offset) {
        fetcher.assign(Set.of(partition));
        fetcher.seek(partition, offset);
    }

    /** All that is known of each event, up to the end of the partition. */
    private static List<List<Object>> read(Fetcher fetcher, TopicPartition partition, long from) {
        long end = end(partition, "read_committed");
        seek(fetcher, partition, from);
        Events all = Events.NONE;
        while (fetcher.position(partition, Await.LIMIT) < end) {
            all = all.followedBy(fetcher.poll(SHORT).getOrDefault(partition, Events.NONE));
        }
        assertThat(fetcher.position(partition, Await.LIMIT)).isEqualTo(end);
        List<List<Object>> described = new ArrayList<>();
        for (int event = 0; event < all.size(); event++) {
            described.add(List.of(
                    all.partition(),
                    all.offset(event),
                    all.timestamp(event),
                    all.timestampType(event),
                    all.leaderEpoch(event),
                    Arrays.hashCode(all.copyOfKey(event)),
                    Arrays.hashCode(all.copyOfValue(event)),
                    List.of(all.headers(event).toArray()),
                    Fingerprints.of(all, event)));
        }
        return described;
    }
}
