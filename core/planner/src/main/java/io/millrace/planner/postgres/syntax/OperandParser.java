package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Expr.Subquery.Use;
import io.millrace.planner.postgres.syntax.ExpressionParser.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses literals, names, calls and the forms with keywords, and the subscripts and casts that follow them. */
final class OperandParser {
    private static final Set<String> SESSION_VALUES = Set.of(
            "current_date",
            "current_timestamp",
            "localtimestamp",
            "current_time",
            "localtime",
            "current_user",
            "session_user",
            "current_role",
            "current_schema",
            "current_catalog");

    /** Those whose names can have several words or a precision before the string of a literal. */
    private static final Set<String> LONG_TYPES = Set.of(
            "timestamp", "time", "timestamptz", "double", "character", "numeric", "decimal", "varchar", "interval");

    private final Tokens in;
    private final ExpressionParser expressions;
    private final QueryParser queries;

    OperandParser(Tokens in, ExpressionParser expressions, QueryParser queries) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
    }

    Expr operand() {
        Span start = in.peek().at();
        Expr value = primary();
        while (true) {
            if (in.accept("::")) {
                TypeName type = TypeName.parse(in);
                value = new Expr.Cast(in.since(start), value, type);
            } else if (in.accept("[")) {
                value = subscript(value);
            } else if (in.accept(".")) {
                in.refuse("*", "Selecting all fields of a value", "Name the fields.");
                String field = in.label();
                value = new Expr.Field(in.since(start), value, field);
            } else {
                return value;
            }
        }
    }

    private Expr subscript(Expr array) {
        Expr first = in.is(":") ? number(1) : expressions.expression();
        Expr last = !in.accept(":") ? null : in.is("]") ? number(Integer.MAX_VALUE) : expressions.expression();
        in.expect("]");
        return last == null
                ? expressions.operator(array.at(), "[]", array, first)
                : expressions.operator(array.at(), "[:]", array, first, last);
    }

    private Expr number(int value) {
        return new Expr.Literal(in.peek().at(), String.valueOf(value), false);
    }

    private Expr primary() {
        Token token = in.peek();
        Span start = token.at();
        if (token.isNumber() || token.kind() == Token.Kind.STRING || in.isAny("true", "false", "null")) {
            return new Expr.Literal(start, in.take().value(), token.kind() == Token.Kind.STRING);
        } else if (in.is("(")) {
            return parenthesized();
        } else if (in.accept("case")) {
            return conditional(start);
        } else if (in.accept("cast")) {
            return cast(start);
        } else if (in.is("exists", "(") || in.is("array", "(")) {
            Use use = in.take().is("exists") ? Use.EXISTS : Use.ARRAY;
            Query query = in.inParentheses(queries::query);
            return in.subquery(start, use, query);
        } else if (in.accept("array", "[")) {
            return listUntil("]", "array", start);
        } else if (in.accept("row", "(")) {
            return listUntil(")", "row", start);
        } else if (token.kind() == Token.Kind.WORD && SESSION_VALUES.contains(token.text())) {
            Expr call = expressions.call(start, in.take().text());
            if ((token.is("current_schema") && in.accept("(", ")"))
                    || !in.is("(")
                    || !token.text().endsWith("timestamp")) {
                return call;
            }
            List<Integer> digits = List.of(in.inParentheses(in::integer));
            return new Expr.Cast(
                    in.since(start),
                    call,
                    new TypeName(
                            start,
                            token.is("localtimestamp") ? "timestamp" : "timestamptz",
                            digits,
                            List.of(),
                            List.of()));
        } else if (queries.isInMatch() && isMatchCall()) {
            boolean isFinal = in.take().is("final");
            Expr.Call call = call(in.peek().at(), in.path());
            return new Expr.MatchCall(in.since(start), isFinal, call);
        }
        Expr literal = typedLiteral();
        return literal != null ? literal : nameOrCall();
    }

    private boolean isMatchCall() {
        return in.isAny("running", "final")
                && Tokens.isIdentifier(in.peek(1))
                && !in.peek(1).is("between")
                && in.peek(2).is("(");
    }

    private Expr listUntil(String close, String symbol, Span start) {
        boolean hasRows = symbol.equals("array") && in.is("[");
        List<Expr> elements = in.is(close) ? List.of() : in.list(hasRows ? this::innerArray : expressions::expression);
        in.expect(close);
        return new Expr.Operator(in.since(start), symbol, elements);
    }

    private Expr innerArray() {
        Span start = in.peek().at();
        in.expect("[");
        return in.nested(() -> listUntil("]", "array", start));
    }

    private Expr parenthesized() {
        Span start = in.peek().at();
        Query query = queries.optionalSubquery();
        if (query != null) {
            return in.subquery(start, Use.VALUE, query);
        }
        List<Expr> values = in.inParentheses(() -> in.list(expressions::expression));
        return values.size() == 1 ? values.get(0) : new Expr.Operator(in.since(start), "row", values);
    }

    private Expr conditional(Span start) {
        Expr subject = in.is("when") ? null : expressions.expression();
        List<Expr> children = new ArrayList<>();
        do {
            in.expect("when");
            Expr condition = expressions.expression();
            children.add(subject == null ? condition : expressions.operator(condition.at(), "=", subject, condition));
            in.expect("then");
            children.add(expressions.expression());
        } while (in.is("when"));
        children.add(in.accept("else") ? expressions.expression() : new Expr.Literal(start, "null", false));
        in.expect("end");
        return new Expr.Case(in.since(start), children);
    }

    private Expr cast(Span start) {
        in.expect("(");
        Expr value = expressions.expression();
        in.expect("as");
        TypeName type = TypeName.parse(in);
        in.expect(")");
        return new Expr.Cast(in.since(start), value, type);
    }

    /** Such as {@code date '2025-01-31'}; null if none is next. */
    private @Nullable Expr typedLiteral() {
        Token first = in.peek();
        if (!Tokens.isIdentifier(first)
                || !(in.peek(1).kind() == Token.Kind.STRING || LONG_TYPES.contains(first.text()))) {
            return null;
        }
        int position = in.position();
        boolean isCall = in.peek(1).is("(") && !in.peek(2).isNumber();
        TypeName type = isCall || in.peek(1).is("[") ? null : TypeName.parse(in);
        if (type == null || !type.fieldNames().isEmpty() || in.peek().kind() != Token.Kind.STRING) {
            in.rewind(position);
            return null;
        }
        Token string = in.take();
        if (type.name().equals("interval")) {
            refusePluralField(string);
            type = type.withFields(in); // the standard's INTERVAL '5' MINUTE
        }
        return new Expr.Cast(in.since(first.at()), new Expr.Literal(string.at(), string.value(), true), type);
    }

    private void refusePluralField(Token string) {
        String next = in.peek().text();
        if (in.peek().kind() == Token.Kind.WORD
                && next.endsWith("s")
                && TypeName.INTERVAL_FIELDS.containsKey(next.substring(0, next.length() - 1))) {
            throw in.peek()
                    .at()
                    .error(
                            "PostgreSQL reads '" + next + "' as a column name here, and the interval as seconds",
                            "Write INTERVAL '" + string.value() + " " + next + "'.");
        }
    }

    private Expr nameOrCall() {
        Span start = in.peek().at();
        if (in.is("table") && Tokens.isIdentifier(in.peek(1))) {
            throw start.unsupported(
                    "TABLE as an argument",
                    "A window takes the table's name: TUMBLE(t, ts, interval '1 hour'). Call a process table function in Flink's dialect, after SET 'table.sql-dialect' = 'flink'.");
        }
        boolean isFunctionKeyword = in.isAny("left", "right") && in.peek(1).is("(");
        // A table can be named user. By itself the word is PostgreSQL's current role.
        if (!in.peek(1).is(".") && in.accept("user")) {
            return expressions.call(start, "user");
        } else if (!isFunctionKeyword && !Tokens.isIdentifier(in.peek())) {
            throw in.peek().isLabel() && !in.isAny("from", "where", "select")
                    ? start.error(
                            "'" + in.peek().text() + "' is not expected here",
                            "It is a reserved word: as a name it is written \""
                                    + in.peek().text() + "\".")
                    : in.unexpected("an expression");
        }
        List<String> parts = new ArrayList<>(List.of(in.label()));
        while (in.accept(".")) {
            if (in.accept("*")) {
                return new Expr.Star(in.since(start), parts);
            }
            parts.add(in.label());
        }
        return in.is("(") ? call(start, parts) : new Expr.Name(in.since(start), parts);
    }

    /** A call, from its parenthesis on. */
    Expr.Call call(Span start, List<String> path) {
        boolean isPlain = path.size() == 2 && Set.of("public", "pg_catalog").contains(path.get(0));
        String name = isPlain ? path.get(1) : String.join(".", path);
        in.expect("(");
        Expr.Call special = switch (name) {
            case "extract" -> in.peek(1).is("::") || in.peek(1).is(",") ? null : extract(start);
            case "position" -> position(start);
            case "trim" -> trim(start);
            case "substring" -> withKeywords(start, name, "from", "for");
            case "overlay" -> withKeywords(start, name, "placing", "from", "for");
            default -> null;
        };
        return special != null ? special : plainCall(start, name);
    }

    private Expr.Call plainCall(Span start, String name) {
        boolean isStar = in.accept("*");
        boolean isDistinct = !isStar && !in.accept("all") && in.accept("distinct");
        List<Expr> arguments = isStar || in.is(")")
                ? List.of()
                : in.list(this::argument).stream().flatMap(List::stream).toList();
        List<Expr.SortKey> order = expressions.optionalOrder();
        in.expect(")");
        boolean isWithinGroup = order.isEmpty() && in.accept("within", "group");
        if (isWithinGroup) {
            order = in.inParentheses(expressions::optionalOrder);
        }
        Expr filter = null;
        if (in.accept("filter", "(")) {
            in.expect("where");
            filter = expressions.expression();
            in.expect(")");
        }
        Expr.Window over = null;
        if (in.accept("over")) {
            over = in.is("(")
                    ? expressions.window()
                    : new Expr.Window(in.peek().at(), in.identifier(), List.of(), List.of(), null);
        }
        return new Expr.Call(
                in.since(start),
                name,
                arguments,
                new Expr.Modifiers(isStar, isDistinct, order, isWithinGroup, filter, over));
    }

    /** PostgreSQL prints the last arguments of a variadic function as an array. */
    private List<Expr> argument() {
        Span start = in.peek().at();
        if (!in.accept("variadic")) {
            return List.of(expressions.expression());
        } else if (expressions.expression() instanceof Expr.Operator array
                && array.symbol().equals("array")
                && !array.children().isEmpty()) {
            return array.children();
        }
        throw start.unsupported("VARIADIC before an array that is not written out", null);
    }

    private Expr.Call extract(Span start) {
        Expr field = new Expr.Literal(
                in.peek().at(), in.peek().kind() == Token.Kind.STRING ? in.string() : in.label(), true);
        in.expect("from");
        return closed(start, "extract", List.of(field, expressions.expression()));
    }

    private Expr.Call position(Span start) {
        Expr part = expressions.expression(Level.OTHER);
        if (in.accept(",")) { // "position"(text, part), as PostgreSQL before 14 prints it
            return closed(start, "position", List.of(part, expressions.expression()));
        }
        in.expect("in");
        return closed(start, "position", List.of(expressions.expression(Level.OTHER), part));
    }

    private Expr.Call trim(Span start) {
        String name = in.accept("leading") ? "ltrim" : in.accept("trailing") ? "rtrim" : "btrim";
        var unused = in.accept("both");
        List<Expr> arguments = new ArrayList<>(in.is("from") ? List.of() : in.list(expressions::expression));
        if (in.accept("from")) {
            arguments.add(0, expressions.expression());
        }
        return closed(start, name, arguments);
    }

    /** Arguments that commas separate, or these keywords. */
    private Expr.Call withKeywords(Span start, String name, String... keywords) {
        List<Expr> arguments = in.list(expressions::expression);
        if (name.equals("substring") && arguments.size() == 1 && in.is("for")) {
            arguments.add(number(1));
        }
        for (int i = arguments.size() - 1; i < keywords.length && in.accept(keywords[i]); i++) {
            arguments.add(expressions.expression());
        }
        return closed(start, name, arguments);
    }

    private Expr.Call closed(Span start, String name, List<Expr> arguments) {
        in.expect(")");
        return new Expr.Call(in.since(start), name, arguments, Expr.Modifiers.NONE);
    }
}
