package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.testkit.Await;
import io.millrace.testkit.MariaDbServer;
import io.millrace.testkit.PostgresServer;
import io.millrace.verify.Differences;
import io.millrace.verify.RowPace;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code millrace verify} finds when it compares CDC tables with real databases, and how many rows it reads for that. */
@Tag("programs")
class ComparisonTest {
    private static final int ROWS = 2_500;
    private static final int RANGE = 1_000;

    private static EmbeddedBroker broker;
    private static PostgresServer postgres;

    private interface Sql {
        String execute(String sql) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start("wal_level=logical", "timezone=Asia/Kathmandu");
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    static void stop() throws Exception {
        if (broker != null) {
            broker.close();
        }
        if (postgres != null) {
            postgres.close();
        }
    }

    private static MariaDbServer startMariaDb(int id) throws Exception {
        return MariaDbServer.start(
                "--log-bin=log", "--binlog-format=ROW", "--server-id=" + id, "--default-time-zone=+05:45");
    }

    private static DeclaredTable declare(FedConnector connector, int port, String table, String columns, String... more)
            throws Exception {
        boolean isPostgres = connector.identifier().equals("postgres-cdc");
        String name = isPostgres ? "postgres" : "test";
        Map<String, String> options = new HashMap<>(Map.of(
                "hostname", "127.0.0.1", "port", "" + port, "username", name, "password", name, "database-name", name));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        DeclaredTable declared = new DeclaredTable(connector, broker.bootstrapServers(), table, columns, options);
        declared.awaitProblem(problem -> problem == null);
        return declared;
    }

    /** Returns how many rows the database has read. */
    private static long assertFinds(DeclaredTable table, long equal, String... differences) throws Exception {
        RowPace pace = new RowPace(0);
        Differences found = table.compare(pace);
        assertThat(found.samples())
                .map(sample -> sample.key() + " "
                        + (sample.actual() == null
                                ? "missing"
                                : sample.expected() == null ? "extra" : sample.expected()))
                .map(text -> text.replace("\"", ""))
                .containsExactlyInAnyOrder(differences);
        assertThat(found.equal()).isEqualTo(equal);
        return pace.rows();
    }

    @Test
    void onlyRangesWhoseChecksumsDifferAreFetchedFromPostgres() throws Exception {
        postgres.execute("""
                CREATE TYPE mood AS ENUM ('glad', 'sad');
                CREATE TABLE kinds (part TEXT, id INT, price NUMERIC(9, 2), loose NUMERIC, flag BOOL, r REAL, d FLOAT8, padded CHAR(4), t TEXT,
                    code UUID, doc JSONB, raw BYTEA, day DATE, clock TIME, at TIMESTAMP, moment TIMESTAMPTZ, m mood, tags TEXT[], span INTERVAL,
                    PRIMARY KEY (part, id));
                INSERT INTO kinds SELECT 'it''s ' || n / 1200, n, n / 10.0, n / 8.0, n % 2 = 0, n / 7.0, n / 7e-20, 'a', 'Größe |' || n,
                    md5(n::text)::uuid, jsonb_build_object('n', n), int4send(n), DATE '2024-01-01' + n, TIME '00:00' + n * INTERVAL '0.25 s',
                    TIMESTAMP '2024-01-01' + n * INTERVAL '0.25 s', TIMESTAMPTZ '2024-01-01' + n * INTERVAL '0.25 s', 'glad',
                    ARRAY['a"', NULL], '1 day' FROM generate_series(1, 2499) n;
                INSERT INTO kinds (part, id) VALUES ('z', 0)""");
        String key = "part STRING, id INT, ";
        String columns = key
                + "price DECIMAL(9, 2), loose DOUBLE, flag BOOLEAN, r FLOAT, d DOUBLE, padded STRING, t STRING, code STRING,"
                + " doc STRING, `raw` BYTES, `day` DATE, clock STRING, `at` TIMESTAMP, moment TIMESTAMP_LTZ, m STRING, tags ARRAY<STRING>";
        FedConnector connector = new PostgresConnector();
        try (DeclaredTable kinds =
                declare(connector, postgres.port(), "kinds", columns, DeclaredTable.KEY_COLUMNS, "2")) {
            assertThat(assertFinds(kinds, ROWS)).as("only checksums").isEqualTo(ROWS);

            unpublished(
                    "UPDATE kinds SET t = NULL WHERE id = 1001; DELETE FROM kinds WHERE id = 2000; UPDATE kinds SET span = NULL");
            assertThat(assertFinds(kinds, ROWS - 2, "{part:it's 0,id:1001} {t:null}", "{part:it's 1,id:2000} extra"))
                    .as("the deleted row has moved one into the range")
                    .isEqualTo(ROWS - 1 + RANGE);

            // Neither NULL nor a value that the topic has in another form passes for equal.
            unpublished(
                    "UPDATE kinds SET at = 'infinity' WHERE id = 0; INSERT INTO kinds (part, id) VALUES ('a', 1), ('zz', 1)");
            assertThat(kinds.compare(new RowPace(0)).count()).isEqualTo(5);
            kinds.repair();
            assertThat(assertFinds(kinds, ROWS + 1)).isEqualTo(ROWS + 1 + (ROWS + 1) % RANGE);

            try (DeclaredTable spans =
                    declare(connector, postgres.port(), "kinds", key + "span STRING", DeclaredTable.KEY_COLUMNS, "2")) {
                unpublished("UPDATE kinds SET span = '2 days' WHERE id = 5");
                RowPace pace = new RowPace(0);
                assertThat(spans.compare(pace).changed()).isEqualTo(1);
                assertThat(pace.rows()).as("without checksums").isEqualTo(ROWS + 1);
            }
        }
    }

