package io.millrace.engine.journal;

import io.millrace.engine.recovery.StateFiles;
import io.millrace.spill.SpillFolder;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Files on the local disk that end with their process, however that ends. A file cannot be read after it was deleted or replaced. */
public final class TemporaryFiles implements StateFiles, Closeable {
    private final Map<String, FileChannel> files = new ConcurrentSkipListMap<>();

    @Override
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    private FileChannel channel(String name) throws NoSuchFileException {
        FileChannel found = files.get(name);
        if (found == null) {
            throw new NoSuchFileException(name);
        }
        return found;
    }

    @Override
    public long size(String name) throws IOException {
        return channel(name).size();
    }

    @Override
    public long modifiedMillis(String name) {
        throw new UnsupportedOperationException("temporary files have no times");
    }

    @Override
    public InputStream read(String name) throws IOException {
        FileChannel file = channel(name);
        return new InputStream() {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = file.read(ByteBuffer.wrap(bytes, offset, length), position);
                position += Math.max(0, count);
                return count;
            }

            @Override
            public long skip(long count) throws IOException {
                long skipped = Math.max(0, Math.min(count, file.size() - position));
                position += skipped;
                return skipped;
            }
        };
    }

    /** Writes behind the end of a file, which it creates if necessary. */
    public OutputStream append(String name) throws IOException {
        if (!files.containsKey(name)) {
            create(name).close();
        }
        FileChannel file = channel(name);
        return new FilterOutputStream(Channels.newOutputStream(file.position(file.size()))) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Growing create(String name) throws IOException {
        Path path = Files.createTempFile(
                Files.createDirectories(SpillFolder.temporaryDirectory()), "millrace-", ".journal");
        FileChannel file = FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        close(files.put(name, file));
        return new Growing() {
            private long size;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer left = ByteBuffer.wrap(bytes, offset, length);
                while (left.hasRemaining()) {
                    file.write(left, size + length - left.remaining());
                }
                size += length;
            }

            @Override
            public long size() {
                return size;
            }

            @Override
            public void sync() {}

            @Override
            public void close() {}
        };
    }

    @Override
    public void sync(String name) {}

    @Override
    public void rename(String from, String to) throws IOException {
        FileChannel file = channel(from);
        files.remove(from);
        close(files.put(to, file));
    }

    @Override
    public void delete(String name) throws IOException {
        close(files.remove(name));
    }

    private static void close(@Nullable FileChannel file) throws IOException {
        if (file != null) {
            file.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (String name : names()) {
            delete(name);
        }
    }
}
