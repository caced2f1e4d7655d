package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that take one file or one statement know the whole project, and so does Flink. */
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

    @Test
    void deployTakesALayerOrNamesWhatFlinkLacks() {
        CommandRun deployed = deploy("counts");
        assertThat(deployed.exitCode()).as(deployed.err()).isZero();
        assertThat(folder.resolve("counts.jar")).isNotEmptyFile();

        CommandRun refused = deploy("hourly");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("watermark of the materialized view 'cleaned'", "hourly.sql");
    }

    @Test
    void layersRunOnFlink() throws Exception {
        write("millrace.yaml", "engine: flink\n");
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            Map<String, String> flight = Map.of("origin", "ATL", "departed", "2001-01-01 08:00:00");
            up.post("/api/topics/flights", List.of(flight, flight));
            RunningFolder.until(
                    "the second layer has both",
                    () -> up.get("/api/tables/counts").findValuesAsText("n").equals(List.of("2")));
            assertThat(up.get("/api/tables/counts").has("warnings")).isFalse();
            assertThat(up.text("/api/pipelines/hourly")).contains("watermark of the materialized view 'cleaned'");
        }
    }

    /** As in a build pipeline, which has neither a server nor the jar of the job that it updates. */
    @Test
    void aFileThatDoesNotRunHereKeepsItsFlinkDeployment() throws Exception {
        CommandRun run = deploy("counts");
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).contains("may already run in flinkdeployment/counts", "--engine native");
        assertThat(folder.resolve("counts.yaml"))
                .content()
                .contains("name: \"counts\"", "usrlib/counts.jar")
                .doesNotContain("millrace.job");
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
                folder.resolve(name + ".sql").toString(),
                "--to=kubernetes",
                "--broker=kafka:9092",
                "--savepoints=s3://bucket/flink",
                "--output=" + folder.resolve(name + ".yaml"));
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
