package io.millrace.flinksql;

import io.millrace.flinksql.QueryBlocks.Block;
import io.millrace.flinksql.QueryBlocks.Range;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlLexer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
 *
 * <p>A key with such a subquery is first selected by a query before the grouping.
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

    /** Begins the name of a table of rows before the grouping. Its columns have generated names. */
    static final String ROWS = "rows of ";

    private final String text;
    private final List<Token> tokens;
    private final QueryBlocks blocks;

    private SubqueriesOfGroups(String text) {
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
        SubqueriesOfGroups subqueries = new SubqueriesOfGroups(query);
        for (Block block : subqueries.blocks.list()) {
            if (subqueries.hasSubqueryInKey(block)) {
                return subqueries.withKeysSelected(block);
            } else if (subqueries.isAsked(block)) {
                return subqueries.new Rewriting(block).text();
            }
        }
        return null;
    }

    private List<Range> keys(Block block) {
        return blocks.split(block.from("GROUP") + 2, block.from("HAVING", "WINDOW", "QUALIFY"));
    }

    private boolean hasSubqueryInKey(Block block) {
        return block.clauses().containsKey("GROUP")
                && IntStream.range(block.from("GROUP"), block.from("HAVING", "WINDOW", "QUALIFY"))
                        .anyMatch(i -> !blocks.isIn(i, block) && blocks.refersTo(block, i));
    }

    /** The query over a table of its rows, which has the keys with subqueries and the columns in use. */
    private String withKeysSelected(Block block) {
        String table = "`" + ROWS + block.select() + "`";
        List<Range> keys = new ArrayList<>();
        keys(block).forEach(key -> addKeysWithQuery(key, keys));
        Map<String, String> columns = new LinkedHashMap<>();
        Mapping mapping = (token, to) -> {
            for (Range key : keys) {
                if (token + key.length() <= to && isSameText(token, key)) {
                    return token + key.length();
                }
            }
            return blocks.refersTo(block, token) || blocks.ordersBy(block, token) ? token + 3 : 0;
        };
        String list = selectList(block, (from, to) -> mapped(from, to, mapping, table, columns));
        String groups = mapped(block.from("GROUP"), endOfOrder(block), mapping, table, columns);
        return text.substring(0, tokens.get(block.select()).start()) + list + " FROM (SELECT " + named(columns) + " "
                + text(block.from("FROM"), block.from("GROUP")) + ") AS " + table + " " + groups + rest(block);
    }

    /** Looks into grouping sets. */
    private void addKeysWithQuery(Range key, List<Range> keys) {
        if (!hasQuery(key.from(), key.to())) {
            return;
        }
        Token first = tokens.get(key.from());
        int open = key.from() + (first.is("GROUPING") ? 2 : first.is("ROLLUP") || first.is("CUBE") ? 1 : 0);
        boolean isList = tokens.get(open).is("(")
                && Brackets.closing(tokens, open) + 1 == key.to()
                && !tokens.get(open + 1).is("SELECT")
                && !tokens.get(open + 1).is("WITH");
        if (isList) {
            blocks.split(open + 1, key.to() - 1).forEach(inner -> addKeysWithQuery(inner, keys));
        } else {
            keys.add(key);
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
        boolean isOrdered = end < tokens.size() && tokens.get(end).is("ORDER");
        while (isOrdered && end < tokens.size() && blocks.depth(end) >= blocks.depth(block.select())) {
            end++;
        }
        return end;
    }

    // ---- parts of expressions: each is given by the token behind it

    private boolean isCall(int token) {
        Token name = tokens.get(token);
        return token + 1 < tokens.size()
                && tokens.get(token + 1).is("(")
                && name.isLabel()
                && !(name.kind() == Token.Kind.WORD && KEYWORDS.contains(upper(name)));
    }

    private boolean isAggregate(int token) {
        return isCall(token) && AGGREGATES.contains(upper(tokens.get(token)));
    }

    private static String upper(Token token) {
        return token.text().toUpperCase(Locale.ROOT);
    }

    private int endOfCall(int name) {
        int end = Brackets.closing(tokens, name + 1) + 1;
        while (end < tokens.size() && SUFFIXES.contains(upper(tokens.get(end)))) {
            boolean hasBrackets = end + 1 < tokens.size() && tokens.get(end + 1).is("(");
            boolean hasName = tokens.get(end).is("OVER") && !hasBrackets;
            end = hasBrackets ? Brackets.closing(tokens, end + 1) + 1 : end + (hasName ? 2 : 1);
        }
        return end;
    }

    /** {@code `table`.`column`.`field`} */
    private int endOfPath(int token) {
        int end = token + 1;
        while (end + 1 < tokens.size()
                && tokens.get(end).is(".")
                && tokens.get(end + 1).isLabel()) {
            end += 2;
        }
        return end;
    }

    private boolean hasQuery(int from, int to) {
        return tokens.subList(from, to).stream().anyMatch(token -> token.is("SELECT"));
    }

    private String text(int from, int to) {
        return from >= to
                ? ""
                : text.substring(tokens.get(from).start(), tokens.get(to - 1).end());
    }

    private boolean isSameText(int token, Range key) {
        return IntStream.range(0, key.length())
                .allMatch(i -> tokens.get(token + i)
                        .text()
                        .equals(tokens.get(key.from() + i).text()));
    }

    /** From {@code SELECT} to before {@code FROM}, with other expressions under the same names. */
    private String selectList(Block block, BiFunction<Integer, Integer, String> expression) {
        return text(block.select(), blocks.firstItem(block)) + " "
                + blocks.items(block).stream()
                        .map(item -> expression.apply(
                                        item.expression().from(),
                                        item.expression().to()) + " AS " + SqlDialect.FLINK.quoted(item.name()))
                        .collect(Collectors.joining(", "));
    }

    private interface Mapping {
        /** The end of the expression at a token, if an inner query is to compute it; otherwise 0. */
        int endOfColumn(int token, int to);
    }

    /** @param columns gets what the table has to select, with the names of its columns */
    private String mapped(int from, int to, Mapping mapping, String table, Map<String, String> columns) {
        StringBuilder out = new StringBuilder();
        int i = from;
        while (i < to) {
            int end = mapping.endOfColumn(i, to);
            if (end > i) {
                out.append(table)
                        .append('.')
                        .append(columns.computeIfAbsent(text(i, end), key -> "`c" + columns.size() + "`"));
            } else {
                end = endOfType(i);
                out.append(text(i, end));
            }
            if (end < to) {
                out.append(text, tokens.get(end - 1).end(), tokens.get(end).start());
            }
            i = end;
        }
        return out.toString();
    }

    /** Copies {@code AS DECIMAL(10, 2)} as a whole: it is no call. */
    private int endOfType(int token) {
        boolean isType = tokens.get(token).is("AS") && tokens.get(token + 1).kind() == Token.Kind.WORD;
        boolean hasSize = isType && tokens.get(token + 2).is("(");
        return hasSize ? Brackets.closing(tokens, token + 2) + 1 : token + 1;
    }

    private static String named(Map<String, String> columns) {
        List<String> list = new ArrayList<>();
        columns.forEach((expression, name) -> list.add(expression + " AS " + name));
        return String.join(", ", list);
    }

    private String rest(Block block) {
        int end = endOfOrder(block);
        return end < tokens.size() ? " " + text.substring(tokens.get(end).start()) : "";
    }

    /** One query, whose groups become a table. */
    private final class Rewriting {
        private final Block block;
        private final String table;
        private final List<Range> keys;
        /** What the table has, with the names of its columns. */
        private final Map<String, String> columns = new LinkedHashMap<>();

        Rewriting(Block block) {
            this.block = block;
            this.table = "`groups of " + block.select() + "`";
            this.keys = keys(block);
        }

        String text() {
            String list = selectList(block, this::over);
            boolean filters = block.clauses().containsKey("HAVING");
            int having = block.from("HAVING", "WINDOW");
            int window = block.from("WINDOW");
            String where = filters ? " WHERE " + over(having + 1, window) : "";
            String order = over(block.end(), endOfOrder(block));
            return text.substring(0, tokens.get(block.select()).start()) + list
                    + " FROM (SELECT " + named(columns) + " "
                    + SubqueriesOfGroups.this.text(block.from("FROM"), having) + " "
                    + SubqueriesOfGroups.this.text(window, block.end()) + ") AS " + table + where + " " + order
                    + rest(block);
        }

        /** An expression over the table instead of the query. */
        private String over(int from, int to) {
            return mapped(from, to, this::endOfColumn, table, columns);
        }

        /** The end of what the query has to compute; 0 if nothing of that begins here. */
        private int endOfColumn(int token, int to) {
            for (Range key : keys) {
                int end = token + key.length();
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
            return end > token + 1 && tokens.get(token).isLabel() ? end : 0;
        }

        private boolean isKey(int token, Range key) {
            return isSameText(token, key)
                    && IntStream.range(token, token + key.length()).anyMatch(i -> blocks.refersTo(block, i));
        }
    }
}
