package io.millrace.engine.epoch;

import java.util.function.BooleanSupplier;

/** Combines the watermarks of several senders: the smallest counts, idle senders do not, and it never goes back. */
public final class Watermarks {
    public static final long UNKNOWN = Long.MIN_VALUE;
    public static final long END_OF_INPUT = Long.MAX_VALUE;

    private long smallest = END_OF_INPUT;
    private int senders;
    private int idle;

    /** What some senders contribute, so that it can be combined with others elsewhere. */
    public record Summary(long smallest, int senders, int idle) {
        public static final Summary NONE = new Summary(END_OF_INPUT, 0, 0);

        public Summary plus(Summary other) {
            return new Summary(Math.min(smallest, other.smallest), senders + other.senders, idle + other.idle);
        }
    }

    public Summary summary() {
        return new Summary(smallest, senders, idle);
    }

    public void add(Summary others) {
        smallest = Math.min(smallest, others.smallest());
        senders += others.senders();
        idle += others.idle();
    }

    /** Forgets the senders, to look at them again. */
    public void reset() {
        smallest = END_OF_INPUT;
        senders = 0;
        idle = 0;
    }

    public void add(long watermarkMillis, boolean isIdle) {
        senders++;
        if (isIdle) {
            idle++;
        } else {
            smallest = Math.min(smallest, watermarkMillis);
        }
    }

    /** Whether there are senders and all are idle. */
    public boolean isIdle() {
        return senders > 0 && idle == senders;
    }

    /**
     * The same for splits that may not be all: that there is an end to every one of them says nothing of the time in those that follow.
     *
     * @param hasEnded whether none will follow
     */
    public long combined(long previous, BooleanSupplier hasEnded) {
        long combined = combined(previous);
        return combined == END_OF_INPUT && previous != END_OF_INPUT && !hasEnded.getAsBoolean() ? previous : combined;
    }

    /** The combined watermark, at least {@code previous}; that, while all senders are idle or none is known. */
    public long combined(long previous) {
        return idle == senders ? previous : Math.max(previous, smallest);
    }
}
