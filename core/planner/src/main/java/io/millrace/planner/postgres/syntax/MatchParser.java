package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.MatchClause.Skip;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the clauses of {@code MATCH_RECOGNIZE}. */
final class MatchParser {
    private final Tokens in;
    private final ExpressionParser expressions;

    MatchParser(Tokens in) {
        this.in = in;
        this.expressions = new QueryParser(in, true).expressions();
    }

    /** The word is not reserved, so it can also be an alias with a list of columns. */
    static boolean isNext(Tokens in) {
        return in.is("match_recognize", "(")
                && !in.peek(3).is(",")
                && !in.peek(3).is(")");
    }

    MatchClause clause() {
        List<Expr.Name> partition = in.accept("partition", "by") ? in.list(in::name) : List.of();
        in.expect("order", "by");
        List<Expr.SortKey> order = in.list(expressions::sortKey);
        List<Query.Item> measures = in.accept("measures") ? in.list(this::measure) : List.of();
        Span allRows = rowsPerMatch();
        Skip skip = in.accept("after") ? skip() : null;
        in.expect("pattern");
        RowPattern pattern = PatternParser.parse(in);
        Expr within = in.accept("within") ? expressions.expression() : null;
        List<MatchClause.Subset> subsets = in.accept("subset") ? in.list(this::subset) : List.of();
        in.expect("define");
        return new MatchClause(
                partition, order, measures, allRows, skip, pattern, within, subsets, in.list(this::definition));
    }

    private Query.Item measure() {
        Expr value = expressions.expression();
        in.expect("as");
        return new Query.Item(value, in.label());
    }

    private @Nullable Span rowsPerMatch() {
        Span start = in.peek().at();
        if (in.accept("all")) {
            in.expect("rows", "per", "match");
            var unused = in.accept("show", "empty", "matches")
                    || in.accept("omit", "empty", "matches")
                    || in.accept("with", "unmatched", "rows");
            return in.since(start);
        } else if (in.accept("one")) {
            in.expect("row", "per", "match");
        }
        return null;
    }

    private Skip skip() {
        in.expect("match", "skip");
        if (in.accept("past")) {
            in.expect("last", "row");
            return new Skip(Skip.Target.PAST_LAST_ROW, null);
        }
        in.expect("to");
        if (in.accept("next", "row")) {
            return new Skip(Skip.Target.TO_NEXT_ROW, null);
        }
        boolean hasKeyword = in.isAny("first", "last") && !in.peek(2).is("(");
        return new Skip(hasKeyword && in.take().is("first") ? Skip.Target.TO_FIRST : Skip.Target.TO_LAST, variable());
    }

    private MatchClause.Subset subset() {
        RowPattern.Variable union = variable();
        in.expect("=");
        return new MatchClause.Subset(union, in.inParentheses(() -> in.list(this::variable)));
    }

    private MatchClause.Definition definition() {
        RowPattern.Variable variable = variable();
        in.expect("as");
        return new MatchClause.Definition(variable, expressions.expression());
    }

    private RowPattern.Variable variable() {
        return new RowPattern.Variable(in.peek().at(), in.identifier());
    }
}
