package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DDL and commands through kills, and on a machine that has only the files of version control. */
@Tag("slow")
class InterruptedDdlTest {
    private static final String PRICES = "CREATE TABLE prices (id serial PRIMARY KEY, amount numeric(8, 2));\n";

    @TempDir
    private Path root;

    private Path checkout(String name) throws IOException {
        Path folder = Files.createDirectory(root.resolve(name));
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        Files.writeString(folder.resolve("prices.sql"), PRICES);
        Files.writeString(
                folder.resolve("total.sql"),
                "CREATE MATERIALIZED VIEW total AS SELECT sum(amount * 100)::int AS cents FROM prices;\n");
        return folder;
    }

    @Test
    @Tag("gate")
    void aKillUndoesWhatWasNotCommittedAndKeepsAStop() throws Exception {
        Path folder = checkout("shop");
        RunningFolder killed = RunningFolder.inChildJvm(folder, 1);
        try (PortScript db = killed.port();
                killed) {
            assertThat(db.run("""
                    INSERT INTO prices (amount) VALUES (19.99) ;; CREATE TABLE stock (id serial PRIMARY KEY, n int) ;; INSERT INTO stock (n) VALUES (3)\
                     ;; CREATE TABLE notes (id int PRIMARY KEY) ;; CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM notes\
                     ;; CREATE MATERIALIZED VIEW doubled AS SELECT 2 * n AS n FROM counted ;; INSERT INTO notes VALUES (1)""")).isEqualTo("1 0 1 0 0 0 1");
            killed.awaitRows("doubled", "2");
            killed.command("stop", "counted");
            assertThat(db.run("""
                    BEGIN; ALTER TABLE prices ADD tier int DEFAULT 7; ALTER TABLE prices ALTER amount TYPE int; CREATE TABLE scratch (id serial);\
                     CREATE INDEX ON prices (tier) ;; B: BEGIN; ALTER TABLE stock ALTER n TYPE int USING n * 2; TRUNCATE stock RESTART IDENTITY""")).isEqualTo("0 0 0 0 0 0 0 0");
            killed.awaitRows("prices", "1 19.99");
            killed.awaitRows("total", "1999");
        }

        try (RunningFolder up = new RunningFolder(folder, 3);
                PortScript db = up.port()) {
            assertThat(
                            db.run(
                                    "INSERT INTO stock (n) VALUES (4) ;; TABLE prices ;; TABLE stock ;; INSERT INTO notes VALUES (2) ;; CREATE TABLE scratch (id int)"))
                    .isEqualTo("1 [1|19.99] [1|3, 33|4] 1 0");
            assertThat(folder.resolve("prices.sql")).hasContent(PRICES);
            up.awaitRows("total", "1999");
            up.awaitRows("counted", "1");
            assertThat(up.text("/api/tables/doubled")).contains("pipeline counted has not run");
            up.command("start", "counted");
            up.awaitRows("doubled", "4");
        }
    }

    /** {@code -Dkills=N} repeats it. */
    @Test
    @Tag("isolated")
    void migrationsAreWholeThroughKills() throws Exception {
        Path folder = checkout("shop");
        Files.writeString(folder.resolve("versions.sql"), "CREATE TABLE versions (n int PRIMARY KEY);\n");
        Files.writeString(folder.resolve("ping.sql"), "CREATE TABLE ping (id int PRIMARY KEY);\n");
        AtomicInteger acknowledged = new AtomicInteger();
        for (int life = 0; life <= Integer.getInteger("kills", 3); life++) {
            RunningFolder up = RunningFolder.inChildJvm(folder, 1);
            CompletableFuture<Void> client;
            try (PortScript db = up.port()) {
                try (up) {
                    if (life == 0) {
                        db.run(
                                "INSERT INTO prices (amount) VALUES (0); INSERT INTO versions VALUES (0); INSERT INTO ping VALUES (7)");
                    }
                    int version = Integer.parseInt(
                            db.run("SELECT max(n) FROM versions").replaceAll("[\\[\\]]", ""));
                    assertThat(version).isBetween(acknowledged.get(), acknowledged.get() + 1);
                    assertThat(db.run("SELECT amount::int FROM prices")).isEqualTo("[" + version + "]");
                    assertThat(List.of(db.run("TABLE ping"), db.run("TABLE pong")))
                            .containsOnlyOnce("[7]")
                            .anyMatch(answer -> answer.startsWith("42P01"));
                    up.awaitRows("total", Integer.toString(100 * version));
                    acknowledged.set(version);
                    client = CompletableFuture.runAsync(() -> migrate(db, acknowledged));
                    RunningFolder.until("it has migrated", () -> acknowledged.get() > version || client.isDone());
                    assertThat(client).isNotDone();
                    Thread.sleep(life * 377L % 1_000); // only varies the moment of the kill
                }
                client.handle((done, failure) -> true).get();
            }
        }
    }

