package io.millrace.connect.kafka;

import io.millrace.kafka.FetchClient;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.RecordBatches;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the events in what a {@link FetchClient} fetches, without an object for each, and hands them out in portions. A partition's batches are
 * parsed only when their turn has come, so they are still in the cache when they are decoded. After a {@link KafkaException} it can only be closed.
 */
final class BatchReader implements AutoCloseable {
    private static final int EVENTS_PER_POLL = 4_096;
    private static final long UNKNOWN = -1;

    /** At least so much is parsed at a time, which gives about one full batch of rows. */
    private static final int PARSED_BYTES = 896 << 10;

    private final FetchClient client;

    /** Those that were served last come last, because a broker fills a response in the order of the request. */
    private final Map<TopicPartition, Assigned> assigned = new LinkedHashMap<>();

    private final ArrayDeque<Received> queue = new ArrayDeque<>();

    /** What the events of the last poll lie in, until they are {@linkplain #release released}. */
    private final List<Received> lent = new ArrayList<>();

    private long answers;

    /** Whether a partition has learned its next offset since the client was last polled. */
    private boolean canFetchMore;

    /** @param nextOffset the position after these events, which may be none */
    record Portion(Events events, long nextOffset) {}

    /** A seek replaces it, so that the response to an earlier fetch is ignored. */
    private final class Assigned implements FetchClient.Target {
        private final TopicPartition name;
        private long fetchOffset;
        private long end;
        private boolean isFull;

        Assigned(TopicPartition name, long fetchOffset, long end) {
            this.name = name;
            this.fetchOffset = fetchOffset;
            this.end = end;
        }

        @Override
        public TopicPartition partition() {
            return name;
        }

        @Override
        public long fetchOffset() {
            return fetchOffset;
        }

        @Override
        public boolean isFull() {
            return isFull;
        }

        @Override
        public void setEnd(long offset) {
            end = offset;
        }

        @Override
        public void receive(LocalLog.Slice slice, Runnable release) {
            if (assigned.remove(name, this)) {
                assigned.put(name, this);
                isFull = true;
                queue.add(new Received(this, slice, release));
            }
        }
    }

    /** The batches of one partition in one response. */
    private static final class Received {
        private final Assigned partition;
        private final Runnable release;

        /** The batches that are not parsed yet. */
        private LocalLog.Slice slice;

        /** The offset after the events that are parsed. */
        private long position;

        /** The events that were not handed out; null until the batches are parsed. */
        private @Nullable Events rest;

        private long bytes;

        /** Whether the caller may still use some of its events. */
        private boolean isRetained;

        Received(Assigned partition, LocalLog.Slice slice, Runnable release) {
            this.partition = partition;
            this.slice = slice;
            this.position = partition.fetchOffset;
            this.release = release;
        }

        /** Portions are of equal size, because column builders expect as many rows as they had before. */
        Portion take() {
            if (rest == null) {
                partition.fetchOffset = Math.max(position, RecordBatches.endOffset(slice.batches()));
                partition.isFull = false;
            }
            Events all = rest == null || rest.isEmpty() ? parse() : rest;
            int portions = Math.max(1, (all.size() + EVENTS_PER_POLL - 1) / EVENTS_PER_POLL);
            int size = all.size() / portions;
            rest = all.slice(size, all.size());
            return new Portion(all.slice(0, size), portions == 1 ? position : all.offset(size - 1) + 1);
        }

        private Events parse() {
            ByteBuffer batches = slice.batches();
            // Aborted transactions are listed for the whole slice, and are only found by reading it from its start.
            int length =
                    slice.aborted().isEmpty() ? RecordBatches.lengthOfFirst(batches, PARSED_BYTES) : batches.limit();
            LocalLog.Slice first = new LocalLog.Slice(batches.slice(0, length), slice.aborted());
            Events.Builder events = new Events.Builder(partition.name, RecordBatches.expectedEvents(first));
            RecordBatches.Result result = RecordBatches.read(partition.name, first, position, events);
            if (result.nextOffset() == position) {
                throw new KafkaException("the batches of " + partition.name + " end before offset " + position);
            }
            position = result.nextOffset();
            bytes = result.bytes();
            // Otherwise the read has stopped early, at a damaged batch or after decompressing much, and is continued.
            if (result.isComplete()) {
                slice = new LocalLog.Slice(batches.slice(length, batches.limit() - length), List.of());
            }
            return events.build();
        }

        boolean isDrained() {
            return slice.batches().limit() == 0 && rest != null && rest.isEmpty();
        }
    }

    BatchReader(FetchClient client) {
        this.client = client;
    }

    /** A new partition is fetched after its first {@link #seek}. */
    void assign(Set<TopicPartition> partitions) {
        assigned.keySet().retainAll(partitions);
        queue.removeIf(received -> !partitions.contains(received.partition.name));
        client.setTopics(partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
    }

    void seek(TopicPartition partition, long offset) {
        assigned.put(partition, new Assigned(partition, offset, end(partition).orElse(UNKNOWN)));
        queue.removeIf(received -> received.partition.name.equals(partition));
    }

    /** It may return nothing before the timeout. */
    Map<TopicPartition, Portion> poll(Set<TopicPartition> paused, Duration timeout) {
        lent.forEach(received -> received.isRetained = true);
        lent.clear();
        Map<TopicPartition, Portion> portions = take(paused);
        if (portions.isEmpty()) {
            fetch(paused, timeout);
            portions = take(paused);
        }
        // Receiving the next response in the middle of this one would push both out of the cache.
        if (canFetchMore) {
            fetch(paused, Duration.ZERO); // the brokers work while the caller decodes
        }
        return portions;
    }

    private void fetch(Set<TopicPartition> paused, Duration timeout) {
        canFetchMore = false;
        List<Assigned> wanted = new ArrayList<>(assigned.values());
        wanted.removeIf(each -> paused.contains(each.name));
        answers += client.poll(wanted, timeout) ? 1 : 0;
    }

    private Map<TopicPartition, Portion> take(Set<TopicPartition> paused) {
        Map<TopicPartition, Portion> portions = new HashMap<>();
        long bytes = 0;
        int events = 0;
        Iterator<Received> waiting = queue.iterator();
        while (waiting.hasNext() && events < EVENTS_PER_POLL / 2 && bytes < LogFetcher.POLL_BYTES) {
            Received received = waiting.next();
            TopicPartition name = received.partition.name;
            if (!paused.contains(name) && !portions.containsKey(name)) {
                canFetchMore |= received.rest == null;
                Portion portion = received.take();
                portions.put(name, portion);
                events += portion.events().size();
                bytes += received.bytes;
                lent.add(received);
                if (received.isDrained()) {
                    waiting.remove();
                }
            }
        }
        return portions;
    }

    /** See {@link Fetcher#release}. */
    void release() {
        for (Received received : lent) {
            if (received.isDrained() && !received.isRetained) {
                received.release.run();
            }
        }
        lent.clear();
    }

    /** Where the partition ended at its last fetch. */
    OptionalLong end(TopicPartition partition) {
        Assigned found = assigned.get(partition);
        return found == null || found.end == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(found.end);
    }

    long answers() {
        return answers;
    }

    int metadataVersion() {
        return client.metadataVersion();
    }

    void wakeup() {
        client.wakeup();
    }

    @Override
    public void close() {
        client.close();
    }
}
