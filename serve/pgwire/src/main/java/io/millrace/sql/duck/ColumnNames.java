package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Names columns as PostgreSQL does where programs rely on it: {@code count(*)} is {@code count}, and {@code a::text} is {@code a}. */
final class ColumnNames {
    private static final Set<String> AFTER_ITEM =
            Set.of(",", "from", "where", "group", "having", "order", "limit", "offset", "union", "except", "intersect");
    private static final Set<String> NO_FUNCTIONS = Set.of("not", "columns", "interval");

    private ColumnNames() {}

    /** The tokens with {@code AS name} after such items; selects in brackets are left as they are. */
    static List<Token> added(List<Token> query) {
        List<Token> named = new ArrayList<>();
        Tokens tokens = new Tokens(query);
        named.addAll(tokens.until(Set.of("select")));
        while (tokens.peek().is("select") || tokens.peek().is(",")) {
            named.add(tokens.next());
            List<Token> item = readItem(tokens);
            named.addAll(item);
            String name = nameOf(new Tokens(item), false);
            if (name != null || isUnnamedExpression(item)) {
                named.add(item.get(0).as("AS " + Token.name(name == null ? "?column?" : name)));
            }
        }
        named.addAll(tokens.rest());
        return named;
    }

    private static List<Token> readItem(Tokens tokens) {
        List<Token> item = new ArrayList<>(tokens.until(AFTER_ITEM));
        // As in IS DISTINCT FROM, WITHIN GROUP, AS limit.
        while (!tokens.isAtEnd() && tokens.peek(-1).isOneOf(Set.of("distinct", "within", "as", "."))) {
            item.add(tokens.next());
            item.addAll(tokens.until(AFTER_ITEM));
        }
        return item;
    }

    /** Where in doubt, DuckDB names the column after its expression. */
    private static boolean isUnnamedExpression(List<Token> item) {
        Tokens tokens = new Tokens(item);
        tokens.until(Set.of("as", ":", "exclude", "replace", "rename", "like"));
        Token last = tokens.peek(-1);
        boolean endsWithOperand = last.isName()
                ? tokens.peek(-2).isOneOf(Set.of("+", "-", "*", "/", "%", "||", "::", "=", "<", ">"))
                : !last.is("*");
        boolean mayBeColumn = item.isEmpty()
                || (last.is(")")
                        && tokens.peek(-2).isName()
                        && tokens.peek(-3).isOneOf(Set.of("(", "."))
                        && (item.get(0).is("(") || item.get(0).is("distinct")));
        return tokens.isAtEnd()
                && endsWithOperand
                && !mayBeColumn
                && item.stream().noneMatch(token -> token.is("columns"));
    }

    private static @Nullable String nameOf(Tokens item, boolean isCast) {
        if (item.take("distinct", "on")) {
            item.inBrackets();
        }
        item.takeAny("distinct", "all");
        while (item.peek().isName() && item.peek(1).is(".")) {
            item.next();
            item.next();
        }
        if (!item.peek().isName() || item.peek().isOneOf(NO_FUNCTIONS)) {
            return null;
        }
        Token first = item.next();
        String name = first.text();
        boolean isColumn = item.isAtEnd()
                && !isCast
                && !first.isOneOf(SessionValues.WORDS)
                && !first.isOneOf(SessionValues.CLOCKS.keySet());
        if (item.peek().is("(")) {
            Tokens inner = new Tokens(item.inBrackets());
            name = first.is("cast") ? nameOf(new Tokens(inner.until(Set.of("as"))), true) : name;
        }
        while (item.rest().size() > 1 && item.takeAny("filter", "within", "over", "::")) {
            if (item.peek().isName()) {
                item.next();
            }
            while (item.isAtBracket()) {
                item.inBrackets();
            }
        }
        return item.isAtEnd() && !isColumn ? name : null;
    }
}
