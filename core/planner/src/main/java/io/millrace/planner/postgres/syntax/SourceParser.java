package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the items of a {@code FROM} clause. */
final class SourceParser {
    private final Tokens in;
    private final QueryParser queries;
    private final ExpressionParser expressions;

    SourceParser(Tokens in, QueryParser queries) {
        this.in = in;
        this.queries = queries;
        this.expressions = queries.expressions();
    }

    Source source() {
        Source left = primarySource();
        while (isAsofJoin() || in.isAny("join", "cross", "inner", "left", "right", "full", "natural")) {
            left = join(left);
        }
        return left;
    }

    /** Before any other kind of join, the word is an alias. */
    private boolean isAsofJoin() {
        return in.is("asof", "join") || in.is("asof", "left");
    }

    private Source join(Source left) {
        Span start = in.peek().at();
        boolean isAsof = in.accept("asof");
        boolean isNatural = in.accept("natural");
        String type = in.isAny("cross", "inner", "left", "right", "full")
                ? in.take().text().toUpperCase(Locale.ROOT)
                : "INNER";
        var unused = !type.equals("INNER") && !type.equals("CROSS") && in.accept("outer");
        in.expect("join");
        Span at = in.since(start);
        if (isNatural || type.equals("CROSS")) {
            return new Source.Join(
                    at, type, left, primarySource(), null, List.of(), null, isNatural, false, Source.Alias.NONE);
        }
        // As in a JOIN b JOIN c ON … ON …, a join that has no condition yet takes the next one for its right side.
        Source right = in.nested(this::source);
        if (isAsof
                && ((right instanceof Source.Table table && table.asOf() != null)
                        || (right instanceof Source.Derived derived && derived.isLateral()))) {
            throw at.unsupported("ASOF JOIN with LATERAL or FOR SYSTEM_TIME AS OF", null);
        } else if (in.accept("using")) {
            List<String> using = in.inParentheses(() -> in.list(in::identifier));
            String name = in.accept("as") ? in.identifier() : null;
            return new Source.Join(at, type, left, right, null, using, name, false, isAsof, Source.Alias.NONE);
        } else if (!in.accept("on")) {
            throw in.unexpected("ON or USING");
        }
        return new Source.Join(
                at, type, left, right, expressions.expression(), List.of(), null, false, isAsof, Source.Alias.NONE);
    }

    private Source primarySource() {
        Source input = plainSource();
        if (!MatchParser.isNext(in)) {
            return input;
        }
        Span at = in.take().at();
        return new Source.Match(at, input, in.inParentheses(new MatchParser(in)::clause), alias());
    }

    private Source plainSource() {
        Span start = in.peek().at();
        boolean isLateral = in.accept("lateral");
        Query query = queries.optionalSubquery();
        if (query != null) {
            return new Source.Derived(in.since(start), query, isLateral, alias());
        } else if (in.is("(")) {
            Source inner = in.inParentheses(this::source);
            return inner instanceof Source.Join join && join.alias().name() == null ? join.as(alias()) : inner;
        }
        int next = afterFirstName();
        if (in.is("session", "(") && in.peek(next).is("partition")) {
            return partitionedSession();
        } else if (in.is("ml_predict", "(", "table")
                || (in.is("ml_predict", "(")
                        && in.peek(next + 1).is("model")
                        && Tokens.isIdentifier(in.peek(next + 2)))) {
            return prediction();
        }
        in.refuse("only", "ONLY", "Remove it: a table has all rows that its connector reads.");
        List<String> path = in.path();
        if (in.is("(")) {
            Expr.Call call = expressions.operands().call(start, path);
            return new Source.Function(
                    call.at(),
                    call,
                    List.of(),
                    in.accept("with", "ordinality"),
                    call.name().matches("jsonb?_to_record(set)?") || isTypedAlias() ? typedAlias() : alias());
        }
        Span at = in.since(start);
        var unused = in.accept("*"); // with the tables that inherit from it, as by default
        Expr asOf = optionalAsOf();
        Source.Alias alias = alias();
        return in.is("tablesample")
                ? sampled(new Source.Table(at, path, asOf, Source.Alias.NONE), alias)
                : new Source.Table(at, path, asOf == null ? optionalAsOf() : asOf, alias);
    }

