package io.millrace.planner.text;

import io.millrace.data.ErrorCode;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A statement with the definitions that it uses, in which the origin of a plan node is searched. A plan has no positions, so among several
 * occurrences of a word the one wins whose surroundings share the most names with the node.
 */
public final class QueryText {
    /** Words and symbols that end an expression, or the part of a query that a plan node stands for. */
    private static final Set<String> BOUNDARIES =
            Set.of("SELECT", "FROM", "WHERE", "HAVING", "QUALIFY", "GROUP", "UNION", "JOIN", "AND", "OR", "LIMIT", ",");

    private final List<SqlStatement> statements = new ArrayList<>();

    /** @param definitions all tables and views of the script */
    public QueryText(SqlStatement statement, Collection<SqlStatement> definitions) {
        statements.add(statement);
        for (int i = 0; i < statements.size(); i++) {
            SqlStatement user = statements.get(i);
            for (SqlStatement definition : definitions) {
                boolean isUsed = definition.kind() != StatementKind.CREATE_TABLE_AS
                        && definition.definedName().flatMap(user::identifier).isPresent();
                if (isUsed && !statements.contains(definition)) {
                    statements.add(definition);
                }
            }
        }
    }

    /** The statement, then the views and tables that it uses. */
    public List<SqlStatement> statements() {
        return statements;
    }

    /**
     * The place of one of some words; that of the statement if none is there.
     *
     * @param words in upper case
     * @param names the columns and functions that the node uses
     */
    public SqlPosition find(Set<String> words, Collection<String> names) {
        Set<String> wanted = names.stream().map(QueryText::upper).collect(Collectors.toSet());
        SqlPosition best = statements.get(0).position();
        long bestScore = -1;
        for (SqlStatement statement : statements) {
            List<Token> tokens = statement.tokens();
            for (int at = 0; at < tokens.size(); at++) {
                if (words.contains(upper(tokens.get(at).text()))) {
                    long score =
                            around(tokens, at).stream().filter(wanted::contains).count();
                    if (score > bestScore) {
                        bestScore = score;
                        best = statement.position(tokens.get(at));
                    }
                }
            }
        }
        return best;
    }

    public boolean hasAny(Set<String> words) {
        return statements.stream()
                .flatMap(statement -> statement.tokens().stream())
                .anyMatch(token -> words.contains(upper(token.text())));
    }

    /** An error at the first of some words. */
    public SqlError error(Set<String> words, String reason, String hint, Throwable failure) {
        return error(find(words, List.of()), reason, hint, failure);
    }

    /** @param place from {@link #find} */
    public SqlError error(SqlPosition place, String reason, String hint, @Nullable Throwable failure) {
        SqlStatement statement = statements.stream()
                .filter(each -> each.file().name().equals(place.file()))
                .findFirst()
                .orElseThrow();
        return new SqlError(ErrorCode.SQL, statement.file(), place, reason, hint.isBlank() ? null : hint, failure);
    }

    /** The words of the expression or clause that a token is in. */
    private static Set<String> around(List<Token> tokens, int at) {
        Set<String> words = new HashSet<>();
        for (int direction : isBoundary(tokens.get(at)) ? new int[] {1} : new int[] {-1, 1}) {
            int depth = 0;
            for (int i = at + direction; i >= 0 && i < tokens.size(); i += direction) {
                Token token = tokens.get(i);
                depth += direction * (token.is("(") ? 1 : token.is(")") ? -1 : 0);
                if (depth <= 0 && isBoundary(token)) {
                    break;
                }
                words.add(upper(token.value()));
            }
        }
        return words;
    }

    private static boolean isBoundary(Token token) {
        return BOUNDARIES.contains(upper(token.text()));
    }

    private static String upper(String word) {
        return word.toUpperCase(Locale.ROOT);
    }
}
