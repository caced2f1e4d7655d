package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.ArrayText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Rewrites what PostgreSQL's clients send and DuckDB does not know, or would understand differently. It works on tokens, one pair of
 * brackets at a time, so nothing inside a string or a quoted name is ever touched.
 */
final class Dialect {
    private static final Set<String> CLAUSES = Set.of("select", "from", "where", "group", "having", "order");
    private static final Set<String> BEFORE_OPERAND =
            Set.of("select", "where", "and", "or", "not", "on", "when", "then", "else", "by");

    private static final Set<String> OBJECT_TYPES = Set.of("regclass", "regtype", "regnamespace");
    private static final Map<String, String> TYPES = Map.of(
            "numeric",
            "DECIMAL(38,10)",
            "decimal",
            "DECIMAL(38,10)",
            "float",
            "DOUBLE",
            "jsonb",
            "JSON",
            "name",
            "VARCHAR",
            "regproc",
            "VARCHAR",
            "regclass",
            "VARCHAR",
            "regtype",
            "VARCHAR");

    private static final Map<String, String> FUNCTIONS = Map.of(
            "json_build_object",
            "json_object",
            "jsonb_build_object",
            "json_object",
            "json_build_array",
            "json_array",
            "json_agg",
            "json_group_array",
            "btrim",
            "trim");

    private final SessionValues values;
    private final Tokens in;
    private final boolean isInCast;
    private final List<Token> out = new ArrayList<>();
    private String clause;

    /** Where in {@link #out} the operand begins that was read last. */
    private int operand;

    private Dialect(List<Token> tokens, SessionValues values, boolean isInCast) {
        this.in = new Tokens(ColumnNames.added(tokens));
        this.values = values;
        this.isInCast = isInCast;
        this.clause = "";
    }

    static DuckText translate(List<Token> query, QueryContext context) {
        return new DuckText(new Dialect(withoutSchemas(query), new SessionValues(context, query), false).rewritten());
    }

    /** Our catalog is first on DuckDB's search path, under another name than its own. */
    private static List<Token> withoutSchemas(List<Token> query) {
        List<Token> plain = new ArrayList<>();
        for (Tokens tokens = new Tokens(query); !tokens.isAtEnd(); ) {
            Token token = tokens.next();
            String schema = token.isName() && tokens.peek().is(".") ? token.text() : "";
            if (schema.equals("pg_catalog")
                    || (schema.equals("millrace") && tokens.peek(2).is("."))) {
                tokens.next();
            } else {
                plain.add(
                        schema.equals("information_schema")
                                ? new Token(Token.Kind.WORD, Catalog.INFORMATION, token.offset())
                                : token);
            }
        }
        return plain;
    }

    private List<Token> rewritten() {
        while (!in.isAtEnd()) {
            Token before = in.peek(-1);
            Token token = in.peek();
            boolean isCall = before.isName() && !before.isOneOf(BEFORE_OPERAND) && token.is("(");
            if (!(isCall || token.is("[") || token.is(".") || token.is("::") || before.is(".") || before.is("::"))) {
                operand = out.size();
            }
            if (in.isAtBracket()) {
                brackets();
            } else if (token.kind() == Token.Kind.STRING) {
                string(in.next());
            } else if (before.is("::") || (isInCast && before.is("as"))) {
                type(in.next());
            } else if (before.is(".") || before.is("as")) {
                out.add(in.next());
            } else {
                word(in.next());
            }
        }
        return out;
    }

    private void brackets() {
        Token before = in.peek(-1);
        out.add(in.peek());
        if (in.peek().is("[") && before.isOneOf(Catalog.VECTORS)) {
            out.add(before.as("1 +"));
        }
        out.addAll(new Dialect(in.inBrackets(), values, before.is("cast")).rewritten());
        out.add(in.peek(-1));
    }

