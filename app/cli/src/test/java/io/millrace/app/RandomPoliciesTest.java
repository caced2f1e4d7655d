package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random policies give a token the rows that they give it in PostgreSQL. */
@Tag("programs")
class RandomPoliciesTest {
    private static final String PROJECT = """
            CREATE TABLE t (id int PRIMARY KEY, n int, s text, b boolean, at timestamp, tags text[]);
            CREATE TABLE members (id int PRIMARY KEY, team int, member text);
            CREATE FUNCTION is_small(x int) RETURNS boolean LANGUAGE sql RETURN x < 3;
            """;
    private static final String SCHEMA = """
            INSERT INTO members SELECT id, id, 'a' FROM generate_series(1, 4) id;
            INSERT INTO t SELECT row_number() OVER (), *, string_to_array(s, ',') FROM unnest('{1,2,10,NULL}'::int[]) n, unnest('{a,b,"a,b",NULL}'::text[]) s, unnest('{t,f,NULL}'::bool[]) b,
              unnest('{2026-05-01 00:00,2026-05-01 09:00,2026-05-01 18:00}'::timestamp[]) at; SET timezone = 'UTC';
            CREATE ROLE authenticated; CREATE ROLE ann; GRANT SELECT ON t, members TO PUBLIC; ALTER TABLE members ENABLE ROW LEVEL SECURITY; ALTER TABLE t ENABLE ROW LEVEL SECURITY;
            """;
    private static final String AUTH = """
            CREATE SCHEMA auth; GRANT USAGE ON SCHEMA auth TO PUBLIC;
            CREATE FUNCTION auth.jwt() RETURNS jsonb RETURN current_setting('request.jwt.claims')::jsonb;
            CREATE FUNCTION auth.uid() RETURNS text RETURN auth.jwt() ->> 'sub';
            """;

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
                "lower(auth.jwt() #>> '{app,role}')",
                "current_setting('request.jwt.claim.org')",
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

    private String condition(int depth) {
        String comparison = any(" = ", " <> ", " < ", " <= ", " > ", " >= ");
        String not = any(" ", " NOT ");
        return switch (random.nextInt(depth == 0 ? 8 : 14)) {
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
            case 4 -> "auth.jwt() -> 'teams' ? " + any("s", text());
            case 5 ->
                any(
                        text() + " = ANY (tags)",
                        "t.s <> ALL (ARRAY['b', " + text() + "])",
                        "tags && ARRAY[" + text() + "::text]",
                        "n::text = auth.jwt() ->> 'level'",
                        "upper(s) LIKE 'A%'",
                        "b IS" + not + "TRUE",
                        "at < now()",
                        "is_small(n)",
                        "n < id",
                        "coalesce((auth.jwt() ->> 'admin')::boolean, b)",
                        "s" + not + "IN (SELECT jsonb_array_elements_text(auth.jwt() -> 'groups'))");
            case 6, 7 -> membership(not, comparison);
            case 8 -> "NOT (" + condition(depth - 1) + ")";
            default -> "(" + condition(depth - 1) + any(" AND ", " OR ") + condition(depth - 1) + ")";
        };
    }

    private String membership(String not, String comparison) {
        String own = " FROM members m WHERE m.member = " + text();
        return any(
                "n" + not + "IN (SELECT team" + own + ")",
                "id IN (SELECT team" + own + ")",
                "(n, s)" + not + "IN (SELECT team, member FROM members)",
                not + "EXISTS (SELECT 1" + own + any("", " AND m.team = t.n", " AND (m.team" + comparison + "n OR b)")
                        + ")",
                "(EXISTS (SELECT 1" + own + " AND team = n)) = " + any("true", "b"),
                "n" + comparison + "(SELECT " + any("max(team)", "count(*)") + own + any("", " AND team <> n") + ")",
                "n" + comparison + any("ANY", "ALL") + " (SELECT team" + own + ")",
                "n = ANY (ARRAY(SELECT team" + own + "))",
                "s = (SELECT member FROM members WHERE members.id = t.n)",
                "s IN (SELECT o.member FROM members o WHERE o.team IN (SELECT team" + own + "))",
                "CASE WHEN b THEN n IN (SELECT team" + own + ") ELSE s = 'a' END");
    }

