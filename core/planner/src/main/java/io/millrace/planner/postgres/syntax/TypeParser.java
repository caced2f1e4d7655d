package io.millrace.planner.postgres.syntax;

import io.millrace.plan.postgres.collation.Collation;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses {@code CREATE TYPE}, {@code CREATE DOMAIN}, {@code CREATE COLLATION} and {@code ALTER TYPE … ADD VALUE}. */
public final class TypeParser {
    private static final List<String> COLLATION_OPTIONS =
            List.of("provider", "locale", "lc_collate", "lc_ctype", "deterministic", "rules", "version");

    private final Tokens in;

    private TypeParser(List<Token> tokens) {
        this.in = new Tokens(tokens);
    }

    /** @throws Refusal at a syntax error */
    public static TypeDefinition parse(List<Token> tokens) {
        TypeParser parser = new TypeParser(tokens);
        TypeDefinition definition = parser.definition();
        parser.in.expectEnd();
        return definition;
    }

    private TypeDefinition definition() {
        if (in.accept("create", "collation")) {
            return collation();
        }
        if (in.is("alter", "collation")) {
            throw in.peek().at().unsupported("ALTER COLLATION", "Edit its CREATE COLLATION.");
        }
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
        } else if (in.accept("as", "range")) {
            TypeName.skipParentheses(in);
        } else if (in.accept("as")) {
            return new TypeDefinition.Opaque(path.at(), name, fields());
        }
        return new TypeDefinition.Opaque(path.at(), name, List.of());
    }

    /** None unless each is just a name and a type. */
    private List<Statement.Column> fields() {
        int position = in.position();
        try {
            return FunctionParser.columns(in);
        } catch (Refusal e) {
            in.rewind(position);
            TypeName.skipParentheses(in);
            return List.of();
        }
    }

    private TypeDefinition collation() {
        var unused = in.accept("if", "not", "exists");
        Expr.Name path = in.name();
        String name = TypeName.qualified(path.parts());
        if (in.accept("from")) {
            return new TypeDefinition.CopiedCollation(path.at(), name, TypeName.collation(in));
        }
        Map<String, String> options = new HashMap<>();
        in.expect("(");
        do {
            Span at = in.peek().at();
            String key = in.label();
            if (!COLLATION_OPTIONS.contains(key)) {
                throw at.error(
                        "A collation has no option '" + key + "'",
                        "It has " + String.join(", ", COLLATION_OPTIONS) + ".");
            } else if (options.put(key, in.accept("=") ? in.take().value() : "true") != null) {
                throw at.error("Option '" + key + "' is given twice", null);
            }
        } while (in.accept(","));
        in.expect(")");
        try {
            return new TypeDefinition.NewCollation(
                    path.at(), name, collation(path.at(), options).checked());
        } catch (IllegalArgumentException e) {
            throw path.at()
                    .error(
                            String.valueOf(e.getMessage()),
                            "Write a locale as en-US, or as und-u-ks-level2 to ignore case.");
        }
    }

    private static Collation collation(Span at, Map<String, String> options) {
        String provider = options.getOrDefault("provider", "libc").toLowerCase(Locale.ROOT);
        String order = options.getOrDefault("locale", options.get("lc_collate"));
        boolean isDeterministic =
                switch (options.getOrDefault("deterministic", "true").toLowerCase(Locale.ROOT)) {
                    case "true", "on", "1" -> true;
                    case "false", "off", "0" -> false;
                    default -> throw at.error("Option 'deterministic' must be true or false", null);
                };
        if (order == null) {
            throw at.error("A collation needs a locale", "For example: (provider = icu, locale = 'en-US').");
        } else if (provider.equals("icu")) {
            return Collation.icu(order, isDeterministic, options.getOrDefault("rules", ""));
        } else if (!isDeterministic || options.containsKey("rules")) {
            throw at.error("Only ICU has nondeterministic collations and rules", "Add provider = icu.");
        }
        return switch (provider) {
            case "libc" -> Collation.libc(order, options.getOrDefault("lc_ctype", order));
            case "builtin" ->
                order.equals("C")
                        ? Collation.C
                        : order.equalsIgnoreCase("pg_unicode_fast") ? Collation.UNICODE : Collation.CODE_POINT;
            default -> throw at.error("There is no provider '" + provider + "'", "Write icu, libc or builtin.");
        };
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
        TypeName base = TypeName.parse(in).collated(in);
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
