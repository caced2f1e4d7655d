package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies that call functions in SQL. */
class PolicyFunctionsTest {
    private static final String ANN = "{\"sub\":\"ann\"}";
    private static final String SQL = """
            CREATE SCHEMA app;
            CREATE TYPE app.rank AS ENUM ('guest', 'lead');
            CREATE TABLE notes (id int PRIMARY KEY, team text, member text);
            CREATE TABLE app.members (id int PRIMARY KEY, team text, member text, rank app.rank);
            CREATE VIEW teams AS SELECT team FROM app.members;
            CREATE FUNCTION app.is_in(team text, rank app.rank DEFAULT NULL) RETURNS boolean
              LANGUAGE sql SECURITY DEFINER SET search_path = public AS $$
              SELECT EXISTS (SELECT 1 FROM app.members m WHERE m.member = auth.uid() AND m.team = is_in.team
                AND (m.rank = is_in.rank OR is_in.rank IS NULL)); -- any rank
              $$;
            CREATE FUNCTION app.me() RETURNS text RETURN auth.uid();
            CREATE FUNCTION app.sees(text) RETURNS boolean LANGUAGE sql STABLE STRICT SET search_path TO 'app'
              AS 'SELECT EXISTS (SELECT FROM members WHERE members.team = $1 AND member = me())';
            CREATE FUNCTION sees_as_owner(t text) RETURNS boolean SECURITY DEFINER RETURN app.sees(t);
            CREATE FUNCTION my_teams() RETURNS SETOF text LANGUAGE sql SECURITY DEFINER
              AS $$ SELECT team FROM app.members WHERE member = auth.uid() $$;
            CREATE FUNCTION last_team() RETURNS text LANGUAGE sql SECURITY DEFINER
              AS $$ SELECT team FROM app.members WHERE member = auth.uid() ORDER BY id DESC $$;
            CREATE FUNCTION rank_in(t text) RETURNS app.rank LANGUAGE sql SECURITY DEFINER
              AS $$ SELECT rank FROM app.members WHERE member = auth.uid() AND team = t $$;
            CREATE FUNCTION leads(t text) RETURNS boolean RETURN app.is_in(t, 'lead');
            CREATE FUNCTION peeks() RETURNS boolean LANGUAGE sql SECURITY DEFINER AS 'SELECT member IS NULL';
            CREATE FUNCTION loops() RETURNS boolean LANGUAGE sql SECURITY DEFINER AS 'SELECT loops()';
            CREATE FUNCTION owner() RETURNS text SECURITY DEFINER RETURN current_user;
            CREATE FUNCTION any_team() RETURNS text LANGUAGE sql SECURITY DEFINER AS 'SELECT team FROM teams';
            """;

    private final PolicyTables tables = new PolicyTables(SQL, "notes", "app.members");

    @BeforeEach
    void fill() {
        for (int id = 1; id <= 3; id++) {
            tables.put("notes", "{\"id\":%d,\"team\":\"t%d\"}".formatted(id, id));
        }
        member(1, "ann", "guest");
        member(2, "ann", "lead");
        member(3, "bob", "lead");
        protect("app.members", "id = 1");
    }

    private void member(int team, String name, String rank) {
        tables.put(
                "app.members",
                "{'id':%d,'team':'t%d','member':'%s','rank':'%s'}"
                        .formatted(team, team, name, rank)
                        .replace('\'', '"'));
    }

    private void protect(String table, String condition) {
        tables.protect(table, List.of("CREATE POLICY p ON t USING (" + condition + ")"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            app.is_in(team) = true                | [1, 2]
            leads(team)                           | [2]
            NOT app.is_in(team, NULL::app.rank)   | [3]
            app.sees(team)                        | [1]
            public.sees_as_owner(team)            | [1, 2]
            sees_as_owner(team) <> app.sees(team) | [2]
            team IN (SELECT my_teams())           | [1, 2]
            team = last_team()                    | [2]
            rank_in(team) = 'lead'                | [2]
            app.is_in(last_team()) AND id = 3     | [3]
            app.sees(NULL) IS NULL                | [1, 2, 3]
            """)
    void onlyADefinerReadsPastThePoliciesOfItsTables(String condition, String ids) {
        protect("notes", condition);
        assertThat(new TreeSet<>(tables.ids("notes", ANN))).hasToString(ids);
    }

    @Test
    void aDefinerCanReadTheTableThatItProtectsAndStreamsFollowIt() {
        protect("app.members", "app.is_in(team)");
        protect("notes", "app.is_in(team)");
        assertThat(tables.ids("app.members", ANN)).containsOnly(1, 2);
        PolicyTables.Follower stream = tables.new Follower("notes", ANN);
        tables.put("notes", "{\"id\":8,\"team\":\"t8\"}");
        assertThat(stream.catchUp()).containsOnly(1, 2);
        tables.put("notes", "{\"id\":9,\"team\":\"t9\"}");
        assertThat(stream.waiting).isEmpty();
        member(1, "bob", "guest");
        member(3, "ann", "guest");
        assertThat(stream.catchUp()).containsOnly(2, 3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            peeks()                  | Column 'member' does not exist
            loops()                  | calls itself
            member = owner()         | session_user
            team = any_team()        | plain view
            team = my_teams()        | returns rows
            app.is_in()              | is_in
            """)
    void aCallThatCannotBeEnforcedIsRefused(String condition, String reason) {
        assertThatThrownBy(() -> protect("notes", condition)).hasMessageContaining(reason);
    }

    @Test
    void aViewCanShareItsFileWithThemButCannotAskForItsReader(@TempDir Path folder) throws IOException {
        TestProjectFolder project = new TestProjectFolder(folder).with("millrace.yaml", "dialect: postgres\n");
        String view = SQL + """
                CREATE MATERIALIZED VIEW v AS SELECT id, %s AS team FROM notes;
                CREATE POLICY p ON v USING (app.is_in(team));
                """;
        CommandRun accepted = project.with("a.sql", view.formatted("team")).run("check");
        assertThat(accepted.exitCode()).as(accepted.out()).isZero();
        assertThat(project.with("a.sql", view.formatted("app.is_in(team)"))
                        .run("check")
                        .out())
                .contains("auth.uid", "in function");
    }
}
