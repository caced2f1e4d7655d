package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.Await;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** A project in PostgreSQL's dialect that is built and read over the SQL port, by users with different rights. */
@Tag("slow")
@Tag("extended")
class ClientWorkTest {
    @TempDir
    private Path project;

    @TempDir
    private Path secrets;

    private AccessFolder access;

    @Test
    void definitionsAreFilesAndRightsHoldBehindViews() throws Exception {
        access = new AccessFolder(secrets);
        access.certify(List.of("127.0.0.1"), Instant.now());
        String operator = access.addUser("olga", Role.OPERATE, "unused");
        String reader = access.addUser("ann", Role.READ, "unused");
        String writer = access.addUser("walt", Role.WRITE, "unused");
        Files.writeString(project.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(project.resolve("access.sql"), AllGranted.SQL);
        String arguments =
                "up --no-local-trust --port=0 --registry-port=0 --sql-port=0 --broker-port=0 --outside-port=0 --secure="
                        + secrets;
        try (CommandProcess up = CommandProcess.start(project, arguments.split(" "))) {
            Await.until(
                    "it is up",
                    () -> up.err().contains("Ctrl-C") || !up.process().isAlive());
            try (Connection olga = connect("olga", operator);
                    Connection ann = connect("ann", reader);
                    Connection walt = connect("walt", writer)) {
                define(olga, walt);
                read(olga, ann, walt);
                restrict(olga, ann, walt);
                renameAndDrop(olga, ann, walt);
                grantSchema(olga, ann, walt);
            }
        }
    }

    private void define(Connection olga, Connection walt) throws Exception {
        String source =
                "CREATE TABLE pay (id int, amount int) WITH (connector = 'kafka', topic = 'pay', format = 'json',"
                        + " scan.startup.mode = 'earliest-offset', properties.bootstrap.servers = '${BROKER}')";
        assertThat(run(walt, source)).startsWith("42501");
        assertThat(run(olga, "CREATE FUNCTION f() RETURNS int AS 'return 1' LANGUAGE 'Python'"))
                .startsWith("42501")
                .contains("--allow-python");
        assertThat(run(olga, source.replace("${BROKER}", "${BROKER:-x}"))).contains("Variables");
        assertThat(run(olga, source.replace("'kafka'", "'filesystem'"))).contains("cannot have this option");
        assertThat(run(olga, "CREATE FUNCTION twice(x int) RETURNS int RETURN y"))
                .contains("does not exist", "Position");
        for (String ddl : List.of(
                source,
                "CREATE TABLE \"staff\" (id int PRIMARY KEY, name text)",
                "CREATE TABLE ticks (n int) WITH (connector = 'datagen')",
                "CREATE FUNCTION twice(x int) RETURNS int RETURN x * 2",
                "CREATE VIEW doubled AS SELECT id, twice(amount) AS amount FROM pay",
                "CREATE VIEW names AS SELECT id, name || '!' AS name FROM staff",
                "CREATE MATERIALIZED VIEW total AS SELECT sum(amount)::int AS amount FROM doubled")) {
            assertThat(run(olga, ddl)).as(ddl).isEmpty();
        }
        assertThat(project.resolve("pay.sql")).hasContent(source + ";");
        assertThat(CommandRun.of("sql", "--project", project.toString(), "INSERT INTO pay VALUES (1, 10), (2, 11)")
                        .err())
                .contains("2 written");
        assertThat(copies(walt).copyIn("COPY staff FROM STDIN CSV", new StringReader("1,Eve\n")))
                .isOne();
    }

    private static void read(Connection olga, Connection ann, Connection walt) {
        assertThat(run(walt, "SELECT amount FROM pay ORDER BY id")).isEqualTo("10,11");
        assertThat(run(ann, "SELECT name || amount FROM doubled JOIN names USING (id)"))
                .isEqualTo("Eve!20");
        assertThat(run(olga, "SELECT count(*) FROM (SELECT * FROM ticks LIMIT 3) t"))
                .isEqualTo("3");
        assertThat(run(ann, "SELECT * FROM ticks LIMIT 3")).startsWith("42501");
        assertThat(run(olga, "SELECT definition FROM pg_matviews"))
                .isEqualTo("SELECT sum(amount)::int AS amount FROM doubled");
        assertThat(run(ann, "SELECT matviewname || coalesce(definition, '') FROM pg_matviews"))
                .isEqualTo("total");
        assertThat(run(ann, "BEGIN; DELETE FROM staff RETURNING name")).startsWith("42501");
        run(ann, "ROLLBACK");
    }

    private void restrict(Connection olga, Connection ann, Connection walt) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", FolderClaim.broker(project)))) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "pay", PatternType.LITERAL),
                            new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        for (String table : List.of("staff", "total")) {
            assertThat(run(olga, "GRANT SELECT ON " + table + " TO ann")).isEmpty();
            assertThat(run(olga, "REVOKE SELECT ON " + table + " FROM PUBLIC")).isEmpty();
        }
        Await.until("the topic is restricted", () -> run(walt, "TABLE pay").startsWith("42501"));
        for (String relation : List.of("pay", "doubled", "staff", "names", "total")) {
            assertThat(run(walt, "TABLE " + relation)).as(relation).startsWith("42501");
            assertThat(run(ann, "SELECT count(*) >= 0 FROM " + relation))
                    .as(relation)
                    .isEqualTo("t");
            assertThatThrownBy(() -> copies(walt).copyOut("COPY " + relation + " TO STDOUT BINARY", new StringWriter()))
                    .hasMessageContaining("permission denied");
        }
        for (Connection user : List.of(ann, walt)) {
            assertThatThrownBy(() -> copies(user).copyIn("COPY staff FROM STDIN CSV", new StringReader("2,Max\n")))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42501"));
        }
    }