    /** Both methods choose each row by itself. */
    private Source sampled(Source.Table table, Source.Alias alias) {
        Span at = in.take().at();
        if (!in.accept("system") && !in.accept("bernoulli")) {
            throw in.unexpected("SYSTEM or BERNOULLI");
        }
        Expr percent = in.inParentheses(expressions::expression);
        in.refuse("repeatable", "REPEATABLE", "Filter by a hash of the key instead.");
        Expr drawn = expressions.operator(at, "*", expressions.call(at, "random"), new Expr.Literal(at, "100", false));
        List<Query.Item> all = List.of(new Query.Item(new Expr.Star(at, List.of()), null));
        Query rows = new Query.Select(
                at,
                false,
                List.of(),
                all,
                List.of(table),
                expressions.operator(at, "<", drawn, percent),
                List.of(),
                false,
                null,
                Map.of());
        return new Source.Derived(
                table.at(),
                rows,
                false,
                alias.name() == null
                        ? new Source.Alias(table.path().get(table.path().size() - 1), List.of(), List.of())
                        : alias);
    }

    /** If a call is next whose first argument is a name: how far ahead the token after that name is. */
    private int afterFirstName() {
        int next = 3;
        while (in.peek(next).is(".")) {
            next += 2;
        }
        return next;
    }

    private Source partitionedSession() {
        Span start = in.peek().at();
        in.expect("session", "(");
        List<Expr> arguments = new ArrayList<>(List.of(in.name()));
        in.expect("partition", "by");
        List<Expr.Name> partition = in.is("(") ? in.inParentheses(() -> in.list(in::name)) : List.of(in.name());
        in.expect(",");
        arguments.addAll(in.list(expressions::expression));
        in.expect(")");
        Expr.Call call = new Expr.Call(in.since(start), "session", arguments, Expr.Modifiers.NONE);
        return new Source.Function(call.at(), call, partition, false, alias());
    }

    private Source prediction() {
        Span start = in.peek().at();
        in.expect("ml_predict", "(");
        var unused = in.accept("table");
        Expr.Name table = in.name();
        in.expect(",", "model");
        Expr.Name model = in.name();
        in.expect(",", "descriptor");
        List<Expr.Name> features = in.inParentheses(() -> in.list(in::name));
        Map<String, String> options = new LinkedHashMap<>();
        if (in.accept(",")) {
            in.expect("map", "[");
            do {
                String key = in.string();
                in.expect(",");
                options.put(key, in.string());
            } while (in.accept(","));
            in.expect("]");
        }
        in.expect(")");
        return new Source.Prediction(in.since(start), table, model, features, options, alias());
    }

    private @Nullable Expr optionalAsOf() {
        return in.accept("for", "system_time", "as", "of")
                ? expressions.operands().operand()
                : null;
    }

    private Source.Alias alias() {
        return in.accept("as") || (queries.isBareAlias() && !MatchParser.isNext(in) && !isAsofJoin())
                ? new Source.Alias(in.identifier(), in.optionalNames(), List.of())
                : Source.Alias.NONE;
    }

    /** Whether an alias is next whose first column has a type. */
    private boolean isTypedAlias() {
        int name = in.is("as") ? 1 : 0;
        int open = in.peek(name).is("(") ? name : name + 1;
        return (name == 1 || (queries.isBareAlias() && !MatchParser.isNext(in)))
                && in.peek(open).is("(")
                && in.peek(open + 1).isLabel()
                && in.peek(open + 2).isLabel();
    }

    private Source.Alias typedAlias() {
        if (!in.accept("as") && !queries.isBareAlias()) {
            return Source.Alias.NONE;
        }
        String name = in.is("(") ? null : in.identifier();
        List<String> columns = new ArrayList<>();
        List<TypeName> types = !in.is("(")
                ? List.of()
                : in.inParentheses(() -> in.list(() -> {
                    columns.add(in.identifier());
                    return TypeName.parse(in);
                }));
        return new Source.Alias(name, columns, types);
    }
}
