package io.millrace.spill;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pages of a temporary file that are mapped into memory, so that the operating system decides which of them stay there. The file has no name,
 * and a killed process leaves none. One thread allocates pages; no page may be used after {@link #close}.
 */
public final class PageFile implements AutoCloseable {
    public static final int PAGE_BITS = 14;
    public static final int PAGE_BYTES = 1 << PAGE_BITS;

    private static final Logger LOG = LoggerFactory.getLogger(PageFile.class);
    private static final int MIN_EXTENT_BYTES = 16 * PAGE_BYTES;
    private static final int MAX_EXTENT_BYTES = 4096 * PAGE_BYTES;

    /** The file grows by at most one part in so many. */
    private static final int GROWTH_DIVISOR = 16;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(MIN_EXTENT_BYTES);

    private final Path directory;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private @Nullable FileChannel channel;
    private volatile long sizeBytes;

    public PageFile(Path directory) {
        this.directory = directory;
    }

    /** A page of zeros that belongs to no file, and must not be written. */
    public static ByteBuffer zeros() {
        return ZEROS.slice(0, PAGE_BYTES).order(ByteOrder.nativeOrder());
    }

    /**
     * A page of zeros, in the machine's byte order.
     *
     * @throws MillraceException if the disk has no room
     */
    public ByteBuffer allocate() {
        try {
            if (free.isEmpty()) {
                extend();
            }
            return free.remove();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.EXHAUSTED,
                    "Rows cannot be stored in " + directory + ": " + e.getMessage(),
                    "Free space on that disk.",
                    e);
        }
    }

    /** The extent is written first, since a store into a hole of a full disk would be a crash and not an exception. */
    private void extend() throws IOException {
        long offset = sizeBytes;
        int bytes = (int)
                Math.max(MIN_EXTENT_BYTES, Math.min(MAX_EXTENT_BYTES, Long.highestOneBit(offset / GROWTH_DIVISOR)));
        FileChannel file = channel == null ? create() : channel;
        channel = file;
        for (long end = offset; end < offset + bytes; ) {
            end += file.write(ZEROS.slice(0, (int) Math.min(MIN_EXTENT_BYTES, offset + bytes - end)), end);
        }
        ByteBuffer extent = file.map(FileChannel.MapMode.READ_WRITE, offset, bytes);
        for (int start = 0; start < bytes; start += PAGE_BYTES) {
            free.add(extent.slice(start, PAGE_BYTES).order(ByteOrder.nativeOrder()));
        }
        sizeBytes = offset + bytes;
    }

    private FileChannel create() throws IOException {
        return FileChannel.open(
                Files.createTempFile(Files.createDirectories(directory), "millrace-", ".pages"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    public void free(ByteBuffer page) {
        free.addFirst(page.put(0, ZEROS, 0, PAGE_BYTES));
    }

    /** From any thread. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Only the collector unmaps a file, so it is truncated to free the disk at once. */
    @Override
    public void close() {
        try (FileChannel file = channel) {
            if (file != null) {
                file.truncate(0);
            }
        } catch (IOException e) {
            LOG.debug("The pages in {} are freed by the collector.", directory, e);
        }
        channel = null;
        sizeBytes = 0;
    }
}
