package io.millrace.spill;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes entries in the order of their keys to the file of a {@link Run}.
 *
 * <p>The file has {@linkplain BlockCompression compressed} blocks of entries with {@linkplain IndexPage index pages} between them, the pages of a {@link KeyFilter}, a root that
 * indexes the index pages, and a footer. Each of these parts ends with its CRC32C (int). An entry has four counts: the bytes that its key
 * shares with the one before in the block, the other bytes of the key, the bytes of the value, and {@link ColdStore#NEVER} minus its
 * expiry; then those bytes. The footer has {@link #MAGIC}, the position and the capacity of the filter, and the position of the root (longs).
 */
final class RunWriter {
    /** With the version of the format. */
    static final long MAGIC = 0x4d52_434f_4c44_0002L;

    /** In this version, a block is just its entries. */
    static final long UNCOMPRESSED_MAGIC = 0x4d52_434f_4c44_0001L;

    static final int CHECKSUM_BYTES = Integer.BYTES;
    static final int FOOTER_BYTES = 4 * Long.BYTES + CHECKSUM_BYTES;

    private static final int WRITE_BYTES = 1 << 16;

    private final SpillFile file;
    private final RunStore.Sizes sizes;
    private final long capacity;
    private final KeyFilter filter;
    private final byte[][] filterPages;
    private final RecordWriter unwritten = new RecordWriter();
    private final IndexPage.Builder page = new IndexPage.Builder();
    private final IndexPage.Builder root = new IndexPage.Builder();
    private final CRC32C checksum = new CRC32C();

    private byte[] lastKey = new byte[32];
    private int lastKeyLength;
    private int count;
    private long earliestExpiry = ColdStore.NEVER;
    private long latestExpiry = Long.MIN_VALUE;

    private final RecordWriter block = new RecordWriter();
    private final BlockCompression compression = new BlockCompression();

    private byte[] blockKey = {};
    private int blockOrdinal;
    private byte[] pageKey = {};
    private int pageOrdinal;

    /** @param capacity for how many keys the filter is made */
    RunWriter(SpillFile file, RunStore.Sizes sizes, long capacity) {
        this.file = file;
        this.sizes = sizes;
        this.capacity = capacity;
        this.filter = new KeyFilter(capacity);
        this.filterPages = new byte[filter.pageCount()][];
        Arrays.setAll(filterPages, index -> new byte[filter.pageBytes(index)]);
    }

    /** Sorts entries, and writes them to a new file. */
    static Run write(List<ColdStore.Entry> entries, SpillFolder folder, RunStore.Sizes sizes, long capacity)
            throws IOException {
        byte[][] keys = new byte[entries.size()][];
        Arrays.setAll(keys, index -> entries.get(index).key());
        SpillFile file = folder.create();
        try {
            RunWriter writer = new RunWriter(file, sizes, capacity);
            for (int index : KeyOrder.of(keys)) {
                ColdStore.Entry entry = entries.get(index);
                writer.add(
                        entry.key(),
                        entry.key().length,
                        entry.value(),
                        0,
                        entry.value().length,
                        entry.expiresAtMillis());
            }
            return writer.finish();
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }

    /** Returns false, and adds nothing, if the key equals the one before. */
    boolean add(byte[] key, int keyLength, byte[] value, int valueStart, int valueLength, long expiresAtMillis)
            throws IOException {
        int shared = Arrays.mismatch(lastKey, 0, lastKeyLength, key, 0, keyLength);
        if (shared < 0 && count > 0) {
            return false;
        }
        if (block.size() == 0) {
            blockKey = Arrays.copyOf(key, count == 0 ? 0 : shared + 1);
            blockOrdinal = count;
            shared = 0;
        }
        block.writeCount(shared).writeCount(keyLength - shared).writeCount(valueLength);
        block.writeCount(ColdStore.NEVER - expiresAtMillis);
        block.write(key, shared, keyLength - shared).write(value, valueStart, valueLength);

        if (keyLength > lastKey.length) {
            lastKey = Arrays.copyOf(lastKey, 2 * keyLength);
        }
        System.arraycopy(key, shared, lastKey, shared, keyLength - shared);
        lastKeyLength = keyLength;
        long hash = KeyFilter.hash(key, keyLength);
        filter.add(filterPages[filter.pageOf(hash)], hash);
        earliestExpiry = Math.min(earliestExpiry, expiresAtMillis);
        latestExpiry = Math.max(latestExpiry, expiresAtMillis);
        count++;
        if (block.size() >= sizes.blockBytes()) {
            endBlock();
        }
        return true;
    }

    private void endBlock() throws IOException {
        if (page.size() == 0) {
            pageKey = blockKey;
            pageOrdinal = blockOrdinal;
        }
        long position = position();
        int blockStart = unwritten.size();
        compression.compress(block.buffer(), block.size(), unwritten);
        page.add(blockKey, position, endPart(blockStart), blockOrdinal);
        block.clear();
        if (page.size() == sizes.blocksPerPage()) {
            endPage();
        }
    }

    private void endPage() throws IOException {
        long position = position();
        root.add(pageKey, position, writePart(page.finish()), pageOrdinal);
    }

    private long position() {
        return file.size() + unwritten.size();
    }

    private int writePart(byte[] bytes) throws IOException {
        int start = unwritten.size();
        unwritten.write(bytes);
        return endPart(start);
    }

    /** Returns the length of the part with its checksum. */
    private int endPart(int start) throws IOException {
        checksum.reset();
        checksum.update(unwritten.buffer(), start, unwritten.size() - start);
        int sum = (int) checksum.getValue();
        unwritten
                .writeByte(sum >>> 24)
                .writeByte(sum >>> 16)
                .writeByte(sum >>> 8)
                .writeByte(sum);
        int length = unwritten.size() - start;
        if (unwritten.size() >= WRITE_BYTES) {
            flush();
        }
        return length;
    }

    private void flush() throws IOException {
        file.append(unwritten.buffer(), unwritten.size());
        unwritten.clear();
    }

    /** The run takes the file over. */
    Run finish() throws IOException {
        if (block.size() > 0) {
            endBlock();
        }
        if (page.size() > 0) {
            endPage();
        }
        long filterPosition = position();
        for (byte[] each : filterPages) {
            writePart(each);
        }
        long rootPosition = position();
        writePart(root.finish());
        writePart(ByteBuffer.allocate(FOOTER_BYTES - CHECKSUM_BYTES)
                .putLong(MAGIC)
                .putLong(filterPosition)
                .putLong(capacity)
                .putLong(rootPosition)
                .array());
        flush();
        Run run = new Run(file, count, earliestExpiry, latestExpiry);
        run.setLastKey(Arrays.copyOf(lastKey, lastKeyLength));
        return run;
    }
}
