package io.millrace.engine.align;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The newest items of a sequence, by index: a queue with random access. */
final class RecentList<T> {
    private @Nullable Object[] items = new Object[4];
    private int first;
    private int size;

    int size() {
        return size;
    }

    /** @param index 0 for the oldest */
    @SuppressWarnings("unchecked")
    T get(int index) {
        return (T) Objects.requireNonNull(items[slot(Objects.checkIndex(index, size))]);
    }

    void set(int index, T item) {
        items[slot(Objects.checkIndex(index, size))] = item;
    }

    void add(T item) {
        if (size == items.length) {
            @Nullable Object[] larger = new Object[2 * size];
            Arrays.setAll(larger, index -> index < size ? get(index) : null);
            items = larger;
            first = 0;
        }
        items[slot(size++)] = item;
    }

    void removeOldest() {
        items[slot(Objects.checkIndex(0, size))] = null;
        first = slot(1);
        size--;
    }

    private int slot(int index) {
        return (first + index) & (items.length - 1);
    }
}