    private static void migrate(PortScript db, AtomicInteger acknowledged) {
        try {
            while (db.run(
                            "BEGIN; ALTER TABLE prices ALTER amount TYPE numeric(8, 2) USING amount + 1; INSERT INTO versions VALUES (%d); COMMIT"
                                    .formatted(acknowledged.get() + 1))
                    .equals("0 0 1 0")) {
                acknowledged.incrementAndGet();
                db.run(
                        acknowledged.get() % 2 == 0
                                ? "ALTER TABLE IF EXISTS pong RENAME TO ping"
                                : "ALTER TABLE IF EXISTS ping RENAME TO pong");
            }
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    @Test
    void aNewMachineRecoversDdlAndUsersOrSaysWhatDiffers() throws Exception {
        try (EmbeddedBroker broker =
                EmbeddedBroker.start(BrokerOptions.defaults().withPort(0))) {
            String[] shared = {
                "--broker",
                broker.bootstrapServers(),
                "--state-store",
                root.resolve("store").toString()
            };
            Path first = checkout("first");
            new AccessFolder(AccessFolder.of(first)).addUser("ada", Role.READ, "");
            try (RunningFolder up = new RunningFolder(first, 1, shared);
                    PortScript db = up.port()) {
                assertThat(db.run(
                                "INSERT INTO prices (amount) VALUES (2) ;; ALTER TABLE prices ADD CHECK (amount > 0) ;; DROP MATERIALIZED VIEW total"
                                        + " ;; CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM prices"))
                        .isEqualTo("1 0 0 0");
                up.awaitRows("counted", "1");
                up.command("stop", "counted");
            }

            Path edited = checkout("edited");
            Files.writeString(edited.resolve("prices.sql"), "-- An edit without the CHECK.\n" + PRICES);
            CommandRun refused = CommandRun.of(
                    with(shared, "up", edited.toString(), "--port=0", "--sql-port=0", "--registry-port=0"));
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.err())
                    .contains("prices.sql differs from .millrace/conflicts/prices.sql.", "--keep-files prices.sql");

            Path second = checkout("second");
            try (RunningFolder up = new RunningFolder(second, 1, shared);
                    PortScript db = up.port()) {
                assertThat(db.run("INSERT INTO prices (amount) VALUES (-1)")).startsWith("23514");
                assertThat(second.resolve("total.sql")).doesNotExist();
                assertThat(new AccessFolder(AccessFolder.of(second)).users()).containsOnlyKeys("ada");
                up.awaitRows("counted", "1");
                assertThat(up.get("/api/pipelines").findValuesAsText("state")).contains("stopped");
            }

            try (RunningFolder up = new RunningFolder(edited, 1, with(shared, "--keep-files=prices.sql"));
                    PortScript db = up.port()) {
                assertThat(db.run("INSERT INTO prices (amount) VALUES (-1)")).isEqualTo("1");
            }
        }
    }

    private static String[] with(String[] options, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(options)).toArray(String[]::new);
    }

