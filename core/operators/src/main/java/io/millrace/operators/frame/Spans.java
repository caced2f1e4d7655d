package io.millrace.operators.frame;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The positions in a partition at which the results of one function may have changed. A span can have a tail: the rows after it, or before
 * it, up to the first one whose result {@linkplain WindowFunction#endsTail shows that no more have changed}.
 */
final class Spans {
    /** Positions count from the last row if the tails go backward. */
    record Span(int from, int to, boolean hasTail) {}

    private final Partition partition;
    private final boolean isBackward;
    private final List<Span> spans;
    private final boolean hasWholeTails;

    Spans(Partition partition, boolean isBackward) {
        this(partition, isBackward, new ArrayList<>(), false);
    }

    private Spans(Partition partition, boolean isBackward, List<Span> spans, boolean hasWholeTails) {
        this.spans = spans;
        this.hasWholeTails = hasWholeTails;
        this.partition = partition;
        this.isBackward = isBackward;
    }

    void add(long from, long to) {
        add(from, to, false);
    }

    void addWithTail(long from, long to) {
        add(
                hasWholeTails && isBackward ? 0 : from,
                hasWholeTails && !isBackward ? partition.size() : to,
                !hasWholeTails);
    }

    /** The same spans. A tail that is added through the result reaches the end of the partition. */
    Spans withWholeTails() {
        return new Spans(partition, isBackward, spans, true);
    }

    private void add(long from, long to, boolean hasTail) {
        int size = partition.size();
        int start = partition.clamp(from);
        int end = partition.clamp(to);
        spans.add(isBackward ? new Span(size - end, size - start, hasTail) : new Span(start, end, hasTail));
    }

    List<Span> sorted() {
        spans.sort(Comparator.comparingInt(Span::from));
        return spans;
    }
}
