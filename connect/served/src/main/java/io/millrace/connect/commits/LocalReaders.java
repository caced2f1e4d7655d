package io.millrace.connect.commits;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** The readers in this process, which get commits before they are exported. Thread-safe. */
final class LocalReaders {
    private final Function<String, @Nullable ReservedTopic> reserved;
    private final Map<String, Set<Reader>> byTopic = new ConcurrentHashMap<>();

    LocalReaders(Function<String, @Nullable ReservedTopic> reserved) {
        this.reserved = reserved;
    }

    LocalLog.Partition open(TopicPartition name, LocalLog.Partition stored, Runnable onChange) {
        Reader reader = new Reader(name, stored, onChange);
        byTopic.compute(name.topic(), (topic, others) -> {
            Set<Reader> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(reader);
            return all;
        });
        return reader;
    }

    boolean isRead(String topic) {
        return byTopic.containsKey(topic);
    }

    void wake(String topic) {
        byTopic.getOrDefault(topic, Set.of()).forEach(reader -> reader.onChange.run());
    }

    /** Stops the readers of a topic whose rows are not at the offsets that they were given. */
    void invalidate(String topic) {
        byTopic.getOrDefault(topic, Set.of()).forEach(reader -> reader.isInvalid = true);
        wake(topic);
    }

    private final class Reader implements LocalLog.Partition {
        private final TopicPartition name;
        private final LocalLog.Partition stored;
        private final Runnable onChange;
        private volatile boolean isInvalid;

        Reader(TopicPartition name, LocalLog.Partition stored, Runnable onChange) {
            this.name = name;
            this.stored = stored;
            this.onChange = onChange;
        }

        /** Null unless the commit log writes this partition. */
        private @Nullable ReservedTopic topic() {
            ReservedTopic topic = reserved.apply(name.topic());
            if (isInvalid || (topic != null && topic.export().isDisplaced())) {
                throw new MillraceException(
                                ErrorCode.IO,
                                "another program wrote to a served table's topic while it was read",
                                "Do not write to that topic. Check the tables that read it with 'millrace verify'.",
                                null)
                        .with("topic", name.topic());
            }
            return topic == null || name.partition() >= topic.committedEnds().length || topic.isDeleted()
                    ? null
                    : topic;
        }

        @Override
        public boolean isCurrent() {
            return stored.isCurrent();
        }

        @Override
        public long startOffset() {
            return stored.startOffset();
        }

        @Override
        public long endOffset() {
            ReservedTopic topic = topic();
            return topic == null ? stored.endOffset() : topic.committedEnds()[name.partition()];
        }

        @Override
        public LocalLog.Slice read(long offset, int maxBytes) {
            ReservedTopic topic = topic();
            try {
                LocalLog.Slice pending = topic == null ? null : topic.read(name.partition(), offset, maxBytes);
                return pending == null ? stored.read(offset, maxBytes) : pending;
            } catch (IOException e) {
                throw new KafkaStorageException(name + " cannot be read at offset " + offset + ": " + e, e);
            }
        }

        @Override
        public void close() {
            byTopic.computeIfPresent(name.topic(), (topic, all) -> all.remove(this) && all.isEmpty() ? null : all);
            stored.close();
        }
    }
}
