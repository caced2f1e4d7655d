package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.flink.types.RowKind;

/** Leaves out of streams what a finding does not need: tables, rows, changes. */
final class DataShrinker {
    private final Predicate<List<TableData>> fails;
    private List<TableData> best;

    DataShrinker(List<TableData> data, Predicate<List<TableData>> fails) {
        this.best = data;
        this.fails = fails;
    }

    List<TableData> shrink() {
        for (int table = 0; table < best.size(); table++) {
            if (!tryWith(table, List.of())) {
                shrinkRows(table);
                shrinkChanges(table);
            }
        }
        return best;
    }

    private void shrinkRows(int table) {
        Set<Integer> entities = new TreeSet<>();
        best.get(table).changes().forEach(change -> entities.add(change.entity()));
        for (int entity : entities) {
            tryWith(
                    table,
                    best.get(table).changes().stream()
                            .filter(change -> change.entity() != entity)
                            .toList());
        }
    }

    /** Each change alone, an update of change data capture with the row before it. */
    private void shrinkChanges(int table) {
        for (int i = best.get(table).changes().size() - 1; i >= 0; i--) {
            List<Change> changes = new ArrayList<>(best.get(table).changes());
            boolean isPair = changes.get(i).kind() == RowKind.UPDATE_AFTER
                    && i > 0
                    && changes.get(i - 1).kind() == RowKind.UPDATE_BEFORE;
            changes.subList(isPair ? i - 1 : i, i + 1).clear();
            if (tryWith(table, changes) && isPair) {
                i--;
            }
        }
    }

    private boolean tryWith(int table, List<Change> changes) {
        List<TableData> smaller = new ArrayList<>(best);
        smaller.set(table, new TableData(best.get(table).table(), changes));
        boolean isSmaller = smaller.get(table).isPossible() && fails.test(smaller);
        best = isSmaller ? smaller : best;
        return isSmaller;
    }
}
