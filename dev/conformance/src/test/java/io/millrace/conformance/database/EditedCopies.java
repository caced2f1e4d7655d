package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Unites a query with a copy that differs in one detail, as users do when they copy a subquery. The planner must not take one for the other.
 * Unlike {@link NearMisses}, an edit keeps the answer the same in any database.
 */
final class EditedCopies {
    /** Text that is spelled differently for the engine and for the database. */
    private static final Pattern BY_DIALECT = Pattern.compile("\\[\\[.*?]]");

    private static final List<Edit> EDITS = List.of(
            new Edit("\\b\\d+(?= (PRECEDING|FOLLOWING))", EditedCopies::next),
            new Edit("(?<=(LAG|LEAD|NTH_VALUE)\\(\\w{1,9}, |NTILE\\()\\d+", EditedCopies::next),
            new Edit("(?<=LIMIT |OFFSET )\\d+", EditedCopies::next),
            new Edit("(?<=NULLS )(FIRST|LAST)", place -> place.equals("FIRST") ? "LAST" : "FIRST"),
            new Edit("\\bDESC\\b(?! NULLS)", order -> "DESC NULLS FIRST"),
            new Edit("\\bASC\\b(?! NULLS)", order -> "ASC NULLS LAST"),
            new Edit("\\b(MIN|MAX)(?=\\()", name -> name.equals("MIN") ? "MAX" : "MIN"),
            new Edit("IS NOT DISTINCT FROM(?= t\\d+\\.)", operator -> "="));

    private record Edit(String place, UnaryOperator<String> replacement) {}

    private EditedCopies() {}

    /** The query itself if it has no such detail. */
    static String united(String sql, Choices choices) {
        String common = BY_DIALECT
                .matcher(sql)
                .replaceAll(part -> "_".repeat(part.group().length()));
        List<String> copies = new ArrayList<>();
        for (Edit edit : EDITS) {
            List<MatchResult> places =
                    Pattern.compile(edit.place()).matcher(common).results().toList();
            if (!places.isEmpty()) {
                MatchResult place = choices.pick(places);
                copies.add(sql.substring(0, place.start())
                        + edit.replacement().apply(place.group())
                        + sql.substring(place.end()));
            }
        }
        return copies.isEmpty()
                ? sql
                : "SELECT * FROM (" + sql + ") AS original UNION ALL SELECT * FROM (" + choices.pick(copies)
                        + ") AS edited";
    }

    private static String next(String number) {
        return String.valueOf(Integer.parseInt(number) + 1);
    }
}
