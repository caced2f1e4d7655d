package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Views that share the tables of a database in the server, and have copies of them in a job. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("programs")
class DeployedSharedTablesTest {
    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void viewsMoveToAClusterAreEditedThereAndComeBack() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                FlinkProcesses flink = FlinkProcesses.start(state)) {
            SharedViews views = new SharedViews(postgres);
            String file = views.writeTo(folder);
            try (RunningFolder up = new RunningFolder(
                    folder, started -> started >= views.names().size())) {
                views.awaitAll(up);
                views.change();
                views.awaitAll(up);

                assertThat(deploy(file, "--to", flink.place()))
                        .contains("Copying the rows of the tables that totals reads", "kept its state");
                assertThat(up.rows("totals")).isEqualTo(views.expected("totals"));
                views.change();
                views.awaitAll(up);

                views.edit(folder, "totals", "GROUP BY r.name", "GROUP BY r.name HAVING count(*) > 1");
                deploy(file);
                views.change();
                views.awaitAll(up);

                deploy(file, "--to", "here");
                assertThat(up.rows("padded")).isEqualTo(views.expected("padded"));
                assertThat(deploy(file, "--to", flink.place())).contains("kept its state");
                views.change();
                views.awaitAll(up);

                deploy(file, "--to", "here");
                views.change();
                views.awaitAll(up);
                assertThat(up.command("logs"))
                        .contains("totals is computed again from the topics", "above is computed again from the topics")
                        .doesNotContain("from scratch");
            }
        }
    }

    private static String deploy(String file, String... options) {
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of("deploy", file), Stream.of(options)).toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out() + run.err();
    }
}
