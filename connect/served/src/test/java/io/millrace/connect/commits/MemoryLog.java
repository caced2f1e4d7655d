package io.millrace.connect.commits;

import io.millrace.base.DiskSpace;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogAppender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A broker's partitions in memory, which know what the disk has of them. Kafka's own classes parse what is appended. */
final class MemoryLog extends LocalLog {
    private final Path folder;
    private final Map<String, List<MemoryPartition>> topics = new TreeMap<>();

    /** Called before each change of a partition, and may fail it. */
    volatile Step beforeChange = () -> {};

    /** Called before a partition is synced. */
    volatile Step beforeSync = () -> {};

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    record Row(
            long offset,
            long timestamp,
            @Nullable String key,
            @Nullable String value) {}

    /** @param partitions by topic */
    MemoryLog(Path folder, Map<String, Integer> partitions) {
        this.folder = folder;
        partitions.forEach((topic, count) -> {
            topics.put(topic, new ArrayList<>());
            for (int i = 0; i < count; i++) {
                topics.get(topic).add(new MemoryPartition(topicId(topic)));
            }
        });
    }

    /** What a crash leaves, with other files. With {@code power}, each partition loses some of the batches that were not synced. */
    MemoryLog crashed(Path otherFolder, @Nullable Random power) {
        Map<String, Integer> counts = new TreeMap<>();
        topics.forEach((topic, partitions) -> counts.put(topic, partitions.size()));
        MemoryLog copy = new MemoryLog(otherFolder, counts);
        topics.forEach((topic, partitions) -> {
            for (int i = 0; i < partitions.size(); i++) {
                MemoryPartition from = partitions.get(i);
                int size = from.batches.size();
                int kept = power == null ? size : from.synced + power.nextInt(size - from.synced + 1);
                MemoryPartition to = copy.topics.get(topic).get(i);
                to.batches.addAll(from.batches.subList(0, kept));
                to.synced = power == null ? from.synced : kept;
                to.published = kept;
            }
        });
        return copy;
    }

    /** What a consumer gets. */
    List<Row> rows(String topic, int partition) {
        MemoryPartition stored = topics.get(topic).get(partition);
        return stored.batches.stream()
                .limit(stored.published)
                .flatMap(List::stream)
                .toList();
    }

    /** The topics that would lose rows in a power failure. */
    List<String> unsyncedTopics() {
        return topics.keySet().stream()
                .filter(topic -> topics.get(topic).stream().anyMatch(each -> each.synced < each.batches.size()))
                .toList();
    }

    static List<List<Row>> parse(ByteBuffer bytes) {
        List<List<Row>> batches = new ArrayList<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(bytes.slice()).batches()) {
            batch.ensureValid();
            List<Row> rows = new ArrayList<>();
            for (Record record : batch) {
                rows.add(new Row(record.offset(), record.timestamp(), text(record.key()), text(record.value())));
            }
            batches.add(rows);
        }
        return batches;
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : new String(Utils.toArray(bytes), StandardCharsets.UTF_8);
    }

    private final class MemoryPartition implements LogAppender, Partition {
        private final Uuid topicId;
        private final List<List<Row>> batches = new CopyOnWriteArrayList<>();
        private volatile int synced;
        private volatile int published;

        MemoryPartition(Uuid topicId) {
            this.topicId = topicId;
        }

        @Override
        public Uuid topicId() {
            return topicId;
        }

        @Override
        public boolean isDeleted() {
            return false;
        }

        @Override
        public int leaderEpoch() {
            return 0;
        }

        @Override
        public long endOffset() {
            List<Row> last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
            return last == null ? 0 : last.get(last.size() - 1).offset() + 1;
        }

        @Override
        public boolean hasOpenTransaction() {
            return false;
        }

        /** Small, so that a crash can end within a chunk. */
        @Override
        public int maxBatchBytes() {
            return 16 << 10;
        }

        @Override
        public boolean storesUnchanged(boolean hasKeys) {
            return true;
        }

        @Override
        public boolean allowsCompression() {
            return true;
        }

        @Override
        public void append(ByteBuffer bytes) throws IOException {
            for (List<Row> batch : parse(bytes)) {
                beforeChange.run();
                if (batch.get(0).offset() < endOffset()) {
                    throw new IllegalStateException("offset " + batch.get(0).offset() + " is taken");
                }
                batches.add(batch);
            }
        }

        @Override
        public void publish() throws IOException {
            beforeChange.run();
            published = batches.size();
        }

        @Override
        public void produce(ByteBuffer bytes) {
            long end = endOffset();
            batches.add(parse(bytes).get(0).stream()
                    .map(row -> new Row(end + row.offset(), row.timestamp(), row.key(), row.value()))
                    .toList());
            published = batches.size();
        }

        @Override
        public void sync() {
            try {
                beforeSync.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            synced = batches.size();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public Slice read(long offset, int maxBytes) {
            return new Slice(ByteBuffer.allocate(0), List.of());
        }

        @Override
        public void close() {}
    }

    @Override
    public List<TopicPartition> partitions() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected Partition openStored(TopicPartition partition, IsolationLevel isolation, Runnable onChange) {
        return topics.get(partition.topic()).get(partition.partition());
    }

    @Override
    public Uuid topicId(String topic) {
        return topics.containsKey(topic) ? new Uuid(1, topic.hashCode()) : Uuid.ZERO_UUID;
    }

    @Override
    public int partitionCount(String topic) {
        return topics.getOrDefault(topic, List.of()).size();
    }

    @Override
    public LogAppender appender(TopicPartition partition) {
        return topics.get(partition.topic()).get(partition.partition());
    }

    @Override
    public Path folder() {
        return folder;
    }

    @Override
    public DiskSpace diskSpace() {
        return new DiskSpace(folder, 1L << 40, 1L << 40, 0);
    }

    @Override
    protected void syncStored(TopicPartition partition, long end) {
        MemoryPartition stored = topics.get(partition.topic()).get(partition.partition());
        if (end > 0) {
            stored.synced = stored.batches.size();
        }
    }

    @Override
    public void awaitWritable() {}
}
