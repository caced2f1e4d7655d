package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.Claims;
import io.millrace.base.Json;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ColumnTypes;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random policies give a token the rows that they give it in PostgreSQL. */
@Tag("programs")
class RandomPoliciesTest {
    private static final TableDescriptor TABLE = TableDescriptor.appendOnly(
            "t",
            List.of(
                    new TableColumn("n", "INT"),
                    new TableColumn("s", "STRING"),
                    new TableColumn("b", "BOOLEAN"),
                    new TableColumn("at", "TIMESTAMP(6)")),
            "t");
    private static final String SCHEMA = """
            CREATE TABLE t AS SELECT * FROM unnest('{1,2,10,NULL}'::int[]) n, unnest('{a,b,"a,b",NULL}'::text[]) s, unnest('{t,f,NULL}'::bool[]) b,
              unnest('{2026-05-01 00:00,2026-05-01 09:00,2026-05-01 18:00}'::timestamp[]) at; SET timezone = 'UTC';
            CREATE ROLE authenticated; CREATE ROLE ann; GRANT SELECT ON t TO PUBLIC; ALTER TABLE t ENABLE ROW LEVEL SECURITY;
            CREATE SCHEMA auth; GRANT USAGE ON SCHEMA auth TO PUBLIC;
            CREATE FUNCTION auth.jwt() RETURNS jsonb RETURN current_setting('request.jwt.claims')::jsonb;
            CREATE FUNCTION auth.uid() RETURNS text RETURN auth.jwt() ->> 'sub';
            """;
    private static final String ROWS = "SELECT to_json(t) FROM t";

    private final Random random = new Random(Long.getLong("oracle.from", 1));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String text() {
        return any(
                "'a'",
                "'b'::text",
                "auth.uid()::varchar(1)",
                "auth.uid()",
                "(SELECT auth.uid())",
                "(auth.jwt() -> 'app' ->> 'role')",
                "(current_setting('request.jwt.claims', true)::json ->> 'sub')");
    }

    private String number() {
        return any(
                "2",
                "-1",
                "1.5",
                "1.5::int",
                "1.96::numeric(3, 1)",
                "'9.5'::numeric::bigint",
                "(auth.jwt() ->> 'level')::int");
    }

    private String condition(int depth, boolean isNegated) {
        String comparison = any(" = ", " <> ", " < ", " <= ", " > ", " >= ");
        String not = any(" ", " NOT ");
        return switch (random.nextInt(depth == 0 ? 5 : 10)) {
            case 0 ->
                any(
                        "n" + comparison + number(),
                        "at" + comparison + "(auth.jwt() ->> 'until')::"
                                + any("date", "timestamp", "timestamp(0)", "timestamptz", "timestamptz::date"),
                        number() + comparison + "n",
                        "n" + not + "BETWEEN " + number() + " AND " + number());
            case 1 -> any("s", text()) + any(" = ", " != ") + text();
            case 2 -> any("s", text()) + not + "IN (" + text() + ", " + text() + ")";
            case 3 -> any("b", "true", "false", "b <> true", any("n", "s", "b", text()) + " IS" + not + "NULL");
            case 4 -> isNegated ? "b" : "auth.jwt() -> 'teams' ? " + any("s", text());
            case 5 -> "NOT (" + condition(depth - 1, !isNegated) + ")";
            default ->
                "(" + condition(depth - 1, isNegated) + any(" AND ", " OR ") + condition(depth - 1, isNegated) + ")";
        };
    }

    private String claims() {
        return "{'until':%s,'sub':%s,'level':%s,'app':%s,'teams':%s}"
                .formatted(
                        any("'2026-05-01 18:00'", "'2026-05-01T08:59:59.6'", "'2026-05-02T01:00:00+07:00'", "null"),
                        any("'a'", "'a,b'", "''", "null"),
                        any("2", "'10'", "null"),
                        any("{'role':'b'}", "{'role':['a']}", "{}", "7"),
                        any("['a','b']", "['a,b',null]", "[]", "'a'", "{'b':1}", "null"))
                .replace('\'', '"');
    }

    /** Its planner fails on some policies that name no column. */
    private static String forPostgres(List<String> policies) {
        return String.join("\n", policies).replaceAll("USING (.*);", "USING (CASE WHEN b THEN $1 ELSE $1 END);");
    }

    private static List<String> rows(Statement sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = sql.executeQuery(ROWS)) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        }
        return rows;
    }

    @Test
    void theRowsAreThoseOfPostgres() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                Connection db = PortScript.connect(postgres.jdbcUrl(), "simple");
                Statement sql = db.createStatement()) {
            sql.execute(SCHEMA);
            List<String> all = rows(sql);
            db.setAutoCommit(false);
            sql.setEscapeProcessing(false);
            for (int round = 0; round < Integer.getInteger("oracle.seeds", 500); round++) {
                List<String> policies = IntStream.rangeClosed(0, random.nextInt(3))
                        .mapToObj(i -> "CREATE POLICY p" + i + " ON t " + any("", "", "AS RESTRICTIVE")
                                + any("", "", " FOR SELECT TO authenticated", " TO ann") + " USING ("
                                + condition(3, false) + ");")
                        .toList();
                String claims = claims();
                sql.execute(
                        forPostgres(policies) + "SET request.jwt.claims = '" + claims + "'; SET ROLE authenticated");
                RowCondition visible = UserRights.ofToken(
                                new Claims(Json.mapper().readTree(claims), Instant.MAX),
                                RowPolicies.NONE.with(
                                        TABLE,
                                        policies.stream()
                                                .map(each -> PolicyStatement.parse(each, 0)
                                                        .policy())
                                                .toList()))
                        .rowsOf(TABLE);
                Predicate<byte[]> matcher = visible == null ? row -> false : visible.matcher(ColumnTypes.DEFAULT);
                assertThat(all.stream()
                                .filter(row -> matcher.test(row.getBytes(UTF_8)))
                                .toList())
                        .as("%s with %s", policies, claims)
                        .isEqualTo(rows(sql));
                db.rollback();
            }
        }
    }
}
