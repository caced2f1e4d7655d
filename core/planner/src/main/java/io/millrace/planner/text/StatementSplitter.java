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

    /** For a file whose variables are not substituted. */
    StatementSplitter(SqlFile file, SqlDialect initial) {
        this(new SourceText(file, file.text(), List.of(), null), initial);
    }

    StatementSplitter(SourceText source, SqlDialect initial) {
        this.source = source;
        lex(initial);
    }

    /** One statement at a time, since each can change the dialect of the next. */
    private void lex(SqlDialect initial) {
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
            List<Token> next;
            try {
                next = dialect.tokensOfStatement(text, from);
            } catch (Refusal e) {
                throw SqlError.of(source, dialect, e);
            }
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
    private SqlStatement statement(List<Token> own, List<SqlStatement> members) {
        return new SqlStatement(dialects.get(at - 1), source, own, members);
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
            return statement(untilSemicolon(), List.of());
        }
        at = setBegins;
        List<SqlStatement> members = membersUntilEnd(first);
        return statement(tokens.subList(first, at), members);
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
                members.add(statement(untilSemicolon(), List.of()));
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