    private static void unpublished(String sql) throws Exception {
        String publish = "; ALTER PUBLICATION millrace_postgres SET (publish = '%s'); ";
        postgres.execute("BEGIN" + publish.formatted("") + sql + publish.formatted("insert, update, delete, truncate")
                + "COMMIT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    @Tag("extended")
    void onlyRangesWhoseChecksumsDifferAreFetched(String name) throws Exception {
        try (MariaDbServer database =
                name.equals("mysql") ? MariaDbServer.startMySql("--default-time-zone=+05:45") : startMariaDb(1)) {
            database.execute("""
                    CREATE TABLE digits (d INT); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
                    CREATE VIEW numbers AS SELECT a.d * 1000 + b.d * 100 + c.d * 10 + e.d AS n FROM digits a, digits b, digits c, digits e;
                    CREATE TABLE NAME (part VARCHAR(9), id BINARY(4), z INT(6) ZEROFILL, price DECIMAL(9, 2), flag BIT(1), r FLOAT, d DOUBLE,
                        t VARCHAR(20) CHARSET latin1, e ENUM('a', 'b'), doc JSON, day DATE, clock TIME(2), at DATETIME(2),
                        moment TIMESTAMP(2) NULL, PRIMARY KEY (part, id));
                    INSERT INTO NAME SELECT CONCAT('it''s ', n DIV 1200), UNHEX(LPAD(HEX(n), 8, '0')), n, n / 10, n % 2, n / 7, n / 7e0,
                        CONCAT('Größe |', n), 'b', JSON_OBJECT('n', n), DATE '2024-01-01' + INTERVAL n DAY, SEC_TO_TIME(n / 4),
                        FROM_UNIXTIME(1700000000 + n / 4), FROM_UNIXTIME(1700000000 + n / 4) FROM numbers WHERE n BETWEEN 1 AND 2499;
                    INSERT INTO NAME (part, id) VALUES ('z', 'z')""".replace("NAME", name));
            String columns =
                    "part STRING, id BYTES, z BIGINT, price DECIMAL(9, 2), flag BOOLEAN, r FLOAT, d DOUBLE, t STRING, e STRING,"
                            + " doc STRING, `day` DATE, clock STRING, `at` TIMESTAMP, moment TIMESTAMP_LTZ";
            try (DeclaredTable kinds =
                    declare(new MysqlConnector(), database.port(), name, columns, DeclaredTable.KEY_COLUMNS, "2")) {
                assertThat(assertFinds(kinds, ROWS)).as("only checksums").isEqualTo(ROWS);

                database.execute("SET sql_log_bin = 0; UPDATE " + name + " SET t = UPPER(t) WHERE z = 1500");
                RowPace pace = new RowPace(0);
                assertThat(kinds.compare(pace).changed()).isEqualTo(1);
                assertThat(pace.rows()).isEqualTo(ROWS + RANGE);
            }
            database.execute(
                    "CREATE TABLE busy_" + name + " (id INT PRIMARY KEY, n INT) SELECT n AS id, 0 AS n FROM numbers");
            try (DeclaredTable busy = declare(new MysqlConnector(), database.port(), "busy_" + name, "id INT, n INT")) {
                assertNothingDiffersUnderLoad(busy, database::execute, "busy_" + name);
            }
        }
    }

    @Test
    @Tag("extended")
    void nothingDiffersWhileEveryRangeIsWritten() throws Exception {
        postgres.execute(
                "CREATE TABLE busy (id INT PRIMARY KEY, n INT); INSERT INTO busy SELECT n, 0 FROM generate_series(0, 9999) n;"
                        + " CREATE TABLE spread (id TEXT COLLATE \"und-x-icu\" PRIMARY KEY, n INT);"
                        + " INSERT INTO spread SELECT chr(65 + n % 2 * 32 + n % 26) || n, 0 FROM generate_series(0, 2499) n");
        try (DeclaredTable busy = declare(new PostgresConnector(), postgres.port(), "busy", "id INT, n INT");
                DeclaredTable spread = declare(
                        new PostgresConnector(),
                        postgres.port(),
                        "spread",
                        "id STRING, n INT",
                        "log.partitions",
                        "3")) {
            assertNothingDiffersUnderLoad(busy, postgres::execute, "busy");

            // The database orders these keys differently, which costs rows and changes no result.
            assertThat(assertFinds(spread, ROWS)).isGreaterThan(ROWS);
            unpublished("DELETE FROM spread WHERE id = 'b1'");
            assertFinds(spread, ROWS - 1, "{id:b1} extra");
        }
    }

    /** Each transaction writes to all ten ranges, and moves a row from one to another. */
    private static void assertNothingDiffersUnderLoad(DeclaredTable table, Sql database, String name) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicInteger commits = new AtomicInteger();
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            while (!isDone.get()) {
                database.execute("""
                        BEGIN; UPDATE %1$s SET n = n + 1 WHERE id %% 500 = %2$d %% 500; UPDATE %1$s SET id = -1 - id WHERE id = %2$d * 37;
                        COMMIT""".formatted(name, commits.getAndIncrement()));
            }
            return true;
        });
        new Thread(load).start();
        try {
            for (int rounds = 0; rounds < 3 && !load.isDone(); ) {
                int before = commits.get();
                RowPace pace = new RowPace(10_000);
                Differences found = table.compare(pace);
                assertThat(found.count()).as("%s", found).isZero();
                assertThat(pace.rows()).as("only checksums").isLessThan(10_000 + RANGE);
                rounds += commits.get() > before + 2 ? 1 : 0;
            }
        } finally {
            isDone.set(true);
            assertThat(load.get()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void findsAnUnnoticedMigrationAndRestoreOfPostgres() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute("CREATE TABLE prices (id INT PRIMARY KEY, v INT); INSERT INTO prices VALUES (1, 12)");
            try (DeclaredTable prices =
                    declare(BlindConnector.ofPostgres(), database.port(), "prices", "id INT, v BIGINT")) {
                prices.await("1, 12");
                database.execute("ALTER TABLE prices ALTER v TYPE bigint USING v * 100");
                assertFinds(prices, 0, "{id:1} {v:1200}");
                prices.repair();
                prices.await("1, 1200");
                assertFinds(prices, 1);
            }
            database.takeSnapshot();
            try (DeclaredTable prices =
                    declare(BlindConnector.ofPostgres(), database.port(), "prices", "id INT, v BIGINT")) {
                database.execute("INSERT INTO prices VALUES (2, 0)");
                prices.await("1, 1200", "2, 0");
            }
            database.restoreSnapshot();
            // The first commit is before the position that was read, and the last one behind it.
            database.execute("INSERT INTO prices VALUES (3, 0)");
            database.execute("SELECT pg_switch_wal()");
            database.execute("INSERT INTO prices VALUES (4, 0)");
            try (DeclaredTable prices =
                    declare(BlindConnector.ofPostgres(), database.port(), "prices", "id INT, v BIGINT")) {
                assertFinds(prices, 2, "{id:2} extra", "{id:3} missing");
            }
        }
    }

