package io.millrace.server.ddl;

import io.millrace.base.SearchPath;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.TypeStatements;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.List;

/** Runs a client's {@code CREATE}, {@code ALTER} or {@code DROP} of a type, a domain or a collation. */
record TypeDdl(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {
    ProjectEdits.Defined run(SqlStatement statement) throws IOException {
        ClientDdl.requirePlain(statement.file());
        if (statement.kind() == StatementKind.DROP && statement.afterName().is(",")) {
            throw statement.error("A list of types is not supported", "Drop one at a time.");
        }
        ProjectCatalog catalog = files.catalog();
        SqlStatement resolved = catalog.names().resolve(statement, SearchPath.DEFAULT);
        StatementNames.Mention subject = StatementNames.subject(resolved).orElseThrow();
        String name = subject.name().text();
        Definition existing = catalog.definitions().resolve(subject).orElse(null);
        boolean creates = statement.kind() == StatementKind.CREATE_TYPE;
        if (existing == null && !creates && statement.head().isConditional()) {
            return new ProjectEdits.Defined(name, List.of("type \"" + name + "\" does not exist, skipping"));
        } else if (existing != null && creates && statement.head().isConditional()) {
            return new ProjectEdits.Defined(name, List.of("\"" + name + "\" already exists, skipping"));
        } else if (creates != (existing == null)) {
            throw new SqlFailure(
                    creates ? SqlState.DUPLICATE_OBJECT : SqlState.UNKNOWN_SETTING,
                    "type \"" + name + (creates ? "\" already exists" : "\" does not exist"));
        }
        var unused = TypeStatements.apply(TypeStatements.of(catalog.definitions()), resolved);
        if (existing == null) {
            TableDdl.requireFileName(name);
            files.write(files.file(files.freePath(name), statement.text() + ";\n"));
        } else if (statement.kind() == StatementKind.ALTER) {
            files.write(files.appended(catalog.fileOf(existing), statement.text()));
            new TableAlteration(factory, files, client).followDefinitions(catalog);
        } else {
            var unusedPath = files.ownFile(catalog, existing);
            new DropDdl(factory, files, client).definitions(List.of(existing));
        }
        return new ProjectEdits.Defined(name, List.of());
    }
}
