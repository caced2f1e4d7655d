package io.millrace.bench.event;

import org.jspecify.annotations.Nullable;

/**
 * The events of one split. Each split is a generator of its own, with its own people and auctions, at its share of the rate:
 * an auction and the bids on it are in one split, as a producer that writes by key would have it, so what happens to an
 * auction has one order. Positions count the events of the split.
 *
 * <p>Not thread-safe, nor are its blocks, of which there is one at a time.
 */
public final class EventStream {
    private final EventSettings.Proportions proportions;
    private final EventValues values;
    private final GroupPattern pattern;
    private final int blockRows;
    private final long end;
    private long position;

    /**
     * @param split from 0 to {@code splits - 1}
     * @param position of the first event
     * @param events number of events of all splits
     * @param blockRows most rows of a block
     */
    public EventStream(EventSettings settings, int split, int splits, long position, long events, int blockRows) {
        Numbering numbering = new Numbering(split, splits);
        this.proportions = settings.proportions();
        this.values = new EventValues(settings, numbering, blockRows);
        this.pattern = new GroupPattern(proportions, 0, blockRows);
        this.blockRows = blockRows;
        this.position = position;
        this.end = numbering.share(events);
    }

    /** Position of the next event. */
    public long position() {
        return position;
    }

    /** The next events; null at the end. */
    public @Nullable EventBlock next() {
        return next(Long.MAX_VALUE);
    }

    /**
     * The next events; null at the end.
     *
     * @param to position behind the last of them, where another block ended before; Long.MAX_VALUE if there was none
     */
    public @Nullable EventBlock next(long to) {
        if (position >= end) {
            return null;
        }
        int group = proportions.group();
        int place = (int) (position % group);
        // Whole groups, so that the next block starts with one.
        int rows = blockRows - (place + blockRows) % group;
        int natural = (int) Math.min(rows > 0 ? rows : blockRows, end - position);
        int size = to == Long.MAX_VALUE ? natural : (int) Math.min(blockRows, to - position);
        EventBlock block = new EventBlock(
                values,
                place == 0 ? pattern : new GroupPattern(proportions, place, blockRows),
                position,
                position / group,
                size);
        position += size;
        return block;
    }
}
