package io.millrace.connect.kafka;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What a source has to be told after a restart besides its positions, as text: a line for each partition with its name, the id
 * of its topic, where reading it began, and where it ends if it does.
 *
 * <pre>
 * orders-0 3Fh1aXgsQ0WJb5b7q2Jc7g 1200
 * orders-1 3Fh1aXgsQ0WJb5b7q2Jc7g 0 5000
 * </pre>
 */
final class SplitNotes {
    private SplitNotes() {}

    /**
     * A partition as it was.
     *
     * @param topicId another topic of the same name has another id; null if it was not known
     * @param start where reading began
     * @param end the position behind the last event to read; Long.MAX_VALUE if there is no end
     */
    record Note(@Nullable Uuid topicId, long start, long end) {
        private static final String NOT_KNOWN = "-";

        static Note parse(String[] words) {
            return new Note(
                    words[1].equals(NOT_KNOWN) ? null : Uuid.fromString(words[1]),
                    Long.parseLong(words[2]),
                    words.length > 3 ? Long.parseLong(words[3]) : Long.MAX_VALUE);
        }

        @Override
        public String toString() {
            return (topicId == null ? NOT_KNOWN : topicId) + " " + start + (end == Long.MAX_VALUE ? "" : " " + end);
        }
    }

    static String write(Collection<PartitionSplit> splits, Map<String, Uuid> topicIds) {
        StringBuilder text = new StringBuilder();
        for (PartitionSplit split : splits) {
            Note note = new Note(topicIds.get(split.partition().topic()), split.start(), split.end());
            text.append(split.name()).append(' ').append(note).append('\n');
        }
        return text.toString();
    }

    /** By name of the split. */
    static Map<String, Note> read(String text) {
        Map<String, Note> notes = new TreeMap<>();
        text.lines().forEach(line -> {
            String[] words = line.split(" ");
            notes.put(words[0], Note.parse(words));
        });
        return notes;
    }
}
