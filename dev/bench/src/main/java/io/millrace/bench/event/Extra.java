package io.millrace.bench.event;

/**
 * The field {@code extra}: a cut of {@link TextPool#EXTRA} that fills an event up to its average size, give or take a fifth.
 *
 * @param least its least length
 * @param lengths how many lengths there are; 0 stands for one
 */
record Extra(int least, int lengths) {
    /** Of an event whose other fields have {@code usedBytes}. */
    static Extra of(int usedBytes, int averageBytes) {
        int missing = Math.max(averageBytes - usedBytes, 0);
        int fifth = Math.round(missing * 0.2f);
        return new Extra(missing - fifth, 2 * fifth);
    }

    /** Its length for random bits. */
    int length(long bits) {
        return least + Draw.upper(bits, lengths);
    }
}
