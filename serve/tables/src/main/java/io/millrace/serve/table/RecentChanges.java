package io.millrace.serve.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The last changes of a table, for readers whose connection broke. Called under the table's lock only. */
final class RecentChanges {

    private static final int MOST_CHANGES = 10_000;
    private static final long MOST_BYTES = 1 << 20;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long count;
    private long bytes;
    private long allSince;

    /** Consecutive changes that are kept and dropped together, and that need not exist as objects until a reader asks for them. */
    interface Entry {
        long lastSequence();

        /** How many rows it keeps. */
        int count();

        /** About the length of their JSON. */
        long bytes();

        /** Hands over its changes after one, oldest first. */
        void forEachAfter(long sequence, Consumer<TableChange> action);
    }

    private record Single(TableChange change) implements Entry {
        @Override
        public long lastSequence() {
            return change.sequence();
        }

        @Override
        public int count() {
            return 1;
        }

        @Override
        public long bytes() {
            byte[] key = change.key();
            byte[] row = change.row();
            return (key == null ? 0L : key.length) + (row == null ? 0 : row.length);
        }

        @Override
        public void forEachAfter(long sequence, Consumer<TableChange> action) {
            if (change.sequence() > sequence) {
                action.accept(change);
            }
        }
    }

    /** @param sequence the number of the table's newest change */
    RecentChanges(long sequence) {
        this.allSince = sequence;
    }

    void add(TableChange change) {
        add(new Single(change));
    }

    void add(Entry entry) {
        entries.addLast(entry);
        count += entry.count();
        bytes += entry.bytes();
        while (bytes > MOST_BYTES || count > MOST_CHANGES) {
            Entry oldest = entries.removeFirst();
            count -= oldest.count();
            bytes -= oldest.bytes();
            allSince = oldest.lastSequence();
        }
    }

    /** The changes up to this one are not known. */
    void skipTo(long sequence) {
        entries.clear();
        count = 0;
        bytes = 0;
        allSince = sequence;
    }

    /** All changes after one, oldest first; null if they are not all known any more, or the table never had that one. */
    @Nullable
    List<TableChange> after(long sequence, long newest) {
        if (sequence < allSince || sequence > newest) {
            return null;
        }
        List<TableChange> after = new ArrayList<>();
        for (Entry entry : entries) {
            entry.forEachAfter(sequence, after::add);
        }
        return after;
    }
}
