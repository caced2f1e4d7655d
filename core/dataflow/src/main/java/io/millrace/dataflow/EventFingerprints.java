package io.millrace.dataflow;

import java.util.Arrays;

/**
 * The position and fingerprint of each event of a batch, including events that gave no row. A fingerprint is a number of the source's
 * choice that is the same whenever the event is read, also by a later release, and very likely different for another event. Immutable.
 */
public final class EventFingerprints {

    public static final EventFingerprints EMPTY = new EventFingerprints(new long[0], new long[0], 0);

    private final long[] positions;
    private final long[] fingerprints;
    private final int start;
    private final int end;

    /** Takes ownership of the arrays, whose first {@code count} elements are used. Positions ascend. */
    public EventFingerprints(long[] positions, long[] fingerprints, int count) {
        this(positions, fingerprints, 0, count);
    }

    private EventFingerprints(long[] positions, long[] fingerprints, int start, int end) {
        this.positions = positions;
        this.fingerprints = fingerprints;
        this.start = start;
        this.end = end;
    }

    /** The events at the positions {@code [from, to)}. */
    public EventFingerprints slice(long from, long to) {
        return new EventFingerprints(positions, fingerprints, indexOf(from), indexOf(to));
    }

    /** Those of the events at some ascending positions; 0 where it has none. */
    public long[] at(long[] some) {
        long[] found = new long[some.length];
        for (int i = 0, event = start; i < found.length; i++) {
            while (event < end && positions[event] < some[i]) {
                event++;
            }
            found[i] = event < end && positions[event] == some[i] ? fingerprints[event] : 0;
        }
        return found;
    }

    private int indexOf(long position) {
        int found = Arrays.binarySearch(positions, start, end, position);
        return found >= 0 ? found : -found - 1;
    }

    long sizeBytes() {
        return 2L * Long.BYTES * (end - start);
    }

    public InputDigest digest() {
        long checksum = 0;
        for (int i = start; i < end; i++) {
            checksum += fingerprints[i];
        }
        return start == end
                ? InputDigest.EMPTY
                : new InputDigest(end - start, checksum, positions[end - 1], fingerprints[end - 1]);
    }
}
