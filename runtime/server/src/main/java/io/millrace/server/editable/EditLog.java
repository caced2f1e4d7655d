package io.millrace.server.editable;

import io.millrace.dataflow.LogEnds;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.TransactionalWriter;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.TableOwners;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Commits what clients write to editable tables, one transaction at a time. Each is one commit, one epoch and one point on the
 * project's timeline. All tables share that timeline member, as the tables of a database share its log, so neither a query nor a pipeline
 * sees a part of a transaction. Thread-safe.
 */
public final class EditLog {

    private static final String PIPELINE = TableOwners.EDITS_PREFIX + "*";
    private static final long POLL_MILLIS = 20;

    private final ProjectGraph graph;
    private final LoggedEdits logged;
    private final String writerId = ServedFormat.shortId(UUID.randomUUID().toString());
    private final ReentrantLock lock = new ReentrantLock(true);

    // Guarded by the lock, as is the state of the writers.
    private final Map<String, TableWriter> writers = new TreeMap<>();
    private volatile @Nullable Member member;
    private long lastEpoch;

    public EditLog(ProjectGraph graph, String bootstrapServers) {
        this.logged = new LoggedEdits(bootstrapServers);
        this.graph = graph;
    }

    /** Has a writer use a definition from now on; see {@link TableWriter#open}. */
    public void open(TableWriter writer, PlannedTable definition, TableRules rules, Runnable check, Runnable show) {
        lock.lock();
        try {
            logged.release();
            writer.open(definition, rules, check, show);
            writers.put(writer.topic(), writer);
            rejoin();
        } finally {
            lock.unlock();
        }
    }

    /** Closes a writer between two commits, so that another one can use its topic. */
    public void suspend(TableWriter writer) {
        lock.lock();
        try {
            logged.release();
            writer.close();
        } finally {
            lock.unlock();
        }
    }

    public void remove(TableWriter writer) {
        lock.lock();
        try {
            logged.release();
            writer.close();
            if (writers.remove(writer.topic(), writer)) {
                rejoin();
            }
        } finally {
            lock.unlock();
        }
    }

    /** A member has a fixed set of tables. */
    private void rejoin() {
        Member former = member;
        Member joined = graph.joinAsWriter(
                PIPELINE, writers.values().stream().map(TableWriter::written).toList());
        member = joined;
        publish(joined, nextCut(joined));
        if (former != null) {
            former.close(false);
        }
    }

    /** Waits until a table has all that was committed. */
    public TableMoment present(TableWriter writer) {
        lock.lock();
        try {
            return writer.requireVisible();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            lock.unlock();
        }
    }

