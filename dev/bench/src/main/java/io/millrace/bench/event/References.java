package io.millrace.bench.event;

/**
 * Which person or auction an event refers to: mostly one that is hot for a while, else any that is active or about to come.
 * People and auctions are given by their index in the split.
 */
final class References {
    /** How many consecutive ids share one that is hot. */
    static final int HOT_EVERY = 100;

    /** Ids may be ahead of what is there by so many. */
    private static final int LEAD = 10;

    private static final long LOWER_HALF = 0xFFFF_FFFFL;

    private final Numbering numbering;
    private final int active;
    private final int hotEvery;
    private final int hotOffset;

    /** Upper halves of random bits from here on are references to what is hot. */
    private final long firstHot;

    /** {@code 2^32 / hotEvery}, rounded up: divides small numbers without a division. */
    private final long reciprocal;

    /**
     * @param active how many of the newest are referred to, over all splits
     * @param hotRatio of a ratio n, 1 - 1/n of the references go to what is hot
     * @param hotOffset which of the ids that share one that is hot it is
     */
    References(Numbering numbering, int active, int hotRatio, int hotOffset) {
        this.numbering = numbering;
        this.active = numbering.part(active);
        this.hotEvery = numbering.part(HOT_EVERY);
        this.hotOffset = hotOffset;
        this.firstHot = ((1L << 32) + hotRatio - 1) / hotRatio;
        this.reciprocal = (1L << 32) / hotEvery + 1;
    }

    /** The id that random bits refer to. */
    long id(long bits, long newest) {
        long index = bits >>> 32 >= firstHot
                ? newest / hotEvery * hotEvery + hotOffset
                : newest + LEAD - Draw.lower(bits, (int) Math.min(newest + 1, active) + LEAD);
        return numbering.id(index);
    }

    /**
     * The ids that random bits refer to, event by event.
     *
     * @param newest the index of the newest at each event, less {@code before}; ascending
     */
    long[] ids(long[] bits, long[] newest, long before, int size) {
        long[] ids = new long[size];
        if (before < active) {
            for (int i = 0; i < size; i++) {
                ids[i] = id(bits[i], before + newest[i]);
            }
            return ids;
        }
        // One loop for each kind of reference: the JIT does not make vectors of a longer one.
        long reach = (long) active + LEAD;
        for (int i = 0; i < size; i++) {
            ids[i] = before + newest[i] + LEAD - (((bits[i] & LOWER_HALF) * reach) >>> 32);
        }
        replaceByHot(ids, bits, newest, before);
        numbering.ids(0, ids, ids, size);
        return ids;
    }

    private void replaceByHot(long[] indexes, long[] bits, long[] newest, long before) {
        long firstHot = this.firstHot;
        long reciprocal = this.reciprocal;
        long every = hotEvery;
        long start = before / every * every;
        long rest = before - start;
        long hotStart = start + hotOffset;
        for (int i = 0; i < indexes.length; i++) {
            long hot = hotStart + (((rest + newest[i]) * reciprocal) >>> 32) * every;
            long isHot = (firstHot - 1 - (bits[i] >>> 32)) >> 63;
            indexes[i] ^= (indexes[i] ^ hot) & isHot;
        }
    }
}
