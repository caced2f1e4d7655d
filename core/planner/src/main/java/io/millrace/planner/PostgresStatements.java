package io.millrace.planner;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.function.Supplier;

/** Gives the errors of PostgreSQL's parser and binder their places in the file. */
final class PostgresStatements {
    private PostgresStatements() {}

    /** @throws SqlError at a syntax error */
    static Statement parse(SqlStatement statement) {
        return placed(statement, statement::syntax);
    }

    static <T> T placed(SqlStatement statement, Supplier<T> step) {
        try {
            return step.get();
        } catch (Refusal e) {
            throw SqlError.of(statement.source(), e);
        } catch (StackOverflowError e) {
            throw SqlError.in(
                    statement,
                    statement.tokens().get(0),
                    "This statement is nested too deeply",
                    "Move a part into a view of its own.");
        }
    }
}
