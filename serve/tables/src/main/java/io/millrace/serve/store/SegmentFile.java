package io.millrace.serve.store;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The immutable file of one segment. Each vector is a block that can be read alone.
 *
 * <pre>
 * int magic, int version, int blocks, then for each block: int length, int CRC32C; then the blocks
 * </pre>
 *
 * <p>It uses streams and {@link RandomAccessFile} because interrupting a reader would close a channel.
 */
final class SegmentFile {
    private static final int MAGIC = 0x4D525347; // MRSG
    private static final int VERSION = 1;
    private static final int PREFIX_BYTES = 12;

    private final Path path;
    private final int blocks;
    private final int checksum;
    private volatile boolean isDamaged;

    /** @param checksum of the header, and thereby of the whole content */
    SegmentFile(Path path, int blocks, int checksum) {
        this.path = path;
        this.blocks = blocks;
        this.checksum = checksum;
    }

    /** Writes a new file without syncing it. */
    static SegmentFile write(Path path, Segment segment, int blocks) throws IOException {
        List<byte[]> encoded = new ArrayList<>();
        ByteBuffer header = ByteBuffer.allocate(PREFIX_BYTES + 8 * blocks)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(blocks);
        for (int i = 0; i < blocks; i++) {
            byte[] block = segment.vector(i).encode();
            encoded.add(block);
            header.putInt(block.length).putInt(checksum(block));
        }
        try (OutputStream out = new FileOutputStream(path.toFile())) {
            out.write(header.array());
            for (byte[] block : encoded) {
                out.write(block);
            }
        }
        return new SegmentFile(path, blocks, checksum(header.array()));
    }

    static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    Path path() {
        return path;
    }

    int checksum() {
        return checksum;
    }

    /** Whether a read has found it changed or gone. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Checks its header and length. */
    void verify() throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            header(in);
        }
    }

    /** @throws UnreadableRowsException if the block is not as it was written */
    ColumnVector read(int block) {
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            ByteBuffer header = header(in);
            in.seek(start(header, block));
            byte[] bytes = new byte[header.getInt(PREFIX_BYTES + 8 * block)];
            in.readFully(bytes);
            require(checksum(bytes) == header.getInt(PREFIX_BYTES + 8 * block + 4));
            return ColumnVector.decode(bytes);
        } catch (IOException e) {
            if (Files.notExists(path)) {
                isDamaged = true;
            }
            throw new UnreadableRowsException(path, e);
        }
    }

    private ByteBuffer header(RandomAccessFile in) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(PREFIX_BYTES + 8 * blocks);
        long length = in.length();
        require(length >= header.capacity());
        in.readFully(header.array());
        require(checksum(header.array()) == checksum && length == start(header, blocks));
        return header;
    }

    private static long start(ByteBuffer header, int block) {
        long start = header.capacity();
        for (int i = 0; i < block; i++) {
            start += header.getInt(PREFIX_BYTES + 8 * i);
        }
        return start;
    }

    private void require(boolean isIntact) throws IOException {
        if (!isIntact) {
            isDamaged = true;
            throw new IOException(path.getFileName() + " is damaged");
        }
    }
}
