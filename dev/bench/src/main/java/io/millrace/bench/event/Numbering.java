package io.millrace.bench.event;

/**
 * How the events, people and auctions of one split are numbered among those of all splits: in turn, one of each split.
 *
 * @param split from 0 to {@code splits - 1}
 */
record Numbering(int split, int splits) {
    static final long FIRST_ID = 1000;

    Numbering {
        if (split < 0 || split >= splits) {
            throw new IllegalArgumentException("split " + split + " of " + splits);
        }
    }

    /** The number among all splits of what is the {@code index}th of this one. */
    long number(long index) {
        return index * splits + split;
    }

    /** The id of a person or an auction. */
    long id(long index) {
        return FIRST_ID + number(index);
    }

    /** The ids of {@code before + indexes[i]}, into an array that may be the same. */
    void ids(long before, long[] indexes, long[] into, int size) {
        long first = id(before);
        long step = splits;
        for (int i = 0; i < size; i++) {
            into[i] = first + indexes[i] * step;
        }
    }

    /** How many of this split there are among {@code count} of all splits. */
    long share(long count) {
        return (count + splits - 1 - split) / splits;
    }

    /** This split's part of what is counted over all of them, such as people who are active: at least 1. */
    int part(int count) {
        return Math.max(count / splits, 1);
    }
}
