package io.millrace.engine.align;

import io.millrace.dataflow.LogEnds;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a pipeline has committed with one epoch.
 *
 * @param id ascending across all pipelines
 * @param epoch the number of that epoch; 0 if the writer has no epochs
 * @param tick the tick of the timeline that the epoch was cut for
 * @param frontier everything that the tables depend on, directly or through other tables, with how far it is included: partitions with
 *     their offsets, and pipelines with the ids of their points. Two points agree if their frontiers are equal where they overlap
 * @param tables by topic, those that readers can see
 * @param schema what the pipeline's {@link Member.Setup} says about the shape of its tables
 */
record Point(
        long id,
        long epoch,
        long tick,
        Map<String, Long> frontier,
        Map<String, Table> tables,
        Object schema,
        long atMillis) {
    private static final String NEXT_CHANGE = "next change of ";
    private static final String OBSERVED = "observed ";
    private static final String UNKNOWN_INPUT = "unknown input of ";

    record Table(LogEnds ends, long watermarkMillis) {}

    static String keyOf(String pipeline) {
        return "pipeline " + pipeline;
    }

    /**
     * The name in frontiers of a partition that a job reads. A job does not follow ticks, so a pipeline that waited for its points to agree
     * with others might wait forever.
     */
    static String observedKeyOf(String partitionKey) {
        return OBSERVED + partitionKey;
    }

    /** The name in frontiers of the time at which the clock next changes a pipeline's rows. */
    static String nextChangeKeyOf(String pipeline) {
        return NEXT_CHANGE + pipeline;
    }

    /** Whether time alone has changed nothing behind it up to this moment. */
    boolean isValidAt(long millis) {
        return frontier.entrySet().stream()
                .noneMatch(entry -> entry.getKey().startsWith(NEXT_CHANGE) && entry.getValue() <= millis);
    }

    /** Marks a frontier that lacks the tables and databases that a job has read. */
    static String unknownInputKeyOf(String job) {
        return UNKNOWN_INPUT + job;
    }

    /** Points that differ in these marks may disagree, although their frontiers do not show it. */
    static Set<String> unknownInputs(Map<String, Long> frontier) {
        return frontier.keySet().stream()
                .filter(key -> key.startsWith(UNKNOWN_INPUT))
                .collect(Collectors.toSet());
    }

    /** The name of an observed partition as other pipelines have it; any other key as it is. */
    static String plainKeyOf(String key) {
        return key.startsWith(OBSERVED) ? plainKeyOf(key.substring(OBSERVED.length())) : key;
    }

    /** Whether it includes a partition up to different offsets by different ways, one of which leads through a job. */
    boolean isMixed() {
        return frontier.entrySet().stream()
                .anyMatch(entry -> entry.getKey().startsWith(OBSERVED)
                        && !entry.getValue()
                                .equals(frontier.getOrDefault(
                                        entry.getKey().substring(OBSERVED.length()), entry.getValue())));
    }

    /** Adds a frontier to another one; false if they disagree. Of two observed offsets, the smaller one counts; the other one is kept as observed twice. */
    static boolean merge(Map<String, Long> frontier, Map<String, Long> into) {
        for (Map.Entry<String, Long> entry : frontier.entrySet()) {
            Long other = into.putIfAbsent(entry.getKey(), entry.getValue());
            if (other != null && entry.getKey().startsWith(OBSERVED)) {
                into.put(entry.getKey(), Math.min(other, entry.getValue()));
                if (!other.equals(entry.getValue())) {
                    into.merge(observedKeyOf(entry.getKey()), Math.max(other, entry.getValue()), Math::max);
                }
            } else if (other != null && !other.equals(entry.getValue())) {
                return false;
            }
        }
        return true;
    }
}
