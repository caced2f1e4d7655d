package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.conformance.database.PostgresTables.Column;
import io.millrace.planner.SqlSession;
import io.millrace.planner.postgres.Binder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each expression of {@code postgres/expressions.sql} has PostgreSQL's type, and for ordinary, NULL and extreme arguments its value or its
 * failure. One that begins with {@code ?} may also fail where PostgreSQL does not, as the reference lists it. {@code -Dpostgres.only=REGEX}
 * selects expressions, and {@code -Doracle.from} combines the arguments differently.
 */
@Tag("programs")
@Tag("slow")
class PostgresFunctionsTest {
    private static final int ROWS = 90;
    private static final int BATCH = 25;
    private static final double TOLERANCE = 2e-15;

    private static final String INTEGERS = "0|1|-1|2|7|-7|100|46341|2147483647|-2147483648";
    private static final String BIGINTS =
            "0|1|-1|3|-10|5000000000|1735689600123|9223372036854775807|-9223372036854775808";
    private static final String FLOATS =
            "0|1|-1|0.5|2.5|-2.5|3.5|0.1|2.678|100|-8|123456789.125|1e15|1.0e-5|1234567890123456789";
    private static final String TEXTS =
            "| |a|abc|ABC|banana|  two words |a,b,,c|straße Éa|😀x😀|50%_\\|line\nbreak|it's \"q\"|a1b22c333|null";
    private static final String DATES =
            "1970-01-01|1969-12-31|2000-02-29|2024-12-30|2026-01-31|2026-03-29|2021-01-03|1600-03-01|0001-01-01|9999-12-31";
    private static final String TIMESTAMPS =
            "1970-01-01T00:00:00|1969-12-31T23:59:59.999999|2024-02-29T12:30:45.5|2026-01-31T23:59:59.123456|2026-03-29T02:30:00|"
                    + "2026-03-28T01:30:00|2026-10-25T02:30:00|2026-10-25T00:30:00|2026-10-25T01:15:00|2021-01-03T00:00:01|1901-06-15T08:00:00|0002-01-01T00:00:00|9998-12-31T12:00:00";
    private static final String DOCUMENTS =
            "{}|[]|null|1|1.0|\"a\"|true|[1, \"a\", null, [2], {\"a\": 1}]|{\"a\": 1}|{\"bb\":2.50,\"a\":{\"b\":[10, 20.5e1]},\"a\":{\"b\":[1,2],\"c\":null}}|"
                    + "{\"a\": \"x\\n\\u00e9\\\"\", \"abc\": null, \"é\": false}| [ \"abc\" , \"a\" ] ";

