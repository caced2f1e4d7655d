package io.millrace.serve.table;

import io.millrace.data.NearestName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One term of an order: {@code column} ascending or {@code -column} descending; nulls come last in both.
 *
 * @param isChosen false if a key is only sorted because pages need some order. Plain text then ignores the default collation, so that the key's index serves
 */
public record RowOrder(TableColumn column, boolean descending, boolean isChosen) {
    public RowOrder(TableColumn column, boolean descending) {
        this(column, descending, true);
    }

    static RowOrder parse(String term, List<TableColumn> columns) {
        RowOrder found = find(term, columns);
        if (found != null) {
            return found;
        }
        String name = term.startsWith("-") ? term.substring(1) : term;
        List<String> names = columns.stream().map(TableColumn::name).toList();
        throw new QueryException(
                "Cannot order by '" + name + "': the table has no such column.",
                NearestName.hint(name, names, "Name one of the table's columns."));
    }

    /** The term if it is the name of a column, with or without a minus before it; else null. */
    static @Nullable RowOrder find(String term, List<TableColumn> columns) {
        for (boolean descending : new boolean[] {false, true}) {
            for (TableColumn column : columns) {
                if (term.equals((descending ? "-" : "") + column.name())) {
                    return new RowOrder(column, descending);
                }
            }
        }
        return null;
    }

    /** As it is written in a query. */
    public String term() {
        return (descending ? "-" : "") + column.name();
    }
}
