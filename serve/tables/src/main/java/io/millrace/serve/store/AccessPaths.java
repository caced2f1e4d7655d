package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses how to read a {@link Selection}. It needs no statistics, since a search in an index tells how many rows a range has. */
final class AccessPaths {
    /** So few rows are sorted, without a look at other indexes. */
    private static final int FEW_ROWS = 64;

    private AccessPaths() {}

    /** A path for each alternative; null if a scan is better. */
    static @Nullable List<AccessPath> choose(RowSnapshot snapshot, List<Index> indexes, Selection selection) {
        List<List<AccessPath>> candidates = new ArrayList<>();
        for (int i = 0; i < selection.where().alternatives().size(); i++) {
            AccessPath byKey = AccessPath.byKey(snapshot, selection, i);
            List<AccessPath> paths = new ArrayList<>();
            for (int j = 0; byKey == null && j < indexes.size(); j++) {
                paths.add(AccessPath.byIndex(snapshot, selection, i, indexes.get(j)));
            }
            candidates.add(byKey == null ? paths : List.of(byKey));
        }
        List<AccessPath> restricted = smallest(candidates, path -> path.restrictedTerms() > 0);
        long matches = restricted == null ? snapshot.size() : entries(restricted);
        if (restricted != null && matches <= FEW_ROWS) {
            return restricted;
        }
        List<AccessPath> ordered =
                selection.limit() >= matches ? null : smallest(candidates, path -> path.sortedTerms() > 0);
        // If the matches are spread evenly, a read in order meets one in every entries / matches rows.
        if (ordered != null && (double) selection.limit() * entries(ordered) / matches <= matches) {
            return ordered;
        }
        return matches <= snapshot.size() / 2 ? restricted : null;
    }

    private static @Nullable List<AccessPath> smallest(
            List<List<AccessPath>> candidates, Predicate<AccessPath> isUseful) {
        List<AccessPath> chosen = new ArrayList<>();
        for (List<AccessPath> paths : candidates) {
            AccessPath best = null;
            for (AccessPath path : paths) {
                if (isUseful.test(path) && (best == null || isBetter(path, best))) {
                    best = path;
                }
            }
            if (best == null) {
                return null;
            }
            chosen.add(best);
        }
        return chosen;
    }

    private static boolean isBetter(AccessPath path, AccessPath best) {
        long least = best.entries();
        return least > FEW_ROWS
                && (path.entries() < least || (path.entries() == least && path.sortedTerms() > best.sortedTerms()));
    }

    static long entries(List<AccessPath> paths) {
        long count = 0;
        for (AccessPath path : paths) {
            count += path.entries();
        }
        return count;
    }
}
