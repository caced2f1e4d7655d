package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import io.millrace.testkit.MariaDbServer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MariaDB. */
class MariaDbCdcTest extends BinaryLogCases {
    @Override
    MariaDbServer startDatabase() throws Exception {
        return MariaDbServer.start("--log-bin=log", "--binlog-format=ROW", "--binlog-row-image=FULL", "--server-id=1");
    }

    @Test
    void aCascadeIsRefusedUnlessItIsAcceptedAndAUuidKeepsItsLastByte() throws Exception {
        String token = "5f0c2b9e-7a41-4c3d-9b1e-2d6f8a4c1100";
        database.execute(
                "CREATE TABLE orders (id INT PRIMARY KEY); CREATE TABLE items (id INT PRIMARY KEY, token UUID, order_id INT,"
                        + " FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE); INSERT INTO items VALUES (1, '"
                        + token + "', NULL)");
        try (DeclaredTable items = declare("items", "id INT, token STRING", Map.of());
                DeclaredTable accepted =
                        declare("items", "id INT, token STRING", Map.of("scan.cascades.ignore", "true"))) {
            assertThat(items.awaitRefusal()).contains("ON DELETE CASCADE");
            accepted.awaitProblem(problem -> problem == null);
            database.execute("INSERT INTO items VALUES (2, '" + token + "', NULL)");
            accepted.await("1, " + token, "2, " + token);
        }
    }

    @Test
    void aCopyDoesNotDependOnTheServersModeOrLimit() throws Exception {
        database.execute(
                "CREATE TABLE codes (id INT PRIMARY KEY, code CHAR(5)); INSERT INTO codes SELECT seq, 'a' FROM seq_1_to_700;"
                        + " SET GLOBAL sql_mode = 'PAD_CHAR_TO_FULL_LENGTH,ANSI_QUOTES', GLOBAL sql_select_limit = 600");
        try (DeclaredTable codes = declare("codes", "id INT, code STRING", Map.of())) {
            codes.await(IntStream.rangeClosed(1, 700).mapToObj(id -> id + ", a").toArray(String[]::new));
        } finally {
            database.execute("SET GLOBAL sql_mode = DEFAULT, GLOBAL sql_select_limit = DEFAULT");
        }
    }

    @Test
    void aStreamThatKeepsReadingOldChangesReportsItsLag() throws Exception {
        database.execute("CREATE TABLE late (id INT PRIMARY KEY, n INT); INSERT INTO late VALUES (1, 0)");
        try (DeclaredTable late = declare("late", "id INT", Map.of())) {
            late.awaitProblem(problem -> problem == null);
            Await.until("the lag is reported", () -> {
                database.execute("SET timestamp = UNIX_TIMESTAMP() - 300; UPDATE late SET n = n + 1");
                return String.valueOf(late.problem()).contains("more than a minute behind");
            });
            late.awaitProblem(problem -> problem == null);
        }
    }

    /** The thread that applies changes runs without a primary, and a session that does not log stands in for it. */
    @Test
    @Tag("extended")
    void aReplicaThatDoesNotLogIsRefusedAndThenCopiedAgain() throws Exception {
        database.execute("CREATE TABLE mirrored (id INT PRIMARY KEY); INSERT INTO mirrored VALUES (1)");
        try (DeclaredTable mirrored = declare("mirrored", "id INT", Map.of())) {
            mirrored.await("1");
            database.execute("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + database.port()
                    + "; START SLAVE SQL_THREAD; SET sql_log_bin = 0; INSERT INTO mirrored VALUES (2)");
            assertThat(mirrored.awaitRefusal()).contains("log_slave_updates");
        } finally {
            database.execute("STOP SLAVE; RESET SLAVE ALL");
        }
        try (DeclaredTable mirrored = declare("mirrored", "id INT", Map.of())) {
            mirrored.await("1", "2");
        }
    }

