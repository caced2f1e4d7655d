package io.millrace.sql.edit;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.postgres.syntax.Reference;
import io.millrace.planner.postgres.syntax.Reference.Action;
import io.millrace.sql.edit.Link.Value;
import io.millrace.sql.edit.TableRules.ForeignKey;
import io.millrace.sql.edit.WriteSet.RowChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the foreign keys for one session's transactions. A statement's own rows are added first; its actions and checks follow.
 *
 * <p>A transaction locks a referenced value before it looks at the other table: shared to refer to it, and exclusively to remove it. It then
 * reads the newest commits, whatever its isolation level. So of two that conflict, the later one sees what the earlier one has done.
 */
public final class ForeignKeys {
    private static final String ALL = "";

    private final PendingWrites pending;
    private final Tables tables;

    /** The checks that wait for the commit. */
    private final List<Check> deferred = new ArrayList<>();

    /** What {@code SET CONSTRAINTS} has said, by the name of a constraint or for {@link #ALL}. */
    private Map<String, Boolean> modes = Map.of();

    /** The editable tables as the transaction has defined them. Foreign keys need no privileges. */
    public interface Tables {
        ProjectEdits.EditableTable table(String name);

        boolean isEditable(String name);

        List<String> referencing(String table);

        /** A new callback for a wait; see {@link RowLocks#lock}. */
        Runnable waiting();

        RowExpression.Environment environment();
    }

    /**
     * Each of the values has to be in the parent, or in no row of the child.
     *
     * @param areRemoved whether the parent has lost them
     */
    private record Check(String child, String name, Collection<Value> values, boolean areRemoved) {}

    private record Written(TableRules rules, List<RowChange> changes) {}

    public ForeignKeys(PendingWrites pending, Tables tables) {
        this.pending = pending;
        this.tables = tables;
    }

    /** As {@link PendingWrites#add}. It also runs the actions that the changes cause, and fails if they violate a foreign key. */
    public void add(WriteSet statement, TableView present, String verb, String tag) {
        Deque<Written> written = new ArrayDeque<>();
        List<Check> checks = new ArrayList<>();
        add(statement, present, verb, tag, written);
        for (Written next = written.poll(); next != null; next = written.poll()) {
            if (next.changes.stream().anyMatch(change -> change.before() != null)) {
                for (Link link : linksTo(next.rules)) {
                    removed(link, next.changes, written, checks);
                }
            }
            for (ForeignKey key : next.rules.constraints().foreignKeys()) {
                added(new Link(key, next.rules, rules(key.parent())), next.changes, checks);
            }
        }
        int before = deferred.size();
        pending.onRollback(() -> deferred.subList(Math.min(before, deferred.size()), deferred.size())
                .clear());
        deferred.addAll(run(checks, key -> !isDeferred(key)));
    }

    private void add(WriteSet statement, TableView present, String verb, String tag, Deque<Written> written) {
        TableRules rules = statement.rules();
        boolean matters = !rules.constraints().foreignKeys().isEmpty()
                || (statement.deletedCount() > 0
                        && !tables.referencing(rules.descriptor().name()).isEmpty());
        if (matters) {
            written.add(new Written(rules, statement.rowChanges(present)));
        }
        pending.add(statement, present, verb, tag);
    }

    /** Keeps others from altering or truncating the table. */
    private TableRules rules(String table) {
        return pending.enter(tables.table(table), tables.waiting());
    }

    private TableView present(TableRules rules) {
        ProjectEdits.EditableTable table = tables.table(rules.descriptor().name());
        PendingWrites.requireSame(rules, table.rules());
        return new TableView(rules, table.present(), pending);
    }

    private List<Link> linksTo(TableRules parent) {
        List<Link> links = new ArrayList<>();
        for (String name : tables.referencing(parent.descriptor().name())) {
            TableRules child = tables.table(name).rules();
            child.constraints().foreignKeys().stream()
                    .filter(key -> key.parent().equals(parent.descriptor().name()))
                    .forEach(key -> links.add(new Link(key, child, parent)));
        }
        return links;
    }

    private void added(Link link, List<RowChange> changes, List<Check> checks) {
        Map<List<String>, Value> values = new LinkedHashMap<>();
        for (RowChange change : changes) {
            Value value = link.ofChild(change.after());
            if (value != null && !value.equals(link.ofChild(change.before()))) {
                values.put(value.identity(), value);
            }
        }
        if (!values.isEmpty()) {
            pending.lockReferenced(
                    link.key.parent(),
                    values.values().stream().map(link::lockName).toList(),
                    false,
                    tables.waiting());
            checks.add(new Check(link.childName(), link.key.name(), values.values(), false));
        }
    }

    private void removed(Link link, List<RowChange> changes, Deque<Written> written, List<Check> checks) {
        Map<List<String>, RowChange> causes = new HashMap<>();
        Map<Action, List<Value>> values = new LinkedHashMap<>();
        for (RowChange change : changes) {
            Value old = link.ofParent(change.before());
            Value now = link.ofParent(change.after());
            if (old != null && (now == null || !now.identity().equals(old.identity()))) {
                causes.put(old.identity(), change);
                Reference reference = link.key.reference();
                values.computeIfAbsent(
                                change.after() == null ? reference.onDelete() : reference.onUpdate(),
                                first -> new ArrayList<>())
                        .add(old);
            }
        }
        values.forEach((action, lost) -> {
            pending.lockReferenced(
                    link.key.parent(), lost.stream().map(link::lockName).toList(), true, tables.waiting());
            if (action == Action.RESTRICT) {
                requireUnused(link, lost, true);
            } else if (action != Action.NO_ACTION) {
                act(link, action, lost, causes, written);
            }
            // A default can be the value that is gone.
            if (action == Action.NO_ACTION || action == Action.SET_DEFAULT) {
                checks.add(new Check(link.childName(), link.key.name(), lost, true));
            }
        });
    }

