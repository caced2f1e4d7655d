package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a {@link Selection} by key, through indexes, or by a scan that skips segments by their bounds. Each row that passes comes once.
 * For one thread. Reading may throw an {@link UnreadableRowsException}.
 */
public final class RowCursor {
    public static final int ROWS_PER_REPORT = 1024;

    private final RowSnapshot snapshot;
    private final Restriction where;

    /** Null for a scan. */
    private final @Nullable List<AccessPath> paths;

    private final List<AccessPath.Run> runs = new ArrayList<>();
    private final List<SortKey> order;
    private final PriorityQueue<Position> merged = new PriorityQueue<>(this::compare);
    private Runnable onProgress = () -> {};

    private int nextRun;
    private @Nullable Position current;
    private long visited;
    private int skippedSegments;
    private @Nullable ScanCutoff cutoff;

    /** How far a run has been read. */
    private final class Position {
        final AccessPath.Run run;
        final SegmentReader reader;
        final @Nullable Object[] cells = new Object[order.size()];
        int taken;
        int number;

        Position(AccessPath.Run run, SegmentReader reader) {
            this.run = run;
            this.reader = reader;
        }

        /** Whether there is another row that is not deleted. */
        boolean advance() {
            SegmentIndex index = run.index();
            while (taken < run.to() - run.from()) {
                int position = run.isBackward() ? run.to() - 1 - taken++ : run.from() + taken++;
                number = index == null ? position : index.row(position);
                if (!run.part().has(number)) {
                    continue;
                }
                if (cutoff != null && cutoff.skips(reader, number)) {
                    countVisit();
                } else {
                    for (int i = 0; i < cells.length; i++) {
                        cells[i] = order.get(i).attribute().of(reader.row(number));
                    }
                    return true;
                }
            }
            return false;
        }
    }

    public RowCursor(RowSnapshot snapshot, List<Index> indexes, Selection selection) {
        this(snapshot, indexes, selection, false);
    }

    /** @param scansBackward whether a scan begins with the newest row */
    RowCursor(RowSnapshot snapshot, List<Index> indexes, Selection selection, boolean scansBackward) {
        snapshot.requireIntact();
        this.snapshot = snapshot;
        this.where = selection.where();
        this.paths = AccessPaths.choose(snapshot, indexes, selection);
        int sorted = paths == null ? 0 : selection.order().size();
        if (paths == null) {
            snapshot.parts()
                    .forEach(part -> runs.add(
                            new AccessPath.Run(part, null, 0, part.segment().size(), scansBackward, -1)));
        } else {
            for (AccessPath path : paths) {
                runs.addAll(path.runs());
                sorted = Math.min(sorted, path.sortedTerms());
            }
            runs.sort(Comparator.comparingLong(run -> run.part().segment().id()));
        }
        if (scansBackward) {
            Collections.reverse(runs);
        }
        this.order = selection.order().subList(0, sorted);
    }

    /** Has an action run after every {@link #ROWS_PER_REPORT} visited rows. It may throw, to end a read that finds nothing for long. */
    public void onProgress(Runnable action) {
        onProgress = action;
    }

    /** Has a scan that has not begun go through the segments in the order of their bounds, if the term is a column. */
    void scanBestFirst(SortKey term) {
        Attribute column = term.attribute();
        if (column.column() < 0) {
            return;
        }
        runs.removeIf(run -> run.part().rows() == 0);
        Map<Long, Domain> bounds = new HashMap<>();
        for (AccessPath.Run run : runs) {
            Segment segment = run.part().segment();
            SegmentReader reader = snapshot.reader(run.part());
            bounds.put(
                    segment.id(),
                    segment.isSealed() && mayMatch(run.part(), reader)
                            ? segment.derived().bounds(column, reader)
                            : Domain.all(column.type()));
        }
        cutoff = new ScanCutoff(term, bounds);
        runs.sort(Comparator.comparing(AccessPath.Run::part, cutoff.bestFirst()));
    }

    /** After {@link #scanBestFirst}, has it leave out the rows that follow a cell of that term. */
    void skipAfter(@Nullable Object cell) {
        if (cutoff != null) {
            cutoff.moveTo(cell);
        }
    }

    /** Whether {@link #skipAfter} has left out any rows. */
    boolean hasSkippedWorseRows() {
        return cutoff != null && cutoff.hasSkipped();
    }

    /** By how many terms of the selection's order the rows come sorted. */
    public int sortedTerms() {
        return order.size();
    }

    /** At most how many rows it visits. It stops counting beyond a limit. */
    public long maxRows(long limit) {
        if (paths != null) {
            return AccessPaths.entries(paths);
        }
        long count = 0;
        for (Part part : snapshot.parts()) {
            count += count <= limit && mayMatch(part, snapshot.reader(part)) ? part.rows() : 0;
        }
        return count;
    }

