package io.millrace.app.pipeline;

import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Extends the freshness of pipelines through the tables that they read. A pipeline lacks what those tables lack now, and what they lacked just
 * before it fell behind them. So the ages of layers add up, and so do the delays that their SQL asks for. Thread-safe.
 */
public final class LayeredFreshness {
    private static final long STEP_MILLIS = 250;
    private static final int MAX_OBSERVATIONS = 4_096;

    private final Function<String, List<String>> upstream;
    private final Map<String, InputHistory> histories = new ConcurrentHashMap<>();

    /** When the oldest missing input arrived, and when the first one is overdue. */
    private record Missing(long sinceMillis, long dueMillis) {
        static final Missing NOTHING = new Missing(Long.MAX_VALUE, Long.MAX_VALUE);

        static Missing of(Freshness freshness) {
            return freshness.lacksInput()
                    ? new Missing(freshness.sinceMillis(), freshness.sinceMillis() + freshness.toleranceMillis())
                    : NOTHING;
        }

        Missing and(Missing other) {
            return new Missing(Math.min(sinceMillis, other.sinceMillis), Math.min(dueMillis, other.dueMillis));
        }
    }

    /** What the tables that one pipeline reads have lacked over time. */
    private static final class InputHistory {
        private final NavigableMap<Long, Missing> bySteps = new TreeMap<>();

        /** Records what they lack now, and returns what the pipeline lacks through them. */
        synchronized Missing observe(Missing present, Freshness own, long nowMillis) {
            long step = nowMillis / STEP_MILLIS;
            bySteps.merge(step, present, Missing::and);
            // Its input was written some time after the observation that precedes the one that first saw it.
            Long before = bySteps.lowerKey((own.lacksInput() ? own.sinceMillis() / STEP_MILLIS : step) - 1);
            if (before != null) {
                bySteps.headMap(before).clear();
            }
            if (bySteps.size() > MAX_OBSERVATIONS) {
                List<Long> steps = List.copyOf(bySteps.keySet());
                for (int i = 1; i < steps.size(); i += 2) {
                    bySteps.remove(steps.get(i));
                }
            }
            return own.lacksInput() ? present.and(bySteps.firstEntry().getValue()) : present;
        }
    }

    /** @param upstream gives the pipelines whose tables a pipeline reads; they form no cycle */
    public LayeredFreshness(Function<String, List<String>> upstream) {
        this.upstream = upstream;
    }

    /**
     * Must be called regularly, since ages are only as exact as the interval between calls.
     *
     * @param own by pipeline, its freshness relative to its direct inputs; with all upstream pipelines
     * @return by pipeline, its freshness relative to the project's sources
     */
    public Map<String, Freshness> observe(Map<String, Freshness> own, long nowMillis) {
        Map<String, Freshness> layered = new HashMap<>();
        own.keySet().forEach(pipeline -> add(pipeline, own, layered, nowMillis));
        return layered;
    }

    private Freshness add(String pipeline, Map<String, Freshness> all, Map<String, Freshness> layered, long nowMillis) {
        Freshness own = all.getOrDefault(pipeline, Freshness.CURRENT);
        Freshness known = layered.putIfAbsent(pipeline, own);
        if (known != null) {
            return known;
        }
        List<String> writers = upstream.apply(pipeline);
        if (writers.isEmpty()) {
            return own;
        }
        Missing present = Missing.NOTHING;
        for (String writer : writers) {
            present = present.and(Missing.of(add(writer, all, layered, nowMillis)));
        }
        Missing inherited =
                histories.computeIfAbsent(pipeline, first -> new InputHistory()).observe(present, own, nowMillis);
        if (inherited.equals(Missing.NOTHING)) {
            return own;
        }
        long delayMillis = own.toleranceMillis() - Freshness.TOLERANCE_MILLIS;
        Missing total = Missing.of(own).and(new Missing(inherited.sinceMillis(), inherited.dueMillis() + delayMillis));
        Freshness result = Freshness.of(
                total.sinceMillis(),
                own.isStalled() ? own.sinceMillis() : null,
                total.dueMillis() - total.sinceMillis(),
                nowMillis);
        layered.put(pipeline, result);
        return result;
    }

    /** The same for the statuses of all pipelines of the project. It forgets any others. */
    public List<PipelineStatus> addTo(List<PipelineStatus> statuses, long nowMillis) {
        Map<String, Freshness> own = new HashMap<>();
        statuses.forEach(status -> own.put(status.name(), status.freshness()));
        Map<String, Freshness> layered = observe(own, nowMillis);
        histories.keySet().retainAll(own.keySet());
        return statuses.stream()
                .map(status -> status.state() == PipelineStatus.State.RUNNING
                        ? status.withProgress(
                                status.hasWorkLeft(), layered.getOrDefault(status.name(), status.freshness()))
                        : status)
                .toList();
    }
}
