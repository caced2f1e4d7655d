package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One {@link Selection} over a snapshot, through the index that serves it best.
 *
 * <p>An index serves the equalities on its first columns, and an order that begins with its next column, in either direction. Each
 * segment is searched on its own. In index order, the search leaves a segment at the first row that cannot be among the best any more.
 */
public final class Search {
    private final RowSnapshot snapshot;
    private final RowLayout layout;
    private final Selection selection;
    private final List<SortKey> order;
    private final List<SortKey> equalities;
    private final PriorityQueue<Candidate> worstFirst = new PriorityQueue<>((left, right) -> compare(right, left));
    private int index = -1;

    /** How many leading columns of the index the equalities fix. */
    private int prefix;

    private boolean isOrdered;
    private long matched;
    private long visited;
    private @Nullable Candidate after;

    /** Whether a matching row was left out because of the limit. */
    private boolean hasMore;

    /**
     * The place of a row in the order of a search. It stays valid when that row changes or is deleted.
     *
     * @param cells of the terms of the order that no equality fixes
     */
    public record Position(List<@Nullable Object> cells, long sequence) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared by equals
    private record Candidate(@Nullable Object[] cells, long sequence, int part, int row) {}

    /** A range of positions in one segment's index, or of its rows if no index is used. */
    private record Range(
            int part,
            Part rows,
            SegmentReader reader,
            @Nullable ColumnVector index,
            int from,
            int to) {
        int row(int position) {
            return index == null ? position : (int) index.number(position);
        }
    }

    public Search(RowSnapshot snapshot, Selection selection) {
        this.snapshot = snapshot;
        this.layout = snapshot.layout();
        this.selection = selection;
        this.order = selection.order().stream()
                .filter(term -> !selection.equalities().containsKey(term.column()))
                .toList();
        this.equalities = selection.equalities().keySet().stream()
                .map(column -> new SortKey(column, false, false))
                .toList();
        for (int i = 0; i < layout.indexes().size(); i++) {
            List<SortKey> terms = layout.indexes().get(i);
            int fixed = (int) terms.stream()
                    .takeWhile(term -> selection.equalities().containsKey(term.column()))
                    .count();
            boolean ordered = !order.isEmpty()
                    && order.stream().allMatch(term -> term.collation() == null)
                    && fixed < terms.size()
                    && terms.get(fixed).column() == order.get(0).column();
            if (fixed > prefix || (fixed == prefix && ordered && !isOrdered)) {
                index = i;
                prefix = fixed;
                isOrdered = ordered;
            }
        }
    }

    /** Has {@link #top} start after a position, which a search with the same equalities and order has returned. */
    public void startAfter(Position position) {
        after = new Candidate(position.cells().toArray(), position.sequence(), -1, -1);
    }

    /** After {@link #top}: the position of its last row, or null if no matching row follows it. */
    public @Nullable Position next() {
        Candidate last = worstFirst.peek();
        return hasMore && last != null ? new Position(Arrays.asList(last.cells()), last.sequence()) : null;
    }

    /** How many rows it has looked at, the probes of binary searches included. */
    public long visited() {
        return visited;
    }

    /** After {@link #top}: how many rows match, also beyond the limit. */
    public long matched() {
        return matched;
    }

    /** The first rows in order. */
    public <T> List<T> top(Function<Row, T> reading) {
        boolean isUnfiltered = equalities.isEmpty() && selection.conditions().isEmpty();
        if (isUnfiltered && order.isEmpty() && layout.isAppendOnly() && after == null) {
            List<T> newest = new ArrayList<>();
            for (Row row : snapshot.newest(selection.limit())) {
                if (newest.isEmpty()) {
                    worstFirst.add(new Candidate(new Object[0], row.origin().sequence(), -1, -1));
                }
                newest.add(reading.apply(row));
            }
            hasMore = snapshot.size() > newest.size();
            Collections.reverse(newest);
            matched = snapshot.size();
            visited = newest.size();
            return newest;
        }
        // Counting the matches of any other condition takes a look at every row of the range.
        collect(isOrdered
                && prefix == equalities.size()
                && selection.conditions().isEmpty());
        Map<Candidate, T> read = new TreeMap<>(this::compare);
        candidatesByPart().forEach((part, candidates) -> {
            SegmentReader reader = snapshot.reader(snapshot.parts().get(part));
            candidates.forEach(candidate -> read.put(candidate, reading.apply(reader.row(candidate.row()))));
        });
        return new ArrayList<>(read.values());
    }

