package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds the place of an expression in SQL that a message gives as text. Plans do not say where their expressions come from,
 * and put brackets, table names and casts elsewhere than people do, so only what is left without them is compared.
 */
public final class ExpressionPlaces {
    private final List<SqlFile> files;

    public ExpressionPlaces(List<SqlFile> files) {
        this.files = List.copyOf(files);
    }

    /** Where the expression stands; empty if nowhere in these words, or in several places. */
    public Optional<SqlPosition> find(String expression) {
        List<Token> wanted = tokens(expression);
        Optional<SqlPosition> found = find(essential(wanted));
        return found.isPresent() ? found : find(essential(withoutCasts(wanted)));
    }

    private Optional<SqlPosition> find(List<Token> wanted) {
        if (wanted.size() < 2) {
            return Optional.empty(); // a word alone stands everywhere
        }
        List<SqlPosition> found = new ArrayList<>();
        for (SqlFile file : files) {
            List<Token> text = essential(tokens(file.text()));
            for (int at = 0; at + wanted.size() <= text.size(); at++) {
                if (matches(text, at, wanted)) {
                    Token last = text.get(at + wanted.size() - 1);
                    found.add(SourceText.positionInFile(file, text.get(at).start(), last.end()));
                }
            }
        }
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    private static boolean matches(List<Token> text, int at, List<Token> wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            if (!word(text.get(at + i)).equals(word(wanted.get(i)))) {
                return false;
            }
        }
        return true;
    }

    private static String word(Token token) {
        return token.isString() ? token.text() : token.value().toLowerCase(Locale.ROOT);
    }

    private static List<Token> tokens(String text) {
        try {
            return SqlLexer.tokens(text);
        } catch (Refusal e) {
            return List.of();
        }
    }

    /** Without brackets, and without the table in {@code table.column}. */
    private static List<Token> essential(List<Token> tokens) {
        List<Token> essential = new ArrayList<>();
        for (Token token : tokens) {
            int last = essential.size() - 1;
            if (token.isLabel()
                    && last > 0
                    && essential.get(last).is(".")
                    && essential.get(last - 1).isLabel()) {
                essential.subList(last - 1, last + 1).clear();
            }
            if (!token.is("(") && !token.is(")")) {
                essential.add(token);
            }
        }
        return essential;
    }

    /** The planner adds casts where types differ: {@code CAST(x AS type)} is {@code (x)}. */
    private static List<Token> withoutCasts(List<Token> tokens) {
        List<Token> others = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).is("AS")) {
                i = Math.min(Brackets.find(tokens, i), tokens.size() - 1);
            }
            if (!tokens.get(i).is("CAST")) {
                others.add(tokens.get(i));
            }
        }
        return others;
    }
}
