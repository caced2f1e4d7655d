package io.millrace.planner.postgres.syntax;

import io.millrace.base.SearchPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the definition of a function in SQL, from its parameters on. */
final class FunctionParser {
    private static final Set<String> WITHOUT_EFFECT = Set.of("immutable", "stable", "volatile", "leakproof");

    private final Tokens in;
    private final List<String> names = new ArrayList<>();
    private final List<Expr> defaults = new ArrayList<>();
    private boolean isStrict;
    private boolean isDefiner;
    private @Nullable SearchPath path;
    private @Nullable Expr expression;
    private String query = "";

    FunctionParser(Tokens in) {
        this.in = in;
    }

    Statement.CreateFunction function(Span at, String name, boolean replaces) {
        List<TypeName> types = in.is(")") ? List.of() : in.list(this::parameter);
        in.expect(")", "returns");
        in.refuse("table", "A function that returns rows", "Write a view, or use LANGUAGE python.");
        boolean returnsSet = in.accept("setof");
        TypeName result = TypeName.parse(in);
        while (!in.isAtEnd() || query.isEmpty()) {
            clause();
        }
        return new Statement.CreateFunction(
                at,
                name,
                replaces,
                names,
                types,
                result,
                isStrict,
                expression,
                new FunctionQuery(query, defaults, returnsSet, isDefiner, path));
    }

    private TypeName parameter() {
        var unused = in.accept("in");
        int position = in.position();
        TypeName type = TypeName.parse(in);
        if (in.isAny(",", ")", "default", "=")) {
            names.add("");
        } else {
            in.rewind(position);
            names.add(in.identifier());
            type = TypeName.parse(in);
        }
        if (in.accept("default") || in.accept("=")) {
            defaults.add(new QueryParser(in).expressions().expression());
        } else if (!defaults.isEmpty()) {
            throw in.unexpected("DEFAULT, as the previous parameter has one");
        }
        return type;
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
        } else if (query.isEmpty() && in.accept("as")) {
            quotedBody();
        } else if (WITHOUT_EFFECT.stream().noneMatch(in::accept)
                && !in.accept("parallel", "safe")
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
        Query parsed = new QueryParser(inner).query();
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
