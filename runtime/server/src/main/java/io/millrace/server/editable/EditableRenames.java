package io.millrace.server.editable;

import io.millrace.app.pipeline.StoredVersions;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.project.Project;
import io.millrace.server.project.TableOwners;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a definition that looks like the rename of an editable table or of one of its columns. Their values are stored by name, and
 * exist nowhere else. A file cannot tell a rename from a removal and an unrelated addition, so nothing is moved. Not thread-safe.
 */
public final class EditableRenames {
    private final Project project;
    private final KafkaClients clients;

    /** By name: the last accepted definitions, including those of tables that have just left the files. */
    private final Map<String, TableDescriptor> accepted = new TreeMap<>();

    /** By the name of a new table that waits: the table that it seems to replace. */
    private final Map<String, String> replaced = new HashMap<>();

    private boolean knowsEarlierProcess;

    public EditableRenames(Project project) {
        this.project = project;
        this.clients = KafkaClients.of(project.bootstrapServers(), "millrace-edits");
    }

    /** Fails if the values of a table or column would be left behind under an old name. */
    void check(Definition definition, TableDescriptor table, ProjectCatalog catalog) {
        if (!knowsEarlierProcess && StoredRowsCheck.exists(clients, TableCatalog.TOPIC)) {
            TableCatalog.read(clients).forEach(each -> accepted.putIfAbsent(each.name(), each));
        }
        knowsEarlierProcess = true;
        replaced.remove(table.name());
        TableDescriptor before = accepted.get(table.name());
        if (before != null && names(table).containsAll(names(before))) {
            return;
        }
        Set<String> filled = StoredRowsCheck.filledColumns(clients, table.topic());
        if (!filled.isEmpty()) {
            checkColumns(definition, table, before == null ? List.copyOf(filled) : names(before), filled);
        } else if (before == null) {
            checkName(definition, table, catalog);
        }
    }

    private static void checkColumns(
            Definition definition, TableDescriptor table, List<String> before, Set<String> filled) {
        List<String> after = names(table);
        List<String> removed = before.stream()
                .filter(name -> !after.contains(name) && filled.contains(name))
                .toList();
        List<String> added = after.stream()
                .filter(name -> !before.contains(name) && !filled.contains(name))
                .toList();
        if (!removed.isEmpty() && !added.isEmpty()) {
            throw definition
                    .place()
                    .error(
                            "The edit of '" + table.name() + "' waits, because the values of "
                                    + String.join(", ", removed) + " would be lost, and " + String.join(", ", added)
                                    + " would be NULL",
                            "Undo the edit, or make it in steps: declare both columns; to keep the values, run UPDATE %s SET %s = %s; then remove the old column."
                                    .formatted(table.name(), added.get(0), removed.get(0)));
        }
    }

    private void checkName(Definition definition, TableDescriptor table, ProjectCatalog catalog) {
        for (TableDescriptor old : accepted.values()) {
            if (isSimilar(old, table)
                    && !isDefined(old.name(), catalog)
                    && !isComputed(old)
                    && !StoredRowsCheck.filledColumns(clients, old.topic()).isEmpty()) {
                replaced.put(table.name(), old.name());
                throw definition
                        .place()
                        .error(
                                "The new table '" + table.name()
                                        + "' waits, because it would be empty, and takes the place of '" + old.name()
                                        + "', which has rows",
                                "Undo the edit, or make it in steps: declare both tables; to keep the rows, run INSERT INTO %s SELECT * FROM %s; then change its readers and remove the old table."
                                        .formatted(table.name(), old.name()));
            }
        }
    }

    /** Whether they have the same types, or one has all column names of the other. */
    private static boolean isSimilar(TableDescriptor one, TableDescriptor other) {
        return !one.appendOnly()
                && (types(one).equals(types(other))
                        || names(one).containsAll(names(other))
                        || names(other).containsAll(names(one)));
    }

    private static boolean isDefined(String name, ProjectCatalog catalog) {
        return catalog.mayBeInUnreadableFile(name)
                || catalog.definitions().relations().stream()
                        .anyMatch(each ->
                                each.isInUse() && each.place().name().text().equals(name));
    }

    /** The catalog topic also lists the tables that pipelines write. */
    private boolean isComputed(TableDescriptor table) {
        return new StoredVersions(project.states())
                .all().stream()
                        .anyMatch(version ->
                                TableOwners.writtenBy(version.script()).containsKey(table.topic()));
    }

    /** The definition that a table's rows were last written with, as far as {@link #check} knows. */
    @Nullable
    TableDescriptor last(String table) {
        return accepted.get(table);
    }

    public void accepted(TableDescriptor table) {
        accepted.put(table.name(), table);
    }

    /** Whether one of these new tables waits because it would replace a table, which then stays in use. */
    public boolean isHeld(String table, Set<String> defined) {
        return defined.stream().map(replaced::get).anyMatch(table::equals);
    }

    /** Keeps the editable tables of the files, and removed tables that pipelines still read: a later edit may complete their rename. */
    public void retain(Set<String> editable, ProjectCatalog catalog, Predicate<String> isRead) {
        accepted.keySet()
                .removeIf(name -> !editable.contains(name)
                        && !catalog.mayBeInUnreadableFile(name)
                        && (isDefined(name, catalog) || !isRead.test(name)));
    }

    private static List<String> names(TableDescriptor table) {
        return table.storedColumns().stream().map(TableColumn::name).toList();
    }

    private static List<String> types(TableDescriptor table) {
        return table.storedColumns().stream().map(TableColumn::type).toList();
    }
}
