package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server deploys a job on a real Flink cluster again when a migration or DDL has changed its SQL, but never a user's edit. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("programs")
class DeployedMigrationsTest {
    private static final String VIEWS = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE MATERIALIZED VIEW paid AS SELECT count(*) AS n FROM orders WHERE stage >= 'paid';
            CREATE MATERIALIZED VIEW revenue AS SELECT sum(price) AS price FROM orders;
            CREATE MATERIALIZED VIEW doubled AS SELECT price * 2 AS price FROM revenue;
            """;

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void aJobFollowsMigrationsAndDdlButWaitsWithAnEdit() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                FlinkProcesses flink = FlinkProcesses.start(state)) {
            postgres.execute("""
                    CREATE TYPE stage AS ENUM ('open', 'paid');
                    CREATE TABLE orders (id int PRIMARY KEY, stage stage, price numeric(4, 1));
                    INSERT INTO orders VALUES (1, 'paid', 1.5), (2, 'open', 2.0)""");
            FollowingProjects.importDatabase(folder, postgres);
            CommandRun.file(folder, "views.sql", VIEWS);
            try (RunningFolder up = new RunningFolder(folder, started -> started >= 3);
                    PortScript db = up.port()) {
                up.awaitRows("doubled", "7.0");
                assertThat(up.command("logs"))
                        .as("the schema is imported before the views start")
                        .doesNotContain("does not exist");
                db.run("CREATE MATERIALIZED VIEW placed AS SELECT count(*) AS n FROM orders");
                CommandRun.succeed("deploy", folder.toString(), "--to", flink.place());

                postgres.execute("ALTER TYPE stage ADD VALUE 'shipped'");
                postgres.execute("ALTER TABLE orders ALTER price TYPE numeric(9, 3);"
                        + " INSERT INTO orders VALUES (3, 'shipped', 10000.125)");
                up.awaitRows("paid", "2");
                up.awaitRows("doubled", "20007.250");
                awaitFollowed(up, "paid", "revenue", "doubled", "placed");

                db.run("CREATE OR REPLACE MATERIALIZED VIEW placed AS SELECT count(*) AS n FROM orders WHERE id > 1");
                Set<String> states = new HashSet<>();
                RunningFolder.until("the job has followed", () -> {
                    states.add(up.get("/api/pipelines/placed").path("state").asText());
                    return up.rows("placed").equals(List.of("2"));
                });
                assertThat(states).as("while the job is replaced").containsExactlyInAnyOrder("running", "starting");
                up.awaitRows("placed", "2");
                awaitFollowed(up, "paid", "revenue", "doubled", "placed");

                CommandRun.file(folder, "views.sql", VIEWS.replace("* 2", "* 3"));
                RunningFolder.until(
                        "the edit waits",
                        () -> up.text("/api/pipelines/doubled").contains("'millrace deploy' applies"));
                assertThat(up.get("/health").path("status").asText()).isEqualTo("ok");
                postgres.execute("ALTER TYPE stage ADD VALUE 'returned'");
                RunningFolder.until(
                        "the migration waits with it",
                        () -> up.text("/api/pipelines/paid").contains("'millrace deploy' applies"));
                assertThat(up.get("/health").path("status").asText()).isNotEqualTo("ok");
                assertThat(up.text("/api/pipelines/paid")).contains("whose labels have since changed");
                assertThat(up.text("/api/pipelines/revenue")).doesNotContain("whose labels");
                up.awaitRows("doubled", "20007.250");
                assertThat(flink.runningJobs()).hasSize(1);
            }
        }
    }

    @Test
    void ddlRenamesRewritesAndDropsTheTablesOfAJobAfterTheirInputHasExpired() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        CommandRun.file(folder, "sales.sql", """
                SET 'execution.checkpointing.interval' = '300 ms';
                CREATE TABLE sales (cents int) WITH (connector = 'kafka', topic = 'sales', properties.bootstrap.servers = '${BROKER}',
                  scan.startup.mode = 'earliest-offset', format = 'json');
                CREATE MATERIALIZED VIEW sold AS SELECT count(*) AS n FROM sales;""");
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            db.run("CREATE TABLE rates (id int PRIMARY KEY, rate int)");
            db.run("INSERT INTO rates VALUES (1, 2)");
            db.run("CREATE MATERIALIZED VIEW total AS SELECT sum(cents) AS cents FROM sales");
            db.run("CREATE MATERIALIZED VIEW charged AS SELECT id, cents * rate AS cents FROM total, rates");
            up.post("/api/topics/sales", List.of(Map.of("cents", 100)));
            up.awaitRows("charged", "1 200");
            CommandRun.succeed("deploy", folder.toString(), "--to", flink.place());
            up.expire("sales");

            assertThat(db.run("ALTER MATERIALIZED VIEW total RENAME TO whole")).doesNotContain("cluster");
            awaitFollowed(up, "sold", "whole", "charged");
            up.post("/api/topics/sales", List.of(Map.of("cents", 10)));
            up.awaitRows("charged", "1 220");

            assertThat(db.run("ALTER TABLE rates ALTER rate TYPE bigint USING rate + 1"))
                    .doesNotContain("cluster");
            awaitFollowed(up, "sold", "whole", "charged");
            up.awaitRows("charged", "1 330");

            assertThat(db.run("DROP MATERIALIZED VIEW charged")).doesNotContain("cluster");
            up.post("/api/topics/sales", List.of(Map.of("cents", 1)));
            up.awaitRows("whole", "111");
            up.awaitRows("sold", "3");
            awaitFollowed(up, "sold", "whole");
            RunningFolder.until(
                    "the next sample of the statuses lacks it",
                    () -> !up.text("/api/pipelines").contains("charged"));
            assertThat(flink.runningJobs()).hasSize(1);
        }
    }

    private void awaitFollowed(RunningFolder up, String... views) throws Exception {
        FollowingProjects.awaitFollowed(folder, up);
        for (String view : views) {
            RunningFolder.until(
                    view + " runs on the cluster",
                    () -> up.text("/api/pipelines/" + view).contains("Runs on the Flink cluster"));
        }
    }
}
