package io.millrace.serve.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The last changes of a table, for readers whose connection broke. Called under the table's lock only. */
final class RecentChanges {

    private static final int MOST_CHANGES = 10_000;
    private static final long MOST_BYTES = 1 << 20;

    private final ArrayDeque<TableChange> changes = new ArrayDeque<>();
    private long bytes;
    private long allSince;

    /** @param sequence the number of the table's newest change */
    RecentChanges(long sequence) {
        this.allSince = sequence;
    }

    void add(TableChange change) {
        changes.addLast(change);
        bytes += bytes(change);
        while (bytes > MOST_BYTES || changes.size() > MOST_CHANGES) {
            TableChange oldest = changes.removeFirst();
            bytes -= bytes(oldest);
            allSince = oldest.sequence();
        }
    }

    /** The changes up to this one are not known. */
    void skipTo(long sequence) {
        changes.clear();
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
        for (TableChange change : changes) {
            if (change.sequence() > sequence) {
                after.add(change);
            }
        }
        return after;
    }

    private static long bytes(TableChange change) {
        byte[] key = change.key();
        byte[] row = change.row();
        return (key == null ? 0L : key.length) + (row == null ? 0 : row.length);
    }
}
