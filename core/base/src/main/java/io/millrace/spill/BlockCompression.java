package io.millrace.spill;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/** Compresses the blocks of stored state with LZ4. A stored block has its plain length (count), or 0 if it is not compressed, and then its bytes. Used by one thread. */
public final class BlockCompression {
    private static final int MAX_COUNT_BYTES = 5;

    /** Smaller blocks gain little, and a process with little state never loads the library. */
    private static final int MIN_BYTES = 512;

    /** LZ4 has a limit of its own below 2 GiB. */
    private static final int MAX_BYTES = 1 << 30;

    /** A block stays plain unless it loses this fraction of its bytes. */
    private static final int MIN_GAIN_DIVISOR = 8;

    private static final int RETAINED_BYTES = 1 << 16;

    private final int minBytes;
    private byte[] buffer = {};

    public BlockCompression() {
        this(MIN_BYTES);
    }

    /** @param minBytes of a block that it tries to compress */
    public BlockCompression(int minBytes) {
        this.minBytes = minBytes;
    }

    private static final class Lz4 {
        static final LZ4Compressor COMPRESSOR = LZ4Factory.fastestInstance().fastCompressor();
        static final LZ4SafeDecompressor DECOMPRESSOR =
                LZ4Factory.fastestInstance().safeDecompressor();
    }

    public void compress(byte[] plain, int length, RecordWriter out) {
        int compressed = length;
        if (length >= minBytes && length <= MAX_BYTES) {
            byte[] into = buffer(Lz4.COMPRESSOR.maxCompressedLength(length));
            compressed = Lz4.COMPRESSOR.compress(plain, 0, length, into, 0, into.length);
        }
        if (compressed + MAX_COUNT_BYTES < length - length / MIN_GAIN_DIVISOR) {
            out.writeCount(length).write(buffer, 0, compressed);
        } else {
            out.writeCount(0).write(plain, 0, length);
        }
    }

    /** The block's checksum has to be verified first. The result is valid until the next call. */
    public ByteBuffer decompress(byte[] stored, int start, int end) {
        RecordReader in = new RecordReader(stored, start);
        int length = in.readSize();
        if (length == 0) {
            return ByteBuffer.wrap(stored, in.position(), end - in.position());
        }
        byte[] plain = buffer(length);
        return ByteBuffer.wrap(
                plain, 0, Lz4.DECOMPRESSOR.decompress(stored, in.position(), end - in.position(), plain, 0, length));
    }

    private byte[] buffer(int length) {
        if (length > buffer.length || (buffer.length > RETAINED_BYTES && length < buffer.length / 64)) {
            buffer = new byte[length + length / 8];
        }
        return buffer;
    }
}
