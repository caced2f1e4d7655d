package io.millrace.planner.postgres.syntax;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the definition of a function in SQL, from its parameters on. */
final class FunctionParser {
    private static final Set<String> WITHOUT_EFFECT = Set.of("immutable", "stable", "volatile", "leakproof");

    private final Tokens in;
    private final List<String> names = new ArrayList<>();
    private final List<Expr> defaults = new ArrayList<>();
    private final List<TypeName> types = new ArrayList<>();
    private final List<Statement.Column> outputs = new ArrayList<>();
    private boolean isVariadic;
    private boolean isStrict;
    private @Nullable Query parsed;
    private boolean isQuoted;
    private boolean isDefiner;
    private @Nullable SearchPath path;
    private @Nullable Expr expression;
    private String query = "";

    FunctionParser(Tokens in) {
        this.in = in;
    }

    Statement.CreateFunction function(Span at, String name, boolean replaces) {
        if (!in.is(")")) {
            do {
                parameter();
            } while (in.accept(","));
        }
        in.expect(")");
        boolean returnsSet = false;
        TypeName result = new TypeName(at, FunctionQuery.RECORD, List.of(), List.of(), List.of());
        if (in.accept("returns", "table")) {
            returnsSet = true;
            outputs.addAll(columns(in));
        } else if (outputs.isEmpty() || (in.is("returns") && !in.peek(1).is("null"))) {
            in.expect("returns");
            returnsSet = in.accept("setof");
            result = TypeName.parse(in);
        }
        while (!in.isAtEnd() || query.isEmpty()) {
            clause();
        }
        return new Statement.CreateFunction(
                at,
                name,
                replaces,
                names,
                types,
                outputs.size() == 1 ? Objects.requireNonNull(outputs.get(0).type()) : result,
                isStrict,
                expression,
                new FunctionQuery(
                        query,
                        Objects.requireNonNull(parsed),
                        defaults,
                        isVariadic,
                        outputs,
                        returnsSet,
                        isQuoted,
                        isDefiner,
                        path));
    }

    /** Names and types in parentheses. */
    static List<Statement.Column> columns(Tokens in) {
        return in.inParentheses(
                () -> in.list(() -> new Statement.Column(in.peek().at(), in.label(), TypeName.parse(in), false)));
    }

    private void parameter() {
        Span at = in.peek().at();
        String mode = in.isAny("in", "out", "inout", "variadic") ? in.take().text() : "in";
        int position = in.position();
        String name = "";
        TypeName type = TypeName.parse(in);
        if (!in.isAny(",", ")", "default", "=")) {
            in.rewind(position);
            name = in.identifier();
            type = TypeName.parse(in);
        }
        if (mode.endsWith("out")) {
            outputs.add(new Statement.Column(at, name.isEmpty() ? "column" + (outputs.size() + 1) : name, type, false));
        }
        if (mode.equals("out")) {
            return;
        } else if (isVariadic || (mode.equals("variadic") && !type.name().endsWith("array"))) {
            throw at.error("Only the last parameter can be VARIADIC, and it must be an array", null);
        }
        isVariadic = mode.equals("variadic");
        names.add(name);
        types.add(type);
        if (in.accept("default") || in.accept("=")) {
            defaults.add(new QueryParser(in).expressions().expression());
        } else if (!defaults.isEmpty()) {
            throw in.unexpected("DEFAULT, as the previous parameter has one");
        }
    }

    private void clause() {
        if (in.accept("strict") || in.accept("returns", "null", "on", "null", "input")) {
            isStrict = true;
        } else if (in.accept("language")) {
            Token language = in.take();
            if (!language.value().equalsIgnoreCase("sql")) {
                throw language.at()
                        .unsupported(
                                "This language",
                                "Write a function in SQL, with LANGUAGE python, or in Java: CREATE FUNCTION name AS 'class'.");
            }
        } else if (in.accept("security", "definer")) {
            isDefiner = true;
        } else if (in.accept("set", SearchPath.SETTING, "=") || in.accept("set", SearchPath.SETTING, "to")) {
            path = SearchPath.of(in.list(() -> in.take().value()));
        } else if (query.isEmpty() && in.accept("return")) {
            query = "SELECT "
                    + Clause.read(
                                    in,
                                    () -> expression =
                                            new QueryParser(in).expressions().expression())
                            .sql();
            Expr value = Objects.requireNonNull(expression);
            parsed = new Query.Select(
                    value.at(),
                    false,
                    List.of(),
                    List.of(new Query.Item(value, null)),
                    List.of(),
                    null,
                    List.of(),
                    false,
                    null,
                    Map.of());
        } else if (in.accept("cost") || in.accept("rows") || in.accept("parallel")) {
            var unused = in.take();
        } else if (in.is("set")) {
            throw in.peek()
                    .at()
                    .unsupported(
                            "A function that sets anything but search_path",
                            "Remove the clause if it does not affect the result.");
        } else if (query.isEmpty() && in.accept("as")) {
            isQuoted = true;
            quotedBody();
        } else if (WITHOUT_EFFECT.stream().noneMatch(in::accept)
                && !in.accept("not", "leakproof")
                && !in.accept("security", "invoker")
                && !in.accept("called", "on", "null", "input")) {
            throw in.unexpected("RETURN and an expression");
        }
    }

    /** {@code AS $$ query $$}. */
    private void quotedBody() {
        Token quoted = in.peek();
        int offset =
                quoted.start() + (quoted.text().startsWith("$") ? quoted.text().indexOf('$', 1) : 0) + 1;
        String text = " ".repeat(offset) + in.string();
        List<Token> body = Lexer.statement(text, offset).stream()
                .filter(token -> !token.is(";"))
                .toList();
        Tokens inner = new Tokens(body.isEmpty() ? List.of(quoted) : body);
        boolean isQuery = inner.isAny("select", "with", "values", "table", "(");
        if (!isQuery) {
            throw inner.unexpected("SELECT");
        }
        parsed = new QueryParser(inner).query();
        if (!inner.isAtEnd()
                || !Lexer.message(text.substring(body.get(body.size() - 1).at().end())).stream()
                        .allMatch(token -> token.is(";"))) {
            throw quoted.at()
                    .unsupported("A function with more than one statement", "Write RETURN and the expression.");
        }
        expression = FunctionQuery.onlyValue(parsed);
        query = new Clause(body).sql();
    }
}
