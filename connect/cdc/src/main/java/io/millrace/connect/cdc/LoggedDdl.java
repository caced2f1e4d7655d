package io.millrace.connect.cdc;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A DDL statement from the binary log of MySQL or MariaDB, whose catalogs do not show that a table or a column is another one of the
 * same name. Where the text is ambiguous, the answer errs toward a new copy.
 *
 * @param tables those that it affects, each with its database
 * @param sql without comments, strings and quotes
 */
record LoggedDdl(List<String> tables, String sql) {
    /** The content of a comment with an exclamation mark is executed, so only its beginning is left out. */
    private static final Pattern IGNORED = Pattern.compile(
            "'(?:[^'\\\\]++|\\\\.)*+'|/\\*M?!\\d*|/\\*.*?\\*/|(?:--\\s|#)[^\\n]*|[`\"]", Pattern.DOTALL);

    private static final Pattern REPLACES_ROWS = Pattern.compile(
            "\\b(DROP\\s+TABLES?|RENAME\\s+(?!COLUMN|INDEX|KEY)\\S+|CREATE\\s+(OR\\s+REPLACE\\s+)?TABLE(?!\\s+IF\\s)|ALTER\\s+IGNORE"
                    + "|(DROP|TRUNCATE|EXCHANGE|CONVERT)\\s+(PARTITION|TABLE)|CONVERT\\s+TO|(IMPORT|DISCARD)\\s+(PARTITION|TABLESPACE))",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern REPLACES_COLUMN = Pattern.compile(
            "\\b(?:DROP|CHANGE|MODIFY|RENAME)\\s+(?:COLUMN\\s+)?(?:IF\\s+EXISTS\\s+)?([^\\s,;]+)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern DEFINES_TABLE = Pattern.compile(
            "\\s*(?:CREATE|ALTER)\\s+(?:(?:OR\\s+REPLACE|ONLINE|IGNORE)\\s+)*TABLE\\s+(?:IF\\s+EXISTS\\s+)?(?!IF\\s)"
                    + "(?:([^\\s.(]+)\\s*\\.\\s*)?([^\\s(]+)",
            Pattern.CASE_INSENSITIVE);

    /**
     * The table whose definition Debezium has skipped, because it cannot parse it; null for any other record. Debezium reports such a
     * statement without a table.
     */
    static @Nullable String unparsedTable(Struct change) {
        if (change.schema().field("ddl") == null || change.getString("ddl") == null) {
            return null;
        }
        Struct source = change.getStruct("source");
        Matcher defined =
                DEFINES_TABLE.matcher(of(List.of(), change.getString("ddl")).sql());
        String names = source.getString("table");
        if ((names != null && !names.isEmpty()) || !defined.lookingAt()) {
            return null;
        }
        return (defined.group(1) == null ? source.getString("db") : defined.group(1)) + "." + defined.group(2);
    }

    /** Null for any other record, and for the statements by which Debezium describes the tables before a copy. */
    static @Nullable LoggedDdl of(Struct change) {
        if (change.schema().field("ddl") == null || change.getString("ddl") == null) {
            return null;
        }
        Struct source = change.getStruct("source");
        String names = source.getString("table");
        if (names == null || isOfSnapshot(change)) {
            return null;
        }
        return of(
                Stream.of(names.split(","))
                        .map(name -> source.getString("db") + "." + name)
                        .toList(),
                change.getString("ddl"));
    }

    /** Whether it is one of the statements by which Debezium describes the tables when it starts. */
    static boolean isOfSnapshot(Struct change) {
        String snapshot = change.getStruct("source").getString("snapshot");
        return snapshot != null && !snapshot.equals("false");
    }

    static LoggedDdl of(List<String> tables, String statement) {
        return new LoggedDdl(tables, bare(statement));
    }

    /** A statement without its comments, strings and quotes. */
    static String bare(String statement) {
        return IGNORED.matcher(statement).replaceAll(" ");
    }

    /** Whether rows come or go by it, or all their texts are converted. */
    boolean replacesRows() {
        return REPLACES_ROWS.matcher(sql).find();
    }

    /** The columns that it drops, renames or redefines. A new definition can cut, round or renumber values. */
    Set<String> replacedColumns() {
        return REPLACES_COLUMN
                .matcher(sql)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
