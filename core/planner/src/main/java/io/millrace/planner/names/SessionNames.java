package io.millrace.planner.names;

import io.millrace.base.SearchPath;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Map;

/** Resolves the statements of an interactive session, each by the project and the statements before it. */
public final class SessionNames {
    private ProjectNames names = ProjectNames.NONE;
    private SearchPath path = SearchPath.DEFAULT;
    private Map<String, String> variables = Map.of();

    public void know(ProjectNames project, Map<String, String> ofProject) {
        names = project;
        variables = ofProject;
    }

    /** Runs a statement if it is a {@link Directive}; returns whether it is one. */
    public boolean run(SqlStatement statement) {
        Directive directive = statement.directive().orElse(null);
        if (directive instanceof Directive.Privileges) {
            throw statement.error(
                    "Privileges cannot be changed here",
                    "Write this statement into a file of the project, or send it to the SQL port.");
        } else if (directive instanceof Directive.ImportSchema || directive instanceof Directive.Policy) {
            throw statement.error(
                    directive instanceof Directive.Policy
                            ? "Row-level security cannot be changed here"
                            : "A schema cannot be imported here",
                    "Write this statement into a file of the project.");
        } else if (directive != null) {
            names = names.with(List.of(List.of(statement)), path);
            names.check(directive, statement);
            path = directive instanceof Directive.SetPath set ? set.path() : path;
        }
        return directive != null;
    }

    public SqlStatement resolve(SqlStatement statement) {
        names = names.with(List.of(List.of(statement)), path);
        return names.resolve(statement, path, variables);
    }
}
