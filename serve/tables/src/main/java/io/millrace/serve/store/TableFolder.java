package io.millrace.serve.store;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one table: immutable segments, and a manifest that names those of the checkpoint. For one thread.
 *
 * <p>A checkpoint writes and syncs the new segments, replaces the manifest atomically, and only then deletes files. A crash at any
 * point leaves the old checkpoint or the new one.
 */
public final class TableFolder {
    private static final String MANIFEST = "manifest";

    /** How long a file outlasts its rows while a query may still read them. */
    private static final long READER_GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Path folder;
    private final RowCodec codec;
    private final Runnable afterStep;
    private final Map<Path, Written> files = new HashMap<>();
    private Set<Path> inManifest = Set.of();

    /** A file that exists. */
    private static final class Written {
        final WeakReference<Segment> segment;
        boolean isSynced;
        long neededNanos = System.nanoTime();

        Written(Segment segment, boolean isSynced) {
            this.segment = new WeakReference<>(segment);
            this.isSynced = isSynced;
        }
    }

    /** A checkpoint that was read. */
    public record Restored(Checkpoint checkpoint, RowTable rows) {}

    /** Decides whether a checkpoint still fits its topic. */
    @FunctionalInterface
    public interface Validator {
        /** @throws IOException with the reason why it does not */
        void validate(Checkpoint checkpoint) throws IOException;
    }

    public TableFolder(Path folder, RowCodec codec) {
        this(folder, codec, () -> {});
    }

    /** @param afterStep called after each change to the folder */
    TableFolder(Path folder, RowCodec codec, Runnable afterStep) {
        this.folder = folder;
        this.codec = codec;
        this.afterStep = afterStep;
    }

    /**
     * Reads the checkpoint, and deletes the files that are no part of it.
     *
     * @param maxHeapBytes how much memory the rows may take
     * @return null if there is none
     * @throws IOException with the reason why it cannot be used; call {@link #clear} then
     */
    public @Nullable Restored restore(Validator validator, long maxHeapBytes) throws IOException {
        if (!Files.exists(folder.resolve(MANIFEST))) {
            clear();
            return null;
        }
        Manifest manifest = Manifest.decode(Files.readAllBytes(folder.resolve(MANIFEST)));
        if (!manifest.layout().equals(codec.layout().signature())) {
            throw new IOException("the table has other columns, another key or other indexes now");
        }
        validator.validate(manifest.checkpoint());
        RowTable rows = new RowTable(codec);
        long heapBytes = 0;
        for (Manifest.Entry entry : manifest.segments()) {
            Segment segment = read(entry);
            heapBytes += segment.heapBytes();
            if (heapBytes > maxHeapBytes) {
                throw new IOException("it does not fit into the memory that tables may take");
            }
            BitSet deleted = BitSet.valueOf(entry.deleted());
            rows.restore(new Part(
                    segment, deleted, entry.size() - deleted.cardinality(), entry.jsonBytes(), entry.firstOffsets()));
        }
        inManifest = Set.copyOf(files.keySet());
        try (Stream<Path> all = Files.list(folder)) {
            all.filter(file -> !file.endsWith(MANIFEST) && !inManifest.contains(file))
                    .forEach(FileTrees::deleteQuietly);
        }
        return new Restored(manifest.checkpoint(), rows);
    }

    private Segment read(Manifest.Entry entry) throws IOException {
        int blocks = codec.layout().vectorCount();
        SegmentFile file = new SegmentFile(folder.resolve(entry.file()), blocks, entry.checksum());
        file.verify();
        boolean staysOnDisk = codec.layout().isAppendOnly() && entry.sealed();
        try {
            ColumnVector[] vectors = staysOnDisk
                    ? null
                    : IntStream.range(0, blocks).mapToObj(file::read).toArray(ColumnVector[]::new);
            Segment segment = new Segment(files.size(), entry.size(), entry.sealed(), vectors, file);
            files.put(file.path(), new Written(segment, true));
            return segment;
        } catch (UnreadableRowsException e) {
            throw new IOException(entry.file() + " is damaged", e);
        }
    }

    /** Deletes all files. */
    public void clear() throws IOException {
        Files.deleteIfExists(folder.resolve(MANIFEST));
        FileTrees.delete(folder);
        files.clear();
        inManifest = Set.of();
    }

    /** Moves the sealed segments of an append-only table from memory to files. The newest stays in memory too. */
    public void spill(RowSnapshot rows) throws IOException {
        Segment previous = null;
        for (Part part : rows.parts()) {
            Segment segment = part.segment();
            if (segment.isSealed()) {
                write(segment);
                if (previous != null) {
                    previous.evict();
                }
                previous = segment;
            }
        }
    }

    /** Whether a reader has found one of the files of these rows damaged. */
    public static boolean isDamaged(RowSnapshot rows) {
        return rows.parts().stream()
                .map(part -> part.segment().file())
                .anyMatch(file -> file != null && file.isDamaged());
    }

    /** Replaces the checkpoint. Sealed segments that have a file are not written again. */
    public void save(Checkpoint checkpoint, RowSnapshot rows) throws IOException {
        List<Manifest.Entry> entries = new ArrayList<>();
        Set<Path> named = new HashSet<>();
        for (Part part : rows.parts()) {
            Segment segment = part.segment();
            SegmentFile file = write(segment);
            Written written = Objects.requireNonNull(files.get(file.path()));
            if (!written.isSynced) {
                AtomicFile.sync(file.path());
                written.isSynced = true;
            }
            named.add(file.path());
            entries.add(new Manifest.Entry(
                    file.path().getFileName().toString(),
                    file.checksum(),
                    segment.size(),
                    segment.isSealed(),
                    part.deleted().toByteArray(),
                    part.jsonBytes(),
                    part.firstOffsets()));
        }
        AtomicFile.write(
                folder.resolve(MANIFEST), new Manifest(codec.layout().signature(), checkpoint, entries).encode());
        inManifest = named;
        afterStep.run();
        deleteUnused(rows);
    }

    private SegmentFile write(Segment segment) throws IOException {
        SegmentFile file = segment.file();
        if (file != null && files.containsKey(file.path())) {
            return file;
        }
        AtomicFile.createDirectories(folder);
        Path path = folder.resolve(UUID.randomUUID() + ".segment");
        try {
            file = SegmentFile.write(path, segment, codec.layout().vectorCount());
        } catch (IOException e) {
            FileTrees.deleteQuietly(path);
            throw e;
        }
        segment.setFile(file);
        files.put(path, new Written(segment, false));
        afterStep.run();
        return file;
    }

    /** Deletes the files that neither the manifest, nor these newest rows, nor a running query needs. */
    public void deleteUnused(RowSnapshot rows) throws IOException {
        Set<Path> needed = new HashSet<>(inManifest);
        rows.parts().stream()
                .map(part -> part.segment().file())
                .filter(Objects::nonNull)
                .forEach(file -> needed.add(file.path()));
        long now = System.nanoTime();
        for (Map.Entry<Path, Written> file : List.copyOf(files.entrySet())) {
            Path path = file.getKey();
            Written written = file.getValue();
            Segment segment = written.segment.get();
            if (needed.contains(path)) {
                written.neededNanos = now;
            } else if (segment == null || segment.isResident() || now - written.neededNanos > READER_GRACE_NANOS) {
                Files.deleteIfExists(path);
                files.remove(path);
                afterStep.run();
            }
        }
    }
}
