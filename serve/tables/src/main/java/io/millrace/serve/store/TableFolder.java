package io.millrace.serve.store;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.PrivateFolder;
import io.millrace.spill.SpillFolder;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one table: immutable segments and key runs, and a manifest that names those of the checkpoint. Any thread may
 * {@linkplain Spiller spill} into it; all else is for one thread.
 *
 * <p>A checkpoint writes and syncs the new segments, replaces the manifest atomically, and only then deletes files. A crash at any
 * point leaves the old checkpoint or the new one.
 */
public final class TableFolder {
    private static final String MANIFEST = "manifest";

    /** How long a file outlasts its rows while a query may still read them. */
    private static final long READER_GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Null if files are temporary. */
    private final @Nullable Path folder;

    private final RowCodec codec;
    private final Runnable afterStep;
    private final Map<TableFile, Written> files = new ConcurrentHashMap<>();
    private final AtomicLong diskBytes = new AtomicLong();
    private Set<TableFile> inManifest = Set.of();
    private volatile boolean isDamaged;

    /** A file that exists. */
    private static final class Written {
        /** The segment or key run through which queries reach it. */
        final WeakReference<Object> user;

        boolean isSynced;

        /** False while its rows are in memory too. */
        volatile boolean mayBeRead;

        long neededNanos = System.nanoTime();

        Written(Object user, boolean isSynced, boolean mayBeRead) {
            this.user = new WeakReference<>(user);
            this.isSynced = isSynced;
            this.mayBeRead = mayBeRead;
        }
    }

    /** Makes room while a checkpoint is read. */
    @FunctionalInterface
    public interface Limiter {
        void fit(RowTable rows) throws IOException;
    }

    /** A checkpoint that was read. */
    public record Restored(Checkpoint checkpoint, RowTable rows) {}

    /** Decides whether a checkpoint still fits its topic. */
    @FunctionalInterface
    public interface Validator {
        /** @throws IOException with the reason why it does not */
        void validate(Checkpoint checkpoint) throws IOException;
    }

    /** @param folder null for files in the temporary directory, which have no names and make no checkpoint */
    public TableFolder(@Nullable Path folder, RowCodec codec) {
        this(folder, codec, () -> {});
    }

    /** @param afterStep called after each change to the folder */
    TableFolder(@Nullable Path folder, RowCodec codec, Runnable afterStep) {
        this.folder = folder;
        this.codec = codec;
        this.afterStep = afterStep;
    }

    private Path folder() {
        return Objects.requireNonNull(folder, "temporary files make no checkpoint");
    }

    /** Where its files are. */
    public Path directory() {
        return folder != null ? folder : SpillFolder.temporaryDirectory();
    }

    long diskBytes() {
        return diskBytes.get();
    }

    /** Whether a reader has found one of its files damaged. */
    public boolean isDamaged() {
        return isDamaged;
    }

    private void noteDamage() {
        isDamaged = true;
    }

    /**
     * Reads the checkpoint, and deletes the files that are no part of it. The files of rows and keys that were on disk only are not read.
     *
     * @return null if there is none
     * @throws IOException with the reason why it cannot be used; call {@link #clear} then
     */
    public @Nullable Restored restore(Validator validator, Limiter limiter) throws IOException {
        if (!Files.exists(folder().resolve(MANIFEST))) {
            clear();
            return null;
        }
        Manifest manifest = Manifest.decode(Files.readAllBytes(folder().resolve(MANIFEST)));
        if (!codec.layout().reads(manifest.layout())) {
            throw new IOException("the table has other columns or another key now");
        }
        validator.validate(manifest.checkpoint());
        Set<TableFile> named = new HashSet<>();
        RowTable rows = new RowTable(codec);
        rows.restore(restoreKeys(manifest, named));
        try {
            for (int position = 0; position < manifest.segments().size(); position++) {
                Manifest.Entry entry = manifest.segments().get(position);
                TableFile file = open(entry.file(), entry.checksum(), entry.length());
                named.add(file);
                long id = entry.id() == null ? position : entry.id();
                boolean isCold = codec.layout().isAppendOnly() ? entry.sealed() : id < manifest.coldEndId();
                BitSet deleted = BitSet.valueOf(entry.deleted());
                Segment segment = segment(entry, id, file, isCold);
                restoreIndexes(entry, segment, named);
                rows.restore(new Part(
                        segment,
                        deleted,
                        entry.size() - deleted.cardinality(),
                        entry.jsonBytes(),
                        entry.firstOffsets()));
                if (!isCold) {
                    limiter.fit(rows);
                }
            }
        } catch (UnreadableRowsException e) {
            // The damaged file is not registered yet, so clear() would delete it and leave it open.
            for (TableFile file : named) {
                file.close();
            }
            throw new IOException(e.getMessage(), e);
        }
        inManifest = named;
        Set<Path> known = files.keySet().stream().map(TableFile::path).collect(Collectors.toSet());
        try (Stream<Path> all = Files.list(folder())) {
            all.filter(file -> !file.endsWith(MANIFEST) && !known.contains(file))
                    .forEach(FileTrees::deleteQuietly);
        }
        return new Restored(manifest.checkpoint(), rows);
    }

