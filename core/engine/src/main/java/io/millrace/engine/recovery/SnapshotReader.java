package io.millrace.engine.recovery;

import io.millrace.state.StateInput;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SnapshotWriter} wrote, part by part, together with the snapshots that it builds on. No byte is handed out before
 * its chunk is known to be whole.
 */
final class SnapshotReader implements AutoCloseable {
    /** Of files that build on nothing: the number of the snapshot before, those of parts, and the size at the end are missing. */
    private static final long FIRST_MAGIC = 0x4d52_534e_4150_0001L;

    private static final int MAX_CHUNK_BYTES = 1 << 26;

    private final Path path;
    private final DataInputStream file;
    private final boolean isFirstFormat;
    private final @Nullable SnapshotReader before;
    private long stateBytes;
    private int count;
    private @Nullable PartStream part;
    private boolean isAtEnd;

    SnapshotReader(StateFolder folder, String name) throws IOException {
        this.path = folder.path(name);
        this.file = new DataInputStream(new BufferedInputStream(folder.files().read(name), 1 << 16));
        try {
            long magic = file.readLong();
            this.isFirstFormat = magic == FIRST_MAGIC;
            if (isFirstFormat) {
                this.before = null;
                this.stateBytes = folder.files().size(name);
            } else if (magic == SnapshotWriter.MAGIC) {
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
            return file.readLong() == SnapshotWriter.MAGIC ? file.readLong() : SnapshotWriter.NOTHING;
        }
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
        private byte[] chunk = {};
        private int position;
        private int limit;
        private boolean isOver;

        void skipRest() throws IOException {
            while (!isOver) {
                nextChunk();
            }
        }

        private void nextChunk() throws IOException {
            position = 0;
            limit = 0;
            int length = file.readInt();
            if (length == SnapshotWriter.END) {
                isAtEnd = true;
            }
            if (length <= 0) {
                isOver = true;
                return;
            } else if (length > MAX_CHUNK_BYTES) {
                throw EpochLogReader.damaged(path, "a part of it has an invalid length", null);
            }
            int sum = file.readInt();
            if (chunk.length < length) {
                chunk = new byte[length];
            }
            file.readFully(chunk, 0, length);
            CRC32C crc = new CRC32C();
            crc.update(chunk, 0, length);
            if ((int) crc.getValue() != sum) {
                throw EpochLogReader.damaged(path, "bytes of it have changed", null);
            }
            limit = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (position == limit && !isOver) {
                nextChunk();
            }
            if (position == limit) {
                return -1;
            }
            int count = Math.min(length, limit - position);
            System.arraycopy(chunk, position, bytes, offset, count);
            position += count;
            return count;
        }
    }
}
