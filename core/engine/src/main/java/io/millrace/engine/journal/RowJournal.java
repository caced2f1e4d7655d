package io.millrace.engine.journal;

import io.millrace.base.DamagedFileException;
import io.millrace.data.Batch;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.jspecify.annotations.Nullable;

/**
 * The rows that were written to one keyed table, by epoch:
 *
 * <pre>
 * rows-ID-base-N   the newest row of each key after epoch N, sorted by key
 * rows-ID-log-N    the Nth log: what later epochs wrote
 * </pre>
 *
 * A file is never changed after it was closed, so a hard link is a copy. An epoch that is replayed after a crash is appended again. Files
 * keep the layout that they were written with; rows of another layout are converted, and count as uncertain.
 *
 * <p>One thread appends, any thread syncs, and one thread at a time reads or compacts.
 */
public final class RowJournal implements Closeable {
    /** The names of all journals' files begin with this. */
    public static final String PREFIX = "rows-";

    /** As an epoch: later than all others. */
    public static final long ALL = Long.MAX_VALUE;

    private static final String BASE = "base-";
    private static final String LOG = "log-";
    static final long DEFAULT_BUFFER_BYTES = 16L << 20;
    private static final int MAX_LOGS = 32;

    private final StateFiles files;
    private final String prefix;
    private final JournalLayout layout;

    /** The size of a log, and of what is sorted in memory. */
    private final long bufferBytes;

    private JournalFile.@Nullable Writer log;

    /** By number, the last epoch of each closed log that has been read. Of the thread that reads. */
    private final Map<Long, Long> lastEpochs = new HashMap<>();

    /** Receives entries in the order in which they were written. */
    @FunctionalInterface
    private interface EntrySink {
        void add(JournalEntry entry) throws IOException;
    }

    public RowJournal(StateFiles files, String table, JournalLayout layout) {
        this(files, table, layout, DEFAULT_BUFFER_BYTES);
    }

    RowJournal(StateFiles files, String table, JournalLayout layout, long bufferBytes) {
        this.files = files;
        this.prefix = prefix(table);
        this.layout = layout;
        this.bufferBytes = bufferBytes;
    }

    /** What the names of a table's files begin with. */
    public static String prefix(String table) {
        return PREFIX + UUID.nameUUIDFromBytes(table.getBytes(StandardCharsets.UTF_8)) + "-";
    }

    /** Whether it has every row of its table. It does not if it was begun when the table had rows already. */
    public boolean isComplete() throws IOException {
        long base = newestBase();
        if (base < 0) {
            return false;
        }
        try (JournalFile.Reader reader = new JournalFile.Reader(files, prefix + BASE + base, true)) {
            JournalFile.Header header = Objects.requireNonNull(reader.header());
            return header.complete() && header.layout().hasSameKey(layout);
        }
    }

    /** Replaces the journal by a complete one with these rows, as of an epoch. */
    public void begin(long epoch, Entries sorted) throws IOException {
        delete();
        writeBase(epoch, sorted, true);
    }

    /** The same for the contents of records, which a function turns into rows. */
    public void beginDecoded(long epoch, Entries records, Function<List<byte[]>, Batch> decoder, JournalCodec codec)
            throws IOException {
        try (NewestEntries sorted = new NewestEntries(files, "decoded-" + prefix, layout, bufferBytes)) {
            records.forEachGroup(group -> {
                Batch rows = decoder.apply(group.stream().map(JournalEntry::row).toList());
                for (JournalEntry entry : codec.entries(rows)) {
                    sorted.add(entry);
                }
            });
            begin(epoch, sorted);
        }
    }

    /** The base goes first and for good, so that no crash leaves a part that counts as complete. */
    public void delete() throws IOException {
        close();
        lastEpochs.clear();
        for (long base : numbers(BASE)) {
            files.rename(prefix + BASE + base, prefix + BASE + base + StateFolder.NEW);
        }
        for (String name : files.names()) {
            if (name.startsWith(prefix)) {
                files.delete(name);
            }
        }
    }

    /**
     * Replaces the journal by the rows that another one has after an epoch. Does nothing if that is incomplete.
     *
     * @param columns this journal's names for columns of the other one
     */
    public void beginRenamed(RowJournal other, long epoch, Map<String, String> columns) throws IOException {
        if (!other.isComplete()) {
            return;
        }
        JournalLayout from = other.layout.renamed(columns);
        JournalLayout oldKeys = other.layout.ofKey().renamed(columns);
        JournalLayout newKeys = layout.ofKey();
        try (Entries rows = other.read(epoch, ALL);
                NewestEntries sorted = new NewestEntries(files, "renamed-" + prefix, layout, bufferBytes)) {
            for (JournalEntry row = rows.next(); row != null; row = rows.next()) {
                sorted.add(new JournalEntry(
                        row.kind(), newKeys.convert(row.key(), oldKeys), layout.convert(row.row(), from)));
            }
            begin(epoch, sorted);
        }
    }

    public void append(long epoch, List<Batch> batches, JournalCodec codec) throws IOException {
        DataOutputSerializer frame = JournalFile.Writer.newFrame();
        for (Batch batch : batches) {
            codec.encode(batch, frame);
            append(epoch, frame);
        }
    }

