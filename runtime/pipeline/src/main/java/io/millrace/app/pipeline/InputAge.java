package io.millrace.app.pipeline;

import io.millrace.engine.run.SplitBacklog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Dates the oldest input that results lack, by when it was first seen. The timestamps of events cannot tell that, since producers set them.
 * Thread-safe.
 */
public final class InputAge {
    private static final int MAX_OBSERVATIONS = 256;
    private static final long RESOLUTION_MILLIS = 250;

    /** The oldest first. */
    private final List<Observation> observations = new ArrayList<>();

    private record Observation(long atMillis, Map<?, SplitBacklog> backlogs) {
        boolean isIncluded(Map<?, SplitBacklog> now) {
            return backlogs.entrySet().stream().allMatch(then -> {
                SplitBacklog left = now.get(then.getKey());
                return left == null
                        || left.from() >= Math.min(left.to(), then.getValue().to());
            });
        }
    }

    /**
     * @param backlogs by split
     * @return when the oldest of that input was first seen; Long.MAX_VALUE if there is none
     */
    public synchronized long observe(Map<?, SplitBacklog> backlogs, long nowMillis) {
        if (observations.isEmpty()
                || Math.abs(nowMillis
                                - observations.get(observations.size() - 1).atMillis())
                        >= RESOLUTION_MILLIS) {
            observations.add(new Observation(nowMillis, backlogs));
        }
        while (!observations.isEmpty() && observations.get(0).isIncluded(backlogs)) {
            observations.remove(0);
        }
        if (observations.size() > MAX_OBSERVATIONS) {
            mergeClosest();
        }
        return observations.isEmpty() ? Long.MAX_VALUE : observations.get(0).atMillis();
    }

    /** The later input gets the earlier time, so that an age is never too low. */
    private void mergeClosest() {
        int later = IntStream.range(1, observations.size())
                .boxed()
                .min(Comparator.comparingLong(i ->
                        observations.get(i).atMillis() - observations.get(i - 1).atMillis()))
                .orElseThrow();
        Observation removed = observations.remove(later);
        observations.set(later - 1, new Observation(observations.get(later - 1).atMillis(), removed.backlogs()));
    }
}
