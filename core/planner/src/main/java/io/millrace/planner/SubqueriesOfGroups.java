package io.millrace.planner;

import io.millrace.planner.QueryBlocks.Block;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Subqueries that refer to a query with {@code GROUP BY} around them, from its {@code SELECT} list or
 * {@code HAVING}. Flink 2.3 finds what they refer to among the columns before the grouping, but reads it from those behind, so that it
 * fails or compares another column. So the groups become a table:
 *
 * <pre>
 * SELECT `t`.`k` FROM `t` AS `t` GROUP BY `t`.`k` HAVING SUM(`t`.`a`) = (SELECT … WHERE `u`.`k` = `t`.`k`)
 * SELECT `g`.`c0` AS `k` FROM (SELECT `t`.`k` AS `c0`, SUM(`t`.`a`) AS `c1` FROM `t` AS `t` GROUP BY `t`.`k`) AS `g`
 *   WHERE `g`.`c1` = (SELECT … WHERE `u`.`k` = `g`.`c0`)
 * </pre>
 */
final class SubqueriesOfGroups {
    /** Words before a bracket that are no functions. */
    private static final Set<String> KEYWORDS = Set.of(
            "SELECT",
            "DISTINCT",
            "ALL",
            "AND",
            "OR",
            "NOT",
            "IN",
            "EXISTS",
            "ANY",
            "SOME",
            "CASE",
            "WHEN",
            "THEN",
            "ELSE",
            "BETWEEN",
            "LIKE",
            "TO",
            "ESCAPE",
            "IS",
            "FROM",
            "AS",
            "BY",
            "HAVING",
            "ORDER",
            "SYMMETRIC",
            "ASYMMETRIC");
    /** Functions of many rows, which a subquery among their arguments is computed for. */
    private static final Set<String> AGGREGATES = Set.of(
            "COUNT",
            "SUM",
            "AVG",
            "MIN",
            "MAX",
            "STDDEV_POP",
            "STDDEV_SAMP",
            "VAR_POP",
            "VAR_SAMP",
            "VARIANCE",
            "LISTAGG",
            "COLLECT",
            "ARRAY_AGG",
            "FIRST_VALUE",
            "LAST_VALUE",
            "JSON_OBJECTAGG",
            "JSON_ARRAYAGG");
    /** What can follow the brackets of a call. */
    private static final Set<String> SUFFIXES =
            Set.of("FILTER", "OVER", "WITHIN", "GROUP", "IGNORE", "RESPECT", "NULLS");

    private final String text;
    private final List<SqlToken> tokens;
    private final QueryBlocks blocks;

    private SubqueriesOfGroups(String text) throws SqlLexer.UnclosedException {
        this.text = text;
        this.tokens = SqlLexer.tokens(text);
        this.blocks = new QueryBlocks(tokens);
    }

    /** @param query as Flink has written it, see {@link QueryBlocks}; comes back as it is if there are none */
    static String askedOfATable(String query) {
        String asked = query;
        while (true) {
            String next = next(asked);
            if (next == null) {
                return asked;
            }
            asked = next;
        }
    }

    private static @Nullable String next(String query) {
        try {
            SubqueriesOfGroups subqueries = new SubqueriesOfGroups(query);
            for (Block block : subqueries.blocks.list()) {
                if (subqueries.isAsked(block)) {
                    return subqueries.new Rewriting(block).text();
                }
            }
            return null;
        } catch (SqlLexer.UnclosedException e) {
            throw new IllegalStateException("Flink wrote a query that does not end", e);
        }
    }

    private boolean isAsked(Block block) {
        if (!block.clauses().containsKey("GROUP") || block.clauses().containsKey("QUALIFY")) {
            return false;
        }
        for (int i = block.select(); i < endOfOrder(block); i++) {
            boolean isBehindGrouping = i < block.from("FROM") || i >= block.from("HAVING", "WINDOW");
            if (isBehindGrouping && isAggregate(i)) {
                i = endOfCall(i) - 1;
            } else if (isBehindGrouping && !blocks.isIn(i, block) && blocks.refersTo(block, i)) {
                return true;
            }
        }
        return false;
    }

    /** The end of the {@code ORDER BY} behind a query, which may say what has no place elsewhere. */
    private int endOfOrder(Block block) {
        int end = block.end();
        boolean isOrdered = end < tokens.size() && tokens.get(end).isWord("ORDER");
        while (isOrdered && end < tokens.size() && blocks.depth(end) >= blocks.depth(block.select())) {
            end++;
        }
        return end;
    }

    // ---- parts of expressions: each is given by the token behind it

    private boolean isCall(int token) {
        SqlToken name = tokens.get(token);
        return token + 1 < tokens.size()
                && tokens.get(token + 1).isSymbol("(")
                && name.isIdentifier()
                && !(name.kind() == SqlToken.Kind.WORD && KEYWORDS.contains(upper(name)));
    }

    private boolean isAggregate(int token) {
        return isCall(token) && AGGREGATES.contains(upper(tokens.get(token)));
    }

    private static String upper(SqlToken token) {
        return token.text().toUpperCase(Locale.ROOT);
    }

    private int endOfCall(int name) {
        int end = blocks.behindBrackets(name + 1);
        while (end < tokens.size() && SUFFIXES.contains(upper(tokens.get(end)))) {
            boolean hasBrackets = end + 1 < tokens.size() && tokens.get(end + 1).isSymbol("(");
            boolean hasName = tokens.get(end).isWord("OVER") && !hasBrackets;
            end = hasBrackets ? blocks.behindBrackets(end + 1) : end + (hasName ? 2 : 1);
        }
        return end;
    }

