package io.millrace.engine.run;

import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowDifference;
import io.millrace.engine.journal.RowImage;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows that readers see in a hidden table with those in its journal. Both are sorted while they still change, so that the final
 * comparison only adds the latest changes and merges. For one thread at a time.
 */
final class TableDifference implements Closeable {
    private final VersionedTable table;
    private final StateFolder folder;
    private final RowJournal journal;
    private final JournalCodec codec;
    private final VersionedSink.Reader reader;
    private final RowImage shown;
    private final RowImage next;
    private long sortedThrough;

    TableDifference(VersionedTable table, StateFolder folder, SinkJournals journals) {
        this.table = table;
        this.folder = folder;
        this.journal = journals.journal(table.name());
        this.codec = journals.codec(table.name());
        this.reader = table.sink().read();
        this.shown = new RowImage(folder.files(), "shown " + table.name());
        this.next = new RowImage(folder.files(), "next " + table.name());
    }

    /** @param epoch one that the journal has. It must not be compacted from now on */
    void sort(long epoch) throws IOException {
        TableCalls.readInto(table.name(), reader, shown);
        shown.merge();
        try (Entries rows = journal.read(epoch, RowJournal.ALL)) {
            rows.forEachGroup(this::addToNext);
        }
        next.merge();
        sortedThrough = epoch;
    }

    private void addToNext(List<JournalEntry> rows) throws IOException {
        table.sink().encode(codec.decode(rows), next);
    }

    /** Stops the owner, retains its rows for a rollback, and returns the difference. The journal must have all epochs so far. */
    Dataflow.Staged stage() throws IOException {
        table.fence();
        TableCalls.readInto(table.name(), reader, shown);
        journal.readAfter(sortedThrough, this::addToNext);
        retain();
        try (VersionedSink.Difference difference = table.sink().newDifference();
                Entries before = shown.read();
                RowDifference changes = new RowDifference(before, next.read())) {
            for (RowDifference.Change change = changes.next(); change != null; change = changes.next()) {
                difference.add(change.correction().key(), content(change.before()), content(change.after()));
            }
            return new Dataflow.Staged(table.nodes().get(0), List.of(difference.stage()), List.of());
        }
    }

    private static byte @Nullable [] content(@Nullable JournalEntry entry) {
        return entry == null ? null : entry.row();
    }

    private void retain() throws IOException {
        String owner = table.owner();
        if (owner == null || owner.equals(folder.lineage().id())) {
            return;
        }
        for (StateFiles itsFolder : folder.siblingsOf(owner)) {
            try (Entries records = shown.read()) {
                table.retained(itsFolder).begin(Collections.max(table.lastEpochs(owner)), records);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (reader;
                shown) {
            next.close();
        }
    }
}
