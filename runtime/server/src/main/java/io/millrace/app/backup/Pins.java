package io.millrace.app.backup;

import io.millrace.base.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bytes of files readable after they were replaced or deleted. It uses hard links, since a project can have more files than a process
 * may open. Only a file that cannot be linked, such as one on another file system, takes a descriptor. For one thread.
 */
final class Pins implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Pins.class);
    private static final String PREFIX = "pinned-";
    private static final String OWN_PREFIX = PREFIX + UUID.randomUUID() + "-";

    private final Path home;
    private @Nullable Path folder;
    private long count;

    /** One file. While it is pinned, the number of its inode is not reused. */
    sealed interface Pin extends Closeable {
        long size() throws IOException;

        <T> T read(Reader<T> reader) throws IOException;
    }

    /** Must not close the channel. */
    interface Reader<T> {
        T read(FileChannel channel) throws IOException;
    }

    private record Link(Path path) implements Pin {
        @Override
        public long size() throws IOException {
            return Files.size(path);
        }

        @Override
        public <T> T read(Reader<T> reader) throws IOException {
            try (FileChannel channel = FileChannel.open(path)) {
                return reader.read(channel);
            }
        }

        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path);
        }
    }

    private record Descriptor(FileChannel channel) implements Pin {
        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public <T> T read(Reader<T> reader) throws IOException {
            return reader.read(channel);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /** @param home gets a folder for the links, until {@link #close} */
    Pins(Path home) {
        this.home = home;
    }

    /** Deletes the links that killed processes have left, which would keep deleted files on the disk. */
    static void removeAbandoned(Path home) {
        try {
            Storage.list(home).forEach((name, path) -> {
                if (name.startsWith(PREFIX) && !name.startsWith(OWN_PREFIX)) {
                    FileTrees.deleteQuietly(path);
                }
            });
        } catch (IOException e) {
            LOG.debug("{} cannot be listed.", home, e);
        }
    }

    /**
     * The caller closes the result.
     *
     * @throws NoSuchFileException if the file is gone
     */
    Pin pin(Path file) throws IOException {
        try {
            if (folder == null) {
                folder = Files.createTempDirectory(home, OWN_PREFIX);
            }
            return new Link(Files.createLink(folder.resolve(Long.toString(count++)), file.toRealPath()));
        } catch (IOException | UnsupportedOperationException e) {
            return new Descriptor(FileChannel.open(file));
        }
    }

    @Override
    public void close() throws IOException {
        if (folder != null) {
            FileTrees.delete(folder);
        }
    }
}
