package io.millrace.dataflow;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The last event that was read from a split. A log only grows at its end, so if this event is still in place, no earlier one was replaced.
 *
 * @param position its position
 * @param fingerprint see {@link EventFingerprints}
 * @param readTo how far the split was read; there was no further event before this position
 */
public record LastEvent(long position, long fingerprint, long readTo) {
    public void write(DataOutput out) throws IOException {
        out.writeLong(position);
        out.writeLong(fingerprint);
        out.writeLong(readTo);
    }

    public static LastEvent read(DataInput in) throws IOException {
        return new LastEvent(in.readLong(), in.readLong(), in.readLong());
    }
}
