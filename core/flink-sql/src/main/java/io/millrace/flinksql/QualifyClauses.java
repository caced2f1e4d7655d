package io.millrace.flinksql;

import io.millrace.flinksql.QueryBlocks.Block;
import io.millrace.flinksql.QueryBlocks.Item;
import io.millrace.flinksql.QueryBlocks.Range;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlLexer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Rewrites the {@code QUALIFY} clauses that Flink 2.3 converts wrongly (CALCITE-6691). If the condition repeats a computed
 * select item, Calcite evaluates all of it over the select list, but leaves its other columns numbered as in the input. It then
 * reads the wrong columns, or fails. After {@code GROUP BY} it fails on aggregates in the condition, and with a
 * ClassCastException if only keys and aggregates are selected. So the condition becomes a column of a subquery:
 *
 * <pre>
 * SELECT MAX(`t`.`a`) OVER `w` AS `m` FROM `t` AS `t` WINDOW … QUALIFY `t`.`a` = MAX(`t`.`a`) OVER `w`
 * SELECT `q`.`m` AS `m` FROM (SELECT MAX(`t`.`a`) OVER `w` AS `m`, `t`.`a` = MAX(`t`.`a`) OVER `w` AS `c` FROM `t` AS `t` WINDOW …) AS `q`
 *   WHERE `q`.`c`
 * </pre>
 */
final class QualifyClauses {
    private static final String TABLE = "`qualified rows`";

    /** Calcite's name for this column, so that a query that it converts correctly keeps its plan. */
    private static final String CONDITION = "QualifyExpression";

    private static final Set<String> DIRECTIONS = Set.of("ASC", "DESC", "NULLS", "FIRST", "LAST");
    private static final Set<String> LIMITS = Set.of("LIMIT", "OFFSET", "FETCH");

    private final String text;
    private final List<Token> tokens;
    private final QueryBlocks blocks;

    private QualifyClauses(String text) {
        this.text = text;
        this.tokens = SqlLexer.tokens(text);
        this.blocks = new QueryBlocks(tokens);
    }

    /** @param query validated and written by Flink, see {@link QueryBlocks}; returned unchanged if no clause needs it */
    static String rewrite(String query) {
        QualifyClauses clauses = new QualifyClauses(query);
        for (Block block : clauses.blocks.list()) {
            if (block.clauses().containsKey("QUALIFY") && clauses.isMisread(block)) {
                return rewrite(clauses.asSubquery(block));
            }
        }
        return query;
    }

    private boolean isMisread(Block block) {
        List<String> condition = words(condition(block));
        List<String> rest = new ArrayList<>(condition);
        List<List<String>> computed = blocks.items(block).stream()
                .map(Item::expression)
                .filter(expression -> !blocks.isColumn(expression) && expression.to() - expression.from() > 1)
                .map(this::words)
                .sorted(Comparator.comparingInt(words -> -words.size()))
                .toList();
        boolean repeatsItem = false;
        for (List<String> item : computed) {
            // The same window can be written by name or in full, so only the function is compared.
            List<String> call = item.contains("OVER") ? item.subList(0, item.indexOf("OVER") + 1) : item;
            repeatsItem |= Collections.indexOfSubList(condition, call) >= 0;
            for (int at = Collections.indexOfSubList(rest, item);
                    at >= 0;
                    at = Collections.indexOfSubList(rest, item)) {
                rest.subList(at, at + item.size()).clear();
            }
        }
        boolean readsInput = rest.contains(".") || rest.contains("OVER");
        return readsInput && (repeatsItem || block.clauses().containsKey("GROUP"));
    }

    private String asSubquery(Block block) {
        Map<String, Range> columns = new LinkedHashMap<>();
        List<String> selected = new ArrayList<>();
        for (Item item : blocks.items(block)) {
            selected.add(add(columns, item.name(), item.expression()) + " AS " + SqlDialect.FLINK.quoted(item.name()));
        }
        String where = add(columns, CONDITION, condition(block));
        StringBuilder order = new StringBuilder();
        int position = tokens.get(block.end() - 1).end();
        for (Range key : sortKeys(block)) {
            if (IntStream.range(key.from(), key.to()).anyMatch(token -> namesTable(block, token))) {
                order.append(text, position, tokens.get(key.from()).start()).append(sortColumn(columns, key));
                position = tokens.get(key.to() - 1).end();
            }
        }
        List<String> inner = new ArrayList<>();
        columns.forEach(
                (name, expression) -> inner.add("(" + text(expression) + ") AS " + SqlDialect.FLINK.quoted(name)));
        int afterSelect = tokens.get(block.select()).end();
        Token next = tokens.get(blocks.afterHints(block));
        String hints = text.substring(afterSelect, next.start()); // they name the tables, which move into the subquery
        return text.substring(0, afterSelect) + (next.is("DISTINCT") ? " DISTINCT " : " ")
                + String.join(", ", selected)
                + " FROM (SELECT" + hints + String.join(", ", inner) + " "
                + text(new Range(block.from("FROM"), block.from("QUALIFY")))
                + ") AS " + TABLE + " WHERE " + where + order + text.substring(position);
    }

    /** Adds a column to the subquery under a unique name, and returns the outer query's reference to it. */
    private static String add(Map<String, Range> columns, String name, Range expression) {
        String unique = name;
        while (columns.putIfAbsent(unique, expression) != null) {
            unique += "0";
        }
        return TABLE + "." + SqlDialect.FLINK.quoted(unique);
    }

    /** A selected column is reused, because {@code SELECT DISTINCT} can only be sorted by those. */
    private String sortColumn(Map<String, Range> columns, Range key) {
        for (Map.Entry<String, Range> column : columns.entrySet()) {
            if (text(column.getValue()).equals(text(key))) {
                return TABLE + "." + SqlDialect.FLINK.quoted(column.getKey());
            }
        }
        return add(columns, "SortKey", key);
    }

    private boolean namesTable(Block block, int token) {
        return block.aliases().contains(tokens.get(token).value())
                && token + 1 < tokens.size()
                && tokens.get(token + 1).is(".");
    }

    private Range condition(Block block) {
        return new Range(block.from("QUALIFY") + 1, block.end());
    }

    /** The expressions of the {@code ORDER BY} that follows a query, without their directions. */
    private List<Range> sortKeys(Block block) {
        if (block.end() == tokens.size() || !tokens.get(block.end()).is("ORDER")) {
            return List.of();
        }
        int depth = blocks.depth(block.select());
        int end = block.end();
        while (end < tokens.size()
                && (blocks.depth(end) > depth || (blocks.depth(end) == depth && !LIMITS.contains(word(end))))) {
            end++;
        }
        List<Range> keys = new ArrayList<>();
        for (Range key : blocks.split(block.end() + 2, end)) {
            int to = key.to();
            while (DIRECTIONS.contains(word(to - 1))) {
                to--;
            }
            keys.add(new Range(key.from(), to));
        }
        return keys;
    }

    /** Without parentheses, which Flink writes or omits by precedence. */
    private List<String> words(Range range) {
        return IntStream.range(range.from(), range.to())
                .mapToObj(this::word)
                .filter(word -> !word.equals("(") && !word.equals(")"))
                .toList();
    }

    private String word(int token) {
        return tokens.get(token).text();
    }

    private String text(Range range) {
        return text.substring(
                tokens.get(range.from()).start(), tokens.get(range.to() - 1).end());
    }
}
