package io.millrace.sql.table;

import static java.util.Objects.requireNonNull;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gives each table of a statement that is in a schema {@linkplain SearchPath the project's name}, as one token. */
public final class TableNames {
    private static final Set<String> BEFORE_TABLE =
            Set.of("join", "into", "update", "table", "truncate", "copy", "subscribe");
    private static final Set<String> WITH_FROM = Set.of("select", "update", "delete");
    private static final Set<String> QUERIES =
            Set.of("select", "with", "values", "table", "from", "lateral", "set", "insert", "update", "delete");
    private static final Set<String> ENDS_FROM = Set.of(
            "select",
            "values",
            "where",
            "group",
            "having",
            "window",
            "qualify",
            "order",
            "limit",
            "offset",
            "fetch",
            "for",
            "union",
            "intersect",
            "except",
            "returning",
            "set");
    private static final Set<String> NO_ALIAS = Set.of(
            "join",
            "inner",
            "left",
            "right",
            "full",
            "cross",
            "natural",
            "on",
            "using",
            "tablesample",
            "default",
            "overriding",
            "with",
            "asof");

    private final Function<List<String>, Optional<String>> resolver;
    private final List<Token> statement;
    private final Tokens in;
    private final Map<Integer, Use> uses = new HashMap<>();

    /** @param takesAlias whether it has none, and could have one */
    private record Use(List<String> path, String name, boolean takesAlias) {
        String local() {
            return path.get(path.size() - 1);
        }
    }

    private TableNames(List<Token> statement, Function<List<String>, Optional<String>> resolver) {
        this.statement = statement;
        this.in = new Tokens(statement);
        this.resolver = resolver;
    }

    /** @param resolver gives the project's name for a written one */
    public static List<Token> resolve(List<Token> statement, Function<List<String>, Optional<String>> resolver) {
        TableNames names = new TableNames(statement, resolver);
        names.scan(new HashSet<>(), false);
        return names.uses.isEmpty() ? statement : names.rewritten();
    }

    /** Reads up to the parenthesis that closes the present one. */
    private void scan(Set<String> commonTables, boolean isJoin) {
        boolean expectsTable = isJoin;
        boolean isInFrom = isJoin;
        boolean isQuery = in.peek().is("from") && !in.peek(-2).is("trim");
        boolean isRecursive = false;
        String commonTable = null;
        Token verb = statement.get(0);
        while (!in.isAtEnd() && !in.take(")")) {
            Token before = in.peek(-1);
            if (in.take("(")) {
                boolean defines = commonTable != null && (before.is("as") || before.is("materialized"));
                Set<String> inner = new HashSet<>(commonTables);
                if (defines) {
                    commonTables.add(requireNonNull(commonTable));
                }
                scan(
                        isRecursive ? new HashSet<>(commonTables) : inner,
                        expectsTable && isInFrom && !before.is("using"));
                expectsTable = false;
            } else if (expectsTable && in.peek().isName() && !in.peek().isOneOf(QUERIES)) {
                in.takeAny("only", "to");
                table(commonTables, before, isInFrom && !verb.is("truncate"));
                expectsTable = false;
            } else {
                Token token = in.next();
                if (before.is(".") || before.is("as")) {
                    continue;
                }
                commonTable = before.isOneOf(Set.of("with", "recursive", ",")) && !isQuery
                        ? token.text()
                        : isQuery ? null : commonTable;
                isRecursive |= token.is("recursive");
                isQuery |= token.isOneOf(WITH_FROM);
                boolean beginsList = (token.is("from") && isQuery && !before.is("distinct"))
                        || (token.is("truncate") && position() == 1);
                isInFrom = beginsList || (isInFrom && !token.isOneOf(ENDS_FROM));
                expectsTable = beginsList
                        || (token.isOneOf(BEFORE_TABLE) && !before.is("for"))
                        || (isInFrom && (token.is(",") || token.is("using")))
                        || (token.is("on") && verb.isOneOf(Set.of("grant", "revoke", "create")));
            }
        }
    }

    private int position() {
        return statement.size() - in.rest().size();
    }

    private void table(Set<String> commonTables, Token before, boolean isInFrom) {
        if (!in.peek().isName()) {
            return;
        }
        int first = position();
        List<String> path = new ArrayList<>(List.of(in.name()));
        while (in.peek(1).isName() && in.take(".")) {
            path.add(in.name());
        }
        Token next = in.peek();
        boolean isTarget = before.is("into") || before.is("update");
        if ((isInFrom && next.is("(")) || (!isTarget && path.size() == 1 && commonTables.contains(path.get(0)))) {
            return;
        }
        boolean hasAlias = next.isName() && !next.isOneOf(ENDS_FROM) && !next.isOneOf(NO_ALIAS);
        resolver.apply(path)
                .map(name -> new Use(path, name, !hasAlias && (isInFrom || isTarget)))
                .filter(use -> !use.name().equals(use.local()))
                .ifPresent(use -> uses.put(first, use));
    }

    /** Whether something refers to a table without its schema. Otherwise it gets no alias, which keeps simple statements simple. */
    private boolean needsAlias(Use use) {
        return use.takesAlias()
                && IntStream.range(1, statement.size())
                        .anyMatch(i -> !uses.containsKey(i)
                                && isName(i, use.local())
                                && !statement.get(i - 1).is("."));
    }

    private boolean isName(int at, String name) {
        return statement.get(at).isName() && statement.get(at).text().equalsIgnoreCase(name);
    }

    private List<Token> rewritten() {
        List<Token> out = new ArrayList<>();
        for (int at = 0; at < statement.size(); at++) {
            Token token = statement.get(at);
            Use use = uses.get(at);
            Use qualifier = use == null ? qualifierAt(at) : null;
            if (use != null) {
                out.add(name(use.name(), token));
                if (needsAlias(use)) {
                    out.add(new Token(Token.Kind.WORD, "as", token.offset()));
                    out.add(name(use.local(), token));
                }
                at += 2 * (use.path().size() - 1);
            } else if (qualifier != null) {
                out.add(name(needsAlias(qualifier) ? qualifier.local() : qualifier.name(), token));
                at += 2;
            } else {
                out.add(token);
            }
        }
        return out;
    }

    /** The table in {@code schema.table.column}. */
    private @Nullable Use qualifierAt(int at) {
        if (at + 3 >= statement.size()
                || !statement.get(at + 1).is(".")
                || !statement.get(at + 3).is(".")) {
            return null;
        }
        String name = statement.get(at).text() + "." + statement.get(at + 2).text();
        return uses.values().stream()
                .filter(use -> use.takesAlias() && use.name().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    private static Token name(String text, Token place) {
        return new Token(Token.Kind.QUOTED_NAME, text, place.offset());
    }
}
