package io.millrace.planner;

import io.millrace.planner.postgres.Binder;
import io.millrace.planner.postgres.Translator;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.syntax.Lexer;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.table.api.SqlParserException;

/** Turns statements in PostgreSQL's dialect into Flink's, up to their queries, with a way back from each token to the user's text. */
final class PostgresStatements {
    private final Supplier<FlinkCatalog.Session> session;

    PostgresStatements(Supplier<FlinkCatalog.Session> session) {
        this.session = session;
    }

    /** @throws SqlError at a syntax error */
    static Statement parse(SqlStatement statement) {
        return placed(statement, () -> StatementParser.parse(FileSchema.tokensOf(statement)));
    }

    /** @throws SqlError where it is wrong or not supported */
    SqlStatement translate(SqlStatement statement) {
        if (!statement.members().isEmpty()) {
            return statement.withMembers(
                    statement.members().stream().map(this::translate).toList());
        }
        Statement parsed = parse(statement);
        Translator translator = translator();
        SqlStatement text = mapped(statement, placed(statement, () -> translator.translate(parsed)));
        if (parsed instanceof Statement.CreateTable table) {
            return text.declaring(translator.plainTable(table));
        }
        return parsed instanceof Statement.WithQuery ? text.asHeaderOf(statement) : text;
    }

    private Translator translator() {
        return new Translator(FlinkCatalog.of(session.get()));
    }

    InlineFunction function(SqlStatement statement) {
        return placed(statement, () -> translator().function((Statement.CreateFunction) parse(statement)));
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

    /** What Flink reports about a word, name or string is shown where the user first wrote it; anything else at the statement. */
    private static SqlStatement mapped(SqlStatement original, String text) {
        Map<String, SqlToken> written = new HashMap<>();
        original.tokens().stream()
                .filter(token -> token.kind() != SqlToken.Kind.SYMBOL)
                .forEach(token -> written.putIfAbsent(token.value(), token));
        List<SqlToken> tokens = SqlLexer.tokens(text, 0);
        Map<SqlToken, SqlPosition> positions = new HashMap<>();
        List<SourceText.Replacement> places = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            String value = token.kind() == SqlToken.Kind.WORD ? token.text().toLowerCase(Locale.ROOT) : token.value();
            SqlToken first = original.tokens().get(0);
            SqlPosition place =
                    positions.computeIfAbsent(i == 0 ? first : written.getOrDefault(value, first), original::position);
            boolean isLast = i == tokens.size() - 1;
            int end = isLast
                    ? original.endOffset(original.tokens().get(original.tokens().size() - 1))
                    : place.offset() + place.length();
            places.add(new SourceText.Replacement(
                    place.offset(),
                    end,
                    token.start(),
                    isLast ? text.length() : tokens.get(i + 1).start()));
        }
        return new SqlStatement(
                StatementKind.of(tokens), new SourceText(original.file(), text, places), tokens, List.of());
    }

    /** The error of a statement in Flink's dialect, with the way to the other one if Flink cannot read the statement and PostgreSQL can. */
    SqlError withSwitch(SqlError error, SqlStatement statement) {
        boolean isUnreadable = false;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            isUnreadable |= cause instanceof SqlParserException
                    || String.valueOf(cause.getMessage()).startsWith("SQL validation failed");
        }
        if (statement.dialect() != SqlDialect.FLINK || !isUnreadable || !isValidPostgres(statement)) {
            return error;
        }
        return error.withHint("The statement is valid in PostgreSQL's dialect. To use that, write SET '"
                + SqlDialect.KEY + "' = 'postgres'; before it.");
    }

    private boolean isValidPostgres(SqlStatement statement) {
        try {
            Statement parsed = StatementParser.parse(Lexer.statement(statement.text(), 0));
            if (parsed instanceof Statement.WithQuery query) {
                var unused = new Binder(FlinkCatalog.of(session.get()), span -> cause -> cause).bind(query);
            }
            return !(parsed instanceof Statement.Words || parsed instanceof Statement.CreateFunction)
                    && !translator().translate(parsed).isEmpty();
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }
}