    /** Whether a later epoch has written rows. The parameters are those of {@link #discardAfter}. */
    public boolean hasRowsAfter(long epoch, long firstReplayed) throws IOException {
        return !logsAfter(epoch, firstReplayed).isEmpty();
    }

    /**
     * Removes what later epochs wrote. Call it before the first append.
     *
     * @param firstReplayed the first epoch after the snapshot; the logs from before that are not read
     */
    public void discardAfter(long epoch, long firstReplayed) throws IOException {
        for (Map.Entry<String, Long> cut : logsAfter(epoch, firstReplayed).entrySet()) {
            String name = cut.getKey();
            try (InputStream in = files.read(name);
                    StateFiles.Growing kept = files.create(name + StateFolder.NEW)) {
                kept.write(in.readNBytes(Math.toIntExact(cut.getValue())));
                kept.sync();
            }
            files.rename(name + StateFolder.NEW, name);
        }
    }

    /** By name of a log that has later epochs, the offset at which they start. */
    private Map<String, Long> logsAfter(long epoch, long firstReplayed) throws IOException {
        Map<String, Long> offsets = new TreeMap<>();
        List<Long> logs = numbers(LOG);
        long oldest = ALL;
        for (int i = logs.size() - 1; i >= 0 && oldest >= firstReplayed; i--) {
            String name = prefix + LOG + logs.get(i);
            try (JournalFile.Reader reader = new JournalFile.Reader(files, name, false)) {
                for (long offset = reader.nextFrame(); offset >= 0; offset = reader.nextFrame()) {
                    oldest = Math.min(oldest, reader.epoch());
                    if (reader.epoch() > epoch) {
                        offsets.putIfAbsent(name, offset);
                    }
                }
            } catch (DamagedFileException e) {
                // The pipeline can run without these rows. Whatever needs them reports the damage.
            }
        }
        return offsets;
    }

    /** Notes that these keys are about to be written by another version. */
    public void markUncertain(List<JournalEntry> entries) throws IOException {
        DataOutputSerializer frame = JournalFile.Writer.newFrame();
        for (JournalEntry entry : entries) {
            entry.as(JournalEntry.Kind.UNCERTAIN).writeTo(frame);
        }
        append(ALL, frame);
        sync();
    }

    private synchronized void append(long epoch, DataOutputSerializer frame) throws IOException {
        if (log != null && log.size() >= bufferBytes) {
            close();
        }
        if (log == null) {
            long number = numbers(LOG).stream().reduce(0L, Math::max) + 1;
            log = new JournalFile.Writer(files, prefix + LOG + number, new JournalFile.Header(layout, false, false));
        }
        log.write(epoch, frame);
    }

    public synchronized void sync() throws IOException {
        if (log != null) {
            log.sync();
        }
    }

    /**
     * The rows after an epoch, sorted by key.
     *
     * @param through the last epoch that is read; not before the last compaction
     * @param certainThrough what later epochs wrote or deleted is uncertain; -1 if everything is
     */
    public Entries read(long through, long certainThrough) throws IOException {
        return read(through, certainThrough, new ArrayList<>(), () -> false);
    }

    /** The newest rows of journals that have no key in common, sorted by key. */
    public static Entries readAll(List<RowJournal> parts) throws IOException {
        RowJournal first = parts.get(0);
        NewestEntries all = new NewestEntries(first.files, first.prefix + "union-", first.layout, first.bufferBytes);
        try {
            for (RowJournal part : parts) {
                all.addSorted(part.read(ALL, ALL));
            }
            return all;
        } catch (IOException | RuntimeException e) {
            all.close();
            throw e;
        }
    }

    /** @param covered receives the logs that have nothing after {@code through} */
    private Entries read(long through, long certainThrough, List<Long> covered, BooleanSupplier isCancelled)
            throws IOException {
        NewestEntries newest = new NewestEntries(files, prefix + "run-", layout, bufferBytes);
        try {
            long base = newestBase();
            if (base >= 0) {
                newest.addSorted(baseEntries(base, certainThrough >= 0));
            }
            // The last epoch of a log may be incomplete; the next log then has it again.
            long from = base + 1;
            List<Long> logs = numbers(LOG);
            for (long number : logs) {
                long last = readLog(number, from, through, certainThrough, newest::add);
                if (number < logs.get(logs.size() - 1)) {
                    lastEpochs.put(number, last);
                }
                from = Math.max(from, last);
                if (last <= through) {
                    covered.add(number);
                }
                checkCancelled(isCancelled);
            }
            return newest;
        } catch (IOException | RuntimeException e) {
            newest.close();
            throw e;
        }
    }

    /** Hands over what later epochs wrote, with their deletions, oldest first. No compaction may have passed the epoch since it was read. */
    public void readAfter(long epoch, Entries.Group action) throws IOException {
        long from = Math.max(epoch, newestBase()) + 1;
        for (long number : numbers(LOG)) {
            if (lastEpochs.getOrDefault(number, ALL) >= from) {
                List<JournalEntry> entries = new ArrayList<>();
                from = Math.max(from, readLog(number, from, ALL, ALL, entries::add));
                Entries.of(entries).forEachGroup(action);
            }
        }
    }

