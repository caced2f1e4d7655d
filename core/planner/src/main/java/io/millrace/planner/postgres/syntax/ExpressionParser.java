package io.millrace.planner.postgres.syntax;

import io.millrace.plan.spec.Exclusion;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Expr.Subquery.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses operators by the precedence of PostgreSQL's manual. {@link OperandParser} parses what stands between them. */
final class ExpressionParser {
    /** From the weakest. */
    enum Level {
        OR,
        AND,
        NOT,
        IS,
        COMPARISON,
        /** {@code BETWEEN}, {@code IN}, {@code LIKE}, {@code ILIKE} and {@code SIMILAR TO}. */
        MEMBERSHIP,
        /** Any other operator, such as {@code ||} and {@code ->}. */
        OTHER,
        SUM,
        PRODUCT,
        POWER,
        AT_TIME_ZONE,
        COLLATE,
        SIGN;

        Level next() {
            return List.of(values()).get(List.of(values()).indexOf(this) + 1);
        }
    }

    private static final Set<String> MEMBERSHIP = Set.of("between", "in", "like", "ilike", "similar");

    private final Tokens in;
    private final QueryParser queries;
    private final OperandParser operands;

    ExpressionParser(Tokens in, QueryParser queries) {
        this.in = in;
        this.queries = queries;
        this.operands = new OperandParser(in, this, queries);
    }

    Expr expression() {
        return expression(Level.OR);
    }

    /** An expression without operators below a level, outside of parentheses. */
    Expr expression(Level lowest) {
        return in.nested(() -> {
            Expr left = prefixed();
            for (Level level = level(); level != null && level.compareTo(lowest) >= 0; level = level()) {
                left = infix(left, level);
                if (level == Level.COMPARISON && level() == level && !(left instanceof Expr.Quantified)) {
                    throw in.peek().at().error("Comparisons cannot be chained", "Use AND, or parentheses.");
                }
            }
            return left;
        });
    }

    OperandParser operands() {
        return operands;
    }

    private Expr prefixed() {
        Token first = in.peek();
        if (in.accept("not")) {
            return operator(first.at(), "not", expression(Level.NOT));
        } else if (in.accept("-") || in.accept("+")) {
            Expr value = expression(Level.SIGN);
            // The sign is a part of a number, so that the smallest integer is one.
            return first.is("-")
                            && value instanceof Expr.Literal number
                            && !number.isString()
                            && number.text().matches("[\\d.].*")
                    ? new Expr.Literal(in.since(first.at()), "-" + number.text(), false)
                    : operator(first.at(), first.text(), value);
        } else if (level() == Level.OTHER) {
            return operator(first.at(), symbol(), expression(Level.SUM));
        }
        return operands.operand();
    }

    /** That of the operator which comes next; null if none does. */
    private @Nullable Level level() {
        Token token = in.peek();
        if (token.kind() != Token.Kind.WORD && !Lexer.isOperator(token)) {
            return null;
        }
        return switch (token.text()) {
            case "or" -> Level.OR;
            case "and" -> Level.AND;
            case "is", "isnull", "notnull" -> Level.IS;
            case "=", "<>", "!=", "<", ">", "<=", ">=" -> Level.COMPARISON;
            case "between", "in", "like", "ilike", "similar" -> Level.MEMBERSHIP;
            case "not" -> MEMBERSHIP.stream().anyMatch(in.peek(1)::is) ? Level.MEMBERSHIP : null;
            case "+", "-" -> Level.SUM;
            case "*", "/", "%" -> Level.PRODUCT;
            case "^" -> Level.POWER;
            case "at" -> in.is("at", "time", "zone") ? Level.AT_TIME_ZONE : null;
            case "collate" -> Level.COLLATE;
            case "operator" ->
                in.peek(1).is("(")
                                && (Lexer.isOperator(in.peek(2))
                                        || (in.peek(3).is(".") && Lexer.isOperator(in.peek(4))))
                        ? Level.OTHER
                        : null;
            default -> Lexer.isOperator(token) ? Level.OTHER : null;
        };
    }

