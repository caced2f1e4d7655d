package io.millrace.app.verify;

import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The query of a materialized view as DuckDB takes it, if it means the same there and has only one right result. It works on the user's
 * text, so no fault of the planner reaches it. Functions, operators and types must be listed here; division, casts, patterns, orders and
 * floating-point numbers are not, because their rounding, formats or ties differ.
 */
public final class PortableQuery {
    private static final Set<String> FUNCTIONS = words("COUNT SUM MIN MAX COALESCE NULLIF ABS GROUPING");

    /** A list in any other parentheses is a row, whose NULLs DuckDB compares differently. */
    private static final Set<String> BEFORE_LISTS = words("IN OVER ROLLUP CUBE SETS");

    /** In a correlated subquery, DuckDB loses their grand total of no rows. */
    private static final Set<String> GROUPING_SETS = words("ROLLUP CUBE SETS");

    private static final Set<String> BEFORE_PARENTHESES = words(
            "SELECT DISTINCT FROM JOIN LATERAL ON WHERE BY HAVING AS AND OR NOT EXISTS ANY SOME ALL UNION INTERSECT EXCEPT CASE WHEN THEN ELSE BETWEEN FILTER");

    private static final Set<String> OTHER_MEANING = words(
            "ORDER LIMIT OFFSET FETCH ROWS RANGE GROUPS LIKE ILIKE SIMILAR COLLATE INTERVAL ZONE FOR NATURAL USING RECURSIVE TABLESAMPLE"
                    + " ASOF LOCALTIME LOCALTIMESTAMP CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP");

    private static final Set<String> SYMBOLS = words("( ) , . + - * = < > ! <= >= <> !=");
    private static final Pattern TYPES = Pattern.compile(
            "(BOOLEAN|TINYINT|SMALLINT|INT|BIGINT|DECIMAL\\(.*\\)|STRING|VARCHAR\\((\\d{1,8}|2147483647)\\)|DATE|TIMESTAMP\\([0-6]\\))( NOT NULL)?");
    private static final Pattern DECIMAL = Pattern.compile("DECIMAL\\((\\d+), (\\d+)\\)");

    /** Flink rounds a result that needs more than 38 digits, but to no fewer places than these. */
    private static final int ROUNDED_SCALE = 6;

    private PortableQuery() {}

    /** @param planned the plan of the script, for its types and settings */
    public static Optional<String> of(Script script, PlannedScript planned, PlannedTable view) {
        if (mayRound(planned) || "wrap".equalsIgnoreCase(planned.configuration().get("millrace.on-overflow"))) {
            return Optional.empty();
        }
        // A statement follows the plain views that it uses.
        Set<String> named = new HashSet<>(Set.of(upper(view.name())));
        Deque<String> definitions = new ArrayDeque<>();
        for (int i = script.statements().size() - 1; i >= 0; i--) {
            SqlStatement statement = script.statements().get(i);
            String name = statement.definedName().orElse("");
            if (Set.of(StatementKind.USE, StatementKind.ALTER, StatementKind.DROP)
                    .contains(statement.kind())) {
                return Optional.empty();
            } else if (named.contains(upper(name))
                    && (statement.kind() != StatementKind.CREATE_TABLE || name.equals(view.name()))) {
                List<SqlToken> query = queryOf(statement);
                if (query.isEmpty()
                        || !isPortable(query)
                        || (statement.dialect() == SqlDialect.POSTGRES && mayTestRow(query, planned))) {
                    return Optional.empty();
                }
                query.stream().filter(SqlToken::isIdentifier).forEach(token -> named.add(upper(token.value())));
                definitions.push(quoted(name) + " AS (" + text(query) + ")");
            }
        }
        boolean hasPortableTypes = Stream.concat(
                        view.columns().stream().filter(column -> !MaintainedTables.isHidden(column.name())),
                        planned.sources().stream()
                                .flatMap(table -> table.columns().stream())
                                .filter(column -> named.contains(upper(column.name()))))
                .allMatch(column -> TYPES.matcher(column.type()).matches());
        return hasPortableTypes && !definitions.isEmpty()
                ? Optional.of("WITH " + String.join(", ", definitions) + " " + allRowsOf(view.name()))
                : Optional.empty();
    }

    public static String allRowsOf(String table) {
        return "SELECT * FROM " + quoted(table);
    }

    private static boolean mayRound(PlannedScript planned) {
        List<MatchResult> types =
                DECIMAL.matcher(planned.compiled().json()).results().toList();
        int largest = types.stream()
                .mapToInt(type -> Integer.parseInt(type.group(2)))
                .max()
                .orElse(0);
        return types.stream()
                .filter(type -> type.group(1).equals("38"))
                .anyMatch(type -> largest >= ROUNDED_SCALE || Integer.parseInt(type.group(2)) < largest);
    }

