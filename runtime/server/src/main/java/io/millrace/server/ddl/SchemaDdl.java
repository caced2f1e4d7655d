package io.millrace.server.ddl;

import io.millrace.base.SearchPath;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.StatementNames;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Runs a client's {@code CREATE SCHEMA} and {@code DROP SCHEMA}. */
final class SchemaDdl {
    private final ProjectCatalog catalog;
    private final FileChanges files;

    SchemaDdl(FileChanges files) {
        this.catalog = files.catalog();
        this.files = files;
    }

    private boolean exists(String schema) {
        return schema.equals(SearchPath.PUBLIC) || catalog.names().schemas().contains(schema);
    }

    ProjectEdits.Defined create(Directive.CreateSchema schema, SqlDialect dialect) throws IOException {
        if (exists(schema.name())) {
            return skipped(schema.name(), schema.isConditional(), SqlState.DUPLICATE_SCHEMA, "already exists");
        }
        String name = dialect.quoted(schema.name());
        files.write(files.file(files.freePath(schema.name()), "CREATE SCHEMA " + name + ";\n"));
        return new ProjectEdits.Defined(schema.name(), List.of());
    }

    ProjectEdits.Defined drop(Directive.DropSchema schema, DropDdl cascade) throws IOException {
        String name = schema.name();
        if (!exists(name)) {
            return skipped(name, schema.isConditional(), SqlState.UNKNOWN_SCHEMA, "does not exist");
        } else if (name.equals(SearchPath.PUBLIC)) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, "schema \"public\" cannot be dropped");
        }
        List<String> members = catalog.names().defined().stream()
                .map(StatementNames.Name::text)
                .filter(member -> member.startsWith(name + "."))
                .sorted()
                .toList();
        if (!members.isEmpty() && !schema.cascades()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot drop schema \"" + name + "\" because it has " + String.join(", ", members),
                    "Drop those first, or add CASCADE.");
        }
        Set<String> paths = new HashSet<>();
        for (ProjectFile file : catalog.files()) {
            if (ProjectNames.of(List.of(file.directives())).schemas().contains(name)) {
                files.requireUnchanged(file);
                if (!ClientDdl.isAlone(file.directives().get(0))) {
                    throw new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            file.path() + " holds more than the definition of \"" + name + "\"",
                            "Edit " + file.path() + " instead.");
                }
                paths.add(file.path());
            }
        }
        List<String> dropped = cascade.schema(name, paths);
        return new ProjectEdits.Defined(
                name, dropped.isEmpty() ? List.of() : List.of("drop cascades to " + String.join(", ", dropped)));
    }

    private static ProjectEdits.Defined skipped(String name, boolean isConditional, SqlState state, String reason) {
        return new ProjectEdits.Defined(
                name, DefinitionFiles.skipped(isConditional, state, "schema \"" + name + "\" " + reason));
    }
}
