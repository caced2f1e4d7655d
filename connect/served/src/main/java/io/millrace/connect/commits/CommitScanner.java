package io.millrace.connect.commits;

import io.millrace.base.DamagedFileException;
import io.millrace.base.FrameFormat;
import io.millrace.base.FrameReader;
import io.millrace.base.ReadableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the frames of a {@link CommitFile} that an earlier process has left, and tells a torn end from damage. */
final class CommitScanner implements ReadableFiles {
    private final Path path;

    /** Takes the body of a frame, which starts at a position of the file. */
    @FunctionalInterface
    interface FrameVisitor {
        void visit(ByteBuffer body, long position, int version) throws IOException;
    }

    /**
     * @param version of the file; 0 if a power failure has taken it
     * @param position behind the last intact frame
     */
    record End(int version, long position, boolean isTorn) {}

    CommitScanner(Path path) {
        this.path = path;
    }

    /** @throws DamagedFileException if no crash explains what the file has */
    End scan(FrameVisitor visitor) throws IOException {
        String name = String.valueOf(path.getFileName());
        long size = size(name);
        try (FrameReader frames = new FrameReader(this, name, FrameFormat.PLAIN, 0)) {
            int version = size < Integer.BYTES ? 0 : frames.readInt();
            long end = 0;
            if (version < 0 || (version > 2 && version != CommitFile.VERSION)) {
                throw new DamagedFileException(name, "it has version " + version + ", unless a later release wrote it");
            } else if (version > 0) {
                end = frames.position();
                for (ByteBuffer body = frames.nextInLog(); body != null; body = frames.nextInLog()) {
                    visitor.visit(body, end + FrameFormat.HEADER_BYTES, version);
                    end = frames.position();
                }
            } else if (size >= 2 * Integer.BYTES && frames.readInt() != 0) {
                throw new DamagedFileException(name, "its version is missing");
            }
            if (end < size && wasSynced(name, end)) {
                throw lostAfterSync(path, end);
            }
            return new End(version, end, end < size);
        }
    }

    static DamagedFileException lostAfterSync(Path file, long position) {
        return new DamagedFileException(
                String.valueOf(file.getFileName()),
                "the frame at offset " + position + " is incomplete, although it had reached the disk");
    }

    /** Whether a later frame says that the disk had this position. Zeros there are then no block that was never written. */
    private boolean wasSynced(String name, long position) throws IOException {
        ByteBuffer rest;
        try (InputStream in = read(name)) {
            in.skipNBytes(position);
            rest = ByteBuffer.wrap(in.readAllBytes());
        }
        for (int body = FrameFormat.HEADER_BYTES; body + CommitFormat.SYNCED_BYTES <= rest.limit(); body++) {
            if (rest.get(body) == CommitFormat.SYNCED
                    && rest.getInt(body - FrameFormat.HEADER_BYTES) == CommitFormat.SYNCED_BYTES
                    && rest.getInt(body - Integer.BYTES)
                            == FrameFormat.checksum(rest.array(), body, CommitFormat.SYNCED_BYTES)
                    && rest.getLong(body + 1) > position) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long size(String name) throws IOException {
        return Files.size(path.resolveSibling(name));
    }

    @Override
    public InputStream read(String name) throws IOException {
        return Files.newInputStream(path.resolveSibling(name));
    }
}
