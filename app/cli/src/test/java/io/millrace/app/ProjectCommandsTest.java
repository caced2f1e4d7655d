package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that take one file or one statement know the whole project. */
@Tag("slow")
class ProjectCommandsTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void writeProject() throws Exception {
        write("millrace.yaml", "");
        write("airports.csv", "code,region\nATL,south\nBOS,east\n");
        write("sources/all.sql", """
                CREATE VIEW airports AS SELECT * FROM '${DATA}/airports.csv';
                CREATE TABLE flights (origin STRING, departed TIMESTAMP(3), WATERMARK FOR departed AS departed)
                WITH ('connector' = 'kafka', 'topic' = 'flights', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                """);
        write("cleaned.sql", "CREATE MATERIALIZED VIEW cleaned AS SELECT * FROM flights WHERE origin <> ''");
        write(
                "counts.sql",
                "CREATE MATERIALIZED VIEW counts AS SELECT origin, COUNT(*) AS n FROM cleaned GROUP BY origin");
        write("hourly.sql", """
                CREATE MATERIALIZED VIEW hourly AS SELECT window_start, COUNT(*) AS n
                FROM TUMBLE(TABLE cleaned, DESCRIPTOR(departed), INTERVAL '1' HOUR) GROUP BY window_start, window_end""");
    }

    @Test
    void sqlRunAndExplainFindDefinitionsOfOtherFolders() throws Exception {
        assertThat(succeeds("sql", "--project=" + folder, "--format=csv", "SELECT MAX(code) FROM airports")
                        .out())
                .contains("BOS");
        assertThat(succeeds("sql", "--project=" + folder, "DESCRIBE hourly").out())
                .contains("window_start");
        assertThat(succeeds("explain", folder.resolve("hourly.sql").toString()).out())
                .contains("cleaned");

        write("jobs/export.sql", """
                CREATE TABLE regions WITH ('connector' = 'filesystem', 'path' = '${DATA}/out', 'format' = 'csv')
                AS SELECT region FROM airports""");
        assertThat(succeeds("run", folder.resolve("jobs/export.sql").toString()).err())
                .contains("2 rows");
    }

    /** As in a build pipeline, which has no server, no access to the broker, and no record of the job. */
    @Test
    void withoutAServerEveryRunWritesTheSameJob() throws Exception {
        CommandRun layer = deploy("hourly.sql");
        assertThat(layer.exitCode()).isNotZero();
        assertThat(layer.err()).contains("reads a view outside the job");
        String first = manifest();
        write("counts.sql", "-- by airport\n" + Files.readString(folder.resolve("counts.sql")));
        assertThat(manifest()).contains("millrace.job.start").isEqualTo(first);
        write("counts.sql", Files.readString(folder.resolve("counts.sql")).replace("AS n", "AS flights"));
        assertThat(manifest().lines().filter(line -> line.startsWith("  name: ")))
                .hasSize(1)
                .noneMatch(first::contains);
    }

    private String manifest() throws Exception {
        CommandRun run = deploy(".");
        assertThat(run.exitCode()).as(run.err()).isZero();
        FileTrees.delete(folder.resolve(".millrace"));
        return Files.readString(folder.resolve("job.yaml"));
    }

    @Test
    void aJobNeedsAWorker() {
        CommandRun run = CommandRun.of("deploy", folder.toString(), "--to=kubernetes", "--parallelism=0");
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.err()).contains("--parallelism must be at least 1, not 0");
    }

    private CommandRun deploy(String name) {
        return CommandRun.of(
                "deploy",
                folder.resolve(name).toString(),
                "--to=kubernetes",
                "--broker=kafka.invalid:9092",
                "--savepoints=s3://bucket/flink",
                "--output=" + folder.resolve("job.yaml"));
    }

    private static CommandRun succeeds(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private void write(String path, String text) throws Exception {
        Files.createDirectories(folder.resolve(path).getParent());
        Files.writeString(folder.resolve(path), text);
    }
}
