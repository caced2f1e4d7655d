package io.millrace.planner;

import org.apache.flink.table.api.SqlParserException;

/** Parses the statements of a script without running them. Loads Flink's planner. */
final class SyntaxCheck {
    private SyntaxCheck() {}

    static void run(Script script, PlannerOptions options) {
        PlanningEnvironment environment = PlanningEnvironment.create(options);
        for (SqlStatement statement : script.statements()) {
            if (statement.kind() == StatementKind.SET) {
                environment.set(statement);
            } else if (statement.kind() == StatementKind.RESET) {
                environment.reset(statement);
            } else if (!statement.kind().givesRows()) {
                parse(environment, statement);
            }
        }
    }

    private static void parse(PlanningEnvironment environment, SqlStatement given) {
        SqlStatement statement = ColumnlessTable.of(given).isPresent()
                ? given
                : environment.withFiles(
                        given.isMaterialized()
                                ? new MaterializedSyntax(given).asCreateTable()
                                : MaterializedSyntax.asDropTable(given));
        try {
            environment.flink().getParser().parse(statement.text());
        } catch (SqlParserException e) {
            throw environment.translate(e, statement);
        } catch (Exception e) { // Flink lets a checked exception of its parser through.
            // The syntax is right. The parser also resolves names, which may be defined in other files.
        }
    }
}