    /** Waits until a table has all its commits, and refuses further ones until {@link TableWriter#thaw}. */
    public void freeze(TableWriter writer) {
        lock.lock();
        try {
            writer.freeze();
            var unused = present(writer);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link ProjectEdits#commit}. */
    public void commit(List<ProjectEdits.TableChanges> tables, Runnable validate, Runnable checkCanceled) {
        try {
            while (!lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                checkCanceled.run();
            }
            try {
                Map<TableWriter, Collection<ProjectEdits.Change>> changes = new LinkedHashMap<>();
                long epoch = lastEpoch + 1;
                for (ProjectEdits.TableChanges table : tables) {
                    TableWriter writer = writers.get(table.descriptor().topic());
                    PendingWrites.requireSame(
                            table.rules(), writer == null || writer.isFrozen() ? null : writer.rules());
                    Long shown = Objects.requireNonNull(writer).requireVisible().epoch();
                    epoch = Math.max(
                            epoch, Math.max(writer.end(), shown == null ? 0 : shown) + 1); // grows across restarts
                    changes.put(writer, table.changes());
                }
                validate.run();
                if (changes.isEmpty()) {
                    return;
                }
                lastEpoch = epoch;
                write(changes, epoch);
                for (TableWriter writer : changes.keySet()) {
                    writer.awaitVisible();
                }
            } finally {
                lock.unlock();
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** See {@link ProjectEdits#sync}. It takes no lock. A Kafka transaction is as durable as its broker makes it. */
    public void sync() {
        try {
            logged.sync();
        } catch (IOException e) {
            throw unknownOutcome("the disk did not confirm the write: " + e.getMessage());
        }
    }

    private void write(Map<TableWriter, Collection<ProjectEdits.Change>> changes, long epoch)
            throws InterruptedException {
        Member joined = Objects.requireNonNull(member);
        Cut cut = nextCut(joined);
        try {
            Map<TableWriter, Long> ends = writeToLog(changes, epoch);
            if (ends == null) {
                writeTransaction(changes, epoch).forEach((writer, end) -> writer.committed(epoch, end));
            } else {
                ends.forEach(TableWriter::logged);
            }
        } catch (RuntimeException | InterruptedException e) {
            joined.abandon(cut, Set.of());
            changes.keySet().forEach(TableWriter::close);
            throw e;
        }
        publish(joined, cut);
    }

    private @Nullable Map<TableWriter, Long> writeToLog(
            Map<TableWriter, Collection<ProjectEdits.Change>> changes, long epoch) throws InterruptedException {
        try {
            return logged.commit(epoch, changes);
        } catch (IOException | UncheckedIOException e) {
            throw unknownOutcome("the commit log did not confirm the write: " + e.getMessage());
        }
    }

    private static SqlFailure unknownOutcome(String message) {
        return new SqlFailure(
                SqlState.UNKNOWN_OUTCOME,
                message,
                "All of it or none is applied. Read the table before you repeat it.");
    }

    /** Uses the producer of the first table, whose next writer settles the transaction after a crash. */
    private Map<TableWriter, Long> writeTransaction(
            Map<TableWriter, Collection<ProjectEdits.Change>> changes, long epoch) {
        TableWriter first = changes.keySet().iterator().next();
        boolean isCommitting = false;
        try {
            TransactionalWriter producer = first.producer();
            Map<String, TransactionalWriter.Offsets> written = producer.send(() -> records(epoch, changes));
            isCommitting = true;
            producer.commit();
            Map<TableWriter, Long> ends = new HashMap<>();
            written.forEach((topic, offsets) -> changes.keySet().stream()
                    .filter(writer -> writer.topic().equals(topic))
                    .forEach(writer -> ends.put(writer, offsets.end())));
            return ends;
        } catch (RuntimeException e) {
            throw isCommitting
                    ? unknownOutcome("the broker did not confirm the write: " + e.getMessage())
                    : new SqlFailure(SqlState.IO_ERROR, "nothing was written: " + e.getMessage());
        }
    }

    private Stream<ProducerRecord<byte[], byte[]>> records(
            long epoch, Map<TableWriter, Collection<ProjectEdits.Change>> changes) {
        Map<String, Long> counts = new LinkedHashMap<>();
        Map<String, Long> lastEpochs = new HashMap<>();
        changes.forEach((writer, rows) -> {
            counts.put(writer.topic(), (long) rows.size());
            lastEpochs.put(writer.topic(), writer.lastEpoch());
        });
        EpochHeaders headers = new EpochHeaders(writerId, epoch, counts, lastEpochs);
        return changes.entrySet().stream()
                .flatMap(table -> table.getValue().stream().map(table.getKey()::record))
                .map(headers::mark);
    }

    /** There is no cut only for the moment in which a read holds the writer at its tick. */
    private static Cut nextCut(Member joined) {
        while (true) {
            Cut cut = joined.next(List.of(), Set.of(), true);
            if (cut != null) {
                return cut;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void publish(Member joined, Cut cut) {
        Map<String, LogEnds> ends = new HashMap<>();
        writers.forEach((topic, writer) -> ends.put(topic, writer.ends()));
        joined.completed(cut, List.of(), Set.of());
        joined.committed(cut, ends, Map.of());
    }

    /** Does not wait for a commit that is under way. */
    public void close() {
        logged.release();
        Member joined = member;
        if (joined != null) {
            joined.close(false);
        }
    }
}
