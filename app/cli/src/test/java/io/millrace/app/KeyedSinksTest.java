package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.OpenSearchServer;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.SearchEngine;
import io.millrace.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sinks with a key in a running project, with their real servers and under steady writes. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class KeyedSinksTest {
    /** A key changes five times and then rests. Every third one is deleted again. */
    private static final String PIPELINE = """
        CREATE TABLE %1$s_in (n INT NOT NULL) WITH ('connector' = 'datagen', 'rows-per-second' = '100',
          'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '100000');
        CREATE TABLE %1$s (id INT PRIMARY KEY NOT ENFORCED, step BIGINT) WITH (%2$s);
        INSERT INTO %1$s SELECT n / 5, COUNT(*) FROM %1$s_in GROUP BY n / 5 HAVING MOD(MAX(n), 15) < 14;
            -- With an endless source, a restart resumes instead of writing everything again.
            CREATE TABLE %1$s_ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1');
            CREATE TABLE %1$s_nowhere (n INT) WITH ('connector' = 'blackhole');
            INSERT INTO %1$s_nowhere SELECT n FROM %1$s_ticks;
        """;

    @TempDir
    private Path folder;

    @Test
    void verifyFindsWhatDiffersAndNothingElse(@TempDir Path lake) throws Exception {
        Path program = RequiredProgram.find("redis-server", "redis-server");
        Path client = RequiredProgram.find("redis-tools", "redis-cli");
        try (SearchEngine search = OpenSearchServer.start();
                ServerProcess redis = ServerProcess.start((port, data) ->
                        List.of(program.toString(), "--bind", "127.0.0.1", "--port", port.toString(), "--save", ""))) {
            save("cached", "", "'connector' = 'redis', 'host' = '127.0.0.1', 'port' = '" + redis.port() + "'");
            save(
                    "indexed",
                    "",
                    "'connector' = 'opensearch', 'hosts' = '" + search.url() + "', 'index' = 'step-{step}'");
            save(
                    "lake",
                    "",
                    "'connector' = 'iceberg', 'catalog-name' = 'lake', 'catalog-type' = 'hadoop', 'sink.commit-interval' = '2 s', 'warehouse' = '"
                            + lake + "'");
            try (RunningFolder up = RunningFolder.inChildJvm(folder, 3)) {
                for (String table : List.of("cached", "indexed", "lake")) {
                    RunningFolder.until(table + " has a hundred equal rows", () -> {
                        String out = verify(table);
                        assertThat(out).doesNotContain("DIFFERS");
                        return out.matches("(?s).*equals what was delivered: [\\d,]{3,} rows equal.*");
                    });
                }

                ServerProcess.run(List.of(client.toString(), "-p", "" + redis.port(), "HSET", "cached:0", "step", "9"));
                search.ask("PUT", "/step-9/_doc/0", "{\"id\": 0, \"step\": 9}");
                assertThat(verify("cached")).contains("DIFFERS", "1 changed");
                assertThat(verify("indexed")).contains("DIFFERS", "1 extra");
                assertThat(up.text("/health")).contains("cached", "indexed");
            }
        }
    }

    @Test
    void anEmptiedTableIsReportedUntilAnEditRefillsIt() throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            postgres.execute("CREATE TABLE copies (id int PRIMARY KEY, step bigint)");
            String options = "'connector' = 'jdbc', 'table-name' = 'copies', 'url' = '" + postgres.jdbcUrl() + "?user="
                    + PostgresServer.USER + "'";
            Callable<Boolean> hasFirstRow = () ->
                    postgres.execute("SELECT step FROM copies WHERE id = 0").equals("5");
            save("copies", "", options);
            try (RunningFolder up = RunningFolder.inChildJvm(folder, 1)) {
                RunningFolder.until("rows are written", hasFirstRow);
                postgres.execute("TRUNCATE copies");
                RunningFolder.until(
                        "the loss is reported", () -> up.text("/health").contains("was found empty"));
            }
            try (RunningFolder up = RunningFolder.inChildJvm(folder, 1)) {
                assertThat(up.text("/health")).contains("was found empty");
                assertThat(hasFirstRow.call()).isFalse();
                save("copies", "SET 'millrace.on-lost-rows' = 'refill';", options);
                RunningFolder.until("the rows are back", hasFirstRow);
                RunningFolder.until(
                        "it equals its journal", () -> verify("copies").contains("equals what was delivered"));
                assertThat(up.text("/health")).doesNotContain("was found empty");
            }
        }
    }

    private void save(String table, String settings, String options) throws IOException {
        Files.writeString(folder.resolve(table + ".sql"), settings + PIPELINE.formatted(table, options));
    }

    private String verify(String table) {
        return CommandRun.of("verify", "-C", folder.toString(), table).out();
    }
}
