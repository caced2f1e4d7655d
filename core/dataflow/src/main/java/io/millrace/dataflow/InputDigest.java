package io.millrace.dataflow;

/**
 * Identifies the events in a range of positions, so that a replay can tell whether it reads the same ones.
 *
 * @param events how many there are
 * @param checksum the sum of their {@linkplain EventFingerprints fingerprints}
 * @param lastPosition the position of the last one; -1 if there is none
 * @param lastFingerprint its fingerprint
 */
public record InputDigest(int events, long checksum, long lastPosition, long lastFingerprint) {

    /** Of a range without events. */
    public static final InputDigest EMPTY = new InputDigest(0, 0, -1, 0);

    /** The last event of a range that has any, and ends at this position. */
    public LastEvent lastEvent(long readTo) {
        return new LastEvent(lastPosition, lastFingerprint, readTo);
    }
}
