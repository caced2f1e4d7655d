package io.millrace.backbone;

import static io.millrace.backbone.BrokerException.Reason.DIRECTORY_LOCKED;
import static io.millrace.backbone.BrokerException.Reason.DIRECTORY_UNWRITABLE;
import static io.millrace.backbone.BrokerException.Reason.DISK_FULL;

import io.millrace.base.DiskSpace;
import io.millrace.base.FileTrees;
import io.millrace.base.FolderLock;
import io.millrace.base.PrivateFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The directory a broker lives in, held by this process alone while open.
 *
 * <pre>
 * millrace.lock   locked while a broker runs; holds the process id as text, for the message to the second one
 * ballast         takes up space, and is deleted when a broker has to start on a full disk
 * kafka/          Kafka's log directory: meta.properties (cluster id), the metadata log, one folder per partition
 * </pre>
 */
final class DataDirectory implements AutoCloseable {
    private static final String LOCK_FILE = "millrace.lock";
    static final String KAFKA_FOLDER = "kafka";
    private static final String BALLAST_FILE = "ballast";
    private static final int BALLAST_BYTES = 8 << 20;

    /** Below this many free bytes a failure to write is taken to mean a full disk. */
    private static final long NO_SPACE_BYTES = 1 << 20;

    private final Path path;
    private final boolean temporary;
    private final FolderLock lock;

    private DataDirectory(Path path, boolean temporary, FolderLock lock) {
        this.path = path;
        this.temporary = temporary;
        this.lock = lock;
    }

    /**
     * Creates the directory if needed and locks it.
     *
     * @param wanted the directory; null for a temporary one, deleted by {@link #close()}
     */
    static DataDirectory open(@Nullable Path wanted) {
        Path path = wanted;
        try {
            if (path == null) {
                path = Files.createTempDirectory("millrace-broker");
            }
            path = path.toAbsolutePath().normalize();
            if (DiskSpace.of(path).isCritical()) {
                Files.deleteIfExists(path.resolve(BALLAST_FILE));
            }
            PrivateFolder.create(PrivateFolder.create(path).resolve(KAFKA_FOLDER));
            return new DataDirectory(path, wanted == null, lock(path));
        } catch (IOException e) {
            throw unwritable(path, e);
        }
    }

    /** Sets space aside for a later start, if there is enough. The bytes are random, so that a file system cannot compress them. */
    void addBallast() {
        Path file = path.resolve(BALLAST_FILE);
        DiskSpace space = DiskSpace.of(path);
        if (temporary || Files.exists(file) || space.freeBytes() - BALLAST_BYTES < space.reserveBytes()) {
            return;
        }
        byte[] block = new byte[1 << 20];
        SplittableRandom random = new SplittableRandom();
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int written = 0; written < BALLAST_BYTES; written += block.length) {
                random.nextBytes(block);
                out.write(block);
            }
        } catch (IOException e) {
            throw unwritable(path, e);
        }
    }

    private static FolderLock lock(Path path) throws IOException {
        Path file = path.resolve(LOCK_FILE);
        FolderLock lock = FolderLock.tryAcquire(file);
        if (lock == null) {
            throw new BrokerException(
                    DIRECTORY_LOCKED,
                    "The data directory " + path + " is in use by " + owner(file)
                            + ". Stop it, or start this broker with another data directory.");
        }
        try {
            lock.channel()
                    .truncate(0)
                    .write(StandardCharsets.US_ASCII.encode(
                            Long.toString(ProcessHandle.current().pid())));
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static String owner(Path file) throws IOException {
        if (FolderLock.isHeldHere(file)) {
            return "another broker of this process";
        }
        String pid = Files.readString(file, StandardCharsets.ISO_8859_1);
        return pid.isEmpty() ? "another process" : "the process " + pid;
    }

    private static BrokerException unwritable(@Nullable Path path, IOException cause) {
        String where = path == null ? "a temporary directory" : path.toString();
        if (path != null && isNoSpace(cause)) {
            return diskFull(path, cause);
        }
        return new BrokerException(
                DIRECTORY_UNWRITABLE,
                "The data directory " + where + " cannot be written: " + describe(cause)
                        + ". Give a directory that this user may write.",
                cause);
    }

    /** Java's file exceptions carry the path alone as their message, so the kind of exception says why. */
    private static String describe(IOException failure) {
        String kind = failure.getClass()
                .getSimpleName()
                .replace("Exception", "")
                .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                .toLowerCase(Locale.ROOT);
        return kind + " (" + failure.getMessage() + ")";
    }

    static BrokerException diskFull(Path path, @Nullable Throwable cause) {
        return new BrokerException(
                DISK_FULL,
                "The disk of the data directory " + path
                        + " is full, so the broker cannot write. Free space there, then start again.",
                cause);
    }

    /** Whether the failure says, anywhere along its causes, that the disk is full. */
    static boolean isNoSpace(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            if (message != null
                    && (message.contains("No space left on device")
                            || message.contains("Disk quota exceeded")
                            || message.contains("not enough space on the disk"))) {
                return true;
            }
        }
        return false;
    }

    /** Kafka keeps the cause of a failed disk to its own log, so the disk itself is asked. */
    boolean isOutOfSpace() {
        try {
            return Files.getFileStore(path).getUsableSpace() < NO_SPACE_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    Path path() {
        return path;
    }

    Path kafkaFolder() {
        return path.resolve(KAFKA_FOLDER);
    }

    boolean isTemporary() {
        return temporary;
    }

    /** Lets go of the lock, and deletes the directory if it is temporary. Safe to call twice. */
    @Override
    public void close() {
        try {
            lock.close();
            if (temporary) {
                FileTrees.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Could not tidy up the data directory " + path + ".", e);
        }
    }
}
