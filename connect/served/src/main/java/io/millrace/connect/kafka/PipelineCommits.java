package io.millrace.connect.kafka;

import io.millrace.connect.commits.LogWriter;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the served tables of one start of a pipeline together: to the commit log if all of them can use it, and otherwise in Kafka
 * transactions. It changes from the log to transactions between two epochs if another writer appears, and never changes back. Thread-safe.
 */
final class PipelineCommits {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineCommits.class);

    private final ReentrantLock lock = new ReentrantLock();

    /** The tables that write to the log. */
    private final List<TableSink> logged = new CopyOnWriteArrayList<>();

    private volatile @Nullable LogWriter writer;
    private volatile boolean usesTransactions;
    private volatile @Nullable EpochInputs inputs;

    // Of the epoch that is being handed over.
    private final Map<TableSink, List<StagedOutput>> parts = new LinkedHashMap<>();
    private CompletableFuture<Void> committed = new CompletableFuture<>();
    private long epoch;

    /** Says, before any table resumes, that the pipeline has a table that needs a transaction. */
    void useTransactions() {
        usesTransactions = true;
    }

    boolean usesTransactions() {
        return usesTransactions;
    }

    /** The last epoch that the table has, if it writes to the log from now on; else empty. */
    OptionalLong resume(TableSink table, Lineage lineage) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (usesTransactions) {
                return OptionalLong.empty();
            }
            LogWriter own = writer == null ? table.newLogWriter() : writer;
            writer = own;
            OptionalLong last = table.resumeInLog(own, lineage);
            if (last.isPresent()) {
                logged.add(table);
                // Tells a process that was fenced who has taken over.
                StagedEvents announcement = table.announcement(lineage);
                if (announcement == null
                        || append(
                                        own,
                                        last.getAsLong(),
                                        List.of(),
                                        table.markers(own, last.getAsLong(), List.of(announcement)))
                                != null) {
                    return last;
                }
                logged.remove(table);
            }
            switchToTransactions(own, table);
            return OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    /** See {@link io.millrace.dataflow.Sink#protect}. */
    boolean protect(TableSink table, EpochInputs ofPipeline) {
        inputs = ofPipeline;
        return logged.contains(table);
    }

    /** Takes what a table has of an epoch; null if it has to deliver that itself. */
    @Nullable
    CompletableFuture<Void> add(TableSink table, long newEpoch, List<StagedOutput> staged) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (newEpoch != epoch) {
                endEpoch();
            }
            if (!logged.contains(table)) {
                return null;
            }
            epoch = newEpoch;
            parts.put(table, staged);
            return committed;
        } finally {
            lock.unlock();
        }
    }

    /** All tables have given what they have of the epoch. */
    void endEpoch() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            LogWriter own = writer;
            if (parts.isEmpty() || own == null) {
                return;
            }
            List<LogWriter.Part> rows = new ArrayList<>();
            List<LogWriter.Marker> markers = new ArrayList<>();
            parts.forEach((table, staged) -> {
                table.addParts(staged, rows);
                markers.addAll(table.markers(own, epoch, staged));
            });
            CompletableFuture<Void> applied = append(own, epoch, rows, markers);
            if (applied == null) {
                switchToTransactions(own, parts.keySet().iterator().next());
                return;
            }
            if (markers.size() > parts.size()) {
                own.sync(); // a table has a new owner, whose journal is deleted next
            }
            parts.forEach(TableSink::release);
            logged.forEach(table -> table.noteEnds(epoch));
            completeEpochWith(applied);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable CompletableFuture<Void> append(
            LogWriter own, long number, List<LogWriter.Part> rows, List<LogWriter.Marker> markers)
            throws InterruptedException {
        try {
            EpochInputs known = inputs;
            CompletableFuture<Void> applied =
                    own.commit(number, rows, markers, known == null ? EpochInputs.Unsynced.NONE : known.take());
            if (applied == null && known != null) {
                known.sync(); // a transaction delivers the rows instead
            }
            return applied;
        } catch (IOException | UncheckedIOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "epoch " + number + " cannot be written to the commit log: " + e.getMessage(),
                    "Check the disk of the broker's folder.",
                    e);
        }
    }

    private void completeEpochWith(CompletableFuture<Void> outcome) {
        CompletableFuture<Void> ended = committed;
        committed = new CompletableFuture<>();
        parts.clear();
        var unused = outcome.whenComplete((done, failure) -> {
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        });
    }

    /** The tables' sinks end the epoch that is being handed over, as they end every later one. */
    private void switchToTransactions(LogWriter own, TableSink cause) throws InterruptedException {
        own.awaitRelease();
        if (own.isFenced()) {
            throw cause.fenced();
        }
        LOG.info(
                "Table {} is written in Kafka transactions until its pipeline restarts, which is slower. A topic of that pipeline has"
                        + " another writer, was deleted, or has its own compression or timestamp type.",
                cause.name());
        usesTransactions = true;
        for (TableSink table : logged) {
            table.resumeInTransactions();
        }
        logged.clear();
        List<CompletableFuture<Void>> delivered = new ArrayList<>();
        for (Map.Entry<TableSink, List<StagedOutput>> part : parts.entrySet()) {
            delivered.add(part.getKey().commitInTransaction(epoch, part.getValue()));
        }
        completeEpochWith(CompletableFuture.allOf(delivered.toArray(CompletableFuture<?>[]::new)));
    }

    /** Returns when the topics have all epochs that went to the log. */
    void finish() throws InterruptedException {
        endEpoch();
        LogWriter own = writer;
        if (own != null && !logged.isEmpty()) {
            own.export();
        }
    }

    @Nullable
    String waitingFor() {
        LogWriter own = writer;
        return own == null ? null : own.waitingFor();
    }

    /** The pipeline has ended. Safe to call twice. */
    void close() {
        LogWriter own = writer;
        if (own != null) {
            own.close();
        }
    }
}
