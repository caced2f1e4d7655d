package io.millrace.operators.process;

import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A collection a partition, which the function works on through one of Flink's views.
 *
 * @param <C> the collection
 */
abstract sealed class CollectionEntry<C> extends StateEntry permits ListEntry, MapEntry {
    /** By slot; null for a partition that has none. */
    final List<@Nullable C> collections = new ArrayList<>();

    CollectionEntry(long ttlMillis) {
        super(ttlMillis);
    }

    @Override
    final void ensureCapacity(int slots) {
        while (collections.size() < slots) {
            collections.add(null);
        }
    }

    /** What the function has written to the view is kept already. */
    @Override
    final void fromFunction(Object external, boolean isCleared) {
        if (isCleared) {
            clear();
        }
    }

    /** Takes away the collection of the partition that is being processed. */
    final void clear() {
        collections.set(slot, null);
    }

    /** Reads the sizes of the collections of {@code slots} slots, which a snapshot begins with. */
    final int[] readSizes(int slots, DataInput in) throws IOException {
        ensureCapacity(slots);
        int[] sizes = new int[slots];
        for (int i = 0; i < slots; i++) {
            sizes[i] = in.readInt();
        }
        return sizes;
    }
}
