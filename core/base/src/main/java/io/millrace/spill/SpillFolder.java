package io.millrace.spill;

import io.millrace.base.Backoff;
import io.millrace.base.DiskSpace;
import io.millrace.base.FileTrees;
import io.millrace.base.PooledFile;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the {@linkplain ColdStore cold stores} of one pipeline or table keep their files. Nothing here is durable: a snapshot links or
 * copies the files that it needs. Thread-safe.
 */
public final class SpillFolder implements AutoCloseable {
    /** The system property that names the directory for spilled state that has no state folder. */
    public static final String TEMPORARY_PROPERTY = "millrace.spill-directory";

    private static final Logger LOG = LoggerFactory.getLogger(SpillFolder.class);
    private static final Backoff RETRY = Backoff.exponential(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private static final int CORES_PER_MERGER = 4;
    private static final Executor MERGERS = Threads.onDemand(
            "millrace-merge", Math.max(1, Runtime.getRuntime().availableProcessors() / CORES_PER_MERGER));

    /** Null while files go to the temporary directory. */
    private volatile @Nullable Path directory;

    private volatile @Nullable String waitingFor;
    private volatile boolean isCancelled;

    /** Those in its own directory that are retained. */
    private final Set<SpillFile> files = ConcurrentHashMap.newKeySet();

    /** Writes a file; it leaves nothing behind if it fails. */
    interface Writing<T> {
        T write() throws IOException;
    }

    /**
     * Makes it use a directory of its own, which is created when needed and deleted on close. Called before any file is made. Without
     * that, files are in the temporary directory and have no names, so that a killed process leaves none. That takes a descriptor
     * for each, so they do keep their names once {@linkplain PooledFile#tryPin too many} are open.
     */
    public void moveTo(Path newDirectory) {
        Path absolute = newDirectory.toAbsolutePath().normalize();
        IN_USE.add(absolute);
        directory = absolute;
    }

    /** Whether a folder of this process uses the directory, so that it must not be cleaned up. */
    public static boolean isInUse(Path path) {
        return IN_USE.contains(path.toAbsolutePath().normalize());
    }

    /** What a write waits for, as in "room in /data"; null if none does. */
    public @Nullable String waitingFor() {
        return waitingFor;
    }

    /** That of its own files, and that of temporary ones. */
    public List<DiskSpace> disks() {
        Path temporary = temporaryDirectory();
        return List.of(DiskSpace.of(Objects.requireNonNullElse(directory, temporary)), DiskSpace.of(temporary));
    }

    /** Makes writes fail that would wait for the disk. */
    public void cancelWaiting() {
        isCancelled = true;
    }

    SpillFile create() throws IOException {
        return create(SpillFile.PREFIX + UUID.randomUUID().toString().replace("-", ""));
    }

    private SpillFile create(String name) throws IOException {
        Path own = directory;
        if (own != null) {
            Path path = Files.createDirectories(own).resolve(name);
            path = Files.exists(path) ? Files.createTempFile(own, name, "") : Files.createFile(path);
            return new SpillFile(name, new PooledFile(path), 0, true).join(files);
        }
        Path temporary = temporaryDirectory();
        if (System.getProperty(TEMPORARY_PROPERTY) != null) {
            Files.createDirectories(temporary);
        }
        Path path = Files.createTempFile(temporary, "millrace-", ".cold");
        PooledFile file = new PooledFile(path);
        try {
            if (file.tryPin(true)) {
                Files.delete(path);
            }
        } catch (IOException e) {
            LOG.debug("{} is deleted when it is closed.", path, e);
        }
        return new SpillFile(name, file, 0, true);
    }

    /** Where files go that have no folder. It avoids {@code /tmp}, which on Linux is often memory. */
    public static Path temporaryDirectory() {
        String setting = System.getProperty(TEMPORARY_PROPERTY);
        if (setting != null) {
            return Path.of(setting);
        }
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        Path onDisk = Path.of("/var/tmp");
        return usual.equals(Path.of("/tmp")) && Files.isWritable(onDisk) ? onDisk : usual;
    }

    /** Opens a file of a snapshot without reading it. The snapshot may be deleted afterwards. */
    public SpillFile open(Path source) throws IOException {
        String name = source.getFileName().toString();
        long size = Files.size(source);
        Path own = directory;
        if (own != null) {
            try {
                Path link = Files.createLink(Files.createDirectories(own).resolve(name), source);
                return new SpillFile(name, new PooledFile(link), size, true).join(files);
            } catch (NoSuchFileException e) {
                throw e;
            } catch (FileSystemException | UnsupportedOperationException e) {
                LOG.debug("{} cannot be linked, and is read where it is.", source, e);
            }
        }
        PooledFile inPlace = new PooledFile(source);
        if (inPlace.tryPin(false)) {
            return new SpillFile(name, inPlace, size, false);
        }
        try (InputStream bytes = Files.newInputStream(source)) {
            return copy(name, bytes);
        }
    }

    /** Copies a file of a snapshot that is not in the file system. */
    public SpillFile copy(String name, InputStream bytes) throws IOException {
        SpillFile file = create(name);
        try {
            byte[] buffer = new byte[1 << 16];
            for (int read = bytes.read(buffer); read >= 0; read = bytes.read(buffer)) {
                file.append(buffer, read);
            }
            return file;
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }

    /** Tries until it succeeds: the entries exist nowhere else, and a full disk usually gets room again. */
    <T> T writeOrWait(Writing<T> writing) {
        for (int failures = 1; ; failures++) {
            try {
                T written = writing.write();
                waitingFor = null;
                return written;
            } catch (IOException e) {
                Object where = directory == null ? "the temporary directory" : directory;
                if (waitingFor == null && !isCancelled) {
                    LOG.warn("Processing waits, since state cannot be spilled to {}: {}", where, e.toString());
                }
                waitingFor = "room in " + where + " (" + e.getMessage() + ")";
                pause(failures, where, e);
            }
        }
    }

    private void pause(int failures, Object where, IOException cause) {
        try {
            if (!isCancelled) {
                TimeUnit.NANOSECONDS.sleep(RETRY.delay(failures).toNanos());
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new MillraceException(
                ErrorCode.EXHAUSTED,
                "State cannot be spilled to " + where + ": " + cause.getMessage(),
                "Free space on that disk.",
                cause);
    }

    Executor mergers() {
        return MERGERS;
    }

    @Override
    public void close() {
        cancelWaiting();
        Path own = directory;
        if (own != null) {
            for (SpillFile retained : files) {
                try {
                    retained.pin();
                } catch (IOException e) {
                    LOG.debug("{} cannot be kept open, so its next read fails.", retained.path(), e);
                }
            }
            IN_USE.remove(own);
            try {
                FileTrees.delete(own);
            } catch (IOException e) {
                LOG.debug("{} is deleted at the next start.", own, e);
            }
        }
    }
}