    @Test
    @Tag("extended")
    void findsAnUnnoticedStatementAndReplicaOfMariaDb() throws Exception {
        try (MariaDbServer primary = startMariaDb(1);
                MariaDbServer replica = startMariaDb(2)) {
            String create =
                    "SET sql_log_bin = 0; CREATE TABLE stock (id INT PRIMARY KEY, v INT); INSERT INTO stock VALUES (1, 0)";
            primary.execute(create);
            replica.execute(create);
            String[] end = primary.execute("SHOW MASTER STATUS").split("\t");
            replica.execute("""
                    CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %d, MASTER_USER = 'test', MASTER_PASSWORD = 'test',
                        MASTER_LOG_FILE = '%s', MASTER_LOG_POS = %s; START SLAVE""".formatted(primary.port(), end[0], end[1]));
            try (DeclaredTable stock = declare(BlindConnector.ofMariaDb(), replica.port(), "stock", "id INT, v INT")) {
                stock.await("1, 0");
                assertFinds(stock, 1);

                primary.execute("INSERT INTO stock VALUES (2, 0)");
                Await.until(
                        "the replica has the row",
                        () -> replica.execute("SELECT COUNT(*) FROM stock").equals("2"));
                assertFinds(stock, 1, "{id:2} missing");

                replica.execute("SET binlog_format = STATEMENT; UPDATE stock SET v = 7 WHERE id = 1");
                assertFinds(stock, 0, "{id:1} {v:7}", "{id:2} missing");
                stock.repair();
                stock.await("1, 7", "2, 0");
            }
        }
    }
}
