package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The import gives a view the rows that PostgreSQL gives its reader, or none. */
@Tag("slow")
@Tag("programs")
class ImportedPoliciesTest {
    private static final String DATABASE = """
            CREATE ROLE authenticated; CREATE ROLE analysts; CREATE SCHEMA auth; CREATE SCHEMA app;
            CREATE FUNCTION auth.uid() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN current_setting(''jwt.sub''); END';
            CREATE TABLE app.members (team text, member text, password_hash text, PRIMARY KEY (team, member));
            CREATE TABLE docs (id int PRIMARY KEY, team text, owner text, is_draft boolean);
            CREATE TABLE notes (id int PRIMARY KEY, doc int, body text);
            CREATE TABLE secrets (id int PRIMARY KEY); CREATE TABLE locked (id int PRIMARY KEY); CREATE TABLE vague (id int PRIMARY KEY);
            CREATE TABLE plans (id int PRIMARY KEY);
            CREATE FUNCTION app.is_in(team text, other int DEFAULT 0) RETURNS boolean LANGUAGE sql SECURITY DEFINER SET search_path = app
              AS $$ SELECT EXISTS (SELECT FROM members m WHERE m.team = is_in.team AND m.member = auth.uid()) $$;
            CREATE FUNCTION is_mine(who text) RETURNS boolean BEGIN ATOMIC SELECT who = auth.uid(); END;
            CREATE FUNCTION is_final(draft boolean) RETURNS boolean RETURN NOT draft;
            CREATE FUNCTION decide() RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN true; END';
            ALTER TABLE app.members ENABLE ROW LEVEL SECURITY; ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
            ALTER TABLE notes ENABLE ROW LEVEL SECURITY; ALTER TABLE secrets ENABLE ROW LEVEL SECURITY;
            ALTER TABLE locked ENABLE ROW LEVEL SECURITY; ALTER TABLE vague ENABLE ROW LEVEL SECURITY;
            CREATE POLICY "my team" ON docs TO authenticated USING (app.is_in(team)) WITH CHECK (false);
            CREATE POLICY own ON docs FOR SELECT USING (is_mine(owner));
            CREATE POLICY drafts ON docs AS RESTRICTIVE USING (is_final(is_draft) OR owner = auth.uid());
            CREATE POLICY deletes ON docs FOR DELETE USING (true);
            CREATE POLICY of_doc ON notes USING (EXISTS (SELECT FROM docs WHERE docs.id = notes.doc) AND body <> '${x}');
            CREATE POLICY procedural ON secrets USING (decide());
            CREATE POLICY unknown ON vague USING (pg_has_role('analysts', 'USAGE'));
            INSERT INTO app.members VALUES ('a', 'ann', 'x'), ('b', 'bob', 'x');
            INSERT INTO docs VALUES (1, 'a', 'bob', false), (2, 'a', 'bob', true), (3, 'b', 'bob', false), (4, 'c', 'ann', true);
            INSERT INTO notes VALUES (1, 1, 'one'), (2, 2, 'two'), (3, 3, 'three'), (4, 4, '${x}'), (5, 4, 'five'), (6, 4, 'six');
            """;

    private static final Map<String, String> FILTERED = Map.of(
            "renamed", "SELECT id, team AS owner, owner AS author, is_draft FROM docs",
            "app.notes", "SELECT id, doc AS document, body FROM public.notes ORDER BY 1",
            "grouped", "SELECT count(*) AS id, doc, body FROM (SELECT doc, body FROM notes) n GROUP BY doc, body",
            "joined", "SELECT n.id, n.doc, n.body, d.team, d.owner, d.is_draft FROM docs d JOIN notes n ON n.id = d.id",
            "upper_layer", "SELECT r.* FROM renamed r LEFT JOIN plans USING (id)");

    /** The query of each view, and a part of the reason. */
    private static final Map<String, List<String>> CLOSED = Map.of(
            "totals", List.of("SELECT count(*) AS id FROM docs", "needs the column"),
            "above_totals", List.of("SELECT id FROM totals", "needs the column"),
            "ranked", List.of("SELECT *, rank() OVER (ORDER BY id) FROM docs", "can depend on rows of docs"),
            "first", List.of("SELECT * FROM docs ORDER BY id LIMIT 1", "can depend on rows of docs"),
            "padded", List.of("SELECT d.* FROM plans LEFT JOIN docs d USING (id)", "can depend on rows of docs"),
            "twice", List.of("SELECT * FROM docs WHERE id IN (SELECT id + 1 FROM docs)", "can depend on rows of docs"),
            "all_secrets", List.of("TABLE secrets", "calls decide, which is written in plpgsql"),
            "all_locked", List.of("TABLE locked", "No policy of locked"),
            "all_vague", List.of("TABLE vague", "pg_has_role"));

