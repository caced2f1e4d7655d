package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes queries that differ from a given one in a single place. Some are not valid, and some mean the same. */
final class NearMisses {
    /** The name of a table with the same definition as another ends with this. */
    static final String TWIN = "_twin";

    /** What is changed. */
    enum Kind {
        TABLE(word(InputTables.ALL.stream().map(InputTable::name).toList()), table -> List.of(table + TWIN)),
        COLUMN("(?<!AS )\\b(id|g|n|m|p|x|b|d|ts|shelf|c\\d+)\\b(?![%'])", NearMisses::otherColumns),
        NUMBER("\\b\\d+\\b", number -> List.of(String.valueOf(Long.parseLong(number) + 1))),
        TEXT("'[^'\\d]*'", text -> List.of("'a'", "'b'", "'%a'")),
        OPERATOR(List.of("=", "<>", "<=", ">=", "<", ">"), List.of("+", "-", "*", "/"), List.of("AND", "OR")),
        FUNCTION(
                List.of("MIN", "MAX", "SUM", "AVG", "COUNT"),
                List.of("UPPER", "LOWER"),
                List.of("COALESCE", "NULLIF"),
                List.of("ROW_NUMBER", "DENSE_RANK", "RANK"),
                List.of("LEAD", "LAG", "FIRST_VALUE", "LAST_VALUE"),
                List.of("FLOOR", "CEIL")),
        KEYWORD(
                List.of("LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "JOIN"),
                List.of("UNION ALL", "UNION", "INTERSECT ALL", "INTERSECT", "EXCEPT ALL", "EXCEPT"),
                List.of("DESC NULLS LAST", "DESC NULLS FIRST", "DESC", "ASC"),
                List.of("IS NOT NULL", "IS NULL"),
                List.of("IS NOT DISTINCT FROM", "IS DISTINCT FROM"),
                List.of("NOT IN", "IN"),
                List.of("NOT EXISTS", "EXISTS"),
                List.of("DISTINCT", "ALL"),
                List.of("ROLLUP", "CUBE"),
                List.of("TRUE", "FALSE"),
                List.of("SECOND", "MINUTE", "HOUR", "DAY"),
                List.of("BIGINT", "INT", "DOUBLE"),
                List.of("window_start", "window_end"));

        private final Pattern place;

        @SuppressWarnings("ImmutableEnumChecker") // a function without state
        private final Function<String, List<String>> replacements;

        Kind(String place, Function<String, List<String>> replacements) {
            this.place = Pattern.compile(place);
            this.replacements = replacements;
        }

        /** Each word may be replaced by another of its group. */
        @SafeVarargs
        @SuppressWarnings("varargs")
        Kind(List<String>... groups) {
            this(
                    word(List.of(groups).stream().flatMap(List::stream).toList()),
                    found -> List.of(groups).stream()
                            .filter(group -> group.contains(found))
                            .findFirst()
                            .orElseThrow());
        }

        private static String word(List<String> words) {
            return words.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?<![\\w<>])(", ")(?![\\w=>])"));
        }
    }

    private NearMisses() {}

    /** One for each kind of change for which the query has a place. */
    static List<String> of(String sql, Choices choices) {
        List<String> changed = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            List<MatchResult> places = kind.place.matcher(sql).results().toList();
            if (!places.isEmpty()) {
                MatchResult place = choices.pick(places);
                List<String> others = new ArrayList<>(kind.replacements.apply(place.group()));
                others.remove(place.group());
                changed.add(sql.substring(0, place.start()) + choices.pick(others) + sql.substring(place.end()));
            }
        }
        return changed;
    }

    /** Those that are likely to be in the same table, and to have a type that fits. */
    private static List<String> otherColumns(String column) {
        if (column.startsWith("c")) {
            int number = Integer.parseInt(column.substring(1));
            return List.of("c" + (number + 1), "c" + Math.max(1, number - 1));
        }
        return column.equals("g") || column.equals("shelf") ? List.of("g", "shelf", "n") : List.of("id", "n");
    }
}
