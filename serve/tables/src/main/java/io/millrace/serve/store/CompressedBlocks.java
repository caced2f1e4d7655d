package io.millrace.serve.store;

import io.millrace.spill.BlockCompression;
import io.millrace.spill.RecordWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A sequence of bytes at the end of a {@link TableFile}, of which any range can be read alone. Thread-safe.
 *
 * <pre>
 * a {@linkplain BlockCompression compressed block} for each 4,096 bytes; for each block: int where it ends; int the number of blocks
 * </pre>
 */
final class CompressedBlocks {
    static final int BLOCK_BYTES = 4096;
    private static final int BLOCKS_PER_READ = 16;

    private final TableFile file;
    private final long start;
    private final int[] ends;

    /** @param start where the first block is in the file */
    CompressedBlocks(TableFile file, long start) {
        this.file = file;
        this.start = start;
        long last = file.contentLength() - Integer.BYTES;
        this.ends = new int[ByteBuffer.wrap(file.read(last, Integer.BYTES)).getInt()];
        int indexBytes = ends.length * Integer.BYTES;
        ByteBuffer.wrap(file.read(last - indexBytes, indexBytes)).asIntBuffer().get(ends);
    }

    long heapBytes() {
        return (long) ends.length * Integer.BYTES;
    }

    byte[] read(long position, int count) {
        byte[] bytes = new byte[count];
        BlockCompression compression = new BlockCompression();
        for (int done = 0; done < count; ) {
            int first = (int) ((position + done) / BLOCK_BYTES);
            int end = (int) Math.min(first + BLOCKS_PER_READ, (position + count - 1) / BLOCK_BYTES + 1);
            int base = startOf(first);
            byte[] stored = file.read(start + base, startOf(end) - base);
            for (int block = first; block < end; block++) {
                ByteBuffer plain = compression.decompress(stored, startOf(block) - base, ends[block] - base);
                int skipped = (int) ((position + done) % BLOCK_BYTES);
                int taken = Math.min(count - done, BLOCK_BYTES - skipped);
                plain.get(plain.position() + skipped, bytes, done, taken);
                done += taken;
            }
        }
        return bytes;
    }

    private int startOf(int block) {
        return block == 0 ? 0 : ends[block - 1];
    }

    /** Appends the blocks to a file. Used by one thread. */
    static final class Writer {
        private final TableFile.Writer out;
        private final BlockCompression compression = new BlockCompression();
        private final RecordWriter block = new RecordWriter();
        private final RecordWriter compressed = new RecordWriter();
        private final RecordWriter index = new RecordWriter();
        private int written;

        Writer(TableFile.Writer out) {
            this.out = out;
        }

        void put(byte[] bytes, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int taken = Math.min(count - done, BLOCK_BYTES - block.size());
                block.write(bytes, done, taken);
                done += taken;
                if (block.size() == BLOCK_BYTES) {
                    endBlock();
                }
            }
        }

        private void endBlock() throws IOException {
            compression.compress(block.buffer(), block.size(), compressed.clear());
            block.clear();
            out.put(compressed.buffer(), compressed.size());
            written = Math.addExact(written, compressed.size());
            index.writeLowBytes(written, Integer.BYTES);
        }

        TableFile finish() throws IOException {
            if (block.size() > 0) {
                endBlock();
            }
            index.writeLowBytes(index.size() / Integer.BYTES, Integer.BYTES);
            out.put(index.buffer(), index.size());
            return out.finish();
        }
    }
}
