package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A query or a condition of a database: what it names, and its text with other names. Its methods throw {@link NotEnforceableException}. */
final class PrintedSql {
    private final String text;
    private final List<Token> tokens;

    PrintedSql(String text) {
        this.text = text;
        try {
            this.tokens = Lexer.message(text);
        } catch (Refusal e) {
            throw unreadable(e);
        }
    }

    private static NotEnforceableException unreadable(RuntimeException cause) {
        return new NotEnforceableException("Its SQL is not supported: " + cause.getMessage());
    }

    /** Its words and quoted names. */
    Set<String> names() {
        return tokens.stream().filter(PrintedSql::isName).map(Token::value).collect(Collectors.toSet());
    }

    /** The existing relations in its FROM clauses, once for each place. */
    List<String> relations(List<String> path, Predicate<String> exists) {
        List<Token> plain = tokens.stream().filter(token -> !token.is("only")).toList();
        SqlStatement query = new SqlStatement(
                SqlDialect.POSTGRES,
                new SourceText(new SqlFile("query", text), text, List.of(), null),
                plain,
                List.of());
        return StatementNames.writtenUses(query).stream()
                .filter(use -> use.kind() == StatementNames.Kind.RELATION)
                .flatMap(use -> resolve(use.path(), path, exists).stream())
                .toList();
    }

    /** The existing functions that it calls. */
    List<String> calls(List<String> path, Predicate<String> exists) {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (isName(tokens.get(i)) && is(i + 1, "(")) {
                String name = tokens.get(i).value();
                resolve(
                                i > 1 && is(i - 1, ".")
                                        ? List.of(tokens.get(i - 2).value(), name)
                                        : List.of(name),
                                path,
                                exists)
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private static Optional<String> resolve(List<String> written, List<String> path, Predicate<String> exists) {
        return (written.size() > 1 ? Stream.of(written.get(written.size() - 2)) : path.stream())
                .map(schema -> SearchPath.qualified(schema, written.get(written.size() - 1)))
                .filter(exists)
                .findFirst();
    }

    /** With another schema before each of some names that is written with one. */
    String withSchemas(Set<String> names, UnaryOperator<String> schemas) {
        NavigableMap<Integer, String> replaced = new TreeMap<>();
        for (int i = 0; i + 2 < tokens.size(); i++) {
            String schema = tokens.get(i).value();
            if (isQualifier(i)
                    && names.contains(
                            SearchPath.qualified(schema, tokens.get(i + 2).value()))) {
                replaced.put(i, schemas.apply(schema));
            }
        }
        return with(replaced);
    }

    /**
     * The condition of a policy for another relation. PostgreSQL prints the columns of a policy's table without a qualifier, except in
     * subqueries, where no other table has its name.
     *
     * @param from the name of its table, without the schema
     * @param columns the new name of each column; it fails for a column that has none
     */
    String movedTo(String from, String to, UnaryOperator<String> columns) {
        Set<Integer> plain;
        try {
            plain = new Clause(tokens)
                    .expression()
                    .names()
                    .filter(name -> name.parts().size() == 1)
                    .map(name -> name.at().start())
                    .collect(Collectors.toSet());
        } catch (Refusal e) {
            throw unreadable(e);
        }
        NavigableMap<Integer, String> replaced = new TreeMap<>();
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (plain.contains(token.start())) {
                replaced.put(i, columns.apply(token.value()));
            } else if (isQualifier(i) && token.value().equals(from) && !is(i + 3, "(")) {
                replaced.putAll(
                        Map.of(i, to, i + 2, columns.apply(tokens.get(i + 2).value())));
            } else if (isQualifier(i) && token.value().equals(to)) {
                throw new NotEnforceableException(
                        "A policy of " + from + " uses the name " + to + " for another table");
            }
        }
        return with(replaced);
    }

    private String with(NavigableMap<Integer, String> names) {
        StringBuilder edited = new StringBuilder(text);
        names.descendingMap().forEach((index, name) -> {
            Token token = tokens.get(index);
            if (!token.value().equals(name)) {
                edited.replace(token.start(), token.at().end(), Clause.quoted(name));
            }
        });
        return edited.toString();
    }

    private boolean isQualifier(int index) {
        return isName(tokens.get(index)) && is(index + 1, ".") && index + 2 < tokens.size() && !is(index - 1, ".");
    }

    private boolean is(int index, String symbol) {
        return index >= 0 && index < tokens.size() && tokens.get(index).is(symbol);
    }

    private static boolean isName(Token token) {
        return token.kind() == Token.Kind.QUOTED_IDENTIFIER || (token.kind() == Token.Kind.WORD && !token.isNumber());
    }
}
