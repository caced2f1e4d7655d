package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queries within a query, each from its {@code SELECT} on, in text that Flink has written: table names have an alias, columns
 * the alias of their table, and both are in backquotes.
 */
final class QueryBlocks {
    private static final Set<String> ENDS =
            Set.of("ORDER", "LIMIT", "OFFSET", "FETCH", "UNION", "INTERSECT", "EXCEPT", "MINUS");
    private static final Set<String> CLAUSES = Set.of("FROM", "WHERE", "GROUP", "HAVING", "WINDOW", "QUALIFY");

    /**
     * One query; offsets are of tokens.
     *
     * @param end the first token behind it: a bracket, the next query of a {@code UNION}, or an {@code ORDER BY}
     * @param clauses where {@code FROM}, {@code WHERE} and so on stand
     * @param aliases of its tables
     */
    record Block(int select, int end, @Nullable Block outer, Map<String, Integer> clauses, Set<String> aliases) {
        boolean isSame(Block other) {
            return select == other.select;
        }

        /** Where a clause begins, or if there is none, the next one that there is. */
        int from(String... clauseNames) {
            for (String name : clauseNames) {
                if (clauses.containsKey(name)) {
                    return clauses.get(name);
                }
            }
            return end;
        }
    }

    /** Token offsets; {@code to} is exclusive. */
    record Range(int from, int to) {
        int length() {
            return to - from;
        }
    }

    /** An item of a select list, with the name of its column. */
    record Item(Range expression, String name) {}

    private final List<Token> tokens;
    /** By token, how many brackets are open around it. */
    private final int[] depths;

    private final List<Block> blocks = new ArrayList<>();
    /** By token, the innermost query that it is in. */
    private final @Nullable Block[] owners;

    QueryBlocks(List<Token> tokens) {
        this.tokens = tokens;
        this.depths = new int[tokens.size()];
        this.owners = new Block[tokens.size()];
        int depth = 0;
        for (int i = 0; i < depths.length; i++) {
            depth -= tokens.get(i).is(")") ? 1 : 0;
            depths[i] = depth;
            depth += tokens.get(i).is("(") ? 1 : 0;
        }
        for (int i = 0; i < depths.length; i++) {
            if (tokens.get(i).is("SELECT")) {
                add(i);
            }
        }
        addAliases();
    }

    private void add(int select) {
        Map<String, Integer> clauses = new HashMap<>();
        int end = select + 1;
        while (end < depths.length && depths[end] >= depths[select] && !isEnd(select, end)) {
            String word = tokens.get(end).text().toUpperCase(Locale.ROOT);
            boolean isClause = depths[end] == depths[select]
                    && CLAUSES.contains(word)
                    && !tokens.get(end - 1).is("DISTINCT"); // IS DISTINCT FROM
            if (isClause) {
                clauses.putIfAbsent(word, end);
            }
            end++;
        }
        Block block = new Block(select, end, owners[select], clauses, new HashSet<>());
        blocks.add(block);
        for (int i = select; i < end; i++) {
            owners[i] = block;
        }
    }

    private void addAliases() {
        for (int i = 0; i + 1 < depths.length; i++) {
            Block block = owners[i];
            if (block != null
                    && i > block.from("FROM")
                    && i < block.from("WHERE", "GROUP", "HAVING", "WINDOW", "QUALIFY")
                    && tokens.get(i).is("AS")
                    && tokens.get(i + 1).kind() == Token.Kind.QUOTED_IDENTIFIER) {
                block.aliases.add(tokens.get(i + 1).value());
            }
        }
    }

    private boolean isEnd(int select, int token) {
        return depths[token] == depths[select]
                && tokens.get(token).kind() == Token.Kind.WORD
                && ENDS.contains(tokens.get(token).text().toUpperCase(Locale.ROOT));
    }

    /** All of them, in the order of their {@code SELECT}. */
    List<Block> list() {
        return blocks;
    }

    /** Whether a query is the innermost one that a token is in. */
    boolean isIn(int token, Block block) {
        Block innermost = owners[token];
        return innermost != null && innermost.isSame(block);
    }

    int depth(int token) {
        return depths[token];
    }

    /** Splits at the commas that are outside of brackets. */
    List<Range> split(int from, int to) {
        List<Range> parts = new ArrayList<>();
        for (List<Token> part : Brackets.split(tokens.subList(from, to))) {
            int start = parts.isEmpty() ? from : parts.get(parts.size() - 1).to() + 1;
            parts.add(new Range(start, start + part.size()));
        }
        return parts;
    }

    /** Whether a token names a table of this query; in its {@code ORDER BY}, which is outside of it. */
    boolean ordersBy(Block block, int token) {
        return token >= block.end()
                && isTable(token)
                && block.aliases.contains(tokens.get(token).value());
    }

    private boolean isTable(int token) {
        return tokens.get(token).kind() == Token.Kind.QUOTED_IDENTIFIER
                && token + 1 < depths.length
                && tokens.get(token + 1).is(".")
                && !tokens.get(token - 1).is(".");
    }

    /** Whether a token in a query within this one names a table of this one. */
    boolean refersTo(Block block, int token) {
        boolean isTable = isTable(token);
        String alias = tokens.get(token).value();
        Block asking = owners[token];
        while (isTable && asking != null && !asking.isSame(block) && !asking.aliases.contains(alias)) {
            asking = asking.outer;
        }
        return isTable && asking != null && asking.isSame(block) && block.aliases.contains(alias);
    }

    /** The first token behind {@code SELECT} and its hints. */
    int afterHints(Block block) {
        int token = block.select() + 1;
        return tokens.get(token).is("/*+") ? Brackets.find(tokens, token, "*/") + 1 : token;
    }

    int firstItem(Block block) {
        int token = afterHints(block);
        return tokens.get(token).is("DISTINCT") || tokens.get(token).is("ALL") ? token + 1 : token;
    }

    List<Item> items(Block block) {
        List<Item> items = new ArrayList<>();
        for (Range item : split(firstItem(block), block.from("FROM"))) {
            boolean hasAlias =
                    item.to() - item.from() > 2 && tokens.get(item.to() - 2).is("AS");
            String name = hasAlias || isColumn(item) ? tokens.get(item.to() - 1).value() : "EXPR$" + items.size();
            items.add(new Item(hasAlias ? new Range(item.from(), item.to() - 2) : item, name));
        }
        return items;
    }

    boolean isColumn(Range range) {
        return tokens.subList(range.from(), range.to()).stream()
                .allMatch(token -> token.kind() == Token.Kind.QUOTED_IDENTIFIER || token.is("."));
    }
}
