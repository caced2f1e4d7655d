package io.millrace.serve.table;

import io.millrace.serve.table.RecordDecoder.Write;
import io.millrace.serve.table.TableChange.Operation;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Numbers the changes of a table, tells its listeners, and keeps the recent ones. Called under the table's lock only. */
final class ChangeFeed {
    private final TableDescriptor table;
    private final RecordDecoder decoder;
    private final BooleanSupplier isLoaded;
    private final ChangeRouter listeners;
    private final RecentChanges recent;
    private long firstSequence;
    private long sequence;

    ChangeFeed(TableDescriptor table, RecordDecoder decoder, BooleanSupplier isLoaded, long firstSequence) {
        this.table = table;
        this.listeners = new ChangeRouter(table);
        this.decoder = decoder;
        this.isLoaded = isLoaded;
        this.firstSequence = firstSequence;
        this.sequence = firstSequence;
        this.recent = new RecentChanges(firstSequence);
    }

    /** The number of the newest change. */
    long sequence() {
        return sequence;
    }

    /** How many changes there were since the table was registered or restored. */
    long count() {
        return sequence - firstSequence;
    }

    /** Continues after the last change of a checkpoint. */
    void restore(long stored) {
        sequence = Math.max(sequence, stored);
        firstSequence = sequence;
        recent.skipTo(sequence);
    }

    ChangeRouter listeners() {
        return listeners;
    }

    boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /** See {@link RecentChanges#after}. */
    @Nullable
    List<TableChange> after(long known) {
        return recent.after(known, sequence);
    }

    /** The changes of the first load are only counted, unless somebody listens. */
    private boolean isRecording() {
        return isLoaded.getAsBoolean() || hasListeners();
    }

    /** Counts a change unless it {@link #isRecording}; whether it did. */
    boolean skipChange() {
        if (isRecording()) {
            return false;
        }
        recent.skipTo(++sequence);
        return true;
    }

    /** Counts a change that readers are not told of. */
    void countSilently() {
        sequence++;
    }

    void tell(Operation operation, Write write, byte @Nullable [] row, @Nullable StoredRow affected) {
        byte[] recordKey = table.appendOnly() ? null : write.record().key();
        byte[] key = affected != null
                ? decoder.keyOf(affected)
                : recordKey == null ? null : RecordDecoder.oneLine(recordKey);
        tell(new TableChange(++sequence, operation, key, row, write.record().timestampMillis(), affected));
    }

    void tell(Operation operation, StoredRow row, long timestampMillis) {
        tell(new TableChange(
                ++sequence,
                operation,
                table.appendOnly() ? null : decoder.keyOf(row),
                operation == Operation.DELETE ? null : row.json(),
                timestampMillis,
                table.hasHiddenKey() ? row : null));
    }

    /** Takes changes that the store has numbered, starting after {@link #sequence}. */
    void tell(AppliedCells applied) {
        long before = sequence;
        if (applied.lastSequence() <= before) {
            return;
        }
        sequence = applied.lastSequence();
        if (!isRecording()) {
            recent.skipTo(sequence);
            return;
        }
        recent.add(applied);
        if (hasListeners()) {
            applied.forEachAfter(before, listeners::tell);
        }
    }

    private void tell(TableChange change) {
        recent.add(change);
        listeners.tell(change);
    }
}
