package io.millrace.table;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** One pipeline's {@link TableCursor}s in a table, one for each partition of its log. No key is in two of them. */
public final class PartitionCursors {
    private final RowType type;
    private final BitSet needed;

    // Guarded by this.
    private final SortedMap<String, TableCursor> bySplit = new TreeMap<>();
    private final Set<IndexKey> indexes = new HashSet<>();

    private volatile List<TableCursor> all = List.of();

    /** @param needed the columns of the type that are read, with the key */
    public PartitionCursors(RowType type, BitSet needed) {
        this.type = type;
        this.needed = needed;
    }

    /** The cursor of a partition, which starts at its beginning. */
    public synchronized TableCursor of(String split) {
        TableCursor cursor = bySplit.get(split);
        if (cursor == null) {
            cursor = new TableCursor(type, needed);
            indexes.forEach(cursor::requireIndex);
            bySplit.put(split, cursor);
            all = List.copyOf(bySplit.values());
        }
        return cursor;
    }

    /** Those that it has cursors of. */
    public synchronized List<String> splits() {
        return List.copyOf(bySplit.keySet());
    }

    /** In the order of their splits. */
    public List<TableCursor> all() {
        return all;
    }

    /** See {@link TableCursor#requireIndex}. */
    public synchronized void requireIndex(IndexKey index) {
        indexes.add(index);
        all.forEach(cursor -> cursor.requireIndex(index));
    }

    /** See {@link TableCursor#rows}. */
    public long rows(TableCursor.Moment moment) {
        long rows = 0;
        for (TableCursor cursor : all) {
            rows += cursor.rows(moment);
        }
        return rows;
    }

    /** See {@link TableCursor#find}. The matches of a probe come partition by partition. */
    public void find(
            @Nullable IndexKey index,
            Probes probes,
            TableCursor.Moment moment,
            BitSet wanted,
            RejectedRows rejected,
            Runnable checkCanceled,
            Consumer<Matches> receiver) {
        List<TableCursor> cursors = all;
        if (cursors.size() == 1) {
            cursors.get(0).find(index, probes, moment, wanted, rejected, checkCanceled, receiver);
        } else if (probes.satisfied() != null) {
            cursors.forEach(
                    cursor -> cursor.find(index, probes, moment, wanted, new RejectedRows(), checkCanceled, receiver));
        } else {
            try (MergedSearch merged = new MergedSearch(type, wanted, receiver)) {
                cursors.stream()
                        .filter(cursor -> cursor.rows(moment) > 0)
                        .forEach(cursor ->
                                merged.add(cursor.search(index, probes, moment, new RejectedRows(), checkCanceled)));
                merged.run(probes.count());
            }
        }
    }
}
