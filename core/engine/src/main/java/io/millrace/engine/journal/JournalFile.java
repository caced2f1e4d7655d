package io.millrace.engine.journal;

import io.millrace.base.DamagedFileException;
import io.millrace.base.FrameFormat;
import io.millrace.base.FrameReader;
import io.millrace.base.Json;
import io.millrace.engine.recovery.StateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.jspecify.annotations.Nullable;

/**
 * One file of a journal: {@link #MAGIC}, then {@linkplain FrameFormat#WITH_EPOCH frames}. The first frame has the {@link Header} as JSON,
 * the others have {@link JournalEntry entries}. A sorted file ends with an empty frame; a log may have a torn end.
 */
final class JournalFile {
    /** With the version of the format. */
    private static final long MAGIC = 0x4d52_524f_5753_0001L;

    private static final int FRAME_HEADER_BYTES = FrameFormat.HEADER_BYTES + Long.BYTES;
    private static final int SORTED_FRAME_BYTES = 1 << 16;

    private JournalFile() {}

    /** @param complete of a sorted file: whether it has every row since the table was empty */
    record Header(JournalLayout layout, boolean sorted, boolean complete) {}

    /** Appends frames to a new file. */
    static final class Writer implements Closeable {
        private final StateFiles.Growing file;

        Writer(StateFiles files, String name, Header header) throws IOException {
            file = files.create(name);
            try {
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(MAGIC).array());
                DataOutputSerializer frame = newFrame();
                frame.write(Json.mapper().writeValueAsBytes(header));
                write(0, frame);
            } catch (IOException e) {
                file.close();
                throw e;
            }
        }

        /** A buffer with room for the header of a frame. */
        static DataOutputSerializer newFrame() throws IOException {
            DataOutputSerializer frame = new DataOutputSerializer(1 << 10);
            frame.skipBytesToWrite(FRAME_HEADER_BYTES);
            return frame;
        }

        /** Writes all of a {@linkplain #newFrame frame} or nothing, and empties it. */
        void write(long epoch, DataOutputSerializer frame) throws IOException {
            byte[] bytes = frame.getSharedBuffer();
            int length = frame.length();
            frame.setPosition(FRAME_HEADER_BYTES);
            int body = FrameFormat.HEADER_BYTES;
            ByteBuffer filled = ByteBuffer.wrap(bytes).putLong(body, epoch);
            filled.put(0, FrameFormat.WITH_EPOCH.header(bytes, body, length - body));
            file.write(bytes, 0, length);
        }

        /** Writes the whole content of a sorted file. */
        void writeSorted(Entries entries) throws IOException {
            DataOutputSerializer frame = newFrame();
            for (JournalEntry entry = entries.next(); entry != null; entry = entries.next()) {
                entry.writeTo(frame);
                if (frame.length() >= SORTED_FRAME_BYTES) {
                    write(0, frame);
                }
            }
            if (frame.length() > FRAME_HEADER_BYTES) {
                write(0, frame);
            }
            write(0, frame);
        }

        long size() {
            return file.size();
        }

        void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Reads the entries of a file; damage is a {@link DamagedFileException}. */
    static final class Reader implements Entries {
        private final FrameReader file;
        private final boolean isSorted;
        private final @Nullable Header header;
        private ByteBuffer frame = ByteBuffer.allocate(0);
        private long epoch;
        private boolean hasEnded;

        Reader(StateFiles files, String name, boolean isSorted) throws IOException {
            this.isSorted = isSorted;
            this.file = new FrameReader(files, name, FrameFormat.WITH_EPOCH, 0);
            try {
                long magic = file.readMagic();
                if (magic == 0 && isSorted) {
                    throw new DamagedFileException(name, "its header is missing");
                } else if (magic != 0 && magic != MAGIC) {
                    throw new IOException(name + " has a format that this release does not know");
                }
                this.header = magic == MAGIC && readFrame()
                        ? Json.mapper().readValue(frame.array(), frame.position(), frame.remaining(), Header.class)
                        : null;
                frame.position(frame.limit());
                hasEnded = header == null;
            } catch (IOException e) {
                file.close();
                throw e;
            }
        }

        /** Null for a log of which a crash has left nothing. */
        @Nullable
        Header header() {
            return header;
        }

        /** That of the last entry. */
        long epoch() {
            return epoch;
        }

        @Override
        public @Nullable JournalEntry next() throws IOException {
            while (!hasEnded && !frame.hasRemaining()) {
                hasEnded = !readFrame() || (isSorted && !frame.hasRemaining());
            }
            return hasEnded ? null : JournalEntry.read(frame);
        }

        /** Skips to the next frame of a log, and returns its offset; -1 at the end. */
        long nextFrame() throws IOException {
            long offset = file.position();
            return !hasEnded && readFrame() ? offset : -1;
        }

        /** Returns false at the end of a log. */
        private boolean readFrame() throws IOException {
            ByteBuffer next = isSorted ? file.next() : file.nextInLog();
            if (next == null) {
                return false;
            }
            frame = next;
            epoch = frame.getLong();
            return true;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
