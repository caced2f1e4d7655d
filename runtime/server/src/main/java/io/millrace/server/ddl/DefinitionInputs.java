package io.millrace.server.ddl;

import io.millrace.app.rules.ProjectSchema;
import io.millrace.base.SearchPath;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the files that definitions depend on. */
final class DefinitionInputs {
    private DefinitionInputs() {}

    /** The paths of their own files, and at any depth of the relations, functions, types, sequences and schemas that they use. */
    static Set<String> filesOf(ProjectSchema project, List<Definitions.Definition> definitions) {
        ProjectCatalog catalog = project.catalog();
        Set<String> paths = new HashSet<>();
        Set<String> schemas = new HashSet<>();
        Set<SqlStatement> seen = new HashSet<>();
        for (Queue<Definitions.Definition> open = new ArrayDeque<>(definitions); !open.isEmpty(); ) {
            Definitions.Definition next = open.remove();
            if (!seen.add(next.create())) {
                continue;
            }
            String name = DefinitionFiles.nameOf(next);
            paths.add(catalog.fileOf(next).path());
            schemas.add(SearchPath.schemaOf(name, catalog.names().schemas()));
            for (StatementNames.Mention use : catalog.definitions().needs(next.create())) {
                if (catalog.definitions().isUnambiguous(use.name())) {
                    catalog.definitions().resolve(use).ifPresent(open::add);
                }
            }
            if (TableDdl.isAlterable(next)) {
                TableDdl.parse(next)
                        .sequences()
                        .flatMap(written ->
                                Stream.ofNullable(project.sequences().get(project.sequenceOf(name, written))))
                        .forEach(sequence -> paths.add(sequence.file().path()));
            }
        }
        catalog.files().stream()
                .filter(file -> !Collections.disjoint(
                        schemas, ProjectNames.of(List.of(file.directives())).schemas()))
                .forEach(file -> paths.add(file.path()));
        return paths;
    }
}
