package io.millrace.serve.table;

import io.millrace.data.MillraceException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The materialised copy of one topic.
 *
 * <p>One thread, the follower's, calls {@link #apply}; any thread reads. Readers copy references under the lock and do
 * everything slow outside it, so a large query does not hold up the follower. All tables of a process have the same lock, so that an
 * epoch changes them at one moment.
 */
public final class ServedTable {

    private final TableDescriptor descriptor;
    private final RowFields keyFields;
    private final long registeredMillis = System.currentTimeMillis();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private final TableTopics topics;
    private final Object lock;
    private final RowStore rows;
    private final List<TableChange.Listener> listeners = new ArrayList<>();
    private final RecentChanges recent;
    private final long firstSequence;
    private long sequence;
    private long malformed;
    private @Nullable String lastMalformed;
    private @Nullable Refill refill;
    private @Nullable TableState stopped;
    private volatile boolean hasEnded;
    private volatile @Nullable Long epoch;

    ServedTable(TableDescriptor descriptor, Object lock, TableTopics topics) {
        this.topics = topics;
        this.lock = lock;
        this.descriptor = descriptor;
        this.keyFields = new RowFields(descriptor.primaryKey());
        this.rows = descriptor.appendOnly() ? new NewestRows(descriptor.retainedRows()) : new KeyedRows();
        // Numbers go on rising over restarts, so that a reader who comes back cannot take one change for another.
        this.firstSequence = registeredMillis * 1000;
        this.sequence = firstSequence;
        this.recent = new RecentChanges(firstSequence);
    }

    /** A table's numbers at one moment. */
    public record Counts(
            int rows,
            long bytes,
            long heapBytes,
            long changes,
            long malformedRecords,
            @Nullable String lastMalformedRecord) {}

    /**
     * Rows at the moment a listener was added: every later change, and no earlier one, reaches the listener.
     *
     * @param missed the changes after the one that the listener knew last; null if they are not known any more
     */
    public record Snapshot(
            List<StoredRow> rows, long sequence, @Nullable List<TableChange> missed) {}

    /** It is served no longer. */
    void end() {
        hasEnded = true;
        settled();
        loaded.complete(null);
    }

    /** Whether it will never change again, since it is served no longer; streams of its changes end then. */
    public boolean hasEnded() {
        return hasEnded;
    }

    public TableDescriptor descriptor() {
        return descriptor;
    }

    /**
     * Takes one record of the topic. A record that is no row of this table is counted, never thrown: one bad producer
     * must not stop the others.
     */
    public void apply(TableRecord record) {
        prepare(record).run();
    }

    /** Does the slow part of {@link #apply}, and returns the rest. */
    public Runnable prepare(TableRecord record) {
        byte[] key = record.key();
        byte[] value = record.value();
        RowKey rowKey = null;
        try {
            if (!descriptor.appendOnly()) {
                rowKey = RowKey.ofRecord(keyFields, descriptor.primaryKey(), key);
                RowFields.checkObject(key);
            }
            if (value != null) {
                RowFields.checkObject(value);
                value = descriptor.hiddenColumns().isEmpty() ? value : RowFields.withoutHidden(value);
            }
        } catch (IOException e) {
            return () -> reject(e);
        }
        RowKey checked = rowKey;
        byte[] visible = value;
        String opaqueKey = rowKey != null && descriptor.hasHiddenKey() ? rowKey.opaque() : null;
        return () -> applyChecked(record, checked, visible, opaqueKey);
    }

    /** Changes this table and others so that no reader sees a part of it. */
    public void atOnce(Runnable changes) {
        synchronized (lock) {
            changes.run();
        }
    }

    private void applyChecked(
            TableRecord record, @Nullable RowKey rowKey, byte @Nullable [] value, @Nullable String opaqueKey) {
        byte[] key = opaqueKey == null ? record.key() : opaqueKeyJson(opaqueKey);
        synchronized (lock) {
            if (stopped != null) {
                return;
            }
            StoredRow row = value == null
                    ? null
                    : new StoredRow(
                            value,
                            record.timestampMillis(),
                            record.partition(),
                            record.offset(),
                            sequence + 1,
                            opaqueKey);
            if (refill == null && record.changeSize() > 0 && loaded.isDone()) {
                refill = Refill.ofVersion(record.changeSize(), System.currentTimeMillis());
            }
            if (refill != null && rowKey != null && refill.holds(record)) {
                refill.put(rowKey, new Refill.Written(key, row));
                if (refill.isCompleteWith(record)) {
                    endRefill(refill.sinceMillis());
                }
            } else {
                write(rowKey, key, row, record.timestampMillis());
            }
        }
    }

