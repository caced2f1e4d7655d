package io.millrace.serve.table;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Kind;
import io.millrace.serve.store.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Keys are stored as text, but a client may spell a time or a number in another way. */
public final class KeySpelling {
    private KeySpelling() {}

    /**
     * Looks a row up by the values of its key.
     *
     * @param lookUp finds a row by the exact text of its key
     * @param search for a key such as a {@code citext}, whose spelling in the table is not known
     * @throws QueryException if a time cannot be read
     */
    public static @Nullable StoredRow find(
            TableDescriptor table,
            List<String> parts,
            Function<List<String>, @Nullable StoredRow> lookUp,
            Function<TableQuery, QueryResult> search) {
        StoredRow row = lookUp.apply(parts);
        if (row != null) {
            return row;
        }
        List<TableColumn> key = table.visibleKey().stream().map(table::column).toList();
        if (key.stream()
                .anyMatch(column ->
                        column.textType().filter(TextType::hasSpellings).isPresent())) {
            List<RowFilter> filters = IntStream.range(0, key.size())
                    .mapToObj(i -> new RowFilter(key.get(i), RowFilter.Comparison.EQ, parts.get(i)))
                    .toList();
            return search.apply(new TableQuery(filters, List.of(), 1)).rows().stream()
                    .findFirst()
                    .orElse(null);
        }
        List<String> stored = stored(table, parts);
        return stored.equals(parts) ? null : lookUp.apply(stored);
    }

    /** The parts of a key as rows spell them. A part that no row can have stays as it is. */
    public static List<String> stored(TableDescriptor table, List<String> parts) {
        List<String> stored = new ArrayList<>(parts);
        for (int i = 0; i < parts.size(); i++) {
            TableColumn column = table.column(table.primaryKey().get(i));
            if (column != null && column.textType().isPresent()) {
                stored.set(i, column.textType().get().canonicalIfValid(parts.get(i)));
            }
            if (column == null
                    || !(column.kind().isNumber() || column.kind().isTemporal() || column.kind() == Kind.BOOL)) {
                continue;
            }
            ValueType type = column.storage();
            if (column.kind().isTemporal() || type.parse(parts.get(i)) != null) {
                Object cell = new RowFilter(column, RowFilter.Comparison.EQ, parts.get(i)).cell();
                stored.set(i, cell == null ? parts.get(i) : type.text(cell));
            }
        }
        return stored;
    }
}