    @TempDir
    private Path folder;

    private static String view(String name, String query) {
        return "CREATE VIEW " + name + " WITH (security_invoker) AS " + query + ";";
    }

    private static void create(PostgresServer database) throws Exception {
        StringBuilder views = new StringBuilder();
        FILTERED.keySet().stream().sorted().forEach(name -> views.append(view(name, FILTERED.get(name))));
        CLOSED.keySet().stream()
                .sorted((one, other) -> other.compareTo(one))
                .forEach(name -> views.append(view(name, CLOSED.get(name).get(0))));
        database.execute(DATABASE + views + """
                GRANT USAGE ON SCHEMA app, auth TO authenticated; GRANT SELECT ON ALL TABLES IN SCHEMA public, app TO authenticated;
                CREATE VIEW for_analysts AS TABLE docs; GRANT SELECT ON for_analysts TO analysts;
                CREATE VIEW for_nobody AS TABLE plans; CREATE VIEW for_all AS TABLE plans; GRANT SELECT ON for_all TO PUBLIC""");
    }

    @Test
    void aViewHasThePoliciesOfItsTablesOrIsClosed() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            create(database);
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            String report = CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
            FILTERED.keySet().forEach(name -> assertThat(report).contains(name + " has the policies of "));
            CLOSED.forEach((name, view) -> assertThat(report.lines())
                    .anyMatch(line -> line.startsWith("  " + name + " is closed") && line.contains(view.get(1))));
            assertThat(folder.resolve("views/rls_app.members.sql")).content().doesNotContain("password_hash");
            assertThat(folder.resolve("access.sql"))
                    .content()
                    .contains("CREATE ROLE analysts", "for_analysts TO analysts", "for_all TO PUBLIC")
                    .doesNotContain("for_nobody", "totals", "rls_");
            CommandRun.succeed("check", folder.toString());
            try (RunningFolder up = new RunningFolder(folder, 0, "--jwt-secret", Signatures.SECRET)) {
                compare(database, up);
                database.execute("UPDATE app.members SET member = 'ann'");
                compare(database, up);
                for (String name : CLOSED.keySet()) {
                    assertThat(up.text(path(name, "ann"))).as(name).contains("not_allowed");
                }
                assertThat(up.text(path("rls_app.members", "ann"))).contains("not_allowed");
                assertThat(up.text(path("for_analysts", "ann"))).doesNotContain("bob");
            }
        }
    }

    @Test
    void aLaterImportProtectsItsViewsAndLeavesTheDefaultAlone() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute(DATABASE
                    + view("all_plans", "TABLE plans")
                    + view("all_notes", "TABLE notes")
                    + view("hidden", "TABLE locked"));
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
            Path access = folder.resolve("access.sql");
            assertThat(access)
                    .content()
                    .contains("REVOKE SELECT ON TABLES FROM PUBLIC", "ON all_plans TO PUBLIC", "ON all_notes TO PUBLIC")
                    .doesNotContain("hidden");
            Files.delete(access);
            database.execute(view("more", "TABLE notes") + "GRANT SELECT ON more TO analysts");

            assertThat(CommandRun.succeed("import", folder.toString(), "--views"))
                    .contains("more has the policies of notes");
            assertThat(access)
                    .content()
                    .contains("REVOKE SELECT ON more FROM PUBLIC", "GRANT SELECT ON more TO analysts")
                    .doesNotContain("DEFAULT");
            CommandRun.succeed("check", folder.toString());
        }
    }

    private static String path(String view, String user) throws Exception {
        return "/api/tables/" + view + "?access_token=" + Signatures.token("'sub':'" + user + "'", Signatures.NEVER);
    }

    private static void compare(PostgresServer database, RunningFolder up) throws Exception {
        for (String view : FILTERED.keySet()) {
            for (String user : List.of("ann", "bob")) {
                String expected = database.execute("SET jwt.sub = " + user
                                + "; SET ROLE authenticated; SELECT 'ids ' || string_agg(id::text, ' ' ORDER BY id) FROM "
                                + view)
                        .lines()
                        .filter(line -> line.startsWith("ids "))
                        .findFirst()
                        .orElseThrow();
                RunningFolder.until(
                        user + " has the " + expected + " of " + view,
                        () -> expected.equals(up.get(path(view, user))
                                .path("rows")
                                .valueStream()
                                .map(row -> row.path("id"))
                                .map(JsonNode::asText)
                                .sorted()
                                .collect(Collectors.joining(" ", "ids ", ""))));
            }
        }
    }
}
