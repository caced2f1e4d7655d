package io.millrace.app.rules;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.kafka.ServedIndex;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.IndexDefinition;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.exec.IndexTerms;
import io.millrace.sql.text.SqlFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The indexes that a project's files create. They are no part of any plan, so a change to them restarts nothing. Immutable. */
public final class ProjectIndexes {
    private final ProjectCatalog catalog;
    private final List<Created> created = new ArrayList<>();

    /** @param definition with the project's name for its table */
    public record Created(IndexDefinition definition, SqlStatement statement, ProjectFile file) {
        public ServedIndex served() {
            return toServed(definition.name(), definition.keys(), false);
        }
    }

    public ProjectIndexes(ProjectCatalog catalog) {
        this.catalog = catalog;
        Set<String> relations = catalog.definitions().relations().stream()
                .map(each -> each.place().name().text())
                .collect(Collectors.toSet());
        for (ProjectFile file : catalog.files()) {
            for (FileSchema.Index index : file.schema().map(FileSchema::indexes).orElse(List.of())) {
                String written = index.definition().table();
                String table = index.path()
                        .resolve(
                                List.of(written.split("\\.", 2)),
                                catalog.names().schemas(),
                                relations::contains)
                        .orElse(written);
                created.add(new Created(index.definition().on(table), index.statement(), file));
            }
        }
    }

    public static ServedIndex toServed(String name, List<IndexDefinition.Key> keys, boolean isOfConstraint) {
        return new ServedIndex(
                name,
                map(
                        keys,
                        key -> new ServedIndex.Term(
                                key.column().orElse(key.value().sql()),
                                key.column().isEmpty(),
                                key.isDescending())),
                isOfConstraint);
    }

    public List<Created> created() {
        return List.copyOf(created);
    }

    /** With an index for each unique constraint, as in PostgreSQL. */
    public Map<String, List<ServedIndex>> byTable() {
        Map<String, List<ServedIndex>> all = new HashMap<>();
        created.forEach(index -> all.computeIfAbsent(index.definition.table(), first -> new ArrayList<>())
                .add(index.served()));
        catalog.editableTables()
                .forEach(table -> all.computeIfAbsent(table.place().name().text(), first -> new ArrayList<>())
                        .addAll(ofConstraints(table.create())));
        return all;
    }

    private static List<ServedIndex> ofConstraints(SqlStatement create) {
        return create.syntaxAs(Statement.CreateTable.class).stream()
                .flatMap(table -> table.definition().constraints().stream())
                .filter(each -> each.kind().isUnique())
                .map(each -> toServed(each.name(), map(each.keys(), key -> new IndexDefinition.Key(key, false)), true))
                .toList();
    }

    /** Of those that cannot be built. */
    public List<SqlWarning> warnings(Map<String, TableDescriptor> served) {
        List<SqlWarning> warnings = new ArrayList<>();
        for (Created index : created) {
            problem(index, served.get(index.definition.table()))
                    .ifPresent(reason -> warnings.add(new SqlWarning(
                            SqlWarning.Kind.IGNORED_CLAUSE, index.statement.position(), "No index is built", reason)));
        }
        return warnings;
    }

    private Optional<String> problem(Created index, @Nullable TableDescriptor table) {
        if (table == null) {
            return Optional.of("'" + index.definition.table()
                    + "' is not a materialized view or another served table. Views need no index on what they read.");
        }
        try {
            index.served().terms().forEach(term -> new IndexTerms(catalog::forReads).bind(table, term));
            return Optional.empty();
        } catch (SqlFailure e) {
            return Optional.of("It does not fit '" + table.name() + "': " + e.getMessage() + ".");
        }
    }
}