    private void restoreIndexes(Manifest.Entry entry, Segment segment, Set<TableFile> named) throws IOException {
        for (Manifest.IndexFile stored : Objects.requireNonNullElse(entry.indexes(), List.<Manifest.IndexFile>of())) {
            TableFile file = open(stored.file(), stored.checksum(), stored.length());
            Segment entries = new Segment(segment.id(), segment.size(), true, null, new SegmentFile(file, true));
            add(file, new Written(entries, true, true));
            named.add(file);
            segment.derived()
                    .indexes()
                    .put(stored.signature(), new SegmentIndex(segment, entries, stored.filterWords(), null));
        }
    }

    private ColdKeys restoreKeys(Manifest manifest, Set<TableFile> named) throws IOException {
        List<KeyRun> runs = new ArrayList<>();
        for (Manifest.Run stored : Objects.requireNonNullElse(manifest.keyRuns(), List.<Manifest.Run>of())) {
            TableFile file = open(stored.file(), stored.checksum(), stored.length());
            KeyRun run = new KeyRun(file, stored.homeSlots(), stored.segments());
            add(file, new Written(run, true, true));
            named.add(file);
            runs.add(run);
        }
        return new ColdKeys(runs, manifest.coldEndId());
    }

    private TableFile open(String name, int salt, @Nullable Long expectedLength) throws IOException {
        Path path = folder().resolve(name);
        long length = path.toFile().length();
        if (length == 0 || (expectedLength != null && length != expectedLength)) {
            throw new IOException(name + " is missing or damaged");
        }
        return new TableFile(path, salt, length, this::noteDamage);
    }

    private Segment segment(Manifest.Entry entry, long id, TableFile file, boolean isCold) {
        int count = codec.layout().vectorCount();
        SegmentFile stored = new SegmentFile(file, entry.length() != null);
        ColumnVector[] vectors =
                isCold ? null : IntStream.range(0, count).mapToObj(stored::read).toArray(ColumnVector[]::new);
        // A file without pages is too slow for look-ups by key, so such a segment gets a new one.
        Segment segment =
                new Segment(id, entry.size(), entry.sealed(), vectors, isCold || stored.hasPages() ? stored : null);
        add(file, new Written(segment, true, isCold));
        return segment;
    }

    private void add(TableFile file, Written written) {
        files.put(file, written);
        diskBytes.addAndGet(file.length());
    }

    /** Makes the next start rebuild the table. */
    public void dropCheckpoint() throws IOException {
        if (folder != null) {
            Files.deleteIfExists(folder.resolve(MANIFEST));
        }
    }

    /** Deletes all files. */
    public synchronized void clear() throws IOException {
        dropCheckpoint();
        for (TableFile file : files.keySet()) {
            delete(file);
        }
        if (folder != null) {
            FileTrees.delete(folder);
        }
        inManifest = Set.of();
        isDamaged = false;
    }

    /** Temporary files stay readable, and are closed when no query reaches them any more. */
    void releaseDescriptors() {
        for (TableFile file : folder == null ? Set.<TableFile>of() : files.keySet()) {
            try {
                file.close();
            } catch (IOException e) {
                // It was only read.
            }
        }
    }

    /** Moves the sealed segments of an append-only table from memory to files. The newest stays in memory too. */
    public void spill(RowSnapshot rows) throws IOException {
        Segment previous = null;
        for (Part part : rows.parts()) {
            Segment segment = part.segment();
            if (segment.isSealed() && segment.isResident()) {
                write(segment, true);
                if (previous != null) {
                    previous.evict();
                }
                previous = segment;
            }
        }
    }

    /** Moves the indexes of the segments on disk to files too. */
    public void spillIndexes(RowSnapshot rows) throws IOException {
        for (Part part : rows.parts()) {
            for (SegmentIndex index : part.segment().derived().indexes().values()) {
                if (!part.segment().isResident() && index.entries().isResident()) {
                    write(index.entries(), true);
                    index.entries().evict();
                }
            }
        }
    }

    /** The indexes of a segment that are on disk. Adds their files to a set. */
    private static List<Manifest.IndexFile> indexFiles(Segment segment, Set<TableFile> named) {
        List<Manifest.IndexFile> found = new ArrayList<>();
        segment.derived().indexes().forEach((signature, index) -> {
            SegmentFile stored = index.entries().file();
            if (stored != null) {
                TableFile file = stored.file();
                named.add(file);
                found.add(new Manifest.IndexFile(
                        signature, file.name(), file.length(), file.salt(), index.filterWords()));
            }
        });
        return found;
    }

