package io.millrace.app.backup;

import io.millrace.app.pipeline.StoredPlan;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.kafka.LeaderGate;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one pipeline's folder in a {@link StateStore}.
 *
 * <pre>
 * bases/N-WRITER   a {@link Base}: all files at one moment, written in the background after each snapshot
 * tails/N-WRITER   a {@link Tail}: the epoch records since the tail before, written before their epoch is delivered
 * chunks/SHA256    the contents of the files of a base
 * </pre>
 *
 * The newest base and its tails are what a crash would have left on the disk, so another machine replays the same epochs, and the sinks
 * that remember their epoch get no row twice. Thread-safe; a slow base does not hold up tails.
 */
final class PipelineMirror {
    private static final Pattern NAME = Pattern.compile("\\d{16}-[0-9a-f-]{36}");
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    private final Path home;
    private final Path local;
    private final Path bases;
    private final Path tails;
    private final ChunkStore chunks;
    private final String writer;
    private final LeaderGate gate;

    /** Guards the next two fields and the chunks, and is taken before {@link #tailLock}. */
    private final Object baseLock = new Object();

    private @Nullable String newestBase;
    private List<StoredFile> baseFiles = List.of();

    /** Guards the next two fields. */
    private final Object tailLock = new Object();

    /** By epoch log, such as {@code 5f0c…/epochs-17}: how many of its bytes the store has. */
    private final Map<String, Long> storedBytes = new HashMap<>();

    private long nextTail;
    private volatile boolean isFenced;

    /** @param firstTail the first tail that may have more than the files */
    record Base(long firstTail, List<StoredFile> files) {}

    record Tail(List<Piece> pieces) {}

    /** @param bytes in Base64 */
    record Piece(String name, long offset, String bytes) {}

    /**
     * @param home for {@link Pins}
     * @param writer identifies this machine's state folder
     */
    PipelineMirror(Path home, Path local, Path remote, String writer, LeaderGate gate) {
        this.home = home;
        this.local = local;
        this.bases = remote.resolve("bases");
        this.tails = remote.resolve("tails");
        this.chunks = new ChunkStore(remote.resolve("chunks"));
        this.writer = writer;
        this.gate = gate;
    }

    private static String name(long number, String writer) {
        return String.format(Locale.ROOT, "%016d-%s", number, writer);
    }

    private static long numberOf(String name) {
        return Long.parseLong(name.substring(0, name.indexOf('-')));
    }

    private static String writerOf(String name) {
        return name.substring(name.indexOf('-') + 1);
    }

    private static NavigableMap<String, Path> list(Path folder) throws IOException {
        NavigableMap<String, Path> entries = Storage.list(folder);
        entries.keySet().removeIf(name -> !NAME.matcher(name).matches());
        return entries;
    }

    /**
     * Replaces the local folder, unless that is what the store is a copy of.
     *
     * @param aside where an outdated local folder is moved
     * @return null if the local folder stays; else a remark, which may be empty
     */
    @Nullable
    String fetch(Path aside) throws IOException {
        synchronized (baseLock) {
            Map.Entry<String, Path> newest = list(bases).lastEntry();
            if (newest == null) {
                return null;
            }
            Base base = Document.read(newest.getValue(), Base.class);
            NavigableMap<String, Path> allTails = list(tails);
            newestBase = newest.getKey();
            synchronized (tailLock) {
                nextTail = Math.max(base.firstTail(), allTails.isEmpty() ? 0 : numberOf(allTails.lastKey()) + 1);
            }
            String itsWriter = writerOf(newest.getKey());
            boolean exists = Files.exists(local);
            if (exists && itsWriter.equals(writer)) {
                return null;
            }
            Path fetched = aside.resolveSibling(".fetched");
            FileTrees.delete(fetched);
            download(base, itsWriter, allTails, fetched);
            if (exists) {
                FileTrees.delete(aside);
                AtomicFile.createOwnerOnlyDirectories(Objects.requireNonNull(aside.getParent()));
                AtomicFile.rename(local, aside);
            }
            if (!base.files().isEmpty()) {
                AtomicFile.createDirectories(Objects.requireNonNull(local.getParent()));
                AtomicFile.rename(fetched, local);
            }
            writeBase(); // shows the machine before that it must stop
            if (exists) {
                return " Another machine had continued it; the earlier local state is in " + aside + ".";
            }
            return base.files().isEmpty() ? null : "";
        }
    }

