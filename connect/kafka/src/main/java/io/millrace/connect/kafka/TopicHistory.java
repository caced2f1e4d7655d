package io.millrace.connect.kafka;

import io.millrace.connect.Reread;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.ScanStartupMode;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Compares the events that a state includes with those that a new reader of a table would get from its topics. It changes nothing. */
final class TopicHistory {

    /** Kafka does not report what compaction has removed, so events are counted, but in no more offsets than this. */
    private static final long MAX_COUNTED_OFFSETS = 20_000_000;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String table;
    private final ClientProperties properties;
    private final TopicSelection selection;
    private final ScanRange range;
    private final boolean isUpsert;
    private final boolean isServed;
    private final BrokerRetries retries;

    /** The offsets {@code [from, to)}, and how many events were read in them. */
    private record Counted(long from, long to, long events) {}

    /**
     * What a state has of one partition.
     *
     * @param topicId null if it is not known
     * @param parts at least one, each with events; they may overlap
     */
    private record Included(
            TopicPartition partition,
            @Nullable Uuid topicId,
            long from,
            List<Counted> parts,
            boolean isAssumed,
            boolean wasTruncated) {

        long to() {
            return parts.stream().mapToLong(Counted::to).max().orElse(from);
        }
    }

    /** @param isServed whether the topic is a served table, whose rows a new topic of that name replaces */
    TopicHistory(
            String table,
            ClientProperties properties,
            TopicSelection selection,
            ScanRange range,
            boolean isUpsert,
            boolean isServed) {
        this.table = table;
        this.properties = properties;
        this.selection = selection;
        this.range = range;
        this.isUpsert = isUpsert;
        this.isServed = isServed;
        this.retries = BrokerRetries.atStart(properties, table);
    }