    private Expr infix(Expr left, Level level) {
        if (level == Level.IS) {
            return test(left);
        } else if (level == Level.MEMBERSHIP) {
            return membership(left);
        } else if (level == Level.COLLATE) {
            return collated(left);
        } else if (in.accept("at", "time", "zone")) {
            return call(left.at(), "timezone", expression(level.next()), left);
        }
        String symbol = symbol();
        if (isQuantifier()) {
            return quantified(left, symbol);
        }
        Expr right = expression(level.next());
        List<Expr> children = new ArrayList<>(List.of(left, right));
        while ((level == Level.OR || level == Level.AND) && in.accept(symbol)) {
            children.add(expression(level.next()));
        }
        return new Expr.Operator(in.since(left.at()), symbol, children);
    }

    /** Takes an operator, which may have a schema: {@code OPERATOR(pg_catalog.+)}. */
    private String symbol() {
        if (in.accept("operator", "(")) {
            if (!in.accept("pg_catalog", ".") && !in.accept("public", ".") && !Lexer.isOperator(in.peek())) {
                throw in.unexpected("pg_catalog");
            }
            String symbol = symbol();
            in.expect(")");
            return symbol;
        }
        String written = in.take().text();
        return written.equals("!=") ? "<>" : written;
    }

    private Expr collated(Expr value) {
        in.expect("collate");
        Span name = in.peek().at();
        String collation = TypeName.collation(in);
        return new Expr.Operator(
                in.since(value.at()), "collate", List.of(value, new Expr.Literal(in.since(name), collation, true)));
    }

    private Expr test(Expr value) {
        Span start = value.at();
        Token verb = in.take();
        boolean isNegated = verb.is("notnull") || (verb.is("is") && in.accept("not"));
        if (!verb.is("is") || in.accept("null")) {
            return operator(start, isNegated ? "is not null" : "is null", value);
        } else if (in.accept("unknown")) {
            return operator(start, isNegated ? "is not null" : "is null", operator(start, "not", value));
        } else if (in.isAny("true", "false")) {
            return negated(isNegated, operator(start, "is " + in.take().text(), value));
        } else if (in.accept("distinct", "from")) {
            return negated(isNegated, operator(start, "is distinct from", value, expression(Level.COMPARISON)));
        }
        throw in.unexpected("NULL, TRUE, FALSE, UNKNOWN or DISTINCT FROM");
    }

    private Expr membership(Expr value) {
        boolean isNegated = in.accept("not");
        Token verb = in.take();
        if (verb.is("between")) {
            return negated(isNegated, between(value));
        } else if (verb.is("in")) {
            return negated(isNegated, in(value));
        } else if (verb.is("similar")) {
            in.expect("to");
        }
        String symbol = (isNegated ? "!" : "") + (verb.is("like") ? "~~" : "~~*");
        if (isQuantifier() && !verb.is("similar")) {
            return quantified(value, symbol);
        }
        Expr pattern = expression(Level.OTHER);
        Expr escape = in.accept("escape") ? expression(Level.OTHER) : new Expr.Literal(verb.at(), "\\", true);
        return verb.is("similar")
                ? operator(
                        value.at(),
                        isNegated ? "!~" : "~",
                        value,
                        call(pattern.at(), "similar_to_escape", pattern, escape))
                : operator(value.at(), symbol, value, pattern, escape);
    }

    private Expr between(Expr value) {
        boolean isSymmetric = !in.accept("asymmetric") && in.accept("symmetric");
        Expr low = expression(Level.OTHER);
        in.expect("and");
        Expr high = expression(Level.OTHER);
        return isSymmetric
                ? operator(value.at(), "or", within(value, low, high), within(value, high, low))
                : within(value, low, high);
    }

    private Expr within(Expr value, Expr first, Expr last) {
        return operator(
                value.at(), "and", operator(value.at(), ">=", value, first), operator(value.at(), "<=", value, last));
    }

