package io.millrace.serve.log;

import io.millrace.base.FileTrees;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.table.ServedTable;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of served tables, on one thread: it restores tables, writes checkpoints, and spills tables that take no changes (the
 * follower spills the others). A failure here costs time at the next start, or memory; it never changes an answer silently.
 */
final class Checkpointer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Between two rounds of maintenance while they find next to nothing to do. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long BUSY_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An unchanged checkpoint is renewed too, because its age decides whether it can be used. */
    private static final long RENEWAL_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** How long the files of a table outlast it: it may not be planned yet, or come back. */
    private static final long ORPHAN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long CLOSE_MILLIS = 2_000;

    /** Reading fewer changes from the topic costs a start less than a checkpoint would, so that waits for some intervals. */
    private static final long FEW_CHANGES = 10_000;

    private static final int MAX_SKIPPED_INTERVALS = 9;

    /** Null if files are temporary. */
    private final Liveness.Watch liveness = new Liveness.Watch("maintains the files of served tables");

    private final @Nullable CheckpointDirectory directory;

    private final LogClients clients;
    private final MemoryBudget budget;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Threads.daemonFactory("millrace-serve-checkpoints"));
    private volatile boolean isClosed;

    // The thread's own.
    private final Map<String, Kept> tables = new HashMap<>();
    private final Map<Path, Long> orphanedNanos = new HashMap<>();
    private Future<?> nextTick = CompletableFuture.completedFuture(null);

    /** A table and its topic. */
    interface Source {
        ServedTable table();

        /** Null until the topic exists. */
        @Nullable
        String topicId();

        /** The topic's end offsets now; done when the table has all records below them. */
        CompletableFuture<Map<Integer, Long>> catchUp();

        /** Starts to follow the topic, from the checkpoint if there is one. */
        void start(TableFolder.@Nullable Restored restored, List<EpochHeader> marks);
    }

    /** A time, and the end offsets that the table has reached since. */
    private record Current(long atMillis, Map<Integer, Long> endOffsets) {}

    private static final class Kept {
        final Source source;
        final TableFolder folder;
        CompletableFuture<Void> catchingUp = CompletableFuture.completedFuture(null);

        /** At first the time before loading, which ends before any checkpoint is written. */
        volatile Current current = new Current(System.currentTimeMillis(), Map.of());

        @Nullable
        Checkpoint saved;

        int skippedIntervals;
        boolean isSaveDue;
        boolean isFailing;
        long retryNanos = System.nanoTime();

        Kept(Source source, TableFolder folder) {
            this.source = source;
            this.folder = folder;
        }
    }

    Checkpointer(@Nullable CheckpointDirectory directory, LogClients clients, Duration interval, MemoryBudget budget) {
        this.directory = directory;
        this.clients = clients;
        this.budget = budget;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.execute(() -> tickAfter(BUSY_NANOS));
        var unused = thread.scheduleWithFixedDelay(
                liveness.vital(this::beginCheckpoints),
                interval.toMillis(),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Restores a table in the background, and then starts it. */
    void add(Source source) {
        ServedTable table = source.table();
        Path path =
                directory == null ? null : directory.folderOf(table.descriptor().topic());
        Kept kept = new Kept(source, new TableFolder(path, table.codec()));
        table.memory().spillTo(kept.folder, budget);
        try {
            if (path == null) {
                source.start(null, List.of());
                thread.execute(() -> tables.put(table.descriptor().topic(), kept));
            } else {
                thread.execute(liveness.vital(() -> restore(kept)));
            }
        } catch (RejectedExecutionException e) {
            if (path != null) {
                source.start(null, List.of());
            }
        }
    }

    private void restore(Kept kept) {
        Source source = kept.source;
        ServedTable table = source.table();
        String topic = table.descriptor().topic();
        if (table.hasEnded() || isClosed) {
            source.start(null, List.of());
            return;
        }
        tables.put(topic, kept);
        tickAfter(BUSY_NANOS);
        CheckpointValidator validator = new CheckpointValidator(clients, topic, System.currentTimeMillis());
        try {
            TableFolder.Restored restored = kept.folder.restore(validator, table.memory()::fit);
            source.start(restored, validator.marks());
            kept.saved = restored == null ? null : restored.checkpoint();
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Table '{}' is rebuilt from its topic. Its checkpoint cannot be used: {}",
                    table.descriptor().name(),
                    e.getMessage());
            attempt(kept, kept.folder::clear);
            source.start(null, List.of());
        }
    }

    private void beginCheckpoints() {
        tickAfter(BUSY_NANOS);
        tables.values().removeIf(kept -> kept.source.table().hasEnded());
        for (Kept kept : tables.values()) {
            attempt(kept, () -> kept.folder.deleteUnused(kept.source.table().storedRows()));
            if (directory != null && !kept.isSaveDue) {
                beginCheckpoint(kept);
            }
        }
        try {
            deleteOrphans();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot list the folders of served tables.", e);
        }
    }

    private static void beginCheckpoint(Kept kept) {
        Checkpoint saved = kept.saved;
        if (saved != null
                && Math.abs(kept.source.table().sequence() - saved.sequence()) < FEW_CHANGES
                && kept.skippedIntervals++ < MAX_SKIPPED_INTERVALS) {
            return;
        }
        kept.skippedIntervals = 0;
        long now = System.currentTimeMillis();
        kept.catchingUp = kept.source.catchUp().thenAccept(ends -> kept.current = new Current(now, ends));
        kept.isSaveDue = true;
    }

    private void tickAfter(long nanos) {
        nextTick.cancel(false);
        try {
            nextTick = thread.schedule(liveness.vital(this::tick), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // It is closed.
        }
    }

    private void tick() {
        long startNanos = System.nanoTime();
        tables.values().removeIf(kept -> kept.source.table().hasEnded());
        boolean isBusy = budget.isAnyPipelineLoading();
        for (Kept kept : tables.values()) {
            if (System.nanoTime() - kept.retryNanos >= 0) {
                attempt(kept, () -> maintain(kept));
            }
            isBusy |= kept.isSaveDue;
        }
        tickAfter(isBusy || System.nanoTime() - startNanos >= BUSY_ROUND_NANOS ? BUSY_NANOS : QUIET_NANOS);
    }

    private void maintain(Kept kept) throws IOException {
        ServedTable table = kept.source.table();
        if (kept.folder.isDamaged() || table.hasFailed()) {
            LOG.warn(
                    "Table '{}' is rebuilt from its topic, because one of its files cannot be read.",
                    table.descriptor().name());
            try {
                kept.folder.dropCheckpoint();
            } finally {
                table.reload();
            }
            return;
        }
        if (directory != null && table.descriptor().appendOnly()) {
            kept.folder.spill(table.storedRows());
        }
        if (!isClosed) {
            table.indexes().maintain(table.storedRows(), kept.folder);
            table.memory().maintain();
        }
        if (isClosed || (kept.isSaveDue && kept.catchingUp.isDone())) {
            kept.isSaveDue = false;
            save(kept);
        }
    }

    private void save(Kept kept) throws IOException {
        ServedTable table = kept.source.table();
        String topicId = kept.source.topicId();
        Current current = kept.current;
        ServedTable.Contents contents =
                topicId == null ? null : table.contents(topicId, current.atMillis(), current.endOffsets());
        if (directory == null || contents == null || !isNewer(contents.checkpoint(), kept.saved)) {
            return;
        }
        kept.folder.save(contents.checkpoint(), contents.rows());
        directory.markUsed();
        kept.saved = contents.checkpoint();
        kept.isFailing = false;
    }

    private static boolean isNewer(Checkpoint now, @Nullable Checkpoint saved) {
        return saved == null
                || now.sequence() != saved.sequence()
                || !now.lastRecords().equals(saved.lastRecords())
                || (!now.endOffsets().isEmpty() && !now.endOffsets().equals(saved.endOffsets()))
                || now.currentAtMillis() - saved.currentAtMillis() > RENEWAL_MILLIS;
    }

    @FunctionalInterface
    private interface FileWork {
        void run() throws IOException;
    }

    private static void attempt(Kept kept, FileWork work) {
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            ServedTable table = kept.source.table();
            kept.retryNanos = System.nanoTime() + RETRY_NANOS;
            if (!kept.isFailing) {
                LOG.warn(
                        "The files of table '{}' cannot be written; retrying. Check the free space and the permissions: {}",
                        table.descriptor().name(),
                        e.toString());
            }
            kept.isFailing = true;
        }
    }

    private void deleteOrphans() throws IOException {
        if (directory == null) {
            return;
        }
        Set<Path> used = tables.keySet().stream().map(directory::folderOf).collect(Collectors.toSet());
        orphanedNanos.keySet().removeAll(used);
        long now = System.nanoTime();
        for (Path folder : directory.folders()) {
            if (!used.contains(folder) && now - orphanedNanos.computeIfAbsent(folder, first -> now) > ORPHAN_NANOS) {
                FileTrees.deleteQuietly(folder);
                orphanedNanos.remove(folder);
            }
        }
    }

    /** Writes a last checkpoint of each table, and waits two seconds at most. */
    @Override
    public void close() {
        liveness.close();
        if (isClosed) {
            return;
        }
        isClosed = true;
        thread.execute(this::finish);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.info(
                        "The last checkpoints of served tables are unfinished; the next start reads more of their topics.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void finish() {
        if (directory == null) {
            return;
        }
        tables.values().removeIf(kept -> kept.source.table().hasEnded());
        tables.values().forEach(kept -> attempt(kept, () -> maintain(kept)));
        try {
            directory.close();
        } catch (IOException e) {
            LOG.debug("Cannot release the folder of served tables.", e);
        }
    }
}