    /** How many rows it has tested so far. */
    public long visited() {
        return visited;
    }

    public int skippedSegments() {
        return skippedSegments;
    }

    public boolean isScan() {
        return paths == null;
    }

    /** The names of the indexes that it uses; none for lookups by key and for a scan. */
    public List<String> indexNames() {
        return Optional.ofNullable(paths).stream()
                .flatMap(List::stream)
                .flatMap(path -> Stream.ofNullable(path.index()))
                .map(Index::name)
                .distinct()
                .toList();
    }

    /** Null at the end. */
    public @Nullable Row next() {
        for (Position at = advance(); at != null; at = advance()) {
            Row row = at.reader.row(at.number);
            if (passes(at.run, row)) {
                return row;
            }
        }
        return null;
    }

    /** In place of {@link #next}, if no order is wanted: the rows of the next segment that has any. Null at the end. */
    public @Nullable RowSnapshot nextSegment() {
        while (nextRun < runs.size()) {
            Part part = runs.get(nextRun).part();
            if (where.isAll()) {
                nextRun++;
                visited += part.rows();
                return snapshot.of(List.of(part));
            }
            BitSet rows = new BitSet();
            while (nextRun < runs.size() && runs.get(nextRun).part().segment().equals(part.segment())) {
                for (Position at = open(); at.advance(); ) {
                    if (passes(at.run, at.reader.row(at.number))) {
                        rows.set(at.number);
                    }
                }
            }
            if (!rows.isEmpty()) {
                return snapshot.of(List.of(part.only(rows)));
            }
        }
        return null;
    }

    /** The same for all segments. */
    public RowSnapshot toSnapshot() {
        List<Part> parts = new ArrayList<>();
        for (RowSnapshot some = nextSegment(); some != null; some = nextSegment()) {
            parts.addAll(some.parts());
        }
        return snapshot.of(parts);
    }

    /** In place of {@link #next}: how many rows pass. It reads none if an index decides that. */
    long count() {
        Restriction.Conjunction only =
                where.alternatives().size() == 1 ? where.alternatives().get(0) : null;
        boolean isDecided = paths != null
                && only != null
                && only.tests().isEmpty()
                && paths.get(0).restrictedTerms() == only.domains().size();
        long count = 0;
        while (isDecided ? advance() != null : next() != null) {
            count++;
        }
        return count;
    }

    private void countVisit() {
        if (++visited % ROWS_PER_REPORT == 0) {
            onProgress.run();
        }
    }

    private boolean passes(AccessPath.Run run, Row row) {
        countVisit();
        int alternative = run.alternative();
        return alternative < 0
                ? where.matches(row)
                : where.alternatives().get(alternative).matches(row) && !where.matchesAnyBefore(alternative, row);
    }

    private @Nullable Position advance() {
        if (!order.isEmpty()) {
            return advanceInOrder();
        }
        Position at = current;
        while (at == null || !at.advance()) {
            if (nextRun == runs.size()) {
                return null;
            }
            at = open();
        }
        return at;
    }

    private Position open() {
        AccessPath.Run run = runs.get(nextRun++);
        Segment segment = run.part().segment();
        SegmentReader reader = current != null && current.run.part().segment().equals(segment)
                ? current.reader
                : snapshot.reader(run.part());
        Position opened = new Position(run, reader);
        if ((cutoff != null && cutoff.skips(run.part())) || (paths == null && !mayMatch(run.part(), reader))) {
            opened.taken = segment.size();
            skippedSegments++;
        }
        current = opened;
        return opened;
    }

    private boolean mayMatch(Part part, SegmentReader reader) {
        DerivedData derived = part.segment().derived();
        return where.isAll()
                || !part.segment().isSealed()
                || where.alternatives().stream()
                        .anyMatch(alternative -> alternative.domains().entrySet().stream()
                                .noneMatch(domain -> domain.getKey().column() >= 0
                                        && derived.bounds(domain.getKey(), reader)
                                                .intersect(domain.getValue())
                                                .isEmpty()));
    }

    private @Nullable Position advanceInOrder() {
        while (nextRun < runs.size()) {
            AccessPath.Run run = runs.get(nextRun++);
            Position first = new Position(
                    run, SegmentReader.ofCells(snapshot.codec(), run.part().segment()));
            if (first.advance()) {
                merged.add(first);
            }
        }
        Position last = current;
        if (last != null && last.advance()) {
            if (merged.isEmpty() || compare(last, merged.element()) <= 0) {
                return last;
            }
            merged.add(last);
        }
        current = merged.poll();
        return current;
    }

    private int compare(Position left, Position right) {
        int result = 0;
        for (int i = 0; result == 0 && i < order.size(); i++) {
            result = order.get(i).compare(left.cells[i], right.cells[i]);
        }
        return result;
    }
}
