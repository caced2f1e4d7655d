package io.millrace.planner.text;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.SecretOptions;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import org.jspecify.annotations.Nullable;

/** A SQL text that cannot be planned, with its place in the user's file. */
public final class SqlError extends MillraceException {
    private final SqlPosition position;
    private final String sourceLine;

    public SqlError(
            ErrorCode code,
            SqlFile file,
            SqlPosition position,
            String reason,
            @Nullable String hint,
            @Nullable Throwable cause) {
        super(code, position + ": " + reason, hint, cause);
        this.position = position;
        this.sourceLine = SecretOptions.hideInSql(SourceText.line(file, position));
    }

    public static SqlError at(SqlFile file, SqlPosition position, String reason, @Nullable String hint) {
        return new SqlError(ErrorCode.SQL, file, position, reason, hint == null ? null : hint.strip(), null);
    }

    /** An error in a statement, at a stretch of its text given by offsets into the statement's source text. */
    public static SqlError in(SqlStatement statement, Token place, String reason, @Nullable String hint) {
        return at(statement.file(), statement.position(place), reason, hint);
    }

    private SqlError(SqlError error, String hint) {
        super(error.code(), String.valueOf(error.getMessage()), hint, error.getCause());
        this.position = error.position;
        this.sourceLine = error.sourceLine;
    }

    /** The same error with one more sentence in its hint. */
    public SqlError withHint(String sentence) {
        return new SqlError(this, hint() == null ? sentence : (hint() + " " + sentence).strip());
    }

    public SqlPosition position() {
        return position;
    }

    /** The message without the position. */
    public String reason() {
        return String.valueOf(getMessage()).substring((position + ": ").length());
    }

    /**
     * Message, source line with a caret under the place, and hint, over several lines without a line break at the end.
     */
    public String render() {
        String number = String.valueOf(position.line());
        String margin = " ".repeat(number.length() + 1);
        StringBuilder text = new StringBuilder(String.valueOf(getMessage()));
        text.append('\n').append(' ').append(number).append(" | ").append(sourceLine);
        text.append('\n').append(margin).append(" | ").append(indentation());
        int room = Math.max(1, sourceLine.length() - position.column() + 1);
        text.append("^".repeat(Math.min(position.length(), room)));
        if (hint() != null && !hint().isEmpty()) {
            text.append('\n').append("hint: ").append(hint());
        }
        return text.toString();
    }

    /** Blanks as wide as the text before the caret; tabs stay tabs so that the caret stands right in a terminal. */
    private String indentation() {
        StringBuilder blanks = new StringBuilder();
        for (int i = 0; i < position.column() - 1; i++) {
            blanks.append(i < sourceLine.length() && sourceLine.charAt(i) == '\t' ? '\t' : ' ');
        }
        return blanks.toString();
    }

    public static SqlError of(SourceText source, Refusal refusal) {
        String hint = refusal.hint();
        return at(
                source.file(),
                source.position(refusal.at().start(), refusal.at().end()),
                String.valueOf(refusal.getMessage()),
                hint == null || hint.isEmpty() ? null : hint);
    }

    /** The same with a hint if PostgreSQL's dialect has refused what was written for Flink's. */
    public static SqlError of(SourceText source, SqlDialect dialect, Refusal refusal) {
        SqlError error = of(source, refusal);
        return dialect == SqlDialect.POSTGRES
                ? FlinkSpellings.hint(source.text(), refusal.at().start())
                        .map(error::withHint)
                        .orElse(error)
                : error;
    }
}
