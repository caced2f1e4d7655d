package io.millrace.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a file says, read again within a moment after the file was changed. A version that cannot be read changes nothing: the one
 * before stays in force, and the log says why.
 */
final class FileValue<T> {
    private static final Logger LOG = LoggerFactory.getLogger(FileValue.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path file;
    private final Reader<T> reader;
    private volatile T value;
    private volatile long lookedAt;
    private Object seen;

    interface Reader<T> {
        T read(Path file) throws IOException;
    }

    /** @throws IOException if the first version cannot be read */
    FileValue(Path file, Reader<T> reader) throws IOException {
        this.file = file;
        this.reader = reader;
        this.seen = mark();
        this.value = reader.read(file);
        this.lookedAt = System.nanoTime();
    }

    T get() {
        if (System.nanoTime() - lookedAt > LOOK_NANOS) {
            look();
        }
        return value;
    }

    private synchronized void look() {
        if (System.nanoTime() - lookedAt <= LOOK_NANOS) {
            return; // somebody else just has
        }
        try {
            Object now = mark();
            if (!now.equals(seen)) {
                seen = now;
                value = reader.read(file);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be read; its previous contents stay in effect: {}", file, e.toString());
        }
        lookedAt = System.nanoTime();
    }

    /** The key is another one after the file was replaced as a whole, however quickly. */
    private Object mark() throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return List.of(
                attributes.lastModifiedTime(), attributes.size(), Objects.requireNonNullElse(attributes.fileKey(), ""));
    }
}
