package io.millrace.connect.cdc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A change in a binary log that Debezium does not deliver as rows. Where the log is ambiguous, it errs toward more tables.
 *
 * @param reason a clause about a table, for the user
 * @param tables those that it may have changed, each with its database; null for any
 * @param isStatement whether it may also have changed other tables, through a view or a trigger
 */
record UnreadChange(String reason, @Nullable Set<String> tables, boolean isStatement) {
    static final String STATEMENT = "the binary log has a statement instead of its rows; reconnect the sessions whose"
            + " binlog_format is not ROW";

    private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL;

    private static final Pattern VERB = Pattern.compile(
            "[\\s(]*(?:SET\\s+STATEMENT\\b.*?\\bFOR\\s+)?(INSERT|REPLACE|UPDATE|DELETE|WITH|LOAD|SELECT|DO|CALL|XA\\s+ROLLBACK)\\b",
            FLAGS);
    private static final Pattern INSERT_OPTIONS =
            Pattern.compile("(?:\\s+(?:LOW_PRIORITY|HIGH_PRIORITY|DELAYED|IGNORE|INTO)\\b)*", FLAGS);
    private static final Pattern NAME = Pattern.compile("(?:([^\\s.,()=;*]++)\\s*+\\.\\s*+)?([^\\s.,()=;*]++)");
    private static final Pattern AFTER_TABLES = Pattern.compile("\\b(?:SET|WHERE)\\b", FLAGS);

    /** A quoted name that {@link #NAME} would take apart. */
    private static final Pattern ODD_NAME = Pattern.compile("[\\s.,()=;*'#]");

    private static final Pattern QUOTED_NAME = Pattern.compile("`([^`]*+)`");

    /**
     * What a logged statement changes; null if it is not one that writes rows.
     *
     * @param database the default of its session
     */
    static @Nullable UnreadChange ofStatement(String database, String statement) {
        String sql = LoggedDdl.bare(statement);
        Matcher verb = VERB.matcher(sql);
        if (!verb.lookingAt()) {
            return null;
        }
        String word = verb.group(1).toUpperCase(Locale.ROOT);
        if (word.startsWith("XA")) {
            return new UnreadChange("an XA transaction was rolled back after its rows were logged", null, false);
        }
        String rest = sql.substring(verb.end());
        List<String> names = switch (word) {
            case "INSERT", "REPLACE" ->
                names(database, INSERT_OPTIONS.matcher(rest).replaceFirst(""), 1);
            case "UPDATE", "DELETE" -> names(database, beforeConditions(rest), Integer.MAX_VALUE);
            case "WITH" -> names(database, rest, Integer.MAX_VALUE);
            default -> List.of(); // the call of a stored function is logged as a SELECT
        };
        boolean isKnown = !names.isEmpty()
                && QUOTED_NAME
                        .matcher(statement)
                        .results()
                        .noneMatch(name -> ODD_NAME.matcher(name.group(1)).find());
        return new UnreadChange(STATEMENT, isKnown ? Set.copyOf(names) : null, true);
    }

    /** The part of an UPDATE or DELETE that names its tables. */
    private static String beforeConditions(String sql) {
        Matcher end = AFTER_TABLES.matcher(sql);
        return end.find() && sql.lastIndexOf('(', end.start()) < 0 ? sql.substring(0, end.start()) : sql;
    }

    /** Takes every word for the name of a table. */
    private static List<String> names(String database, String sql, int limit) {
        List<String> names = new ArrayList<>();
        Matcher name = NAME.matcher(sql);
        while (names.size() < limit && name.find()) {
            names.add((name.group(1) == null ? database : name.group(1)) + "." + name.group(2));
        }
        return names;
    }
}