    private void write(@Nullable RowKey rowKey, byte @Nullable [] key, @Nullable StoredRow row, long timestampMillis) {
        StoredRow affected = rowKey == null || !descriptor.hasHiddenKey() ? null : row != null ? row : rows.get(rowKey);
        TableChange.Operation operation = rows.put(rowKey, row);
        if (operation != null) {
            tell(
                    operation,
                    descriptor.appendOnly() ? null : key,
                    row == null ? null : row.json(),
                    timestampMillis,
                    affected);
        }
    }

    private void tell(
            TableChange.Operation operation,
            byte @Nullable [] key,
            byte @Nullable [] row,
            long timestampMillis,
            @Nullable StoredRow affected) {
        sequence++;
        TableChange change = new TableChange(sequence, operation, key, row, timestampMillis, affected);
        recent.add(change);
        for (TableChange.Listener listener : listeners) {
            listener.changed(change);
        }
    }

    private void reject(IOException cause) {
        synchronized (lock) {
            malformed++;
            String message = String.valueOf(cause.getMessage());
            int end = message.indexOf('\n');
            lastMalformed = end < 0 ? message : message.substring(0, end);
        }
    }

    /**
     * The topic has dropped all records of a partition before an offset, as its retention says: so does the table. Readers of
     * its changes see them deleted, but for an append-only table, which keeps the newest rows only anyway.
     */
    public void drop(int partition, long firstOffset) {
        synchronized (lock) {
            List<StoredRow> dropped = rows.removeIf(row -> row.partition() == partition && row.offset() < firstOffset);
            if (descriptor.appendOnly()) {
                sequence += dropped.isEmpty() ? 0 : 1;
                return;
            }
            long now = System.currentTimeMillis();
            dropped.forEach(row ->
                    tell(TableChange.Operation.DELETE, keyOf(row), null, now, descriptor.hasHiddenKey() ? row : null));
        }
    }

    /** It holds what its topic held when it was registered. */
    public void loaded() {
        loaded.complete(null);
    }

    /** Waits until the table has been read from its topic; whether it has. */
    public boolean awaitLoaded(Duration timeout) {
        return await(loaded, timeout);
    }

    /** From now on it holds whole epochs only. */
    public void settled() {
        settled.complete(null);
    }

    /** Waits until the table is loaded and has the rest of the epochs that were under way by then; whether it has. */
    public boolean awaitSettled(Duration timeout) {
        return await(settled, timeout);
    }

    /** The last epoch in which its pipeline changed a served table; null if who writes it does not say. */
    public @Nullable Long epoch() {
        return epoch;
    }

    public void setEpoch(@Nullable Long newEpoch) {
        epoch = newEpoch;
    }

    /** The table as it is now. No row is copied. */
    public TableMoment moment() {
        synchronized (lock) {
            return new TableMoment(this, rows.copy(), sequence, epoch, state(), settled.isDone());
        }
    }

    /**
     * The table exactly as it is when all records below these offsets have been applied, and no others. Later records wait until
     * then. The future fails with a {@link MillraceException} if a later record was applied already, or if the table is removed.
     * Cancel it to stop waiting. It may complete on the follower's thread, so dependent actions must not block or take locks.
     *
     * @param endOffsets by partition, at the end of a transaction; they may lie past control records. An absent partition counts as 0.
     */
    public CompletableFuture<TableMoment> momentAt(Map<Integer, Long> endOffsets) {
        return topics.momentAt(this, Map.copyOf(endOffsets));
    }

    /** Waits for what the follower does; whether it was done in time. */
    static boolean await(CompletableFuture<Void> done, Duration timeout) {
        try {
            done.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("The follower was closed while a reader waited.", e);
        }
    }

    /**
     * A pipeline starts to fill the table from nothing. Readers see it as it is now until {@link #endRefill}; else counts
     * would fall to nothing and rise again. An append-only table goes on as it does.
     *
     * @param ends the end of each partition before the pipeline wrote anything
     */
    void beginRefill(String pipeline, Map<Integer, Long> ends) {
        synchronized (lock) {
            if (!descriptor.appendOnly()) {
                long now = System.currentTimeMillis();
                refill = refill == null ? new Refill(pipeline, now, ends) : refill.again(pipeline, now);
            }
        }
    }

