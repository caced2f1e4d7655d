package io.millrace.connect.commits;

import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The commits that are in the log's files and wait for their export. Its monitor is the log's lock. */
final class CommitQueue {
    /** A file of this size is replaced at the next opportunity. The oracles set it to 0, to trim the log after every export. */
    private static final long FILE_BYTES = Long.getLong("millrace.commit-file-bytes", 16 << 20);

    /** From this size on everything is exported, so that the file can go. A recovery has to read no more than a few times as much. */
    private static final long MAX_FILE_BYTES = 256 << 20;

    /** Pipelines wait while this much is not exported. */
    private static final long MAX_PENDING_BYTES = 2 * MAX_FILE_BYTES;

    /** The export starts at this many rows, since it holds their keys in memory. */
    static final long MAX_PENDING_ROWS =
            Math.max(1 << 16, Math.min(1 << 22, Runtime.getRuntime().maxMemory() / 1024));

    private final CommitFiles files;
    private final ExportSchedule<LogWriter, Commit> schedule = new ExportSchedule<>();
    private final long createdNanos = System.nanoTime();
    private final List<LogWriter> released = new ArrayList<>();

    /** How far the commits have read each partition, until that is synced. */
    private final ConcurrentMap<TopicPartition, Long> unsyncedInputs = new ConcurrentHashMap<>();

    private CompletableFuture<Void> nextRound = new CompletableFuture<>();
    private boolean isRoundWanted;
    private boolean wasRoundWanted;
    private boolean isAllWanted;
    private boolean isExporting;
    private boolean isClosed;
    private long waitingRows;
    private volatile long pendingBytes;

    /**
     * One pass of the exporter.
     *
     * @param retired files that are deleted once the disk has their rows in the topics
     * @param released writers that give up their topics then
     */
    record Round(
            ExportSchedule.Due<LogWriter, Commit> due,
            List<CommitFile> retired,
            List<LogWriter> released,
            CompletableFuture<Void> done) {}

    CommitQueue(CommitFiles files) {
        this.files = files;
    }

    private long nowNanos() {
        return System.nanoTime() - createdNanos;
    }

    /** See {@link CommitFiles#append}. Null if the writer has been released. If the commit has rows, the caller has to release their file. */
    synchronized @Nullable Commit append(
            LogWriter writer,
            List<LogWriter.Part> parts,
            Map<ReservedTopic, long[]> ends,
            long epoch,
            Function<List<Chunk>, Commit> commitOf,
            @Nullable List<Chunk.Content> contents)
            throws IOException {
        if (writer.isReleased() || isClosed) {
            return null;
        }
        Commit commit = files.append(parts, ends, epoch, commitOf, contents);
        if (!commit.chunks().isEmpty()) {
            boolean unused = files.newest().retain();
        }
        ends.forEach((topic, end) -> topic.add(commit, end));
        for (CommitInputs.Position input : commit.inputs().positions()) {
            unsyncedInputs.merge(input.partition(), input.end(), Math::max);
        }
        long before = dueNanos();
        schedule.add(writer, commit, writer.exportIntervalNanos(), nowNanos());
        waitingRows += commit.rows();
        pendingBytes += commit.sizeBytes();
        if (dueNanos() < before) {
            notifyAll();
        }
        return commit;
    }

    synchronized CommitFile newestFile() {
        return files.newest();
    }

    /** Returns when the disk has all commits so far and the events that they were computed from, so that a recovery keeps them. */
    void sync(LocalLog log) throws IOException {
        for (Map.Entry<TopicPartition, Long> input : unsyncedInputs.entrySet()) {
            log.syncOutsideOverlay(input.getKey(), input.getValue());
            unsyncedInputs.remove(input.getKey(), input.getValue());
        }
        syncFile();
    }

    /** The same without those events. */
    void syncFile() throws IOException {
        CommitFile newest = newestFile();
        if (newest.hasFrames()) {
            newest.sync();
        }
    }

    long pendingBytes() {
        return pendingBytes;
    }

    boolean isFull() {
        return pendingBytes > MAX_PENDING_BYTES;
    }

    /** Completes when the writer's commits so far are in their topics. */
    synchronized CompletableFuture<Void> export(LogWriter writer) {
        schedule.expedite(writer);
        return requestRound();
    }

    /** Completes when all commits so far are in their topics, with their markers. */
    synchronized CompletableFuture<Void> exportAll() {
        if (schedule.isEmpty() && !isExporting) {
            return CompletableFuture.completedFuture(null);
        }
        isAllWanted = true;
        return requestRound();
    }

    private CompletableFuture<Void> requestRound() {
        isRoundWanted = true;
        notifyAll();
        return nextRound;
    }

    /** Whether somebody waits for the present round, or for the next. */
    synchronized boolean isAwaited() {
        return wasRoundWanted || isRoundWanted || isClosed || isFull();
    }

    /** The writer commits no more, and gives up its topics after the next round. */
    synchronized void release(LogWriter writer) {
        if (writer.markReleased()) {
            released.add(writer);
            notifyAll();
        }
    }

    /** The next round is the last one. */
    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    private boolean needsNewFile() {
        return isClosed || !released.isEmpty() || files.newest().size() >= MAX_FILE_BYTES;
    }

    private long dueNanos() {
        return isRoundWanted || needsNewFile() || waitingRows >= MAX_PENDING_ROWS ? 0 : schedule.nextNanos();
    }

    synchronized void awaitDue() throws InterruptedException {
        for (long left = dueNanos() - nowNanos(); left > 0; left = dueNanos() - nowNanos()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Waits before a failed round is repeated. */
    synchronized void pause(long millis) throws InterruptedException {
        long endNanos = nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!isClosed && nowNanos() < endNanos) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - nowNanos());
        }
    }

    synchronized Round take() throws IOException {
        CommitFile newest = files.newest();
        boolean takesAll = isAllWanted || needsNewFile() || waitingRows >= MAX_PENDING_ROWS;
        List<CommitFile> retired = needsNewFile() && newest.hasFrames() ? List.of(files.roll()) : List.of();
        ExportSchedule.Due<LogWriter, Commit> due = schedule.take(nowNanos(), takesAll);
        if (due.syncs()
                && !schedule.hasCommits()
                && files.newest().hasFrames()
                && files.newest().size() >= FILE_BYTES) {
            retired = tryRoll();
        }
        due.commits().values().forEach(commits -> commits.forEach(commit -> waitingRows -= commit.rows()));
        Round round = new Round(due, retired, List.copyOf(released), nextRound);
        released.clear();
        nextRound = new CompletableFuture<>();
        wasRoundWanted = isRoundWanted;
        isRoundWanted = false;
        isAllWanted = false;
        isExporting = true;
        return round;
    }

    private List<CommitFile> tryRoll() {
        try {
            return List.of(files.roll());
        } catch (IOException e) {
            return List.of(); // a roll that is needed reports it
        }
    }

    /** @param costNanos see {@link ExportSchedule#ticked} */
    synchronized void finish(Round round, long costNanos) {
        isExporting = false;
        long bytes = 0;
        for (List<Commit> commits : round.due().commits().values()) {
            bytes += commits.stream().mapToLong(Commit::sizeBytes).sum();
        }
        pendingBytes -= bytes;
        if (round.due().isTick()) {
            schedule.ticked(nowNanos(), costNanos);
        }
    }
}
