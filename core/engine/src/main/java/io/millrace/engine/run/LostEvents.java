package io.millrace.engine.run;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The events that have become dead letters in one instance, and that nothing can correct in place. The instance of a split also knows their
 * positions, so that it takes a resent event only if it lacks the original.
 */
@NullMarked
final class LostEvents {
    /** Beyond that, the oldest ranges are joined, and the events between them count as failed when they are resent. */
    static final int MAX_RANGES = 1 << 16;

    /** From the first position of each range to the one behind it. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private long count;
    /** The events before this position were never read. */
    private long start;

    long count() {
        return count;
    }

    boolean isEmpty() {
        return count == 0 && start == 0 && ranges.isEmpty();
    }

    void startAt(long position) {
        start = position;
    }

    /** For a row that cannot be traced to one event. */
    void add() {
        count++;
    }

    void add(long position) {
        Map.Entry<Long, Long> before = ranges.floorEntry(position);
        if (before != null && position < before.getValue()) {
            return; // it has failed in several places
        }
        count++;
        Long end = ranges.remove(position + 1);
        ranges.put(
                before != null && before.getValue() == position ? before.getKey() : position,
                end == null ? position + 1 : end);
        if (ranges.size() > MAX_RANGES) {
            ranges.put(ranges.pollFirstEntry().getKey(), ranges.pollFirstEntry().getValue());
        }
    }

    /** Returns whether the event at this position has had no effect so far, and forgets it. */
    boolean replace(long position) {
        Map.Entry<Long, Long> range = ranges.floorEntry(position);
        if (range == null || position >= range.getValue()) {
            return position < start;
        }
        count = Math.max(0, count - 1);
        ranges.remove(range.getKey());
        if (range.getKey() < position) {
            ranges.put(range.getKey(), position);
        }
        if (position + 1 < range.getValue()) {
            ranges.put(position + 1, range.getValue());
        }
        return true;
    }

    void clear() {
        ranges.clear();
        count = 0;
    }

    /** Bytes: the count and the start (longs), the number of ranges (int), and the two longs of each. */
    void write(DataOutput out) throws IOException {
        out.writeLong(count);
        out.writeLong(start);
        out.writeInt(ranges.size());
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            out.writeLong(range.getKey());
            out.writeLong(range.getValue());
        }
    }

    void read(DataInput in) throws IOException {
        count = in.readLong();
        start = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            ranges.put(in.readLong(), in.readLong());
        }
    }
}
