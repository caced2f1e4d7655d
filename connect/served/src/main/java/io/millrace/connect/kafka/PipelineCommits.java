package io.millrace.connect.kafka;

import io.millrace.connect.commits.LogWriter;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the {@link TableBackend} for the served tables of one start of a pipeline: the commit log if all of them can use it, and otherwise Kafka. For the
 * log, it joins their rows into one commit. If the log loses a topic, the tables resume in Kafka between two epochs. Thread-safe.
 */
final class PipelineCommits {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineCommits.class);

    private final ReentrantLock lock = new ReentrantLock();

    /** The tables that have resumed in the log, even if they have left it since. */
    private final Map<LogBackend, TableSink> logged = new LinkedHashMap<>();

    private volatile @Nullable LogWriter writer;

    /** Why the tables cannot use the log; null while they can. */
    private volatile @Nullable String obstacle;

    private long lastLoggedEpoch = Long.MIN_VALUE;
    private volatile @Nullable EpochInputs inputs;

    // Of the epoch that is being handed over.
    private final Map<LogBackend, List<StagedOutput>> parts = new LinkedHashMap<>();
    private CompletableFuture<Void> committed = new CompletableFuture<>();
    private long epoch;

    /** Says, before any table resumes, why the pipeline cannot use the log. */
    void ruleOutLog(String reason) {
        if (obstacle == null) {
            obstacle = reason;
        }
    }

    boolean mayUseLog() {
        return obstacle == null;
    }

    /** Gives a table its back end, and returns its last epoch. */
    OptionalLong resume(TableSink table) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (obstacle == null) {
                LogWriter own = writer == null
                        ? Objects.requireNonNull(table.target().log()).newWriter()
                        : writer;
                writer = own;
                LogBackend log = new LogBackend(table.target(), this, own);
                OptionalLong last = table.resumeIn(log);
                if (last.isPresent()) {
                    logged.put(log, table);
                    return last;
                }
                leaveLog(own, table);
            }
            return table.resumeIn(new KafkaBackend(table.target(), Objects.requireNonNull(obstacle)));
        } finally {
            lock.unlock();
        }
    }

    /** The commits to the log carry these inputs. */
    void protect(EpochInputs ofPipeline) {
        inputs = ofPipeline;
    }

    private TableSink sinkOf(LogBackend table) {
        return Objects.requireNonNull(logged.get(table));
    }

    /** Takes what a table has of an epoch. */
    CompletableFuture<Void> add(LogBackend table, long newEpoch, List<StagedOutput> staged)
            throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (newEpoch != epoch) {
                endEpoch();
            }
            if (obstacle != null) {
                return sinkOf(table).commit(newEpoch, staged);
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
                markers.addAll(table.markers(epoch, staged));
            });
            CompletableFuture<Void> applied = append(own, epoch, rows, markers);
            if (applied == null) {
                leaveLog(own, sinkOf(parts.keySet().iterator().next()));
                logged.values().forEach(table -> table.target().kafka().endEpoch());
                return;
            }
            if (markers.size() > parts.size()) {
                own.sync(); // a table has a new owner, whose journal is deleted next
            }
            parts.forEach(LogBackend::release);
            logged.keySet().forEach(table -> table.noteEnds(epoch));
            lastLoggedEpoch = epoch;
            completeEpochWith(applied);
        } finally {
            lock.unlock();
        }
    }

    /** Null if the log has released the topics, and has committed nothing. */
    @Nullable
    CompletableFuture<Void> append(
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

    /** Resumes all tables in Kafka, and gives them the epoch that is being handed over. */
    private void leaveLog(LogWriter own, TableSink cause) throws InterruptedException {
        own.awaitRelease();
        if (own.isFenced()) {
            throw cause.fenced();
        }
        LOG.info(
                "Table {} is written in Kafka transactions until its pipeline restarts, which is slower. A topic of that pipeline has"
                        + " another writer, was deleted, or has its own compression or timestamp type.",
                cause.name());
        String reason =
                "a topic of the pipeline has another writer, was deleted, or has its own compression or timestamp type";
        obstacle = reason;
        for (Map.Entry<LogBackend, TableSink> each : logged.entrySet()) {
            TableSink table = each.getValue();
            var unused = table.resumeIn(new KafkaBackend(table.target(), reason, each.getKey(), lastLoggedEpoch + 1));
        }
        List<CompletableFuture<Void>> delivered = new ArrayList<>();
        for (Map.Entry<LogBackend, List<StagedOutput>> part : parts.entrySet()) {
            delivered.add(sinkOf(part.getKey()).commit(epoch, part.getValue()));
        }
        completeEpochWith(CompletableFuture.allOf(delivered.toArray(CompletableFuture<?>[]::new)));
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