    @Test
    void rowsOfATableWithoutAKeyMayShareOneWithinATransaction() throws Exception {
        database.execute("CREATE TABLE ranks (id INT); INSERT INTO ranks VALUES (1), (2), (3)");
        try (DeclaredTable ranks = declare("ranks", "id INT", Map.of())) {
            ranks.await("1", "2", "3");
            ranks.awaitProblem(problem -> problem == null);
            database.execute("UPDATE ranks SET id = id + 1");
            ranks.await("2", "3", "4");
        }
    }

    @Test
    void aParallelCopyOfAnEmptyTableEnds() throws Exception {
        database.execute("CREATE TABLE vacant (id INT PRIMARY KEY)");
        try (DeclaredTable vacant = declare("vacant", "id INT", Map.of("debezium.snapshot.max.threads", "2"))) {
            vacant.awaitProblem(problem -> problem == null);
        }
    }

    @Test
    void aFeedOfChangesOnlyReadsOnPastASwap() throws Exception {
        database.execute("CREATE TABLE ticks (id INT PRIMARY KEY); INSERT INTO ticks VALUES (1)");
        try (DeclaredTable ticks = declare("ticks", "id INT", Map.of("scan.startup.mode", "latest-offset"))) {
            ticks.awaitProblem(problem -> problem == null);
            database.execute("INSERT INTO ticks VALUES (2); CREATE TABLE next LIKE ticks;"
                    + " RENAME TABLE ticks TO last, next TO ticks; INSERT INTO ticks VALUES (3)");
            ticks.await("2", "3");
        }
    }

    @Test
    void rarerTypesAreTheSameInTheCopyAndInChanges() throws Exception {
        database.execute("""
                CREATE TABLE rare (id INT PRIMARY KEY, f FLOAT, d DOUBLE, fu FLOAT UNSIGNED, n DECIMAL(30, 9), bits BIT(12), one BIT(1),
                    b BINARY(4), lob BLOB, s SET('a', 'b'), e ENUM('x', 'it''s'), j JSON, l VARCHAR(9) CHARSET latin1, c CHAR(5),
                    u INT UNSIGNED, m MEDIUMINT UNSIGNED, z INT(4) ZEROFILL, p POINT, t TIME(6))""");
        String insert = """
                INSERT INTO rare VALUES (%d, 1234567, 0.1, 0.1, -0.000000001, 2049, 1, 'a', 0x00ff, 'a,b', 'it''s', '{"a": 1}', 'é€', 'c ',
                    4294967295, 16777215, 7, POINT(1, 2), '-00:00:00.000001')""";
        database.execute(insert.formatted(1) + "; CREATE TABLE unparsed (id INT PRIMARY KEY, ip INET6)");
        try (FollowedTable rare = follow("rare", List.of("id"), Map.of())) {
            rare.await("{\"id\":1}", row -> row != null);
            database.execute("ALTER TABLE unparsed ADD other INET6;" + insert.formatted(2));
            rare.assertRowsAgree();
            // What a skipped statement has done to the table is not known, so both rows are copied again.
            database.execute("ALTER TABLE rare ADD IF NOT EXISTS id INET6");
            rare.awaitEvents(4);
        }
        try (DeclaredTable unparsed = declare("unparsed", "id INT", Map.of())) {
            assertThat(unparsed.awaitRefusal()).contains("cannot parse the definition of test.unparsed");
        }
    }

    @Test
    void tablesAreCopiedAgainWhenTheirLogWasPurged() throws Exception {
        database.execute("CREATE TABLE purged (id INT PRIMARY KEY); INSERT INTO purged VALUES (1)");
        try (DeclaredTable purged = declare("purged", "id INT", Map.of())) {
            purged.await("1");
        }
        database.execute("UPDATE purged SET id = 2");
        database.restart(); // it begins a new file, and nothing holds the old ones
        database.execute("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY");
        assertThat(database.execute("SHOW BINARY LOGS")).hasLineCount(1);
        try (DeclaredTable purged = declare("purged", "id INT", Map.of())) {
            purged.await("2");
        }
    }
}
