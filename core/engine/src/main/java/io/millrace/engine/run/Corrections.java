package io.millrace.engine.run;

import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.DeliveryRecord;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowDifference;
import io.millrace.engine.journal.RowJournal;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rows and deletions that bring keyed destinations from what earlier versions left to what this one has computed. They are one epoch
 * unless they exceed a share of the heap.
 */
final class Corrections implements Closeable {
    private static final int HEAP_SHARE = 32;

    private final SinkJournals journals;
    private final long maxEpochBytes = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
    private final Deque<Pending> left = new ArrayDeque<>();

    /** @param delivered the journal of what the destination has; null for a refill */
    private record Pending(String table, @Nullable RowJournal delivered, RowDifference difference)
            implements Closeable {
        @Override
        public void close() throws IOException {
            try (delivered) {
                difference.close();
            }
        }
    }

    Corrections(SinkJournals journals) {
        this.journals = journals;
    }

    void add(Destination destination, DeliveryRecord record, DeliveredFolder folder) throws IOException {
        RowJournal delivered =
                folder.journal(record, journals.codec(destination.table()).layout());
        Entries before = delivered.read(RowJournal.ALL, record.certainThrough(destination));
        try {
            Entries after = journals.read(destination.table(), RowJournal.ALL);
            left.add(new Pending(destination.table(), delivered, new RowDifference(before, after)));
        } catch (IOException | RuntimeException e) {
            before.close();
            throw e;
        }
    }

    /** For a destination that may have lost any of its rows. */
    void addAllRows(String table) throws IOException {
        left.add(new Pending(
                table, null, new RowDifference(Entries.of(List.of()), journals.read(table, RowJournal.ALL))));
    }

    /** What the next epoch delivers; empty when nothing is left. */
    List<Dataflow.Staged> next() throws IOException {
        List<Dataflow.Staged> staged = new ArrayList<>();
        long bytes = 0;
        while (!left.isEmpty() && bytes < maxEpochBytes) {
            Pending table = left.element();
            List<JournalEntry> rows = table.difference()
                    .nextCorrections(
                            maxEpochBytes - bytes,
                            journals.sinkOf(table.table()).needsOldRows());
            bytes += rows.stream().mapToLong(JournalEntry::heapBytes).sum();
            if (!rows.isEmpty()) {
                // After a crash, the difference is taken again, perhaps to other rows.
                if (table.delivered() != null) {
                    table.delivered().markUncertain(rows);
                }
                // A row that moves to another key must not meet itself in a unique index.
                rows.sort(Comparator.comparing(row -> row.kind() != JournalEntry.Kind.DELETED));
                Optional.ofNullable(journals.stage(table.table(), Entries.of(rows)))
                        .ifPresent(staged::add);
            }
            if (bytes < maxEpochBytes) {
                left.remove().close();
            }
        }
        return staged;
    }

    @Override
    public void close() throws IOException {
        while (!left.isEmpty()) {
            left.remove().close();
        }
    }
}
