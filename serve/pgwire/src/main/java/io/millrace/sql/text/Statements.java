package io.millrace.sql.text;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a client's message into statements, and checks their brackets and parameters. */
public final class Statements {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_PARAMETERS = 65_535;
    private static final Pattern NUMBERED = Pattern.compile("\\$[1-9]\\d{0,4}");

    /** Numbers the parameters of a statement that writes them as {@code $name}. */
    public interface ParameterNames {
        /**
         * Returns the number of a parameter, counted from 1.
         *
         * @param offset where it is in the text, for the error if it has no value
         */
        int number(String name, int offset);
    }

    private Statements() {}

    /** The tokens of each statement that has any. Brackets are balanced. */
    public static List<List<Token>> of(String text) {
        return of(text, null);
    }

    /** @param names null if parameters are numbered, as in {@code $1} */
    public static List<List<Token>> of(String text, @Nullable ParameterNames names) {
        try {
            return split(Lexer.message(text), names);
        } catch (Refusal e) {
            throw SqlFailure.ofSyntax(e);
        }
    }

    private static List<List<Token>> split(List<Token> message, @Nullable ParameterNames names) {
        List<List<Token>> statements = new ArrayList<>();
        List<Token> tokens = new ArrayList<>();
        int depth = 0;
        for (Token token : message) {
            depth += token.is("(") || token.is("[") ? 1 : token.is(")") || token.is("]") ? -1 : 0;
            if (depth < 0 || token.is("$") || (depth > 0 && token.is(";"))) {
                throw token.at().error("syntax error at or near \"" + token.text() + "\"", null);
            } else if (depth > MAX_DEPTH) {
                throw new SqlFailure(
                        SqlState.LIMIT_EXCEEDED,
                        "brackets are nested more than " + MAX_DEPTH + " deep",
                        null,
                        token.start());
            } else if (token.value().indexOf(0) >= 0) {
                throw token.at().error("a statement cannot have the character 0x00", null);
            } else if (!token.is(";")) {
                tokens.add(isParameter(token) ? numbered(token, names) : token);
            } else if (!tokens.isEmpty()) {
                statements.add(tokens);
                tokens = new ArrayList<>();
            }
        }
        if (depth > 0) {
            throw message.getLast().at().error("syntax error: a closing bracket is missing", null);
        } else if (!tokens.isEmpty()) {
            statements.add(tokens);
        }
        return statements;
    }

    private static Token numbered(Token parameter, @Nullable ParameterNames names) {
        String problem = "there is no parameter " + parameter.text();
        if (names == null) {
            if (!NUMBERED.matcher(parameter.text()).matches() || position(parameter) >= MAX_PARAMETERS) {
                throw parameter.at().error(problem, null);
            }
            return parameter;
        } else if (Character.isDigit(parameter.text().charAt(1))) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_PARAMETER,
                    problem,
                    "Over HTTP, parameters have names, such as $country.",
                    parameter.start());
        }
        return new Token(
                Token.Kind.WORD,
                "$" + names.number(parameter.text().substring(1), parameter.start()),
                parameter.start());
    }

    public static boolean isParameter(Token token) {
        return token.kind() == Token.Kind.WORD && token.text().charAt(0) == '$';
    }

    /** 0 for {@code $1}. */
    public static int position(Token parameter) {
        return position(parameter.text());
    }

    /** The same for a name, which is -1 unless it is that of a parameter. */
    public static int position(String name) {
        return NUMBERED.matcher(name).matches() ? Integer.parseInt(name.substring(1)) - 1 : -1;
    }

    /** The tokens of SQL that the client has not written, and so has no place in its text. */
    public static List<Token> words(String text) {
        return Lexer.statement(text, 0).stream()
                .map(token -> new Token(token.kind(), token.text(), -1))
                .toList();
    }
}