    private static final List<Column> COLUMNS = List.of(
            new Column("which", "int", "0"),
            new Column("s", "smallint", "0|1|-1|12|200|32767|-32768"),
            new Column("i", "int", INTEGERS),
            new Column("j", "int", INTEGERS),
            new Column("k", "int", "0|1|2|3|5|12|-1|-2|-20"),
            new Column("l", "int", "0|1|2|4|-1|30"),
            new Column("b", "bigint", BIGINTS),
            new Column("c", "bigint", BIGINTS),
            new Column("n", "numeric(10, 2)", "0|1|-1|0.5|2.5|-2.5|2.68|0.01|-0.04|1234.56|99999999.99|-99999999.99"),
            new Column(
                    "m",
                    "numeric(30, 6)",
                    "0|3|-0.000001|2.678|10000|0.999999|123456789012.345678|999999999999999999999999.999999"),
            new Column("q", "numeric", "0|2|-1.5|0.333333333333333333|10|12345678901234567890.5"),
            new Column("r", "real", "0|1|-2.5|0.1|1234567|1e10|1.0e-5"),
            new Column("f", "float8", FLOATS),
            new Column("g", "float8", FLOATS),
            new Column("x", "float8", "NaN|Infinity|-Infinity|1.7976931348623157e308|4.9e-324|1e-300|2e23|1"),
            new Column("t", "text", TEXTS),
            new Column("u", "text", "|a|,|an|b|😀| |ab|A"),
            new Column("v", "varchar(5)", "|a|abc|ab   "),
            new Column("pattern", "text", "%|a%|%a|_|%_%|a_c|%an%a|50\\%%|%\\\\|__x%|line_break||ABC"),
            new Column(
                    "regex",
                    "text",
                    List.of(
                            "a",
                            "^a",
                            "a$",
                            "(an)+",
                            "[a-c]+",
                            "\\d+",
                            "\\s+",
                            "",
                            "x*",
                            "(a)|(b)",
                            "[[:upper:]]",
                            "e.b",
                            "\\mw",
                            "(",
                            "[^a]",
                            "\\w+?",
                            "^.*$",
                            "(.)\\1",
                            "a{2,}",
                            "[]\\\\]")),
            new Column(
                    "digits",
                    "text",
                    "0| 42 |-7|+3|2.5|.5|1e3|1.5e-3|abc||2147483648|99999999999999999999|1_000|0x10|t|off|yes|1f"),
            new Column(
                    "stamp",
                    "text",
                    "2026-03-08|2026-3-8|20260308|2026/03/08|2026-03-08 23:59|2026-03-08T23:59:01.1234567|2026-03-08 10:00:00+02|2026-03-08T10:00:00Z|"
                            + "2026-03-08 10:00:00-05:30|2026-03-08 10:00:00 America/New_York|2026-03-08 24:00:00|2026-02-30|2026-03-08 25:00:00|epoch|soon| 2026-03-08 01:02:03 pm"),
            new Column(
                    "span",
                    "text",
                    "1 day|5 minutes|-1 month|1 year 2 mons 3 days 04:05:06.5|1.5 days|1.5 weeks|0.5 months|1.3 years|90|1 day ago|36:00|-1 days +02:00:00|"
                            + "P1Y2M3DT4H5M6S|1h30m|100 ms|0|3 fortnights|1 day 1 day|24 hours|1 02:00"),
            new Column("d", "date", DATES),
            new Column("e", "date", DATES),
            new Column("ts", "timestamp", TIMESTAMPS),
            new Column("ts2", "timestamp", TIMESTAMPS),
            new Column("ms", "timestamp(3)", "1969-12-31T23:59:59.999|2024-01-31T12:30:45.5|2026-03-29T02:30:00"),
            new Column("tz", "timestamptz", TIMESTAMPS),
            new Column("tz2", "timestamptz", TIMESTAMPS),
            new Column("until", "date", "infinity|-infinity|2026-01-31|9999-12-30"),
            new Column("ends", "timestamp", "infinity|-infinity|2026-01-31T23:59:59.123456"),
            new Column("endstz", "timestamptz", "infinity|-infinity|2026-03-29T02:30:00"),
            new Column("tm", "time", "00:00:00|08:30:15|23:59:59.999"),
            new Column("p", "boolean", "true|false"),
            new Column("o", "boolean", "true|false"),
            new Column("js", "jsonb", DOCUMENTS),
            new Column("js2", "jsonb", DOCUMENTS),
            new Column("jn", "json", DOCUMENTS),
            new Column("a", "int[]", "|1|1,2,3|2,NULL|NULL|3,2,1,2"),
            new Column("a2", "int[]", "|1|2,3|NULL"),
            new Column("ta", "text[]", "|a|a,b|a b,NULL,,null,\"\\|abc,é"),
            new Column("bytes", "bytea", "|00ff|616263|c3a9"));

    private static final InputTable TABLE = PostgresTables.table("v", COLUMNS, InputTable.Stream.APPEND);
    private static final List<List<@Nullable Object>> VALUES = values();

    private static PostgresReference postgres;

    private final List<String> differences = new ArrayList<>();

    /** The first rows have each value of each column; the others combine them at random. */
    private static List<List<@Nullable Object>> values() {
        Random random = new Random(Long.getLong("oracle.from", 1));
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (int id = 0; id < ROWS; id++) {
            List<@Nullable Object> row = new ArrayList<>(List.of(id));
            for (Column column : COLUMNS) {
                row.add(id <= column.values().size() ? column.value(id) : column.any(random));
            }
            rows.add(row);
        }
        return rows;
    }

    /** All rows for each expression, which the column {@code which} numbers. */
    private static TableData data(int expressions) {
        List<Change> changes = new ArrayList<>();
        for (int which = 0; which < expressions; which++) {
            for (List<@Nullable Object> values : VALUES) {
                List<@Nullable Object> row = new ArrayList<>(values);
                row.set(1, which);
                changes.add(new Change(changes.size(), RowKind.INSERT, row));
            }
        }
        return new TableData(TABLE, changes);
    }

