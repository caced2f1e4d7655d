package io.millrace.flinksql;

import io.millrace.data.ErrorCode;
import io.millrace.data.NearestName;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Errors of Flink's SQL parser, whose messages list every token that could have followed. */
final class SyntaxErrors {
    private static final Pattern ENCOUNTERED = Pattern.compile(
            "(?s)(?:Encountered|Incorrect syntax near the keyword) [\"'](.*?)[\"'] at line (\\d+), column (\\d+)\\.(.*)");
    private static final Pattern LEXICAL = Pattern.compile("(?s)Lexical error at line (\\d+), column (\\d+)\\.(.*)");
    private static final Pattern EXPECTED = Pattern.compile("(?m)^\\s*(?:Was expecting:\\s*)?(\"[^\"]+\"|<[A-Z_]+>)");
    /** A longer list of what could follow helps nobody. */
    private static final int MAX_EXPECTED_SHOWN = 8;

    private SyntaxErrors() {}

    static Optional<SqlError> translate(List<String> messages, SqlStatement statement, Throwable failure) {
        for (String message : messages) {
            Matcher encountered = ENCOUNTERED.matcher(message);
            if (encountered.find()) {
                return Optional.of(unexpected(encountered, statement, failure));
            }
            Matcher lexical = LEXICAL.matcher(message);
            if (lexical.find()) {
                int line = ErrorTranslation.number(lexical, 1);
                int column = ErrorTranslation.number(lexical, 2);
                SqlPosition position = statement.position(line, column, line, column);
                return Optional.of(ErrorTranslation.error(
                        ErrorCode.SQL, statement, position, "This character has no meaning in SQL", null, failure));
            }
        }
        return Optional.empty();
    }

    private static SqlError unexpected(Matcher encountered, SqlStatement statement, Throwable failure) {
        int line = ErrorTranslation.number(encountered, 2);
        int column = ErrorTranslation.number(encountered, 3);
        List<String> expected = expected(encountered.group(4));
        SqlPosition position = statement.position(line, column, line, column);
        // Calcite names the end of input, or several tokens at once; the word in the file says it better.
        Optional<Token> token = statement.tokens().stream()
                .filter(t -> statement.position(t).offset() == position.offset())
                .findFirst();
        if (encountered.group(1).startsWith("<EOF>") || token.isEmpty()) {
            Token last = statement.tokens().get(statement.tokens().size() - 1);
            return ErrorTranslation.at(
                    statement,
                    last,
                    "The statement ends too early, after '" + last.text() + "'",
                    list(expected),
                    failure);
        }
        int at = statement.tokens().indexOf(token.get());
        // Of several tokens that the parser has looked at, the first is fine if it is among the expected ones.
        if (encountered.group(1).contains(" ")
                && expected.contains(token.get().text().toUpperCase(Locale.ROOT))
                && at + 1 < statement.tokens().size()) {
            Token next = statement.tokens().get(at + 1);
            return ErrorTranslation.at(statement, next, "'" + next.text() + "' is not expected here", null, failure);
        }
        Token found = token.get();
        if ((found.is("CYCLE") || found.is("SEARCH"))
                && at > 0
                && statement.tokens().get(at - 1).is(")")) {
            return ErrorTranslation.at(
                    statement,
                    found,
                    "CYCLE and SEARCH are not supported",
                    "Carry the path in an array, with ARRAY_APPEND and ARRAY_CONTAINS.",
                    failure);
        } else if (found.is("UNNEST")) {
            return ErrorTranslation.at(
                    statement,
                    found,
                    "UNNEST belongs in FROM",
                    "Write FROM t CROSS JOIN UNNEST(t.items) AS u (item).",
                    failure);
        } else if (found.is("AT")
                && at + 1 < statement.tokens().size()
                && statement.tokens().get(at + 1).is("TIME")) {
            return ErrorTranslation.at(
                    statement,
                    found,
                    "AT TIME ZONE is not supported",
                    "Use CONVERT_TZ, or SET 'table.local-time-zone'.",
                    failure);
        } else if (found.is("ON") && at > 0 && statement.tokens().get(at - 1).is("DISTINCT")) {
            return ErrorTranslation.at(
                    statement,
                    found,
                    "DISTINCT ON is not supported",
                    "End the query with QUALIFY ROW_NUMBER() OVER (PARTITION BY … ORDER BY …) = 1.",
                    failure);
        }
        return ErrorTranslation.at(
                statement, found, "'" + found.text() + "' is not expected here", hint(found, expected), failure);
    }

    private static @Nullable String hint(Token found, List<String> expected) {
        if (found.kind() != Token.Kind.WORD
                || !found.isLabel()
                || expected.contains(found.text().toUpperCase(Locale.ROOT))) {
            return list(expected);
        }
        Optional<String> near = NearestName.of(
                found.text().toUpperCase(Locale.ROOT),
                expected.stream().filter(w -> w.charAt(0) != '<').toList());
        // A word that stands where any name may stand and is still refused is a keyword.
        if (expected.contains("<IDENTIFIER>")) {
            return "'" + found.text() + "' is a reserved word: as a name it is written `" + found.text() + "`.";
        }
        return near.map(word -> "Did you mean " + word + "?").orElseGet(() -> list(expected));
    }

    private static @Nullable String list(List<String> expected) {
        if (expected.isEmpty() || expected.size() > MAX_EXPECTED_SHOWN) {
            return null;
        }
        List<String> words = new ArrayList<>();
        for (String word : expected) {
            words.add(word.equals("<EOF>") ? "the end of the statement" : word);
        }
        return "Expected: " + String.join(", ", words) + ".";
    }

    private static List<String> expected(String tail) {
        List<String> words = new ArrayList<>();
        Matcher matcher = EXPECTED.matcher(tail);
        while (matcher.find()) {
            String word = matcher.group(1);
            words.add(word.startsWith("\"") ? word.substring(1, word.length() - 1) : word);
        }
        return words;
    }
}
