package io.millrace.serve.store;

import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The worst value of an order's first column with which a row can still be on a page. A scan skips the segments and rows beyond it. */
final class ScanCutoff {
    private final SortKey term;
    private final Map<Long, Domain> bounds;
    private boolean isSet;
    private @Nullable Object worst;
    private boolean hasSkipped;

    /** @param bounds at least the column's cells, by the id of each segment */
    ScanCutoff(SortKey term, Map<Long, Domain> bounds) {
        this.term = term;
        this.bounds = bounds;
    }

    Comparator<Part> bestFirst() {
        return Comparator.comparing(this::boundsOf, Domain.byFirstCell(term.descending()));
    }

    private Domain boundsOf(Part part) {
        return Objects.requireNonNull(bounds.get(part.segment().id()));
    }

    void moveTo(@Nullable Object cell) {
        isSet = true;
        worst = cell;
    }

    boolean skips(Part part) {
        boolean isBeyond = isSet
                && boundsOf(part).intersect(Domain.from(term.reversed(), worst)).isEmpty();
        hasSkipped |= isBeyond;
        return isBeyond;
    }

    boolean skips(SegmentReader reader, int row) {
        boolean isBeyond = isSet && reader.vector(term.attribute().column()).compareWith(row, worst, term) > 0;
        hasSkipped |= isBeyond;
        return isBeyond;
    }

    boolean hasSkipped() {
        return hasSkipped;
    }
}
