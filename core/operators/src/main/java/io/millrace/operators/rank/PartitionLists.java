package io.millrace.operators.rank;

/** For each partition, the slots of its rows in their order. Rows that no sort key tells apart are in the order of their arrival. */
interface PartitionLists {
    /** Makes partitions below {@code limit} usable. */
    void ensureCapacity(int limit);

    int size(int partition);

    int get(int partition, int index);

    /** The first {@code count} rows, or all if there are fewer. */
    int[] head(int partition, long count);

    /** @param row the same row in the batch that the sort order uses */
    void insert(int partition, int slot, int row);

    /** Puts a row with the same sort keys in the place of another. */
    void set(int partition, int index, int slot);

    void remove(int partition, int index);

    /** Gives an empty partition some rows, which are in order. It keeps the array. */
    void fill(int partition, int[] slots);

    long sizeBytes();
}
