package io.millrace.base;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The lock on a file that gives a folder to one user, among processes and within this one. It ends with its process, however that ends.
 *
 * <p>Closing any channel of a file releases the process's lock on it. So the holder must use {@link #channel} instead of opening the file, and this
 * class never opens a file that it has locked.
 */
public final class FolderLock implements Closeable {
    private static final long POLL_NANOS = 20_000_000;

    /** By the identity of the file, which may be renamed. Guarded by the class. */
    private static final Map<Object, FolderLock> HELD = new HashMap<>();

    private final Object identity;
    private final FileChannel channel;

    private FolderLock(Object identity, FileChannel channel) {
        this.identity = identity;
        this.channel = channel;
    }

    /** Creates the file if it is missing. Null if this process or another has the lock. */
    public static synchronized @Nullable FolderLock tryAcquire(Path file) throws IOException {
        if (isHeldHere(file)) {
            return null;
        }
        FileChannel channel = FileChannel.open(file, CREATE, WRITE);
        FolderLock lock = null;
        try {
            if (tryLock(channel)) {
                lock = new FolderLock(identity(file), channel);
                HELD.put(lock.identity, lock);
            }
            return lock;
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
    }

    /**
     * Waits until nobody has the lock. It polls, because a thread that blocked in {@link FileChannel#lock} would get the lock before this class
     * knows of it, and could lose it to {@link #isHeld}.
     *
     * @throws FileLockInterruptionException if the thread is interrupted
     */
    public static FolderLock acquire(Path file) throws IOException {
        while (!Thread.currentThread().isInterrupted()) {
            FolderLock lock = tryAcquire(file);
            if (lock != null) {
                return lock;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new FileLockInterruptionException();
    }

    /** Whether anyone has any lock on an existing file. Finding out takes the lock for a moment. */
    public static synchronized boolean isHeld(Path file) throws IOException {
        if (isHeldHere(file)) {
            return true;
        }
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
            return !tryLock(channel);
        }
    }

    public static synchronized boolean isHeldHere(Path file) throws IOException {
        try {
            return HELD.containsKey(identity(file));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // this process has it, but not through this class
        }
    }

    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }

    /** Open for writing. */
    public FileChannel channel() {
        return channel;
    }

    /** Safe to call twice. */
    @Override
    public void close() throws IOException {
        synchronized (FolderLock.class) {
            HELD.remove(identity, this);
            channel.close();
        }
    }
}