    /** Passes on every matching row, whatever the order and the limit. It loads one segment at a time. */
    public void forEachMatch(Consumer<Row> action) {
        for (int part = 0; part < snapshot.parts().size(); part++) {
            Range range = range(part);
            forEachMatch(range, row -> action.accept(range.reader().row(row)));
        }
    }

    private void forEachMatch(Range range, IntConsumer action) {
        for (int position = range.from(); position < range.to(); position++) {
            int row = range.row(position);
            if (!range.rows().deleted().get(row) && matches(range.reader(), row)) {
                action.accept(row);
            }
        }
    }

    /** Exactly the rows that match one of some searches of a snapshot, whatever their orders and limits. */
    public static RowSnapshot union(RowSnapshot snapshot, List<Search> searches) {
        List<Part> parts = new ArrayList<>();
        for (int part = 0; part < snapshot.parts().size(); part++) {
            BitSet rows = new BitSet();
            for (Search search : searches) {
                search.forEachMatch(search.range(part), rows::set);
            }
            if (!rows.isEmpty()) {
                parts.add(snapshot.parts().get(part).only(rows));
            }
        }
        return snapshot.of(parts);
    }

    /** The rows that a query has to look at: the first in order or all that match, if an index finds them; otherwise all rows. */
    public RowSnapshot narrow() {
        List<Part> parts = new ArrayList<>();
        if (isOrdered) {
            collect(true);
            candidatesByPart().forEach((part, candidates) -> {
                BitSet rows = new BitSet();
                candidates.forEach(candidate -> rows.set(candidate.row()));
                parts.add(snapshot.parts().get(part).only(rows));
            });
        } else if (index >= 0) {
            for (int part = 0; part < snapshot.parts().size(); part++) {
                Range range = range(part);
                BitSet rows = new BitSet();
                IntStream.range(range.from(), range.to()).map(range::row).forEach(rows::set);
                rows.andNot(range.rows().deleted());
                if (!rows.isEmpty()) {
                    parts.add(range.rows().only(rows));
                }
            }
        } else {
            return snapshot;
        }
        return snapshot.of(parts);
    }

    private Map<Integer, List<Candidate>> candidatesByPart() {
        Map<Integer, List<Candidate>> byPart = new TreeMap<>();
        worstFirst.forEach(candidate -> byPart.computeIfAbsent(candidate.part(), part -> new ArrayList<>())
                .add(candidate));
        return byPart;
    }

    private void collect(boolean stopsEarly) {
        for (int part = snapshot.parts().size() - 1; part >= 0; part--) {
            Range range = range(part);
            if (stopsEarly) {
                matched += count(range);
                collectInOrder(range);
                continue;
            }
            for (int position = range.to() - 1; position >= range.from(); position--) {
                int row = range.row(position);
                if (!range.rows().deleted().get(row) && visit(range, row)) {
                    matched++;
                }
            }
        }
    }

    private static long count(Range range) {
        Part part = range.rows();
        if (range.to() - range.from() == part.segment().size()) {
            return part.rows();
        }
        return part.deleted().isEmpty()
                ? range.to() - range.from()
                : IntStream.range(range.from(), range.to())
                        .filter(position -> !part.deleted().get(range.row(position)))
                        .count();
    }

    private Range range(int number) {
        Part part = snapshot.parts().get(number);
        SegmentReader reader = snapshot.reader(part);
        ColumnVector rows = index < 0 ? null : reader.vector(layout.indexVector(index));
        Range all = new Range(number, part, reader, rows, 0, part.segment().size());
        if (prefix == 0) {
            return all;
        }
        int from = firstWhere(all, row -> compareWithPrefix(reader, row) >= 0);
        return new Range(number, part, reader, rows, from, firstWhere(all, row -> compareWithPrefix(reader, row) > 0));
    }

    private int compareWithPrefix(SegmentReader reader, int row) {
        int result = 0;
        for (int i = 0; result == 0 && i < prefix; i++) {
            SortKey term = layout.indexes().get(index).get(i);
            result = compare(reader, row, term, selection.equalities().get(term.column()));
        }
        return result;
    }

