package io.millrace.app.sqltest.syntax;

import io.millrace.app.sqltest.syntax.Literal.Kind;
import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses names, and literals, which never go through the planner. */
final class LiteralParser {
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,3})?");
    private static final Pattern HEXADECIMAL = Pattern.compile("\\p{XDigit}*");
    private static final String HINT = "A test takes literals, such as 42, 'text', NULL, '2025-01-31 08:00:00' and"
            + " ARRAY[1, 2]. In PostgreSQL's dialect, a whole value can also be an expression.";

    private static final Set<String> TYPE_WORDS = Set.of("with", "without", "time", "zone", "varying", "precision");
    private static final List<String> TYPES =
            List.of("TIMESTAMP", "DATE", "TIME", "TIMESTAMPTZ", "INTERVAL", "JSON", "JSONB", "UUID", "INET");

    private final SqlStatement statement;
    private final Tokens in;

    LiteralParser(SqlStatement statement, Tokens in) {
        this.statement = statement;
        this.in = in;
    }

    /** That of the next token; of the last one at the end. */
    Place place() {
        return new Place(statement, in.current());
    }

    Place previous() {
        return new Place(statement, in.peek(-1));
    }

    Name name(String what) {
        if (!in.peek().isLabel()) {
            throw in.unexpected(what);
        }
        Place place = new Place(statement, in.take());
        String first = place.token().value();
        return new Name(in.accept(".") ? SearchPath.qualified(first, name(what).text()) : first, place);
    }

    /** @param ends what can follow an expression */
    Literal orExpression(String... ends) {
        Place place = place();
        int start = in.position();
        if (place.statement().dialect() != SqlDialect.POSTGRES || in.isAtEnd() || in.isAny(ends)) {
            return parse();
        }
        try {
            Literal literal = parse();
            if (in.isAtEnd() || in.isAny(ends)) {
                return literal;
            }
        } catch (SqlError | Refusal e) {
            // The parser of expressions says what is wrong.
        }
        in.rewind(start);
        return Literal.scalar(Kind.EXPRESSION, statement.text(in.until(Set.of(ends))), place);
    }

    /** A cast is accepted as psql and dumps write it. The column decides the type. */
    Literal parse() {
        Literal literal = value();
        if (in.accept("::")) {
            do {
                var unused = name("a type");
            } while (in.accept(".") || TYPE_WORDS.contains(in.peek().text()));
            if (in.accept("(")) {
                throw in.peek(-1)
                        .at()
                        .error("A cast in a test has no precision", "Write the value as the column holds it.");
            }
            var unused = in.accept("[", "]");
        }
        return literal;
    }

    private Literal value() {
        Place place = place();
        if (in.accept("NULL")) {
            return Literal.scalar(Kind.NULL, "", place);
        } else if (in.accept("TRUE") || in.accept("FALSE")) {
            return Literal.scalar(Kind.BOOLEAN, place.token().text(), place);
        } else if (in.peek().isString() || TYPES.stream().anyMatch(in::accept)) {
            return Literal.scalar(Kind.STRING, in.string(), place);
        } else if (in.peek(1).isString() && in.accept("X")) {
            return bytes(in.string("hexadecimal digits"), place);
        } else if (in.accept("ARRAY", "[")) {
            return collection(Kind.ARRAY, "]", place);
        } else if (in.accept("MAP", "[")) {
            return collection(Kind.MAP, "]", place);
        } else if (in.accept("ROW", "(") || in.accept("(")) {
            return collection(Kind.ROW, ")", place);
        } else if (isPartOfNumber(in.peek())) {
            return number(place);
        }
        throw in.unexpected("a value", HINT);
    }

    private static Literal bytes(String digits, Place place) {
        if (digits.length() % 2 != 0 || !HEXADECIMAL.matcher(digits).matches()) {
            throw place.error("This is not a binary literal", "Write two hexadecimal digits for each byte: X'00FF'.");
        }
        return Literal.scalar(Kind.BYTES, digits, place);
    }

    private Literal collection(Kind kind, String close, Place place) {
        List<Literal> elements = List.of();
        if (!in.accept(close)) {
            elements = in.list(() -> parse());
            in.expect(close);
        }
        if (kind == Kind.MAP && elements.size() % 2 != 0) {
            throw place.error("The last key of this map has no value", "Write MAP[key, value, key, value].");
        }
        return new Literal(kind, "", elements, place);
    }

    /** The lexer splits a number at its signs and its point. */
    private Literal number(Place place) {
        StringBuilder text = new StringBuilder(in.take().text());
        while (in.peek().start() == in.peek(-1).end() && isPartOfNumber(in.peek())) {
            text.append(in.take().text());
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
