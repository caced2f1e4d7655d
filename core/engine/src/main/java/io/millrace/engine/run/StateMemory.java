package io.millrace.engine.run;

import io.millrace.dataflow.Operator;
import io.millrace.engine.graph.GraphNode;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state of a dataflow within its share of the {@link MemoryBudget}. Each node with state has an account. An instance evicts by
 * itself, on its worker, when it has grown while its node holds too much; {@link #relieve} catches what that misses.
 */
final class StateMemory implements AutoCloseable {
    /** An instance is measured again after one row for so many bytes that it holds. */
    private static final int BYTES_PER_UNMEASURED_ROW = 8192;

    /** A row may load many rows from disk. */
    private static final int SPILLED_ROW_WEIGHT = 16;

    /** Snapshots and evictions copy an instance, so none may hold more than this fraction of the budget. */
    private static final int MAX_INSTANCE_DIVISOR = 3;

    /** This fraction of what a node may hold is for the filters and indexes of its files. */
    private static final int CACHE_DIVISOR = 3;

    /** Less is not worth a file, unless the budget is tiny. */
    private static final long MIN_EVICTED_BYTES = 1 << 18;

    /** A project has about a thousand instances, each of which may keep that much. */
    private static final int MIN_EVICTED_DIVISOR = 4096;

    private static final int MIN_BUDGET_BYTES = 256;

    /** The part of a pipeline that holds the input of a large step, and the rows that its epoch has spilled. */
    private static final String IN_FLIGHT = "rows in flight";

    /** An instance may always hold this much, so a small one never fails because of a large one. */
    private static final long MIN_PINNED_BYTES = 16L << 20;

    private final String pipeline;
    private final SpillFolder folder = new SpillFolder();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private MemoryBudget budget = MemoryBudget.ofProcess();
    private final BatchStore batches = new BatchStore(folder, budget.waitingRows());
    private MemoryBudget.@Nullable Account inFlight;
    private long inputBytes;
    private volatile boolean isLoading;
    private boolean isFirstLoad;
    private volatile boolean isPressed;
    private volatile Runnable onPressure = () -> {};

    StateMemory(String pipeline) {
        this.pipeline = pipeline;
    }

    SpillFolder folder() {
        return folder;
    }

    BatchStore batches() {
        return batches;
    }

    /** For batches that wait across epochs; the caller closes it. */
    BatchStore newLastingStore() {
        return new BatchStore(folder, budget.waitingRows(), true);
    }

    /** Called before the first epoch. */
    void use(MemoryBudget newBudget) {
        budget = newBudget;
        batches.use(newBudget.waitingRows());
    }

    /** A large step holds so much input, for which state has to make room; 0 when it is over. Between epochs. */
    void holdInput(long bytes, boolean isCatchingUp) {
        inputBytes = bytes;
        if (isLoading != (bytes > 0)) {
            isLoading = bytes > 0;
            nodes.values().forEach(Node::updateWeight);
            isFirstLoad = isLoading && isCatchingUp;
        }
        reportInFlight();
    }

    /** From any thread of an epoch, or between epochs. */
    synchronized void reportInFlight() {
        long diskBytes = batches.diskBytes();
        if (inputBytes > 0 || diskBytes > 0) {
            if (inFlight == null) {
                inFlight =
                        budget.open(new MemoryBudget.Owner(MemoryBudget.Kind.PIPELINE, pipeline, IN_FLIGHT), () -> {});
            }
            inFlight.report(inputBytes, inputBytes, diskBytes);
        } else if (inFlight != null) {
            inFlight.close();
            inFlight = null;
        }
    }

    /** @param wake has {@link #relieve} called soon; from any thread */
    void onPressure(Runnable wake) {
        onPressure = wake;
    }

    /** Whether a large step runs in a pipeline that has not caught up yet. Between epochs. */
    boolean isFirstLoad() {
        return isFirstLoad;
    }

    Share add(GraphNode node, Operator operator) {
        Node ofNode = nodes.computeIfAbsent(node.index(), index -> new Node(node));
        Share share = new Share(ofNode, operator);
        ofNode.shares.add(share);
        return share;
    }

    /** Measures all instances; the next {@link #relieve} evicts what is too much. */
    void measureAll() {
        for (Node node : nodes.values()) {
            node.shares.forEach(Share::measure);
            node.report();
        }
        isPressed = true;
    }

    /** Evicts if that was asked for, the largest instances first. Between epochs. */
    void relieve() {
        if (!isPressed) {
            return;
        }
        isPressed = false;
        for (Node node : nodes.values()) {
            if (node.excessBytes() > 0) {
                List<Share> bySize = new ArrayList<>(node.shares);
                bySize.sort(Comparator.comparingLong(share -> -share.bytes));
                bySize.forEach(Share::evictIfNeeded);
            }
        }
    }

    /** Whether any state is on disk. Between epochs. */
    boolean hasSpilled() {
        return nodes.values().stream().flatMap(node -> node.shares.stream()).anyMatch(share -> share.cold.isUsed());
    }

    /** What cannot move to disk, or has not although it exceeds the whole budget. */
    long unmovableBytes() {
        long pinned = 0;
        long movable = 0;
        for (Node node : nodes.values()) {
            synchronized (node) {
                pinned += node.pinnedBytes;
                movable += node.bytes - node.pinnedBytes;
            }
        }
        return pinned + Math.max(0, movable - budget.limitBytes());
    }

    @Override
    public void close() {
        for (Node node : nodes.values()) {
            node.shares.forEach(share -> share.cold.close());
            node.close();
        }
        batches.close();
        holdInput(0, false);
        folder.close();
    }

    /** All instances of a node; they run on several threads at once. */
    private final class Node {
        private final MemoryBudget.Owner owner;
        private final boolean hasState;
        private final Set<Share> shares = new LinkedHashSet<>();
        private MemoryBudget.@Nullable Account account;
        private boolean isClosed;
        private long bytes;
        private long pinnedBytes;
        private long diskBytes;

        Node(GraphNode node) {
            this.owner = new MemoryBudget.Owner(MemoryBudget.Kind.PIPELINE, pipeline, node.name());
            this.hasState = node instanceof GraphNode.OperatorNode operator
                    && !operator.factory().stateDescription().isEmpty();
        }

        synchronized void change(long moreBytes, boolean arePinned, long moreDiskBytes) {
            bytes += moreBytes;
            pinnedBytes += arePinned ? moreBytes : 0;
            diskBytes += moreDiskBytes;
        }

        synchronized void report() {
            if (account == null && !isClosed && (hasState || bytes > MIN_EVICTED_BYTES)) {
                account = budget.open(owner, () -> {
                    isPressed = true;
                    onPressure.run();
                });
                updateWeight();
            }
            if (account != null) {
                account.report(bytes, pinnedBytes, diskBytes);
            }
        }

        synchronized void updateWeight() {
            if (account != null) {
                account.setLoading(isLoading);
            }
        }

        synchronized long allowedBytes() {
            return account == null ? Long.MAX_VALUE : account.allowedBytes();
        }

        synchronized long excessBytes() {
            return bytes - allowedBytes();
        }

        synchronized long bytes() {
            return bytes;
        }

        synchronized void close() {
            isClosed = true;
            if (account != null) {
                account.close();
            }
        }
    }

    /** One instance. Used by whichever thread runs it. */
    final class Share {
        private final Node node;
        private final Operator operator;
        private final ColdState cold = new ColdState(folder, ColdState.Sizes.DEFAULT);
        private Operator.Eviction eviction = Operator.Eviction.NEVER;
        private long bytes;
        private long diskBytes;
        private long unmeasuredRows;

        /** What was left after the last eviction, if that freed next to nothing; the next waits until there is more. */
        private long floorBytes;

        private Share(Node node, Operator operator) {
            this.node = node;
            this.operator = operator;
        }

        BatchStore batches() {
            return batches;
        }

        /** Whether it has state, and a large step runs. */
        boolean isLoadingState() {
            return isLoading && node.hasState;
        }

        ColdState cold() {
            return cold;
        }

        /** Half of what others leave of the budget, since growing arrays and snapshots copy the state. */
        boolean canPin(long wantedBytes) {
            if (wantedBytes <= MIN_PINNED_BYTES) {
                return true;
            }
            long ofOthers = budget.usage().stream()
                    .filter(usage -> !usage.owner().equals(node.owner)
                            && !usage.owner().part().equals(IN_FLIGHT))
                    .mapToLong(MemoryBudget.Usage::pinnedBytes)
                    .sum();
            return wantedBytes <= (budget.limitBytes() - ofOthers) / 2;
        }

        /** Its instance is removed. Between epochs. */
        void release() {
            node.shares.remove(this);
            node.change(-bytes, eviction == Operator.Eviction.NEVER, -diskBytes);
            cold.close();
        }

        void afterOpen() {
            eviction = operator.eviction();
        }

        void afterBatch(int rows) {
            unmeasuredRows += cold.isUsed() ? (long) rows * SPILLED_ROW_WEIGHT : rows;
            if (eviction == Operator.Eviction.BETWEEN_BATCHES) {
                afterEpoch();
            }
        }

        void afterRestore() {
            fit();
        }

        void afterEpoch() {
            if (eviction == Operator.Eviction.NEVER) {
                return;
            } else if (budget.limitBytes() < MIN_BUDGET_BYTES) { // nothing fits
                operator.evict(0);
                cold.store().limitMemory(0);
            } else if (unmeasuredRows > bytes / BYTES_PER_UNMEASURED_ROW) {
                fit();
            }
        }

        /** Evicts if its node holds too much, unless other instances hold much more. */
        private void fit() {
            measure();
            node.report();
            if (bytes * node.shares.size() >= node.bytes() / 4 * 3) {
                evictIfNeeded();
            }
        }

        private void measure() {
            long before = bytes;
            long diskBefore = diskBytes;
            bytes = operator.stateBytes();
            diskBytes = cold.isUsed() ? cold.store().diskBytes() : 0;
            unmeasuredRows = 0;
            node.change(bytes - before, eviction == Operator.Eviction.NEVER, diskBytes - diskBefore);
        }

        private void evictIfNeeded() {
            long limit = budget.limitBytes();
            long excess = node.excessBytes();
            if (eviction == Operator.Eviction.NEVER || (excess <= 0 && bytes <= limit / MAX_INSTANCE_DIVISOR)) {
                return;
            }
            long storeBytes = cold.isUsed() ? cold.store().memoryBytes() : 0;
            long minimum = Math.min(MIN_EVICTED_BYTES, 1 + limit / MIN_EVICTED_DIVISOR);
            long allowed = Math.min(node.allowedBytes(), limit);
            if (bytes - storeBytes > floorBytes + minimum) {
                operator.evict(Math.min(0.5, 0.8 * allowed / node.bytes()));
                long left = operator.stateBytes() - cold.store().memoryBytes();
                floorBytes = left > (bytes - storeBytes) / 10 * 9 ? left : 0;
            }
            if (cold.isUsed()) {
                cold.store().limitMemory(allowed / CACHE_DIVISOR / node.shares.size());
            }
            measure();
            node.report();
        }
    }
}
