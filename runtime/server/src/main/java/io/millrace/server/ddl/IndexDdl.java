package io.millrace.server.ddl;

import io.millrace.app.pipeline.Serving;
import io.millrace.app.rules.ProjectIndexes;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.IndexDefinition;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.exec.IndexTerms;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Runs a client's {@code CREATE INDEX} and {@code DROP INDEX}, and has indexes follow the changes of their tables. For one statement. */
record IndexDdl(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {

    private List<ProjectIndexes.Created> all() {
        return new ProjectIndexes(files.catalog()).created();
    }

    boolean exists(String qualifiedName) {
        return all().stream()
                .anyMatch(index -> index.definition().qualifiedName().equals(qualifiedName));
    }

    /** Writes a file for it, and returns its warnings. */
    List<String> create(IndexDefinition written, Definition relation) throws IOException {
        String name = relation.place().name().text();
        files.dependOn(List.of(relation));
        TableDescriptor table = files.descriptor(name)
                .or(() -> planned(relation))
                .orElseThrow(() -> new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "cannot create an index on \"" + name + "\", which is not a served table",
                        "Index a materialized view. Views need no index on what they read."));
        IndexDefinition index = written.on(name)
                .named(free -> exists(written.on(name).renamed(free).qualifiedName()));
        if (exists(index.qualifiedName())) {
            return DefinitionFiles.skipped(
                    index.isConditional(),
                    SqlState.DUPLICATE_TABLE,
                    "relation \"" + index.name() + "\" already exists");
        }
        try {
            ProjectIndexes.toServed(index.name(), index.keys(), false)
                    .terms()
                    .forEach(term -> new IndexTerms(files.catalog()::forReads).bind(table, term));
        } catch (SqlFailure e) {
            if (e.state() == SqlState.UNKNOWN_COLUMN) {
                throw new SqlFailure(e.state(), String.valueOf(e.getMessage()), e.hint());
            }
            return List.of("No index is built: " + e.getMessage()); // a migration can do without it
        }
        String stem = index.qualifiedName().replaceAll("[^\\w.]|^[._]", "x");
        String dialect = SqlDialect.of(factory.project().variables()) == SqlDialect.POSTGRES ? "" : FileChanges.DIALECT;
        files.write(files.file(
                files.freePath(stem.substring(0, Math.min(100, stem.length()))), dialect + index.sql() + ";\n"));
        files.draft().indexed.add(name);
        return List.of();
    }

    /** For a materialized view whose pipeline is still starting. */
    private Optional<TableDescriptor> planned(Definition relation) {
        return files.catalog().writerOf(relation.create()).stream()
                .flatMap(pipeline -> factory.plans().tryOut(files.catalog(), pipeline, Set.of()).sinks().stream())
                .filter(table -> table.isServed() && table.name().equals(DefinitionFiles.nameOf(relation)))
                .map(Serving::descriptor)
                .findFirst();
    }

    void drop(String qualifiedName) throws IOException {
        rewrite(index -> Optional.of(index).filter(kept -> !kept.qualifiedName().equals(qualifiedName)));
    }

    /** @param columns see {@link IndexDefinition#following} */
    void followColumns(String table, Map<String, String> columns) throws IOException {
        // Those in the table's own file have followed already, if the statement was appended to it.
        Map<String, String> all = new HashMap<>(columns);
        columns.values().forEach(column -> all.putIfAbsent(column, column));
        rewrite(index -> index.table().equals(table) ? index.following(all) : Optional.of(index));
    }

    /** The files that change when a table is renamed. */
    List<ProjectFile> afterRename(ProjectCatalog catalog, String table, String newName) {
        return rewritten(catalog, index -> Optional.of(index.table().equals(table) ? index.on(newName) : index));
    }

    /** The files that change when tables are dropped. */
    List<ProjectFile> withoutTables(ProjectCatalog catalog, Set<String> tables) {
        return rewritten(catalog, index -> Optional.of(index).filter(kept -> !tables.contains(kept.table())));
    }

    private void rewrite(Function<IndexDefinition, Optional<IndexDefinition>> change) throws IOException {
        List<ProjectFile> changed = rewritten(files.catalog(), change);
        if (!changed.isEmpty()) {
            files.write(changed, List.of());
        }
    }

    /** Replaces or removes statements where they stand. A file that has nothing else is deleted. */
    private List<ProjectFile> rewritten(
            ProjectCatalog catalog, Function<IndexDefinition, Optional<IndexDefinition>> change) {
        Map<ProjectFile, String> texts = new LinkedHashMap<>();
        for (ProjectIndexes.Created index : new ProjectIndexes(catalog)
                .created().stream()
                        .sorted(Comparator.comparing(
                                each -> -each.statement().position().offset()))
                        .toList()) {
            Optional<IndexDefinition> next = change.apply(index.definition());
            if (!next.equals(Optional.of(index.definition()))) {
                SqlStatement old = index.statement();
                String text =
                        texts.getOrDefault(index.file(), index.file().source().text());
                List<String> sql = next.stream()
                        .map(each ->
                                old.dialect() == SqlDialect.FLINK ? each.sql().replace('"', '`') : each.sql())
                        .toList();
                texts.put(index.file(), FileChanges.replaced(text, old, sql));
            }
        }
        return texts.entrySet().stream()
                .map(edit -> files.fileUnlessEmpty(edit.getKey().path(), edit.getValue()))
                .toList();
    }
}
