package io.millrace.serve.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file of one segment, from which one vector or one cell can be read alone. Reads throw an {@link UnreadableRowsException} if the
 * bytes are not as they were written.
 *
 * <pre>
 * version 3 has the arrays as {@link CompressedBlocks}, and is otherwise
 * version 2, as the content of a {@link TableFile}:
 *   int magic, int version, int vectors, the {@linkplain ColumnVector.Shape shape} of each vector, then the arrays of each
 * version 1, without pages:
 *   int magic, int version, int vectors, for each: int length, int CRC32C; then the shape and the arrays of each
 * </pre>
 */
final class SegmentFile {
    private static final int MAGIC = 0x4D525347; // MRSG
    private static final int VERSION = 3;
    private static final int UNCOMPRESSED_VERSION = 2;
    private static final int PREFIX_BYTES = 12;

    private final TableFile file;

    private final boolean hasPages;

    /** Null until the file is first read. */
    private volatile byte @Nullable [] header;

    /** Set before {@link #header}, if the file is compressed. */
    private volatile @Nullable CompressedBlocks blocks;

    /** @param hasPages false for version 1, whose salt is the checksum of its header */
    SegmentFile(TableFile file, boolean hasPages) {
        this.file = file;

        this.hasPages = hasPages;
    }

    static SegmentFile write(TableFile.Writer out, Segment segment) throws IOException {
        int vectors = segment.vectorCount();
        ByteBuffer header = ByteBuffer.allocate(headerBytes(vectors))
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(vectors);
        for (int i = 0; i < vectors; i++) {
            segment.vector(i).shape().write(header);
        }
        out.put(header.array(), header.capacity());
        CompressedBlocks.Writer arrays = new CompressedBlocks.Writer(out);
        for (int i = 0; i < vectors; i++) {
            segment.vector(i).writeArrays(arrays);
        }
        return new SegmentFile(arrays.finish(), true);
    }

    private static int headerBytes(int vectors) {
        return PREFIX_BYTES + ColumnVector.Shape.BYTES * vectors;
    }

    static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    TableFile file() {
        return file;
    }

    /** Whether {@link #readCell} works. */
    boolean hasPages() {
        return hasPages;
    }

    int vectorCount() {
        byte[] prefix = hasPages ? file.read(0, PREFIX_BYTES) : file.readUnchecked(0, PREFIX_BYTES);
        int count = ByteBuffer.wrap(prefix).getInt(2 * Integer.BYTES);
        file.require(count > 0 && count < file.length() / Long.BYTES);
        return count;
    }

    long heapBytes() {
        byte[] shapes = header;
        CompressedBlocks known = blocks;
        return (shapes == null ? 0 : shapes.length) + (known == null ? 0 : known.heapBytes());
    }

    ColumnVector read(int vector) {
        return hasPages ? ColumnVector.read(shape(vector), arrays(vector)) : readVersion1(vector);
    }

    /** A vector with that one row. */
    ColumnVector readCell(int vector, int row) {
        return ColumnVector.readCell(shape(vector), arrays(vector), row);
    }

    private ColumnVector.Shape shape(int vector) {
        byte[] known = header;
        if (known == null) {
            known = file.read(0, headerBytes(vectorCount()));
            int version = ByteBuffer.wrap(known).getInt(Integer.BYTES);
            file.require(version <= VERSION);
            blocks = version == UNCOMPRESSED_VERSION ? null : new CompressedBlocks(file, known.length);
            header = known;
        }
        return ColumnVector.Shape.read(ByteBuffer.wrap(known).position(headerBytes(vector)));
    }

    private ColumnVector.Bytes arrays(int vector) {
        return (position, count) -> {
            long start = position;
            for (int i = 0; count > 0 && i < vector; i++) {
                start += shape(i).arrayBytes();
            }
            CompressedBlocks known = blocks;
            return known == null
                    ? file.read(Objects.requireNonNull(header).length + start, count)
                    : known.read(start, count);
        };
    }

    private ColumnVector readVersion1(int vector) {
        ByteBuffer lengths = ByteBuffer.wrap(file.readUnchecked(0, PREFIX_BYTES + 8 * vectorCount()));
        file.require(checksum(lengths.array()) == file.salt());
        long start = lengths.capacity();
        for (int i = 0; i < vector; i++) {
            start += lengths.getInt(PREFIX_BYTES + 8 * i);
        }
        byte[] block = file.readUnchecked(start, lengths.getInt(PREFIX_BYTES + 8 * vector));
        file.require(checksum(block) == lengths.getInt(PREFIX_BYTES + 8 * vector + 4));
        return ColumnVector.read(ColumnVector.Shape.read(ByteBuffer.wrap(block)), (position, count) -> {
            byte[] array = new byte[count];
            System.arraycopy(block, ColumnVector.Shape.BYTES + position, array, 0, count);
            return array;
        });
    }
}
