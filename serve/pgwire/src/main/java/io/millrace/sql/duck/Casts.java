package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives casts the meaning that they have in PostgreSQL. Operands are in DuckDB's dialect already. */
final class Casts {
    private static final Set<String> OBJECT_TYPES = Set.of("regclass", "regtype", "regnamespace");

    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry("numeric", "DECIMAL(38,10)"),
            Map.entry("decimal", "DECIMAL(38,10)"),
            Map.entry("float", "DOUBLE"),
            Map.entry("jsonb", "JSON"),
            Map.entry("oid", "UINTEGER"),
            Map.entry("name", "VARCHAR"),
            Map.entry("regproc", "VARCHAR"),
            Map.entry("regclass", "VARCHAR"),
            Map.entry("regtype", "VARCHAR"));

    private Casts() {}

    /** @param next the type of a cast that follows at once */
    static List<Token> of(List<Token> operand, TypeName type, @Nullable TypeName next) {
        Token at = type.first();
        Token only = operand.size() == 1 ? operand.get(0) : at.as("");
        String literal = only.kind() == Token.Kind.STRING ? only.text() : null;
        if (type.isArray()) {
            boolean isArrayText = literal != null && literal.startsWith("{");
            return plain(isArrayText ? List.of(only.as("[" + elements(only) + "]")) : operand, type);
        } else if (OBJECT_TYPES.contains(type.name())) {
            String macro = next == null ? "as_" + type.name() : type.name() + (next.isText() ? "_name" : "_id");
            return Dialect.between(at, macro + "(", operand, ")");
        } else if (type.isText()) {
            return text(operand, type);
        } else if (literal != null && type.name().equals("regproc")) {
            return List.of(only.as(Token.string(literal.replace("pg_catalog.", ""))));
        }
        return plain(operand, type);
    }

    private static List<Token> plain(List<Token> operand, TypeName type) {
        List<Token> cast = new ArrayList<>(operand);
        cast.add(type.first().as("::"));
        String ours = type.modifiers().isEmpty() ? TYPES.get(type.name()) : null;
        if (ours == null) {
            cast.addAll(type.written());
        } else {
            cast.add(type.first().as(ours));
            cast.addAll(type.brackets());
        }
        return cast;
    }

    private static List<Token> text(List<Token> operand, TypeName type) {
        List<Token> text = needsTextForm(operand)
                ? Dialect.between(type.first(), "as_text(", operand, ")")
                : Dialect.between(type.first(), "CAST(", operand, "AS VARCHAR)");
        String length = type.modifiers().size() == 1
                ? type.modifiers().get(0).sql()
                : type.name().startsWith("char") ? "1" : null;
        return length == null ? text : Dialect.between(type.first(), "left(", text, ", " + length + ")");
    }

    /** Whether DuckDB's own cast to text may differ from PostgreSQL's, and the macros for that can be used. */
    static boolean needsTextForm(List<Token> operand) {
        Token first = operand.get(0);
        boolean isPlain = operand.size() == 1
                && (first.kind() == Token.Kind.STRING
                        || first.is("null")
                        || (first.kind() == Token.Kind.SQL && first.text().endsWith(" AS VARCHAR)")));
        return !isPlain && Calls.allowsMacrosByType(operand);
    }

    /** The elements of an array in its text format, as literals with commas between them. */
    static String elements(Token array) {
        return ((List<?>) TextValues.read(array.text(), BaseType.TEXT.single().array(), ZoneOffset.UTC))
                .stream()
                        .map(element -> element == null ? "NULL" : Token.string((String) element))
                        .collect(Collectors.joining(", "));
    }
}
