package io.millrace.app.rules;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Reference;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TableConstraint;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlDialect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The enforced foreign keys among a project's editable tables. Immutable. */
public final class ProjectReferences {
    private final Map<String, Definitions.Definition> tables = new HashMap<>();

    /** By the table that they refer to. */
    private final Map<String, List<Key>> keys = new HashMap<>();

    private record Key(String child, TableConstraint constraint) {}

    public ProjectReferences(ProjectCatalog catalog) {
        List<Definitions.Definition> editable = catalog.editableTables();
        editable.forEach(table -> tables.put(table.place().name().text(), table));
        for (Definitions.Definition table : editable) {
            String name = table.place().name().text();
            try {
                parse(table).stream()
                        .flatMap(ProjectReferences::enforced)
                        .forEach(key -> keys.computeIfAbsent(parentOf(name, key), first -> new ArrayList<>())
                                .add(new Key(name, key)));
            } catch (Refusal e) {
                // Its file reports it.
            }
        }
    }

    /** Empty for a table in Flink's dialect, and for one with a syntax error. */
    private static Optional<TableDefinition> parse(Definitions.Definition table) {
        return table.create().syntaxAs(Statement.CreateTable.class).map(Statement.CreateTable::definition);
    }

    public static Stream<TableConstraint> enforced(TableDefinition table) {
        return table.constraints().stream()
                .filter(each -> each.kind() == TableConstraint.Kind.FOREIGN_KEY
                        && each.reference().isEnforced());
    }

    /** A name without a schema means the table in the child's schema, if there is one. */
    String parentOf(String child, TableConstraint key) {
        List<String> path = key.reference().table();
        String inSchema = child.substring(0, child.lastIndexOf('.') + 1) + path.get(0);
        return path.size() == 1 && tables.containsKey(inSchema) ? inSchema : TableDefinition.nameOf(path);
    }

    /** The tables that refer to one, which may include itself. */
    public List<String> referencing(String table) {
        List<Key> found = keys.get(table);
        return found == null
                ? List.of()
                : found.stream().map(Key::child).distinct().toList();
    }

    /** @throws Refusal unless all foreign keys to a table still fit it */
    public void requireFit(String table) {
        keys.getOrDefault(table, List.of()).forEach(key -> requireFit(key.child, key.constraint));
    }

    /** @throws Refusal unless it refers to a key of an editable table */
    void requireFit(String child, TableConstraint key) {
        String name = parentOf(child, key);
        Definitions.Definition parent = tables.get(name);
        String subject = "Foreign key '" + key.name() + "' of '" + child + "'";
        if (parent == null) {
            throw key.at()
                    .error(
                            subject + " cannot be enforced, because '" + name + "' is not an editable table",
                            "Correct the name, or add NOT ENFORCED.");
        } else if (parent.create().dialect() != SqlDialect.POSTGRES) {
            return; // each write checks it
        }
        TableDefinition definition = ((Statement.CreateTable) parent.create().syntax()).definition();
        Reference reference = key.reference();
        Set<String> wanted = Set.copyOf(
                reference.columns().isEmpty()
                        ? definition.primaryKey().map(TableConstraint::columns).orElse(List.of())
                        : reference.columns());
        boolean isUnique = definition.constraints().stream()
                .filter(each -> each.kind() == TableConstraint.Kind.PRIMARY_KEY
                        || (each.kind().isUnique() && each.condition().isEmpty()))
                .filter(each -> each.keys().stream()
                        .allMatch(part -> part.withoutCollation().tokens().size() == 1))
                .anyMatch(each -> Set.copyOf(each.columns()).equals(wanted));
        if (!isUnique || wanted.size() != key.keys().size()) {
            throw key.at()
                    .error(
                            subject + " matches no unique constraint of '" + name + "'",
                            "Refer to its primary key or a unique constraint, or drop the foreign key.");
        }
    }
}
