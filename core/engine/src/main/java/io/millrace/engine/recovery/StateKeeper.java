package io.millrace.engine.recovery;

import io.millrace.base.FileAppend;
import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.dataflow.Steps;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.spill.MemoryPool;
import io.millrace.state.StateOutput;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what a pipeline needs to go on after a crash: the record of an epoch before anything of it leaves, and snapshots in
 * the background. A snapshot counts when all its epochs have arrived at their destinations; until then the one before does.
 *
 * <p>When a disk is full, snapshots fail and are tried again later; an epoch waits, since one without a record could not be run
 * again.
 */
public final class StateKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateKeeper.class);
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StateFolder folder;
    private final List<String> nodes;
    private final EpochLog log;
    private final boolean isSynced;

    /** The last epoch whose record is written, if perhaps not on the disk. */
    private long recorded;

    private volatile @Nullable Job job;

    /** What is to be written for snapshots, in order. */
    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();

    private final AtomicLong queuedBytes = new AtomicLong();
    private final MemoryPool.Lease queuedMemory = MemoryPool.SNAPSHOTS.lease();

    /** By sink that remembers its epochs, the last one of which rows have arrived. */
    private final Map<Integer, Long> delivered = new ConcurrentHashMap<>();

    /** Of the steps: what the next snapshot can build on. */
    private SnapshotWriter.@Nullable Written newest;

    private volatile @Nullable Listener listener;
    private volatile boolean isClosed;
    private volatile long completed;
    private volatile @Nullable String waitingFor;
    private volatile @Nullable Saved last;
    private volatile @Nullable String snapshotFailure;

    /**
     * A snapshot that counts.
     *
     * @param epoch the first epoch that is run again on top of it
     * @param atMillis when it was whole
     * @param bytes size of the state
     * @param writtenBytes what was written of it: what was new since the snapshot before, or all
     * @param tookMillis from its first part until it was on the disk; -1 if an earlier run has written it
     * @param pauseNanos the longest time for which an epoch had to wait for it
     */
    public record Saved(long epoch, long atMillis, long bytes, long writtenBytes, long tookMillis, long pauseNanos) {}

    /**
     * @param nodes names of the graph's nodes
     * @param firstEpoch the first epoch that is run, perhaps again
     * @param nextEpoch the next epoch that gets a record
     * @param arrived the last epoch that had arrived everywhere, though a power failure may have taken it since
     * @param remembered by sink that remembers its epochs, the last one that is there
     * @param isSynced whether a record counts only when it is on the disk
     */
    public StateKeeper(
            StateFolder folder,
            List<String> nodes,
            long firstEpoch,
            long nextEpoch,
            long arrived,
            Map<Integer, Long> remembered,
            boolean isSynced) {
        this.folder = folder;
        this.delivered.putAll(remembered);
        this.isSynced = isSynced;
        this.recorded = nextEpoch - 1;
        this.nodes = nodes;
        this.log = new EpochLog(folder, nodes, nextEpoch);
        log.hadArrived(arrived);
        this.completed = firstEpoch - 1;
    }

    /** Takes part in snapshots, on the thread that writes them. */
    public interface Listener {
        /** The snapshot will count once this has returned; what belongs to its epochs has to be on the disk by then. */
        void beforeSnapshotCounts() throws IOException;

        /** @param settled the last epoch that no recovery will replay */
        void afterSnapshot(long settled);
    }

    /** Called before the first snapshot. */
    public void listen(Listener newListener) {
        listener = newListener;
    }

    /** When this returns, no power failure takes the records so far. */
    public void syncRecords() throws IOException {
        log.sync();
    }

    /** The records since the last call, for a write-ahead log; null if the disk has them. */
    public @Nullable FileAppend takeUnsyncedRecords() throws IOException {
        return isSynced ? null : log.takeUnsynced();
    }

    /** Snapshots are written in the background from now on. */
    public void start() {
        Job started = Scheduler.SNAPSHOTS.add(folder.lineage().pipeline() + "-state", this::write);
        job = started;
        if (!steps.isEmpty()) {
            started.wake();
        }
    }

    private long write() {
        return step() && !steps.isEmpty() ? 0 : Scheduler.NEVER;
    }

    /** Writes the next bit of a snapshot; whether there was one. From any thread: whoever waits for a snapshot helps. */
    public boolean step() {
        synchronized (steps) {
            Runnable next = steps.poll();
            if (next != null) {
                next.run();
            }
            return next != null;
        }
    }

    /**
     * Keeps the record of an epoch; called before anything of it leaves, in the order of epochs.
     *
     * @return whether it could be written; if not, the epoch has to wait and to be tried again
     */
    public boolean record(EpochRecord epoch) {
        return tryWriting(() -> {
            if (epoch.epoch() > recorded) {
                log.append(epoch);
                recorded = epoch.epoch();
            }
            folder.updateMirror();
            if (isSynced) {
                log.sync();
            }
            Steps.done("epoch recorded");
        });
    }

    /** Writes something that an epoch has to wait for; returns whether that was possible. */
    public boolean tryWriting(Step step) {
        try {
            step.run();
            waitingFor = null;
            return true;
        } catch (IOException e) {
            if (waitingFor == null) {
                LOG.warn(
                        "The pipeline waits, since its state folder cannot be written ({}): {}",
                        folder.path(),
                        e.toString());
            }
            waitingFor = "room in " + folder.path() + " (" + e.getMessage() + ")";
            return false;
        }
    }

    /**
     * All epochs up to this one have arrived at their destinations, but for those that gather rows and remember what they have.
     *
     * @param sinks those that remember their epochs and got rows of this one
     * @param isNew whether that is not written down yet
     */
    public void arrived(long epoch, List<Integer> sinks, boolean isNew) {
        sinks.forEach(sink -> delivered.put(sink, epoch));
        if (!isNew) {
            return;
        }
        try {
            log.arrived(epoch);
            Steps.done("arrival recorded");
        } catch (IOException e) {
            LOG.debug("The delivery of epoch {} could not be recorded; it may be delivered again.", epoch, e);
        }
    }

    /**
     * All epochs up to this one have arrived everywhere, so that none of them is run again on top of a later state.
     *
     * @param sinks those that had gathered rows of this one
     */
    public void completed(long epoch, List<Integer> sinks) {
        sinks.forEach(sink -> delivered.put(sink, epoch));
        completed = epoch;
    }

    /** What is waited for; null while nothing is. */
    public @Nullable String waitingFor() {
        return waitingFor;
    }

    /** Null unless sinks have results of lost events. */
    public @Nullable LostInput lostInput() {
        return LostInput.in(folder);
    }

    /** The newest snapshot; null if there is none yet. */
    public @Nullable Saved last() {
        return last;
    }

    /** The pipeline goes on from a snapshot of an earlier run. */
    public void goesOnFrom(SavedState saved) {
        last = saved.snapshot();
    }

    /** Why the newest snapshot could not be written; null if it could. */
    public @Nullable String snapshotFailure() {
        return snapshotFailure;
    }

    /** Bytes of parts that are not on the disk yet. */
    long queuedBytes() {
        return queuedBytes.get();
    }

    /** Whether another part may wait for the disk. One always may. */
    public boolean hasRoom(long maxQueuedBytes) {
        long queued = queuedBytes();
        return queued == 0 || (queued < maxQueuedBytes && !queuedMemory.isFull());
    }

    /**
     * Begins a snapshot.
     *
     * @param firstEpoch the next epoch, from which on they are run again after a restart
     * @param sources where the sources are
     */
    public Snapshot begin(long firstEpoch, Map<Integer, Frontier> sources) {
        log.newFileFrom(firstEpoch);
        Snapshot snapshot = new Snapshot(firstEpoch);
        snapshot.add(SavedState.sources(nodes, sources));
        return snapshot;
    }

    /** A snapshot that is being written. Used by one thread; written in steps. */
    public final class Snapshot {
        private final long firstEpoch;
        private final long begunNanos = System.nanoTime();
        private volatile long pauseNanos;

        // Of the steps.
        private @Nullable SnapshotWriter writer;
        private boolean hasFailed;

        private Snapshot(long firstEpoch) {
            this.firstEpoch = firstEpoch;
        }

        public void add(StateOutput part) {
            run(
                    part.size(),
                    () -> {
                        if (writer == null) {
                            writer = new SnapshotWriter(folder, firstEpoch, newest);
                            newest = null; // should this one fail, the next is whole
                        }
                        writer.write(part);
                        Steps.done("part written");
                    },
                    part::release);
        }

        /** The next epoch had to wait for so long while parts were taken. */
        public void paused(long nanos) {
            pauseNanos = Math.max(pauseNanos, nanos);
        }

        /** Whether all epochs that are in it have arrived, so that {@link #finish} may be called. */
        public boolean canCount(long lastEpoch) {
            return completed >= lastEpoch;
        }

        /**
         * Nothing more comes.
         *
         * @param lastEpoch the last epoch that is in any part
         */
        public void finish(long lastEpoch) {
            Map<Integer, Long> at = new HashMap<>(delivered);
            run(0, () -> {
                SnapshotWriter whole = writer;
                if (whole == null) {
                    throw new IllegalStateException("a snapshot without parts");
                }
                whole.write(SavedState.end(nodes, lastEpoch, at));
                SnapshotWriter.Written written = whole.finish();
                whole.close();
                Steps.done("snapshot written");
                List<Long> records = folder.epochFiles();
                if (!records.isEmpty()) { // without those of its epochs it would not count after a power failure
                    folder.files().sync(StateFolder.epochs(records.get(records.size() - 1)));
                }
                Listener told = listener;
                if (told != null) {
                    told.beforeSnapshotCounts();
                }
                folder.files().rename(StateFolder.newSnapshot(firstEpoch), StateFolder.snapshot(firstEpoch));
                Steps.done("snapshot renamed");
                folder.tidyUp();
                Steps.done("folder tidied up");
                if (told != null) {
                    told.afterSnapshot(Collections.min(folder.snapshots()) - 1);
                }
                long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
                newest = written;
                last = new Saved(
                        firstEpoch,
                        System.currentTimeMillis(),
                        written.stateBytes(),
                        written.fileBytes(),
                        tookMillis,
                        pauseNanos);
                snapshotFailure = null;
            });
        }

        /** Waits until it counts, or has failed. */
        public void await() throws InterruptedException {
            while (step()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException("a snapshot is given up");
                }
            }
        }

        private void run(long bytes, Step step) {
            run(bytes, step, () -> {});
        }

        /** @param release runs afterwards, whether the step has run or not */
        private void run(long bytes, Step step, Runnable release) {
            if (isClosed) {
                release.run();
                return;
            }
            queuedBytes.addAndGet(bytes);
            queuedMemory.add(bytes);
            steps.add(() -> {
                try {
                    if (!hasFailed) {
                        step.run();
                    }
                } catch (IOException | RuntimeException e) {
                    hasFailed = true;
                    String reason = e instanceof FileSystemException file && file.getReason() != null
                            ? file.getReason()
                            : String.valueOf(e.getMessage());
                    if (!reason.equals(snapshotFailure)) { // it is tried again and again
                        LOG.warn(
                                "No snapshot can be written, so that a restart would take longer ({}): {}",
                                folder.path(),
                                reason);
                    }
                    snapshotFailure = reason;
                    abandon();
                } finally {
                    release.run();
                    queuedMemory.add(-bytes);
                    queuedBytes.addAndGet(-bytes); // only now, so that the next large part can reuse these chunks
                }
            });
            Job own = job;
            if (own != null) {
                own.wake();
            }
        }

        private void abandon() {
            try {
                if (writer != null) {
                    writer.close();
                }
                folder.files().delete(StateFolder.newSnapshot(firstEpoch));
            } catch (IOException e) {
                LOG.debug("An incomplete snapshot could not be deleted.", e);
            }
        }
    }

    /** Writes to the state folder. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** Writes what there is still to write, if that takes little time; then the folder is free for another process. */
    @Override
    public void close() {
        close(() -> {});
    }

    /** The same; {@code others} write to the folder too, and are closed before it is given back. */
    public void close(Closeable others) {
        queuedMemory.close();
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < CLOSE_NANOS && step()) {}
        isClosed = true;
        steps.clear();
        Job own = job;
        if (own != null) {
            own.close();
        }
        synchronized (steps) { // what is being written belongs to the folder
            try (others) {
                log.close();
            } catch (IOException e) {
                LOG.debug("The records of epochs could not be closed.", e);
            } finally {
                folder.close();
            }
        }
    }
}
