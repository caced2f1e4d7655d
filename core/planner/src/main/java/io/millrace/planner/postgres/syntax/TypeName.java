package io.millrace.planner.postgres.syntax;

import java.util.ArrayList;
import java.util.List;

/**
 * A type as it is written.
 *
 * @param name PostgreSQL's internal name for the types that have several, such as {@code int4}; {@code array} for an array
 * @param parts the element of an array, the key and value of a map, or the fields of a struct
 */
public record TypeName(Span at, String name, List<Integer> modifiers, List<TypeName> parts, List<String> fieldNames) {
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
        String name = name(in);
        List<Integer> modifiers = in.is("(") ? in.inParentheses(() -> in.list(in::integer)) : List.of();
        if (name.equals("float")) {
            name = !modifiers.isEmpty() && modifiers.get(0) <= 24 ? "float4" : "float8";
            modifiers = List.of();
        } else if ((name.equals("time") || name.equals("timestamp")) && !in.accept("without", "time", "zone")) {
            name += in.accept("with", "time", "zone") ? "tz" : "";
        }
        return new TypeName(in.since(start), name, modifiers, List.of(), List.of());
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
            case "char", "character" -> in.accept("varying") ? "varchar" : "bpchar";
            default -> word;
        };
    }
}
