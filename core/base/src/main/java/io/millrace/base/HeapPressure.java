package io.millrace.base;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notices a heap that stays full while the JVM does little else than collect garbage. The JVM may never throw an {@link OutOfMemoryError}
 * then. A full heap alone is no sign: a pipeline that fills it is ended, and the others continue. Thread-safe.
 */
final class HeapPressure {
    static final String HINT = "Add memory, for example with MILLRACE_JAVA_OPTIONS=-Xmx16g.";

    private static final long WINDOW_MILLIS = 60_000;
    private static final double FULL = 0.9;
    private static final double COLLECTING = 0.8;

    /** Looked up at the first check, which short commands never make. */
    private static final class Beans {
        static final List<GarbageCollectorMXBean> COLLECTORS = ManagementFactory.getGarbageCollectorMXBeans();

        /** Of the heap's pools, only the old generation supports a usage threshold. */
        static final List<MemoryPoolMXBean> OLD_POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .toList();
    }

    private boolean wasFull;
    private long sinceMillis;
    private long collectingMillisBefore;
    private boolean isExhausted;

    @Nullable
    String problem() {
        return observe(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), collectingMillis(), isFull())
                ? "The heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MB is exhausted: garbage collection has taken most of the last minute. " + HINT
                : null;
    }

    /**
     * Whether the heap is exhausted, given one more observation.
     *
     * @param collectingMillis the total time of all collections
     */
    synchronized boolean observe(long nowMillis, long collectingMillis, boolean isFull) {
        long elapsed = nowMillis - sinceMillis;
        if (!isFull || !wasFull || elapsed >= WINDOW_MILLIS) {
            isExhausted = isFull && wasFull && collectingMillis - collectingMillisBefore >= COLLECTING * elapsed;
            sinceMillis = nowMillis;
            collectingMillisBefore = collectingMillis;
        }
        wasFull = isFull;
        return isExhausted;
    }

    private static long collectingMillis() {
        return Beans.COLLECTORS.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private static boolean isFull() {
        for (MemoryPoolMXBean pool : Beans.OLD_POOLS) {
            MemoryUsage usage = pool.getCollectionUsage();
            if (usage != null && usage.getMax() > 0 && usage.getUsed() >= FULL * usage.getMax()) {
                return true;
            }
        }
        return false;
    }
}
