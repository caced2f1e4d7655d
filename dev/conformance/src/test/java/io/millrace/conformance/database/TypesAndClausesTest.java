package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.SqlSession;
import io.millrace.planner.text.SqlError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each type has one equality and one order, and each aggregate one meaning: every type goes through every line of {@code postgres/clauses.sql}, as a
 * view and as a read, and has PostgreSQL's rows. The seed, {@code -Doracle.from}, chooses the rows, their changes, the constants and the expressions
 * around the operands. {@code -Dpostgres.only=REGEX} selects by {@code TYPE/CLAUSE}.
 */
@Tag("programs")
@Tag("slow")
class TypesAndClausesTest {
    private static final long SEED = Long.getLong("oracle.from", 1);
    private static final Pattern ONLY = Pattern.compile(System.getProperty("postgres.only", ""));

    /** Each has the value of its operand. */
    private static final List<String> OPERANDS =
            List.of("@", "@", "@", "coalesce(@, NULL)", "CASE WHEN id >= 0 THEN @ END", "(SELECT @)");

    private static final Map<String, String> CLAUSES = named("clauses.sql");
    private static final Map<String, String> REFUSED = named("refused-clauses.txt");

    private static PostgresReference postgres;
    private static PostgresPort port;

    @BeforeAll
    static void start() throws Exception {
        postgres = new PostgresReference();
        port = new PostgresPort();
    }

    @AfterAll
    static void stop() throws Exception {
        if (postgres != null) {
            postgres.close();
        }
        if (port != null) {
            port.close();
        }
    }