    private String claims() {
        return "{'org':'b','admin':%s,'groups':%s,'until':%s,'sub':%s,'level':%s,'app':%s,'teams':%s}"
                .formatted(
                        any("true", "false", "null"),
                        any("[]", "['a']", "['b',null]"),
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

    private static List<String> rows(Statement sql, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = sql.executeQuery(query)) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        }
        return rows;
    }

    private static void copy(Statement sql, PolicyTables tables, String table, String query) throws SQLException {
        rows(sql, query).forEach(row -> tables.put(table, row));
    }

    private static Set<Integer> ids(Statement sql) throws SQLException {
        sql.execute("SET ROLE authenticated");
        Set<Integer> ids =
                rows(sql, "SELECT id FROM t").stream().map(Integer::valueOf).collect(Collectors.toSet());
        sql.execute("RESET ROLE");
        return ids;
    }

    @Test
    void theRowsAreThoseOfPostgres() throws Exception {
        PolicyTables tables = new PolicyTables(PROJECT, "t", "members");
        try (PostgresServer postgres = PostgresServer.start();
                Connection db = PortScript.connect(postgres.jdbcUrl(), "simple");
                Statement sql = db.createStatement()) {
            sql.setEscapeProcessing(false);
            sql.execute(AUTH + PROJECT + SCHEMA + "SET jit = off; SET request.jwt.claim.org = 'b'");
            db.setAutoCommit(false);
            for (int round = 0; round < Integer.getInteger("oracle.seeds", 500); round++) {
                copy(sql, tables, "t", "SELECT to_json(t) FROM t");
                copy(sql, tables, "members", "SELECT to_json(members) FROM members");
                compare(sql, tables);
                db.rollback();
            }
        }
    }

    private void compare(Statement sql, PolicyTables tables) throws SQLException {
        List<String> policies = IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(i -> "CREATE POLICY p" + i + " ON t " + any("", "", "AS RESTRICTIVE")
                        + any("", "", " FOR SELECT TO authenticated", " TO ann") + " USING (" + condition(3) + ");")
                .toList();
        String ofMembers = "CREATE POLICY m ON members "
                + any(
                        "USING (true) WITH CHECK (false);",
                        "USING (id > 1);",
                        "USING (member = auth.uid());",
                        "TO ann USING (true);");
        sql.execute("SAVEPOINT printing;" + String.join("", policies));
        List<String> printed = rows(
                sql,
                "SELECT format('CREATE POLICY %s ON t AS %s TO %s USING (%s)', policyname, permissive, roles[1], qual) FROM pg_policies");
        String claims = claims();
        sql.execute("ROLLBACK TO printing;" + forPostgres(policies) + ofMembers + "SET request.jwt.claims = '" + claims
                + "'");
        tables.protect("members", List.of(ofMembers));
        tables.protect("t", random.nextBoolean() ? policies : printed);
        PolicyTables.Follower stream = tables.new Follower("t", claims);
        for (int step = 0; step < 4; step++) {
            assertThat(ids(sql))
                    .as("%s and %s with %s", policies, ofMembers, claims)
                    .isEqualTo(tables.ids("t", claims))
                    .isEqualTo(stream.catchUp());
            for (int write = 0; write < 3; write++) {
                String table = any("t", "members");
                copy(
                        sql,
                        tables,
                        table,
                        "UPDATE %s r SET %s = (%s, %s) WHERE id %% 17 = %d RETURNING to_json(r)"
                                .formatted(
                                        table,
                                        table.equals("t") ? "(n, s)" : "(team, member)",
                                        any("1", "2", "10", "NULL::int"),
                                        any("'a'", "'b'", "'a,b'", "NULL"),
                                        1 + random.nextInt(4)));
            }
        }
        tables.table("t").unlisten(stream);
    }
}
