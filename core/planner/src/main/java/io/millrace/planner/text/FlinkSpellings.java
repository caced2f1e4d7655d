package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Tells from its tokens that a statement which PostgreSQL's dialect has refused was written for Flink's. */
final class FlinkSpellings {
    private static final Set<String> TYPES = Set.of("STRING", "BYTES", "TINYINT", "TIMESTAMP_LTZ");
    private static final Set<String> GENERIC_TYPES = Set.of("ROW", "ARRAY", "MAP", "MULTISET");
    private static final Set<String> FUNCTIONS = Set.of(
            "DATE_FORMAT",
            "FROM_UNIXTIME",
            "IF",
            "IFNULL",
            "LISTAGG",
            "REGEXP_EXTRACT",
            "SPLIT_INDEX",
            "TIMESTAMPADD",
            "TIMESTAMPDIFF",
            "TO_TIMESTAMP_LTZ",
            "TRY_CAST",
            "UNIX_TIMESTAMP");

    private FlinkSpellings() {}

    /** @param offset of the error in the text, which may have several statements */
    static Optional<String> hint(String text, int offset) {
        List<Token> statement = statementAt(text, offset);
        for (int i = 0; i + 1 < statement.size(); i++) {
            Optional<String> spelling = spelling(statement.subList(i, statement.size()), offset);
            if (spelling.isPresent()) {
                return Optional.of(
                        spelling.get() + " is Flink's dialect. To use that, put 'dialect: flink' into millrace.yaml,"
                                + " or write SET '" + SqlDialect.KEY + "' = 'flink'; before the statement.");
            }
        }
        return Optional.empty();
    }

    /** Ends with a semicolon. Empty if Flink could not read the text either. */
    private static List<Token> statementAt(String text, int offset) {
        String ended = text + "\n;";
        try {
            List<Token> tokens = SqlLexer.statement(ended, 0);
            while (!tokens.isEmpty() && tokens.get(tokens.size() - 1).end() <= offset) {
                tokens = SqlLexer.statement(ended, tokens.get(tokens.size() - 1).end());
            }
            return tokens;
        } catch (Refusal e) {
            return List.of();
        }
    }

    /** A word that can also be a name counts only where the error is. */
    private static Optional<String> spelling(List<Token> rest, int offset) {
        Token token = rest.get(0);
        Token next = rest.get(1);
        String word = token.kind() == Token.Kind.WORD ? token.text().toUpperCase(Locale.ROOT) : "";
        boolean isAtError = token.start() == offset;
        if (token.kind() == Token.Kind.QUOTED_IDENTIFIER) {
            return Optional.of("A name in backticks");
        } else if (isAtError && (TYPES.contains(word) || (FUNCTIONS.contains(word) && next.is("(")))) {
            return Optional.of(word);
        } else if (GENERIC_TYPES.contains(word) && next.is("<") && next.start() == token.end()) {
            return Optional.of(word + "<…>");
        } else if (word.equals("NOT") && next.is("ENFORCED") && isAtError) {
            return Optional.of("NOT ENFORCED");
        } else if (word.equals("QUALIFY") && (isAtError || next.start() == offset)) {
            return Optional.of(word);
        } else if (word.equals("TABLE") && rest.size() > 3 && rest.get(3).is("DESCRIPTOR")) {
            return Optional.of("TABLE with DESCRIPTOR");
        }
        return Optional.empty();
    }
}
