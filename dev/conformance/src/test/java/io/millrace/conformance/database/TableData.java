package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** A table's stream, and what is in the table at its end. */
record TableData(InputTable table, List<Change> changes) {
    TableData {
        changes = List.copyOf(changes);
    }

    /** The rows that are there when all changes have come. */
    List<List<@Nullable Object>> finalRows() {
        if (table.stream() == InputTable.Stream.UPSERT) {
            Map<List<@Nullable Object>, List<@Nullable Object>> byKey = new LinkedHashMap<>();
            for (Change change : changes) {
                List<@Nullable Object> key = change.values().subList(0, table.keySize());
                byKey.remove(key);
                if (change.isAddition()) {
                    byKey.put(key, change.values());
                }
            }
            return new ArrayList<>(byKey.values());
        }
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (Change change : changes) {
            if (change.isAddition()) {
                rows.add(change.values());
            } else if (!rows.remove(change.values())) {
                throw new IllegalStateException(table.name() + " takes back what was never there: " + change);
            }
        }
        return rows;
    }

    /** A stream that adds the rows that are left, and nothing else. */
    TableData withoutHistory() {
        RowKind kind = table.stream() == InputTable.Stream.UPSERT ? RowKind.UPDATE_AFTER : RowKind.INSERT;
        List<Change> additions = new ArrayList<>();
        finalRows().forEach(row -> additions.add(new Change(additions.size(), kind, row)));
        return new TableData(table, additions);
    }

    /** Whether changes take back only what is there, and no two rows have one key at a time. */
    boolean isPossible() {
        if (table.stream() != InputTable.Stream.CHANGELOG) {
            return true;
        }
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (Change change : changes) {
            List<@Nullable Object> key = change.values().subList(0, table.keySize());
            boolean isTaken = table.keySize() > 0
                    && rows.stream()
                            .anyMatch(row -> row.subList(0, table.keySize()).equals(key));
            if (change.isAddition() ? isTaken : !rows.remove(change.values())) {
                return false;
            } else if (change.isAddition()) {
                rows.add(change.values());
            }
        }
        return true;
    }

    /** Every version that a row ever had, in order: what a join by time sees. */
    List<List<@Nullable Object>> versions() {
        return changes.stream().filter(Change::isAddition).map(Change::values).toList();
    }
}
