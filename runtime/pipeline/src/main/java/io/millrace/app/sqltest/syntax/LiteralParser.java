package io.millrace.app.sqltest.syntax;

import io.millrace.app.sqltest.syntax.Literal.Kind;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses literals, which never go through the planner. */
final class LiteralParser {
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,3})?");
    private static final Pattern HEXADECIMAL = Pattern.compile("\\p{XDigit}*");
    private static final String HINT = "A test takes literals, such as 42, 'text', NULL, '2025-01-31 08:00:00' and"
            + " ARRAY[1, 2]. In PostgreSQL's dialect, a whole value can also be an expression.";

    private static final Set<String> TYPE_WORDS = Set.of("with", "without", "time", "zone", "varying", "precision");
    private static final List<String> TYPES =
            List.of("TIMESTAMP", "DATE", "TIME", "TIMESTAMPTZ", "INTERVAL", "JSON", "JSONB", "UUID", "INET");

    private LiteralParser() {}

    /** @param ends what can follow an expression */
    static Literal orExpression(Tokens tokens, String... ends) {
        Place place = tokens.place();
        int start = tokens.position();
        if (place.statement().dialect() != SqlDialect.POSTGRES || tokens.isAtEnd() || tokens.isAny(ends)) {
            return parse(tokens);
        }
        try {
            Literal literal = parse(tokens);
            if (tokens.isAtEnd() || tokens.isAny(ends)) {
                return literal;
            }
        } catch (SqlError e) {
            // The parser of expressions says what is wrong.
        }
        return Literal.scalar(Kind.EXPRESSION, tokens.textFrom(start, ends), place);
    }

    /** A cast is accepted as psql and dumps write it. The column decides the type. */
    static Literal parse(Tokens tokens) {
        Literal literal = value(tokens);
        if (tokens.accept("::")) {
            do {
                var unused = tokens.name("a type");
            } while (tokens.accept(".") || tokens.is(0, token -> TYPE_WORDS.contains(token.text())));
            if (tokens.accept("(")) {
                throw tokens.previous()
                        .error("A cast in a test has no precision", "Write the value as the column holds it.");
            }
            var unused = tokens.accept("[", "]");
        }
        return literal;
    }

    private static Literal value(Tokens tokens) {
        Place place = tokens.place();
        if (tokens.accept("NULL")) {
            return Literal.scalar(Kind.NULL, "", place);
        } else if (tokens.accept("TRUE") || tokens.accept("FALSE")) {
            return Literal.scalar(Kind.BOOLEAN, place.token().text(), place);
        } else if (tokens.isString(0) || TYPES.stream().anyMatch(tokens::accept)) {
            return Literal.scalar(Kind.STRING, tokens.string("a string"), place);
        } else if (tokens.isString(1) && tokens.accept("X")) {
            return bytes(tokens.string("hexadecimal digits"), place);
        } else if (tokens.accept("ARRAY", "[")) {
            return collection(Kind.ARRAY, tokens, "]", place);
        } else if (tokens.accept("MAP", "[")) {
            return collection(Kind.MAP, tokens, "]", place);
        } else if (tokens.accept("ROW", "(") || tokens.accept("(")) {
            return collection(Kind.ROW, tokens, ")", place);
        } else if (tokens.is(0, LiteralParser::isPartOfNumber)) {
            return number(tokens, place);
        }
        throw tokens.expected("a value", HINT);
    }

    private static Literal bytes(String digits, Place place) {
        if (digits.length() % 2 != 0 || !HEXADECIMAL.matcher(digits).matches()) {
            throw place.error("This is not a binary literal", "Write two hexadecimal digits for each byte: X'00FF'.");
        }
        return Literal.scalar(Kind.BYTES, digits, place);
    }

    private static Literal collection(Kind kind, Tokens tokens, String close, Place place) {
        List<Literal> elements = List.of();
        if (!tokens.accept(close)) {
            elements = tokens.list(",", () -> parse(tokens));
            tokens.require(close);
        }
        if (kind == Kind.MAP && elements.size() % 2 != 0) {
            throw place.error("The last key of this map has no value", "Write MAP[key, value, key, value].");
        }
        return new Literal(kind, "", elements, place);
    }

    /** The lexer splits a number at its signs and its point. */
    private static Literal number(Tokens tokens, Place place) {
        StringBuilder text = new StringBuilder(tokens.next().token().text());
        while (tokens.is(0, next -> next.start() == tokens.previous().token().end() && isPartOfNumber(next))) {
            text.append(tokens.next().token().text());
        }
        if (!NUMBER.matcher(text).matches()) {
            throw place.error(text + " is not a number", HINT);
        }
        return Literal.scalar(Kind.NUMBER, text.toString(), place);
    }

    private static boolean isPartOfNumber(Token token) {
        char first = token.text().charAt(0);
        return Character.isDigit(first) || first == '.' || first == '-' || first == '+';
    }
}
