package io.millrace.flinksql;

import io.millrace.planner.logical.Rewrites;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.operations.ddl.CreateViewOperation;

/** What the planner is told for a statement: the statement itself, or other words for a query that Flink 2.3 misreads. */
final class StatementText {
    private static final Pattern NOT_GROUPED = Pattern.compile("(?s).*Expression '(.*)' is not being grouped.*");

    private StatementText() {}

    /** @param given a query, an insert, or what defines a view or table by a query */
    public static String of(TableEnvironmentInternal environment, SqlStatement given) {
        SqlStatement statement = OffsetsWithoutLimit.limited(given);
        SqlStatement nullable = GrandTotalArguments.nullable(statement);
        // An error has to be reported for the text that the user wrote.
        return rewritten(
                environment, !nullable.equals(statement) && isValid(environment, nullable) ? nullable : statement);
    }

    private static String rewritten(TableEnvironmentInternal environment, SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        int from = startOfQuery(statement);
        boolean hasQualify = tokens.stream().anyMatch(token -> token.is("QUALIFY"));
        if (from < 0) {
            return statement.text();
        }
        Optional<SqlStatement> comparable = withComparableDates(environment, statement);
        if (comparable.isPresent()) {
            return rewritten(environment, comparable.get());
        } else if (!hasQualify && !hasSubqueryAndGroups(tokens)) {
            return statement.text();
        }
        int end = endOfQuery(tokens);
        String before = text(statement, statement.start(), tokens.get(from).start());
        String query = readable(statement, from, end);
        String behind = text(statement, end, statement.end());
        Optional<String> qualified = hasQualify ? withQualifyRewritten(environment, query) : Optional.empty();
        if (qualified.isPresent()) {
            return before + SubqueriesOfGroups.askedOfATable(qualified.get()) + behind;
        } else if (!hasSubqueryAndGroups(tokens)) {
            return statement.text();
        }
        String written;
        try {
            written = writtenOut(environment, query);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return statement.text(); // What is wrong with it is found where it is planned, and shown at its place.
        }
        String asked = SubqueriesOfGroups.askedOfATable(written);
        if (asked.equals(written)) {
            return statement.kind() == StatementKind.CREATE_VIEW ? before + query + behind : statement.text();
        }
        check(environment, asked, statement);
        return before + asked + behind;
    }

    /**
     * Flink compares a date with a timestamp, but not with a time attribute. This is the statement with {@code CURRENT_DATE} as a timestamp
     * where it is compared; empty unless that makes an invalid query valid.
     */
    private static Optional<SqlStatement> withComparableDates(
            TableEnvironmentInternal environment, SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        StatementEdits edits = new StatementEdits(statement);
        IntStream.range(1, tokens.size())
                .filter(at -> tokens.get(at).is("CURRENT_DATE") && isCompared(tokens, at))
                .forEach(at -> edits.replace(at, "CAST(CURRENT_DATE AS TIMESTAMP(3))"));
        return Optional.of(edits.result())
                .filter(edited ->
                        !edited.equals(statement) && !isValid(environment, statement) && isValid(environment, edited));
    }

    /** Whether a token begins one side of a comparison; {@code - INTERVAL '1' DAY} may follow it. */
    private static boolean isCompared(List<Token> tokens, int at) {
        int next = at + 2 < tokens.size() && tokens.get(at + 2).is("INTERVAL") ? at + 5 : at + 1;
        Token before = tokens.get(at - (tokens.get(at - 1).is("(") && at > 1 ? 2 : 1));
        return isComparison(before)
                || before.is("BETWEEN")
                || before.is("AND")
                || (next < tokens.size() && isComparison(tokens.get(next)));
    }

    private static boolean isComparison(Token token) {
        return token.is("<") || token.is(">") || token.is("=");
    }

    private static boolean isValid(TableEnvironmentInternal environment, SqlStatement statement) {
        return queryInPlace(statement)
                .flatMap(query -> Rewrites.of(environment).validatedText(environment, query))
                .isPresent();
    }

    /** The text of a statement with blanks in place of all but its query, which keeps its lines and columns; empty if it has none. */
    public static Optional<String> queryInPlace(SqlStatement statement) {
        int from = statement.kind() == StatementKind.CREATE_TABLE ? -1 : startOfQuery(statement);
        if (from < 0) {
            return Optional.empty();
        }
        int start = statement.tokens().get(from).start();
        return Optional.of(text(statement, statement.start(), start).replaceAll("[^\n]", " ")
                + text(statement, start, endOfQuery(statement.tokens())));
    }

