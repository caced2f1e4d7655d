package io.millrace.sql.session;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.copy.CopyOptions;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a {@code COPY} statement. */
final class CopySyntax {

    private CopySyntax() {}

    /** @param writes null where nothing can be written */
    static Prepared read(Tokens tokens, Session session, @Nullable Writes writes) {
        tokens.expect("copy");
        if (tokens.is("(")) {
            return out(tokens.inBrackets(), tokens, session);
        }
        List<Token> table = tokens.until(Set.of("(", "to", "from"));
        List<Token> columns = tokens.is("(") ? tokens.inBrackets() : List.of();
        if (!tokens.accept("from")) {
            List<Token> query = new ArrayList<>(Statements.words("SELECT * FROM"));
            if (!columns.isEmpty()) {
                query.remove(1);
                query.addAll(1, columns);
            }
            query.addAll(table);
            return out(query, tokens, session);
        } else if (writes == null) {
            throw SqlFailure.readOnly("COPY FROM");
        } else if (!tokens.accept("stdin")) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED, "COPY reads from STDIN only", "psql's \\copy reads a file on the client.");
        }
        Tokens name = new Tokens(table);
        String target = session.names().relation(name.path());
        name.expectEnd();
        Tokens given = new Tokens(tokens.until(Set.of("where")));
        CopyOptions options = options(given, true, session);
        given.expectEnd();
        if (tokens.accept("where") && tokens.isAtEnd()) {
            throw tokens.unexpected("a condition");
        }
        return new CopyIn(
                session,
                writes,
                target,
                columns.stream().filter(token -> !token.is(",")).toList(),
                options,
                tokens.rest());
    }

    private static Prepared out(List<Token> query, Tokens rest, Session session) {
        if (!rest.accept("to", "stdout")) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED, "COPY writes to STDOUT only", "psql's \\copy writes a file on the client.");
        }
        Prepared prepared = session.query(query, List.of());
        if (!prepared.givesRows()) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, "COPY takes a query, or a write with RETURNING");
        }
        return new CopyOut(prepared, options(rest, false, session));
    }

    private static CopyOptions options(Tokens tokens, boolean isInput, Session session) {
        tokens.accept("with");
        return CopyOptions.read(
                tokens.is("(") ? new Tokens(tokens.inBrackets()) : tokens,
                isInput,
                session.settings().encoding());
    }
}
