package io.millrace.serve.store;

import io.millrace.base.FileTrees;
import io.millrace.base.PooledFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * An immutable file of a table, of which any few bytes can be read and checked. Thread-safe.
 *
 * <pre>
 * for each page: 1,024 bytes of content (fewer in the last), int CRC32C ^ salt ^ page number
 * </pre>
 */
final class TableFile {
    static final int PAGE_BYTES = 1024;

    private static final int STORED_PAGE_BYTES = PAGE_BYTES + Integer.BYTES;
    private static final int PAGES_PER_TRANSFER = 64;

    private final Path path;
    private final int salt;
    private final long length;
    private final Runnable onDamage;
    private final PooledFile file;
    private final boolean isTemporary;
    private volatile boolean isDeleted;

    /**
     * @param salt tells this file's pages from those of others
     * @param length of the file, checksums included
     * @param onDamage called when a read finds it changed or gone
     */
    TableFile(Path path, int salt, long length, Runnable onDamage) {
        this(path, salt, length, onDamage, false);
    }

    private TableFile(Path path, int salt, long length, Runnable onDamage, boolean isTemporary) {
        this.path = path;
        this.salt = salt;
        this.length = length;
        this.onDamage = onDamage;
        this.file = new PooledFile(path);
        this.isTemporary = isTemporary;
    }

    Path path() {
        return path;
    }

    String name() {
        return path.getFileName().toString();
    }

    int salt() {
        return salt;
    }

    long length() {
        return length;
    }

    long contentLength() {
        return length - Integer.BYTES * ((length + STORED_PAGE_BYTES - 1) / STORED_PAGE_BYTES);
    }

    /** @throws UnreadableRowsException if the content is not as it was written */
    byte[] read(long position, int count) {
        byte[] content = new byte[count];
        for (int done = 0; done < count; ) {
            long firstPage = (position + done) / PAGE_BYTES;
            long endPage = Math.min(firstPage + PAGES_PER_TRANSFER, (position + count - 1) / PAGE_BYTES + 1);
            long start = firstPage * STORED_PAGE_BYTES;
            byte[] pages = readUnchecked(start, (int) (Math.min(length, endPage * STORED_PAGE_BYTES) - start));
            for (long page = firstPage; page < endPage; page++) {
                int at = (int) (page - firstPage) * STORED_PAGE_BYTES;
                int size = Math.min(PAGE_BYTES, pages.length - at - Integer.BYTES);
                require(ByteBuffer.wrap(pages).getInt(at + size) == checksum(pages, at, size, salt, page));
                int skipped = (int) (position + done - page * PAGE_BYTES);
                int taken = Math.min(count - done, PAGE_BYTES - skipped);
                System.arraycopy(pages, at + skipped, content, done, taken);
                done += taken;
            }
        }
        return content;
    }

    /** The bytes of the file as they are. */
    byte[] readUnchecked(long position, int count) {
        byte[] bytes = new byte[count];
        try {
            file.read(position, bytes, count);
            return bytes;
        } catch (IOException e) {
            if (!isDeleted && path.toFile().length() != length) {
                onDamage.run();
            }
            throw new UnreadableRowsException(path, e);
        }
    }

    void require(boolean isIntact) {
        if (!isIntact) {
            onDamage.run();
            throw new UnreadableRowsException(path, new IOException(name() + " is damaged"));
        }
    }

    private static int checksum(byte[] bytes, int from, int count, int salt, long page) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, count);
        return (int) crc.getValue() ^ salt ^ (int) page;
    }

    /** Gives up its descriptor. A temporary file is then gone; another is opened again by the next read. */
    void close() throws IOException {
        file.close();
        if (isTemporary) {
            FileTrees.deleteQuietly(path);
        }
    }

    void delete() throws IOException {
        isDeleted = true;
        try {
            Files.deleteIfExists(path);
        } finally {
            file.close(); // last, so that no reader opens it again
        }
    }

    /** Writes a new file without syncing it. Closing it before {@link #finish} leaves nothing behind. */
    static final class Writer implements AutoCloseable {
        private final Path path;
        private final boolean isNamed;
        private final Runnable onDamage;
        private final RandomAccessFile file;
        private final int salt = ThreadLocalRandom.current().nextInt();
        private final ByteBuffer buffer = ByteBuffer.allocate(PAGES_PER_TRANSFER * STORED_PAGE_BYTES);
        private int pageStart;
        private long pages;
        private boolean isFinished;

        /** @param isNamed false to remove its name once it is written and keep it open, if descriptors allow, so that a killed process leaves no file */
        Writer(Path path, boolean isNamed, Runnable onDamage) throws IOException {
            this.path = path;
            this.isNamed = isNamed;
            this.onDamage = onDamage;
            this.file = new RandomAccessFile(path.toFile(), "rw");
        }

        void put(byte[] bytes, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int taken = Math.min(count - done, pageStart + PAGE_BYTES - buffer.position());
                buffer.put(bytes, done, taken);
                done += taken;
                endPageIfFull();
            }
        }

        /** Only at a multiple of eight bytes. */
        void putLong(long value) throws IOException {
            buffer.putLong(value);
            endPageIfFull();
        }

        private void endPageIfFull() throws IOException {
            if (buffer.position() - pageStart == PAGE_BYTES) {
                endPage();
            }
        }

        private void endPage() throws IOException {
            buffer.putInt(checksum(buffer.array(), pageStart, buffer.position() - pageStart, salt, pages++));
            if (!buffer.hasRemaining()) {
                file.write(buffer.array());
                buffer.clear();
            }
            pageStart = buffer.position();
        }

        TableFile finish() throws IOException {
            if (buffer.position() > pageStart) {
                endPage();
            }
            file.write(buffer.array(), 0, buffer.position());
            long length = file.length();
            file.close();
            TableFile written = new TableFile(path, salt, length, onDamage, !isNamed);
            if (!isNamed && written.file.tryPin(false)) {
                FileTrees.deleteQuietly(path);
            }
            isFinished = true;
            return written;
        }

        @Override
        public void close() throws IOException {
            if (!isFinished) {
                try {
                    file.close();
                } finally {
                    FileTrees.deleteQuietly(path);
                }
            }
        }
    }
}
