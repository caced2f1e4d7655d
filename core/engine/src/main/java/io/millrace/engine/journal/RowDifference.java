package io.millrace.engine.journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The upserts and deletions that turn one table into another, sorted by key. Closes both. */
public final class RowDifference implements Closeable {
    private final Entries before;
    private final Entries after;
    private @Nullable JournalEntry nextBefore;
    private @Nullable JournalEntry nextAfter;
    private boolean hasBegun;

    /** The two rows of a key; at most one is null. */
    public record Change(
            @Nullable JournalEntry before, @Nullable JournalEntry after) {
        /** What has to be written. */
        public JournalEntry correction() {
            return after != null ? after : Objects.requireNonNull(before).as(JournalEntry.Kind.DELETED);
        }
    }

    public RowDifference(Entries before, Entries after) {
        this.before = before;
        this.after = after;
    }

    /** Null after the last. */
    public @Nullable Change next() throws IOException {
        if (!hasBegun) {
            hasBegun = true;
            nextBefore = before.next();
            nextAfter = after.next();
        }
        while (nextBefore != null || nextAfter != null) {
            int order = nextBefore == null ? 1 : nextAfter == null ? -1 : nextBefore.compareKeys(nextAfter);
            JournalEntry old = order <= 0 ? nextBefore : null;
            JournalEntry wanted = order >= 0 ? nextAfter : null;
            nextBefore = old == null ? nextBefore : before.next();
            nextAfter = wanted == null ? nextAfter : after.next();
            if (old == null
                    || wanted == null
                    || old.kind() == JournalEntry.Kind.UNCERTAIN
                    || !Arrays.equals(old.row(), wanted.row())) {
                return new Change(old, wanted);
            }
        }
        return null;
    }

    /**
     * What has to be written for the next changes; empty after the last.
     *
     * @param needsOldRows whether the old rows of changed keys are added as deletions, behind all others
     */
    public List<JournalEntry> nextCorrections(long maxBytes, boolean needsOldRows) throws IOException {
        List<JournalEntry> rows = new ArrayList<>();
        List<JournalEntry> replaced = new ArrayList<>();
        long bytes = 0;
        Change change;
        while (bytes < maxBytes && (change = next()) != null) {
            rows.add(change.correction());
            bytes += change.correction().heapBytes();
            if (needsOldRows && change.before() != null && change.after() != null) {
                replaced.add(change.before().as(JournalEntry.Kind.DELETED));
                bytes += change.before().heapBytes();
            }
        }
        rows.addAll(replaced);
        return rows;
    }

    @Override
    public void close() throws IOException {
        try (before) {
            after.close();
        }
    }
}
