package io.millrace.app;

import static io.millrace.app.RunningFolder.until;
import static io.millrace.app.SecuredProject.DENIED;
import static io.millrace.app.SecuredProject.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.KafkaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Roles and privileges on a real server. Each test has relations of its own. */
@Tag("slow")
class PrivilegesTest {
    @TempDir
    private static Path home;

    private static SecuredProject project;

    @BeforeAll
    static void start() throws Exception {
        project = new SecuredProject(home, "");
        project.write("access.sql", """
                -- A comment that stays.
                CREATE ROLE staff; GRANT staff TO ann;
                GRANT SELECT ON totals, cheap TO staff; GRANT HISTORY ON totals TO staff;
                GRANT INSERT ON orders TO bob;
                """);
        project.write("orders.sql", """
                CREATE TABLE orders (id int, card text) WITH (connector = 'kafka', topic = 'placed', format = 'json',
                  properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset');
                CREATE MATERIALIZED VIEW totals AS SELECT max(id) AS n FROM orders;
                CREATE VIEW cheap AS SELECT id FROM orders;
                """);
        var unused = project.startServer();
        until("it is ready", () -> project.isReady(project.port));
        for (String event : List.of("{\"id\": 1, \"card\": \"4111\"}", "{\"id\": \"no 4111\"}")) {
            assertThat(project.post(project.port, "bob", "/api/topics/placed", event))
                    .contains("positions");
        }
        until(
                "there is a dead letter",
                () -> project.getAsOperator(project.port, "/api/dead-letters/events?topic=placed")
                        .contains("4111"));
    }

    @AfterAll
    static void stop() throws Exception {
        project.close();
    }

    private static String get(String reader, String path) throws Exception {
        return project.get(project.port, reader, path);
    }

    @Test
    void aSourceHasItsPrivilegesOnEveryRoute() throws Exception {
        until("the view has its row", () -> project.sql("ann", "TABLE totals").equals("[1]"));
        assertThat(project.sql("ann", "TABLE cheap;; TABLE orders")).isEqualTo("[1] 42501");
        assertThat(project.sql("bob", "TABLE cheap;; TABLE totals")).isEqualTo("42501 42501");
        assertThat(routesToOrders()).noneMatch(answer -> answer.contains("4111"));
        assertThat(project.consume("ann", "millrace.dead-letters")).isEqualTo(DENIED);
        assertThat(project.consume("ann", "millrace.served.totals")).contains("\"n\":1");
        assertThat(project.consume("bob", "millrace.served.totals")).isEqualTo(DENIED);

        project.execute("GRANT SELECT ON orders TO staff;; REVOKE INSERT ON orders FROM bob");
        assertThat(routesToOrders())
                .filteredOn(answer -> answer.contains("4111"))
                .containsExactly("[1|4111]");
        project.execute("GRANT HISTORY ON orders TO staff");
        assertThat(routesToOrders()).allMatch(answer -> answer.contains("4111"));
        assertThat(project.post(project.port, "bob", "/api/topics/placed", "{}"))
                .startsWith(DENIED);
        project.execute("REVOKE ALL ON orders FROM staff");
        assertThat(routesToOrders()).noneMatch(answer -> answer.contains("4111"));
    }

    private static List<String> routesToOrders() throws Exception {
        return List.of(
                project.sql("ann", "TABLE orders"),
                project.consume("ann", "placed"),
                get("ann", "/api/topics/placed/events"),
                get("ann", "/api/dead-letters/events?topic=placed"));
    }

    @Test
    void selectGivesOnlyThePresentRows() throws Exception {
        project.execute("""
                CREATE TABLE memos (id int PRIMARY KEY, body text);; INSERT INTO memos VALUES (1, 'kept'), (2, 'deleted');;
                DELETE FROM memos WHERE id = 2;; GRANT SELECT ON memos TO ann, bob""");
        List<String> paths = List.of("/api/tables/memos/2/history", "/api/topics/millrace.served.memos/events");

        assertThat(project.sql(
                        "bob", "TABLE memos;; INSERT INTO memos VALUES (3, '');; DELETE FROM memos;; TRUNCATE memos"))
                .isEqualTo("[1|kept] 42501 42501 42501");
        for (String path : paths) {
            assertThat(get("ann", path)).startsWith(DENIED).contains("HISTORY");
        }
        assertThat(project.consume("ann", "millrace.served.memos")).isEqualTo(DENIED);

        project.execute("GRANT HISTORY ON memos TO ann");
        for (String path : paths) {
            until("ann reads " + path, () -> get("ann", path).contains("\"offset\""));
        }
        assertThat(
                        project.asOperator(
                                "SELECT has_table_privilege('ann', 'memos', 'history'), has_table_privilege('bob', 'memos', 'history')"))
                .isEqualTo("[t|f]");
    }

