package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Steps;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves that do not go as planned. The events expire before each, so only the state can give the right tables. */
@Tag("slow")
@Tag("extended")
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

    /** Not an {@link Exception}, so that {@code deploy} undoes nothing, as after a kill. */
    private static final class Kill extends Error {
        private static final long serialVersionUID = 1;
    }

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

    private static void kill(MovingProject project, String step, String place) throws Exception {
        project.expireTransfers();
        System.out.println("Killing a move to " + place + " at: " + step);
        AtomicBoolean isKilled = new AtomicBoolean();
        Steps.watch(done -> {
            if (done.equals(step) && isKilled.compareAndSet(false, true)) {
                throw new Kill();
            }
        });
        try {
            CommandRun run = project.tryDeploy(FILES, "--to", place);
            assertThat(isKilled).as(run.err()).isTrue();
        } catch (Kill expected) {
            // The command may also report it as an internal error.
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
        CommandRun run = CommandRun.of("deploy", file, "--to", place);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.err();
    }
}
