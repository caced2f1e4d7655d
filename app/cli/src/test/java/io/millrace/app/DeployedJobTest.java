package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The native engine in the tasks of a real Flink cluster, while events keep coming. */
@Tag("slow")
@Tag("cluster")
class DeployedJobTest {
    private static final List<String> PROJECT = List.of();
    private static final List<String> BOOKS = List.of("books");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void stateMovesThereAndBackAfterItsEventsHaveExpired() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            project.expireTransfers();
            assertThat(project.deploy(List.of("books", "copy"), "--to", flink.place(), "--parallelism", "2"))
                    .contains("It has kept its state");
            project.assertRight();
            project.assertAtOnePoint(20);
            project.assertReadsItsWrites();
            RunningFolder.until("the job's pipelines are shown with their nodes", () -> {
                String shown = project.server().get("/api/pipelines/debits").toString();
                return shown.contains("Runs on the Flink cluster")
                        && shown.contains("transfers")
                        && shown.contains("\"running\"");
            });

            project.expireTransfers();
            assertThat(project.deploy(BOOKS, "--to", "here")).contains("with the state that it had there");
            project.assertRight();
            project.assertAtOnePoint(5);
        }
    }

    @Test
    @Tag("extended")
    void aJobKeepsItsStateThroughEditsRescalingAndLostProcesses() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            project.deploy(PROJECT, "--to", flink.place());
            project.expireTransfers();
            assertThat(project.deploy(PROJECT)).contains("computes the same as before");
            assertThat(project.deploy(PROJECT, "--parallelism", "3")).contains("has kept its state");
            flink.replaceTaskManager();
            project.assertRight();

            project.editTurnover();
            assertThat(project.deploy(BOOKS)).contains("It has applied the edit there");
            project.assertRight();

            // This edit needs the events that have expired.
            Path books = folder.resolve("books.sql");
            String right = Files.readString(books);
            Files.writeString(
                    books,
                    right.replace("FROM transfers GROUP BY payee", "FROM transfers WHERE id > 5 GROUP BY payee"));
            assertThat(project.tryDeploy(BOOKS).err()).contains("credits", "The job continues with the SQL before");
            project.assertRight();
            Files.writeString(books, right);

            flink.restart();
            project.server().command("start", "debits");
            project.assertRight();
            project.assertAtOnePoint(10);
            project.deploy(PROJECT, "--to", "here");
            project.assertRight();
        }
    }

    @Test
    @Tag("extended")
    void theAdaptiveSchedulerRescalesAJobWhoseStateWasSplit() throws Exception {
        String adaptive =
                "jobmanager.scheduler: adaptive\njobmanager.adaptive-scheduler.executing.cooldown-after-rescaling: 0 s\n";
        try (FlinkProcesses flink = FlinkProcesses.start(state, adaptive, List.of());
                MovingProject project = new MovingProject(folder)) {
            project.expireTransfers();
            assertThat(project.tryDeploy(PROJECT, "--to", flink.place(), "--parallelism", "129")
                            .err())
                    .contains("between 1 and 128");
            // It runs with the four slots that there are.
            project.deploy(PROJECT, "--to", flink.place(), "--parallelism", "20");
            assertThat(flink.askJob("").findValuesAsText("maxParallelism")).contains("32");
            project.assertRight();

            flink.rescale(3);
            RunningFolder.until(
                    "the job has three workers",
                    () -> flink.askJob("")
                                    .path("vertices")
                                    .path(1)
                                    .path("parallelism")
                                    .asInt()
                            == 3);
            project.raiseFee();
            project.assertRight();

            project.deploy(PROJECT, "--to", "here");
            project.editTurnover();
            project.assertRight();
        }
    }

    @Test
    @Tag("extended")
    void aJobThatIsResetComputesItsTablesAgain() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            project.deploy(List.of("books", "audit"), "--to", flink.place());
            project.server().command("reset", "debits");
            project.assertRight();
            project.deploy(BOOKS, "--to", "here");
            project.assertRight();
        }
    }

    @Test
    @Tag("extended")
    @Tag("gate")
    void eachWorkerWritesItsPartOfATopicExactlyOnce() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            project.deploy(List.of("copy"), "--to", flink.place(), "--parallelism", "2");
            project.assertRight();
            flink.replaceTaskManager();
            project.assertRight();
            project.deploy(PROJECT, "--to", "here");
            project.assertRight();
        }
    }

    @Test
    @Tag("extended")
    @Tag("programs")
    void aDeployedViewKeepsItsWarningAboutADeclaredType() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 0)) {
            postgres.execute(
                    "CREATE TYPE size AS ENUM ('small', 'large'); CREATE TABLE cups (id int PRIMARY KEY, size size); INSERT INTO cups VALUES (1, 'small')");
            String file = CommandRun.file(folder, "largest.sql", """
                    SET 'table.sql-dialect' = 'postgres';
                    CREATE TABLE cups (id int PRIMARY KEY, size text) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%d',
                      'username' = 'postgres', 'password' = 'unchecked', 'database-name' = 'postgres', 'table-name' = 'cups');
                    CREATE MATERIALIZED VIEW largest AS SELECT max(size) AS size FROM cups;""".formatted(postgres.port()));
            up.awaitRows("largest", "small");
            String warning = "Table largest may differ from PostgreSQL's answer";
            assertThat(up.text("/api/tables/largest")).contains(warning);

            CommandRun run = CommandRun.of("deploy", file, "--to", flink.place());

            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(up.text("/api/tables/largest?wait=true")).contains("small", warning);
        }
    }

    @Test
    @Tag("extended")
    @Tag("programs")
    void aJobShowsWholeTransactionsOfADatabase() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 0);
                Connection database = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "");
                Statement changes = database.createStatement()) {
            changes.execute(
                    "CREATE TABLE owed (id int PRIMARY KEY, cents int); CREATE TABLE paid (LIKE owed INCLUDING ALL); INSERT INTO owed VALUES (0, 5)");
            String table = """
                    CREATE TABLE %1$s (id INT PRIMARY KEY NOT ENFORCED, cents INT) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1',
                      'port' = '%2$d', 'username' = 'postgres', 'password' = 'unchecked', 'database-name' = 'postgres', 'table-name' = '%1$s');
                    """;
            String file = CommandRun.file(
                    folder,
                    "balance.sql",
                    table.formatted("owed", postgres.port()) + table.formatted("paid", postgres.port()) + """
                    SET 'execution.checkpointing.interval' = '200 ms';
                    CREATE MATERIALIZED VIEW balance AS SELECT SUM(cents) AS cents, COUNT(*) AS n FROM (SELECT cents FROM owed UNION ALL SELECT -cents FROM paid);""");
            up.awaitRows("balance", "5 1");
            int id = 0;
            for (String place : List.of(flink.place(), "here")) {
                CommandRun run = CommandRun.of("deploy", file, "--to", place, "--parallelism", "2");
                assertThat(run.exitCode()).as(run.err()).isZero();
                for (int round = 0; round < 100; round++, id += 200) {
                    String rows = " SELECT n, n FROM generate_series(" + (id + 1) + ", " + (id + 200) + ") n;";
                    changes.execute("BEGIN; INSERT INTO owed" + rows + " INSERT INTO paid" + rows + " COMMIT");
                    assertThat(up.get("/api/tables/balance").at("/rows/0/cents").asInt())
                            .isEqualTo(5);
                    TimeUnit.MILLISECONDS.sleep(20);
                }
                up.awaitRows("balance", "5 " + (2 * id + 1));
                for (int change : List.of(1, 2, 3, 4, 0)) {
                    changes.execute("UPDATE owed SET cents = " + (5 + change) + " WHERE id = 0");
                    assertThat(up.get("/api/tables/balance?wait=true")
                                    .at("/rows/0/cents")
                                    .asInt())
                            .as("read after its commit, on %s", place)
                            .isEqualTo(5 + change);
                }
            }
        }
    }
}
