package io.millrace.planner.postgres.lexer;

import java.util.ArrayList;
import java.util.List;

/** Searches tokens without looking into their parentheses and square brackets. */
public final class Brackets {
    private Brackets() {}

    /**
     * The index of the first of some words or symbols, or else of the bracket that closes the one which is open at {@code from}. It is the
     * number of tokens if there is neither.
     */
    public static int find(List<Token> tokens, int from, String... words) {
        int depth = 0;
        for (int at = from; at < tokens.size(); at++) {
            Token token = tokens.get(at);
            depth -= token.isAny(")", "]") ? 1 : 0;
            if (depth < 0 || (depth == 0 && token.isAny(words))) {
                return at;
            }
            depth += token.isAny("(", "[") ? 1 : 0;
        }
        return tokens.size();
    }

    /** The index of the bracket that closes the one at {@code open}; the number of tokens if none does. */
    public static int closing(List<Token> tokens, int open) {
        return find(tokens, open + 1);
    }

    /** The parts between the commas; none if there are no tokens. */
    public static List<List<Token>> split(List<Token> list) {
        List<List<Token>> parts = new ArrayList<>();
        for (int from = 0; from <= list.size() && !list.isEmpty(); ) {
            int to = find(list, from, ",");
            parts.add(list.subList(from, to));
            from = to + 1;
        }
        return parts;
    }

    /** The same for declarations, whose types may have commas in angle brackets. */
    public static List<List<Token>> splitDeclarations(List<Token> list) {
        List<List<Token>> parts = new ArrayList<>();
        int start = 0;
        int angles = 0;
        for (int at = 0; at < list.size(); at++) {
            at = find(list, at, ",", "<", ">");
            if (at < list.size() && list.get(at).is(",") && angles == 0) {
                parts.add(list.subList(start, at));
                start = at + 1;
            } else if (at < list.size() && list.get(at).is(">")) {
                angles = Math.max(0, angles - 1);
            } else if (at < list.size()
                    && list.get(at).is("<")
                    && at > 0
                    && list.get(at - 1).isAny("row", "map", "array", "multiset", "struct")) {
                angles++;
            }
        }
        if (!list.isEmpty()) {
            parts.add(list.subList(start, list.size()));
        }
        return parts;
    }
}
