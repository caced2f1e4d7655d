package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TopicScanner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a reader of one topic continues in a topic that begins with a copy of it. Each copied record has a header for every topic that
 * it was in before, with that topic's id, the first offset since the record before it, and its own offset:
 *
 * <pre>
 * millrace.origin: 3Fh1aXgsQ0WJb5b7q2Jc7g 1200 1202
 * </pre>
 */
public final class CopiedTopic {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final KafkaClients clients;
    private final String original;
    private final String copy;
    private final List<SourceCoverage> scans;

    /** By split of the original: the position in the copy for each position that was asked for. */
    private final Map<String, Map<Long, Long>> positions = new HashMap<>();

    private @Nullable Uuid copyId;

    private record Origin(long from, long offset) {}

    /**
     * @param copy may have the name of the original
     * @param scans what the reader's state includes of the original
     */
    public CopiedTopic(KafkaClients clients, String original, String copy, List<SourceCoverage> scans) {
        this.clients = clients;
        this.original = original;
        this.copy = copy;
        this.scans = List.copyOf(scans);
    }

    /** @param from no record that a reader could have got lies between this offset and the record */
    public static Header originHeader(Uuid topicId, long from, long offset) {
        return new RecordHeader(InternalTopics.ORIGIN_HEADER, (topicId + " " + from + " " + offset).getBytes(US_ASCII));
    }

    private static @Nullable Origin origin(ConsumerRecord<?, ?> record, @Nullable Uuid topicId) {
        for (Header header : record.headers().headers(InternalTopics.ORIGIN_HEADER)) {
            String[] words = new String(header.value(), US_ASCII).split(" ", -1);
            if (words[0].equals(String.valueOf(topicId))) {
                return new Origin(Long.parseLong(words[1]), Long.parseLong(words[2]));
            }
        }
        return null;
    }

    /** Whether a topic begins with a copy of another one, as that is now. */
    public static boolean isCopy(KafkaClients clients, String original, String copy) {
        Uuid id = idOf(clients, original);
        return firstRecords(clients, copy).values().stream().anyMatch(record -> origin(record, id) != null);
    }

    /** @throws MillraceException if there is no such topic */
    public static Uuid idOf(KafkaClients clients, String topic) {
        try (Admin admin = clients.admin()) {
            return new TopicAdmin(admin, TIMEOUT).describe(topic).topicId();
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "topic '" + topic + "' cannot be described: " + e, null, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the start was interrupted", null, e);
        }
    }

