package io.millrace.engine.run;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The latencies of a pipeline, since its start and of the last seconds. The recent ones are read every second for every pipeline, so they
 * are kept as the few values that have occurred, not as histograms. Thread-safe.
 */
final class Latencies {
    private static final int DIGITS = 3;
    private static final int RECENT_SECONDS = 10;
    private static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(24);

    private final InstantSource clock;
    private final Histogram total = new Histogram(DIGITS);

    /** Only the seconds in which something was recorded. */
    private final ArrayDeque<Second> seconds = new ArrayDeque<>();

    private record Second(long number, Map<Long, Long> countByMillis) {}

    Latencies(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void record(long millis, int count, long nowMillis) {
        long bounded = Math.max(0, Math.min(MAX_MILLIS, millis));
        total.recordValueWithCount(bounded, count);
        if (seconds.isEmpty() || seconds.getLast().number() != nowMillis / 1_000) {
            expire(nowMillis);
            seconds.addLast(new Second(nowMillis / 1_000, new HashMap<>()));
        }
        seconds.getLast().countByMillis().merge(total.highestEquivalentValue(bounded), (long) count, Long::sum);
    }

    /** Null if nothing was delivered. */
    synchronized @Nullable Latency total() {
        return total.getTotalCount() == 0
                ? null
                : new Latency(total.getValueAtPercentile(50), total.getValueAtPercentile(99));
    }

    /** Of the last ten seconds or so; null if nothing was delivered. */
    synchronized @Nullable Latency recent() {
        expire(clock.millis());
        SortedMap<Long, Long> counts = new TreeMap<>();
        for (Second second : seconds) {
            second.countByMillis().forEach((millis, count) -> counts.merge(millis, count, Long::sum));
        }
        return counts.isEmpty() ? null : new Latency(percentile(counts, 50), percentile(counts, 99));
    }

    private static long percentile(SortedMap<Long, Long> counts, int percent) {
        long all = 0;
        for (long count : counts.values()) {
            all += count;
        }
        long seen = 0;
        for (Map.Entry<Long, Long> entry : counts.entrySet()) {
            seen += entry.getValue();
            if (seen * 100 >= all * percent) {
                return entry.getKey();
            }
        }
        return counts.lastKey();
    }

    private void expire(long nowMillis) {
        seconds.removeIf(second -> Math.abs(nowMillis / 1_000 - second.number()) >= RECENT_SECONDS);
    }
}
