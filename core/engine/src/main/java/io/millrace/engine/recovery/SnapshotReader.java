package io.millrace.engine.recovery;

import io.millrace.base.DamagedFileException;
import io.millrace.base.FrameFormat;
import io.millrace.base.FrameReader;
import io.millrace.spill.BlockCompression;
import io.millrace.state.StateInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SnapshotWriter} wrote, part by part, together with the snapshots that it builds on. No byte is handed out before
 * its chunk is known to be whole.
 */
final class SnapshotReader implements AutoCloseable {
    /** Of files that build on nothing: the number of the snapshot before, those of parts, and the size at the end are missing. */
    private static final long FIRST_MAGIC = 0x4d52_534e_4150_0001L;

    private static final long UNCOMPRESSED_MAGIC = 0x4d52_534e_4150_0002L;
    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private final Path path;
    private final FrameReader file;
    private final boolean isFirstFormat;
    private final @Nullable BlockCompression compression;
    private final @Nullable SnapshotReader before;
    private long stateBytes;
    private int count;
    private @Nullable PartStream part;
    private boolean isAtEnd;

    SnapshotReader(StateFolder folder, String name) throws IOException {
        this.path = folder.path(name);
        this.file = new FrameReader(folder.files(), name, FrameFormat.PLAIN, 0);
        try {
            long magic = file.readLong();
            this.isFirstFormat = magic == FIRST_MAGIC;
            this.compression = magic == SnapshotWriter.MAGIC ? new BlockCompression() : null;
            if (isFirstFormat) {
                this.before = null;
                this.stateBytes = folder.files().size(name);
            } else if (canBuildOnAnother(magic)) {
                long number = file.readLong();
                this.before = number == SnapshotWriter.NOTHING
                        ? null
                        : new SnapshotReader(folder, StateFolder.snapshot(number));
            } else {
                throw EpochLogReader.damaged(path, "it has an invalid header", null);
            }
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** The snapshot that one builds on; {@link SnapshotWriter#NOTHING} if it is whole. */
    static long before(StateFiles files, String name) throws IOException {
        try (DataInputStream file = new DataInputStream(files.read(name))) {
            return canBuildOnAnother(file.readLong()) ? file.readLong() : SnapshotWriter.NOTHING;
        }
    }

    private static boolean canBuildOnAnother(long magic) {
        return magic == SnapshotWriter.MAGIC || magic == UNCOMPRESSED_MAGIC;
    }

    /** The next part, null behind the last one. What is left of the one before is passed over. */
    @Nullable
    StateInput next() throws IOException {
        InputStream next = nextPart();
        return next == null ? null : new StateInput(next);
    }

    /** The same, for who does not want all of it. */
    @Nullable
    InputStream nextPart() throws IOException {
        if (part != null) {
            part.skipRest();
        }
        if (isAtEnd) {
            return null;
        }
        int builtOn = isFirstFormat ? SnapshotWriter.WHOLE : file.readInt();
        PartStream next = new PartStream();
        if (builtOn == SnapshotWriter.END) {
            stateBytes = file.readLong();
            isAtEnd = true;
            part = null;
        } else {
            part = next;
            next.nextChunk(); // In the first format, the end of the snapshot may be here instead.
        }
        if (isAtEnd) {
            checkRestOfBefore();
            return null;
        }
        count++;
        if (builtOn == SnapshotWriter.WHOLE) {
            return next;
        } else if (before == null || builtOn < before.count) {
            throw EpochLogReader.damaged(path, "a part of it builds on one that is not there", null);
        }
        return PartChanges.applied(before.part(builtOn), next);
    }

    /** The part with this number, which has not been passed yet. */
    InputStream part(int number) throws IOException {
        InputStream found = null;
        while (count <= number) {
            found = nextPart();
            if (found == null) {
                break;
            }
        }
        if (found == null) {
            throw EpochLogReader.damaged(path, "part " + number + " of it is missing", null);
        }
        return found;
    }

    private void checkRestOfBefore() throws IOException {
        while (before != null && before.nextPart() != null) {
            // Each is checked when it is passed over.
        }
    }

    /** Parts so far. */
    int count() {
        return count;
    }

    /** Bytes of all state; known behind the last part. */
    long stateBytes() {
        return stateBytes;
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            if (before != null) {
                before.close();
            }
        }
    }

    /** The bytes of one part. */
    private final class PartStream extends InputStream {
        private ByteBuffer chunk = NO_BYTES;
        private boolean isOver;
        private boolean isSkipped;

        void skipRest() throws IOException {
            isSkipped = true;
            while (!isOver) {
                nextChunk();
            }
        }

        private void nextChunk() throws IOException {
            chunk = NO_BYTES;
            int length = file.peekInt();
            if (length == 0 || length == SnapshotWriter.END) {
                isAtEnd |= file.readInt() == SnapshotWriter.END;
                isOver = true;
                return;
            }
            try {
                chunk = file.next();
                if (compression != null && !isSkipped) {
                    int offset = chunk.arrayOffset();
                    chunk = compression.decompress(chunk.array(), offset + chunk.position(), offset + chunk.limit());
                }
            } catch (DamagedFileException e) {
                throw EpochLogReader.damaged(path, e.reason(), e);
            }
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (!chunk.hasRemaining() && !isOver) {
                nextChunk();
            }
            if (!chunk.hasRemaining()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(bytes, offset, count);
            return count;
        }
    }
}
