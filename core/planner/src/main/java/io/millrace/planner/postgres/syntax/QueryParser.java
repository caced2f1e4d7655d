package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses queries. */
final class QueryParser {
    private static final int MAX_GROUPING_SETS = 4096;

    private final Tokens in;
    private final ExpressionParser expressions;
    private final boolean isInMatch;

    /** Where a parenthesis has turned out not to enclose a query; trying those again would take exponential time. */
    private final Set<Integer> notQueries = new HashSet<>();

    QueryParser(Tokens in) {
        this(in, false);
    }

    QueryParser(Tokens in, boolean isInMatch) {
        this.isInMatch = isInMatch;
        this.in = in;
        this.expressions = new ExpressionParser(in, this);
    }

    ExpressionParser expressions() {
        return expressions;
    }

    /** Whether it parses the expressions of {@code MATCH_RECOGNIZE}. */
    boolean isInMatch() {
        return isInMatch;
    }

    Query query() {
        Span start = in.peek().at();
        if (!in.accept("with")) {
            return sorted(start, union());
        }
        boolean isRecursive = in.accept("recursive");
        List<Query.CommonTable> tables = in.list(this::commonTable);
        Query query = sorted(in.peek().at(), union());
        return new Query.With(in.since(start), isRecursive, tables, query);
    }

    /** A query in parentheses; null if something else is next, such as an expression or a join that begins with one. */
    @Nullable
    Query optionalSubquery() {
        int open = 0;
        while (in.peek(open).is("(")) {
            open++;
        }
        int position = in.position();
        if (open == 0
                || Stream.of("select", "with", "values", "table").noneMatch(in.peek(open)::is)
                || notQueries.contains(position)) {
            return null;
        }
        try {
            return in.inParentheses(this::query);
        } catch (Refusal e) {
            if (open == 1) {
                throw e;
            }
            notQueries.add(position);
            in.rewind(position);
            return null;
        }
    }

    Query.CommonTable commonTable() {
        Span at = in.peek().at();
        String name = in.identifier();
        List<String> columns = in.optionalNames();
        in.expect("as");
        var unused = in.accept("not", "materialized") || in.accept("materialized");
        Query query = in.inParentheses(this::query);
        in.refuse("search", "SEARCH in a recursive query", null);
        in.refuse("cycle", "CYCLE in a recursive query", "Use UNION, which ends a cycle, or limit the depth.");
        return new Query.CommonTable(at, name, columns, query);
    }

    private Query sorted(Span start, Query query) {
        List<Expr.SortKey> order = expressions.optionalOrder();
        Expr limit = optionalLimit();
        boolean keepsTies = limit != null && in.accept("with", "ties");
        Expr offset = null;
        if (in.accept("offset")) {
            offset = expressions.expression();
            var unused = in.accept("row") || in.accept("rows");
            limit = limit == null ? optionalLimit() : limit;
            keepsTies |= limit != null && in.accept("with", "ties");
        }
        if (keepsTies && order.isEmpty()) {
            throw in.since(start).error("WITH TIES needs an ORDER BY", null);
        }
        in.refuse("for", "Locking rows", "Remove the clause.");
        if (order.isEmpty() && limit == null && offset == null) {
            return query;
        } else if (order.isEmpty()
                && query instanceof Query.Sorted inner
                && inner.limit() == null
                && inner.offset() == null) {
            return new Query.Sorted(in.since(start), inner.query(), inner.order(), limit, offset, keepsTies);
        }
        return new Query.Sorted(in.since(start), query, order, limit, offset, keepsTies);
    }

    private @Nullable Expr optionalLimit() {
        if (in.accept("limit")) {
            return in.accept("all") ? null : expressions.expression();
        } else if (!in.accept("fetch", "first") && !in.accept("fetch", "next")) {
            return null;
        }
        Expr count = in.isAny("row", "rows") ? new Expr.Literal(in.peek().at(), "1", false) : expressions.expression();
        if (!in.accept("row")) {
            in.expect("rows");
        }
        if (!in.is("with", "ties")) {
            in.expect("only");
        }
        return count;
    }

    private Query union() {
        Query left = intersection();
        while (in.isAny("union", "except")) {
            left = combined(left, this::intersection);
        }
        return left;
    }

    private Query intersection() {
        Query left = primary();
        while (in.is("intersect")) {
            left = combined(left, this::primary);
        }
        return left;
    }

    private Query combined(Query left, Supplier<Query> right) {
        Token operator = in.take();
        boolean isAll = !in.accept("distinct") && in.accept("all");
        return new Query.SetOperation(
                operator.at(), operator.text().toUpperCase(Locale.ROOT), isAll, left, right.get());
    }

