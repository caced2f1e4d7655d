package io.millrace.engine.align;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What the inputs of one pipeline had acknowledged at some moment. */
@NullMarked
public final class AcknowledgedInput {
    private final Map<String, Long> offsets;
    private final Map<String, Long> boundaries;
    private final Map<String, Long> points;

    /**
     * @param offsets where its partitions ended, by {@link SplitState#keyOf key}
     * @param boundaries by {@link DatabaseInput#key}
     * @param points by upstream pipeline
     */
    AcknowledgedInput(Map<String, Long> offsets, Map<String, Long> boundaries, Map<String, Long> points) {
        this.offsets = offsets;
        this.boundaries = boundaries;
        this.points = points;
    }

    /** @param cut one that is {@linkplain Member#completed completed} */
    public boolean isIncludedIn(Cut cut) {
        return isReached(boundaries, cut.boundaries)
                && isReached(points, cut.upstream)
                && offsets.entrySet().stream()
                        .allMatch(end -> Math.abs(cut.frontier.getOrDefault(end.getKey(), 0L)) >= end.getValue());
    }

    /** An input that the cut does not have is no longer read. */
    private static boolean isReached(Map<String, Long> wanted, Map<String, Long> taken) {
        return wanted.entrySet().stream()
                .allMatch(each -> taken.getOrDefault(each.getKey(), Long.MAX_VALUE) >= each.getValue());
    }
}
