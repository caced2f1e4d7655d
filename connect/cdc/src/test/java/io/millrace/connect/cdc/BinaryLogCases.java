package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.MariaDbServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The same for real servers whose log names no columns. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
abstract class BinaryLogCases {
    private MariaDbServer database;
    private EmbeddedBroker broker;

    abstract MariaDbServer startDatabase() throws Exception;

    @BeforeAll
    void start() throws Exception {
        database = startDatabase();
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    void stop() throws Exception {
        if (broker != null) {
            broker.close();
        }
        if (database != null) {
            database.close();
        }
    }

    private FollowedTable follow(String table, List<String> key, Map<String, String> more) throws Exception {
        Map<String, String> options = new HashMap<>(more);
        options.put("hostname", "127.0.0.1");
        options.put("port", Integer.toString(database.port()));
        options.put("username", MariaDbServer.USER);
        options.put("password", MariaDbServer.PASSWORD);
        options.put("database-name", MariaDbServer.DATABASE);
        options.put("table-name", table);
        return FollowedTable.start(new MysqlConnector(), broker.bootstrapServers(), table, key, options);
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
}
