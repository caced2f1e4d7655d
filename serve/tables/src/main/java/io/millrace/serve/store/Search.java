package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One page of a {@link Selection}, and the number of all its rows. Rows that tie in its order come newest first. */
public final class Search {
    private final RowSnapshot snapshot;
    private final List<Index> indexes;
    private final Selection selection;
    private final List<SortKey> order;
    private final PriorityQueue<Candidate> worstFirst = new PriorityQueue<>((left, right) -> compare(right, left));

    private long matched;
    private long visited;
    private @Nullable Candidate after;

    /** Whether a matching row was left out because of the limit. */
    private boolean hasMore;

    /**
     * The place of a row in the order of a search. It stays valid when that row changes or is deleted.
     *
     * @param cells of the terms of the order
     */
    public record Position(List<@Nullable Object> cells, long sequence) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared by equals
    private record Candidate(@Nullable Object[] cells, long sequence, long segmentId, int row) {}

    public Search(RowSnapshot snapshot, List<Index> indexes, Selection selection) {
        this.snapshot = snapshot;
        this.indexes = indexes;
        this.selection = selection;
        this.order = selection.order();
    }

    /** Has {@link #top} start after a position, which a search with the same order has returned. */
    public void startAfter(Position position) {
        after = new Candidate(position.cells().toArray(), position.sequence(), -1, -1);
    }

    /** After {@link #top}: the position of its last row, or null if no matching row follows it. */
    public @Nullable Position next() {
        Candidate last = worstFirst.peek();
        return hasMore && last != null ? new Position(Arrays.asList(last.cells()), last.sequence()) : null;
    }

    /** How many rows it has looked at. */
    public long visited() {
        return visited;
    }

    /** After {@link #top}: how many rows match, also beyond the limit. */
    public long matched() {
        return matched;
    }

    /** The first rows in order. */
    public <T> List<T> top(Function<Row, T> reading) {
        Restriction where = selection.where();
        RowCursor cursor =
                new RowCursor(snapshot, indexes, new Selection(where.and(rest()), order, selection.limit()), true);
        if (cursor.isScan() && after != null && !where.isAll()) { // then one pass can count too
            collect(new RowCursor(snapshot, List.of(), Selection.of(where), true), false);
        } else if (!collect(cursor, where.isAll()) || after != null) {
            RowCursor all = new RowCursor(snapshot, indexes, Selection.of(where));
            matched = where.isAll() ? snapshot.size() : all.count();
            visited += all.visited();
        }
        Map<Candidate, T> read = new TreeMap<>(this::compare);
        worstFirst.stream().collect(Collectors.groupingBy(Candidate::segmentId)).forEach((id, candidates) -> {
            SegmentReader reader = snapshot.reader(Objects.requireNonNull(snapshot.part(id)));
            candidates.forEach(candidate -> read.put(candidate, reading.apply(reader.row(candidate.row()))));
        });
        return new ArrayList<>(read.values());
    }

    /** Only the first rows of a cursor over its selection, which has an order. */
    public RowSnapshot narrow(RowCursor cursor) {
        collect(cursor, true);
        Map<Long, BitSet> rows = new TreeMap<>();
        worstFirst.forEach(candidate ->
                rows.computeIfAbsent(candidate.segmentId(), id -> new BitSet()).set(candidate.row()));
        List<Part> parts = new ArrayList<>();
        rows.forEach((id, kept) ->
                parts.add(Objects.requireNonNull(snapshot.part(id)).only(kept)));
        return snapshot.of(parts);
    }

    /** At least the rows that follow {@link #after}. */
    private Restriction rest() {
        if (after == null || order.isEmpty()) {
            return Restriction.ALL;
        }
        SortKey first = order.get(0);
        Object cell = after.cells()[0];
        return cell == null && first.nullsFirst()
                ? Restriction.ALL
                : Restriction.of(first.attribute(), Domain.from(first, cell));
    }

    /**
     * Returns whether it has read the cursor to its end.
     *
     * @param mayStop whether a scan may leave out the segments whose rows all follow the page
     */
    private boolean collect(RowCursor cursor, boolean mayStop) {
        if (mayStop && cursor.isScan() && !order.isEmpty()) {
            cursor.scanBestFirst(order.get(0));
        }
        boolean comesInOrder = order.isEmpty()
                && selection.where().isAll()
                && snapshot.layout().isAppendOnly();
        Row row = cursor.next();
        for (; row != null; row = cursor.next()) {
            matched++;
            if (after != null && !follows(row, after)) {
                continue;
            }
            hasMore = worstFirst.size() >= selection.limit();
            if (hasMore && (comesInOrder || compare(row, worstFirst.element(), cursor.sortedTerms()) > 0)) {
                break;
            } else if (!hasMore || !follows(row, worstFirst.element())) {
                keep(row);
                if (!order.isEmpty() && worstFirst.size() >= selection.limit()) {
                    cursor.skipAfter(worstFirst.element().cells()[0]);
                }
            }
        }
        visited += cursor.visited();
        hasMore |= cursor.hasSkippedWorseRows();
        return row == null && !cursor.hasSkippedWorseRows();
    }

    private void keep(Row row) {
        if (hasMore) {
            worstFirst.remove();
        }
        @Nullable Object[] cells = new Object[order.size()];
        for (int i = 0; i < cells.length; i++) {
            cells[i] = order.get(i).attribute().of(row);
        }
        worstFirst.add(new Candidate(cells, row.sequence(), row.segmentId(), row.number()));
    }

    private boolean follows(Row row, Candidate other) {
        int result = compare(row, other, order.size());
        return result > 0 || (result == 0 && row.sequence() < other.sequence());
    }

    private int compare(Row row, Candidate other, int terms) {
        int result = 0;
        for (int i = 0; result == 0 && i < terms; i++) {
            result = order.get(i).compare(order.get(i).attribute().of(row), other.cells()[i]);
        }
        return result;
    }

    private int compare(Candidate left, Candidate right) {
        for (int i = 0; i < order.size(); i++) {
            int result = order.get(i).compare(left.cells()[i], right.cells()[i]);
            if (result != 0) {
                return result;
            }
        }
        return Long.compare(right.sequence(), left.sequence());
    }
}
