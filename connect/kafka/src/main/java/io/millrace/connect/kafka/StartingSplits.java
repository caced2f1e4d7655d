package io.millrace.connect.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the partitions of a table are read from: where its options say, and after a restart where reading was, unless the topic
 * has become another one meanwhile. A partition that was added meanwhile is read from its beginning, as while running.
 */
final class StartingSplits {
    private static final Logger LOG = LoggerFactory.getLogger(StartingSplits.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Map<String, Long> positions;
    private final Map<String, SplitNotes.Note> notes;
    private final Map<String, Uuid> topicIds;
    private final String table;
    private final boolean hasRun;

    /**
     * @param positions where to go on, by split; empty at a first start
     * @param notes what is known of before the restart, by split; empty if nothing is
     * @param topicIds the topics that are there now
     */
    StartingSplits(
            Map<String, Long> positions,
            Map<String, SplitNotes.Note> notes,
            boolean hasRun,
            Map<String, Uuid> topicIds,
            String table) {
        this.hasRun = hasRun;
        this.positions = positions;
        this.notes = notes;
        this.topicIds = topicIds;
        this.table = table;
    }

    /** What to do with a partition. */
    private enum Kind {
        /** Where the table's options say. */
        FIRST,
        /** At its beginning: it was not there before the restart. */
        ADDED,
        /** At its beginning: its topic was made anew. */
        RENEWED,
        /** Where it was. */
        KNOWN
    }

    private Kind kind(TopicPartition partition) {
        String name = PartitionSplit.nameOf(partition);
        SplitNotes.Note note = notes.get(name);
        if (note == null) {
            return positions.containsKey(name) ? Kind.KNOWN : hasRun ? Kind.ADDED : Kind.FIRST;
        }
        Uuid now = topicIds.get(partition.topic());
        return note.topicId() == null || note.topicId().equals(now) ? Kind.KNOWN : Kind.RENEWED;
    }

    /**
     * The splits of these partitions.
     *
     * @param lookup finds what the options say
     */
    List<PartitionSplit> of(
            Collection<TopicPartition> partitions, OffsetLookup lookup, Fetcher fetcher, long rowLimit) {
        Map<Kind, List<TopicPartition>> byKind = new HashMap<>();
        for (Kind kind : Kind.values()) {
            byKind.put(kind, new ArrayList<>());
        }
        partitions.forEach(partition -> byKind.get(kind(partition)).add(partition));
        List<TopicPartition> known = byKind.get(Kind.KNOWN);
        List<TopicPartition> atBeginning = new ArrayList<>(byKind.get(Kind.ADDED));
        atBeginning.addAll(byKind.get(Kind.RENEWED));
        List<TopicPartition> withoutNote = new ArrayList<>(partitions);
        withoutNote.removeIf(partition -> known.contains(partition) && note(partition) != null);

        Map<TopicPartition, Long> starts = new HashMap<>();
        if (!byKind.get(Kind.FIRST).isEmpty()) {
            starts.putAll(lookup.starts(byKind.get(Kind.FIRST)));
        }
        if (!atBeginning.isEmpty()) {
            starts.putAll(fetcher.beginningOffsets(atBeginning, TIMEOUT));
        }
        Map<TopicPartition, Long> ends = withoutNote.isEmpty() ? Map.of() : lookup.ends(withoutNote);
        Map<TopicPartition, Long> logEnds = known.isEmpty() ? Map.of() : fetcher.endOffsets(known, TIMEOUT);

        List<PartitionSplit> splits = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            SplitNotes.Note note = note(partition);
            long first = starts.getOrDefault(partition, 0L);
            long position =
                    positions.getOrDefault(PartitionSplit.nameOf(partition), note == null ? first : note.start());
            if (position == 0 && note != null) {
                position = note.start(); // earlier releases kept 0 until the first event, wherever reading had begun
            }
            long end = known.contains(partition) && note != null
                    ? note.end()
                    : ends.getOrDefault(partition, Long.MAX_VALUE);
            PartitionSplit split = new PartitionSplit(partition, position, end, rowLimit);
            if (note != null) {
                split.resume(note.coverageAt(position));
            }
            if (byKind.get(Kind.RENEWED).contains(partition)) {
                split.beginAnew(first);
            } else if (note != null) {
                split.goOnIn(logEnds.getOrDefault(partition, Long.MAX_VALUE));
            }
            splits.add(split);
        }
        tellRenewed(byKind.get(Kind.RENEWED));
        return splits;
    }

    /** The topics among these partitions that were recreated since the last run. */
    List<String> recreatedTopics(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .filter(partition -> kind(partition) == Kind.RENEWED)
                .map(TopicPartition::topic)
                .toList();
    }

    /** Where reading was in partitions that are not there any more, by split. */
    Map<String, Long> gone(Collection<TopicPartition> partitions) {
        Map<String, Long> gone = new HashMap<>();
        notes.forEach((name, note) -> gone.put(name, positions.getOrDefault(name, note.start())));
        partitions.forEach(partition -> gone.remove(PartitionSplit.nameOf(partition)));
        return gone;
    }

    /** The topics of the {@link #gone} partitions from which events were read. */
    List<String> goneTopicsWithEvents(Collection<TopicPartition> partitions) {
        return gone(partitions).entrySet().stream()
                .filter(split -> Objects.requireNonNull(notes.get(split.getKey()))
                                .coverageAt(split.getValue())
                                .events()
                        > 0)
                .map(split -> PartitionSplit.partitionOf(split.getKey()).topic())
                .toList();
    }

    private SplitNotes.@Nullable Note note(TopicPartition partition) {
        return notes.get(PartitionSplit.nameOf(partition));
    }

    private void tellRenewed(List<TopicPartition> renewed) {
        Set<String> topics = new TreeSet<>();
        renewed.forEach(partition -> topics.add(partition.topic()));
        topics.forEach(topic ->
                LOG.warn("Topic '{}' was recreated; reading continues at its beginning (table={}).", topic, table));
    }
}