    private Query primary() {
        Span start = in.peek().at();
        if (in.is("(")) {
            return in.inParentheses(this::query);
        } else if (in.accept("values")) {
            return new Query.Values(start, in.list(() -> in.inParentheses(() -> in.list(expressions::expression))));
        } else if (in.accept("table")) {
            Source table = new Source.Table(in.peek().at(), in.path(), null, Source.Alias.NONE);
            List<Query.Item> all = List.of(new Query.Item(new Expr.Star(start, List.of()), null));
            return new Query.Select(
                    start, false, List.of(), all, List.of(table), null, List.of(), false, null, Map.of());
        } else if (!in.accept("select")) {
            throw in.unexpected("a query");
        }
        return select(start);
    }

    private Query select(Span start) {
        List<Expr> distinctOn =
                in.accept("distinct", "on") ? in.inParentheses(() -> in.list(expressions::expression)) : List.of();
        boolean isDistinct = distinctOn.isEmpty() && !in.accept("all") && in.accept("distinct");
        // An empty list is common within EXISTS.
        List<Query.Item> items = in.is("from") ? List.of() : in.list(this::item);
        List<Source> from = in.accept("from") ? in.list(new SourceParser(in, this)::source) : List.of();
        Expr where = in.accept("where") ? expressions.expression() : null;
        boolean hasGroups = in.accept("group", "by");
        boolean hasDistinctSets = hasGroups && !in.accept("all") && in.accept("distinct");
        List<List<Expr>> groups = hasGroups ? product() : List.of();
        Expr having = in.accept("having") ? expressions.expression() : null;
        Map<String, Expr.Window> windows = new LinkedHashMap<>();
        for (boolean hasMore = in.accept("window"); hasMore; hasMore = in.accept(",")) {
            Span at = in.peek().at();
            String name = in.identifier();
            in.expect("as");
            if (windows.put(name, expressions.window()) != null) {
                throw at.error("Window '" + name + "' is defined twice", null);
            }
        }
        return new Query.Select(
                start, isDistinct, distinctOn, items, from, where, groups, hasDistinctSets, having, windows);
    }

    Query.Item item() {
        if (in.is("*")) {
            return new Query.Item(new Expr.Star(in.take().at(), List.of()), null);
        }
        Expr value = expressions.expression();
        return new Query.Item(value, in.accept("as") || isBareAlias() ? in.label() : null);
    }

    boolean isBareAlias() {
        return Tokens.isIdentifier(in.peek()) && !in.is("emit", "on");
    }

    /** The elements of {@code GROUP BY}: each combination of their sets is a set. */
    private List<List<Expr>> product() {

        Span start = in.peek().at();
        List<List<Expr>> sets = List.of(List.of());
        for (List<List<Expr>> element : in.list(this::groupingSets)) {
            sets = combinations(sets, element, start);
        }
        return sets;
    }

    private static List<List<Expr>> combinations(List<List<Expr>> left, List<List<Expr>> right, Span at) {
        if (left.size() * right.size() > MAX_GROUPING_SETS) {
            throw at.error("There are more than " + MAX_GROUPING_SETS + " grouping sets", null);
        }
        return left.stream()
                .flatMap(first -> right.stream()
                        .map(second ->
                                Stream.concat(first.stream(), second.stream()).toList()))
                .toList();
    }

    private List<List<Expr>> groupingSets() {
        Span start = in.peek().at();
        if (in.accept("grouping", "sets")) {
            return in.inParentheses(() -> in.list(this::groupingSets)).stream()
                    .flatMap(List::stream)
                    .toList();
        } else if (!in.is("rollup", "(") && !in.is("cube", "(")) {
            return List.of(groupingSet());
        }
        boolean isCube = in.take().is("cube");
        List<List<Expr>> sets = new ArrayList<>(List.of(List.of()));
        for (List<Expr> element : in.inParentheses(() -> in.list(this::groupingSet))) {
            sets.addAll(0, combinations(isCube ? sets : sets.subList(0, 1), List.of(element), start));
        }
        return sets;
    }

    private List<Expr> groupingSet() {
        if (in.accept("(", ")")) {
            return List.of();
        }
        return flattened(expressions.expression()).toList();
    }

    private static Stream<Expr> flattened(Expr value) {
        return value instanceof Expr.Operator row && row.symbol().equals("row")
                ? row.children().stream().flatMap(QueryParser::flattened)
                : Stream.of(value);
    }
}
