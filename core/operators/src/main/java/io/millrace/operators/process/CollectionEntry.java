package io.millrace.operators.process;

import io.millrace.operators.SlotArrays;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A collection a partition, which the function works on through one of Flink's views.
 *
 * @param <C> the collection
 */
abstract sealed class CollectionEntry<C> extends StateEntry permits ListEntry, MapEntry {
    /** A collection without elements. */
    private static final int COLLECTION_BYTES = 64;

    /** By slot; null for a partition that has none. */
    final List<@Nullable C> collections = new ArrayList<>();

    /** By slot: the size of the collection when it was last counted. */
    private int[] sizes = {};

    private long elementCount;

    CollectionEntry(long ttlMillis) {
        super(ttlMillis);
    }

    @Override
    final void ensureCapacity(int slots) {
        while (collections.size() < slots) {
            collections.add(null);
        }
        sizes = SlotArrays.grow(sizes, slots, 0);
    }

    /** What the function has written to the view is kept already. */
    @Override
    final void fromFunction(Object external, boolean isCleared) {
        if (isCleared) {
            clear();
        }
        count(slot);
    }

    /** Updates the number of elements after a partition's collection has changed. */
    final void count(int ofSlot) {
        C collection = collections.get(ofSlot);
        int size = collection == null ? 0 : sizeOf(collection);
        elementCount += size - sizes[ofSlot];
        sizes[ofSlot] = size;
    }

    abstract int sizeOf(C collection);

    /** The mean size of an element, with what the collection needs to hold it. */
    abstract long elementBytes();

    @Override
    final long contentBytes() {
        return 2L * Integer.BYTES * sizes.length
                + Math.min(collections.size(), elementCount) * COLLECTION_BYTES
                + elementCount * elementBytes();
    }

    /** Takes away the collection of the partition that is being processed. */
    final void clear() {
        collections.set(slot, null);
    }

    /** Reads the sizes of the collections of {@code slots} slots, which a snapshot begins with. */
    final int[] readSizes(int slots, DataInput in) throws IOException {
        ensureCapacity(slots);
        for (int i = 0; i < slots; i++) {
            sizes[i] = in.readInt();
            elementCount += sizes[i];
        }
        return Arrays.copyOf(sizes, slots);
    }
}
