package io.millrace.engine.journal;

import io.millrace.data.Limits;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sequence of journal entries that is read once. */
@FunctionalInterface
public interface Entries extends Closeable {
    static Entries of(List<JournalEntry> entries) {
        Iterator<JournalEntry> each = entries.iterator();
        return () -> each.hasNext() ? each.next() : null;
    }

    /** Null after the last. */
    @Nullable
    JournalEntry next() throws IOException;

    /** Reads the rest, in groups that suit one batch. */
    default void forEachGroup(Group action) throws IOException {
        List<JournalEntry> group = new ArrayList<>();
        long bytes = 0;
        for (JournalEntry entry = next(); entry != null; entry = next()) {
            group.add(entry);
            bytes += entry.row().length;
            if (group.size() == Limits.BATCH_ROWS || bytes >= Limits.BATCH_BYTES) {
                action.accept(group);
                group = new ArrayList<>();
                bytes = 0;
            }
        }
        if (!group.isEmpty()) {
            action.accept(group);
        }
    }

    /** Receives some entries. */
    @FunctionalInterface
    interface Group {
        void accept(List<JournalEntry> entries) throws IOException;
    }

    @Override
    default void close() throws IOException {}
}
