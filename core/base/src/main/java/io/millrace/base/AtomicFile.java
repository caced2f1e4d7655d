package io.millrace.base;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Durable, atomic file writes, and the steps they consist of.
 *
 * <p>A write goes to a temporary file in the target's directory, which is synced (fsync) and renamed over the target; then the
 * directory is synced. Readers, and a restart after a crash or power failure, see either all of the old content or all of the new.
 * Once a method returns, its change is durable. A process that is killed during a write can leave a file named {@code .*.tmp}.
 *
 * <p>No method is aborted by an interrupt; the thread's interrupt status is preserved.
 */
public final class AtomicFile {
    /** Produces the content of a file. */
    @FunctionalInterface
    public interface Content {
        /** Writes to a buffered stream, and may close it. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Flushes a file or a directory to the disk. Tests observe the order of the steps through it. */
    @FunctionalInterface
    interface Sync {
        void sync(Path path) throws IOException;
    }

    private AtomicFile() {}

    /** Creates or replaces a file with text in UTF-8, creating missing parent directories. */
    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates or replaces a file, creating missing parent directories. */
    public static void write(Path file, byte[] bytes) throws IOException {
        write(file, out -> out.write(bytes));
    }

    /** Creates or replaces a file with streamed content. If {@code content} throws, the file stays as it was. */
    public static void write(Path file, Content content) throws IOException {
        write(file, content, AtomicFile::sync);
    }

    /** Like {@link #write(Path, String)}, for secrets: see {@link #writeOwnerOnly(Path, Content)}. */
    public static void writeOwnerOnly(Path file, String text) throws IOException {
        writeOwnerOnly(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Like {@link #write(Path, Content)}, for secrets: where the file system has POSIX permissions, only the owner can read the file,
     * from its first byte on. Missing parent directories get default permissions; see {@link #createOwnerOnlyDirectories}.
     */
    public static void writeOwnerOnly(Path file, Content content) throws IOException {
        write(file, content, AtomicFile::sync, permissions(file, "rw-------"));
    }

    static void write(Path file, Content content, Sync sync, FileAttribute<?>... attributes) throws IOException {
        Path directory = directoryOf(file);
        createDirectories(directory, sync);
        // Not Files.createTempFile, which ignores the umask and makes every file owner-only.
        String name = "." + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".tmp";
        Path temporary = Files.createFile(directory.resolve(name), attributes);
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(temporary))) {
                content.writeTo(out);
            }
            sync.sync(temporary);
            rename(temporary, file, sync);
        } catch (IOException | RuntimeException | Error e) {
            try {
                Files.deleteIfExists(temporary);
            } catch (IOException notDeleted) {
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
    }

    /**
     * Renames a file atomically, replacing the target, and syncs the target's directory. The caller syncs the file's content first.
     */
    public static void rename(Path from, Path to) throws IOException {
        rename(from, to, AtomicFile::sync);
    }

    private static void rename(Path from, Path to, Sync sync) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync.sync(directoryOf(to));
    }

    /** Creates a directory and its missing parents, and syncs each directory that gained an entry. */
    public static void createDirectories(Path directory) throws IOException {
        createDirectories(directory, AtomicFile::sync);
    }

    /** Like {@link #createDirectories(Path)}; only the owner can enter the directories that it creates. */
    public static void createOwnerOnlyDirectories(Path directory) throws IOException {
        createDirectories(directory, AtomicFile::sync, permissions(directory, "rwx------"));
    }

    private static void createDirectories(Path directory, Sync sync, FileAttribute<?>... attributes)
            throws IOException {
        if (Files.isDirectory(directory)) {
            return; // also a symbolic link to a directory, which Files.createDirectories rejects in some JDKs
        }
        Deque<Path> missing = new ArrayDeque<>();
        for (Path path = directory.toAbsolutePath(); path != null && !Files.exists(path); path = path.getParent()) {
            missing.push(path);
        }
        Files.createDirectories(directory, attributes);
        for (Path created : missing) {
            sync.sync(directoryOf(created));
        }
    }

    /**
     * Flushes a file's content, or a directory's entries, to the disk (fsync). A new file is durable only after both it and its
     * directory are synced. Does nothing for a directory on a platform that cannot sync directories.
     */
    public static void sync(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            force(path, StandardOpenOption.WRITE);
            return;
        }
        try {
            force(path, StandardOpenOption.READ);
        } catch (IOException e) {
            // Windows does not open directories, and some network and virtual file systems answer EINVAL.
            if (!(e instanceof AccessDeniedException) && !"Invalid argument".equals(e.getMessage())) {
                throw e;
            }
        }
    }

    private static void force(Path path, OpenOption mode) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                interrupted |= Thread.interrupted();
                try (FileChannel channel = FileChannel.open(path, mode)) {
                    channel.force(true);
                    return;
                } catch (ClosedByInterruptException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static Path directoryOf(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " is not in a directory");
        }
        return directory;
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
