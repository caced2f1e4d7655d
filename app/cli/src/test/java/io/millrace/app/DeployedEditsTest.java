package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project changes while it runs on a real Flink cluster. Its events expire first, so only the state can give the right tables. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("moves")
class DeployedEditsTest {
    private static final List<String> PROJECT = List.of();
    private static final List<String> BOOKS = List.of("books");
    private static final String SALES = """
                CREATE TABLE sales (cents int) WITH (connector = 'kafka', topic = 'sales', properties.bootstrap.servers = '${BROKER}',
                  scan.startup.mode = 'earliest-offset', format = 'json');""";

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path other;

    @Test
    void unchangedViewsKeepTheirStateOnTheCluster() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            RunningFolder up = project.server();
            project.deploy(PROJECT, "--to", flink.place(), "--parallelism", "2");
            project.expireTransfers();
            Path localCopy = folder.resolve(".millrace/broker/pipelines/credits");
            assertThat(localCopy).isNotEmptyDirectory();
            FileTrees.delete(localCopy);

            project.editTurnover();
            Path books = folder.resolve("books.sql");
            Files.writeString(
                    books,
                    "CREATE MATERIALIZED VIEW payers AS SELECT COUNT(*) AS n FROM debits;\n" + Files.readString(books));
            RunningFolder.until(
                    "the status shows the edit",
                    () -> up.text("/api/pipelines/turnover").contains("its job runs the earlier version"));
            assertThat(up.command("plan"))
                    .contains("turnover: waits for 'millrace deploy'", "payers: waits")
                    .doesNotContain("credits");
            assertThat(project.deploy(BOOKS)).contains("It has applied the edit there");
            project.assertRight();
            project.assertAtOnePoint(5);
            up.awaitRows("payers", "7");
            assertThat(up.text("/api/pipelines/payers")).contains("Runs on the Flink cluster");
            assertThat(up.command("plan")).contains("No changes");

            project.editTurnover(); // which also removes the added view
            assertThat(project.deploy(BOOKS, "--parallelism", "3"))
                    .containsPattern("Staying on the cluster: .*credits");
            flink.replaceTaskManager();
            project.raiseFee();
            project.assertRight();
            assertThat(localCopy).doesNotExist();
            assertThat(flink.runningJobs()).hasSize(1);
            RunningFolder.until("the carried state is deleted", () -> {
                try (Stream<Path> files = Files.list(state)) {
                    return files.noneMatch(file -> file.toString().contains("millrace-state-"));
                }
            });

            project.deploy(PROJECT, "--to", "here");
            project.raiseFee();
            project.assertRight();
        }
    }

    @Test
    void theServerFinishesAKilledEditAndTwoCommandsLeaveOneJob() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            String[] deploy = project.arguments(BOOKS, "--to", flink.place());
            try (CommandProcess first = CommandProcess.start(other, deploy);
                    CommandProcess second = CommandProcess.start(other, deploy)) {
                assertThat(first.await(RunningFolder.LIMIT)).as(first.err()).isZero();
                assertThat(second.await(RunningFolder.LIMIT)).as(second.err()).isZero();
            }
            assertThat(flink.runningJobs()).hasSize(1);
            project.expireTransfers();

            for (String step : List.of(MovingProject.REQUESTED, "job stopped", "state uploaded")) {
                if (step.equals("job stopped")) {
                    project.editTurnover();
                } else {
                    project.renameView();
                }
                project.killDeploy(other, step, BOOKS);
                project.raiseFee();
                project.awaitDeployed();
                project.assertRight();
                assertThat(flink.runningJobs()).as(step).hasSize(1);
            }
            assertThat(project.server().text("/api/pipelines/turnover")).contains("Runs on the Flink cluster");
        }
    }

    @Test
    void aBackupHasTheStateOfTheJobAndItsCopyOwnsNoJob() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        CommandRun.file(folder, "sales.sql", SALES);
        CommandRun.file(folder, "rates.sql", "CREATE TABLE rates (id int PRIMARY KEY, rate int);");
        String file = CommandRun.file(
                folder,
                "total.sql",
                "CREATE MATERIALIZED VIEW total AS SELECT sum(cents * rate) AS cents FROM sales, rates;");
        Path backups = other.resolve("backups");
        Path copy = other.resolve("copy");
        try (FlinkProcesses flink = FlinkProcesses.start(state)) {
            try (RunningFolder up = new RunningFolder(folder, 1);
                    PortScript db = up.port()) {
                assertThat(db.run("INSERT INTO rates VALUES (1, 1)")).isEqualTo("1");
                sell(up, 1_000, "1000");
                CommandRun.succeed("deploy", file, "--to", flink.place());
                sell(up, 200, "1200");
                up.expire("sales");
                for (String ddl : List.of(
                        "DROP MATERIALIZED VIEW total",
                        "ALTER MATERIALIZED VIEW total RENAME TO whole",
                        "ALTER TABLE rates ALTER rate TYPE bigint USING rate + 1")) {
                    assertThat(db.run(ddl)).as(ddl).startsWith("0A000").contains("no pipeline left");
                }

                up.command("backup", backups.toString());
                sell(up, 30, "1230");
            }
            assertThat(CommandRun.of("backup", backups.toString(), "--folder", folder.toString())
                            .err())
                    .contains("would lack the state of total");

            assertThat(CommandRun.succeed("restore", backups.toString(), copy.toString()))
                    .contains("total: ran as a job", "--confirm-restore");
            assertThat(CommandRun.of("stop", "total", "--folder", copy.toString())
                            .exitCode())
                    .isNotZero();
            try (RunningFolder up = new RunningFolder(copy, 1, "--confirm-restore")) {
                sell(up, 4, "1204");
            }
            assertThat(flink.runningJobs()).hasSize(1);
        }
    }

    @Test
    void aNewMachineFindsTheJobAndCanTakeItBack() throws Exception {
        List<Path> machines = List.of(folder, Files.createDirectory(other.resolve("second")));
        for (Path machine : machines) {
            Files.writeString(machine.resolve("millrace.yaml"), "dialect: postgres\n");
            CommandRun.file(
                    machine,
                    "total.sql",
                    SALES + "CREATE MATERIALIZED VIEW total AS SELECT sum(cents) AS cents FROM sales;");
        }
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String[] options = {
                "--broker",
                broker.bootstrapServers(),
                "--state-store",
                other.resolve("store").toString()
            };
            try (Topics topics = new Topics(broker.bootstrapServers(), RunningFolder.LIMIT)) {
                topics.create(TopicSpec.of("sales"));
            }
            try (RunningFolder up = new RunningFolder(folder, 1, options)) {
                sell(up, 1_000, "1000");
                CommandRun.succeed("deploy", folder.toString(), "--to", flink.place());
                sell(up, 200, "1200");
                up.expire("sales");
            }
            try (RunningFolder up = new RunningFolder(machines.get(1), 1, options)) {
                assertThat(up.text("/api/pipelines/total")).contains("Runs on the Flink cluster");
                sell(up, 30, "1230");
                CommandRun.succeed("deploy", machines.get(1).toString(), "--to", "here");
                sell(up, 4, "1234");
            }
            try (RunningFolder up = new RunningFolder(folder, 1, options)) {
                sell(up, 10_000, "11234");
                assertThat(flink.runningJobs()).isEmpty();
            }
        }
    }

    private static void sell(RunningFolder up, int cents, String total) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("cents", cents)));
        up.awaitRows("total", total);
    }
}