    /** The first position of a range from which on a condition holds. */
    private int firstWhere(Range range, IntPredicate holdsForRow) {
        int low = range.from();
        int high = range.to();
        while (low < high) {
            int middle = (low + high) >>> 1;
            visited++;
            if (holdsForRow.test(range.row(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private void collectInOrder(Range range) {
        if (range.from() == range.to()) {
            return;
        }
        List<SortKey> terms = layout.indexes().get(index);
        boolean isReversed = order.get(0).descending() != terms.get(prefix).descending();
        int sorted = 1;
        for (; sorted < order.size() && prefix + sorted < terms.size(); sorted++) {
            SortKey wanted = order.get(sorted);
            SortKey stored = terms.get(prefix + sorted);
            boolean nullsFit = wanted.nullsFirst() == isReversed
                    || !range.reader().vector(wanted.column()).mayHaveNulls();
            if (wanted.column() != stored.column()
                    || (wanted.descending() != stored.descending()) != isReversed
                    || !nullsFit) {
                break;
            }
        }
        // The index has the nulls last, and the order may want them first: they are a run of their own.
        ColumnVector first = range.reader().vector(order.get(0).column());
        int nulls = first.mayHaveNulls() ? firstWhere(range, first::isNull) : range.to();
        collectRun(range, range.from(), nulls, isReversed, sorted);
        collectRun(range, nulls, range.to(), isReversed, sorted);
    }

    /** @param sorted by how many terms of the order the run is sorted */
    private void collectRun(Range range, int from, int to, boolean isReversed, int sorted) {
        for (int step = 0; step < to - from; step++) {
            int row = range.row(isReversed ? to - 1 - step : from + step);
            if (range.rows().deleted().get(row)) {
                continue;
            }
            if (isFull() && compare(range.reader(), row, worstFirst.element(), sorted) > 0) {
                visited++;
                hasMore = true;
                return;
            }
            visit(range, row);
        }
    }

    private boolean isFull() {
        return worstFirst.size() >= selection.limit();
    }

    private boolean matches(SegmentReader reader, int row) {
        visited++;
        for (SortKey equality : equalities) {
            if (compare(reader, row, equality, selection.equalities().get(equality.column())) != 0) {
                return false;
            }
        }
        for (Selection.Condition condition : selection.conditions()) {
            if (!condition.test().accepts(reader.vector(condition.column()).cell(row))) {
                return false;
            }
        }
        return true;
    }

    /** Keeps the row if it is among the best so far; whether it matches. */
    private boolean visit(Range range, int row) {
        SegmentReader reader = range.reader();
        if (!matches(reader, row)) {
            return false;
        }
        if (after != null && !follows(reader, row, after)) {
            return true;
        }
        hasMore |= isFull();
        int result = isFull() ? compare(reader, row, worstFirst.element(), order.size()) : -1;
        if (result > 0) {
            return true;
        }
        long sequence = reader.vector(RowLayout.Field.SEQUENCE).number(row);
        if (result < 0 || sequence > worstFirst.element().sequence()) {
            if (isFull()) {
                worstFirst.remove();
            }
            @Nullable Object[] cells = new Object[order.size()];
            for (int i = 0; i < cells.length; i++) {
                cells[i] = reader.vector(order.get(i).column()).cell(row);
            }
            worstFirst.add(new Candidate(cells, sequence, range.part(), row));
        }
        return true;
    }

    private boolean follows(SegmentReader reader, int row, Candidate other) {
        int result = compare(reader, row, other, order.size());
        return result > 0
                || (result == 0 && reader.vector(RowLayout.Field.SEQUENCE).number(row) < other.sequence());
    }

    private int compare(SegmentReader reader, int row, Candidate other, int terms) {
        int result = 0;
        for (int i = 0; result == 0 && i < terms; i++) {
            result = compare(reader, row, order.get(i), other.cells()[i]);
        }
        return result;
    }

    private int compare(SegmentReader reader, int row, SortKey term, @Nullable Object cell) {
        if (term.collation() != null) {
            return term.compare(
                    reader.vector(term.column()).cell(row), cell, layout.types().get(term.column()));
        }
        return reader.vector(term.column()).compare(row, cell, layout.types().get(term.column()), term);
    }

    private int compare(Candidate left, Candidate right) {
        for (int i = 0; i < order.size(); i++) {
            SortKey term = order.get(i);
            int result = term.compare(
                    left.cells()[i], right.cells()[i], layout.types().get(term.column()));
            if (result != 0) {
                return result;
            }
        }
        return Long.compare(right.sequence(), left.sequence());
    }
}
