package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedStream;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.TopicAdmin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a stream. In {@value FeedLog#POSITIONS}, a stream has three records: under its name, and under its name followed by
 * {@value #TABLES} and {@value #RESOURCES}. {@link FeedDirectory} says which stream may write a topic.
 */
final class StreamLog implements FeedStream, AutoCloseable {
    static final String RESOURCES = " resources";
    private static final String TABLES = " tables";

    private final String name;
    private final boolean isShared;
    private final FeedWriter writer;
    private final Supplier<List<FeedSubscription>> readers;
    private final StreamBoundaries boundaries;

    // Run state.
    private final Map<String, FeedDirectory.Entry> entries = new HashMap<>();
    private final Map<String, String> ids = new HashMap<>();

    /** By topic. A value is replaced and never changed, because boundaries share it. */
    private final Map<String, Map<TopicPartition, Long>> ends = new HashMap<>();

    private final Map<String, @Nullable String> unwritten = new HashMap<>();
    private @Nullable ColumnRequests requests;

    /** @param feed any of the stream's feeds */
    StreamLog(
            FeedDirectory.Entry feed,
            FeedWriter writer,
            Supplier<List<FeedSubscription>> readers,
            StreamBoundaries boundaries) {
        this.name = feed.writer();
        this.isShared = feed.group() != null;
        this.writer = writer;
        this.readers = readers;
        this.boundaries = boundaries;
    }

    /** The records that erase a stream. */
    static Map<String, @Nullable String> erasure(String stream) {
        Map<String, @Nullable String> records = new HashMap<>();
        List.of("", TABLES, RESOURCES).forEach(part -> records.put(stream + part, null));
        return records;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isShared() {
        return isShared;
    }

    @Override
    public Stored read() throws InterruptedException {
        return read(name);
    }

    private Stored read(String stream) throws InterruptedException {
        return new Stored(writer.read(stream), writer.read(stream + TABLES));
    }

    @Override
    public Map<String, String> open(Set<String> topics) throws InterruptedException {
        ids.keySet().retainAll(topics);
        ends.keySet().retainAll(topics);
        if (!ids.keySet().containsAll(topics)) {
            readEntries();
        }
        Set<String> own = new HashSet<>(topics);
        own.removeIf(topic -> !isOwn(topic));
        try (TopicDirectory directory = writer.topics()) {
            Map<String, TopicDescription> found = new HashMap<>(directory.describe(own));
            for (FeedSubscription reader : readers.get()) {
                String topic = reader.topic().name();
                if (own.contains(topic) && !found.containsKey(topic)) {
                    directory.create(reader.topic());
                    found.putAll(directory.topics(new TopicSelection(List.of(topic), null)));
                } else if (topics.contains(topic) && !own.contains(topic)) {
                    reader.refuse(movedAway(reader));
                }
            }
            ids.keySet().retainAll(found.keySet());
            for (TopicDescription topic : found.values()) {
                String id = topic.topicId() + " "
                        + Objects.requireNonNull(entries.get(topic.name())).assignment();
                if (!id.equals(ids.put(topic.name(), id))) {
                    FeedWriter.allowLargeEvents(directory, topic.name());
                    FeedWriter.setIfDefault(
                            directory,
                            topic.name(),
                            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
                            StreamBoundaries.COMPACTION_LAG.toMillis());
                    ends.put(topic.name(), directory.ends(TopicAdmin.partitions(List.of(topic))));
                }
            }
        }
        return Map.copyOf(ids);
    }

    private void readEntries() throws InterruptedException {
        entries.clear();
        writer.retries()
                .retry(() -> FeedDirectory.readEntries(writer.properties()))
                .forEach(entry -> entries.put(entry.topic(), entry));
    }

    private boolean isOwn(String topic) {
        FeedDirectory.Entry entry = entries.get(topic);
        return entry != null && name.equals(entry.stream());
    }

    private static MillraceException movedAway(FeedSubscription reader) {
        return new MillraceException(
                        ErrorCode.IN_USE,
                        "another process feeds topic '" + reader.topic().name() + "' now",
                        "Stop one of the two, or give one of the tables another '" + FedOptions.TOPIC.key() + "'.",
                        null)
                .with("table", reader.table().name());
    }

    @Override
    public void write(Map<String, List<FeedEvent>> events, Stored stored) throws InterruptedException {
        if (stored.position() != null) {
            unwritten.put(name, stored.position());
        }
        if (stored.tables() != null) {
            unwritten.put(name + TABLES, stored.tables());
        }
        try {
            writer.write(events, unwritten)
                    .forEach((partition, end) -> ends.computeIfPresent(partition.topic(), (topic, before) -> {
                        Map<TopicPartition, Long> after = new HashMap<>(before);
                        after.put(partition, end);
                        return after;
                    }));
        } catch (MillraceException e) {
            throw e.code() == ErrorCode.IN_USE ? explainFencing(e) : e;
        }
        if (unwritten.keySet().stream().anyMatch(key -> !key.equals(name))) {
            writer.sync();
        }
        unwritten.clear();
    }

    @Override
    public void sync() throws InterruptedException {
        writer.sync();
    }

    /** A process that takes over one of the topics has to fence the whole stream, which then restarts without that topic. */
    private MillraceException explainFencing(MillraceException fenced) throws InterruptedException {
        readEntries();
        return ids.keySet().stream().allMatch(this::isOwn)
                ? fenced
                : new MillraceException(
                        ErrorCode.UNAVAILABLE, "another process has taken over one of the tables of its stream");
    }

    @Override
    public void setResources(String description) {
        unwritten.put(name + RESOURCES, description);
    }

    @Override
    public void markBoundary(Set<String> topics, long timeMillis) {
        Map<String, Map<TopicPartition, Long>> included = new HashMap<>(ends);
        included.keySet().retainAll(topics);
        boundaries.add(included, timeMillis);
    }

    @Override
    public boolean needsTime() {
        return boundaries.needsTime();
    }

    @Override
    public void onRequest(Runnable listener) {
        boundaries.onRequest(listener);
    }

    @Override
    public long lastSyncRequest() {
        return boundaries.lastSyncRequest();
    }

    @Override
    public void completeSync(long request) {
        boundaries.completeSync(request);
    }

    static Optional<String> storedTables(ClientProperties properties, String stream) {
        return FeedWriter.read(properties, stream + TABLES);
    }

    @Override
    public boolean areAllReadersPresent() {
        return ProjectFeeds.areAllPipelinesRunning(writer.properties().bootstrapServers());
    }

    @Override
    public boolean expectsReaders() {
        return ProjectFeeds.isPlanning(writer.properties().bootstrapServers());
    }

    @Override
    public Map<String, Set<String>> requestedColumns() throws InterruptedException {
        if (requests == null) {
            requests = new ColumnRequests(name, writer);
        }
        return requests.read();
    }

    @Override
    public void answerRequests() throws InterruptedException {
        Objects.requireNonNull(requests).answer();
    }

    @Override
    public @Nullable Stored takeOverFormer(String topic, Predicate<Stored> hasTopic) throws InterruptedException {
        String former = formerOf(topic);
        if (former == null || !hasTopic.test(read(former))) {
            return null;
        }
        try (FeedWriter fence = new FeedWriter(former, topic, true, writer.properties(), false)) {
            fence.takeOver();
        }
        try (TopicDirectory directory = writer.topics()) {
            ends.put(
                    topic,
                    directory.ends(TopicAdmin.partitions(
                            directory.describe(Set.of(topic)).values())));
        }
        Stored stored = read(former);
        return hasTopic.test(stored) ? stored : null;
    }

    @Override
    public void eraseFormer(String topic) {
        unwritten.putAll(erasure(Objects.requireNonNull(formerOf(topic))));
    }

    private @Nullable String formerOf(String topic) {
        return Objects.requireNonNull(entries.get(topic)).former();
    }

    @Override
    public boolean isEmpty(String topic) {
        return size(topic) == 0;
    }

    @Override
    public long size(String topic) {
        return Objects.requireNonNull(ends.get(topic)).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    @Override
    public void forEachRecord(String topic, BiConsumer<byte[], byte @Nullable []> action) throws InterruptedException {
        writer.readAll(topic, new CompactedTopic.Listener() {
            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                action.accept(record.key(), record.value());
            }

            @Override
            public void reset() {}
        });
    }

    @Override
    public String end(String topic) {
        return FeedWriter.endText(Objects.requireNonNull(ends.get(topic)));
    }

    @Override
    public List<byte[]> keysBefore(String topic, String end) throws InterruptedException {
        List<byte[]> keys = new ArrayList<>();
        forEachKeyBefore(topic, end, keys::add);
        return keys;
    }

    @Override
    public List<byte[]> keysWhere(String topic, Predicate<Map<String, String>> headers) throws InterruptedException {
        List<byte[]> keys = new ArrayList<>();
        forEachKeyWhere(topic, headers, keys::add);
        return keys;
    }

    @Override
    public void forEachKeyBefore(String topic, String end, KeyAction action) throws InterruptedException {
        writer.forEachKeyBefore(topic, end, action);
    }

    @Override
    public void forEachKeyWhere(String topic, Predicate<Map<String, String>> headers, KeyAction action)
            throws InterruptedException {
        writer.forEachKeyWhere(topic, headers, action);
    }

    @Override
    public void close() {
        if (requests != null) {
            requests.close();
        }
    }
}
