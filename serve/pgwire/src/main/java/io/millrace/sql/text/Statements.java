package io.millrace.sql.text;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.sql.text.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a client's message into statements. It decodes the tokens of the views' lexer, and checks their brackets and parameters. */
public final class Statements {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_PARAMETERS = 65_535;

    private final String text;
    private final @Nullable ParameterNames names;
    private final List<List<Token>> statements = new ArrayList<>();
    private List<Token> tokens = new ArrayList<>();
    private int depth;

    /** Where the present token begins, as clients count: in code points. */
    private int offset;

    /** Numbers the parameters of a statement that writes them as {@code $name}. */
    public interface ParameterNames {
        /**
         * Returns the number of a parameter, counted from 1.
         *
         * @param offset where it is in the text, for the error if it has no value
         */
        int number(String name, int offset);
    }

    private Statements(String text, @Nullable ParameterNames names) {
        this.names = names;
        this.text = text;
    }

    /** The tokens of each statement that has any. Brackets are balanced. */
    public static List<List<Token>> of(String text) {
        return of(text, null);
    }

    /** @param names null if parameters are numbered, as in {@code $1} */
    public static List<List<Token>> of(String text, @Nullable ParameterNames names) {

        Statements splitter = new Statements(text, names);
        try {
            splitter.read();
        } catch (Refusal e) {
            throw new SqlFailure(
                    SqlState.SYNTAX, String.valueOf(e.getMessage()), e.hint(), text.codePointCount(0, e.at().start()));
        }
        return splitter.statements;
    }

    private void read() {
        int counted = 0;
        for (var token : Lexer.message(text)) {
            offset += text.codePointCount(counted, token.start());
            counted = token.start();
            switch (token.kind()) {
                case STRING -> add(Kind.STRING, token.value());
                case QUOTED_IDENTIFIER -> add(Kind.QUOTED_NAME, token.value());
                case SYMBOL -> symbol(token.text());
                case WORD -> {
                    if (token.text().startsWith("$")) {
                        parameter(token.text().substring(1));
                    } else if (token.isNumber() && token.text().charAt(0) <= '9') {
                        add(Kind.NUMBER, token.text());
                    } else {
                        word(token.text(), token.start());
                    }
                }
            }
        }
        offset += text.codePointCount(counted, text.length());
        endStatement();
    }

    private void parameter(String name) {
        boolean isNumber = Character.isDigit(name.charAt(0));
        if (names != null && isNumber) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_PARAMETER,
                    "there is no parameter $" + name,
                    "Over HTTP, parameters have names, such as $country.",
                    offset);
        } else if (names == null
                && (!isNumber
                        || name.length() > 9
                        || Integer.parseInt(name) < 1
                        || Integer.parseInt(name) > MAX_PARAMETERS)) {
            throw wrong("there is no parameter $" + name);
        }
        add(Kind.PARAMETER, names == null ? name : String.valueOf(names.number(name, offset)));
    }

    private void word(String folded, int start) {
        // After a dot it may be a field of JSON, whose case matters.
        boolean keepsCase = !tokens.isEmpty() && tokens.get(tokens.size() - 1).is(".");
        add(
                folded.chars().allMatch(c -> c <= 127 && c != '$') ? Kind.WORD : Kind.QUOTED_NAME,
                keepsCase ? text.substring(start, start + folded.length()) : folded);
    }

    private void symbol(String symbol) {
        char c = symbol.charAt(0);
        depth += "([{".indexOf(c) >= 0 ? 1 : ")]}".indexOf(c) >= 0 ? -1 : 0;
        if (depth < 0 || c == '$') {
            throw wrong("syntax error at or near \"" + c + "\"");
        } else if (depth > MAX_DEPTH) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED, "brackets are nested more than " + MAX_DEPTH + " deep", null, offset);
        } else if (c == ';') {
            endStatement();
        } else {
            add(Kind.SYMBOL, symbol);
        }
    }

    private void add(Kind kind, String value) {
        if (value.indexOf(0) >= 0) {
            throw wrong("a statement cannot have the character 0x00");
        }
        tokens.add(new Token(kind, value, offset));
    }

    private void endStatement() {
        if (depth > 0) {
            throw wrong("syntax error: a closing bracket is missing");
        }
        if (!tokens.isEmpty()) {
            statements.add(tokens);
            tokens = new ArrayList<>();
        }
    }

    private SqlFailure wrong(String message) {
        return new SqlFailure(SqlState.SYNTAX, message, null, offset);
    }
}