    private Expr in(Expr value) {
        Span open = in.peek().at();
        Query query = queries.optionalSubquery();
        if (query != null) {
            return new Expr.Quantified(in.since(value.at()), "=", false, value, in.subquery(open, Use.ROWS, query));
        }
        List<Expr> children = new ArrayList<>(List.of(value));
        children.addAll(in.inParentheses(() -> in.list(this::expression)));
        return new Expr.Operator(in.since(value.at()), "in", children);
    }

    private boolean isQuantifier() {
        return in.isAny("any", "some", "all") && in.peek(1).is("(");
    }

    private Expr quantified(Expr left, String symbol) {
        Token quantifier = in.take();
        Query query = queries.optionalSubquery();
        Expr right = query == null ? in.inParentheses(this::expression) : in.subquery(quantifier.at(), Use.ROWS, query);
        return new Expr.Quantified(in.since(left.at()), symbol, quantifier.is("all"), left, right);
    }

    private Expr negated(boolean isNegated, Expr condition) {
        return isNegated ? operator(condition.at(), "not", condition) : condition;
    }

    /** It ends with the last token that was taken. */
    Expr operator(Span start, String symbol, Expr... children) {
        return new Expr.Operator(in.since(start), symbol, List.of(children));
    }

    Expr.Call call(Span start, String name, Expr... arguments) {
        return new Expr.Call(in.since(start), name, List.of(arguments), Expr.Modifiers.NONE);
    }

    Expr.SortKey sortKey() {
        Expr value = expression();
        boolean isDescending =
                !in.accept("asc") && !in.accept("using", "<") && (in.accept("desc") || in.accept("using", ">"));
        in.refuse("using", "This operator after USING", "Write ASC or DESC.");
        boolean isNullFirst = in.accept("nulls", "first") || (!in.accept("nulls", "last") && isDescending);
        return new Expr.SortKey(value, isDescending, isNullFirst);
    }

    List<Expr.SortKey> optionalOrder() {
        return in.accept("order", "by") ? in.list(this::sortKey) : List.of();
    }

    /** The definition of a window, in its parentheses. */
    Expr.Window window() {
        Span start = in.peek().at();
        in.expect("(");
        String base = Tokens.isIdentifier(in.peek()) && !in.isAny("partition", "rows", "range", "groups")
                ? in.identifier()
                : null;
        List<Expr> partition = in.accept("partition", "by") ? in.list(this::expression) : List.of();
        List<Expr.SortKey> order = optionalOrder();
        Expr.Frame frame = in.isAny("rows", "range", "groups") ? frame() : null;
        in.expect(")");
        return new Expr.Window(in.since(start), base, partition, order, frame);
    }

    private Expr.Frame frame() {
        Token unit = in.take();
        boolean hasEnd = in.accept("between");
        Expr.Bound start = bound();
        if (hasEnd) {
            in.expect("and");
        }
        Expr.Bound end = hasEnd ? bound() : new Expr.Bound(0, null);
        if (start.direction() > end.direction()
                || start.equals(new Expr.Bound(1, null))
                || end.equals(new Expr.Bound(-1, null))) {
            throw in.since(unit.at()).error("This frame starts after its end", null);
        }
        return new Expr.Frame(Expr.Frame.Unit.valueOf(unit.text().toUpperCase(Locale.ROOT)), start, end, exclusion());
    }

    private Exclusion exclusion() {
        if (!in.accept("exclude")) {
            return Exclusion.NO_OTHERS;
        }
        for (Exclusion each : Exclusion.values()) {
            if (in.accept(each.name().toLowerCase(Locale.ROOT).split("_"))) {
                return each;
            }
        }
        throw in.unexpected("CURRENT ROW, GROUP, TIES or NO OTHERS");
    }

    private Expr.Bound bound() {
        if (in.accept("current", "row")) {
            return new Expr.Bound(0, null);
        }
        Expr offset = in.accept("unbounded") ? null : expression(Level.NOT);
        if (!in.isAny("preceding", "following")) {
            throw in.unexpected("PRECEDING or FOLLOWING");
        }
        return new Expr.Bound(in.take().is("preceding") ? -1 : 1, offset);
    }
}
