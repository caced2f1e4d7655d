package io.millrace.connect.kafka;

/**
 * The events of a partition that a pipeline has read, over all its restarts. Readers run ahead of the epochs, so it may reach further than
 * the state that it is stored with.
 *
 * @param from the offset at which reading began
 * @param to the offset after the last event
 * @param events how many events lie in between; if the log has fewer now, compaction has removed some
 * @param sinceMillis the time from which events are included; {@link #FROM_BEGINNING} if none was missed
 * @param isAssumed whether the events were not counted: the state is from a release that kept no such record, or reads a shared table
 */
record PartitionCoverage(long from, long to, long events, long sinceMillis, boolean isAssumed) {

    static final long FROM_BEGINNING = Long.MIN_VALUE;

    /** Before the first event. */
    static PartitionCoverage startingAt(long offset, long nowMillis) {
        return new PartitionCoverage(offset, offset, 0, offset == 0 ? FROM_BEGINNING : nowMillis, false);
    }

    /** Of a state without a record, which is taken to include an event for every offset before its position. */
    static PartitionCoverage assumedUpTo(long position) {
        return new PartitionCoverage(0, position, position, FROM_BEGINNING, position > 0);
    }

    /** With these events too. Those that it includes already, as in a replay, are not counted again. */
    PartitionCoverage with(Events read) {
        int first = 0;
        while (first < read.size() && read.offset(first) < to) {
            first++;
        }
        if (first == read.size()) {
            return this;
        }
        long timestamp = read.timestamp(first);
        return new PartitionCoverage(
                from,
                read.offset(read.size() - 1) + 1,
                events + read.size() - first,
                events == 0 && timestamp >= 0 ? Math.min(sinceMillis, timestamp) : sinceMillis,
                isAssumed);
    }

    /** With an event for every offset up to a position. */
    PartitionCoverage assumedFurther(long position) {
        return position <= to ? this : new PartitionCoverage(from, position, events + position - to, sinceMillis, true);
    }

    /** The same pipeline in another log of this name. */
    PartitionCoverage restartedAt(long offset) {
        return new PartitionCoverage(offset, offset, 0, sinceMillis, false);
    }

    /** Without the offsets from {@code end} on, each of which is taken to have had an event. */
    PartitionCoverage truncatedAt(long end) {
        return end >= to
                ? this
                : new PartitionCoverage(
                        Math.min(from, end), end, Math.max(0, events - (to - end)), sinceMillis, isAssumed);
    }

    static PartitionCoverage parse(String text) {
        String[] fields = text.split(",", -1);
        return new PartitionCoverage(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                fields[3].isEmpty() ? FROM_BEGINNING : Long.parseLong(fields[3]),
                fields.length > 4);
    }

    /** {@code FROM,TO,EVENTS,[SINCE][,assumed]} */
    @Override
    public String toString() {
        return from + "," + to + "," + events + "," + (sinceMillis == FROM_BEGINNING ? "" : sinceMillis)
                + (isAssumed ? ",assumed" : "");
    }
}
