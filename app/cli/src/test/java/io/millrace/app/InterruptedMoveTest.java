package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.dataflow.Steps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves that do not go as planned. The events expire before each, so only the state can give the right tables. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("moves")
class InterruptedMoveTest {
    private static final List<String> FILES = List.of("books", "copy");
    private static final List<String> STEPS_THERE =
            List.of("move recorded", "state uploaded", "job recorded", "job submitted");
    private static final List<String> STEPS_BACK =
            List.of("job stopped", "job recorded", "job submitted", "state installed");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path output;

    @Test
    void aKilledMoveIsUndoneOrRepeated() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            for (int step = 0; step < STEPS_THERE.size(); step++) {
                for (String next : List.of("here", flink.place())) {
                    kill(project, STEPS_THERE.get(step), flink.place());
                    project.deploy(FILES, "--to", next);
                }
                for (String next : List.of(flink.place(), "here")) {
                    kill(project, STEPS_BACK.get(step), "here");
                    project.deploy(FILES, "--to", next);
                }
            }
            project.assertRight();
            project.assertAtOnePoint(5);
        }
    }

    private void kill(MovingProject project, String step, String place) throws Exception {
        project.expireTransfers();
        System.out.println("Killing a move to " + place + " at: " + step);
        project.killDeploy(output, step, FILES, "--to", place);
    }

    @Test
    void theLeaderMovesFilesAndWhoeverSurvivesFinishesIt() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                MovingProject project = MovingProject.inChildJvm(folder, "--broker", broker.bootstrapServers())) {
            project.expireTransfers();
            project.killDeploy(output, MovingProject.REQUESTED, FILES, "--to", flink.place());
            project.killServer();
            project.startServer();
            project.awaitDeployed();
            project.assertRight();
            assertThat(flink.runningJobs()).hasSize(1);
            assertThat(project.server().command("logs"))
                    .contains("The interrupted 'millrace deploy' of books is finished");

            project.expireTransfers();
            CompletableFuture<CommandRun> back = CompletableFuture.supplyAsync(
                    () -> project.tryDeploy(FILES, "--to", "here"), task -> new Thread(task).start());
            RunningFolder.until(
                    "the leader has stopped the job",
                    () -> Files.readString(folder.resolve(".millrace/deployed/books.json"))
                            .contains("savepoint-"));
            project.killServer();
            assertThat(back.get().err())
                    .contains("this command continues without it", "with the state that it had there");
            project.startServer();
            project.raiseFee();
            project.assertRight();
            assertThat(flink.runningJobs()).isEmpty();
        }
    }

    @Test
    void aMoveSurvivesAKillOfTheServer() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                MovingProject project = MovingProject.inChildJvm(folder, "--broker", broker.bootstrapServers())) {
            // The server has not taken its last snapshots, so 'deploy' may have to give up.
            CommandRun early = moveAndKillServer(project, "move recorded", flink.place());
            if (early.exitCode() != 0) {
                assertThat(early.err()).contains("cannot move now", "It stays here");
                project.deploy(FILES, "--to", flink.place());
            }
            for (String step : List.of("job stopped", "state uploaded", "state installed")) {
                CommandRun run = moveAndKillServer(project, step, STEPS_THERE.contains(step) ? flink.place() : "here");
                assertThat(run.exitCode()).as(run.err()).isZero();
            }
            project.assertAtOnePoint(5);
        }
    }

    /** The server starts again when {@code deploy} has ended. */
    private static CommandRun moveAndKillServer(MovingProject project, String step, String place) throws Exception {
        project.expireTransfers();
        System.out.println("Killing the server in a move to " + place + " at: " + step);
        AtomicBoolean isKilled = new AtomicBoolean();
        Steps.watch(done -> {
            if (done.equals(step) && isKilled.compareAndSet(false, true)) {
                assertDoesNotThrow(project::killServer);
            }
        });
        try {
            CommandRun run = project.tryDeploy(FILES, MovingProject.withoutLeader("--to", place));
            assertThat(isKilled).as(run.err()).isTrue();
            project.startServer();
            project.raiseFee();
            project.assertRight();
            return run;
        } finally {
            Steps.watch(done -> {});
        }
    }

    @Test
    void aFailingJobReturnsTheStateOfItsLastCheckpoint() throws Exception {
        String sql = """
                SET 'execution.checkpointing.interval' = '300 ms';
                SET 'millrace.on-error' = '%s';
                CREATE TABLE sales (cents INT, qty INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE MATERIALIZED VIEW prices AS SELECT SUM(cents / qty) AS cents, COUNT(*) AS n FROM sales;""";
        String file = CommandRun.file(folder, "till.sql", sql.formatted("fail"));
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 1)) {
            sell(up, 100, 2);
            up.awaitRows("prices", "50 1");
            deploy(file, flink.place());
            sell(up, 30, 3);
            up.awaitRows("prices", "60 2");
            up.expire("sales");

            sell(up, 900, 0);
            sell(up, 7, 1);
            RunningFolder.until(
                    "the job fails", () -> up.command("logs", "prices").contains("zero"));
            assertThat(deploy(file, "here")).contains("with the state that it had there");

            CommandRun.file(folder, "till.sql", sql.formatted("dead-letter"));
            up.awaitRows("prices", "67 3");
        }
    }

    private static void sell(RunningFolder up, int cents, int quantity) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("cents", cents, "qty", quantity)));
    }

    private static String deploy(String file, String place) {
        return CommandRun.succeed("deploy", file, "--to", place);
    }
}