    /**
     * Shows what the pipeline has written since; what is as it was before is no change.
     *
     * @param sinceMillis which refill is meant, as {@link #state} says; nothing happens if another has begun
     */
    public void endRefill(long sinceMillis) {
        synchronized (lock) {
            Refill done = refill;
            if (done == null || done.sinceMillis() != sinceMillis) {
                return;
            }
            refill = null;
            done.changes().forEach((rowKey, written) -> {
                StoredRow row = written.row();
                StoredRow before = rows.get(rowKey);
                if (row != null && before != null && Arrays.equals(row.json(), before.json())) {
                    rows.put(rowKey, row.withSequence(before.sequence()));
                } else {
                    StoredRow next = row == null ? null : row.withSequence(sequence + 1);
                    write(rowKey, written.key(), next, row == null ? done.sinceMillis() : row.timestampMillis());
                }
            });
        }
    }

    /** Part of a change to another version may have been compacted away before it was read: then it is complete without. */
    public void endOldChange(long beforeMillis) {
        synchronized (lock) {
            if (refill != null && refill.pipeline() == null && refill.sinceMillis() < beforeMillis) {
                endRefill(refill.sinceMillis());
            }
        }
    }

    /** Lets all rows go and takes no more. */
    void stop(String problem) {
        synchronized (lock) {
            stopped = new TableState(TableState.Word.TOO_LARGE, System.currentTimeMillis(), null, problem);
            refill = null;
            rows.removeIf(row -> true);
            sequence++;
        }
        loaded.complete(null);
        settled();
    }

    public TableState state() {
        synchronized (lock) {
            if (stopped != null) {
                return stopped;
            } else if (!loaded.isDone()) {
                return new TableState(TableState.Word.LOADING, registeredMillis, null, null);
            } else if (refill != null && refill.pipeline() != null) {
                return new TableState(TableState.Word.CATCHING_UP, refill.sinceMillis(), refill.pipeline(), null);
            }
            return new TableState(TableState.Word.CURRENT, registeredMillis, null, null);
        }
    }

    /** The row with these key values, given as text in the order of the primary key. */
    public @Nullable StoredRow get(List<String> keyParts) {
        RowKey key = RowKey.ofTexts(keyParts);
        synchronized (lock) {
            return rows.get(key);
        }
    }

    /** Rows by filter and order, see {@link TableQuery}. */
    public QueryResult query(TableQuery query) {
        return moment().query(query);
    }

    /** Adds a listener and returns the rows before its first change. */
    public Snapshot listen(TableChange.Listener listener) {
        return listen(listener, Long.MAX_VALUE);
    }

    /** @param known the number of the change that the listener knew last */
    public Snapshot listen(TableChange.Listener listener, long known) {
        synchronized (lock) {
            listeners.add(listener);
            return new Snapshot(rows.copy(), sequence, recent.after(known, sequence));
        }
    }

    public void unlisten(TableChange.Listener listener) {
        synchronized (lock) {
            listeners.remove(listener);
        }
    }

    public Counts counts() {
        synchronized (lock) {
            return new Counts(
                    rows.size(),
                    rows.bytes(),
                    rows.heapBytes() + (refill == null ? 0 : refill.heapBytes()),
                    sequence - firstSequence,
                    malformed,
                    lastMalformed);
        }
    }

    /** The number of the newest change; it moves when the table does. */
    public long sequence() {
        synchronized (lock) {
            return sequence;
        }
    }

    private static byte[] opaqueKeyJson(String opaqueKey) {
        return new JsonBytes().ascii("{\"_key\":").quoted(opaqueKey).ascii("}").toByteArray();
    }

    /** The key of a row as {@link TableChange#key} has it. */
    public byte[] keyOf(StoredRow row) {
        if (row.opaqueKey() != null) {
            return opaqueKeyJson(row.opaqueKey());
        }
        try {
            byte @Nullable [][] slices = keyFields.slices(row.json());
            JsonBytes json = new JsonBytes();
            json.ascii("{");
            for (int i = 0; i < slices.length; i++) {
                json.ascii(i == 0 ? "" : ",")
                        .quoted(descriptor.primaryKey().get(i))
                        .ascii(":");
                byte[] slice = slices[i];
                json.raw(slice == null ? JsonBytes.NULL : slice);
            }
            return json.ascii("}").toByteArray();
        } catch (IOException e) {
            throw new IllegalStateException("A stored row is no JSON object although it was checked when stored.", e);
        }
    }
}