    @Test
    void aSchemaIsDroppedWithAllItsMembersOrNotAtAll() throws Exception {
        Path folder = checkout("shop");
        String schema = """
                CREATE SCHEMA dev ;; CREATE TYPE dev.size AS ENUM ('s') ;; CREATE SEQUENCE dev.numbers\
                 ;; CREATE TABLE dev.items (id serial PRIMARY KEY, size dev.size) ;; CREATE FUNCTION dev.twice(n int) RETURNS int RETURN 2 * n\
                 ;; CREATE MATERIALIZED VIEW dev.ids AS SELECT id, dev.twice(id) AS n FROM dev.items ;; CREATE INDEX ON dev.ids (n)\
                 ;; CREATE POLICY everyone ON dev.items USING (true) ;; INSERT INTO dev.items DEFAULT VALUES RETURNING id""";
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            assertThat(db.run(schema)).isEqualTo("0 0 0 0 0 0 0 0 [1]");
            assertThat(db.run("DROP SCHEMA dev")).startsWith("2BP01");
            assertThat(db.run("CREATE VIEW outside AS SELECT id FROM dev.ids ;; DROP SCHEMA dev CASCADE"))
                    .startsWith("0 2BP01");
            up.awaitRows("dev.ids", "1 2");

            assertThat(db.run("DROP VIEW outside ;; DROP SCHEMA dev CASCADE")).isEqualTo("0 0");
            assertThat(folder.toFile().list())
                    .containsExactlyInAnyOrder(".millrace", "millrace.yaml", "prices.sql", "total.sql");
            assertThat(db.run(schema)).isEqualTo("0 0 0 0 0 0 0 0 [1]");
        }
    }

    @Test
    void aRelationKeepsItsIdentityAndAClientCanWaitForAnEdit() throws Exception {
        Path folder = checkout("shop");
        String ids = "SELECT '%s'::regclass::oid, '%s'::regclass::oid";
        String before;
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            db.run("INSERT INTO prices (amount) VALUES (2); CREATE TABLE notes (id int PRIMARY KEY)");
            up.awaitRows("total", "200");
            before = db.run(ids.formatted("notes", "total"));
            assertThat(
                            db.run(
                                    "ALTER TABLE notes RENAME TO memos ;; ALTER MATERIALIZED VIEW total RENAME TO whole ;; CREATE TABLE notes (id int)"))
                    .isEqualTo("0 0 0");
            assertThat(db.run(ids.formatted("memos", "whole")))
                    .matches("\\[\\d+\\|\\d+]")
                    .isEqualTo(before)
                    .isNotEqualTo(db.run(ids.formatted("notes", "whole")));

            Path file = folder.resolve("whole.sql");
            Files.writeString(file, Files.readString(file).replace("whole", "overall"));
            up.command("status", "--wait");
            Files.writeString(file, Files.readString(file).replace("100", "1000"));
            up.command("status", "--wait");
            assertThat(db.run("SET millrace.read_your_writes = on; TABLE overall"))
                    .isEqualTo("0 [2000]");

            String pipeline = "/api/pipelines/"
                    + up.get("/api/pipelines").at("/pipelines/0/name").asText();
            long revision =
                    up.post(pipeline + "/rollback", Map.of()).path("revision").asLong();
            assertThat(up.get("/api/revisions/" + revision + "?wait=60").get("changing"))
                    .isEmpty();
            assertThat(db.run("TABLE overall")).isEqualTo("[200]");
            assertThat(up.post(pipeline + "/stop", Map.of()).path("revision").asLong())
                    .isGreaterThan(revision);
            assertThat(up.command("status")).contains("Table overall is stale");
            up.post(pipeline + "/start", Map.of());
        }
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            assertThat(db.run(ids.formatted("memos", "overall"))).isEqualTo(before);
        }
    }

    @Test
    void planRefusesWhatUpRefuses() throws Exception {
        Path folder = checkout("shop");
        Path next = checkout("next");
        String insert = "INSERT INTO copies SELECT id FROM orders;";
        for (Path each : List.of(folder, next)) {
            Files.writeString(each.resolve("billing.sql"), insert);
            Files.writeString(
                    each.resolve("topics.sql"),
                    Stream.of("orders", "copies")
                            .map(
                                    name -> "CREATE TABLE " + name + " (id int) WITH (connector = 'kafka', topic = '"
                                            + name
                                            + "', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json');")
                            .collect(Collectors.joining()));
        }
        try (RunningFolder up = new RunningFolder(folder, 2);
                PortScript db = up.port()) {
            db.run("INSERT INTO prices (amount) VALUES (2)");
            assertThat(up.command("plan", "--from", next.toString())).contains("No changes");
            Files.writeString(next.resolve("invoicing.sql"), insert);
            Files.writeString(next.resolve("prices.sql"), PRICES + "ALTER TABLE prices ADD CHECK (amount > 5);");

            CommandRun plan = CommandRun.of("plan", "-C", folder.toString(), "--from", next.toString());
            assertThat(plan.exitCode()).isNotZero();
            assertThat(plan.out()).contains("invoicing would send earlier rows a second time", "prices_amount_check");
        }
    }
}
