package io.millrace.engine.journal;

import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest record of each key of a table, sorted in temporary files. Changes are merged in one sequential pass. A change that
 * cannot be written fails the next merge, so that it is not taken for a failure of whatever reads the records. For one thread at a time.
 */
public final class RowImage implements VersionedSink.Records, Closeable {
    /** The layout of records, whose columns the engine does not know. */
    public static final JournalLayout LAYOUT = new JournalLayout(List.of(), List.of());

    private static final byte[] NO_CONTENT = {};

    private final StateFiles files;
    private final String prefix;
    private final long bufferBytes;
    private @Nullable NewestEntries changes;
    private @Nullable String sorted;
    private long merges;
    private @Nullable IOException failure;

    /** @param name distinguishes it from other images in the folder */
    public RowImage(StateFiles files, String name) {
        this(files, name, RowJournal.DEFAULT_BUFFER_BYTES);
    }

    RowImage(StateFiles files, String name, long bufferBytes) {
        this.files = files;
        this.prefix = "image-" + RowJournal.prefix(name);
        this.bufferBytes = bufferBytes;
    }

    @Override
    public void put(byte[] key, byte @Nullable [] content) {
        if (Thread.currentThread().isInterrupted()) {
            throw new UncheckedIOException(interrupted());
        } else if (failure != null) {
            return;
        }
        try {
            NewestEntries newest = changes == null ? begin() : changes;
            newest.add(
                    content == null
                            ? new JournalEntry(JournalEntry.Kind.DELETED, key, NO_CONTENT)
                            : new JournalEntry(JournalEntry.Kind.ROW, key, content));
        } catch (IOException e) {
            failure = e;
        }
    }

    private NewestEntries begin() throws IOException {
        NewestEntries begun = new NewestEntries(files, prefix + "run-", LAYOUT, bufferBytes);
        changes = begun;
        if (sorted != null) {
            begun.addSorted(new JournalFile.Reader(files, sorted, true));
        }
        return begun;
    }

    @Override
    public void clear() {
        try {
            close();
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Does now what the next {@link #read} would have to. */
    public void merge() throws IOException {
        NewestEntries newest = changes;
        if (failure != null) {
            throw failure;
        } else if (newest == null) {
            return;
        }
        String former = sorted;
        sorted = prefix + ++merges + StateFolder.NEW;
        changes = null;
        try (newest;
                JournalFile.Writer file =
                        new JournalFile.Writer(files, sorted, new JournalFile.Header(LAYOUT, true, true))) {
            file.writeSorted(() -> {
                if (Thread.currentThread().isInterrupted()) {
                    throw interrupted();
                }
                return newest.next();
            });
        } finally {
            if (former != null) {
                files.delete(former);
            }
        }
    }

    private static InterruptedIOException interrupted() {
        return new InterruptedIOException("interrupted while the rows of a table were sorted");
    }

    /** The records in the order of their keys. Close the result before the next change. */
    public Entries read() throws IOException {
        merge();
        return sorted == null ? () -> null : new JournalFile.Reader(files, sorted, true);
    }

    /** Deletes its files, and leaves it empty. */
    @Override
    public void close() throws IOException {
        NewestEntries newest = changes;
        String file = sorted;
        changes = null;
        sorted = null;
        try (newest) {
            if (file != null) {
                files.delete(file);
            }
        }
    }
}
