package io.millrace.spill;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that never changes once it is written. It stays readable while somebody retains it, even if its directory entry is gone. An
 * interrupt does not close it, as it would a channel. Thread-safe.
 */
public final class SpillFile {
    /** What the names of such files begin with. */
    public static final String PREFIX = "cold-";

    private static final Logger LOG = LoggerFactory.getLogger(SpillFile.class);
    private static final int COPY_BYTES = 1 << 16;

    private final String name;
    private volatile Path path;
    private final boolean ownsPath;
    private final RandomAccessFile file;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile long size;

    /** @param ownsPath whether the last release deletes the path */
    SpillFile(String name, Path path, String mode, boolean ownsPath) throws IOException {
        this.name = name;
        this.path = path;
        this.ownsPath = ownsPath;
        this.file = new RandomAccessFile(path.toFile(), mode);
        this.size = file.length();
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
        return path;
    }

    /** Gives it another directory entry in place of its own. The old one stays, for a snapshot that is just linking it. */
    void relink(Path link) throws IOException {
        path = Files.createLink(link, path);
    }

    public SpillFile retain() {
        references.incrementAndGet();
        return this;
    }

    public void release() {
        if (references.decrementAndGet() == 0) {
            try {
                file.close();
                if (ownsPath) {
                    Files.deleteIfExists(path);
                }
            } catch (IOException e) {
                LOG.debug("{} could not be deleted.", path, e);
            }
        }
    }

    synchronized void append(byte[] bytes, int length) throws IOException {
        file.seek(size);
        file.write(bytes, 0, length);
        size += length;
    }

    synchronized void read(long position, byte[] into, int length) {
        try {
            file.seek(position);
            file.readFully(into, 0, length);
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
                .with("path", path);
    }
}
