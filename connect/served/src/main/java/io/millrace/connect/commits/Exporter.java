package io.millrace.connect.commits;

import io.millrace.base.CpuShares;
import io.millrace.base.DiskSpace;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that exports commits, and deletes the files that are no longer needed. Nothing interrupts it, since it uses the broker's files. */
final class Exporter {
    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);
    private static final long RETRY_MILLIS = 500;
    private static final long LARGE_ROUND_ROWS = 30_000;

    /** How many times as large as its columns the JSON of a row is taken to be, at most. */
    private static final int JSON_FACTOR = 16;

    private final Liveness.Watch liveness = new Liveness.Watch("exports served tables to their topics");
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final LocalLog log;
    private final CommitQueue queue;
    private final Export export;
    private final Predicate<String> needsEveryChange;
    private final Thread thread = Threads.daemon("millrace-export", liveness.vital(this::run));
    private volatile @Nullable String problem;

    // What is left of the present round.
    private final Queue<Map.Entry<LogWriter, List<Commit>>> writers = new ArrayDeque<>();
    private final Queue<CommitFile> retired = new ArrayDeque<>();
    private CommitQueue.@Nullable Round round;

    // Of the present round.
    private boolean isLargeRound;
    private long otherThreadsNanos;

    Exporter(LocalLog log, CommitQueue queue, Predicate<String> needsEveryChange) {
        this.log = log;
        this.queue = queue;
        this.export = new Export(log, this::encode);
        this.needsEveryChange = needsEveryChange;
    }

    void start() {
        thread.start();
    }

    /** Why nothing can be exported now; null if it can. */
    @Nullable
    String problem() {
        return problem;
    }

    private void run() {
        try {
            for (boolean isLast = false; !isLast; ) {
                if (round == null) {
                    queue.awaitDue();
                }
                boolean isClosed = queue.isClosed();
                boolean isNew = round == null;
                isLast = tryRound() ? isClosed && isNew : isClosed;
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("The export was interrupted.", e);
        } finally {
            closeFiles();
        }
    }

    private boolean tryRound() throws InterruptedException {
        try {
            log.awaitWritable();
            CommitQueue.Round present = round == null ? begin(queue.take()) : round;
            queue.finish(present, carryOut(present));
            round = null;
            if (problem != null) {
                LOG.info("Served tables are exported to their topics again.");
            }
            problem = null;
            present.released().forEach(LogWriter::finishRelease);
            present.done().complete(null);
            return true;
        } catch (IOException | KafkaException e) {
            if (problem == null && !queue.isClosed()) {
                LOG.warn("Served tables cannot be exported to their topics; their pipelines wait: {}", e.toString());
            }
            problem = String.valueOf(e.getMessage());
            queue.pause(RETRY_MILLIS);
            return false;
        }
    }

    private CommitQueue.Round begin(CommitQueue.Round next) {
        writers.addAll(next.due().commits().entrySet());
        retired.addAll(next.retired());
        round = next;
        return next;
    }

    private static boolean isLarge(CommitQueue.Round round) {
        return round.due().commits().values().stream()
                        .flatMap(List::stream)
                        .mapToLong(Commit::rows)
                        .sum()
                >= LARGE_ROUND_ROWS;
    }

    /** A large round is a backlog, until a consumer or a pipeline waits for it. */
    private void encode(Export.Encoding encoding) throws IOException {
        if (!isLargeRound || queue.isAwaited()) {
            encoding.run();
            return;
        }
        Thread own = Thread.currentThread();
        try {
            otherThreadsNanos += CpuShares.ofProcess().runAsBacklog(() -> {
                long before = threads.getCurrentThreadCpuTime();
                try {
                    encoding.run();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return Thread.currentThread().equals(own) ? 0 : threads.getCurrentThreadCpuTime() - before;
            });
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Returns its CPU time, with the corrections of {@link Export#write}. */
    private long carryOut(CommitQueue.Round present) throws IOException {
        isLargeRound = isLarge(present);
        otherThreadsNanos = 0;
        long cpuNanos = threads.getCurrentThreadCpuTime();
        DiskSpace space = log.diskSpace();
        if (!writers.isEmpty() && space.isCritical() && queue.pendingBytes() * JSON_FACTOR > space.freeBytes()) {
            throw new IOException(space.problem()); // Kafka does not survive a full disk
        }
        queue.sync(log); // a row in a topic cannot be taken back
        long correctionNanos = 0;
        for (; !writers.isEmpty(); writers.remove()) {
            LogWriter writer = writers.element().getKey();
            List<Commit> commits = writers.element().getValue();
            correctionNanos += export.write(commits, writer.exportsEveryChange() ? topic -> true : needsEveryChange);
            writer.exported(commits);
            Steps.done("commits exported");
        }
        if (present.due().syncs()) {
            export.writeMarkers();
        }
        if (!retired.isEmpty()) {
            export.sync();
            Steps.done("export synced");
        }
        for (; !retired.isEmpty(); retired.remove()) {
            retired.element().delete();
        }
        return Math.max(0, threads.getCurrentThreadCpuTime() - cpuNanos + otherThreadsNanos + correctionNanos);
    }

    /** What was not exported stays for the next start. */
    private void closeFiles() {
        retired.forEach(CommitFile::release);
        CommitFile newest = queue.newestFile();
        try {
            if (newest.hasFrames()) {
                newest.release();
            } else {
                newest.delete();
            }
        } catch (IOException e) {
            newest.release();
            LOG.debug("Cannot delete {}.", newest.path(), e);
        }
    }

    /** Waits for the last round, at most this long. */
    void awaitEnd(long millis) {
        liveness.close();
        Threads.join(thread, millis);
    }
}
