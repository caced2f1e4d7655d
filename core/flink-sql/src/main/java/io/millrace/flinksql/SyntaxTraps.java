package io.millrace.flinksql;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds spellings that mean something else in Flink SQL than in PostgreSQL. */
final class SyntaxTraps {
    private static final Set<String> TAKE_PATTERNS =
            Set.of("DATE_FORMAT", "FROM_UNIXTIME", "UNIX_TIMESTAMP", "TO_DATE", "TO_TIMESTAMP", "TO_TIMESTAMP_LTZ");

    private SyntaxTraps() {}

    public static List<SqlWarning> in(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        List<SqlWarning> warnings = new ArrayList<>();
        for (int at = 0; at + 1 < tokens.size(); at++) {
            Token token = tokens.get(at);
            Token next = tokens.get(at + 1);
            if (next.is("(") && TAKE_PATTERNS.stream().anyMatch(token::is)) {
                secondArgument(tokens, at + 1)
                        .flatMap(pattern -> ofPattern(statement, pattern))
                        .ifPresent(warnings::add);
            } else if ((token.is("DECIMAL") || token.is("NUMERIC"))
                    && !next.is("(")
                    && next.kind() != Token.Kind.STRING) {
                warnings.add(new SqlWarning(
                        SqlWarning.Kind.DECIMAL_WITHOUT_SCALE,
                        statement.position(token),
                        token.text() + " without a scale is DECIMAL(10, 0), so 19.99 becomes 20",
                        "Give a precision and a scale, as in DECIMAL(18, 2)."));
            }
        }
        return warnings;
    }

    /** Its first token, if that is a string. */
    private static Optional<Token> secondArgument(List<Token> tokens, int open) {
        int comma = Brackets.find(tokens, open + 1, ",");
        return comma + 1 < tokens.size() && tokens.get(comma).is(",")
                ? Optional.of(tokens.get(comma + 1)).filter(Token::isString)
                : Optional.empty();
    }

    /** {@code YYYY} is meant where there is a week, and {@code DD} where there is no month. */
    private static Optional<SqlWarning> ofPattern(SqlStatement statement, Token pattern) {
        String letters = pattern.value().replaceAll("'[^']*'", "");
        List<String> meanings = new ArrayList<>();
        List<String> replacements = new ArrayList<>();
        if (letters.contains("YY") && !letters.contains("w")) {
            meanings.add("YYYY is the year of the week, which differs around New Year");
            replacements.add("yyyy for the year");
        }
        if (letters.contains("DD") && letters.contains("M")) {
            meanings.add("DD is the day of the year");
            replacements.add("dd for the day of the month");
        }
        return meanings.isEmpty()
                ? Optional.empty()
                : Optional.of(new SqlWarning(
                        SqlWarning.Kind.DATE_PATTERN,
                        statement.position(pattern),
                        "In a pattern, " + String.join(", and ", meanings),
                        "Write " + String.join(" and ", replacements) + "."));
    }
}
