package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import java.util.List;

/** The patterns of {@code LIKE} and {@code SIMILAR TO}. */
final class Patterns {
    private Patterns() {}

    /** Whether a backslash, PostgreSQL's default escape, may be in a pattern. DuckDB has faster forms of LIKE without an escape. */
    static boolean mayHaveBackslash(List<Token> pattern) {
        for (int i = 0; i < pattern.size(); i++) {
            Token token = pattern.get(i);
            if (token.text().contains("\\")
                    || (token.isName() && (i == 0 || !pattern.get(i - 1).is("::")))) {
                return true;
            }
        }
        return false;
    }

    /** The regular expression for a pattern of {@code SIMILAR TO}, which is what DuckDB expects there. */
    static String regularExpression(String pattern) {
        StringBuilder expression = new StringBuilder("(?s)");
        boolean isInClass = false;
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '\\' && i + 1 < pattern.length()) {
                expression.append(c).append(pattern.charAt(++i));
            } else if (isInClass || c == '[') {
                isInClass = c != ']';
                expression.append(c);
            } else {
                expression.append(
                        switch (c) {
                            case '%' -> ".*";
                            case '_' -> ".";
                            case '.', '^', '$' -> "\\" + c;
                            default -> String.valueOf(c);
                        });
            }
        }
        return expression.toString();
    }
}