    @BeforeAll
    static void start() throws Exception {
        postgres = new PostgresReference();
        postgres.load(List.of(data(1)));
    }

    @AfterAll
    static void stop() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    private static List<String> expressions() {
        Pattern only = Pattern.compile(System.getProperty("postgres.only", ""));
        return PostgresTables.lines("expressions.sql").stream()
                .filter(only.asPredicate())
                .toList();
    }

    @Test
    void everyFunctionIsCompared() {
        String all = String.join("\n", PostgresTables.lines("expressions.sql"))
                + String.join("\n", PostgresTables.lines("queries.sql"))
                + String.join("\n", PostgresTables.lines("types.sql"));
        assertThat(Binder.functionNames())
                .filteredOn(name ->
                        !Pattern.compile("(?i)\\b" + name + "\\(").matcher(all).find())
                .as("the functions that PostgreSQL lacks without an extension, and the clocks")
                .containsExactly(
                        "approx_count_distinct",
                        "current_date",
                        "current_timestamp",
                        "dateadd",
                        "intset",
                        "localtimestamp",
                        "now",
                        "proctime");
    }

    @Test
    void theReferenceListsEveryFunction() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/functions.md"));
        assertThat(Binder.functionNames()).allMatch(name -> page.contains("`" + name + "`"));
    }

    @Test
    void aSampleAgrees() throws Exception {
        List<String> all = expressions();
        compare(
                IntStream.range(0, all.size())
                        .filter(i -> i % 25 == 0)
                        .mapToObj(all::get)
                        .toList(),
                "UTC");
    }

    @Tag("extended")
    @Test
    void allAgreeInAZoneWithDaylightSavingTime() throws Exception {
        compare(expressions(), "Europe/Berlin");
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = {"UTC", "Etc/GMT+5"})
    void instantsAgreeInAFixedZone(String zone) throws Exception {
        compare(
                expressions().stream()
                        .filter(expression -> expression.contains("tz"))
                        .toList(),
                zone);
    }

    /** An error fails a whole read, so each expression is asked for the rows that PostgreSQL has a value for. */
    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allAgreeOnThePort(boolean isDirect) throws Exception {
        try (PostgresPort port = PostgresPort.withoutSqlFunctions()) {
            port.load(data(1));
            port.setZone("Europe/Berlin");
            for (String expression : expressions()) {
                String bare = expression.replaceFirst("^\\? ", "");
                JsonNode answer =
                        postgres.answersByRow(List.of(bare), "Europe/Berlin").get(0);
                String ids = IntStream.range(0, ROWS)
                        .filter(id -> answer.get("rows").get(id).isArray())
                        .mapToObj(id -> "," + id)
                        .collect(Collectors.joining());
                try {
                    PostgresResult result =
                            port.result("SELECT id, " + bare + " FROM v WHERE id = ANY ('{-1" + ids + "}')", isDirect);
                    for (Row row : result.rows()) {
                        int id = row.getFieldAs(0);
                        JsonNode expected = answer.get("rows").get(id).get(0);
                        if (!PostgresValues.agree(
                                row.getField(1), result.columns().get(1).flinkType(), expected, TOLERANCE)) {
                            differences.add(bare + ": " + arguments(bare, id) + " gives " + row + ", not " + expected);
                            break;
                        }
                    }
                } catch (SQLException e) {
                    if (!expression.startsWith("?") || !e.getSQLState().startsWith("22")) {
                        differences.add(bare + " fails: " + e.getMessage());
                    }
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** The translation computes these itself, and writes literals for the results. */
    @Tag("extended")
    @Test
    void constantsAgree() throws Exception {
        SqlSession session = PostgresView.session(List.of(TABLE), "Europe/Berlin");
        List<String> all = expressions();
        for (int from = 0; from < all.size(); from += BATCH) {
            List<String> batch = new ArrayList<>();
            for (String expression : all.subList(from, Math.min(all.size(), from + BATCH))) {
                String constant = withConstants(expression, VALUES.get(Math.floorMod(expression.hashCode(), ROWS)));
                if (!constant.startsWith("?")
                        && !postgres.answers(List.of("SELECT " + constant), "Europe/Berlin")
                                .get(0)
                                .has("error")) {
                    batch.add(constant);
                }
            }
            compareBatch(session, batch, "Europe/Berlin");
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static String withConstants(String expression, List<@Nullable Object> row) {
        List<String> names = COLUMNS.stream().map(Column::name).toList();
        return Pattern.compile("'[^']*'|\\b[a-z]\\w*+(?![('])")
                .matcher(expression)
                .replaceAll(word -> {
                    int column = names.indexOf(word.group());
                    String type = column < 0 ? "" : COLUMNS.get(column).type();
                    return Matcher.quoteReplacement(
                            column < 0
                                    ? word.group()
                                    : "(" + PostgresValues.literal(row.get(column + 1)) + "::" + type
                                            + (type.equals("text") ? " COLLATE \"C.utf8\")" : ")"));
                });
    }

    private void compare(List<String> expressions, String zone) throws Exception {
        SqlSession session = PostgresView.session(List.of(TABLE), zone);
        for (int from = 0; from < expressions.size(); from += BATCH) {
            compareBatch(session, expressions.subList(from, Math.min(expressions.size(), from + BATCH)), zone);
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** One view computes several expressions, each for its own rows, so that a failure drops no other value. */
    private void compareBatch(SqlSession session, List<String> batch, String zone) throws Exception {
        if (batch.isEmpty()) {
            return;
        }
        List<String> bare = batch.stream()
                .map(expression -> expression.replaceFirst("^\\? ", ""))
                .toList();
        String columns = IntStream.range(0, bare.size())
                .mapToObj(i -> ", CASE WHEN which = " + i + " THEN " + bare.get(i) + " END AS c" + i)
                .collect(Collectors.joining());
        PostgresView view;
        Map<List<Object>, Row> rows = new HashMap<>();
        try {
            view = new PostgresView(session, "SELECT id, which" + columns + " FROM v", List.of(TABLE));
            view.rows(List.of(data(batch.size())), NativeQuery.Cut.AT_ONCE, 1)
                    .forEach(row -> rows.put(List.of(row.getFieldAs(1), row.getFieldAs(0)), row));
        } catch (RuntimeException e) {
            if (batch.size() == 1) {
                differences.add(batch.get(0) + " is refused: " + e.getMessage());
            } else {
                compareBatch(session, batch.subList(0, batch.size() / 2), zone);
                compareBatch(session, batch.subList(batch.size() / 2, batch.size()), zone);
            }
            return;
        }
        JsonNode answers = postgres.answersByRow(bare, zone);
        for (int which = 0; which < batch.size(); which++) {
            compareColumn(batch.get(which), which, view.columns().get(which + 2).type(), rows, answers.get(which));
        }
    }

    private void compareColumn(
            String expression, int which, String type, Map<List<Object>, Row> rows, JsonNode answer) {
        if (answer.hasNonNull("error")
                || !PostgresValues.typeName(type)
                        .equals(PostgresValues.typeName(answer.get("types").get(0)))) {
            differences.add(expression + " is a " + type + ", but PostgreSQL says " + answer.get("types") + " "
                    + answer.get("error"));
            return;
        }
        List<String> found = new ArrayList<>();
        int agreeing = 0;
        for (int id = 0; id < ROWS; id++) {
            Row row = rows.get(List.<Object>of(which, id));
            JsonNode expected = answer.get("rows").get(id);
            if (row != null
                    && expected.isArray()
                    && PostgresValues.agree(row.getField(which + 2), type, expected.get(0), TOLERANCE)) {
                agreeing += expected.get(0).isNull() ? 0 : 1;
            } else if (row != null || (expected.isArray() && !expression.startsWith("?"))) {
                found.add(arguments(expression, id) + " gives "
                        + (row == null ? "an error" : PostgresValues.shown(row.getField(which + 2))) + ", not "
                        + expected);
            }
        }
        if (!found.isEmpty() || (agreeing == 0 && expression.startsWith("?"))) {
            differences.add(
                    expression + ": " + found.stream().distinct().limit(3).toList());
        }
    }

    private static String arguments(String expression, int id) {
        return IntStream.range(0, COLUMNS.size())
                .filter(i -> Pattern.compile("\\b" + COLUMNS.get(i).name() + "\\b")
                        .matcher(expression)
                        .find())
                .mapToObj(i -> COLUMNS.get(i).name() + "="
                        + PostgresValues.shown(VALUES.get(id).get(i + 1)))
                .collect(Collectors.joining(" "));
    }
}
