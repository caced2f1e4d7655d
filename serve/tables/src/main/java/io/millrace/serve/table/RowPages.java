package io.millrace.serve.table;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A list of rows of which a snapshot takes microseconds, however long it is: both share their pages, and the list copies a page
 * before it first writes to it. Called under the table's lock only; snapshots are read without.
 */
final class RowPages {
    private static final int PAGE_ROWS = 512;

    private final List<StoredRow[]> pages = new ArrayList<>();
    private final BitSet shared = new BitSet();
    private int size;

    StoredRow get(int slot) {
        return pages.get(slot / PAGE_ROWS)[slot % PAGE_ROWS];
    }

    void set(int slot, @Nullable StoredRow row) {
        int page = slot / PAGE_ROWS;
        if (shared.get(page)) {
            pages.set(page, pages.get(page).clone());
            shared.clear(page);
        }
        pages.get(page)[slot % PAGE_ROWS] = row;
    }

    void add(StoredRow row) {
        if (size == pages.size() * PAGE_ROWS) {
            pages.add(new StoredRow[PAGE_ROWS]);
        }
        set(size++, row);
    }

    /** The last row moves into the slot. */
    void remove(int slot) {
        size--;
        set(slot, get(size));
        set(size, null);
        if (size % PAGE_ROWS == 0) {
            pages.remove(pages.size() - 1);
        }
    }

    /** The rows as they are now, for good. */
    List<StoredRow> snapshot() {
        shared.set(0, pages.size());
        return new Frozen(pages.toArray(new StoredRow[0][]), size);
    }

    private static final class Frozen extends AbstractList<StoredRow> implements RandomAccess {
        private final StoredRow[][] pages;
        private final int size;

        Frozen(StoredRow[][] pages, int size) {
            this.pages = pages;
            this.size = size;
        }

        @Override
        public StoredRow get(int slot) {
            return pages[Objects.checkIndex(slot, size) / PAGE_ROWS][slot % PAGE_ROWS];
        }

        @Override
        public int size() {
            return size;
        }
    }
}
