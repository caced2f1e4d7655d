package io.millrace.flinksql;

import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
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
        List<SqlToken> tokens = statement.tokens();
        List<SqlWarning> warnings = new ArrayList<>();
        for (int at = 0; at + 1 < tokens.size(); at++) {
            SqlToken token = tokens.get(at);
            SqlToken next = tokens.get(at + 1);
            if (next.isSymbol("(") && TAKE_PATTERNS.stream().anyMatch(token::isWord)) {
                secondArgument(tokens, at + 1)
                        .flatMap(pattern -> ofPattern(statement, pattern))
                        .ifPresent(warnings::add);
            } else if ((token.isWord("DECIMAL") || token.isWord("NUMERIC"))
                    && !next.isSymbol("(")
                    && next.kind() != SqlToken.Kind.STRING) {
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
    private static Optional<SqlToken> secondArgument(List<SqlToken> tokens, int open) {
        int depth = 1;
        for (int at = open + 1; depth > 0 && at + 1 < tokens.size(); at++) {
            SqlToken token = tokens.get(at);
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (depth == 1 && token.isSymbol(",")) {
                return Optional.of(tokens.get(at + 1)).filter(first -> first.kind() == SqlToken.Kind.STRING);
            }
        }
        return Optional.empty();
    }

    /** {@code YYYY} is meant where there is a week, and {@code DD} where there is no month. */
    private static Optional<SqlWarning> ofPattern(SqlStatement statement, SqlToken pattern) {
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
