package io.millrace.conformance.database;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The queries of Spark's and PostgreSQL's own tests, as views; see {@link SqlSuite}. {@code -Dpostgres.only=REGEX} selects among them. */
@Tag("programs")
@Tag("slow")
@Tag("extended")
class OutsideSuitesTest {
    private static final List<String> POSTGRES_SCRIPTS = List.of(
            "select",
            "select_distinct",
            "select_distinct_on",
            "select_having",
            "select_implicit",
            "subselect",
            "union",
            "case",
            "join",
            "aggregates",
            "groupingsets",
            "window",
            "with",
            "limit");
    private static final int COPIED_ROWS = 60;
    private static final Pattern COPY = Pattern.compile(
            "(?ims)^\\\\set filename :abs_srcdir '/(\\S+)'\\s+COPY (\\w+) FROM :'filename';|^COPY (\\w+) FROM STDIN[^;]*;\n(.*?)^\\\\\\.");

    @Test
    void sparksSubqueriesAgree() throws Exception {
        URI folder = requireNonNull(getClass().getResource("/sql-tests/inputs/subquery"))
                .toURI();
        try (FileSystem jar = FileSystems.newFileSystem(folder, Map.of());
                Stream<Path> files = Files.walk(jar.provider().getPath(folder));
                SqlSuite suite = new SqlSuite()) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                suite.run(
                        file.getFileName().toString(),
                        SqlSuite.statements(Files.readString(file)).stream()
                                .map(OutsideSuitesTest::fromSpark)
                                .toList());
            }
            System.out.println(suite.summary());
            assertThat(suite.with(SqlSuite.Outcome.WRONG)).isEmpty();
            assertThat(suite.with(SqlSuite.Outcome.REFUSED)).isEmpty();
            assertThat(suite.with(SqlSuite.Outcome.EQUAL)).hasSizeGreaterThan(500);
        }
    }

    /** Its literals, and its ways to define a table. */
    private static String fromSpark(String sql) {
        return withAliases(sql)
                .replace('"', '\'')
                .replaceAll("\\b(\\d[\\d.E]*)(BD|S|L)\\b", "$1")
                .replaceAll("\\b(\\d[\\d.]*)D\\b", "$1::float8")
                .replaceAll("(?i)\\bfloat\\(", "float4(")
                .replaceAll(
                        "(?is)^(create.*? as)\\s+(?:select \\* from\\s+)?(values.*\\))\\s*(?:as\\s+)?(\\w+\\s*\\([\\w\\s,]*\\))$",
                        "$1 SELECT * FROM ($2) AS $3")
                .replaceAll(
                        "(?i)^create\\s+(?:or replace )?(?:temp\\w* )?(?:view|table) (\\w+)",
                        "DROP TABLE IF EXISTS $1; CREATE TEMP TABLE $1")
                .replaceAll("(?i) using (json|parquet)$", "");
    }

    /** {@code -Dpostgres.regress} names the folder {@code src/test/regress} of PostgreSQL's source. */
    @Test
    @EnabledIfSystemProperty(named = "postgres.regress", matches = ".+")
    void postgresRegressionQueriesAgree() throws Exception {
        Path folder = Path.of(System.getProperty("postgres.regress"));
        try (SqlSuite suite = new SqlSuite()) {
            suite.run("test_setup", fromPsql(folder, "test_setup"));
            for (String script : POSTGRES_SCRIPTS) {
                suite.run(script, fromPsql(folder, script));
            }
            System.out.println(suite.summary());
            double equal = suite.with(SqlSuite.Outcome.EQUAL).size();
            assertThat(suite.with(SqlSuite.Outcome.WRONG)).isEmpty();
            assertThat(equal / (equal + suite.with(SqlSuite.Outcome.REFUSED).size()))
                    .isGreaterThanOrEqualTo(0.97);
        }
    }

    /** Without psql's commands. {@code COPY} becomes an insert of the rows with the smallest first values. */
    private static List<String> fromPsql(Path folder, String script) throws IOException {
        Matcher copy = COPY.matcher(Files.readString(folder.resolve("sql/" + script + ".sql")));
        StringBuilder text = new StringBuilder();
        while (copy.find()) {
            boolean isFile = copy.group(1) != null;
            String rows = (isFile ? Files.readString(folder.resolve(copy.group(1))) : copy.group(4))
                    .lines()
                    .sorted(Comparator.comparing((String line) -> line.indexOf('\t'))
                            .thenComparing(Comparator.naturalOrder()))
                    .limit(COPIED_ROWS)
                    .map(line -> Stream.of(line.split("\t", -1))
                            .map(value -> PostgresValues.literal(value.matches("\\\\N|null") ? null : value))
                            .collect(Collectors.joining(", ", "(", ")")))
                    .collect(Collectors.joining(", "));
            copy.appendReplacement(
                    text,
                    Matcher.quoteReplacement("INSERT INTO " + copy.group(isFile ? 2 : 3) + " VALUES " + rows + ";"));
        }
        return SqlSuite.statements(copy.appendTail(text).toString().replaceAll("(?m)^\\\\.*", ""));
    }

    /** PostgreSQL 15 needs a name for each subquery in FROM. */
    private static String withAliases(String sql) {
        StringBuilder text = new StringBuilder();
        Deque<Boolean> areTables = new ArrayDeque<>();
        Matcher bracket = Pattern.compile("(?i)(from\\s*)?\\(|\\)((?=\\s*(\\)|where\\b|group\\b|$)))?")
                .matcher(sql);
        while (bracket.find()) {
            if (bracket.group().endsWith("(")) {
                areTables.push(bracket.group(1) != null);
            } else if (Boolean.TRUE.equals(areTables.poll()) && bracket.group(2) != null) {
                bracket.appendReplacement(text, ") AS unnamed");
            }
        }
        return bracket.appendTail(text).toString();
    }
}
