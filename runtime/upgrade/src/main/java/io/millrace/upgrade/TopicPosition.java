package io.millrace.upgrade;

import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Where a pipeline stopped reading a topic.
 *
 * @param topicId a topic of the same name that is created later, or on another broker, has another id
 * @param offsets by partition, the offset of the next event to read
 */
record TopicPosition(String topic, String topicId, SortedMap<Integer, Long> offsets) {
    /** The offsets as a value of {@code scan.startup.specific-offsets}. */
    String asOption() {
        return offsets.entrySet().stream()
                .map(next -> "partition:" + next.getKey() + ",offset:" + next.getValue())
                .collect(Collectors.joining(";"));
    }
}
