package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Views that have to be computed again catch up on a real Flink cluster, and none of their state comes to the server. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("moves")
class ClusterRebuildTest {
    private static final List<String> BOOKS = List.of("books");
    private static final List<String> EXPORT = List.of("export");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path other;

    @Test
    void anEditedAndAnAddedViewCatchUpOnTheCluster() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            project.deploy(BOOKS, "--to", flink.place(), "--parallelism", "2");
            List<Path> localState = Stream.of("picked", "picked_total", "both_1")
                    .map(folder.resolve(".millrace/broker/pipelines")::resolve)
                    .toList();
            for (Path each : localState) {
                FileTrees.delete(each);
            }

            project.editFilter();
            project.addView();
            assertThat(project.deploy(BOOKS))
                    .contains("present rows are served: picked, both_1", "It has applied the edit there");
            project.assertRight();
            project.assertAtOnePoint(5);
            assertThat(project.server().command("plan")).contains("No changes");

            project.editFilter(); // which the added view gets as a difference
            project.killDeploy(other, "versions caught up", BOOKS, "--parallelism", "3");
            project.awaitDeployed();
            flink.replaceTaskManager();
            project.assertRight();
            assertThat(localState).noneMatch(Files::exists);
            assertThat(flink.runningJobs()).hasSize(1);

            project.expireTransfers();
            project.deploy(BOOKS, "--to", "here");
            project.assertRight();
        }
    }

    @Test
    @Tag("programs")
    void aKeyedSinkGetsTheDifferenceWhereverItsJournalIs() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            postgres.execute("CREATE TABLE seen (id INT PRIMARY KEY, n BIGINT); INSERT INTO seen VALUES (-1, 0)");
            export(postgres, 0);
            awaitExport(postgres, project, 0);
            project.deploy(EXPORT, "--to", flink.place(), "--parallelism", "2");
            awaitExport(postgres, project, 0);

            Path file = folder.resolve("export.sql");
            Files.writeString(
                    file,
                    "SET 'millrace.on-error' = 'fail';\n"
                            + Files.readString(file).replace("COUNT(*)", "SUM(100 / cents)"));
            assertThat(project.tryDeploy(EXPORT).exitCode()).isNotZero();
            awaitExport(postgres, project, 0);

            export(postgres, 1);
            assertThat(project.deploy(EXPORT)).contains("It has applied the edit there");
            awaitExport(postgres, project, 1);
            flink.replaceTaskManager();
            awaitExport(postgres, project, 1);

            project.deploy(EXPORT, "--to", "here");
            export(postgres, 2);
            awaitExport(postgres, project, 2);
        }
    }

    /** Each version has other rows, and all of them get new keys all the time. */
    private void export(PostgresServer postgres, int version) throws Exception {
        CommandRun.file(folder, "export.sql", """
                SET 'execution.checkpointing.interval' = '300 ms';
                CREATE TABLE seen (id INT, n BIGINT, PRIMARY KEY (id) NOT ENFORCED)
                  WITH ('connector' = 'jdbc', 'url' = '%s', 'username' = '%s', 'password' = 'any', 'table-name' = 'seen');
                INSERT INTO seen SELECT id / 10, COUNT(*) FROM transfers WHERE MOD(id / 10, 3) = %d AND cents >= %3$d GROUP BY id / 10;
                """.formatted(postgres.jdbcUrl(), PostgresServer.USER, version));
    }

    /** The row of another writer stays. */
    private static void awaitExport(PostgresServer postgres, MovingProject project, int version) throws Exception {
        int groups = project.sent() / 10 + 3;
        long expected =
                IntStream.range(0, groups).filter(group -> group % 3 == version).count();
        RunningFolder.until(
                "the sink has only rows of version " + version,
                () -> postgres.execute(
                                "SELECT count(*) FILTER (WHERE id < 0) || ' ' || count(*) FILTER (WHERE id >= 0 AND id % 3 <> "
                                        + version + ") || ' ' || count(*) FILTER (WHERE id >= 0 AND id < " + groups
                                        + ") FROM seen")
                        .equals("1 0 " + expected));
    }
}
