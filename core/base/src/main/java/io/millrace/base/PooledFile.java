package io.millrace.base;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that has a descriptor only while it was used recently, so that the open files of the process do not grow with its data. All such files
 * share an eighth of the process's limit; the rest is left to the broker, libraries and clients. A file that has lost its descriptor is
 * opened again by its path, unless it is pinned. Thread-safe.
 *
 * <p>It uses {@link RandomAccessFile} because interrupting a reader would close a channel.
 */
public final class PooledFile {
    private static final Logger LOG = LoggerFactory.getLogger(PooledFile.class);
    private static final int CAPACITY = (int) Math.max(16, Math.min(8192, limitOfProcess() / 8));

    /** The open files that are not pinned, in the order in which they are considered for closing. Guarded by itself. */
    private static final Set<PooledFile> OPEN = new LinkedHashSet<>();

    private static final AtomicInteger PINNED = new AtomicInteger();

    private final ReentrantLock lock = new ReentrantLock();
    private final Path path;
    private volatile boolean wasUsed;
    private @Nullable RandomAccessFile file;
    private boolean isWritable;
    private boolean isPinned;

    /** Opens nothing yet. */
    public PooledFile(Path path) {
        this.path = path;
    }

    /** How many files the process may have open. */
    public static long limitOfProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 4096;
    }

    public Path path() {
        return path;
    }

    public void read(long position, byte[] into, int length) throws IOException {
        lock.lock();
        try {
            RandomAccessFile open = open(false);
            open.seek(position);
            open.readFully(into, 0, length);
        } finally {
            lock.unlock();
        }
    }

    public void write(long position, byte[] bytes, int length) throws IOException {
        lock.lock();
        try {
            RandomAccessFile open = open(true);
            open.seek(position);
            open.write(bytes, 0, length);
        } finally {
            lock.unlock();
        }
    }

    /** Keeps its descriptor until {@link #close}, so that its path may be deleted. */
    public void pin(boolean forWriting) throws IOException {
        lock.lock();
        try {
            if (!isPinned) {
                var unused = open(forWriting);
                leavePool();
                isPinned = true;
                PINNED.incrementAndGet();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The same, unless half as many files are pinned as the pool holds. */
    public boolean tryPin(boolean forWriting) throws IOException {
        if (PINNED.get() >= CAPACITY / 2) {
            return false;
        }
        pin(forWriting);
        return true;
    }

    /** Gives up its descriptor. If its path still exists, the next use opens it again. */
    public void close() throws IOException {
        lock.lock();
        try {
            leavePool();
            if (isPinned) {
                isPinned = false;
                PINNED.decrementAndGet();
            }
            RandomAccessFile open = file;
            file = null;
            if (open != null) {
                open.close();
            }
        } finally {
            lock.unlock();
        }
    }

    private void leavePool() {
        synchronized (OPEN) {
            OPEN.remove(this);
        }
    }

    private RandomAccessFile open(boolean forWriting) throws IOException {
        RandomAccessFile open = file;
        if (open != null && (isWritable || !forWriting || isPinned)) {
            wasUsed = true;
            return open;
        }
        close();
        makeRoom();
        open = new RandomAccessFile(path.toFile(), forWriting ? "rw" : "r");
        file = open;
        isWritable = forWriting;
        synchronized (OPEN) {
            OPEN.add(this);
        }
        return open;
    }

    /** The clock algorithm. It never waits for a file, so the pool can exceed its capacity by one file for each thread. */
    private static void makeRoom() {
        List<PooledFile> locked = new ArrayList<>();
        synchronized (OPEN) {
            for (int looks = 2 * OPEN.size(); looks > 0 && OPEN.size() >= CAPACITY; looks--) {
                PooledFile oldest = OPEN.iterator().next();
                OPEN.remove(oldest);
                if (!oldest.wasUsed && oldest.lock.tryLock()) {
                    locked.add(oldest);
                } else {
                    oldest.wasUsed = false;
                    OPEN.add(oldest);
                }
            }
        }
        for (PooledFile idle : locked) {
            try {
                idle.close();
            } catch (IOException e) {
                LOG.debug("{} could not be closed; its checksums reveal a lost write.", idle.path, e);
            } finally {
                idle.lock.unlock();
            }
        }
    }
}