    /** {@code `table`.`column`.`field`} */
    private int endOfPath(int token) {
        int end = token + 1;
        while (end + 1 < tokens.size()
                && tokens.get(end).isSymbol(".")
                && tokens.get(end + 1).isIdentifier()) {
            end += 2;
        }
        return end;
    }

    private boolean hasQuery(int from, int to) {
        return tokens.subList(from, to).stream().anyMatch(token -> token.isWord("SELECT"));
    }

    private String text(int from, int to) {
        return from >= to
                ? ""
                : text.substring(tokens.get(from).start(), tokens.get(to - 1).end());
    }

    private List<int[]> listed(int from, int to) {
        List<int[]> items = new ArrayList<>();
        int start = from;
        for (int i = from; i <= to; i++) {
            if (i == to || (tokens.get(i).isSymbol(",") && blocks.depth(i) == blocks.depth(from))) {
                items.add(new int[] {start, i});
                start = i + 1;
            }
        }
        return items;
    }

    /** One query, whose groups become a table. */
    private final class Rewriting {
        private final Block block;
        private final String table;
        private final List<int[]> keys;
        /** What the table has, with the names of its columns. */
        private final Map<String, String> columns = new LinkedHashMap<>();

        Rewriting(Block block) {
            this.block = block;
            this.table = "`groups of " + block.select() + "`";
            this.keys = listed(block.clauses().get("GROUP") + 2, block.from("HAVING", "WINDOW"));
        }

        String text() {
            int first = block.select() + 1;
            while (tokens.get(first).isWord("DISTINCT") || tokens.get(first).isWord("ALL")) {
                first++;
            }
            List<String> items = new ArrayList<>();
            for (int[] item : listed(first, block.from("FROM"))) {
                items.add(item(item[0], item[1], items.size()));
            }
            boolean filters = block.clauses().containsKey("HAVING");
            int having = block.from("HAVING", "WINDOW");
            int window = block.from("WINDOW");
            String where = filters ? " WHERE " + over(having + 1, window) : "";
            String order = over(block.end(), endOfOrder(block));
            List<String> inside = new ArrayList<>();
            columns.forEach((expression, name) -> inside.add(expression + " AS " + name));
            return text.substring(0, tokens.get(block.select()).start())
                    + SubqueriesOfGroups.this.text(block.select(), first) + " " + String.join(", ", items)
                    + " FROM (SELECT " + String.join(", ", inside) + " "
                    + SubqueriesOfGroups.this.text(block.from("FROM"), having) + " "
                    + SubqueriesOfGroups.this.text(window, block.end()) + ") AS " + table + where + " " + order
                    + rest();
        }

        private String rest() {
            int end = endOfOrder(block);
            return end < tokens.size() ? " " + text.substring(tokens.get(end).start()) : "";
        }

        private String item(int from, int to, int ordinal) {
            boolean isNamed = to - from > 2 && tokens.get(to - 2).isWord("AS");
            boolean isColumn = tokens.get(from).kind() == SqlToken.Kind.QUOTED_IDENTIFIER && endOfPath(from) == to;
            String name = isNamed || isColumn ? tokens.get(to - 1).text() : "`EXPR$" + ordinal + "`";
            return over(from, isNamed ? to - 2 : to) + " AS " + name;
        }

        /** An expression over the table instead of the query. */
        private String over(int from, int to) {
            StringBuilder out = new StringBuilder();
            int i = from;
            while (i < to) {
                int end = endOfColumn(i, to);
                if (end > i) {
                    String column = SubqueriesOfGroups.this.text(i, end);
                    out.append(table)
                            .append('.')
                            .append(columns.computeIfAbsent(column, key -> "`c" + columns.size() + "`"));
                } else {
                    end = endOfType(i);
                    out.append(SubqueriesOfGroups.this.text(i, end));
                }
                if (end < to) {
                    int gap = tokens.get(end - 1).end();
                    out.append(text, gap, tokens.get(end).start());
                }
                i = end;
            }
            return out.toString();
        }

        /** The end of what the query has to compute; 0 if nothing of that begins here. */
        private int endOfColumn(int token, int to) {
            for (int[] key : keys) {
                int end = token + key[1] - key[0];
                if (end <= to && isKey(token, key)) {
                    return end;
                }
            }
            if (!blocks.isIn(token, block) && token < block.end()) {
                return blocks.refersTo(block, token) ? endOfPath(token) : 0;
            }
            int end = endOfPath(token);
            if (isCall(end - 1)) {
                end = endOfCall(end - 1);
                return hasQuery(token, end) && !isAggregate(token) ? 0 : end;
            }
            return end > token + 1 && tokens.get(token).isIdentifier() ? end : 0;
        }

        private boolean isKey(int token, int[] key) {
            boolean refers = false;
            for (int i = 0; i < key[1] - key[0]; i++) {
                if (!tokens.get(token + i).text().equals(tokens.get(key[0] + i).text())) {
                    return false;
                }
                refers |= blocks.refersTo(block, token + i);
            }
            return refers;
        }

        /** Copies {@code AS DECIMAL(10, 2)} as a whole: it is no call. */
        private int endOfType(int token) {
            boolean isType =
                    tokens.get(token).isWord("AS") && tokens.get(token + 1).kind() == SqlToken.Kind.WORD;
            boolean hasSize = isType && tokens.get(token + 2).isSymbol("(");
            return hasSize ? blocks.behindBrackets(token + 2) : token + 1;
        }
    }
}
