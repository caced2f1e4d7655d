package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.NotificationEmitter;

/**
 * What one pipeline holds of the memory that all pipelines of the process share. When the heap is full of what is in use, the
 * pipeline that holds most is to end, before the JVM spends its time on looking for room and everybody stands still. Of two
 * versions of a pipeline it is the newer one: the other has readers.
 */
final class MemoryShare implements AutoCloseable {
    /** Of the old generation after a collection. */
    private static final double FULL = 0.92;

    /** So long may the largest pipeline take to notice; then any other ends. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP
                    && pool.isUsageThresholdSupported()
                    && pool.isCollectionUsageThresholdSupported()
                    && pool.getUsage().getMax() > 0)
            .toList();
    private static final Set<MemoryShare> ALL = ConcurrentHashMap.newKeySet();

    /** When the JVM has last said that the heap is full; 0 if it is not. */
    private static volatile long fullSinceNanos;

    private static final AtomicLong NUMBERS = new AtomicLong();

    private final String pipeline;
    private final long number = NUMBERS.incrementAndGet();
    private volatile long bytes;

    static {
        POOLS.forEach(pool ->
                pool.setCollectionUsageThreshold((long) (FULL * pool.getUsage().getMax())));
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
                .addNotificationListener(
                        (notification, handback) -> {
                            if (isFull()) {
                                fullSinceNanos = System.nanoTime() | 1;
                            }
                        },
                        null,
                        null);
    }

    MemoryShare(String pipeline) {
        this.pipeline = pipeline;
        ALL.add(this);
    }

    private static boolean isFull() {
        return POOLS.stream().anyMatch(MemoryPoolMXBean::isCollectionUsageThresholdExceeded);
    }

    /** Notes what the pipeline's state takes. */
    void holds(List<NodeCounters> nodes) {
        bytes = nodes.stream().mapToLong(NodeCounters::stateBytes).sum();
    }

    /** Whether this pipeline is to end, so that the others have room. Asked for every batch: it costs as good as nothing. */
    boolean isToEnd() {
        long since = fullSinceNanos;
        if (since == 0) {
            return false;
        } else if (!isFull()) {
            fullSinceNanos = 0;
            return false;
        }
        return System.nanoTime() - since > PATIENCE_NANOS || isFirstToEnd();
    }

    private boolean isFirstToEnd() {
        long own = ofPipeline();
        return ALL.stream()
                .noneMatch(other -> other.pipeline.equals(pipeline) ? other.number > number : other.ofPipeline() > own);
    }

    /** What all versions of the pipeline hold. */
    private long ofPipeline() {
        return ALL.stream()
                .filter(other -> other.pipeline.equals(pipeline))
                .mapToLong(other -> other.bytes)
                .sum();
    }

    /** Says which operator has outgrown the memory: the one with most state, or else with most rows of this epoch. */
    static MillraceException outgrown(List<NodeCounters> nodes, List<NodeCounters> before) {
        long heap = Runtime.getRuntime().maxMemory();
        NodeCounters holder = nodes.stream()
                .max(Comparator.comparingLong(NodeCounters::stateBytes))
                .orElseThrow();
        NodeCounters maker = nodes.stream()
                .max(Comparator.comparingLong(
                        node -> node.rowsOut() - before.get(node.index()).rowsOut()))
                .orElseThrow();
        String what = holder.stateBytes() > heap / 4
                ? String.format(
                        Locale.ROOT,
                        "the state of %s takes %,d MB for %,d rows",
                        holder.name(),
                        holder.stateBytes() >> 20,
                        holder.stateRows())
                : String.format(
                        Locale.ROOT,
                        "%s has made %,d rows at once",
                        maker.name(),
                        maker.rowsOut() - before.get(maker.index()).rowsOut());
        return new MillraceException(
                ErrorCode.EXHAUSTED,
                String.format(Locale.ROOT, "The memory of %,d MB is full: %s", heap >> 20, what),
                "Have rows forgotten (SET 'table.exec.state.ttl', a window, a join on time), look for a join without an equality"
                        + " in `millrace explain`, or give more memory: MILLRACE_JAVA_OPTIONS=-Xmx16g.",
                null);
    }

    @Override
    public void close() {
        ALL.remove(this);
    }
}
