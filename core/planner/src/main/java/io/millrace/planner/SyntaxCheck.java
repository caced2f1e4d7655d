package io.millrace.planner;

import io.millrace.planner.functions.PythonStatement;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;

/** Parses the statements of a script without running them. Only Flink's dialect needs its planner. */
final class SyntaxCheck {
    private SyntaxCheck() {}

    static void run(Script script, PlannerOptions options) {
        PlanningEnvironment environment = PlanningEnvironment.create(options);
        for (SqlStatement statement : script.statements()) {
            if (statement.kind() == StatementKind.SET) {
                environment.set(statement);
            } else if (statement.kind() == StatementKind.RESET) {
                environment.reset(statement);
            } else if (statement.isPythonFunction()) {
                var unused = PythonStatement.parse(statement);
            } else if (!statement.isAboutType() || statement.kind() == StatementKind.CREATE_TYPE) {
                environment.frontEnd(statement).checkSyntax(statement);
            }
        }
    }
}
