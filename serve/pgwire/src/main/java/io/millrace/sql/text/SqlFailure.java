package io.millrace.sql.text;

import io.millrace.planner.postgres.lexer.Refusal;
import org.jspecify.annotations.Nullable;

/** An error as a client sees it. */
public final class SqlFailure extends RuntimeException {
    private final SqlState state;
    private final @Nullable String hint;
    private final int offset;
    private @Nullable String constraint;

    public SqlFailure(SqlState state, String message) {
        this(state, message, null);
    }

    public SqlFailure(SqlState state, String message, @Nullable String hint) {
        this(state, message, hint, -1);
    }

    public SqlFailure(SqlState state, String message, @Nullable String hint, int offset) {
        super(message);
        this.state = state;
        this.hint = hint;
        this.offset = offset;
    }

    public static SqlFailure ofSyntax(Refusal error) {
        return new SqlFailure(
                SqlState.SYNTAX,
                String.valueOf(error.getMessage()),
                error.hint(),
                error.at().start());
    }

    public static SqlFailure readOnly(String statement) {
        return new SqlFailure(
                SqlState.READ_ONLY,
                "cannot execute " + statement + ": served tables are read-only",
                "Pipelines write them. Send events to a topic, or change the pipeline's SQL file.");
    }

    /** What the client is told while the server starts. Only a server that has started knows that a table does not exist. */
    public SqlFailure duringStart() {
        return state == SqlState.UNKNOWN_TABLE
                ? new SqlFailure(
                        SqlState.SQL_UNAVAILABLE,
                        "the server is starting, and does not serve all its tables yet: " + getMessage(),
                        "Try again when GET /ready returns 200.",
                        offset)
                : this;
    }

    /** The same with its place counted in the code points of a text, as the protocol has it. */
    public SqlFailure inCodePointsOf(String text) {
        return offset <= 0 || offset > text.length()
                ? this
                : new SqlFailure(state, String.valueOf(getMessage()), hint, text.codePointCount(0, offset));
    }

    public SqlState state() {
        return state;
    }

    public @Nullable String hint() {
        return hint;
    }

    /** How many characters of the client's text are before the mistake; -1 if that is not known. */
    public int offset() {
        return offset;
    }

    /** Names the constraint that is violated, by which drivers tell such errors apart. */
    public SqlFailure ofConstraint(String name) {
        constraint = name;
        return this;
    }

    public @Nullable String constraint() {
        return constraint;
    }
}
