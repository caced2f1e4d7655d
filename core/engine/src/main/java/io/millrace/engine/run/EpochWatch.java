package io.millrace.engine.run;

import io.millrace.base.DiskSpace;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts the rows and CPU time of a dataflow while its epochs run, and ends an epoch that is canceled or would fill the disk. Thread-safe. */
@NullMarked
final class EpochWatch {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONG_EPOCH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Only an epoch in which an operator emits so many rows more than it takes is blamed for the disk. Others wait for room. */
    private static final long MANY_ROWS = 4L * Limits.EPOCH_ROWS;

    private final List<String> names;
    private final Supplier<List<DiskSpace>> disks;
    private final Runnable onLook;
    private final LongSupplier clockNanos;

    // By node, since the start.
    private final AtomicLongArray rowsIn;
    private final AtomicLongArray rowsOut;
    private final AtomicLongArray cpuNanos;

    private final AtomicLong revisedRows = new AtomicLong();
    private volatile boolean isCanceled;
    private volatile long nextLookNanos;
    private volatile long beganNanos;

    /** Null until the running epoch has lasted for one look. */
    private volatile @Nullable Baseline baseline;

    /** By node, how many looks have found it working in this epoch. Guarded by this. */
    private final int[] samples;

    private record Baseline(List<DiskSpace> disks, List<Long> surplus) {}

    /**
     * @param names of the nodes
     * @param disks those to which an epoch spills
     * @param onLook runs now and then during a long epoch
     */
    EpochWatch(List<String> names, Supplier<List<DiskSpace>> disks, Runnable onLook, LongSupplier clockNanos) {
        this.names = names;
        this.disks = disks;
        this.onLook = onLook;
        this.clockNanos = clockNanos;
        this.rowsIn = new AtomicLongArray(names.size());
        this.rowsOut = new AtomicLongArray(names.size());
        this.cpuNanos = new AtomicLongArray(names.size());
        this.samples = new int[names.size()];
    }

    void beginEpoch() {
        revisedRows.set(0);
        beganNanos = clockNanos.getAsLong();
        nextLookNanos = beganNanos + LOOK_NANOS;
        baseline = null;
    }

    void endEpoch() {
        if (baseline != null) {
            baseline = null;
            onLook.run();
        }
    }

    void cancel() {
        isCanceled = true;
    }

    void took(int node, int rows) {
        rowsIn.addAndGet(node, rows);
    }

    void worked(int node, long nanos) {
        cpuNanos.addAndGet(node, nanos);
    }

    long cpuNanos(int node) {
        return cpuNanos.get(node);
    }

    void emitted(int node, int rows) {
        rowsOut.addAndGet(node, rows);
        check(node);
    }

    /** Counts the updates and deletions that an operator with state has emitted. */
    void revised(Batch batch) {
        int rows = 0;
        for (int row = 0; row < batch.size(); row++) {
            rows += batch.rowKind(row) == Batch.UPDATE_AFTER || batch.rowKind(row) == Batch.DELETE ? 1 : 0;
        }
        revisedRows.addAndGet(rows);
    }

    /** Of the last epoch. */
    long revisedRows() {
        return revisedRows.get();
    }

    /** Called by a working node after about a batch of work. */
    void check(int node) {
        if (isCanceled) {
            throw new EpochCanceledException();
        } else if (clockNanos.getAsLong() - nextLookNanos >= 0) {
            look(node);
        }
    }

    private synchronized void look(int node) {
        nextLookNanos = clockNanos.getAsLong() + LOOK_NANOS;
        Baseline first = baseline;
        if (first == null) {
            Arrays.fill(samples, 0);
            baseline = new Baseline(
                    disks.get(),
                    IntStream.range(0, names.size()).mapToObj(this::surplus).toList());
        } else {
            checkDisks(first);
        }
        samples[node]++;
        onLook.run();
    }

    /** An epoch may take half of what was free above the reserve. */
    private void checkDisks(Baseline first) {
        int node = greatest(each -> surplus(each) - first.surplus.get(each));
        long rows = surplus(node) - first.surplus.get(node);
        List<DiskSpace> now = rows > MANY_ROWS ? disks.get() : List.of();
        for (int i = 0; i < now.size(); i++) {
            DiskSpace disk = now.get(i);
            long usedBytes = first.disks.get(i).freeBytes() - disk.freeBytes();
            if (usedBytes > Math.max(disk.reserveBytes() / 4, disk.freeBytes() - disk.reserveBytes())) {
                throw new MillraceException(
                        ErrorCode.EXHAUSTED,
                        String.format(
                                Locale.ROOT,
                                "%s has produced more than %,d rows in one epoch, which would fill the disk of %s: it has taken %,d MB, and %,d MB are free",
                                names.get(node),
                                rows,
                                disk.folder(),
                                usedBytes >> 20,
                                disk.freeBytes() >> 20),
                        MemoryShare.FEWER_ROWS + " If all these rows are wanted, enlarge the disk.",
                        null);
            }
        }
    }

    private long surplus(int node) {
        return rowsOut.get(node) - rowsIn.get(node);
    }

    private int greatest(ToLongFunction<Integer> measure) {
        return IntStream.range(0, names.size())
                .boxed()
                .max(Comparator.comparingLong(measure))
                .orElseThrow();
    }

    /** Counters from between two epochs, with the rows and CPU time up to now. */
    NodeCounters current(NodeCounters node) {
        return new NodeCounters(
                node.index(),
                node.planNodeId(),
                node.name(),
                rowsIn.get(node.index()),
                rowsOut.get(node.index()),
                node.lateRows(),
                node.stateRows(),
                node.stateBytes(),
                node.watermarkMillis(),
                cpuNanos(node.index()));
    }

    /** A sentence for the pipeline's status; null unless an epoch has been running for long. */
    synchronized @Nullable String describe() {
        long nanos = clockNanos.getAsLong() - beganNanos;
        return baseline == null || nanos < LONG_EPOCH_NANOS
                ? null
                : "One epoch has been running for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " seconds, mostly in "
                        + names.get(greatest(node -> samples[node])) + ".";
    }
}
