package io.millrace.app;

import static io.millrace.app.CommandRun.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.file.FileLocation;
import io.millrace.testkit.MinioServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job of the native engine reads and writes files in a real MinIO, on a cluster that has no library for S3. */
@Tag("programs")
@Tag("extended")
@Tag("cluster")
class DeployedBucketTest {
    private static final int ROWS_PER_FILE = 100;
    private static final String SQL = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE TABLE parcels (id INT) WITH ('connector' = 'filesystem', 'path' = 's3://dock/in', 'format' = 'csv',
              'source.monitor-interval' = '200 ms');
            CREATE TABLE archive (id INT) WITH ('connector' = 'filesystem', 'path' = 's3a://dock/out', 'format' = 'parquet',
              'sink.rolling-policy.rollover-interval' = '200 ms', 'source.monitor-interval' = '200 ms');
            INSERT INTO archive SELECT id FROM parcels;""";

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    private int rows;

    @Test
    void eachRowIsReadAndWrittenOnceThroughMovesAndAKill() throws Exception {
        try (MinioServer minio = MinioServer.start();
                FlinkProcesses flink = FlinkProcesses.start(state)) {
            FileLocation.configure(minio.settings());
            Files.createDirectory(FileLocation.of("s3://dock"));
            addFile();
            Files.writeString(FileLocation.of("s3://dock/out/_created"), "");
            String settings = minio.settings().entrySet().stream()
                    .map(each -> "SET '%s' = '%s';\n".formatted(each.getKey(), each.getValue()))
                    .collect(Collectors.joining());
            String file = CommandRun.file(folder, "dock.sql", settings + SQL);
            CommandRun.file(
                    folder,
                    "count.sql",
                    settings
                            + "CREATE MATERIALIZED VIEW archived AS SELECT COUNT(*) AS n, COUNT(DISTINCT id) AS ids FROM archive;");
            assertThat(succeed("check", folder.toString(), "--for=flink")).contains("0 errors");
            try (RunningFolder up = new RunningFolder(folder, 2)) {
                awaitAllRows(up);
                assertThat(succeed("deploy", file, "--to", flink.place(), "--parallelism=2"))
                        .contains("has kept its state")
                        .doesNotContain("Flink SQL");
                addFile();
                awaitAllRows(up);

                assertThat(succeed("deploy", folder.toString())).contains("has kept its state");
                addFile();
                flink.replaceTaskManager();
                addFile();
                awaitAllRows(up);

                assertThat(succeed("deploy", file, "--to", "here")).contains("with the state that it had there");
                addFile();
                awaitAllRows(up);
            } catch (AssertionError e) {
                throw new AssertionError("The cluster said:\n" + flink.log(), e);
            } finally {
                minio.settings().keySet().forEach(System::clearProperty);
            }
        }
    }

    private void addFile() throws Exception {
        Files.write(
                FileLocation.of("s3://dock/in/" + rows + ".csv"),
                IntStream.range(rows, rows + ROWS_PER_FILE)
                        .mapToObj(String::valueOf)
                        .toList());
        rows += ROWS_PER_FILE;
    }

    private void awaitAllRows(RunningFolder up) throws Exception {
        up.awaitRows("archived", rows + " " + rows);
    }
}
