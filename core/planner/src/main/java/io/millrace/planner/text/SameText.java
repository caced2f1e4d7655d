package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Compares statements on their tokens. Names of tables and columns are case-sensitive in Flink; keywords and functions are not. */
final class SameText {
    /** Reserved words, which cannot be unquoted names. A word that is missing here only makes two spellings count as different. */
    private static final Set<String> RESERVED = Set.of("""
            ALL ALTER AND ARRAY AS BETWEEN BIGINT BINARY BOOLEAN BY CASE CHAR CREATE CROSS CURRENT CURRENT_DATE CURRENT_TIMESTAMP DATE \
            DAY DECIMAL DISTINCT DOUBLE ELSE END EXCEPT EXISTS FALSE FLOAT FOR FROM FULL FUNCTION GROUP HAVING HOUR IN INNER INT \
            INTEGER INTERSECT INTERVAL IS JOIN LANGUAGE LATERAL LEFT LIKE LIMIT LOCAL MINUTE MODEL MONTH NOT NULL NUMERIC OF ON OR ORDER \
            OUTER OVER PARTITION PRIMARY QUALIFY RANGE RIGHT ROW ROWS SECOND SELECT SMALLINT STRING SYSTEM SYSTEM_TIME TABLE THEN TIME \
            TIMESTAMP TINYINT TRUE UNION USING VALUES VARCHAR WATERMARK WHEN WHERE WINDOW WITH YEAR""".split(" "));

    /** Words that are keywords after the word before the blank, and can be names elsewhere. */
    private static final Set<String> PHRASES = Set.of(
            "CREATE TEMPORARY",
            "CREATE MATERIALIZED",
            "CREATE VIEW",
            "TEMPORARY VIEW",
            "MATERIALIZED VIEW",
            "PRIMARY KEY",
            "NOT ENFORCED",
            "TIME ZONE",
            "TABLE IF",
            "VIEW IF",
            "FUNCTION IF");

    private SameText() {}

    /** Whether two statements differ only in comments, spacing and the case of keywords and functions. */
    static boolean of(SqlStatement one, SqlStatement other) {
        List<Token> a = one.tokens();
        List<Token> b = other.tokens();
        boolean isSame = a.size() == b.size() && one.dialect() == other.dialect();
        for (int i = 0; isSame && i < a.size(); i++) {
            isSame = a.get(i).text().equals(b.get(i).text())
                    || (a.get(i).kind() == Token.Kind.WORD
                            && b.get(i).is(a.get(i).text())
                            && ignoresCase(a, i));
        }
        return isSame;
    }

    private static boolean ignoresCase(List<Token> tokens, int at) {
        String word = upper(tokens.get(at));
        return RESERVED.contains(word)
                || (at > 0 && PHRASES.contains(upper(tokens.get(at - 1)) + " " + word))
                || (at + 1 < tokens.size() && tokens.get(at + 1).is("("));
    }

    private static String upper(Token token) {
        return token.text().toUpperCase(Locale.ROOT);
    }
}