    static void copyPlans(Path remote, Path into) throws IOException {
        Map.Entry<String, Path> newest = list(remote.resolve("bases")).lastEntry();
        ChunkStore chunks = new ChunkStore(remote.resolve("chunks"));
        for (StoredFile file : newest == null
                ? List.<StoredFile>of()
                : Document.read(newest.getValue(), Base.class).files()) {
            if (file.name().equals("manifest.json") || file.name().endsWith("/" + StoredPlan.FILE)) {
                chunks.restore(file, StoredFile.resolve(into, file.name()));
            }
        }
    }

    private void download(Base base, String itsWriter, Map<String, Path> allTails, Path folder) throws IOException {
        for (StoredFile file : base.files()) {
            chunks.restore(file, StoredFile.resolve(folder, file.name()));
        }
        long expected = base.firstTail();
        Set<Path> extended = new HashSet<>();
        for (Map.Entry<String, Path> tail : allTails.entrySet()) {
            if (numberOf(tail.getKey()) < base.firstTail()
                    || !writerOf(tail.getKey()).equals(itsWriter)) {
                continue;
            } else if (numberOf(tail.getKey()) != expected) {
                throw new NoSuchFileException(
                        tails.resolve(name(expected, itsWriter)).toString());
            }
            expected++;
            for (Piece piece : Document.read(tail.getValue(), Tail.class).pieces()) {
                Path file = StoredFile.resolve(folder, piece.name());
                // The base lacks what was deleted before it: a dropped version, or records that no snapshot needs.
                if (Files.exists(piece.offset() == 0 ? Objects.requireNonNull(file.getParent()) : file)) {
                    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
                        log.seek(piece.offset());
                        log.write(Base64.getDecoder().decode(piece.bytes()));
                    }
                    extended.add(file);
                }
            }
        }
        for (Path file : extended) {
            AtomicFile.sync(file);
        }
    }

    /** Writes a base if there is a new snapshot or version, and otherwise what the epoch logs have gained, such as arrivals. */
    void refresh() throws IOException {
        Set<String> versions = new TreeSet<>();
        synchronized (baseLock) {
            Map<String, StoredFile> stored = new HashMap<>();
            baseFiles.forEach(file -> stored.put(file.name(), file));
            boolean isSame = true;
            for (PinnedFiles.Entry file : PinnedFiles.scan(local, "", StateFiles::isNeeded)) {
                StoredFile before = stored.remove(file.name());
                if (StateFiles.isEpochLog(file.fileName()) && file.name().contains("/")) {
                    versions.add(file.name().substring(0, file.name().indexOf('/')));
                } else {
                    isSame &= before != null && (before.identity().equals(file.identity()) || hasGrown(before, file));
                }
            }
            if (!isSame || !stored.isEmpty()) {
                writeBase();
                return;
            }
        }
        for (String version : versions) {
            writeTail(version);
        }
    }

    /** Writes a base if a part of the copy is gone or old, as happens to an idle pipeline under the lifecycle rules of a bucket. */
    void renew() throws IOException {
        synchronized (baseLock) {
            Path base = newestBase == null ? null : list(bases).get(newestBase);
            if (newestBase != null
                    && (base == null || !Storage.isFresh(base) || !chunks.hasAll(baseFiles) || lacksTails(base))) {
                writeBase();
            }
        }
    }

    private boolean lacksTails(Path base) throws IOException {
        long end;
        synchronized (tailLock) {
            end = nextTail;
        }
        Set<String> stored = list(tails).keySet();
        return LongStream.range(Document.read(base, Base.class).firstTail(), end)
                .anyMatch(number -> !stored.contains(name(number, writer)));
    }

    /** A journal that has only grown waits for the next snapshot. */
    private static boolean hasGrown(StoredFile before, PinnedFiles.Entry now) {
        return before.identity().startsWith(now.inode().key() + " ") && now.size() > before.size();
    }

    void writeBase() throws IOException {
        synchronized (baseLock) {
            NavigableMap<String, Path> earlier = requireUnchanged();
            String name = name(earlier.isEmpty() ? 1 : numberAfter(earlier.lastKey()), writer);
            Base base;
            try (PinnedFiles pins = new PinnedFiles(home)) {
                long firstTail;
                List<PinnedFiles.Entry> files;
                synchronized (tailLock) {
                    firstTail = nextTail;
                    files = StateFiles.pin(pins, local, "");
                }
                base = new Base(firstTail, chunks.store(files, baseFiles));
            }
            var unused = requireUnchanged();
            Document.write(bases.resolve(name), base);
            newestBase = name;
            baseFiles = base.files();
            continueAfter(base);
            confirmLead(Duration.ZERO); // otherwise a successor may be fetching the earlier base
            for (Path old : earlier.values()) {
                Files.deleteIfExists(old);
            }
            for (Map.Entry<String, Path> tail : list(tails).entrySet()) {
                if (numberOf(tail.getKey()) < base.firstTail()) {
                    Files.deleteIfExists(tail.getValue());
                }
            }
            chunks.keepOnly(StoredFile.chunksOf(base.files()));
        }
    }

    /** A new writer skips a number, which its predecessor may still use if it was paused during a write. */
    private long numberAfter(String base) {
        return numberOf(base) + (writerOf(base).equals(writer) ? 1 : 2);
    }

    /** See {@link LeaderGate#confirm(Duration, Duration)}. */
    void confirmLead(Duration maxAge) throws IOException {
        try {
            gate.confirm(maxAge, CONFIRM_TIMEOUT);
        } catch (KafkaException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The next tails start where the base ends. They may repeat bytes, which also covers a log that a restart has begun again. */
    private void continueAfter(Base base) {
        synchronized (tailLock) {
            storedBytes.clear();
            base.files().forEach(file -> storedBytes.put(file.name(), file.size()));
        }
    }

    /** The bases in the store; fails if another machine has added one. */
    private NavigableMap<String, Path> requireUnchanged() throws IOException {
        NavigableMap<String, Path> all = list(bases);
        if (!all.isEmpty()
                && !all.lastKey().equals(newestBase)
                && !writerOf(all.lastKey()).equals(writer)) {
            isFenced = true;
        }
        requireNotFenced();
        confirmLead(Duration.ZERO);
        return all;
    }

    private void requireNotFenced() throws IOException {
        if (isFenced) {
            throw new IOException("another machine has taken it over. Stop one of the two, and restart the other");
        }
    }

    /** @param version the name of a state folder, of which there is a base */
    void writeTail(String version) throws IOException {
        requireNotFenced();
        synchronized (tailLock) {
            List<Piece> pieces = new ArrayList<>();
            Map<String, Long> ends = new HashMap<>();
            for (Map.Entry<String, Path> file :
                    Storage.list(local.resolve(version)).entrySet()) {
                String name = version + "/" + file.getKey();
                long from = storedBytes.getOrDefault(name, 0L);
                byte[] bytes = StateFiles.isEpochLog(file.getKey()) ? read(file.getValue(), from) : new byte[0];
                if (bytes.length > 0) {
                    pieces.add(new Piece(name, from, Base64.getEncoder().encodeToString(bytes)));
                    ends.put(name, from + bytes.length);
                }
            }
            if (!pieces.isEmpty()) {
                confirmLead(LeaderGate.LEASE);
                Document.write(tails.resolve(name(nextTail, writer)), new Tail(pieces));
                nextTail++;
                storedBytes.putAll(ends);
            }
        }
    }

    private static byte[] read(Path file, long from) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            return Channels.newInputStream(channel.position(from)).readAllBytes();
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }
}
