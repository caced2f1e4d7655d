package io.millrace.connect.kafka;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What a source has to be told after a restart besides its positions, as text: a line for each partition with its name, the id
 * of its topic, where this run began, where reading ends if it does, and its {@link PartitionCoverage}. A line with {@code !} names a topic
 * that has lost events which the state includes, because it was deleted or truncated, and one with {@code ~} a topic
 * with {@link MovedKeys}. Release c78e0081 wrote none of the last three.
 *
 * <pre>
 * orders-0 3Fh1aXgsQ0WJb5b7q2Jc7g 1200 read=90,1300,1210,1767225600000
 * orders-1 3Fh1aXgsQ0WJb5b7q2Jc7g 0 5000 read=0,0,0,
 * !orders
 * ~orders
 * </pre>
 */
final class SplitNotes {
    /** The line by which a part of a source knows that it has run, even if it had no partition. */
    static final String HAS_RUN = "+";

    private static final String COVERAGE = "read=";
    private static final String INCOMPLETE = "!";
    private static final String MOVED_KEYS = "~";

    private SplitNotes() {}

    /**
     * A partition as it was.
     *
     * @param topicId another topic of the same name has another id; null if it was not known
     * @param start where reading began
     * @param end the position behind the last event to read; Long.MAX_VALUE if there is no end
     * @param coverage null in the notes of earlier releases
     */
    record Note(
            @Nullable Uuid topicId,
            long start,
            long end,
            @Nullable PartitionCoverage coverage) {
        private static final String NOT_KNOWN = "-";

        static Note parse(String[] words) {
            String last = words[words.length - 1];
            boolean hasCoverage = last.startsWith(COVERAGE);
            return new Note(
                    words[1].equals(NOT_KNOWN) ? null : Uuid.fromString(words[1]),
                    Long.parseLong(words[2]),
                    words.length > (hasCoverage ? 4 : 3) ? Long.parseLong(words[3]) : Long.MAX_VALUE,
                    hasCoverage ? PartitionCoverage.parse(last.substring(COVERAGE.length())) : null);
        }

        /** @param position the one that the note is stored with; null if there is none */
        PartitionCoverage coverageAt(@Nullable Long position) {
            return coverage != null
                    ? coverage
                    : PartitionCoverage.assumedUpTo(position == null || position == 0 ? start : position);
        }

        @Override
        public String toString() {
            return (topicId == null ? NOT_KNOWN : topicId) + " " + start + (end == Long.MAX_VALUE ? "" : " " + end)
                    + (coverage == null ? "" : " " + COVERAGE + coverage);
        }
    }

    /**
     * @param incomplete the topics that had lost events before these splits were opened
     * @param readByOthers how far a shared table has read splits in their place
     */
    static String write(
            Collection<PartitionSplit> splits,
            Map<String, Uuid> topicIds,
            Set<String> incomplete,
            Map<String, Long> readByOthers) {
        Map<String, Note> notes = new LinkedHashMap<>();
        Set<String> topics = new TreeSet<>(incomplete);
        for (PartitionSplit split : splits) {
            String topic = split.partition().topic();
            PartitionCoverage coverage = split.coverage().assumedFurther(readByOthers.getOrDefault(split.name(), 0L));
            notes.put(split.name(), new Note(topicIds.get(topic), split.start(), split.end(), coverage));
            if (split.hasLostEvents()) {
                topics.add(topic);
            }
        }
        return write(notes, topics);
    }

    static String write(Map<String, Note> notes, Set<String> incomplete) {
        StringBuilder text = new StringBuilder();
        notes.forEach(
                (split, note) -> text.append(split).append(' ').append(note).append('\n'));
        incomplete.forEach(topic -> text.append(INCOMPLETE).append(topic).append('\n'));
        return text.toString();
    }

    /** By name of the split. */
    static Map<String, Note> read(String text) {
        Map<String, Note> notes = new TreeMap<>();
        text.lines()
                .filter(line -> !line.startsWith(INCOMPLETE) && !line.startsWith(MOVED_KEYS) && !line.equals(HAS_RUN))
                .forEach(line -> {
                    String[] words = line.split(" ");
                    notes.put(words[0], Note.parse(words));
                });
        return notes;
    }

    /** The topics that have lost events which the state includes. */
    static Set<String> incompleteTopics(String text) {
        return marked(text, INCOMPLETE);
    }

    static String writeMovedKeys(Set<String> topics) {
        return topics.stream().sorted().map(topic -> MOVED_KEYS + topic + "\n").collect(Collectors.joining());
    }

    static Set<String> topicsWithMovedKeys(String text) {
        return marked(text, MOVED_KEYS);
    }

    private static Set<String> marked(String text, String mark) {
        return text.lines()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(mark.length()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
