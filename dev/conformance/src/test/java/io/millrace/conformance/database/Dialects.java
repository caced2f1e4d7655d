package io.millrace.conformance.database;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Queries in two dialects as one text: {@code [[Flink's words::the database's words]]} where they differ. */
final class Dialects {
    private static final Pattern TWO = Pattern.compile("\\[\\[(.*?)::(.*?)]]", Pattern.DOTALL);

    private Dialects() {}

    static String of(String flink, String database) {
        return "[[" + flink + "::" + database + "]]";
    }

    static String flink(String sql) {
        return choose(sql, 1);
    }

    static String database(String sql) {
        return choose(sql, 2);
    }

    private static String choose(String sql, int group) {
        return TWO.matcher(sql)
                .replaceAll((MatchResult match) -> java.util.regex.Matcher.quoteReplacement(match.group(group)));
    }
}
