package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.TableOptions;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import io.millrace.testkit.MariaDbServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same for real servers whose log names no columns. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
abstract class BinaryLogCases {
    MariaDbServer database;
    private EmbeddedBroker broker;
    private final TimeZone zoneBefore = TimeZone.getDefault();

    abstract MariaDbServer startDatabase() throws Exception;

    @BeforeAll
    void start() throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin")); // the drivers consult it
        database = startDatabase();
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    void stop() throws Exception {
        TimeZone.setDefault(zoneBefore);
        if (broker != null) {
            broker.close();
        }
        if (database != null) {
            database.close();
        }
    }

    FollowedTable follow(String table, List<String> key, Map<String, String> more) throws Exception {
        return FollowedTable.start(new MysqlConnector(), broker.bootstrapServers(), table, key, options(table, more));
    }

    DeclaredTable declare(String table, String columns, Map<String, String> more) throws Exception {
        return new DeclaredTable(new MysqlConnector(), broker.bootstrapServers(), table, columns, options(table, more));
    }

    @AfterEach
    void restoreLagLimit() {
        System.clearProperty(ReplicationLag.MAX_LAG_PROPERTY);
    }

    private Map<String, String> options(String table, Map<String, String> more) {
        Map<String, String> options = new HashMap<>();
        options.put("hostname", "127.0.0.1");
        options.put("port", Integer.toString(database.port()));
        options.put("username", MariaDbServer.USER);
        options.put("password", MariaDbServer.PASSWORD);
        options.put("database-name", MariaDbServer.DATABASE);
        options.put("table-name", table);
        options.putAll(more);
        return options;
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSH LOGS", "CREATE TABLE unread (id INT)", "UPDATE legacy SET id = id + 1"})
    @Tag("extended")
    void aLogThatEndsWithoutACommitIsNotLag(String last) throws Exception {
        DeclaredTable.shortenLagLimit();
        database.execute("CREATE TABLE IF NOT EXISTS calm (id INT PRIMARY KEY);"
                + " CREATE TABLE IF NOT EXISTS legacy (id INT) ENGINE = MyISAM; INSERT INTO legacy VALUES (1)");
        try (DeclaredTable calm = declare("calm", "id INT", Map.of())) {
            calm.awaitProblem(problem -> problem == null);
            database.execute(last);
            calm.assertNoLastingLag();
        }
    }

    @Test
    void changesArriveThoughTheTableGetsAColumnAndBothSidesStartAgain() throws Exception {
        database.execute(
                "CREATE TABLE goods (id BIGINT PRIMARY KEY, name VARCHAR(50), price DECIMAL(10,2), at DATETIME(6),"
                        + " moment TIMESTAMP(3) NOT NULL, few TINYINT UNSIGNED, kind ENUM('a', 'b'), born YEAR);"
                        + " SET time_zone = '+02:00';"
                        + " INSERT INTO goods VALUES (1, 'Größe', 12.30, '2024-02-29 23:59:59.123456', '2024-02-29 12:00:00', 255, 'b', 1999)");
        try (FollowedTable goods = follow("goods", List.of("id"), Map.of())) {
            goods.await("{\"id\":1}", row -> row != null);
            assertThat(goods.row("{\"id\":1}"))
                    .containsEntry("name", "Größe")
                    .containsEntry("price", "12.30")
                    .containsEntry("at", "2024-02-29T23:59:59.123456")
                    .containsEntry("moment", "2024-02-29T10:00:00Z")
                    .containsEntry("few", 255)
                    .containsEntry("kind", "b")
                    .containsEntry("born", 1999);
            database.execute(
                    "ALTER TABLE goods ADD color VARCHAR(9) AFTER id; INSERT INTO goods (id, color, moment) VALUES (2, 'red', NOW())");
            goods.await("{\"id\":2}", row -> row != null && "red".equals(row.get("color")));
        }
        database.restart();
        database.execute("UPDATE goods SET color = 'blue' WHERE id = 1; DELETE FROM goods WHERE id = 2");
        try (FollowedTable goods = follow("goods", List.of("id"), Map.of())) {
            goods.await("{\"id\":1}", row -> row != null && "blue".equals(row.get("color")));
            goods.await("{\"id\":2}", row -> row == null);
            assertThat(goods.keys()).containsExactly("{\"id\":1}");
        }
    }

    @Test
    void onlyTheColumnsThatAreReadAreCopied() throws Exception {
        database.execute(
                "CREATE TABLE notes (id INT PRIMARY KEY, `odd, (name)` TEXT NOT NULL, title TEXT NOT NULL); INSERT INTO notes VALUES (1, 'long', 'a')");
        Map<String, String> read = Map.of("scan.columns", "read");
        try (FollowedTable notes = follow("notes", List.of("id"), read)) {
            notes.await("{\"id\":1}", Map.of("id", 1)::equals);
            try (DeclaredTable titles = declare("notes", "id INT, title STRING", read)) {
                titles.await("1, a");
                database.execute("INSERT INTO notes VALUES (2, 'long', 'b')");
                notes.await("{\"id\":2}", Map.of("id", 2, "title", "b")::equals);
                assertThat(titles.history()).doesNotContain("1, null");
            }
        }
    }

    /** Debezium's own limit is 2,048 rows, which would be one batch. */
    @Test
    void aSnapshotOfLargeRowsComesInSmallBatches() throws Exception {
        database.execute(
                "CREATE TABLE large (id INT PRIMARY KEY, body MEDIUMBLOB); INSERT INTO large"
                        + " WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 120) SELECT i, REPEAT('x', 500000) FROM n");
        Map<String, String> config = new MysqlConnector()
                .config(new TableOptions(new TableDefinition(
                        "large",
                        "large",
                        new RowType(List.of()),
                        List.of("id"),
                        List.of(),
                        options("large", Map.of("server-id", "77")))));
        CopyByKey.configure(config, Map.of());
        List<Long> batches = new ArrayList<>();
        try (DebeziumReader reader = new DebeziumReader(new MysqlFamily().find(config), config, null, () -> {})) {
            Await.until("all rows are read", () -> {
                long rows = reader.take().stream()
                        .filter(record -> RecordKind.of(record) == RecordKind.ROW)
                        .count();
                if (rows > 0 && batches.add(rows) && batches.size() == 1) {
                    Thread.sleep(3_000); // a slow broker, so that the queue fills
                }
                return batches.stream().mapToLong(Long::longValue).sum() == 120;
            });
        }
        assertThat(batches).allMatch(rows -> rows <= 40);
    }

    @Test
    void aCopyGoesOnWhenTheDatabaseHasCrashed() throws Exception {
        database.execute(
                "CREATE TABLE digits (d INT); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);"
                        + " CREATE TABLE many (part VARCHAR(9), id INT UNSIGNED, n INT NOT NULL, PRIMARY KEY (part, id));"
                        + " INSERT INTO many SELECT CONCAT('Größe ', f.d), f.d * 10000 + e.d * 1000 + c.d * 100 + b.d * 10 + a.d, 0"
                        + " FROM digits a, digits b, digits c, digits e, digits f WHERE f.d < 3");
        Map<String, String> inSmallSteps = Map.of(
                "debezium.max.batch.size", "200", "debezium.max.queue.size", "400", "scan.snapshot.fetch.size", "100");
        try (FollowedTable many = follow("many", List.of("part", "id"), inSmallSteps)) {
            many.awaitEvents(2_000);
            database.restart();
            database.execute("UPDATE many SET n = 1 WHERE id IN (5, 29995); DELETE FROM many WHERE id IN (6, 29996)");
            many.await(
                    "{\"part\":\"Größe 0\",\"id\":5}",
                    row -> row != null && row.get("n").equals(1));
            many.await("{\"part\":\"Größe 0\",\"id\":6}", row -> row == null);
            assertThat(many.keys()).hasSize(29_998);
            assertThat(many.row("{\"part\":\"Größe 2\",\"id\":29995}")).containsEntry("n", 1);
            assertThat(many.wentBack()).isEmpty();
            assertThat(many.events()).as("rows and changes, none of them twice").isLessThan(30_010);
        }
    }

    @Test
    void edgeValuesAreTheSameInTheCopyAndInChangesUntilTheTableIsSwapped() throws Exception {
        database.execute("""
                CREATE TABLE edge (id BIGINT UNSIGNED PRIMARY KEY, spent TIME(1), owed TIME, zero DATETIME NOT NULL, odd DATE, gap DATETIME,
                    old DATE, ts TIMESTAMP NULL DEFAULT CURRENT_TIMESTAMP, ltz TIMESTAMP(3) NULL, born YEAR, flag BOOLEAN,
                    twice INT AS (flag * 2) VIRTUAL, since DATETIME DEFAULT '2020-01-01 00:00:00')""");
        String insert = """
                SET sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+08:00';
                INSERT INTO %s (id, spent, owed, zero, odd, gap, old, ts, ltz, born, flag) VALUES (%s, '838:00:01.5', '-01:00', '0000-00-00',
                    '2023-02-30', '2024-03-31 02:30', '1000-01-01', '2024-05-01 10:00', '2024-05-01 10:00', 0, 1);""";
        String row =
                ", 838:00:01.5, -01:00:00, null, null, 2024-03-31T02:30, 1000-01-01, 2024-05-01T10:00, 2024-05-01T02:00, 0, true, 2";
        database.execute(insert.formatted("edge", "18000000000000000001") + " SET GLOBAL time_zone = '+08:00'");
        try (DeclaredTable edge = declare(
                "edge",
                "id DECIMAL(20, 0), spent STRING, owed STRING, zero TIMESTAMP(0), odd DATE, gap TIMESTAMP(0), `old` DATE, ts TIMESTAMP(0),"
                        + " ltz TIMESTAMP_LTZ(3), born INT, flag BOOLEAN, twice INT",
                Map.of())) {
            edge.await("18000000000000000001" + row);
            database.execute(insert.formatted("edge", "18000000000000000002"));
            edge.await("18000000000000000001" + row, "18000000000000000002" + row);
            database.execute("CREATE TABLE edge_new LIKE edge;" + insert.formatted("edge_new", 3)
                    + " RENAME TABLE edge TO edge_old, edge_new TO edge");
            edge.await(3 + row);
            database.execute("TRUNCATE edge;" + insert.formatted("edge", 4));
            edge.await(4 + row);
        } finally {
            database.execute("SET GLOBAL time_zone = '+00:00'");
        }
    }

    @Test
    void changesThatAreNotLoggedAsRowsLeadToACopy() throws Exception {
        database.execute("CREATE TABLE told (id INT PRIMARY KEY, v VARCHAR(9)); INSERT INTO told VALUES (1, 'a')");
        try (DeclaredTable told = declare("told", "id INT, v STRING", Map.of())) {
            told.await("1, a");
            database.execute("SET SESSION binlog_format = STATEMENT; UPDATE told SET v = 'changed'");
            told.await("1, changed");
            database.execute("SET sql_mode = ''; ALTER TABLE told MODIFY v VARCHAR(2)");
            told.await("1, ch");
        }
    }

    @Test
    @Tag("extended")
    void aRestoredDatabaseIsCopiedAgainAndOneThatRestartedIsNot() throws Exception {
        database.execute("CREATE TABLE undone (id INT PRIMARY KEY); INSERT INTO undone VALUES (1)");
        try (DeclaredTable undone = declare("undone", "id INT", Map.of())) {
            undone.await("1");
            undone.awaitProblem(problem -> problem == null);
        }
        database.takeSnapshot();
        try (DeclaredTable undone = declare("undone", "id INT", Map.of())) {
            undone.awaitProblem(problem -> problem == null);
            database.execute("INSERT INTO undone VALUES (2)");
            undone.await("1", "2");
            assertThat(undone.history()).as("no second copy").hasSize(2);
        }
        database.restoreSnapshot();
        database.execute("INSERT INTO undone VALUES (3); INSERT INTO undone VALUES (4)");
        try (DeclaredTable undone = declare("undone", "id INT", Map.of())) {
            undone.await("1", "3", "4");
        }
    }

    @Test
    void whatTheServerLacksIsNamedWithItsStatement() throws Exception {
        database.execute("CREATE TABLE plain (id INT PRIMARY KEY); CREATE USER guest@'%' IDENTIFIED BY 'guest';"
                + " GRANT SELECT ON plain TO guest@'%'; SET GLOBAL binlog_row_image = 'MINIMAL'");
        try (DeclaredTable plain = declare("plane", "id INT", Map.of())) {
            assertThat(plain.awaitRefusal()).contains("SET GLOBAL binlog_row_image = 'FULL';", "no table test.plane");
        } finally {
            database.execute("SET GLOBAL binlog_row_image = 'FULL'");
        }
        try (DeclaredTable plain = declare("plain", "id INT", Map.of("username", "guest", "password", "guest"))) {
            assertThat(plain.awaitRefusal())
                    .contains("GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO 'guest'@'%';");
        }
    }
}
