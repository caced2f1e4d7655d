package io.millrace.planner;

import io.millrace.planner.flinksql.InlineFunctions;
import io.millrace.planner.functions.PythonStatement;
import io.millrace.planner.postgres.syntax.TypeParser;
import io.millrace.planner.tables.ColumnlessTable;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.MaterializedSyntax;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import org.apache.flink.table.api.SqlParserException;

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
            } else if (TypeStatements.covers(statement)) {
                if (statement.kind() == StatementKind.CREATE_TYPE) {
                    var unused = PostgresStatements.placed(
                            statement, () -> TypeParser.parse(FileSchema.tokensOf(statement)));
                }
            } else if (statement.dialect() == SqlDialect.POSTGRES) {
                (statement.members().isEmpty() ? List.of(statement) : statement.members())
                        .forEach(PostgresStatements::parse);
            } else if (!statement.kind().givesRows() && !InlineFunctions.isDefinition(statement)) {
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
            throw environment.withSwitch(environment.translate(e, statement), given);
        } catch (Exception e) { // Flink lets a checked exception of its parser through.
            // The syntax is right. The parser also resolves names, which may be defined in other files.
        }
    }
}
