package io.millrace.dataflow;

import io.millrace.data.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * An event that could not be decoded, one of which something could not be computed, or a row that its destination refused.
 *
 * @param key the key of the event; null if it has none
 * @param bytes the event as it was found; the row as it was to be written
 * @param origin the topic or file it comes from; for a row that was refused, where it was to go
 * @param partition the partition of the topic; -1 if it has none
 * @param offset the offset in the partition, or the line in the file, from 1; -1 for a row that was refused
 * @param timestampMillis when the event was written, or Long.MIN_VALUE if that is not known
 * @param reason why it could not be decoded or was refused, for people: see {@link #kind}
 * @param isUncomputed whether it was decoded, and something of it could not be computed or kept
 */
public record DeadLetter(
        byte @Nullable [] key,
        byte[] bytes,
        String origin,
        int partition,
        long offset,
        long timestampMillis,
        String reason,
        boolean isUncomputed) {
    public DeadLetter {
        reason = Secrets.hide(reason); // drivers like to tell with what they were opened
    }

    /** An event that could not be decoded. */
    public DeadLetter(
            byte @Nullable [] key,
            byte[] bytes,
            String origin,
            int partition,
            long offset,
            long timestampMillis,
            String reason) {
        this(key, bytes, origin, partition, offset, timestampMillis, reason, false);
    }

    /** An event without a key. */
    public DeadLetter(byte[] bytes, String origin, int partition, long offset, long timestampMillis, String reason) {
        this(null, bytes, origin, partition, offset, timestampMillis, reason);
    }

    /** A row that its destination refused. */
    public static DeadLetter refused(byte @Nullable [] key, byte[] bytes, String destination, String reason) {
        return new DeadLetter(key, bytes, destination, -1, -1, Long.MIN_VALUE, reason);
    }

    public DeadLetter withReason(String newReason) {
        return new DeadLetter(key, bytes, origin, partition, offset, timestampMillis, newReason, isUncomputed);
    }

    /** The same event, which was decoded and could not be computed. */
    public DeadLetter asUncomputed() {
        return new DeadLetter(key, bytes, origin, partition, offset, timestampMillis, reason, true);
    }

    /**
     * What is the same in the reasons of all events of which the same is wrong: what stands before the first colon that is not
     * between quotes. {@code 'amount' is no INT} of {@code 'amount' is no INT: 'n/a'}.
     */
    public String kind() {
        boolean quoted = false;
        for (int i = 0; i < reason.length(); i++) {
            char character = reason.charAt(i);
            if (character == '\'') {
                quoted = !quoted;
            } else if (character == ':' && !quoted) {
                return reason.substring(0, i);
            }
        }
        return reason;
    }
}
