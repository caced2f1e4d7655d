package io.millrace.sql.table;

import io.millrace.kafka.ServedIndex;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How the served tables differ for a transaction that has run DDL.
 *
 * @param hidden the names whose committed tables it does not see
 * @param own by name, the editable tables that it has created or altered
 * @param indexes by table, those of the tables whose indexes it has changed
 */
public record UncommittedTables(Set<String> hidden, Map<String, Table> own, Map<String, List<ServedIndex>> indexes) {
    public static final UncommittedTables NONE = new UncommittedTables(Set.of(), Map.of(), Map.of());

    public interface Table {
        TableDescriptor descriptor();

        /** The first call loads the rows. */
        TableMoment present();
    }

    public boolean hides(ServedTable committed) {
        return hidden.contains(committed.descriptor().name());
    }

    /** Those of all tables that the transaction sees. */
    public Stream<TableDescriptor> descriptors(ServedTables committed) {
        return Stream.concat(
                committed.all().stream().filter(table -> !hides(table)).map(ServedTable::descriptor),
                own.values().stream().map(Table::descriptor));
    }

    public List<ServedIndex> indexesOf(String table, ServedTables committed) {
        return Objects.requireNonNullElseGet(
                indexes.get(table),
                () -> committed
                        .find(table)
                        .map(served -> served.indexes().definitions())
                        .orElse(List.of()));
    }

    /** Replaces the hidden tables among some moments, and adds the transaction's new ones. */
    Map<String, TableMoment> over(Map<String, TableMoment> committed) {
        if (hidden.isEmpty()) {
            return committed;
        }
        Map<String, TableMoment> seen = new LinkedHashMap<>(committed);
        seen.keySet().removeAll(hidden);
        own.forEach((name, table) -> seen.put(name, table.present()));
        return seen;
    }

    /** The same with only those of its own tables that a statement names. */
    ReadPoint over(ReadPoint committed, Predicate<String> isNamed) {
        if (hidden.isEmpty()) {
            return committed;
        }
        Map<String, Table> named = new HashMap<>(own);
        named.keySet().removeIf(isNamed.negate());
        return new ReadPoint(
                new UncommittedTables(hidden, named, indexes).over(committed.moments()), committed.warnings());
    }
}
