package io.millrace.serve.table;

import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the listeners of a table about the changes that may concern them, at a cost that does not depend on the other listeners. A listener with
 * equalities is found by the new row's values. Changes lack the old row, so it is also found by the keys of the rows that it may have.
 * Called under the table's lock only.
 */
final class ChangeRouter {
    /** A listener with more keys or values than this gets all changes. */
    static final int MAX_KEYS = 1_000;

    private final TableDescriptor table;
    private final RowFields keyFields;
    private final Set<TableChange.Listener> ofAllChanges = new LinkedHashSet<>();
    private final Map<TableChange.Listener, Routed> routed = new HashMap<>();
    private final Map<List<TableColumn>, Index> indexes = new HashMap<>();
    private final Map<List<@Nullable String>, Set<Routed>> byKey = new HashMap<>();

    private record Route(List<TableColumn> columns, List<Object> cells) {}

    private static final class Routed {
        final TableChange.Listener listener;
        final List<Route> routes;
        final boolean needsKeys;
        final Set<List<@Nullable String>> keys = new HashSet<>();

        Routed(TableChange.Listener listener, List<Route> routes, boolean needsKeys) {
            this.listener = listener;
            this.routes = routes;
            this.needsKeys = needsKeys;
        }
    }

    /** Listeners by the values that they want in some columns. */
    private static final class Index {
        final JsonCells reader;
        final List<ValueType> types;
        final Map<List<Object>, Set<Routed>> byCells = new TreeMap<>(this::compare);

        Index(List<TableColumn> columns) {
            reader = new JsonCells(columns);
            types = columns.stream().map(TableColumn::storage).toList();
        }

        int compare(List<Object> left, List<Object> right) {
            int order = 0;
            for (int i = 0; order == 0 && i < types.size(); i++) {
                order = types.get(i).compare(left.get(i), right.get(i));
            }
            return order;
        }

        Set<Routed> find(byte[] json) {
            try {
                List<@Nullable Object> cells = Arrays.asList(reader.of(json));
                return cells.contains(null) ? Set.of() : byCells.getOrDefault(cells, Set.of());
            } catch (IOException e) {
                throw new UncheckedIOException(e); // the table has checked it
            }
        }
    }

    ChangeRouter(TableDescriptor table) {
        this.table = table;
        this.keyFields = new RowFields(table.visibleKey());
    }

    boolean isEmpty() {
        return ofAllChanges.isEmpty() && routed.isEmpty();
    }

    /** The listener gets all changes until {@link #narrow}. */
    void add(TableChange.Listener listener, RowCondition condition, ColumnTypes types) {
        remove(listener);
        ofAllChanges.add(listener);
        List<Route> routes = new ArrayList<>();
        for (Restriction.Conjunction alternative :
                condition.restriction(table.layout(), types).alternatives()) {
            routes.addAll(routes(alternative));
            if (routes.size() > MAX_KEYS
                    || routes.get(routes.size() - 1).columns().isEmpty()) {
                return;
            }
        }
        Routed added = new Routed(listener, routes, !table.appendOnly() && !condition.isDecidedByKey(table));
        routed.put(listener, added);
        for (Route route : routes) {
            indexes.computeIfAbsent(route.columns(), Index::new)
                    .byCells
                    .computeIfAbsent(route.cells(), cells -> new HashSet<>())
                    .add(added);
        }
    }

    private List<Route> routes(Restriction.Conjunction alternative) {
        List<TableColumn> columns = new ArrayList<>();
        List<List<Object>> combinations = List.of(List.of());
        for (Map.Entry<Integer, List<Object>> listed : new TreeMap<>(alternative.listedCells()).entrySet()) {
            List<Object> cells = listed.getValue();
            if ((long) cells.size() * combinations.size() <= MAX_KEYS) {
                columns.add(table.storedColumns().get(listed.getKey()));
                combinations = combinations.stream()
                        .flatMap(first -> cells.stream()
                                .map(cell -> Stream.concat(first.stream(), Stream.of(cell))
                                        .toList()))
                        .toList();
            }
        }
        return combinations.stream().map(cells -> new Route(columns, cells)).toList();
    }

    /** @param keys of the rows that the listener had when it was added */
    void narrow(TableChange.Listener listener, Set<List<@Nullable String>> keys) {
        Routed found = routed.get(listener);
        if (found != null && keys.size() > MAX_KEYS) {
            unroute(found);
        } else if (found != null) {
            keys.forEach(key -> hold(found, key));
            ofAllChanges.remove(listener);
        }
    }

    void remove(TableChange.Listener listener) {
        ofAllChanges.remove(listener);
        Optional.ofNullable(routed.get(listener)).ifPresent(this::unroute);
    }

    private void hold(Routed holder, List<@Nullable String> key) {
        holder.keys.add(key);
        byKey.computeIfAbsent(key, first -> new HashSet<>()).add(holder);
    }

    private void unroute(Routed gone) {
        routed.remove(gone.listener);
        gone.keys.forEach(key -> byKey.computeIfPresent(key, (same, all) -> without(all, gone)));
        for (Route route : gone.routes) {
            indexes.computeIfPresent(route.columns(), (columns, index) -> {
                index.byCells.computeIfPresent(route.cells(), (cells, all) -> without(all, gone));
                return index.byCells.isEmpty() ? null : index;
            });
        }
    }

    private static @Nullable Set<Routed> without(Set<Routed> all, Routed gone) {
        all.remove(gone);
        return all.isEmpty() ? null : all;
    }

    void tell(TableChange change) {
        for (TableChange.Listener listener : ofAllChanges) {
            listener.changed(change);
        }
        byte[] json = change.row() != null ? change.row() : change.key();
        if (indexes.isEmpty() || json == null) {
            return;
        }
        Set<Routed> concerned = new HashSet<>();
        indexes.values().forEach(index -> concerned.addAll(index.find(json)));
        if (!table.appendOnly() && (!byKey.isEmpty() || !concerned.isEmpty())) {
            concerned.addAll(
                    moveKey(ChangeFilter.keyOf(keyFields, change), change.row() == null ? Set.of() : concerned));
        }
        for (Routed each : concerned) {
            if (!ofAllChanges.contains(each.listener)) {
                each.listener.changed(change);
            }
            if (each.keys.size() > MAX_KEYS) {
                unroute(each);
                ofAllChanges.add(each.listener);
            }
        }
    }

    /** Returns those that had the key before. */
    private Set<Routed> moveKey(List<@Nullable String> key, Set<Routed> matching) {
        Set<Routed> before = Objects.requireNonNullElse(byKey.remove(key), Set.of());
        before.forEach(holder -> holder.keys.remove(key));
        for (Routed each : matching) {
            if (each.needsKeys) {
                hold(each, key);
            }
        }
        return before;
    }
}