    /** Deletes or changes the rows that refer to some values. It starts again if one of them changes before it is locked. */
    private void act(
            Link link, Action action, List<Value> lost, Map<List<String>, RowChange> causes, Deque<Written> written) {
        PendingWrites.requireSame(link.child, rules(link.childName()));
        while (true) {
            TableView children = present(link.child);
            WriteSet changes = new WriteSet(link.child);
            link.referring(children, lost).forEach(row -> {
                WriteSet.Key key = link.child.encoding().keyOf(row);
                @Nullable
                Object[] parent = requireNonNull(
                                causes.get(requireNonNull(link.ofChild(row)).identity()))
                        .after();
                var unused = changes.delete(key, children);
                if (action != Action.CASCADE || parent != null) {
                    changes.replace(key, changed(link, action, row, parent), tables.environment());
                }
            });
            if (changes.deletedCount() == 0) {
                return;
            }
            pending.lock(changes, tables.waiting());
            if (!changes.isOutdated(children, present(link.child).moment())) {
                String verb = changes.inserted().isEmpty() ? "DELETE" : "UPDATE";
                add(changes, children, verb, verb + " " + changes.deletedCount(), written);
                return;
            }
        }
    }

    /** @param parent the new version of the row that it refers to; null if that is deleted */
    private @Nullable Object[] changed(
            Link link, Action action, @Nullable Object[] row, @Nullable Object @Nullable [] parent) {
        List<String> only = parent == null ? link.key.reference().setOnDelete() : List.of();
        for (int i = 0; i < link.parentColumns.size(); i++) {
            int column = link.key.columns().get(i);
            if (action == Action.CASCADE) {
                row[column] = link.child.encoding().convert(requireNonNull(parent)[link.parentColumns.get(i)], column);
            } else if (only.isEmpty()
                    || only.contains(
                            link.child.descriptor().columns().get(column).name())) {
                row[column] = action == Action.SET_NULL ? null : TableRules.DEFAULT;
            }
        }
        link.child.complete(row, tables.environment());
        return row;
    }

    private void requireUnused(Link link, Collection<Value> values, boolean areRemoved) {
        link.referring(present(link.child), values).findFirst().ifPresent(row -> {
            throw link.violation(requireNonNull(link.ofChild(row)), areRemoved);
        });
    }

    /** Returns those that are not due. A check ends with its foreign key. */
    private List<Check> run(List<Check> checks, Predicate<ForeignKey> isDue) {
        List<Check> later = new ArrayList<>();
        for (Check check : checks) {
            for (ForeignKey key : keysOf(check.child)) {
                if (key.name().equals(check.name) && isDue.test(key)) {
                    requireParents(
                            new Link(key, tables.table(check.child).rules(), rules(key.parent())),
                            check.values,
                            check.areRemoved);
                } else if (key.name().equals(check.name)) {
                    later.add(check);
                }
            }
        }
        return later;
    }

    private List<ForeignKey> keysOf(String table) {
        return tables.isEditable(table)
                ? tables.table(table).rules().constraints().foreignKeys()
                : List.of();
    }

    private void requireParents(Link link, Collection<Value> values, boolean areRemoved) {
        TableView parents = present(link.parent);
        List<Value> missing =
                values.stream().filter(value -> !link.isIn(parents, value)).toList();
        if (!missing.isEmpty()) {
            requireUnused(link, missing, areRemoved);
        }
    }

    /** Fails unless the rows of a table meet some of its foreign keys. */
    public void validate(String table, Set<String> names) {
        for (ForeignKey key : keysOf(table).stream()
                .filter(each -> names.contains(each.name()))
                .toList()) {
            // A transaction that has already removed a value does not know of this key.
            var unused = pending.lockTable(key.parent(), tables.waiting());
            if (key.isValid()) {
                Link link = new Link(key, tables.table(table).rules(), rules(key.parent()));
                TableView parents = present(link.parent);
                pending.rows(present(link.child).moment())
                        .map(row -> link.ofChild(link.child.encoding().decode(row)))
                        .filter(Objects::nonNull)
                        .filter(value -> !link.isIn(parents, value))
                        .findFirst()
                        .ifPresent(value -> {
                            throw link.violation(value, false);
                        });
            }
        }
    }

    private boolean isDeferred(ForeignKey key) {
        return key.reference().isDeferrable()
                && modes.getOrDefault(
                        key.name(), modes.getOrDefault(ALL, key.reference().isDeferred()));
    }

    /**
     * {@code SET CONSTRAINTS}.
     *
     * @param names empty for all
     */
    public void setDeferred(List<String> names, boolean isDeferred) {
        Map<String, Boolean> modesBefore = modes;
        List<Check> before = List.copyOf(deferred);
        pending.onRollback(() -> {
            modes = modesBefore;
            deferred.clear();
            deferred.addAll(before);
        });
        modes = names.isEmpty() ? new HashMap<>(Map.of(ALL, isDeferred)) : new HashMap<>(modes);
        names.forEach(name -> modes.put(name, isDeferred));
        deferred.clear();
        deferred.addAll(run(before, key -> !isDeferred(key)));
    }

    /** Runs the deferred checks before a commit. */
    public void finish() {
        List<Check> due = List.copyOf(deferred);
        deferred.clear();
        modes = Map.of();
        var unused = run(due, key -> true);
    }
}
