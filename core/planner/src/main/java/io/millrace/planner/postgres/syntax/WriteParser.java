package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Write.Part;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Parses {@code INSERT}, {@code UPDATE} and {@code DELETE}. */
final class WriteParser {
    private static final Span NOWHERE = new Span(0, 0);
    private static final Part<List<Source>> NO_TABLES = new Part<>(NOWHERE, List.of());

    private final Tokens in;
    private final QueryParser queries;
    private final ExpressionParser expressions;

    WriteParser(Tokens in) {
        this.in = in;
        this.queries = new QueryParser(in);
        this.expressions = queries.expressions();
    }

    Write write() {
        Part<Write.With> with = in.is("with") ? part(this::with) : new Part<>(NOWHERE, Write.With.NONE);
        Write.Verb verb = verb();
        Source.Table table = table(verb);
        Write.Insert insert = verb == Write.Verb.INSERT ? insert() : null;
        Write.OnConflict onConflict = insert == null ? null : insert.onConflict();
        Write.Change change = insert == null || (onConflict != null && onConflict.updates())
                ? change(verb)
                : new Write.Change(List.of(), NO_TABLES, null);
        Part<List<Query.Item>> returning =
                in.accept("returning") ? part(() -> in.list(queries::item)) : new Part<>(NOWHERE, List.of());
        if (!in.isAtEnd()) {
            throw in.unexpected("the end of the statement");
        }
        return new Write(verb, with, table, insert, change, returning);
    }

    private <T> Part<T> part(Supplier<T> parser) {
        Span start = in.peek().at();
        T value = parser.get();
        return new Part<>(in.since(start), value);
    }

    private Write.With with() {
        in.expect("with");
        return new Write.With(in.accept("recursive"), in.list(queries::commonTable));
    }

    private Write.Verb verb() {
        if (in.accept("update")) {
            return Write.Verb.UPDATE;
        } else if (in.accept("insert")) {
            in.expect("into");
            return Write.Verb.INSERT;
        }
        in.expect("delete", "from");
        return Write.Verb.DELETE;
    }

    private Source.Table table(Write.Verb verb) {
        var unused = in.accept("only");
        Expr.Name name = in.name();
        boolean hasAlias =
                in.accept("as") || (verb != Write.Verb.INSERT && Tokens.isIdentifier(in.peek()) && !in.is("set"));
        return new Source.Table(
                name.at(),
                name.parts(),
                null,
                hasAlias ? new Source.Alias(in.identifier(), List.of(), List.of()) : Source.Alias.NONE);
    }

    private Write.Insert insert() {
        boolean hasColumns = in.is("(")
                && in.peek(1).isLabel()
                && (in.peek(2).is(",") || in.peek(2).is(")"));
        List<Expr.Name> columns = hasColumns ? columns() : List.of();
        String overriding = in.accept("overriding", "system", "value")
                ? "system"
                : in.accept("overriding", "user", "value") ? "user" : "";
        List<List<Part<Expr>>> values =
                columns.isEmpty() && in.accept("default", "values") ? List.of(List.of()) : plainValues();
        return new Write.Insert(
                columns,
                overriding,
                values,
                values.isEmpty() ? part(queries::query) : null,
                in.accept("on", "conflict") ? onConflict() : null);
    }

    private List<Expr.Name> columns() {
        return in.inParentheses(() -> in.list(this::column));
    }

    private Expr.Name column() {
        return new Expr.Name(in.peek().at(), List.of(in.label()));
    }

    /** Empty if a query is next, which may also begin with a list. */
    private List<List<Part<Expr>>> plainValues() {
        int start = in.position();
        List<List<Part<Expr>>> rows = in.accept("values") ? in.list(this::row) : List.of();
        if (in.isAtEnd() || in.isAny("on", "returning")) {
            return rows;
        }
        in.rewind(start);
        return List.of();
    }

    private List<Part<Expr>> row() {
        return in.inParentheses(() -> in.list(this::value));
    }

    /** A list can have thousands of plain values, which need no search for operators. */
    private Part<Expr> value() {
        Token token = in.peek();
        boolean isAlone = in.peek(1).is(",") || in.peek(1).is(")");
        if (token.is("default") || (isAlone && (token.isNumber() || token.kind() == Token.Kind.STRING))) {
            return new Part<>(
                    token.at(), new Expr.Literal(token.at(), in.take().value(), token.kind() == Token.Kind.STRING));
        }
        return isAlone && token.kind() == Token.Kind.WORD && token.text().startsWith("$")
                ? new Part<>(token.at(), column())
                : part(expressions::expression);
    }

    private Write.OnConflict onConflict() {
        List<Clause> keys = in.is("(")
                ? in.inParentheses(() -> in.list(() -> Clause.read(in, expressions::expression)))
                : List.of();
        boolean isPartial = !keys.isEmpty() && where() != null;
        Expr.Name constraint = keys.isEmpty() && in.accept("on", "constraint") ? column() : null;
        in.expect("do");
        boolean updates = !in.accept("nothing");
        if (updates) {
            in.expect("update");
        }
        return new Write.OnConflict(keys, isPartial, constraint, updates);
    }

    private Write.Change change(Write.Verb verb) {
        List<Write.Assignment> assignments = List.of();
        if (verb != Write.Verb.DELETE) {
            in.expect("set");
            assignments =
                    in.list(this::assignments).stream().flatMap(List::stream).toList();
        }
        boolean hasTables = verb != Write.Verb.INSERT && in.accept(verb == Write.Verb.UPDATE ? "from" : "using");
        return new Write.Change(
                assignments,
                hasTables ? part(() -> in.list(new SourceParser(in, queries)::source)) : NO_TABLES,
                where());
    }

    private List<Write.Assignment> assignments() {
        boolean isRow = in.is("(");
        List<Expr.Name> columns = isRow ? columns() : List.of(column());
        in.expect("=");
        if (isRow && in.is("(", "select")) {
            throw in.peek().at().unsupported("Setting several columns from one subquery", "Use UPDATE … FROM.");
        }
        var unused = isRow && in.accept("row");
        List<Part<Expr>> values = isRow ? row() : List.of(value());
        if (values.size() != columns.size()) {
            throw columns.get(0).at().error("number of columns does not match number of values", null);
        }
        return IntStream.range(0, columns.size())
                .mapToObj(i -> new Write.Assignment(columns.get(i), values.get(i)))
                .toList();
    }

    private @Nullable Part<Expr> where() {
        return in.accept("where") ? part(expressions::expression) : null;
    }
}
