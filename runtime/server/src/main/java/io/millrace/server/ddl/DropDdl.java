package io.millrace.server.ddl;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.StatementNames;
import io.millrace.server.catalog.Step;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Runs a client's {@code DROP} of relations, functions, types and schemas, as one change. For one statement. */
final class DropDdl {
    private final ProjectPipelineFactory factory;
    private final FileChanges files;
    private final ProjectCatalog catalog;
    private final SequenceFiles sequences;
    private final IndexDdl indexes;

    DropDdl(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {

        this.factory = factory;
        this.files = files;
        this.catalog = files.catalog();
        this.sequences = new SequenceFiles(ProjectSchema.of(catalog), files);
        this.indexes = new IndexDdl(factory, files, client);
    }

    /** @param dropped each has a file of its own */
    void definitions(List<Definition> dropped) throws IOException {
        Set<String> paths = new TreeSet<>();
        for (Definition definition : dropped) {
            paths.add(catalog.fileOf(definition).path());
            if (definition.isEditable()) {
                paths.addAll(sequences.ownedBy(DefinitionFiles.nameOf(definition)));
            }
        }
        drop(dropped, paths, "");
    }

    /**
     * Drops all that is in a schema, and returns its names.
     *
     * @param schemaFiles those that create the schema
     */
    List<String> schema(String schema, Set<String> schemaFiles) throws IOException {
        Predicate<String> isMember = name -> name.startsWith(schema + ".");
        List<Definition> members = catalog.definitions().all().stream()
                .filter(each -> isMember.test(DefinitionFiles.nameOf(each)))
                .toList();
        Set<String> paths = new TreeSet<>(schemaFiles);
        ProjectPolicies policies = new ProjectPolicies(factory.project().folder(), catalog, null);
        for (Definition member : members) {
            paths.add(files.ownFile(catalog, member));
            for (ProjectPolicies.Declared policy : policies.of(DefinitionFiles.nameOf(member))) {
                paths.add(PolicyDdl.ownFile(files, policy));
            }
        }
        paths.addAll(sequences.droppedWith(isMember, paths));
        drop(members, paths, schema);
        return members.stream().map(DefinitionFiles::nameOf).distinct().sorted().toList();
    }

    /** @param schema that is dropped too; empty for none */
    private void drop(List<Definition> dropped, Set<String> paths, String schema) throws IOException {
        Draft draft = files.draft();
        Set<String> relations = new HashSet<>();
        for (Definition definition : dropped) {
            DefinitionFiles.requireUnused(factory, files, definition, "drop", dropped);
            draft.created.remove(definition.place().name());
            if (definition.place().name().kind() == StatementNames.Kind.RELATION) {
                relations.add(DefinitionFiles.nameOf(definition));
            }
        }
        List<ProjectFile> changed =
                new ArrayList<>(new PrivilegeFiles(factory, files, catalog).without(relations, schema));
        changed.addAll(indexes.withoutTables(catalog.with(changed), relations));
        paths.forEach(path -> changed.add(files.deleted(path)));
        files.write(changed, List.of());
        changed.stream()
                .filter(file -> file.source().text().isEmpty())
                .forEach(file -> draft.droppedFiles.add(file.path()));
        ProjectCatalog committed = factory.plans().catalog();
        for (String name : relations) {
            draft.tables.remove(name);
            draft.views.remove(name);
            files.absorbedWrites().add(name);
            Definition existing = DefinitionFiles.find(committed, ClientDdl.Kind.TABLE, name);
            if (existing != null
                    && draft.files.containsKey(committed.fileOf(existing).path())) {
                List<Step> steps = new ArrayList<>(deletionOf(committed, existing));
                if (factory.policies().protection().privileges().relations().containsKey(name)) {
                    steps.add(new Step.DropPrivileges(name));
                }
                draft.dropped.put(DefinitionFiles.nameOf(existing), steps);
            }
        }
    }

    /** What deletes the rows, state and protection of a relation that has left the files. */
    private static List<Step> deletionOf(ProjectCatalog catalog, Definition relation) {
        if (!relation.isMaintained() && !relation.isEditable()) {
            return List.of();
        }
        String name = DefinitionFiles.nameOf(relation);
        String pipeline = relation.isEditable()
                ? null
                : catalog.writerOf(relation.create()).map(Pipeline::name).orElse(name);
        return List.of(new Step.DeleteTable(name, pipeline), new Step.SetProtection(name, null));
    }
}
