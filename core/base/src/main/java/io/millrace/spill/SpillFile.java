package io.millrace.spill;

import io.millrace.base.PooledFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that never changes once it is written. It stays readable while somebody retains it, even if its folder is closed.
 * Its descriptor is {@linkplain PooledFile pooled}. Thread-safe.
 */
public final class SpillFile {
    /** What the names of such files begin with. */
    public static final String PREFIX = "cold-";

    private static final Logger LOG = LoggerFactory.getLogger(SpillFile.class);
    private static final int COPY_BYTES = 1 << 16;

    private final String name;
    private final boolean ownsPath;
    private final PooledFile file;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile long size;

    /** The files that need the directory that it is in; null if no folder deletes that. */
    private @Nullable Set<SpillFile> siblings;

    /** @param ownsPath whether the last release deletes the path */
    SpillFile(String name, PooledFile file, long size, boolean ownsPath) {
        this.name = name;
        this.file = file;
        this.size = size;
        this.ownsPath = ownsPath;
    }

    /** Makes it a member of a folder's files, and of no other, until it is released. */
    synchronized SpillFile join(Set<SpillFile> files) {
        leave();
        if (references.get() > 0) {
            siblings = files;
            files.add(this);
        }
        return this;
    }

    private void leave() {
        if (siblings != null) {
            siblings.remove(this);
        }
    }

    /** Its directory is about to be deleted. */
    synchronized void pin() throws IOException {
        if (references.get() > 0) {
            file.pin(false);
        }
    }

    /** Unique among all files of all processes, so that equal names mean equal bytes. */
    public String name() {
        return name;
    }

    public long size() {
        return size;
    }

    /** Where it may still be found, to be linked; {@link #copyTo} always works. */
    public Path path() {
        return file.path();
    }

    public SpillFile retain() {
        references.incrementAndGet();
        return this;
    }

    public void release() {
        if (references.decrementAndGet() == 0) {
            discard();
        }
    }

    private synchronized void discard() {
        leave();
        try {
            file.close();
            if (ownsPath) {
                Files.deleteIfExists(path());
            }
        } catch (IOException e) {
            LOG.debug("{} could not be deleted.", path(), e);
        }
    }

    synchronized void append(byte[] bytes, int length) throws IOException {
        file.write(size, bytes, length);
        size += length;
    }

    void read(long position, byte[] into, int length) {
        try {
            file.read(position, into, length);
        } catch (IOException e) {
            throw damaged("it cannot be read at byte " + position + ": " + e, e);
        }
    }

    public void copyTo(OutputStream out) throws IOException {
        byte[] buffer = new byte[COPY_BYTES];
        for (long position = 0; position < size; position += buffer.length) {
            int length = (int) Math.min(buffer.length, size - position);
            read(position, buffer, length);
            out.write(buffer, 0, length);
        }
    }

    MillraceException damaged(String reason, @Nullable Throwable cause) {
        return new MillraceException(
                        ErrorCode.IO,
                        "The spilled state in " + name + " is damaged: " + reason,
                        "Check the disk. Then restore a backup, rewind to a point before the file was written, or reset the pipeline.",
                        cause)
                .with("path", path());
    }
}
