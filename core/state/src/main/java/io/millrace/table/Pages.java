package io.millrace.table;

import io.millrace.spill.PageFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An endless array in the pages of a file, of which each use keeps to one type of element. Pages that hold only zeros take no room. */
final class Pages {
    private static final ByteBuffer ZEROS = PageFile.zeros();
    private static final int OFFSET_MASK = PageFile.PAGE_BYTES - 1;

    private static final int NO_MORE_PAGES = -1;

    private final PageFile file;
    private ByteBuffer[] pages = {};

    Pages(PageFile file) {
        this.file = file;
    }

    /** Whether nothing but zeros was ever stored. */
    boolean isEmpty() {
        return pages.length == 0;
    }

    byte getByte(long index) {
        return isAllocated(index) ? page(index).get((int) index & OFFSET_MASK) : 0;
    }

    int getInt(long index) {
        long position = index << 2;
        return isAllocated(position) ? page(position).getInt((int) position & OFFSET_MASK) : 0;
    }

    long getLong(long index) {
        long position = index << 3;
        return isAllocated(position) ? page(position).getLong((int) position & OFFSET_MASK) : 0;
    }

    void putByte(long index, byte value) {
        writable(index).put((int) index & OFFSET_MASK, value);
    }

    void putInt(long index, int value) {
        long position = index << 2;
        if (value != 0 || isAllocated(position)) {
            writable(position).putInt((int) position & OFFSET_MASK, value);
        }
    }

    void putLong(long index, long value) {
        long position = index << 3;
        if (value != 0 || isAllocated(position)) {
            writable(position).putLong((int) position & OFFSET_MASK, value);
        }
    }

    void putInts(long index, int[] values, int length) {
        for (int done = 0, count; done < length; done += count) {
            long position = (index + done) << 2;
            int offset = (int) position & OFFSET_MASK;
            count = Math.min(length - done, (PageFile.PAGE_BYTES - offset) >> 2);
            if (isAllocated(position)
                    || Arrays.stream(values, done, done + count).anyMatch(value -> value != 0)) {
                writable(position).asIntBuffer().put(offset >> 2, values, done, count);
            }
        }
    }

    void putLongs(long index, long[] values, int length) {
        for (int done = 0, count; done < length; done += count) {
            long position = (index + done) << 3;
            int offset = (int) position & OFFSET_MASK;
            count = Math.min(length - done, (PageFile.PAGE_BYTES - offset) >> 3);
            if (isAllocated(position)
                    || Arrays.stream(values, done, done + count).anyMatch(value -> value != 0)) {
                writable(position).asLongBuffer().put(offset >> 3, values, done, count);
            }
        }
    }

    /** Replaces each index with its element. The processor waits for several of them at once. */
    void getLongs(long[] indexes) {
        for (int i = 0; i < indexes.length; i++) {
            long position = indexes[i] << 3;
            indexes[i] = page(position).getLong((int) position & OFFSET_MASK);
        }
    }

    void getBytes(long index, byte[] to, int start, int length) {
        for (int done = 0, count; done < length; done += count) {
            int offset = (int) (index + done) & OFFSET_MASK;
            count = Math.min(length - done, PageFile.PAGE_BYTES - offset);
            page(index + done).get(offset, to, start + done, count);
        }
    }

    void putBytes(long index, byte[] from, int start, int length) {
        for (int done = 0, count; done < length; done += count) {
            int offset = (int) (index + done) & OFFSET_MASK;
            count = Math.min(length - done, PageFile.PAGE_BYTES - offset);
            writable(index + done).put(offset, from, start + done, count);
        }
    }

    int[] gatherInts(RowNumbers rows) {
        int[] values = new int[rows.count()];
        if (isEmpty()) {
            return values;
        } else if (rows.isRange()) {
            for (int done = 0, count; done < values.length; done += count) {
                long position = ((long) rows.get(0) + done) << 2;
                int offset = (int) position & OFFSET_MASK;
                count = Math.min(values.length - done, (PageFile.PAGE_BYTES - offset) >> 2);
                page(position).asIntBuffer().get(offset >> 2, values, done, count);
            }
        } else {
            for (int i = 0; i < values.length; i++) {
                long position = (long) rows.get(i) << 2;
                values[i] = page(position).getInt((int) position & OFFSET_MASK);
            }
        }
        return values;
    }

    long[] gatherLongs(RowNumbers rows) {
        long[] values = new long[rows.count()];
        if (isEmpty()) {
            return values;
        } else if (rows.isRange()) {
            for (int done = 0, count; done < values.length; done += count) {
                long position = ((long) rows.get(0) + done) << 3;
                int offset = (int) position & OFFSET_MASK;
                count = Math.min(values.length - done, (PageFile.PAGE_BYTES - offset) >> 3);
                page(position).asLongBuffer().get(offset >> 3, values, done, count);
            }
        } else {
            for (int i = 0; i < values.length; i++) {
                values[i] = rows.get(i);
            }
            getLongs(values);
        }
        return values;
    }

    /** Null if no flag of these rows is set. */
    boolean @Nullable [] gatherFlags(RowNumbers rows) {
        boolean[] flags = null;
        for (int i = 0; !isEmpty() && i < rows.count(); i++) {
            if (getByte(rows.get(i)) != 0) {
                flags = flags == null ? new boolean[rows.count()] : flags;
                flags[i] = true;
            }
        }
        return flags;
    }

    /** Gives the page with an element of eight bytes back to the file. It then reads as zeros. */
    void clearPageOfLong(long index) {
        long position = index << 3;
        if (isAllocated(position)) {
            file.free(page(position));
            pages[(int) (position >>> PageFile.PAGE_BITS)] = ZEROS;
        }
    }

    /** Gives its pages back to the file. */
    void clear() {
        for (int page = 0; page < pages.length; page++) {
            if (isAllocated((long) page << PageFile.PAGE_BITS)) {
                file.free(pages[page]);
            }
        }
        pages = new ByteBuffer[0];
    }

    void write(DataOutput out) throws IOException {
        byte[] bytes = new byte[PageFile.PAGE_BYTES];
        for (int page = 0; page < pages.length; page++) {
            if (isAllocated((long) page << PageFile.PAGE_BITS)) {
                pages[page].get(0, bytes);
                out.writeInt(page);
                out.write(bytes);
            }
        }
        out.writeInt(NO_MORE_PAGES);
    }

    /** It has to be empty. */
    void read(DataInput in) throws IOException {
        byte[] bytes = new byte[PageFile.PAGE_BYTES];
        for (int page = in.readInt(); page != NO_MORE_PAGES; page = in.readInt()) {
            in.readFully(bytes);
            allocate(page).put(0, bytes);
        }
    }

    private ByteBuffer page(long position) {
        int page = (int) (position >>> PageFile.PAGE_BITS);
        ByteBuffer[] known = pages;
        return page < known.length ? known[page] : ZEROS;
    }

    @SuppressWarnings("ReferenceEquality") // the very page
    private boolean isAllocated(long position) {
        int page = (int) (position >>> PageFile.PAGE_BITS);
        ByteBuffer[] known = pages;
        return page < known.length && known[page] != ZEROS;
    }

    private ByteBuffer writable(long position) {
        return isAllocated(position) ? page(position) : allocate((int) (position >>> PageFile.PAGE_BITS));
    }

    private ByteBuffer allocate(int page) {
        int known = pages.length;
        if (page >= known) {
            pages = Arrays.copyOf(pages, Math.max(page + 1, 2 * known));
            Arrays.fill(pages, known, pages.length, ZEROS);
        }
        pages[page] = file.allocate();
        return pages[page];
    }
}
