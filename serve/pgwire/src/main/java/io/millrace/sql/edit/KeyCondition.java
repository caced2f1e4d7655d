package io.millrace.sql.edit;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Finds the conditions {@code key = constant} and {@code key IN (constants)} that a WHERE requires. */
final class KeyCondition {
    private static final Set<String> UNSPLITTABLE = Set.of("or", "case", "between");
    private static final Set<String> AND = Set.of("and");
    private static final Set<String> IN_CONSTANTS = Set.of("(", ")", "-", "+", "::", "true", "false");

    private final List<String> key;
    private final String alias;
    private final Map<Integer, List<List<Token>>> found = new TreeMap<>();

    private KeyCondition(List<String> key, String alias) {
        this.key = key;
        this.alias = alias;
    }

    /** For each column of the key, the values that it may have; empty if one is not restricted. */
    static List<List<List<Token>>> of(List<Token> condition, List<String> key, String alias) {
        KeyCondition search = new KeyCondition(key, alias);
        search.conjunction(condition);
        return search.found.size() == key.size() ? List.copyOf(search.found.values()) : List.of();
    }

    private void conjunction(List<Token> condition) {
        if (new Tokens(condition).until(Set.of("or")).size() < condition.size()) {
            return;
        }
        Tokens in = new Tokens(condition);
        do {
            List<Token> part = in.until(AND);
            if (new Tokens(part).until(UNSPLITTABLE).size() < part.size()) {
                return; // the next AND may belong to it
            }
            conjunct(new Tokens(part));
        } while (in.take("and"));
    }

    private void conjunct(Tokens in) {
        if (in.peek().is("(")) {
            List<Token> inner = in.inBrackets();
            if (in.isAtEnd()) {
                conjunction(inner);
            }
            return;
        }
        in.skipSchema();
        if (in.peek(1).is(".") && in.peek().text().equalsIgnoreCase(alias)) {
            in.next();
            in.next();
        }
        int part = in.peek().isName() ? key.indexOf(in.name()) : -1;
        List<List<Token>> values = in.take("=")
                ? List.of(in.until(Set.of()))
                : in.peek(1).is("(") && in.take("in") ? WriteSyntax.items(in.inBrackets()) : List.of();
        if (part >= 0 && in.isAtEnd() && !values.isEmpty() && values.stream().allMatch(KeyCondition::isConstant)) {
            found.putIfAbsent(part, values);
        }
    }

    private static boolean isConstant(List<Token> value) {
        for (int i = 0; i < value.size(); i++) {
            Token token = value.get(i);
            boolean isType = token.isName() && i > 0 && value.get(i - 1).is("::");
            if ((token.isName() || token.kind() == Token.Kind.SYMBOL) && !isType && !token.isOneOf(IN_CONSTANTS)) {
                return false;
            }
        }
        return !value.isEmpty();
    }
}
