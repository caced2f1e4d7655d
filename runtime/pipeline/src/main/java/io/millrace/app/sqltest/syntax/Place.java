package io.millrace.app.sqltest.syntax;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import org.jspecify.annotations.Nullable;

/** A token of a test file, for messages and edits. */
public record Place(SqlStatement statement, Token token) {
    public SqlPosition position() {
        return statement.position(token);
    }

    /** The offset in the file after the token. */
    public int endOffset() {
        return statement.endOffset(token);
    }

    /** The last token of the same statement. */
    public Place last() {
        return new Place(statement, statement.tokens().get(statement.tokens().size() - 1));
    }

    public SqlError error(String reason, @Nullable String hint) {
        return SqlError.in(statement, token, reason, hint);
    }
}
