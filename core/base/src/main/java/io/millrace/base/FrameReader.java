package io.millrace.base;

import static io.millrace.base.FrameFormat.HEADER_BYTES;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@linkplain FrameFormat frames} of a file, as far as it was written when the reader was opened. No byte of a body is returned
 * before its checksum is verified, and a returned buffer is valid until the next call.
 *
 * <p>A file that was synced before it got its name has only intact frames, and is read with {@link #next}. A log may also end with
 * what a crash has left of its last writes, and is read with {@link #nextInLog}. Both report damage as {@link DamagedFileException}.
 */
public final class FrameReader implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final ReadableFiles files;
    private final String name;
    private final FrameFormat format;
    private final DataInputStream in;
    private final long size;

    private byte[] body = {};
    private long position;
    private boolean isAtTornEnd;

    /** @param start the offset of the first byte to read */
    public FrameReader(ReadableFiles files, String name, FrameFormat format, long start) throws IOException {
        this.files = files;
        this.name = name;
        this.format = format;
        this.position = start;
        this.in = new DataInputStream(new BufferedInputStream(files.read(name), BUFFER_BYTES));
        try {
            this.size = files.size(name);
            in.skipNBytes(start);
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    /** The offset of the next byte. */
    public long position() {
        return position;
    }

    /** The number that a file starts with; 0 if a crash has left the file without it. */
    public long readMagic() throws IOException {
        return size < Long.BYTES ? 0 : readLong();
    }

    /** Reads a number between frames. */
    public long readLong() throws IOException {
        position += Long.BYTES;
        return in.readLong();
    }

    /** Reads a number between frames. */
    public int readInt() throws IOException {
        position += Integer.BYTES;
        return in.readInt();
    }

    /** The next int, which stays unread. */
    public int peekInt() throws IOException {
        in.mark(Integer.BYTES);
        int value = in.readInt();
        in.reset();
        return value;
    }

    /** The body of the next frame, which has to be there. */
    public ByteBuffer next() throws IOException {
        long start = position;
        ByteBuffer frame = readIntact();
        if (frame == null) {
            throw damagedAt(start);
        }
        return frame;
    }

    /** The body of the next frame; null at the end of the log, whether that is clean or {@linkplain TornEnd torn}. */
    public @Nullable ByteBuffer nextInLog() throws IOException {
        if (isAtTornEnd || position >= size) {
            return null;
        }
        long start = position;
        ByteBuffer frame = readIntact();
        if (frame == null) {
            if (!new TornEnd(format, restFrom(start), start, files.blockBytes()).isPossible()) {
                throw damagedAt(start);
            }
            isAtTornEnd = true;
        }
        return frame;
    }

    private @Nullable ByteBuffer readIntact() throws IOException {
        try {
            long bytes = format.bodyBytes(readInt());
            int checksum = readInt();
            if (bytes < 0 || bytes > Math.min(size - position, Integer.MAX_VALUE)) {
                return null;
            }
            int length = (int) bytes;
            if (body.length < length) {
                body = new byte[length];
            }
            in.readFully(body, 0, length);
            position += length;
            return FrameFormat.checksum(body, 0, length) == checksum ? ByteBuffer.wrap(body, 0, length) : null;
        } catch (EOFException e) {
            return null;
        }
    }

    private byte[] restFrom(long start) throws IOException {
        if (size - start < HEADER_BYTES) {
            return new byte[0];
        }
        try (InputStream again = files.read(name)) {
            again.skipNBytes(start);
            return again.readNBytes((int) Math.min(size - start, Integer.MAX_VALUE - HEADER_BYTES));
        }
    }

    private DamagedFileException damagedAt(long offset) {
        return new DamagedFileException(
                name, "bytes of it have changed or are missing, in the frame at offset " + offset);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