    /** The topics that the table names, or those that its pattern matches now. */
    List<String> topics() {
        if (selection.pattern() == null) {
            return selection.topics();
        }
        try (TopicDirectory directory = new TopicDirectory(properties, retries)) {
            return selection.matching(directory.names());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** See {@link io.millrace.connect.Connector#reread}. */
    Reread reread(@Nullable SourceCoverage coverage, boolean needsVersions) {
        if (coverage != null && !isServed) {
            for (String topic : SplitNotes.incompleteTopics(coverage.notes())) {
                if (selection.matches(topic)) {
                    return incomplete(topic, "was deleted or truncated after its events were read");
                }
            }
        }
        try (TopicDirectory directory = new TopicDirectory(properties, retries)) {
            List<Included> included = coverage == null ? everything(directory) : included(coverage);
            return included.isEmpty() ? Reread.COMPLETE : compare(included, directory, needsVersions);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    static MillraceException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new MillraceException(ErrorCode.UNAVAILABLE, "the check of a topic was interrupted", null, cause);
    }

    private List<Included> everything(TopicDirectory directory) throws InterruptedException {
        List<TopicPartition> partitions =
                TopicAdmin.partitions(directory.describe(Set.copyOf(topics())).values());
        Map<TopicPartition, Long> ends = directory.ends(partitions);
        List<Included> all = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            long end = ends.getOrDefault(partition, 0L);
            if (end > 0) {
                all.add(new Included(partition, null, 0, List.of(new Counted(0, end, end)), true, false));
            }
        }
        return all;
    }

    /** Leaves out the topics that the table no longer selects: its query does not ask for their events. */
    private List<Included> included(SourceCoverage coverage) {
        Map<String, SplitNotes.Note> notes = SplitNotes.read(coverage.notes());
        Map<String, List<SourceCoverage.Range>> later =
                coverage.later().stream().collect(Collectors.groupingBy(SourceCoverage.Range::split));
        Set<String> splits = new TreeSet<>(coverage.reached().keySet());
        splits.addAll(notes.keySet());
        List<Included> all = new ArrayList<>();
        for (String split : splits) {
            TopicPartition partition = PartitionSplit.partitionOf(split);
            Included included = included(
                    partition, notes.get(split), coverage.positions().get(split), later.getOrDefault(split, List.of()));
            if (selection.matches(partition.topic()) && !included.parts().isEmpty()) {
                all.add(included);
            }
        }
        return all;
    }

    private static Included included(
            TopicPartition partition,
            SplitNotes.@Nullable Note note,
            @Nullable Long position,
            List<SourceCoverage.Range> later) {
        PartitionCoverage noted = note == null
                ? PartitionCoverage.assumedUpTo(position == null ? 0 : position)
                : note.coverageAt(position);
        List<Counted> parts = new ArrayList<>(List.of(new Counted(noted.from(), noted.to(), noted.events())));
        boolean wasTruncated = false;
        Counted run = null;
        for (SourceCoverage.Range range : later) {
            if (run != null && range.from() < run.to()) {
                wasTruncated |= run.events() > 0;
                run = null;
            }
            run = run == null || run.events() == 0
                    ? new Counted(range.from(), range.to(), range.events())
                    : new Counted(run.from(), range.to(), run.events() + range.events());
        }
        if (run != null) {
            parts.add(run);
        }
        parts.removeIf(part -> part.events() == 0);
        long from = parts.stream().mapToLong(Counted::from).min().orElse(0);
        return new Included(
                partition, note == null ? null : note.topicId(), from, parts, noted.isAssumed(), wasTruncated);
    }

    private Reread compare(List<Included> included, TopicDirectory directory, boolean needsVersions)
            throws InterruptedException {
        if (range.start() == ScanStartupMode.LATEST_OFFSET || range.start() == ScanStartupMode.GROUP_OFFSETS) {
            return new Reread.Incomplete("table " + table + " does not start at the beginning of its topic");
        }
        Map<String, TopicDescription> topics = directory.describe(
                included.stream().map(each -> each.partition().topic()).collect(Collectors.toSet()));
        List<TopicPartition> existing = TopicAdmin.partitions(topics.values());
        Map<TopicPartition, Long> beginnings = directory.beginnings(existing);
        Map<TopicPartition, Long> ends = directory.ends(existing);
        Map<String, String> policies = new TreeMap<>();
        for (String topic : topics.keySet()) {
            policies.put(topic, directory.cleanupPolicy(topic));
        }
        List<Included> same = new ArrayList<>();
        for (Included each : included) {
            String name = each.partition().topic();
            TopicDescription topic = topics.get(name);
            Long end = ends.get(each.partition());
            if (topic == null
                    || end == null
                    || (each.topicId() != null && !each.topicId().equals(topic.topicId()))) {
                if (isServed) {
                    continue;
                }
                return incomplete(name, topic == null ? "was deleted" : "was recreated after its events were read");
            } else if (!isUpsert && !isServed && (each.wasTruncated() || each.to() > end)) {
                return incomplete(name, "was recreated or truncated after its events were read");
            } else if (beginnings.getOrDefault(each.partition(), 0L) > each.from()
                    && !(isUpsert && !needsVersions && "compact".equals(policies.get(name)))) {
                return incomplete(name, "no longer has its oldest events");
            }
            same.add(each);
        }
        List<Included> compacted = same.stream()
                .filter(each -> (!isUpsert || needsVersions)
                        && policies.getOrDefault(each.partition().topic(), "").contains("compact"))
                .toList();
        if (compacted.isEmpty() && range.start() == ScanStartupMode.EARLIEST_OFFSET) {
            return Reread.COMPLETE;
        }
        Map<String, Uuid> ids = new HashMap<>();
        topics.forEach((name, topic) -> ids.put(name, topic.topicId()));
        return read(same, compacted, ids);
    }

    /** The checks that need a consumer. */
    private Reread read(List<Included> included, List<Included> compacted, Map<String, Uuid> topicIds)
            throws InterruptedException {
        try (Consumer<byte[], byte[]> consumer = properties.clients().consumer(ConsumerProfile.SCAN);
                Fetcher fetcher = Fetcher.open(properties, ConsumerProfile.SCAN, retries)) {
            OffsetLookup lookup = new OffsetLookup(fetcher, range, properties, topicIds);
            Map<TopicPartition, Long> starts = retries.retry(() ->
                    lookup.starts(included.stream().map(Included::partition).toList()));
            for (Included each : included) {
                long start = Math.min(starts.getOrDefault(each.partition(), 0L), each.to());
                // Without a record, the state is taken to have begun where the options say.
                if (!each.isAssumed() && count(consumer, each.partition(), new Counted(each.from(), start, 1)) > 0) {
                    return new Reread.Incomplete("table " + table + " starts at offset " + start + " of "
                            + each.partition() + ", and earlier events were read");
                }
            }
            return countAll(consumer, compacted);
        } catch (OffsetOutOfRangeException e) {
            return incomplete(e.partitions().iterator().next().topic(), "no longer has its oldest events");
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    private Reread countAll(Consumer<byte[], byte[]> consumer, List<Included> compacted) {
        if (compacted.stream().mapToLong(each -> each.to() - each.from()).sum() > MAX_COUNTED_OFFSETS) {
            return incomplete(
                    compacted.get(0).partition().topic(),
                    "is compacted, and too large to check that it still has every version of its rows");
        }
        for (Included each : compacted) {
            for (Counted part : each.parts()) {
                if (count(consumer, each.partition(), part) < part.events()) {
                    return incomplete(each.partition().topic(), "has lost earlier versions of its rows to compaction");
                }
            }
        }
        return Reread.COMPLETE;
    }

    /** Counts the events in a range until it is certain whether there are as many as expected. */
    private long count(Consumer<byte[], byte[]> consumer, TopicPartition partition, Counted expected) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, expected.from());
        long found = 0;
        long position = expected.from();
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (found < expected.events() && found + expected.to() - position >= expected.events()) {
            for (ConsumerRecord<?, ?> event : consumer.poll(POLL).records(partition)) {
                found += event.offset() < expected.to() ? 1 : 0;
            }
            long next = consumer.position(partition, TIMEOUT);
            if (next > position) {
                deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
            } else if (consumer.currentLag(partition).orElse(1) <= 0) {
                break;
            } else if (System.nanoTime() - deadlineNanos > 0) {
                throw new MillraceException(
                                ErrorCode.UNAVAILABLE,
                                "Kafka at " + properties.bootstrapServers() + " does not return the events of "
                                        + partition)
                        .with("table", table);
            }
            position = next;
        }
        return found;
    }

    private static Reread incomplete(String topic, String what) {
        return new Reread.Incomplete("topic '" + topic + "' " + what);
    }
}