    /** Writes the segments of a spill, and returns the keys on disk with theirs. */
    ColdKeys write(RowTable.Spill spill) throws IOException {
        List<Part> added = spill.parts();
        for (Part part : added) {
            write(part.segment(), true);
        }
        ColdKeys before = spill.rows().coldKeys();
        if (codec.layout().isAppendOnly()) {
            return before;
        }
        int kept = before.runsToKeep(spill.rows(), added);
        List<KeyRun> runs = new ArrayList<>(before.runs().subList(0, kept));
        try (TableFile.Writer out = create(".keys")) {
            KeyRun run = KeyRun.write(
                    out, spill.rows(), before.runs().subList(kept, before.runs().size()), added);
            add(run.file(), new Written(run, false, true));
            runs.add(run);
        }
        afterStep.run();
        return new ColdKeys(runs, added.get(added.size() - 1).segment().id() + 1);
    }

    /** Replaces the checkpoint. Sealed segments that have a file are not written again. */
    public void save(Checkpoint checkpoint, RowSnapshot rows) throws IOException {
        List<Manifest.Entry> entries = new ArrayList<>();
        List<Manifest.Run> runs = new ArrayList<>();
        Set<TableFile> named = new HashSet<>();
        for (Part part : rows.parts()) {
            Segment segment = part.segment();
            SegmentFile stored = write(segment, false);
            TableFile file = stored.file();
            named.add(file);
            entries.add(new Manifest.Entry(
                    segment.id(),
                    file.name(),
                    stored.hasPages() ? file.length() : null,
                    file.salt(),
                    segment.size(),
                    segment.isSealed(),
                    part.deleted().toByteArray(),
                    part.jsonBytes(),
                    part.firstOffsets(),
                    indexFiles(segment, named)));
        }
        for (KeyRun run : rows.coldKeys().runs()) {
            TableFile file = run.file();
            named.add(file);
            runs.add(new Manifest.Run(file.name(), file.length(), file.salt(), run.homeSlots(), run.segmentIds()));
        }
        for (TableFile file : named) {
            Written written = Objects.requireNonNull(files.get(file));
            if (!written.isSynced) {
                AtomicFile.sync(file.path());
                written.isSynced = true;
            }
        }
        Manifest manifest = new Manifest(
                codec.layout().signature(),
                checkpoint,
                entries,
                runs,
                rows.coldKeys().endId());
        AtomicFile.write(folder().resolve(MANIFEST), manifest.encode());
        inManifest = named;
        afterStep.run();
        deleteUnused(rows);
    }

    /** @param mayBeRead whether its memory is about to be freed */
    private synchronized SegmentFile write(Segment segment, boolean mayBeRead) throws IOException {
        SegmentFile stored = segment.file();
        Written known = stored == null ? null : files.get(stored.file());
        if (stored != null && known != null) {
            if (mayBeRead) {
                known.mayBeRead = true;
            }
            return stored;
        }
        try (TableFile.Writer out = create(".segment")) {
            stored = SegmentFile.write(out, segment);
        }
        segment.setFile(stored);
        add(stored.file(), new Written(segment, false, mayBeRead));
        afterStep.run();
        return stored;
    }

    private TableFile.Writer create(String suffix) throws IOException {
        return folder == null
                ? new TableFile.Writer(
                        Files.createTempFile(Files.createDirectories(directory()), "millrace-", suffix),
                        false,
                        this::noteDamage)
                : new TableFile.Writer(
                        PrivateFolder.create(folder).resolve(UUID.randomUUID() + suffix), true, this::noteDamage);
    }

    /** Deletes the files that neither the manifest, nor these newest rows, nor a running query needs. */
    public synchronized void deleteUnused(RowSnapshot rows) throws IOException {
        Set<TableFile> needed = new HashSet<>(inManifest);
        rows.parts().stream()
                .map(part -> part.segment().file())
                .filter(Objects::nonNull)
                .forEach(stored -> needed.add(stored.file()));
        rows.parts().forEach(part -> indexFiles(part.segment(), needed));
        rows.coldKeys().runs().forEach(run -> needed.add(run.file()));
        long now = System.nanoTime();
        for (Map.Entry<TableFile, Written> file : files.entrySet()) {
            Written written = file.getValue();
            if (needed.contains(file.getKey())) {
                written.neededNanos = now;
            } else if (!written.mayBeRead
                    || written.user.get() == null
                    || now - written.neededNanos > READER_GRACE_NANOS) {
                delete(file.getKey());
                afterStep.run();
            }
        }
    }

    private void delete(TableFile file) throws IOException {
        file.delete();
        files.remove(file);
        diskBytes.addAndGet(-file.length());
    }
}
