package io.millrace.bench.event;

/** The fields of bids that are texts. An event is given by its number among all splits. */
final class Bids {
    private static final int USED_BYTES = 32;

    private Bids() {}

    /** The channel, and so the address, as an index into {@link TextPool#CHANNELS}. */
    static int channel(long bits) {
        // Half of the channels are hot; without a branch that could not be predicted.
        int isHot = (int) (bits >> 63);
        int cold = TextPool.HOT_CHANNELS + Draw.lower(bits, TextPool.COLD_CHANNELS);
        return cold ^ ((cold ^ Draw.lower(bits, TextPool.HOT_CHANNELS)) & isHot);
    }

    static Extra extra(int averageBytes) {
        return Extra.of(USED_BYTES, averageBytes);
    }
}
