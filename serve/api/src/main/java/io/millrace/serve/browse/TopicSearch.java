package io.millrace.serve.browse;

import io.millrace.serve.log.TopicReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Goes through a topic backwards, the newest event of all partitions first. One search takes bounded time and memory, and says where the
 * next one goes on.
 */
public final class TopicSearch {
    private static final long TIME_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long BUFFER_BYTES = 16 << 20;
    private static final long ANSWER_BYTES = 8 << 20;
    private static final long LONGEST_STEP = 32_768;

    private TopicSearch() {}

    /**
     * Where to look.
     *
     * @param partition null for all
     * @param after first offsets; the beginning of partitions that are not named
     * @param before offsets that are no longer wanted; the end of partitions that are not named
     */
    public record Range(@Nullable Integer partition, Map<Integer, Long> after, Map<Integer, Long> before) {}

    /**
     * What was found, the newest first.
     *
     * @param older the next search's {@code before}; null if all of the range was searched
     * @param newer the {@code after} of a search for what has come since
     */
    public record Found<T>(
            List<T> events, long searched, @Nullable String older, String newer) {}

    /** @param match what to keep of an event; empty if it is not wanted */
    public static <T> Found<T> run(
            TopicReader reader, Range range, int limit, Function<ConsumerRecord<byte[], byte[]>, Optional<T>> match) {
        Map<Integer, Long> ends = reader.ends();
        Map<Integer, Long> beginnings = reader.beginnings();
        ends.replaceAll((partition, end) -> Math.min(end, range.before().getOrDefault(partition, end)));
        List<Lane> lanes = ends.keySet().stream()
                .filter(partition ->
                        range.partition() == null || range.partition().equals(partition))
                .map(partition -> new Lane(
                        partition,
                        Math.max(beginnings.get(partition), range.after().getOrDefault(partition, 0L)),
                        ends.get(partition)))
                .toList();
        List<T> events = new ArrayList<>();
        long searched = 0;
        long bytes = 0;
        lanes.forEach(lane -> lane.fill(reader, BUFFER_BYTES / lanes.size()));
        long deadlineNanos = System.nanoTime() + TIME_NANOS;
        while (events.size() < limit && bytes < ANSWER_BYTES) {
            Lane next = lanes.stream()
                    .filter(Lane::hasMore)
                    .max(Comparator.comparingLong(Lane::nextMillis))
                    .orElse(null);
            if (next == null || (next.buffer.isEmpty() && System.nanoTime() - deadlineNanos > 0)) {
                break;
            } else if (next.buffer.isEmpty()) {
                next.fill(reader, BUFFER_BYTES / lanes.size());
                continue;
            }
            ConsumerRecord<byte[], byte[]> record = next.buffer.removeLast();
            searched++;
            Optional<T> kept = match.apply(record);
            kept.ifPresent(events::add);
            bytes += kept.isPresent() ? size(record) : 0;
        }
        Map<Integer, Long> reached = new TreeMap<>();
        lanes.forEach(lane -> reached.put(lane.partition, lane.position()));
        return new Found<>(
                events,
                searched,
                lanes.stream().anyMatch(Lane::hasMore) ? Cursor.text(reached) : null,
                Cursor.text(ends));
    }

    private static long size(ConsumerRecord<byte[], byte[]> record) {
        long bytes = 100L + record.serializedKeySize() + record.serializedValueSize();
        for (Header header : record.headers()) {
            bytes += header.value() == null ? 0 : header.value().length;
        }
        return bytes;
    }

    /** A partition. Kafka reads forwards only, so it is read in stretches, each before the last. */
    private static final class Lane {
        private final int partition;
        private final long first;
        private final ArrayDeque<ConsumerRecord<byte[], byte[]>> buffer = new ArrayDeque<>();
        private long readFrom;
        private long step = 256;
        private long bytes;

        Lane(int partition, long first, long end) {
            this.partition = partition;
            this.first = first;
            this.readFrom = end;
        }

        long position() {
            return buffer.isEmpty() ? readFrom : buffer.getLast().offset() + 1;
        }

        boolean hasMore() {
            return position() > first;
        }

        /** One that has to be read comes first: it may have the newest event. */
        long nextMillis() {
            return buffer.isEmpty() ? Long.MAX_VALUE : buffer.getLast().timestamp();
        }

        void fill(TopicReader reader, long mostBytes) {
            if (!hasMore()) {
                return;
            }
            long end = readFrom;
            readFrom = Math.max(first, end - step);
            bytes = 0;
            reader.scan(partition, readFrom, end, record -> {
                buffer.add(record);
                bytes += size(record);
                while (bytes > mostBytes && buffer.size() > 1) {
                    bytes -= size(buffer.removeFirst());
                    readFrom = buffer.getFirst().offset();
                }
                return true;
            });
            // Compaction leaves long stretches with few events.
            long read = end - readFrom;
            step = bytes > mostBytes / 2 || buffer.size() >= LONGEST_STEP ? read : 2 * read;
        }
    }
}
