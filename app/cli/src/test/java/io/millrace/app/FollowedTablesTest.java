package io.millrace.app;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A view over a JDBC table has its rows as they are now. */
@Tag("slow")
@Tag("programs")
class FollowedTablesTest {
    @TempDir
    private Path folder;

    @Test
    void viewsFollowTheirTable() throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            postgres.execute(
                    "CREATE TABLE rates (id int PRIMARY KEY, rate int); INSERT INTO rates VALUES (1, 25), (2, 19)");
            Files.writeString(folder.resolve("shop.sql"), """
                    CREATE TABLE rates (id INT, rate INT) WITH ('connector' = 'jdbc', 'url' = '%s', 'username' = '%s', 'password' = 'any',
                      'table-name' = 'rates');
                    CREATE MATERIALIZED VIEW total AS SELECT SUM(rate) AS rate FROM rates;
                    """.formatted(postgres.jdbcUrl(), PostgresServer.USER));
            try (RunningFolder up = new RunningFolder(folder, 1)) {
                up.awaitRows("total", "44");
                postgres.execute("UPDATE rates SET rate = 12 WHERE id = 1");
                up.awaitRows("total", "31");
                postgres.execute("DELETE FROM rates WHERE id = 2");
                up.awaitRows("total", "12");
            }
            postgres.execute("INSERT INTO rates VALUES (3, 1)");
            try (RunningFolder up = new RunningFolder(folder, 1)) {
                up.awaitRows("total", "13");
            }
        }
    }
}