    /** A bar separates different values, and an equals sign the spellings of one. */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = ';', textBlock = """
        float8   ; NaN|0=-0|-Infinity|Infinity|-1.5|2
        float8   ; 1790000001|1790000002|1790000003
        interval ; 1 day=24:00:00|1 mon=30 days|100:00:00|-00:00:01.5
        jsonb    ; 1=1.0|{"a": [2.5]}={"a": [2.50]}|"1"|null
        caseless ; ann=Ann=ANN|bo=Bo|Cy|é=É|e
        """)
    void aTypeMeansTheSameInEveryClause(String type, String values) throws Exception {
        compare(type, values);
    }

    @Tag("extended")
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
        real           ; NaN|0=-0|-Infinity|Infinity|-1.5|2
        citext         ; ann=Ann=ANN|bo=Bo|Cy
        bpchar         ; a=a  |B|ab
        char(3)        ; a  |   |B  |abc
        text           ; a||A|a |é|😀|ﬁ
        german         ; ad|Ä|af|B|a2|a10|
        boolean        ; true|false
        smallint       ; -32768|0|7|32767
        int            ; -7|0|1|1000000
        bigint         ; -5000000000|0|3|9000000000
        numeric(10, 2) ; -2.50|0.00|2.68|10.00
        numeric        ; -2.5|0|0.001|10
        date           ; 1969-12-31|infinity|2024-02-29|9999-12-31|-infinity
        time           ; 00:00:00|09:30:00.5|23:59:59
        timestamp      ; 1969-12-31T23:59:59.999999|-infinity|infinity|2026-01-31T23:59:59.999998|2026-01-31T23:59:59.999999
        timestamptz    ; infinity|1969-12-31T23:59:59.999999|-infinity|2026-01-31T23:59:59.999998|2026-01-31T23:59:59.999999
        bytea          ; 00||7f|80|ff00
        uuid           ; 0a1b2c3d-0000-4000-8000-00000000000a|f0000000-0000-4000-8000-00000000000b
        inet           ; 9.1.1.1|10.0.0.2|10.0.0.10/8|::1
        stage          ; placed|cooking|on the way|delivered
        int[]          ; 1||1,NULL|1,2|10
        float8[]       ; NaN|0,1=-0,1|2,NULL
        interval[]     ; 1 day=24:00:00|1 mon,NULL=30 days,NULL|100:00:00
        caseless[]     ; ann=Ann|bo,Cy=BO,cy|cy
        citext[]       ; ann=Ann|bo,Cy=BO,cy|cy
        jsonb[]        ; 1=1.0|2,NULL=2.00,NULL|true
        """)
    void soDoesEveryOtherType(String type, String values) throws Exception {
        compare(type, values);
    }

    @Tag("extended")
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
        text    ; de Vries|Zoe|a||A|a |é|f|😀
        citext  ; ann=Ann=ANN|é=É|Cy|f
        char(3) ; a  |   |B  |é  |f-1
        """)
    void soDoStringsUnderADefaultCollation(String type, String values) throws Exception {
        try (PostgresReference english = new PostgresReference("en-US");
                PostgresPort collated = new PostgresPort("en-US")) {
            compare(type, values, english, collated, "en-US");
        }
    }

    private static void compare(String type, String values) throws Exception {
        compare(type, values, postgres, port, "");
    }

    private static void compare(
            String type, String values, PostgresReference postgres, PostgresPort port, String locale) throws Exception {
        List<String> differences = new ArrayList<>();
        List<String> refused = List.of(REFUSED.getOrDefault(type, "").split(", ", -1));
        List<PostgresTables.Column> columns = List.of(
                new PostgresTables.Column("k", "int", "1|2"),
                new PostgresTables.Column("a", type, values.replace('=', '|')),
                new PostgresTables.Column("b", type, values.replace('=', '|')));
        for (InputTable.Stream stream : List.of(
                InputTable.Stream.APPEND, SEED % 2 == 0 ? InputTable.Stream.UPSERT : InputTable.Stream.CHANGELOG)) {
            Random random = new Random(Objects.hash(SEED, type, stream.name()));
            List<InputTable> tables = List.of(PostgresTables.table("x", columns, stream));
            List<TableData> data =
                    List.of(new TableData(tables.get(0), PostgresTables.changes(stream, columns, 2, random)));
            Map<String, String> queries = new LinkedHashMap<>(CLAUSES);
            queries.replaceAll((name, template) -> query(template, type, values, random));
            postgres.load(data);
            port.load(data.get(0));
            SqlSession session = PostgresView.session(tables, "UTC", locale);
            JsonNode answers = postgres.answers(List.copyOf(queries.values()), "UTC");
            // PostgreSQL lacks some functions for a type, such as the sum of texts.
            assertThat(answers.findValuesAsText("error")).hasSizeLessThan(CLAUSES.size() / 4);
            Iterator<JsonNode> each = answers.iterator();
            queries.forEach((name, query) -> {
                JsonNode answer = each.next();
                NativeQuery.Cut cut = NativeQuery.Cut.inTurn(random.nextInt(60));
                if (answer.has("error") || !ONLY.matcher(type + "/" + name).find()) {
                    return;
                } else if (refused.contains(name)) {
                    assertThatThrownBy(() -> new PostgresView(session, query, tables), query)
                            .isInstanceOf(SqlError.class);
                    return;
                }
                difference(answer, () -> new PostgresView(session, query, tables).result(data, cut, SEED))
                        .ifPresent(text -> differences.add(
                                type + "/" + name + ", as a view over " + stream + ": " + text + "\n    " + query));
                difference(answer, () -> port.result(query, true))
                        .or(() -> difference(answer, () -> port.result(query, false)))
                        .ifPresent(
                                text -> differences.add(type + "/" + name + ", as a read: " + text + "\n    " + query));
            });
        }
        assertThat(String.join("\n", differences)).as("seed %d", SEED).isEmpty();
    }

    private static Optional<String> difference(JsonNode expected, Callable<PostgresResult> result) {
        try {
            return result.call().difference(expected);
        } catch (Exception | AssertionError e) {
            return e.toString().lines().findFirst();
        }
    }

    private static String query(String template, String type, String values, Random random) {
        List<String> constants = Stream.of(values.split("[|=]", -1))
                .map(value -> constant(type, value))
                .toList();
        String query = template.replace(
                        "$a",
                        any(OPERANDS, random)
                                .replace("@", any(OPERANDS, random))
                                .replace("@", "a"))
                .replace("$b", any(OPERANDS, random).replace("@", "b"))
                .replace("$1", constants.get(random.nextInt(2)))
                .replace("$2", any(constants, random))
                .replace("$op", any(List.of("=", "<>", "<", "<=", ">", ">="), random))
                .replace("$dir", any(List.of("ASC", "DESC", "ASC NULLS FIRST", "DESC NULLS LAST"), random));
        return Pattern.compile("show\\((\\w)\\)")
                .matcher(query)
                .replaceAll(call -> Matcher.quoteReplacement(shown(call.group(1), type, values)));
    }

    /** Either system may show any of several equal values. */
    private static String shown(String column, String type, String values) {
        StringBuilder sql = new StringBuilder("CASE " + column + "::text WHEN NULL THEN NULL");
        for (String value : values.split("\\|", -1)) {
            List<String> spellings = List.of(value.split("=", -1));
            spellings.stream()
                    .skip(1)
                    .forEach(other -> sql.append(" WHEN " + constant(type, other) + "::text THEN "
                            + constant(type, spellings.get(0)) + "::text"));
        }
        // The text of a numeric without a scale has no trailing zeros here.
        return type.equals("numeric") ? column : sql + " ELSE " + column + "::text END";
    }

    private static String constant(String type, String value) {
        return PostgresValues.literal(PostgresValues.parse(type, value)) + "::" + type;
    }

    private static String any(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Map<String, String> named(String resource) {
        Map<String, String> lines = new LinkedHashMap<>();
        PostgresTables.lines(resource).stream()
                .map(line -> line.split(": ", 2))
                .forEach(parts -> lines.put(parts[0], parts[1]));
        return lines;
    }
}
