package io.millrace.planner.postgres.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Parses {@code CREATE TYPE}, {@code CREATE DOMAIN} and {@code ALTER TYPE … ADD VALUE}. */
public final class TypeParser {
    private final Tokens in;

    private TypeParser(List<Token> tokens) {
        this.in = new Tokens(tokens);
    }

    /** @throws Refusal at a syntax error */
    public static TypeDefinition parse(List<Token> tokens) {
        TypeParser parser = new TypeParser(tokens);
        TypeDefinition definition = parser.definition();
        if (!parser.in.isAtEnd()) {
            throw parser.in.unexpected("the end of the statement");
        }
        return definition;
    }

    private TypeDefinition definition() {
        boolean isNew = in.take().is("create");
        boolean isDomain = in.take().is("domain");
        Expr.Name path = in.name();
        String name = TypeName.qualified(path.parts());
        if (!isNew) {
            return addedLabel(path.at(), name);
        } else if (isDomain) {
            return domain(path.at(), name);
        } else if (in.accept("as", "enum")) {
            List<String> labels = in.inParentheses(() -> in.is(")") ? List.<String>of() : in.list(in::string));
            if (Set.copyOf(labels).size() < labels.size()) {
                throw path.at().error("Enum '" + name + "' has a label twice", null);
            }
            return new TypeDefinition.Enumeration(path.at(), name, labels);
        } else if (in.accept("as", "range") || in.accept("as")) {
            TypeName.skipParentheses(in);
        }
        return new TypeDefinition.Opaque(path.at(), name);
    }

    private TypeDefinition addedLabel(Span at, String name) {
        in.expect("add", "value");
        boolean mayExist = in.accept("if", "not", "exists");
        String label = in.string();
        boolean isBefore = in.accept("before");
        return new TypeDefinition.AddedLabel(
                at, name, label, mayExist, isBefore || in.accept("after") ? in.string() : null, isBefore);
    }

    private TypeDefinition domain(Span at, String name) {
        ExpressionParser expressions = new QueryParser(in).expressions();
        var unused = in.accept("as");
        TypeName base = TypeName.parse(in);
        boolean isNotNull = false;
        Expr defaultValue = null;
        List<Expr> checks = new ArrayList<>();
        while (!in.isAtEnd()) {
            if (in.accept("constraint")) {
                var unusedName = in.identifier();
            }
            if (in.accept("not", "null")) {
                isNotNull = true;
            } else if (in.accept("default")) {
                defaultValue = expressions.expression(ExpressionParser.Level.OTHER);
            } else if (in.accept("check")) {
                checks.add(in.inParentheses(expressions::expression));
            } else if (!in.accept("null")) {
                throw in.unexpected("DEFAULT, NOT NULL or CHECK");
            }
        }
        return new TypeDefinition.Domain(at, name, base, isNotNull, defaultValue, checks);
    }
}
