package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Cuts one source text at the semicolons that end statements, keeping statement sets whole. */
final class StatementSplitter {
    private final SourceText source;
    private final List<Token> tokens = new ArrayList<>();

    /** That of each token. */
    private final List<SqlDialect> dialects = new ArrayList<>();

    private int at;

    StatementSplitter(SourceText source, SqlDialect initial) {
        this.source = source;
        try {
            lex(initial);
        } catch (Refusal e) {
            throw SqlError.of(source, e);
        } catch (SqlLexer.UnclosedException e) {
            throw SqlError.at(
                    source.file(),
                    source.position(e.start(), e.start() + 1),
                    String.valueOf(e.getMessage()),
                    source.text().charAt(e.start()) == '/'
                            ? "Close it with */."
                            : "Close it with the same quote; a quote inside is written twice.");
        }
    }

    /** One statement at a time, since each can change the dialect of the next. */
    private void lex(SqlDialect initial) throws SqlLexer.UnclosedException {
        String text = source.text();
        // Stored SQL marks each statement, whatever a SET before it says.
        boolean isStored = text.startsWith(SqlDialect.MARK) || text.contains(";\n" + SqlDialect.MARK);
        SqlDialect current = isStored ? SqlDialect.FLINK : initial;
        int from = 0;
        while (from < text.length()) {
            if (Character.isWhitespace(text.charAt(from))) {
                from++;
                continue;
            }
            SqlDialect dialect = isStored && text.startsWith(SqlDialect.MARK, from) ? SqlDialect.POSTGRES : current;
            List<Token> next = dialect.tokensOfStatement(text, from);
            tokens.addAll(next);
            dialects.addAll(Collections.nCopies(next.size(), dialect));
            boolean hasEnd = !next.isEmpty() && next.get(next.size() - 1).is(";");
            from = hasEnd ? next.get(next.size() - 1).end() : text.length();
            if (hasEnd && !isStored) {
                current = current.after(next.subList(0, next.size() - 1), initial);
            }
        }
    }

    /** Whether the text ends with a semicolon. */
    boolean isTerminated() {
        return !tokens.isEmpty() && tokens.get(tokens.size() - 1).is(";");
    }

    /** The statement of the tokens that were read last. */
    private SqlStatement statement(StatementKind kind, List<Token> own, List<SqlStatement> members) {
        SqlDialect dialect = dialects.get(at - 1);
        boolean isQuery = dialect == SqlDialect.POSTGRES && own.get(0).is("TABLE");
        return new SqlStatement(isQuery ? StatementKind.QUERY : kind, dialect, source, own, members);
    }

    List<SqlStatement> split() {
        List<SqlStatement> statements = new ArrayList<>();
        while (at < tokens.size()) {
            if (tokens.get(at).is(";")) {
                at++;
            } else {
                statements.add(next());
            }
        }
        return statements;
    }

    private SqlStatement next() {
        int first = at;
        int setBegins = beginOfSet();
        if (setBegins < 0) {
            List<Token> own = untilSemicolon();
            return statement(StatementKind.of(own), own, List.of());
        }
        at = setBegins;
        List<SqlStatement> members = membersUntilEnd(first);
        List<Token> own = tokens.subList(first, at);
        boolean runs = tokens.get(first).is("EXECUTE") || tokens.get(first).is("BEGIN");
        return statement(runs ? StatementKind.STATEMENT_SET : StatementKind.of(own), own, members);
    }

    private List<Token> untilSemicolon() {
        int first = at;
        while (at < tokens.size() && !tokens.get(at).is(";")) {
            at++;
        }
        return tokens.subList(first, at);
    }

    /**
     * The index of the first token inside a statement set that starts here, or -1. Flink writes it as
     * {@code EXECUTE STATEMENT SET BEGIN}, {@code EXPLAIN ... STATEMENT SET BEGIN} and
     * {@code BEGIN STATEMENT SET;}.
     */
    private int beginOfSet() {
        for (int i = at; i + 2 < tokens.size() && !tokens.get(i).is(";"); i++) {
            boolean isSet = tokens.get(i).is("STATEMENT") && tokens.get(i + 1).is("SET");
            if (isSet && tokens.get(i + 2).is("BEGIN")) {
                return i + 3;
            }
            if (isSet
                    && i == at + 1
                    && tokens.get(at).is("BEGIN")
                    && tokens.get(i + 2).is(";")) {
                return i + 3;
            }
        }
        return -1;
    }

    private List<SqlStatement> membersUntilEnd(int first) {
        List<SqlStatement> members = new ArrayList<>();
        while (at < tokens.size()) {
            if (tokens.get(at).is(";")) {
                at++;
            } else if (tokens.get(at).is("END")) {
                at++;
                return members;
            } else {
                List<Token> own = untilSemicolon();
                members.add(statement(StatementKind.of(own), own, List.of()));
            }
        }
        Token begin = tokens.get(first);
        throw SqlError.at(
                source.file(),
                source.position(begin.start(), begin.end()),
                "This statement set has no END",
                "Close it with END; after its last INSERT.");
    }
}
