package io.millrace.planner.catalog;

import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.util.List;

/**
 * Statements of one file that are planned, run and committed together.
 *
 * @param name that of its file or, where it maintains one table by itself, that of the table
 * @param statements those that fill tables; empty for a file that only has definitions or cannot be read
 * @param isOptional whether it is in a subfolder that was not asked to run, where SQL for other systems may be kept as well
 */
public record Pipeline(String name, ProjectFile file, List<SqlStatement> statements, boolean isOptional) {
    public Pipeline {
        statements = List.copyOf(statements);
    }

    /** The names of the tables that it fills. */
    public List<String> writes() {
        return statements.stream()
                .flatMap(statement -> StatementNames.written(statement).stream())
                .map(table -> table.name().text())
                .distinct()
                .toList();
    }
}