    @Test
    void aTopicOfNoRelationNeedsAnAcl() throws Exception {
        assertThat(project.post(project.port, "bob", "/api/topics/loose", "{}")).startsWith(DENIED);

        try (Admin admin = KafkaClients.of(project.broker(), "test").admin()) {
            admin.createTopics(List.of(new NewTopic("loose", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "loo", PatternType.PREFIXED),
                            new AccessControlEntry("User:bob", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }

        until(
                "bob writes it",
                () -> project.post(project.port, "bob", "/api/topics/loose", "{\"id\":7}")
                        .contains("positions"));
        assertThat(project.consume("bob", "loose")).contains("7");
        assertThat(project.consume("ann", "loose")).isEqualTo(DENIED);
    }

    @Test
    void aGrantedViewShowsItsColumnsAndNoOthers() throws Exception {
        project.execute("""
                CREATE TABLE accounts (id int PRIMARY KEY, hash text);; INSERT INTO accounts VALUES (1, 'x');;
                CREATE VIEW ids AS SELECT id FROM accounts;; CREATE VIEW hashes AS SELECT hash FROM accounts;;
                CREATE VIEW over_ids AS SELECT id + 1 AS next FROM ids;; GRANT SELECT ON ids TO ann;; GRANT SELECT ON over_ids TO bob""");

        assertThat(project.sql(
                        "ann",
                        "TABLE ids;; SELECT sum(id) OVER () FROM ids;; TABLE accounts;; TABLE hashes;; TABLE over_ids;;"
                                + " SELECT hash FROM ids JOIN accounts USING (id);; SELECT (TABLE hashes) FROM ids"))
                .isEqualTo("[1] [1] 42501 42501 42501 42501 42501");
        assertThat(project.sql("bob", "TABLE over_ids;; TABLE ids;; SELECT * FROM over_ids, ids"))
                .isEqualTo("[2] 42501 42501");
        assertThat(
                        project.sql(
                                "ann",
                                "SELECT id, n_live_tup IS NULL, has_table_privilege('accounts', 'select')::text FROM ids, pg_stat_user_tables WHERE relname = 'accounts'"))
                .matches("\\[1\\|t(rue)?\\|false]");
        project.execute("GRANT SELECT ON accounts TO ann");
        assertThat(project.sql("ann", "TABLE accounts;; TABLE hashes")).isEqualTo("[1|x] 42501");
    }

    @Test
    void statementsAreTransactionalAndFollowTheirRelations() throws Exception {
        project.execute("CREATE SCHEMA hr;; CREATE TABLE hr.pay (id int PRIMARY KEY);; INSERT INTO hr.pay VALUES (1)");
        project.execute("BEGIN; GRANT SELECT ON hr.pay TO bob; ROLLBACK");
        assertThat(project.sql("bob", "TABLE hr.pay")).isEqualTo("42501");

        project.execute("GRANT ALL ON ALL TABLES IN SCHEMA hr TO bob;; REVOKE DELETE ON hr.pay FROM bob, PUBLIC");
        project.execute("ALTER DEFAULT PRIVILEGES IN SCHEMA hr GRANT SELECT ON TABLES TO ann");
        project.execute("CREATE TABLE hr.later (id int PRIMARY KEY)");
        assertThat(project.sql("bob", "INSERT INTO hr.pay VALUES (2);; DELETE FROM hr.pay;; TABLE hr.later"))
                .isEqualTo("1 42501 42501");
        assertThat(project.sql("ann", "TABLE hr.pay;; TABLE hr.later")).isEqualTo("42501 []");

        project.execute("ALTER TABLE hr.pay RENAME TO wages");
        until(
                "the grant has followed",
                () -> project.sql("bob", "TABLE hr.wages").equals("[1, 2]"));
        assertThat(project.read("access.sql"))
                .contains("hr.wages", "A comment that stays.")
                .doesNotContain("hr.pay");

        project.execute("REVOKE USAGE ON SCHEMA hr FROM PUBLIC;; GRANT USAGE ON SCHEMA hr TO staff");
        assertThat(project.sql("bob", "TABLE hr.wages")).isEqualTo("42501");
        assertThat(project.sql("ann", "TABLE hr.later")).isEqualTo("[]");

        project.execute("GRANT USAGE ON SCHEMA hr TO bob");
        project.execute("BEGIN; DROP TABLE hr.wages; CREATE TABLE hr.wages (id int PRIMARY KEY); COMMIT");
        until(
                "the new table has the defaults",
                () -> project.sql("ann", "TABLE hr.wages").equals("[]"));
        assertThat(project.sql("bob", "TABLE hr.wages")).isEqualTo("42501");
        project.execute("DROP SCHEMA hr CASCADE");
        assertThat(project.read("access.sql")).doesNotContain("hr");
        until(
                "the audit log has it",
                () -> project.getAsOperator(project.port, "/api/topics/millrace.audit/events?limit=1000")
                        .matches("(?s).*REVOKE USAGE ON SCHEMA hr FROM PUBLIC.*"));
    }

    @Test
    void mistakesAreRefusedAsInPostgres() throws Exception {
        assertThat(project.asOperator("""
                GRANT SELECT ON nothing TO ann;; GRANT SELECT ON totals TO nobody;; GRANT SELECT (n) ON totals TO ann;;
                CREATE ROLE staff;; CREATE ROLE ann;; CREATE ROLE x LOGIN;; GRANT ann TO staff;; DROP ROLE staff;; DROP ROLE x;;
                DROP ROLE IF EXISTS x;; GRANT USAGE ON SCHEMA nowhere TO ann;; GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO ann"""))
                .isEqualTo("42P01 42704 0A000 42710 42710 42601 0LP01 2BP01 42704 0 3F000 0");
        assertThat(project.sql("bob", "GRANT SELECT ON totals TO bob;; CREATE ROLE x;; SET ROLE staff"))
                .isEqualTo("42501 42501 42501");
    }

    @Test
    void rolesCanBeTakenAndListed() throws Exception {
        project.execute("""
                CREATE TABLE notes (id int PRIMARY KEY, owner text);; INSERT INTO notes VALUES (1, 'ann'), (2, 'bob');;
                CREATE ROLE clerks;; CREATE ROLE seniors IN ROLE clerks ROLE bob;;
                CREATE POLICY own ON notes TO clerks, authenticated USING (owner = coalesce(current_user, auth.uid()))""");
        assertThat(project.sql("bob", "TABLE notes")).isEqualTo("42501");
        assertThat(get(TOKEN, "/api/tables/notes")).startsWith(DENIED);
        project.execute("GRANT SELECT ON notes TO clerks, authenticated");
        assertThat(get(TOKEN, "/api/tables/notes")).contains("ann").doesNotContain("bob");

        assertThat(project.sql(
                        "bob", "TABLE notes;; SET ROLE clerks;; SELECT current_user, session_user;; TABLE notes"))
                .isEqualTo("[2|bob] 0 [clerks|bob] []");
        assertThat(project.asOperator("""
                SET ROLE bob;; TABLE notes;; TABLE totals;; CREATE ROLE y;; RESET ALL;; TABLE totals;; RESET ROLE;; SELECT count(*) FROM notes;;
                SET ROLE authenticated;; SET request.jwt.claims = '{"sub": "ann"}';; TABLE notes;; SET ROLE nobody""")).isEqualTo("0 [2|bob] 42501 42501 0 42501 0 [2] 0 0 [1|ann] 22023");
        assertThat(project.sql("ann", "SELECT set_config('role', 'clerks', false);; TABLE notes"))
                .endsWith("42501");

        assertThat(project.asOperator("""
                SELECT array_to_string(relacl, ' ') FROM pg_class WHERE relname = 'notes';;
                SELECT has_table_privilege('bob', 'notes', 'select'), has_table_privilege('ann', 'notes', 'select'), pg_has_role('bob', 'clerks', 'member');;
                SELECT r.rolname, r.rolcanlogin FROM pg_auth_members m JOIN pg_roles r ON r.oid = m.member JOIN pg_roles g ON g.oid = m.roleid WHERE g.rolname IN ('clerks', 'seniors');;
                SELECT grantee FROM information_schema.role_table_grants WHERE table_name = 'notes' AND privilege_type = 'SELECT'"""))
                .isEqualTo("[millrace=arwdDxtH/millrace authenticated=r/millrace clerks=r/millrace] [t|f|t]"
                        + " [bob|t, seniors|f] [authenticated, clerks, millrace]");

        project.execute("REVOKE seniors FROM bob;; DROP ROLE seniors");
        assertThat(project.sql("bob", "TABLE notes")).isEqualTo("42501");
    }

    @Test
    void theAclsOfEarlierReleasesCountAsGrants() throws Exception {
        project.execute("CREATE TABLE fees (id int PRIMARY KEY);; INSERT INTO fees VALUES (7)");
        try (Admin admin = KafkaClients.of(project.broker(), "test").admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "millrace.served.fees", PatternType.LITERAL),
                            new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        until("bob reads it", () -> project.sql("bob", "TABLE fees").equals("[7]"));

        assertThat(project.consume("bob", "millrace.served.fees")).isEqualTo(DENIED);
        project.execute("GRANT SELECT, HISTORY ON fees TO staff");
        assertThat(project.consume("ann", "millrace.served.fees")).contains("7");
        project.execute("REVOKE SELECT ON fees FROM bob");
        assertThat(project.sql("bob", "TABLE fees")).isEqualTo("42501");
        assertThat(project.consume("bob", "millrace.served.fees")).isEqualTo(DENIED);
        project.execute("GRANT SELECT ON fees TO PUBLIC");
        until("all read it", () -> project.sql("bob", "TABLE fees").equals("[7]"));
    }

    @Test
    void monitoringKnowsAllAndReadsNothing() throws Exception {
        project.execute("CREATE TABLE prices (id int PRIMARY KEY);; GRANT SELECT ON prices TO PUBLIC");
        assertThat(get("prometheus", "/metrics")).contains("pipeline=\"totals\"");
        assertThat(get("bob", "/metrics")).doesNotContain("totals");
        assertThat(get("prometheus", "/api/tables/prices")).startsWith(DENIED);
        assertThat(project.sql("prometheus", "TABLE prices")).isEqualTo("42501");
        assertThat(project.consume("prometheus", "millrace.served.totals")).isEqualTo(DENIED);
    }

    @Test
    void aTenantsDashboardHasItsPanels() throws Exception {
        project.execute("""
                CREATE TABLE visits (tenant text PRIMARY KEY);; CREATE POLICY own ON visits USING (tenant = current_user);;
                GRANT SELECT ON visits TO ann""");
        Files.createDirectories(project.folder.resolve("dashboards"));
        project.write("dashboards/mine.yaml", "panels: [{title: Mine, type: table, sql: TABLE visits}]");
        until("ann has the panel", () -> get("ann", "/api/dashboards").contains("TABLE visits"));
        assertThat(get("bob", "/api/dashboards")).doesNotContain("visits");
    }

    @Test
    void aReplicaEnforcesThemAndIsolatesWhatItMayNotRead() throws Exception {
        int at = project.replicaPort;
        project.execute("""
                CREATE TABLE stock (id int PRIMARY KEY, cost int);; INSERT INTO stock VALUES (5, 99);;
                CREATE VIEW items AS SELECT id FROM stock;; GRANT SELECT ON items TO bob""");
        CommandProcess replica = project.startReplica("replica");
        until(
                "bob reads the view",
                () -> project.post(at, "bob", "/api/sql", "{\"sql\": \"TABLE items\"}")
                        .contains("5"));
        assertThat(project.get(at, "bob", "/api/tables/stock")).startsWith(DENIED);
        assertThat(project.get(at, "bob", "/api/topics/millrace.served.stock/events"))
                .startsWith(DENIED);
        assertThat(project.get(at, "ann", "/api/tables/totals?wait=true")).contains("\"n\":1");
        assertThat(project.getAsOperator(at, "/health")).contains("\"ok\"");
        assertThat(project.consume("replica", "placed")).isEqualTo(DENIED);
        assertThat(project.consume("ann", "millrace.version.images")).isEqualTo(DENIED);
        SecuredProject.kill(replica);

        replica = project.startReplica("ann");
        until("it is ready", () -> project.isReady(at));
        assertThat(project.get(at, "ann", "/api/tables/totals")).contains("\"n\":1");
        assertThat(project.get(at, "bob", "/api/tables/totals")).startsWith(DENIED);
        assertThat(project.getAsOperator(at, "/health")).contains("tables refused", "stock");
        project.execute("GRANT SELECT, HISTORY ON stock TO ann");
        until(
                "it has the table",
                () -> project.getAsOperator(at, "/api/tables/stock").contains("99"));
        project.execute("REVOKE SELECT ON stock FROM ann");
        until(
                "it has left the table out",
                () -> project.getAsOperator(at, "/health").contains("stock") && project.isReady(at));
        SecuredProject.kill(replica);
    }

    @Test
    void planShowsWhoGainsAccess(@TempDir Path draft) throws Exception {
        try (var files = Files.list(project.folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, draft.resolve(file.getFileName()));
            }
        }
        assertThat(plan(draft)).isEqualTo("No changes.\n");
        Files.writeString(
                draft.resolve("more.sql"),
                "GRANT SELECT ON orders TO bob; REVOKE SELECT ON totals FROM staff; CREATE POLICY p ON totals TO bob USING (true);");
        assertThat(plan(draft))
                .contains(
                        "orders: bob gains SELECT",
                        "totals: ann, staff lose SELECT",
                        "totals: bob gains rows by the policy p");
    }

    private static String plan(Path draft) {
        return CommandRun.succeed("plan", "--folder=" + project.folder, "--from=" + draft);
    }
}
