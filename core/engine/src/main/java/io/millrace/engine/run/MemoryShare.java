package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;

/**
 * The last resort when state that cannot spill, or the rows of one epoch, fill the heap: the pipeline that is responsible ends, before the
 * JVM spends its time on collections and everything stands still. Of two versions of a pipeline it is the newer one, since the other has
 * readers. A pipeline that holds little never ends. While there is a {@linkplain ShadowMemory shadow run}, that ends and no other.
 */
final class MemoryShare implements AutoCloseable {
    static final String FEWER_ROWS =
            "Check the query for a join whose condition matches many rows on both sides, and for a window or an UNNEST that repeats each row many times.";

    /** Of the old generation after a collection. */
    private static final double FULL = 0.92;

    /** Leaves room for served tables, the broker and the rows of epochs. */
    private static final double FULL_WITH_COPY = 0.75;

    /** A pipeline is responsible if what it cannot spill is more than this fraction of the heap, and no other has more. */
    private static final int HEAP_DIVISOR = 16;

    /** If none is, then one in which an instance has emitted more rows in this epoch. */
    private static final long MANY_ROWS = 4L * Limits.EPOCH_ROWS;

    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP
                    && pool.isUsageThresholdSupported()
                    && pool.isCollectionUsageThresholdSupported()
                    && pool.getUsage().getMax() > 0)
            .toList();
    private static final Set<MemoryShare> ALL = ConcurrentHashMap.newKeySet();

    /** Whether the JVM has said that the heap is full. */
    private static volatile boolean wasFull;

    private static final AtomicLong NUMBERS = new AtomicLong();

    private final String pipeline;
    private final long number = NUMBERS.incrementAndGet();
    private volatile long bytes;

    private static final NotificationEmitter HEAP = (NotificationEmitter) ManagementFactory.getMemoryMXBean();

    /** Registered only while there is a share: in a TaskManager it would keep the classes of every past job loaded. */
    private static final NotificationListener LISTENER = (notification, handback) -> {
        if (isFull()) {
            wasFull = true;
        }
    };

    static {
        POOLS.forEach(pool ->
                pool.setCollectionUsageThreshold((long) (FULL * pool.getUsage().getMax())));
    }

    MemoryShare(String pipeline) {
        this.pipeline = pipeline;
        synchronized (ALL) {
            if (ALL.isEmpty()) {
                HEAP.addNotificationListener(LISTENER, null, null);
            }
            ALL.add(this);
        }
    }

    private static boolean isFull() {
        return POOLS.stream().anyMatch(MemoryPoolMXBean::isCollectionUsageThresholdExceeded);
    }

    /** Notes how much of the pipeline's state cannot move to disk. */
    void holds(long unmovableBytes) {
        bytes = unmovableBytes;
    }

    /**
     * Whether this pipeline is to end, so that the others have room. Asked for every batch: it costs as good as nothing.
     *
     * @param emittedRows by the asking instance in this epoch
     */
    boolean isToEnd(long emittedRows) {
        if (!wasFull) {
            return false;
        } else if (!isFull()) {
            wasFull = false;
            return false;
        }
        return isResponsible(emittedRows);
    }

    /** Whether the heap has room for a copy of what a pipeline cannot spill, besides what all pipelines cannot. */
    static boolean hasRoomForCopyOf(String pipeline) {
        long copy = ALL.stream()
                .filter(each -> each.pipeline.equals(pipeline))
                .mapToLong(each -> each.bytes)
                .max()
                .orElse(0);
        long capacity = POOLS.stream()
                .mapToLong(pool -> pool.getUsage().getMax())
                .max()
                .orElse(Runtime.getRuntime().maxMemory());
        return ALL.stream().mapToLong(each -> each.bytes).sum() + copy <= FULL_WITH_COPY * capacity;
    }

    boolean isResponsible(long emittedRows) {
        if (ALL.stream().anyMatch(each -> ShadowMemory.isShadow(each.pipeline))) {
            return ShadowMemory.isShadow(pipeline);
        }
        long large = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
        return ALL.stream().anyMatch(each -> each.ofPipeline() > large) ? isFirstToEnd() : emittedRows > MANY_ROWS;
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
        boolean isState = holder.stateBytes() > heap / 4;
        NodeCounters earlier = before.get(maker.index());
        boolean multiplies = maker.rowsOut() - earlier.rowsOut() > 2 * (maker.rowsIn() - earlier.rowsIn());
        String advice = isState || (!multiplies && holder.stateBytes() > heap / HEAP_DIVISOR)
                ? "`millrace explain` shows which state must stay in memory. Limit it with a window, an interval join or SET 'table.exec.state.ttl'."
                : multiplies ? FEWER_ROWS : "`millrace status` shows what holds the memory.";
        String what = isState
                ? String.format(
                        Locale.ROOT,
                        "the state of %s takes %,d MB for %,d rows",
                        holder.name(),
                        holder.stateBytes() >> 20,
                        holder.stateRows())
                : String.format(
                        Locale.ROOT,
                        "%s has produced %,d rows at once",
                        maker.name(),
                        maker.rowsOut() - before.get(maker.index()).rowsOut());
        return new MillraceException(
                ErrorCode.EXHAUSTED,
                String.format(Locale.ROOT, "The memory of %,d MB is full: %s", heap >> 20, what),
                advice + " Or add memory: MILLRACE_JAVA_OPTIONS=-Xmx16g.",
                null);
    }

    @Override
    public void close() {
        synchronized (ALL) {
            if (ALL.remove(this) && ALL.isEmpty()) {
                try {
                    HEAP.removeNotificationListener(LISTENER);
                } catch (ListenerNotFoundException e) {
                    throw new IllegalStateException("the first share has added it", e);
                }
            }
        }
    }
}
