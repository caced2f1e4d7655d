package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One way to reach the rows of one alternative of a {@link Restriction}: by key, or through an index. */
final class AccessPath {
    private static final int MAX_PROBES = 100_000;

    private final RowSnapshot snapshot;
    private final int alternative;

    /** Null for lookups by key. */
    private final @Nullable Index index;

    /** For each of the index's first terms, the ranges to search. */
    private final List<List<Domain.Range>> searched = new ArrayList<>();

    private int restrictedTerms;
    private int sortedTerms;
    private boolean isBackward;
    private @Nullable List<Run> runs;

    /**
     * Consecutive positions in one segment's index.
     *
     * @param index null if the positions are the numbers of rows
     * @param alternative -1 for a scan, which serves all
     */
    record Run(Part part, @Nullable SegmentIndex index, int from, int to, boolean isBackward, int alternative) {}

    private AccessPath(RowSnapshot snapshot, int alternative, @Nullable Index index) {
        this.snapshot = snapshot;
        this.alternative = alternative;
        this.index = index;
    }

    /** Null unless the alternative lists whole keys. */
    static @Nullable AccessPath byKey(RowSnapshot snapshot, Selection selection, int alternative) {
        List<RowKey> keys = selection.where().alternatives().get(alternative).keys(snapshot.codec());
        if (keys == null) {
            return null;
        }
        List<Run> found = new ArrayList<>();
        for (RowKey key : keys) {
            Row row = snapshot.find(key);
            if (row != null) {
                found.add(new Run(
                        Objects.requireNonNull(snapshot.part(row.segmentId())),
                        null,
                        row.number(),
                        row.number() + 1,
                        false,
                        alternative));
            } else if (!snapshot.codec().hasOneKeySpelling()) {
                return null;
            }
        }
        AccessPath path = new AccessPath(snapshot, alternative, null);
        path.runs = found;
        path.restrictedTerms = snapshot.layout().key().size();
        path.sortedTerms = selection.order().size();
        return path;
    }

    /** An index serves lists of values on its first terms, ranges on the next one, and an order that begins with that term, in either direction. */
    static AccessPath byIndex(RowSnapshot snapshot, Selection selection, int alternative, Index index) {
        Map<Attribute, Domain> domains =
                selection.where().alternatives().get(alternative).domains();
        AccessPath path = new AccessPath(snapshot, alternative, index);
        List<Attribute> listed = new ArrayList<>();
        long probes = 1;
        for (SortKey term : index.terms()) {
            Domain domain = domains.get(term.attribute());
            if (domain == null
                    || listed.contains(term.attribute())
                    || probes * domain.ranges().size() > MAX_PROBES) {
                break;
            }
            probes *= domain.ranges().size();
            path.searched.add(domain.ranges());
            if (!domain.isList()) {
                break;
            }
            listed.add(term.attribute());
        }
        path.restrictedTerms = path.searched.size();
        path.matchOrder(index.terms(), selection.order(), listed, domains);
        return path;
    }

    /** @param listed the first terms, which have one value in each run */
    private void matchOrder(
            List<SortKey> terms, List<SortKey> order, List<Attribute> listed, Map<Attribute, Domain> domains) {
        int next = listed.size();
        for (SortKey wanted : order) {
            if (!listed.contains(wanted.attribute())) {
                if (next == terms.size() || !terms.get(next).attribute().equals(wanted.attribute())) {
                    break;
                }
                boolean isOpposite = wanted.descending() != terms.get(next).descending();
                boolean movesNulls = wanted.nullsFirst() != wanted.descending();
                if (next > listed.size() && (isOpposite != isBackward || movesNulls)) {
                    break;
                } else if (movesNulls) {
                    separateNulls(
                            next,
                            wanted.attribute().type(),
                            next < restrictedTerms ? domains.get(wanted.attribute()) : null);
                }
                isBackward = isOpposite;
                next++;
            }
            sortedTerms++;
        }
    }

    /** The rows with NULL become runs of their own, which the merge puts where the order wants them. */
    private void separateNulls(int term, ValueType type, @Nullable Domain restricted) {
        Domain domain = restricted == null ? Domain.all(type) : restricted;
        List<Domain.Range> ranges =
                new ArrayList<>(domain.intersect(Domain.notNull(type)).ranges());
        ranges.addAll(domain.intersect(Domain.only(type, null)).ranges());
        searched.subList(term, searched.size()).clear();
        searched.add(ranges);
    }

    @Nullable
    Index index() {
        return index;
    }

    /** How many domains of the alternative all its rows are in. */
    int restrictedTerms() {
        return restrictedTerms;
    }

    /** By how many terms of the wanted order each run is sorted. */
    int sortedTerms() {
        return sortedTerms;
    }

    /** How many rows it leads to, deleted ones included. */
    long entries() {
        long count = 0;
        for (Run run : runs()) {
            count += run.to - run.from;
        }
        return count;
    }

    List<Run> runs() {
        if (runs == null) {
            runs = search(Objects.requireNonNull(index));
        }
        return runs;
    }

    private List<Run> search(Index used) {
        List<Domain.Range[]> probes = Restriction.combinations(searched);
        long[] hashes = new long[probes.size()];
        for (int i = 0; !searched.isEmpty() && i < hashes.length; i++) {
            hashes[i] = SegmentIndex.hash(probes.get(i)[0].low().cell());
        }
        List<Run> found = new ArrayList<>();
        for (Part part : snapshot.parts()) {
            if (part.rows() == 0) {
                continue;
            }
            SegmentIndex entries = part.segment().derived().index(used, snapshot.codec(), part.segment());
            for (int i = 0; i < hashes.length; i++) {
                Domain.Range[] probe = probes.get(i);
                if (probe.length == 0) {
                    found.add(new Run(part, entries, 0, entries.entries().size(), isBackward, alternative));
                } else if (entries.mayHave(used, probe[0], hashes[i])) {
                    int from = entries.start(used, probe);
                    int to = entries.end(used, probe, from);
                    if (from < to) {
                        found.add(new Run(part, entries, from, to, isBackward, alternative));
                    }
                }
            }
        }
        return found;
    }
}
