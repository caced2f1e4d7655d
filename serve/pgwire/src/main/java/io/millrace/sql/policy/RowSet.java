package io.millrace.sql.policy;

import io.millrace.serve.store.Restriction;
import io.millrace.serve.table.PermittedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The rows that a condition gives one reader.
 *
 * @param columns the positions that the test reads
 * @param identity is equal only for equal sets
 */
record RowSet(Predicate<PermittedRows.Cells> test, Restriction candidates, Set<Integer> columns, Object identity) {
    static final RowSet ALL = new RowSet(row -> true, Restriction.ALL, Set.of(), true);
    static final RowSet NONE = new RowSet(row -> false, Restriction.NONE, Set.of(), false);

    /** It evaluates no part after one that decides. */
    static <T> RowSet connect(boolean isAnd, List<T> conditions, Function<T, RowSet> evaluate) {
        RowSet neutral = isAnd ? ALL : NONE;
        List<RowSet> parts = new ArrayList<>();
        for (T condition : conditions) {
            RowSet part = evaluate.apply(condition);
            if (part.equals(isAnd ? NONE : ALL)) {
                return part;
            } else if (!part.equals(neutral)) {
                parts.add(part);
            }
        }
        if (parts.size() < 2) {
            return parts.isEmpty() ? neutral : parts.get(0);
        }
        List<Restriction> candidates = parts.stream().map(RowSet::candidates).toList();
        return new RowSet(
                parts.stream()
                        .map(RowSet::test)
                        .reduce(isAnd ? Predicate::and : Predicate::or)
                        .orElseThrow(),
                isAnd ? candidates.stream().reduce(Restriction.ALL, Restriction::and) : Restriction.anyOf(candidates),
                parts.stream().flatMap(part -> part.columns.stream()).collect(Collectors.toSet()),
                List.of(isAnd, parts.stream().map(RowSet::identity).toList()));
    }
}
