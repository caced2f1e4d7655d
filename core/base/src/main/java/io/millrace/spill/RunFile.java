package io.millrace.spill;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads the parts of a file that {@link RunWriter} wrote, and checks each. Used by one thread. */
final class RunFile {
    private final SpillFile file;
    private final Cache cache;
    private final CRC32C checksum = new CRC32C();
    private final @Nullable BlockCompression compression;
    private final long filterPosition;
    private final KeyFilter filter;
    private final IndexPage root;
    private final byte[] @Nullable [] filterPages;
    private final @Nullable IndexPage[] pages;
    private long cachedFilterBytes;
    private long cachedIndexBytes;

    /** The filter pages that do not fit the cache, and stay only for one batch of keys. */
    private final BitSet borrowedPages = new BitSet(0);

    /** The last page that did not fit the cache; readers in key order ask for it again. */
    private @Nullable IndexPage lastPage;

    private int lastPageIndex = -1;

    /** How much the runs of a store may cache together. Filters come first: a key is checked in many, but found through one index. */
    static final class Cache {
        long limitBytes;

        /** What the filters of all runs would take. */
        long allFilterBytes;

        long filterBytes;
        long indexBytes;

        Cache(long limitBytes) {
            this.limitBytes = limitBytes;
        }

        /** Drops what exceeds the limit. */
        void trim(List<Run> runs) {
            allFilterBytes = runs.stream().mapToLong(Run::filterBytes).sum();
            for (int i = runs.size() - 1; i >= 0 && indexBytes > indexLimitBytes(); i--) {
                runs.get(i).dropIndexPages();
            }
            for (int i = 0; i < runs.size() && filterBytes > limitBytes; i++) {
                runs.get(i).dropCache();
            }
        }

        long indexLimitBytes() {
            return Math.max(0, limitBytes - Math.max(allFilterBytes, filterBytes));
        }
    }

    RunFile(SpillFile file, Cache cache) {
        this.file = file;
        this.cache = cache;
        long footerPosition = file.size() - RunWriter.FOOTER_BYTES;
        ByteBuffer footer = ByteBuffer.wrap(read(footerPosition, RunWriter.FOOTER_BYTES));
        long magic = footer.getLong();
        compression = magic == RunWriter.MAGIC ? new BlockCompression() : null;
        if (magic != RunWriter.MAGIC && magic != RunWriter.UNCOMPRESSED_MAGIC) {
            throw file.damaged("it has a format that this release does not know", null);
        }
        filterPosition = footer.getLong();
        filter = new KeyFilter(footer.getLong());
        long rootPosition = footer.getLong();
        root = new IndexPage(read(rootPosition, (int) (footerPosition - rootPosition)));
        filterPages = new byte[filter.pageCount()][];
        pages = new IndexPage[root.size()];
    }

    IndexPage root() {
        return root;
    }

    IndexPage page(int index) {
        IndexPage page = index == lastPageIndex ? lastPage : pages[index];
        if (page == null) {
            page = new IndexPage(read(root.position(index), root.length(index)));
            if (cache.indexBytes + page.sizeBytes() <= cache.indexLimitBytes()) {
                cache.indexBytes += page.sizeBytes();
                cachedIndexBytes += page.sizeBytes();
                pages[index] = page;
            } else {
                lastPage = page;
                lastPageIndex = index;
            }
        }
        return page;
    }

    boolean mayContain(long hash) {
        int index = filter.pageOf(hash);
        byte[] page = filterPages[index];
        if (page == null) {
            long position = filterPosition + (long) index * (KeyFilter.MAX_PAGE_BYTES + RunWriter.CHECKSUM_BYTES);
            page = read(position, filter.pageBytes(index) + RunWriter.CHECKSUM_BYTES);
            if (cache.filterBytes + page.length <= cache.limitBytes) {
                cache.filterBytes += page.length;
                cachedFilterBytes += page.length;
            } else {
                borrowedPages.set(index);
            }
            filterPages[index] = page;
        }
        return filter.mayContain(page, hash);
    }

    void endBatch() {
        for (int page = borrowedPages.nextSetBit(0); page >= 0; page = borrowedPages.nextSetBit(page + 1)) {
            filterPages[page] = null;
        }
        borrowedPages.clear();
    }

    void dropIndexPages() {
        Arrays.fill(pages, null);
        cache.indexBytes -= cachedIndexBytes;
        cachedIndexBytes = 0;
    }

    void dropCache() {
        dropIndexPages();
        Arrays.fill(filterPages, null);
        cache.filterBytes -= cachedFilterBytes;
        cachedFilterBytes = 0;
    }

    private byte[] read(long position, int length) {
        byte[] part = new byte[length];
        file.read(position, part, length);
        check(part, 0, length, position);
        return part;
    }

    /** Reads bytes for {@link #entriesOf}; returns how many there were. */
    int readUnchecked(long position, byte[] into, int length) {
        int available = (int) Math.min(length, file.size() - position);
        file.read(position, into, available);
        return available;
    }

    /** Checks a stored block, and returns its entries. They are valid until the next call. */
    ByteBuffer entriesOf(byte[] bytes, int start, int length, long position) {
        check(bytes, start, length, position);
        int end = start + length - RunWriter.CHECKSUM_BYTES;
        return compression == null
                ? ByteBuffer.wrap(bytes, start, end - start)
                : compression.decompress(bytes, start, end);
    }

    private void check(byte[] bytes, int start, int length, long position) {
        int end = start + length - RunWriter.CHECKSUM_BYTES;
        checksum.reset();
        checksum.update(bytes, start, end - start);
        if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(end)) {
            throw file.damaged("the bytes from " + position + " on have changed", null);
        }
    }
}