    private static void grantSchema(Connection olga, Connection ann, Connection walt) throws Exception {
        assertThat(run(walt, "CREATE SCHEMA hr")).startsWith("42501");
        for (String statement : List.of(
                "CREATE SCHEMA hr",
                "CREATE TABLE hr.wages (id int PRIMARY KEY)",
                "GRANT SELECT ON ALL TABLES IN SCHEMA hr TO ann",
                "REVOKE SELECT ON hr.wages FROM PUBLIC")) {
            assertThat(run(olga, statement)).as(statement).isEmpty();
        }
        run(walt, "SET search_path = hr");
        Await.until("the table is restricted", () -> run(walt, "TABLE wages").startsWith("42501"));
        assertThat(run(ann, "SELECT count(*) FROM hr.wages")).isEqualTo("0");
    }

    private void renameAndDrop(Connection olga, Connection ann, Connection walt) throws Exception {
        assertThat(run(walt, "ALTER VIEW doubled RENAME TO mine")).startsWith("42501");
        assertThat(run(olga, "DROP FUNCTION twice")).startsWith("2BP01");
        for (String ddl : List.of(
                "DROP VIEW names",
                "ALTER TABLE staff RENAME TO people",
                "ALTER TABLE pay RENAME TO payments",
                "ALTER MATERIALIZED VIEW total RENAME TO sums")) {
            assertThat(run(olga, ddl)).as(ddl).isEmpty();
        }
        assertThat(project.resolve("doubled.sql")).content().contains("FROM payments");
        Await.until(
                "the rows are there",
                () -> run(ann, "SELECT name || amount FROM people, sums").equals("Eve42"));
        for (String relation : List.of("people", "payments", "sums")) {
            assertThat(run(walt, "TABLE " + relation)).as(relation).startsWith("42501");
        }
        for (String what : List.of(
                "MATERIALIZED VIEW sums",
                "VIEW doubled",
                "FUNCTION twice",
                "TABLE payments",
                "TABLE people",
                "TABLE ticks")) {
            assertThat(run(olga, "DROP " + what)).as(what).isEmpty();
        }
        assertThat(project.toFile().list((parent, name) -> name.endsWith(".sql")))
                .containsExactly("access.sql");
    }

    private Connection connect(String user, String password) throws SQLException {
        String url = FolderClaim.find(project).orElseThrow().sql();
        return DriverManager.getConnection(
                "jdbc:" + url + "?sslmode=verify-ca&sslrootcert=" + access.trusted(), user, password);
    }

    private static CopyManager copies(Connection db) throws SQLException {
        return db.unwrap(PGConnection.class).getCopyAPI();
    }

    /** The first column of all rows, or the error. */
    static String run(Connection db, String sql) {
        try (Statement statement = db.createStatement()) {
            StringJoiner values = new StringJoiner(",");
            if (statement.execute(sql)) {
                for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                    values.add(rows.getString(1));
                }
            }
            return values.toString();
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }
}