    /** Empty if no clause needs it, or if the query is invalid: planning the original text then reports the error at its position. */
    private static Optional<String> withQualifyRewritten(TableEnvironmentInternal environment, String query) {
        return Rewrites.of(environment)
                .validatedText(environment, query)
                .flatMap(validated ->
                        Optional.of(QualifyClauses.rewrite(validated)).filter(text -> !text.equals(validated)));
    }

    private static String text(SqlStatement statement, int from, int to) {
        return statement.text().substring(from - statement.start(), to - statement.start());
    }

    /** The query in words that Flink can read again when it has written them for a view: of {@code HAVING EXISTS (…)} it forgets the brackets. */
    private static String readable(SqlStatement statement, int from, int end) {
        StringBuilder query = new StringBuilder();
        int start = statement.tokens().get(from).start();
        for (Token token : statement.tokens()) {
            if (token.start() >= start && token.is("HAVING")) {
                query.append(text(statement, start, token.end())).append(" TRUE AND");
                start = token.end();
            }
        }
        return query.append(text(statement, start, end)).toString();
    }

    private static int startOfQuery(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        int from = 0;
        boolean isDefinition =
                statement.kind() == StatementKind.CREATE_TABLE_AS || statement.kind() == StatementKind.CREATE_VIEW;
        while (isDefinition && from < tokens.size() && !isBeforeQuery(tokens, from)) {
            from++;
        }
        while (from < tokens.size() && !isQuery(tokens.get(from))) {
            from++;
        }
        while (from > 0 && from < tokens.size() && tokens.get(from - 1).is("(")) {
            from--;
        }
        return from < tokens.size() ? from : -1;
    }

    private static boolean isBeforeQuery(List<Token> tokens, int at) {
        int next = at + 1;
        while (next < tokens.size() && tokens.get(next).is("(")) {
            next++;
        }
        return tokens.get(at).is("AS") && next < tokens.size() && isQuery(tokens.get(next));
    }

    private static boolean isQuery(Token token) {
        return token.is("SELECT") || token.is("WITH");
    }

    /** The offset of its end, without {@code ON CONFLICT}, which is not part of the query. */
    private static int endOfQuery(List<Token> tokens) {
        for (int i = 1; i + 1 < tokens.size(); i++) {
            if (tokens.get(i).is("ON") && tokens.get(i + 1).is("CONFLICT")) {
                return tokens.get(i - 1).end();
            }
        }
        return tokens.get(tokens.size() - 1).end();
    }

    private static boolean hasSubqueryAndGroups(List<Token> tokens) {
        long queries = tokens.stream().filter(token -> token.is("SELECT")).count();
        return queries > 1 && tokens.stream().anyMatch(token -> token.is("GROUP"));
    }

    /** The query as Flink keeps it for a view: every name with where it belongs. */
    private static String writtenOut(TableEnvironmentInternal environment, String query) {
        String view = "CREATE TEMPORARY VIEW written_out AS " + query;
        CreateViewOperation operation =
                (CreateViewOperation) environment.getParser().parse(view).get(0);
        return operation.getCatalogView().getExpandedQuery();
    }

    private static void check(TableEnvironmentInternal environment, String query, SqlStatement statement) {
        try {
            writtenOut(environment, query);
        } catch (RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                Matcher notGrouped = NOT_GROUPED.matcher(String.valueOf(cause.getMessage()));
                if (notGrouped.matches()) {
                    throw notGrouped(notGrouped.group(1), statement);
                }
            }
            throw e;
        }
    }

    private static SqlError notGrouped(String expression, SqlStatement statement) {
        if (expression.startsWith(SubqueriesOfGroups.ROWS)) {
            return SqlError.in(
                    statement,
                    statement.tokens().stream()
                            .filter(token -> token.is("GROUP"))
                            .findFirst()
                            .orElseThrow(),
                    "A subquery refers to a column that is not in GROUP BY",
                    "Write the subquery exactly as in GROUP BY, or add its outer columns there.");
        }
        String column = expression.substring(expression.lastIndexOf('.') + 1).replace("`", "");
        Token place = null;
        for (Token token : statement.tokens()) {
            boolean isColumn = token.isLabel() && token.value().equalsIgnoreCase(column);
            place = isColumn || place == null ? token : place;
        }
        return SqlError.in(
                statement,
                place == null ? statement.tokens().get(0) : place,
                "A subquery refers to '" + column + "', which is not in GROUP BY",
                "Add the column to GROUP BY, or use an aggregate, such as MAX(" + column + ").");
    }
}