    private void string(Token string) {
        boolean isCast = in.peek().is("::");
        if (isCast && in.peek(2).is("[") && string.text().startsWith("{")) {
            out.add(string.as("[" + elements(string) + "]"));
        } else if (isCast && in.peek(1).is("bytea") && string.text().startsWith("\\x")) {
            out.add(string.as("unhex(" + Token.string(string.text().substring(2)) + ")"));
        } else {
            out.add(string);
        }
    }

    private static String elements(Token array) {
        return ArrayText.read(array.text()).stream()
                .map(element -> element == null ? "NULL" : Token.string(element))
                .collect(Collectors.joining(", "));
    }

    private void type(Token type) {
        String name = type.text().toLowerCase(Locale.ROOT);
        if (type.isOneOf(OBJECT_TYPES) && in.peek(-2).is("::") && !in.isAtBracket()) {
            out.set(out.size() - 1, type.as(")"));
            out.add(operand, type.as("as_" + name + "("));
        } else {
            out.add(TYPES.containsKey(name) && !in.peek().is("(") ? type.as(TYPES.get(name)) : type);
        }
    }

    private void word(Token word) {
        clause = word.isOneOf(CLAUSES) ? word.text() : clause;
        String value = values.ofWord(word);
        if (value != null) {
            in.take("(", ")");
            out.add(word.as(value));
        } else if (word.is("collate") && in.peek().text().equals("default")) {
            in.next();
        } else if (word.is("like") || word.is("ilike")) {
            like(word);
        } else if (word.is("=")
                && in.peek().is("any")
                && in.peek(2).kind() == Token.Kind.STRING
                && in.peek(3).is(")")) {
            in.next();
            String elements = elements(in.inBrackets().get(0));
            out.add(word.as(elements.isEmpty() ? "= ANY([])" : "IN (" + elements + ")"));
        } else if (in.peek().is("(")) {
            call(word);
        } else {
            out.add(word);
        }
    }

    /** A backslash is PostgreSQL's escape unless another one is named. */
    private void like(Token like) {
        out.add(like);
        int length = 1;
        while (in.peek(length).is("||") || in.peek(length).is("::")) {
            length += 2;
        }
        boolean hasBackslash =
                IntStream.range(0, length).anyMatch(i -> in.peek(i).text().contains("\\"));
        boolean goesOn = in.peek(length).isOneOf(Set.of("escape", "(", "[", "."))
                || in.peek(length - 1).is("(");
        if (hasBackslash && !goesOn) {
            IntStream.range(0, length).forEach(i -> out.add(in.next()));
            out.add(like.as("ESCAPE '\\'"));
        }
    }

    private void call(Token function) {
        if (function.isOneOf(SessionValues.FUNCTIONS)) {
            out.add(function.as(values.ofCall(function, in.inBrackets())));
        } else if (function.isOneOf(FUNCTIONS.keySet())) {
            out.add(function.as(FUNCTIONS.get(function.text().toLowerCase(Locale.ROOT))));
        } else if (function.is("to_char")) {
            toChar(function);
        } else if (function.is("operator")) {
            out.addAll(in.inBrackets());
        } else if (function.is("generate_series") && clause.equals("select")) {
            wrap("unnest(", function, ")");
        } else if (function.is("string_to_array")
                && clause.equals("from")
                && (in.peek(-2).is(",") || in.peek(-2).is("from"))) {
            wrap("unnest([", function, "])");
        } else {
            out.add(function);
        }
    }

    private void toChar(Token function) {
        Tokens arguments = new Tokens(in.inBrackets());
        out.add(function.as("strftime("));
        out.addAll(new Dialect(arguments.until(Set.of(",")), values, false).rewritten());
        arguments.expect(",");
        out.add(function.as(", " + Token.string(TimeTemplate.format(arguments.next())) + ")"));
        arguments.take("::", "text");
        arguments.expectEnd();
    }

    private void wrap(String before, Token function, String after) {
        out.add(function.as(before + function.text()));
        brackets();
        out.add(function.as(after));
    }
}
