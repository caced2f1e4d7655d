package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is computed from a file has all its lines, as they are now. */
@Tag("slow")
class FollowedFilesTest {
    @TempDir
    private Path folder;

    @Test
    void viewsFollowTheirFile() throws Exception {
        Path rates = Files.writeString(folder.resolve("rates.csv"), "country,rate\nno,25\nde,19\n");
        Files.writeString(folder.resolve("shop.sql"), """
                CREATE TABLE orders (country STRING, cents INT) WITH ('connector' = 'kafka', 'topic' = 'orders',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE TABLE declared (country STRING, rate DOUBLE) WITH (
                  'connector' = 'filesystem', 'path' = '${DATA}/rates.csv', 'format' = 'csv');
                CREATE MATERIALIZED VIEW rates AS SELECT * FROM '${DATA}/rates.csv';
                CREATE MATERIALIZED VIEW highest AS SELECT MAX(rate) AS rate FROM rates;
                CREATE MATERIALIZED VIEW taxes AS
                SELECT SUM(cents * rate) AS tax FROM orders JOIN declared USING (country);
                """);
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            up.post("/api/topics/orders", Map.of("country", "no", "cents", 2));
            up.awaitRows("taxes", "50.0");
            up.awaitRows("highest", "25");

            Files.writeString(rates, "country,rate\nno,12\n");
            up.awaitRows("rates", "no 12");
            up.awaitRows("highest", "12");
            up.awaitRows("taxes", "24.0");

            Files.writeString(rates, "country,rate\nno,12.5\n");
            up.awaitRows("highest", "12.5");
            up.awaitRows("taxes", "25.0");
        }
    }

    @Test
    void aQueryFailsAtALineBeyondTheSampleThatItsTypeWouldRoundOrLeaveOut() throws Exception {
        for (String usual : new String[] {"1", "1.5"}) {
            Path file = Files.writeString(
                    folder.resolve("ledger.csv"), "amount\n" + (usual + "\n").repeat(30_000) + "0.25\n");

            CommandRun run = CommandRun.of("sql", "SELECT SUM(amount) AS total FROM '" + file + "'");

            assertThat(run.exitCode()).isNotZero();
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("ledger.csv line 30002", "0.25");
        }
    }
}