    private Entries baseEntries(long base, boolean isCertain) throws IOException {
        JournalFile.Reader reader = new JournalFile.Reader(files, prefix + BASE + base, true);
        UnaryOperator<JournalEntry> conversion = conversion(reader);
        return new Entries() {
            @Override
            public @Nullable JournalEntry next() throws IOException {
                JournalEntry entry = conversion == null ? null : reader.next();
                if (conversion == null || entry == null) {
                    return null;
                }
                return conversion.apply(isCertain ? entry : entry.as(JournalEntry.Kind.UNCERTAIN));
            }

            @Override
            public void close() throws IOException {
                reader.close();
            }
        };
    }

    /** Returns the last epoch in the file. */
    private long readLog(long number, long from, long through, long certainThrough, EntrySink newest)
            throws IOException {
        long last = 0;
        try (JournalFile.Reader reader = new JournalFile.Reader(files, prefix + LOG + number, false)) {
            UnaryOperator<JournalEntry> conversion = conversion(reader);
            for (JournalEntry entry = reader.next(); entry != null && conversion != null; entry = reader.next()) {
                last = reader.epoch();
                if (last >= from && last <= through) {
                    boolean isCertain = last <= certainThrough || (certainThrough < 0 && isDeletion(entry));
                    newest.add(conversion.apply(isCertain ? entry : entry.as(JournalEntry.Kind.UNCERTAIN)));
                }
            }
        }
        return last;
    }

    private static boolean isDeletion(JournalEntry entry) {
        return entry.kind() == JournalEntry.Kind.DELETED;
    }

    /** Null if the keys in the file say nothing about the rows of today's table. */
    private @Nullable UnaryOperator<JournalEntry> conversion(JournalFile.Reader reader) {
        JournalFile.Header header = reader.header();
        if (header == null || !header.layout().hasSameKey(layout)) {
            return null;
        } else if (header.layout().equals(layout)) {
            return UnaryOperator.identity();
        }
        return entry -> isDeletion(entry)
                ? entry
                : new JournalEntry(
                        JournalEntry.Kind.UNCERTAIN, entry.key(), layout.convert(entry.row(), header.layout()));
    }

    /** Whether the logs have outgrown the base. */
    public boolean needsCompaction() throws IOException {
        List<Long> logs = numbers(LOG);
        long logBytes = 0;
        for (long number : logs) {
            logBytes += files.size(prefix + LOG + number);
        }
        long baseBytes = baseBytes();
        return logBytes >= Math.max(2 * bufferBytes, baseBytes) || logs.size() > MAX_LOGS + baseBytes / bufferBytes;
    }

    /** The size of the rows as of the last compaction. */
    private long baseBytes() throws IOException {
        long base = newestBase();
        return base < 0 ? 0 : files.size(prefix + BASE + base);
    }

    /** Folds the epochs up to this one into the base. They must have arrived at the destination. */
    public void compact(long through, BooleanSupplier isCancelled) throws IOException {
        if (through <= newestBase()) {
            return;
        }
        List<Long> covered = new ArrayList<>();
        long open = numbers(LOG).stream().reduce(0L, Math::max);
        try (Entries entries = read(through, ALL, covered, isCancelled)) {
            writeBase(
                    through,
                    () -> {
                        checkCancelled(isCancelled);
                        return entries.next();
                    },
                    isComplete());
        }
        for (long base : numbers(BASE)) {
            if (base < through) {
                files.delete(prefix + BASE + base);
            }
        }
        for (long number : covered) {
            if (number < open) {
                files.delete(prefix + LOG + number);
                lastEpochs.remove(number);
            }
        }
    }

    private static void checkCancelled(BooleanSupplier isCancelled) throws InterruptedIOException {
        if (isCancelled.getAsBoolean()) {
            throw new InterruptedIOException("the compaction was cancelled");
        }
    }

    private void writeBase(long epoch, Entries sorted, boolean isComplete) throws IOException {
        String name = prefix + BASE + epoch;
        try {
            try (JournalFile.Writer base = new JournalFile.Writer(
                    files, name + StateFolder.NEW, new JournalFile.Header(layout, true, isComplete))) {
                base.writeSorted(sorted);
                base.sync();
            }
            files.rename(name + StateFolder.NEW, name);
        } finally {
            files.delete(name + StateFolder.NEW);
        }
    }

    /** The epoch of the last compaction, or at which it was begun; -1 if there is none. */
    public long newestBase() throws IOException {
        return numbers(BASE).stream().reduce(-1L, Math::max);
    }

    /** Ascending. */
    private List<Long> numbers(String kind) throws IOException {
        String start = prefix + kind;
        return files.names().stream()
                .filter(name -> name.startsWith(start) && !name.endsWith(StateFolder.NEW))
                .map(name -> Long.parseLong(name.substring(start.length())))
                .sorted()
                .toList();
    }

    @Override
    public synchronized void close() throws IOException {
        if (log != null) {
            log.sync();
            log.close();
            log = null;
        }
    }
}
