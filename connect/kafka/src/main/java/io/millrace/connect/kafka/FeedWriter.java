package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedStream.KeyAction;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.ProduceClient;
import io.millrace.kafka.TopicScanner;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the events of a feed or stream in transactions or as {@link LocalCommits}, together with its records in the compacted topic {@value InternalTopics#FEEDS}.
 * Used by the feed's thread.
 */
final class FeedWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedWriter.class);

    /** The same for all writers of a feed, so that their write numbers form one ascending sequence. */
    private static final String LINEAGE = "feed";

    /** Kafka refuses records that are an hour ahead of its clock. */
    private static final long MAX_AHEAD_MILLIS = 55 * 60_000;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final String table;
    private final boolean isKeyed;
    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final Transactions transactions;
    private final TransactionalTable written;
    private final DeadLetterTopic deadLetters;

    /** Null unless it writes a stream to the embedded broker, without settings of a producer. */
    private final @Nullable LocalCommits local;

    // Run state.
    private volatile boolean hasWrittenEvents;
    private long writes;

    // Consecutive events often have the same headers.
    private Map<String, String> lastTexts = Map.of();
    private List<Header> lastHeaders = List.of();

    /**
     * @param name of the feed's topic, or of the stream
     * @param table for messages
     * @param isStream then it compresses unless the properties say otherwise, and a write may need a {@link #sync}
     */
    FeedWriter(String name, String table, boolean isKeyed, ClientProperties given, boolean isStream) {
        this.name = name;
        this.table = table;
        this.isKeyed = isKeyed;
        this.properties = isStream ? given.withDefaultCompression("lz4") : given;
        this.retries = BrokerRetries.whileWriting(properties, table);
        String writer = "millrace-feed-" + name;
        this.transactions = new Transactions(properties, writer, LINEAGE, retries);
        boolean sendsBatches = isStream && given.given().keySet().stream().allMatch(ProduceClient::follows);
        this.written = new TransactionalTable(
                table,
                writer,
                new EpochMarkers(properties, retries, writer),
                new Refusals(properties, table),
                false,
                null,
                null,
                sendsBatches);
        this.deadLetters = new DeadLetterTopic(properties.bootstrapServers(), "feed of " + table);
        this.local = given.clients()
                .localLog()
                .flatMap(LocalLog::overlay)
                .filter(log -> sendsBatches)
                .map(log -> new LocalCommits(log, writer, () -> commit(new ArrayList<>())))
                .orElse(null);
    }

    /** Ends what another process has begun to write under this name, and stops that process from writing more. */
    void takeOver() throws InterruptedException {
        try (TopicDirectory topics = topics()) {
            topics.create(CompactedTopic.newMarkerTopic(InternalTopics.FEEDS));
            topics.create(EpochMarkers.topic());
        }
        writes = transactions.takeOver(written, new StagedEvents());
    }

    TopicDirectory topics() throws InterruptedException {
        return new TopicDirectory(properties, retries);
    }

    ClientProperties properties() {
        return properties;
    }

    BrokerRetries retries() {
        return retries;
    }

    /** Topics of earlier releases have Kafka's limit of 1 MB. */
    static void allowLargeEvents(TopicDirectory topics, String topic) throws InterruptedException {
        setIfDefault(topics, topic, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Limits.MAX_EVENT_BYTES);
    }

    static void setIfDefault(TopicDirectory topics, String topic, String setting, long value)
            throws InterruptedException {
        try {
            topics.setIfDefault(topic, setting, Long.toString(value));
        } catch (KafkaException e) {
            LOG.warn("'{}' of topic {} could not be raised: {}", setting, topic, e.getMessage());
        }
    }

    /** The newest record with a key in {@value InternalTopics#FEEDS}. */
    @Nullable
    String read(String key) throws InterruptedException {
        return retries.retry(() -> read(properties, key)).orElse(null);
    }

    static Optional<String> read(ClientProperties properties, String key) {
        return CompactedTopic.latest(properties.clients(), InternalTopics.FEEDS, bytes(key))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    /** From any thread. */
    boolean hasWrittenEvents() {
        return hasWrittenEvents;
    }

    /**
     * @param events by topic
     * @param stored records for {@value InternalTopics#FEEDS}; null deletes a key
     * @return the offset behind the last event in each partition that got one
     */
    Map<TopicPartition, Long> write(Map<String, List<FeedEvent>> events, Map<String, ? extends @Nullable String> stored)
            throws InterruptedException {
        boolean hasEvents = events.values().stream().anyMatch(ofTopic -> !ofTopic.isEmpty());
        List<ProducerRecord<byte[], byte[]>> positions = new ArrayList<>();
        stored.forEach((key, value) -> positions.add(
                new ProducerRecord<>(InternalTopics.FEEDS, 0, bytes(key), value == null ? null : bytes(value))));
        if (!hasEvents && positions.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> ends = local == null ? null : local.tryCommit(events, positions);
        ends = ends == null ? writeTransaction(events, positions) : ends;
        if (hasEvents) {
            hasWrittenEvents = true;
        }
        return ends;
    }

    /** Returns when no power failure takes what was written. */
    void sync() {
        Optional.ofNullable(local).ifPresent(LocalCommits::sync);
    }

    /** The broker or its disk, while a write waits for them. From any thread. */
    @Nullable
    String waitingFor() {
        String broker = retries.waitingFor();
        return broker != null || local == null ? broker : local.waitingFor();
    }

    private Map<TopicPartition, Long> writeTransaction(
            Map<String, List<FeedEvent>> events, List<ProducerRecord<byte[], byte[]>> positions)
            throws InterruptedException {
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        long nowMillis = System.currentTimeMillis();
        events.forEach((topic, ofTopic) -> ofTopic.forEach(event -> records.add(record(topic, event, nowMillis))));
        records.addAll(positions);
        Map<TopicPartition, Long> ends = new HashMap<>(commit(records));
        List<DeadLetter> refused = written.refusals().take();
        if (!refused.isEmpty()) {
            ends.putAll(write(isKeyed ? outdated(events, refused) : Map.of(), Map.of()));
            deadLetters.accept(refused);
            LOG.warn(
                    "{} events for topic {} are dead letters: {}",
                    refused.size(),
                    refused.get(0).origin(),
                    refused.get(0).reason());
        }
        return ends;
    }

    private ProducerRecord<byte[], byte[]> record(String topic, FeedEvent event, long nowMillis) {
        if (!event.headers().equals(lastTexts)) {
            lastTexts = event.headers();
            lastHeaders = headers(lastTexts);
        }
        return new ProducerRecord<>(
                topic, null, timestampMillis(event, nowMillis), event.key(), event.value(), lastHeaders);
    }

    static long timestampMillis(FeedEvent event, long nowMillis) {
        return event.timestampMillis() > nowMillis + MAX_AHEAD_MILLIS ? nowMillis : event.timestampMillis();
    }

    static List<Header> headers(Map<String, String> texts) {
        List<Header> headers = new ArrayList<>();
        texts.forEach((header, text) -> headers.add(new RecordHeader(header, bytes(text))));
        return headers;
    }

    private Map<TopicPartition, Long> commit(List<ProducerRecord<byte[], byte[]>> records) throws InterruptedException {
        StagedEvents staged = new StagedEvents();
        records.forEach(staged::add);
        TransactionPart part = new TransactionPart(written, ++writes, List.of(staged));
        part.trackEnds();
        try {
            transactions.commit(List.of(part));
        } catch (MillraceException e) {
            throw e.code() == ErrorCode.IN_USE ? fedByAnother(e) : e;
        } finally {
            part.release();
        }
        return part.ends();
    }

    /** Deletions of the keys whose newest state was refused, so that their previous state does not pass for the current one. */
    private static Map<String, List<FeedEvent>> outdated(
            Map<String, List<FeedEvent>> events, List<DeadLetter> refused) {
        Map<String, List<FeedEvent>> deletions = new HashMap<>();
        events.forEach((topic, ofTopic) -> {
            Map<ByteBuffer, FeedEvent> newest = new HashMap<>();
            ofTopic.stream()
                    .filter(event -> event.key() != null)
                    .forEach(event -> newest.put(ByteBuffer.wrap(event.key()), event));
            for (DeadLetter letter : refused) {
                byte[] key = letter.key();
                FeedEvent last =
                        key == null || !topic.equals(letter.origin()) ? null : newest.get(ByteBuffer.wrap(key));
                if (key != null && last != null && Arrays.equals(last.value(), letter.bytes())) {
                    deletions.computeIfAbsent(topic, added -> new ArrayList<>()).add(deletion(key));
                }
            }
        });
        return deletions;
    }

    static FeedEvent deletion(byte[] key) {
        return new FeedEvent(key, null, System.currentTimeMillis(), Map.of());
    }

    /** The ends of a topic's partitions as they are stored: {@code 0:1200,1:1180}. */
    static String endText(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .map(end -> end.getKey().partition() + ":" + end.getValue())
                .sorted()
                .collect(Collectors.joining(","));
    }

    /** By partition, the offsets of an {@link #endText}. */
    static Map<Integer, Long> parseEnds(String text) {
        return Stream.of(text.split(","))
                .map(partition -> partition.split(":"))
                .collect(Collectors.toMap(
                        partition -> Integer.parseInt(partition[0]), partition -> Long.parseLong(partition[1])));
    }

    /** The keys whose newest record is a row before an {@link #endText}. */
    void forEachKeyBefore(String topic, String end, KeyAction action) throws InterruptedException {
        Map<Integer, Long> ends = parseEnds(end);
        if (ends.values().stream().anyMatch(offset -> offset > 0)) {
            forEachKey(topic, action, row -> row.offset() < ends.getOrDefault(row.partition(), 0L));
        }
    }

    /** The keys whose newest record is a row with matching headers. */
    void forEachKeyWhere(String topic, Predicate<Map<String, String>> headers, KeyAction action)
            throws InterruptedException {
        forEachKey(topic, action, row -> {
            Map<String, String> texts = new HashMap<>();
            row.headers()
                    .forEach(header -> texts.put(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
            return headers.test(texts);
        });
    }

    /** The whole topic is read before the first action, into a map that moves to disk if it is large. */
    private void forEachKey(String topic, KeyAction action, Predicate<ConsumerRecord<byte[], byte[]>> condition)
            throws InterruptedException {
        MemoryBudget.Owner owner = new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "keys of its feed");
        try (SpillingMap matches = new SpillingMap(MemoryBudget.ofProcess(), owner)) {
            CompactedTopic.Listener listener = new CompactedTopic.Listener() {
                @Override
                public void accept(ConsumerRecord<byte[], byte[]> row) {
                    matches.put(row.key(), new byte[] {(byte) (row.value() != null && condition.test(row) ? 1 : 0)});
                }

                @Override
                public void reset() {
                    matches.clear();
                }
            };
            readAll(topic, listener);
            matches.forEachInterruptibly((key, isMatch) -> {
                if (isMatch[0] == 1) {
                    action.accept(key);
                }
            });
        }
    }

    /**
     * A commit returns before the broker has written its markers, and until then a reader does not see the transaction. The next
     * transaction cannot begin before that, so an empty one serves as a barrier.
     */
    void awaitOwnWrites() throws InterruptedException {
        if (local == null || !local.isActive()) {
            var unused = commit(new ArrayList<>());
        }
    }

    /** Reads all records with a key that have been committed to a topic. */
    void readAll(String topic, CompactedTopic.Listener listener) throws InterruptedException {
        awaitOwnWrites();
        try (CompactedTopic rows = CompactedTopic.committed(properties.clients(), topic)) {
            var unused = retries.retry(() -> {
                rows.readToEnd(listener);
                return true;
            });
        }
    }

    /** Reads the committed events of each partition from the first with at least a timestamp, perhaps more than once. */
    void readSince(String topic, long timestampMillis, Predicate<ConsumerRecord<byte[], byte[]>> handler)
            throws InterruptedException {
        awaitOwnWrites();
        Consumer<byte[], byte[]> consumer = properties
                .clients()
                .with(ConsumerConfig.ISOLATION_LEVEL_CONFIG, IsolationLevel.READ_COMMITTED)
                .consumer(ConsumerProfile.SCAN);
        try (TopicScanner scanner = new TopicScanner(consumer, topic, REQUEST_TIMEOUT)) {
            var unused = retries.retry(() -> {
                Map<TopicPartition, Long> ends = scanner.endOffsets(scanner.partitions());
                Map<TopicPartition, Long> starts = new HashMap<>(ends);
                Map<TopicPartition, Long> times = new HashMap<>();
                ends.keySet().forEach(partition -> times.put(partition, timestampMillis));
                consumer.offsetsForTimes(times, REQUEST_TIMEOUT).forEach((partition, first) -> {
                    if (first != null) {
                        starts.put(partition, first.offset());
                    }
                });
                scanner.scan(starts, ends, null, handler);
                return true;
            });
        }
    }

    private MillraceException fedByAnother(MillraceException cause) {
        return new MillraceException(
                        ErrorCode.IN_USE,
                        "another process feeds '" + name + "' now, on Kafka at " + properties.bootstrapServers(),
                        "Stop one of the two, or give one of the tables another '" + FedOptions.TOPIC.key() + "'.",
                        cause)
                .with("table", table);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        Optional.ofNullable(local).ifPresent(LocalCommits::close);
        transactions.close();
        deadLetters.close();
    }
}