    /** A state whose only snapshot precedes its first read has no notes. Like the source, it takes the topic as it is now then. */
    private @Nullable Uuid originalId() {
        return scans.stream()
                .flatMap(scan -> SplitNotes.read(scan.notes()).values().stream())
                .map(SplitNotes.Note::topicId)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> original.equals(copy) || !exists(original) ? null : idOf(clients, original));
    }

    private boolean exists(String topic) {
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            return consumer.listTopics(TIMEOUT).containsKey(topic);
        }
    }

    /** Whether the reader's state includes no event of the original. */
    public boolean isUnread() {
        return scans.stream()
                .allMatch(scan -> SplitNotes.incompleteTopics(scan.notes()).isEmpty()
                        && scan.later().stream().allMatch(range -> range.events() == 0)
                        && SplitNotes.read(scan.notes()).entrySet().stream()
                                .allMatch(note -> note.getValue()
                                                .coverageAt(scan.positions().get(note.getKey()))
                                                .events()
                                        == 0));
    }

    /** Whether the copy was made from the topic that the reader has read, and has all that the reader still needs. */
    public boolean canContinue() {
        Uuid id = originalId();
        boolean isCopy = false;
        for (ConsumerRecord<byte[], byte[]> first : firstRecords(clients, copy).values()) {
            Origin origin = origin(first, id);
            String split = PartitionSplit.nameOf(new TopicPartition(original, first.partition()));
            // Compaction removes only rows that later ones replace.
            boolean mayLack = first.key() == null
                    && (origin == null ? first.offset() > 0 : origin.from() > lowestPosition(split));
            if (mayLack) {
                return false;
            }
            isCopy |= origin != null;
        }
        return isCopy;
    }

    private long lowestPosition(String split) {
        return scans.stream()
                .mapToLong(scan -> scan.positions().getOrDefault(split, 0L))
                .min()
                .orElse(0);
    }

    /** The first record of each partition that has one. */
    public static Map<TopicPartition, ConsumerRecord<byte[], byte[]>> firstRecords(KafkaClients clients, String topic) {
        Map<TopicPartition, ConsumerRecord<byte[], byte[]>> first = new HashMap<>();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            TopicScanner scanner = new TopicScanner(consumer, topic, TIMEOUT);
            for (TopicPartition partition : scanner.partitions()) {
                scan(scanner, partition, record -> {
                    first.put(partition, record);
                    return false;
                });
            }
        }
        return first;
    }

    private static void scan(
            TopicScanner scanner, TopicPartition partition, Predicate<ConsumerRecord<byte[], byte[]>> handler) {
        scanner.scan(scanner.beginningOffsets(Set.of(partition)), scanner.endOffsets(Set.of(partition)), null, handler);
    }

    /**
     * Reads the copy, so that {@link #position} knows the positions in the reader's state.
     *
     * @param others further positions, by split of the original
     */
    public void locate(Map<String, Set<Long>> others) {
        copyId = idOf(clients, copy);
        Uuid id = originalId();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            TopicScanner scanner = new TopicScanner(consumer, copy, TIMEOUT);
            for (TopicPartition partition : scanner.partitions()) {
                String split = PartitionSplit.nameOf(new TopicPartition(original, partition.partition()));
                NavigableSet<Long> wanted = positionsIn(split);
                wanted.addAll(others.getOrDefault(split, Set.of()));
                Map<Long, Long> found = positions.computeIfAbsent(split, added -> new HashMap<>());
                long[] next = {scanner.beginningOffsets(Set.of(partition)).getOrDefault(partition, 0L)};
                scan(scanner, partition, record -> {
                    Origin origin = origin(record, id);
                    if (origin == null) {
                        return false;
                    }
                    NavigableSet<Long> passed = wanted.headSet(origin.offset(), true);
                    passed.forEach(position -> found.put(position, next[0]));
                    passed.clear();
                    next[0] = record.offset() + 1;
                    return !wanted.isEmpty();
                });
                wanted.forEach(position -> found.put(position, next[0]));
            }
        }
    }

    private NavigableSet<Long> positionsIn(String split) {
        NavigableSet<Long> all = new TreeSet<>(Set.of(0L));
        for (SourceCoverage scan : scans) {
            all.add(scan.positions().getOrDefault(split, 0L));
            scan.later().stream()
                    .filter(range -> range.split().equals(split))
                    .forEach(range -> all.addAll(List.of(range.from(), range.to())));
            Optional.ofNullable(SplitNotes.read(scan.notes()).get(split)).ifPresent(note -> {
                PartitionCoverage coverage = note.coverageAt(scan.positions().get(split));
                all.addAll(List.of(note.start(), note.end(), coverage.from(), coverage.to()));
            });
        }
        return all;
    }

    /** Whether a split is a partition of the original. */
    public boolean hasSplit(String split) {
        return positions.containsKey(split);
    }

    /** The partition of the copy for one of the original. */
    public String split(String split) {
        return PartitionSplit.nameOf(
                new TopicPartition(copy, PartitionSplit.partitionOf(split).partition()));
    }

    /** Where a reader that was at this position of the original continues. */
    public long position(String split, long position) {
        Long found = positions.getOrDefault(split, Map.of()).get(position);
        if (found == null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "offset " + position + " of " + split + " was not located in topic '" + copy + "'");
        }
        return found;
    }

    /** The reader's notes for the copy. The number of events stays, so that it still shows if the copy lacks some that were read. */
    public String notes(String notes) {
        Map<String, SplitNotes.Note> moved = new TreeMap<>();
        SplitNotes.read(notes).forEach((split, note) -> {
            PartitionCoverage read = note.coverage();
            moved.put(
                    split(split),
                    new SplitNotes.Note(
                            copyId,
                            position(split, note.start()),
                            note.end() == Long.MAX_VALUE ? note.end() : position(split, note.end()),
                            read == null
                                    ? null
                                    : new PartitionCoverage(
                                            position(split, read.from()),
                                            position(split, read.to()),
                                            read.events(),
                                            read.sinceMillis(),
                                            read.isAssumed())));
        });
        return SplitNotes.write(moved, SplitNotes.incompleteTopics(notes).isEmpty() ? Set.of() : Set.of(copy));
    }
}
