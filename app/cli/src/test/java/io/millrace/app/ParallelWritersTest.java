package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All workers of a job on a real Flink cluster write its served tables, and the keyed tables of a database that allow it. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("programs")
class ParallelWritersTest {
    private static final int KEYS = 90;

    private static final String SQL = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE TABLE clicks (id INT) WITH ('connector' = 'kafka', 'topic' = 'clicks', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE seen (id INT, n BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH (DATABASE, 'table-name' = 'seen');
            CREATE TABLE owned (id INT, n BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH (DATABASE, 'table-name' = 'owned');
            CREATE MATERIALIZED VIEW counts AS SELECT id, COUNT(*) AS n FROM clicks GROUP BY id;
            INSERT INTO seen SELECT id, COUNT(*) FROM clicks GROUP BY id;
            INSERT INTO owned SELECT id, n FROM counts;
            """;

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    private int rounds;

    @Test
    void everyWorkerWritesItsKeysThroughRescalingAKillAndTheWayBack() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                FlinkProcesses flink = FlinkProcesses.start(state)) {
            postgres.execute("""
                    CREATE TABLE seen (id int PRIMARY KEY, n bigint);
                    CREATE TABLE owners (id int PRIMARY KEY);
                    INSERT INTO owners SELECT generate_series(0, %d);
                    CREATE TABLE owned (id int PRIMARY KEY REFERENCES owners, n bigint)""".formatted(KEYS));
            String database =
                    "'connector' = 'jdbc', 'url' = '%s', 'username' = '%s', 'password' = 'any', 'sink.parallelism' = '9'"
                            .formatted(postgres.jdbcUrl(), PostgresServer.USER);
            String[] statements = SQL.replace("DATABASE", database).split("(?=INSERT)");
            CommandRun.file(folder, "counts.sql", statements[0]);
            CommandRun.file(folder, "free.sql", statements[1]);
            CommandRun.file(folder, "bound.sql", statements[2]);
            try (RunningFolder up = new RunningFolder(folder, 3)) {
                click(up, postgres);
                up.expire("clicks");

                CommandRun.succeed("deploy", folder.toString(), "--to", flink.place(), "--parallelism", "2");
                click(up, postgres);
                assertThat(writers(postgres)).isEqualTo("bound-owned free-seen free@1-seen");

                CommandRun.succeed("deploy", folder.toString(), "--parallelism", "3");
                click(up, postgres);
                assertThat(writers(postgres)).isEqualTo("bound-owned free-seen free@1-seen free@2-seen");

                flink.replaceTaskManager();
                click(up, postgres);
                CommandRun.succeed("deploy", folder.toString(), "--to", "here");
                click(up, postgres);

                // Only the journals of all writers together know which rows are to go.
                CommandRun.file(
                        folder,
                        "free.sql",
                        statements[1].replace("GROUP BY id", "GROUP BY id HAVING MOD(id + 2 * COUNT(*), 2) = 0"));
                RunningFolder.until(
                        "the odd keys are deleted",
                        () -> postgres.execute("SELECT count(*) || ' ' || max(id % 2) FROM seen")
                                .equals(KEYS / 2 + " 0"));
            }
        }
    }

    private static String writers(PostgresServer postgres) throws Exception {
        return postgres.execute("SELECT string_agg(writer, ' ' ORDER BY writer COLLATE \"C\") FROM millrace_epochs");
    }

    private void click(RunningFolder up, PostgresServer postgres) throws Exception {
        rounds++;
        up.post(
                "/api/topics/clicks",
                IntStream.range(0, KEYS).mapToObj(id -> Map.of("id", id)).toList());
        up.awaitRows(
                "counts",
                IntStream.range(0, KEYS).mapToObj(id -> id + " " + rounds).toArray(String[]::new));
        RunningFolder.until(
                "the database has round " + rounds,
                () -> postgres.execute("SELECT count(*) FROM seen JOIN owned USING (id, n) WHERE n = " + rounds)
                        .equals(String.valueOf(KEYS)));
    }
}
