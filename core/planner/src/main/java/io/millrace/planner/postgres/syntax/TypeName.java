package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A type as it is written.
 *
 * @param name PostgreSQL's internal name for the types that have several, such as {@code int4}; {@code array} for an array
 * @param parts the element of an array, the key and value of a map, or the fields of a struct
 * @param fieldNames those of a struct, or those that an interval is restricted to, such as {@code day} and {@code second}
 * @param collation that of a column or a domain; empty if none is written
 */
public record TypeName(
        Span at,
        String name,
        List<Integer> modifiers,
        List<TypeName> parts,
        List<String> fieldNames,
        String collation) {
    /** The fields that can restrict an interval, each with those that can follow it after {@code TO}. */
    static final Map<String, List<String>> INTERVAL_FIELDS = Map.of(
            "year", List.of("month"),
            "month", List.of(),
            "day", List.of("hour", "minute", "second"),
            "hour", List.of("minute", "second"),
            "minute", List.of("second"),
            "second", List.of());

    public TypeName(Span at, String name, List<Integer> modifiers, List<TypeName> parts, List<String> fieldNames) {
        this(at, name, modifiers, parts, fieldNames, "");
    }

    /** With the collation that is written next, if one is. */
    TypeName collated(Tokens in) {
        return in.accept("collate")
                ? new TypeName(in.since(at), name, modifiers, parts, fieldNames, collation(in))
                : this;
    }

    /** The element of an array; any other type itself. */
    public TypeName scalar() {
        return name.equals("array") ? parts.get(0) : this;
    }

    /** Whether it is an interval with fields or a precision. */
    public boolean isRestrictedInterval() {
        return name.equals("interval") && !(fieldNames.isEmpty() && modifiers.isEmpty());
    }

    /** An interval with the fields that are written next, as in {@code DAY TO SECOND(3)}. Any other type stays. */
    TypeName withFields(Tokens in) {
        if (!name.equals("interval")
                || isRestrictedInterval()
                || INTERVAL_FIELDS.keySet().stream().noneMatch(in::is)) {
            return this;
        }
        List<String> fields = new ArrayList<>(List.of(in.take().text()));
        List<String> ends = INTERVAL_FIELDS.getOrDefault(fields.get(0), List.of());
        if (!ends.isEmpty() && in.accept("to")) {
            if (ends.stream().noneMatch(in::is)) {
                throw in.unexpected("'" + String.join("' or '", ends) + "'");
            }
            fields.add(in.take().text());
        }
        List<Integer> precision =
                fields.contains("second") && in.is("(") ? List.of(in.inParentheses(in::integer)) : List.of();
        return new TypeName(in.since(at), name, precision, List.of(), List.copyOf(fields));
    }

    /** The name after {@code COLLATE}. */
    static String collation(Tokens in) {
        var unused = in.accept("pg_catalog", ".");
        return in.accept("default") ? "default" : qualified(in.path());
    }

    /** @throws Refusal unless the text is exactly one type */
    public static TypeName parse(String text) {
        Tokens in = new Tokens(Lexer.statement(text, 0));
        TypeName type = parse(in);
        if (!in.isAtEnd()) {
            throw in.unexpected("the end of the type");
        }
        return type;
    }

    static TypeName parse(Tokens in) {
        TypeName type = in.nested(() -> element(in));
        boolean isArray = in.accept("array");
        while (in.accept("[")) {
            if (!in.is("]")) {
                var unused = in.integer();
            }
            in.expect("]");
            isArray = true;
        }
        return isArray ? new TypeName(in.since(type.at), "array", List.of(), List.of(type), List.of()) : type;
    }

    private static TypeName element(Tokens in) {
        Span start = in.peek().at();
        var unused = in.accept("pg_catalog", ".");
        if (in.is("struct", "<") || in.is("struct", "(")) {
            return struct(in);
        } else if (in.accept("map")) {
            List<TypeName> parts = in.inParentheses(() -> in.list(() -> parse(in)));
            return new TypeName(in.since(start), "map", List.of(), parts, List.of());
        }
        boolean isCharacter = in.isAny("char", "character");
        String name = in.peek(1).is(".") && !in.peek(2).is("*") ? qualified(in.path()) : name(in);
        if (in.is("(") && (name.endsWith("geometry") || name.endsWith("geography"))) {
            skipParentheses(in);
        }
        List<Integer> modifiers = in.is("(") ? in.inParentheses(() -> in.list(in::integer)) : List.of();
        if (isCharacter
                && name.equals("bpchar")
                && modifiers.isEmpty()
                && in.peek().kind() != Token.Kind.STRING) {
            modifiers = List.of(1);
        } else if (name.equals("float")) {
            name = !modifiers.isEmpty() && modifiers.get(0) <= 24 ? "float4" : "float8";
            modifiers = List.of();
        } else if ((name.equals("time") || name.equals("timestamp")) && !in.accept("without", "time", "zone")) {
            name += in.accept("with", "time", "zone") ? "tz" : "";
        }
        return new TypeName(in.since(start), name, modifiers, List.of(), List.of()).withFields(in);
    }

    private static TypeName struct(Tokens in) {
        Span start = in.take().at();
        String close = in.take().is("<") ? ">" : ")";
        List<String> names = new ArrayList<>();
        List<TypeName> fields = in.list(() -> {
            names.add(in.label());
            return parse(in);
        });
        in.refuse(">>", "'>>' at the end of a type", "Write a space between the two.");
        in.expect(close);
        return new TypeName(in.since(start), "struct", List.of(), fields, names);
    }

    private static String name(Tokens in) {
        if (!Tokens.isIdentifier(in.peek())) {
            throw in.unexpected("a type");
        }
        String word = in.label();
        return switch (word) {
            case "smallint" -> "int2";
            case "int", "integer" -> "int4";
            case "bigint" -> "int8";
            case "real" -> "float4";
            case "double" -> {
                var unused = in.accept("precision"); // other streaming databases do without it
                yield "float8";
            }
            case "decimal", "dec" -> "numeric";
            case "boolean" -> "bool";
            case "bit" -> in.accept("varying") ? "varbit" : word;
            case "char", "character" -> in.accept("varying") ? "varchar" : "bpchar";
            default -> word;
        };
    }

    /** The name of a user's type, which has its schema unless that is {@code public}. */
    public static String qualified(List<String> path) {
        return String.join(".", path.size() == 2 && path.get(0).equals("public") ? path.subList(1, 2) : path);
    }

    static void skipParentheses(Tokens in) {
        in.expect("(");
        int depth = 1;
        while (depth > 0) {
            Token token = in.take();
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
        }
    }
}