    /** Empty unless it defines a view by a query alone, without a list of columns or a key. */
    private static List<SqlToken> queryOf(SqlStatement create) {
        List<SqlToken> tokens = create.tokens();
        boolean hasQuery = create.kind() == StatementKind.CREATE_VIEW || create.kind() == StatementKind.CREATE_TABLE_AS;
        for (int i = 1; hasQuery && i < tokens.size(); i++) {
            if (tokens.get(i).isWord("AS")) {
                return tokens.subList(i + 1, tokens.size());
            } else if (tokens.get(i).isSymbol("(") && !tokens.get(i - 1).isWord("WITH")) {
                break;
            }
        }
        return List.of();
    }

    private static boolean isPortable(List<SqlToken> query) {
        Deque<Boolean> takesCommas = new ArrayDeque<>(List.of(true));
        SqlToken before = new SqlToken(SqlToken.Kind.WORD, "AS", -3);
        for (SqlToken token : query) {
            if (!isPortable(before, token) || (token.isSymbol(",") && !takesCommas.element())) {
                return false;
            } else if (takesCommas.size() > 1 && GROUPING_SETS.stream().anyMatch(token::isWord)) {
                return false;
            } else if (token.isSymbol("(")) {
                takesCommas.push(startsList(before));
            } else if (token.isSymbol(")")) {
                takesCommas.pop();
            } else if (token.isWord("SELECT") || token.isWord("WITH")) {
                takesCommas.pop();
                takesCommas.push(true);
            }
            before = token;
        }
        return true;
    }

    private static boolean isPortable(SqlToken before, SqlToken token) {
        return switch (token.kind()) {
            case QUOTED_IDENTIFIER -> true;
            case STRING ->
                token.text().startsWith("'")
                        && !token.value().matches("-?\\d*\\.\\d+") // DuckDB rounds it to the scale of a decimal
                        && !(before.isIdentifier() && before.end() == token.start());
            case WORD ->
                token.isIdentifier()
                        ? !OTHER_MEANING.contains(upper(token.text()))
                                && !(before.isWord("DISTINCT") && token.isWord("ON"))
                        : token.text().matches("[\\d.]+");
            case SYMBOL ->
                (token.isSymbol("(") && before.isIdentifier())
                        ? startsList(before) || BEFORE_PARENTHESES.contains(upper(before.text()))
                        : SYMBOLS.contains(token.text());
        };
    }

    /** Whether it may count a table's row or test it for NULL. In DuckDB such a row is never NULL. Any name but a source's column may be one. */
    private static boolean mayTestRow(List<SqlToken> query, PlannedScript planned) {
        Set<String> columns = planned.sources().stream()
                .flatMap(table -> table.columns().stream())
                .map(PlannedTable.Column::name)
                .collect(Collectors.toSet());
        for (int end = 1; end < query.size(); end++) {
            int start = end;
            while (start > 2 && query.get(start - 1).isSymbol(".")) {
                start -= 2;
            }
            SqlToken last = query.get(end);
            boolean mayBeRow = start < end
                    ? last.isSymbol("*")
                    : last.isIdentifier() && !last.isWord("END") && !columns.contains(last.value());
            if (mayBeRow && isCountedOrTested(query, start, end)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isCountedOrTested(List<SqlToken> query, int start, int end) {
        if (start == 0 || end + 1 == query.size()) {
            return false;
        }
        SqlToken before = query.get(start - 1);
        SqlToken after = query.get(end + 1);
        return (before.isWord("COUNT") && query.get(start).isSymbol("("))
                || Stream.of("IS", "ISNULL", "NOTNULL").anyMatch(after::isWord)
                || (after.isSymbol(")")
                        && (before.isWord("DISTINCT")
                                || before.isWord("ALL")
                                || (before.isSymbol("(") && isCountedOrTested(query, start - 1, end + 1))));
    }

    private static boolean startsList(SqlToken word) {
        return FUNCTIONS.contains(upper(word.text())) || BEFORE_LISTS.contains(upper(word.text()));
    }

    /** Tokens that touch stay together, such as the parts of {@code 1.5} and {@code <=}. */
    private static String text(List<SqlToken> query) {
        StringBuilder text = new StringBuilder();
        int end = query.get(0).start();
        for (SqlToken token : query) {
            text.append(token.start() == end ? "" : " ")
                    .append(token.kind() == SqlToken.Kind.QUOTED_IDENTIFIER ? quoted(token.value()) : token.text());
            end = token.end();
        }
        return text.toString();
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private static String upper(String word) {
        return word.toUpperCase(Locale.ROOT);
    }

    private static Set<String> words(String list) {
        return Set.of(list.split(" "));
    }
}
