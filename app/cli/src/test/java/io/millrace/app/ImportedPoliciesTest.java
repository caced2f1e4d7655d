package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
            assertThat(folder.resolve("access.sql")).content().contains("CREATE ROLE analysts");
            assertThat(folder.resolve("views/for_analysts.sql"))
                    .content()
                    .contains("TO analysts;")
                    .doesNotContain("POLICY");
            assertThat(folder.resolve("views/for_all.sql")).content().contains("TO PUBLIC;");
            for (String name : List.of("for_nobody", "totals", "rls_app.members")) {
                assertThat(folder.resolve("views/" + name + ".sql")).content().doesNotContain("GRANT");
            }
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
    void aLaterRestrictionClosesAViewUntilItIsImportedAlsoThroughARestart() throws Exception {
        String jwt = "--jwt-secret=" + Signatures.SECRET;
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute(
                    DATABASE + view("all_docs", "TABLE docs") + "GRANT SELECT ON docs, all_docs TO authenticated");
            init(database);
            try (RunningFolder up = new RunningFolder(folder, 0, jwt)) {
                awaitIds(up, "all_docs", "ann", "ids 1 4");
                database.execute("DROP POLICY drafts ON docs; CREATE POLICY few ON docs AS RESTRICTIVE USING (id < 3)");
                RunningFolder.until("it is closed", () -> isClosed(up, "all_docs"));
            }
            database.execute("ALTER ROLE reading NOLOGIN");
            try (RunningFolder up = new RunningFolder(folder, 0, jwt)) {
                RunningFolder.until(
                        "it is served", () -> up.text("/api/tables/all_docs").contains("bob"));
                assertThat(isClosed(up, "all_docs")).isTrue();

                database.execute("ALTER ROLE reading LOGIN");
                assertThat(CommandRun.succeed("import", folder.toString())).contains("other rights on view all_docs");
                awaitIds(up, "all_docs", "ann", "ids 1 2");
            }
        }
    }

    /** Such an import wrote its grants into access.sql, and gave everything to PUBLIC if the database had none. */
    @Test
    void aViewWhoseRightsWereNotRecordedIsClosedUntilItIsImportedAgain() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute(DATABASE + view("all_docs", "TABLE docs") + view("private_docs", "TABLE docs")
                    + "GRANT SELECT ON docs, all_docs TO authenticated");
            init(database);
            for (String name : List.of("all_docs", "private_docs")) {
                Path file = folder.resolve("views/" + name + ".sql");
                Files.writeString(file, Files.readString(file).replaceFirst(", rights \\[.*?]", ""));
                Files.writeString(
                        folder.resolve("access.sql"),
                        "GRANT SELECT ON " + name + " TO PUBLIC;\n",
                        StandardOpenOption.APPEND);
            }
            try (RunningFolder up = new RunningFolder(folder, 0, "--jwt-secret", Signatures.SECRET)) {
                RunningFolder.until(
                        "it is served", () -> up.text("/api/tables/all_docs").contains("bob"));
                assertThat(up.text(path("all_docs", "ann"))).contains("not_allowed");

                CommandRun.succeed("import", folder.toString());
                awaitIds(up, "all_docs", "ann", "ids 1 4");
                assertThat(isClosed(up, "private_docs")).isTrue();
            }
        }
    }

    @Test
    void theImportSaysWhyARoleOrAViewIsLeftOut() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical", "timezone=UTC", "app.region=eu")) {
            database.execute("""
                    CREATE ROLE east; ALTER ROLE east SET timezone = 'Asia/Tokyo'; CREATE ROLE same; ALTER ROLE same SET timezone = 'Etc/UTC';
                    ALTER ROLE east SET DateStyle = 'German'; ALTER ROLE same SET DateStyle = 'DMY'; ALTER ROLE same SET bytea_output = escape;
                    CREATE DOMAIN day AS date; CREATE TABLE files (id int PRIMARY KEY, made day, body bytea); GRANT SELECT ON files TO east, same;
                    CREATE ROLE narrow; CREATE ROLE outside LOGIN; REVOKE CONNECT ON DATABASE postgres FROM PUBLIC;
                    CREATE TABLE sales (id int PRIMARY KEY, sold timestamptz, region text); CREATE TABLE local (id int PRIMARY KEY, region text);
                    ALTER TABLE local ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON local USING (region = current_setting('app.region'));
                    GRANT SELECT ON sales, local TO east, same, outside; GRANT SELECT (id) ON sales TO narrow;
                    CREATE FUNCTION pick(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE ''SELECT 1''; RETURN n; END';
                    ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC;
                    """ + view("days", "SELECT sold::date FROM sales") + view("ids", "SELECT id FROM sales")
                    + view("whole", "SELECT id, s IS NULL AS is_empty FROM sales s") + view("nearby", "TABLE local")
                    + view("labels", "SELECT 'of ' || made AS label FROM files")
                    + view("bodies", "SELECT body::text FROM files")
                    + view("picked", "SELECT pick(id) FROM sales"));
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            Files.writeString(folder.resolve("pick.sql"), "CREATE FUNCTION pick(n int) RETURNS int RETURN n;");
            CommandRun.succeed("init", folder.toString(), "--from", url);

            assertThat(CommandRun.succeed("import", folder.toString(), "--views"))
                    .contains("Role east has another time zone than UTC, so it is not granted days")
                    .contains(
                            "Role same has a default for the setting app.region, which a policy reads, so it is not granted nearby")
                    .contains("Role east does not have the usual datestyle, so it is not granted labels")
                    .contains("picked is closed to all but operators: It calls pick, which runs dynamic SQL");
            assertThat(folder.resolve("views/days.sql")).content().contains("TO same;");
            assertThat(folder.resolve("views/labels.sql")).content().contains("TO same;");
            assertThat(folder.resolve("views/bodies.sql")).content().contains("TO east;");
            assertThat(folder.resolve("views/ids.sql")).content().contains("TO east, narrow, same;");
            assertThat(folder.resolve("views/whole.sql")).content().contains("TO same;");
        }
    }

    private void init(PostgresServer database) throws Exception {
        database.execute("CREATE ROLE reading LOGIN SUPERUSER; GRANT USAGE ON SCHEMA app, auth TO authenticated");
        String url = "postgresql://reading@127.0.0.1:" + database.port() + "/postgres";
        CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
    }

    private static boolean isClosed(RunningFolder up, String view) throws Exception {
        return up.text(path(view, "ann")).contains("not_allowed");
    }

    private static void awaitIds(RunningFolder up, String view, String user, String expected) throws Exception {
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
                awaitIds(up, view, user, expected);
            }
        }
    }
}
