package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.TableOptions;
import io.millrace.connect.kafka.FeedPresence;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.verify.RowPace;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A copy has the columns that are read, as the bytes that the log gives for the same rows, in batches of a bounded size. */
@Tag("programs")
class PostgresCopyTest {
    private static final String MOMENTS =
            "2024-02-29 23:59:59.123456 | 2000-01-01 | 1999-12-31 23:59:59.999999 | 1969-12-31 23:59:59.001"
                    + " | 2024-05-01 10:00:00.12 | 1582-10-10 01:02:03 | 0001-01-01 BC | 4713-01-01 BC | 12345-06-07 08:09 | infinity | -infinity";
    private static final String TEXTS = " | a | it's \"q\" \\ / | \t\r\u0001\u007f | é€\u2028😀 | NULL |  padded ";

    /** Each line has a type and its values. */
    private static final String VALUES = """
            bool | t | f
            int2 | -32768 | 32767
            int4 | -2147483648 | 0 | 2147483647
            int8 | -9223372036854775808 | 9223372036854775807
            oid | 4294967295
            float4 | 0.1 | -0 | 1e-45 | 3.4028235e38 | 16777217 | NaN | Infinity | -Infinity
            float8 | 0.1 | -0 | 5e-324 | 1.7976931348623157e308 | 2e23 | NaN | Infinity | -Infinity
            numeric | 0 | 0.000 | -0.00000000012 | 10000 | 1e40 | 100020003.00040 | 0.1234567890123456789 | NaN | Infinity | -Infinity
            numeric(12,2) | 0 | -0.01 | 9999999999.99 | 10000 | NaN
            numeric(38,20) | 0 | 1e-20 | -1e17
            numeric(5) | 0 | -99999
            money | -1234.5 | 0
            text | %2$s
            varchar(30) | %2$s
            char(20) | %2$s
            name | %2$s
            citext | %2$s
            "char" | a
            bytea |  | \\x00ff | %3$s
            uuid | 00000000-0000-0000-0000-000000000001 | FFFFFFFF-ffff-ffff-8000-00000000000a
            json | {"b":  1.0, "b": "😀"} | null
            jsonb | {"b":  1.0, "a": ["\\n"]} | null
            xml | <a>é</a>
            date | %1$s | 5874897-12-31
            timestamp | %1$s
            timestamp(0) | %1$s
            timestamp(3) | %1$s
            timestamptz | %1$s
            timestamptz(0) | %1$s
            timestamptz(2) | %1$s
            time | 00:00 | 24:00 | 23:59:59.999999
            time(3) | 00:00 | 10:00:00.12
            timetz | 10:00+02 | 24:00-05:45
            interval | 0 | -1 year 1.000001 s | 1 mon -2 days 100:00
            bit | 1 | 0
            bit(9) | 100000001
            varbit |  | 00101
            inet | 10.0.0.1 | ::1/64
            cidr | 10.0.0.0/8
            macaddr | 08:00:2b:01:02:03
            tsvector | a b:1
            tsquery | a & b
            pg_lsn | 0/1
            int4range | [1,3) | empty
            tstzrange | [2024-01-01,infinity)
            point | (1,2.5)
            box | (1,2),(3,4)
            polygon | ((0,0),(1,1),(2,0))
            circle | <(1,2),3>
            hstore |  | b=>1, aa=>NULL
            ltree | a.b
            mood | ok | très bien
            other.level | low
            pair | (1,x) | (,)
            day | 2024-02-29 | infinity
            cents | 1.5
            moment | 2024-05-01 10:00:00.12
            counts | {1,2}
            int4[] | {} | {{1,2},{3,NULL}} | [0:1]={1,2}
            text[] | {"a,b",NULL,"NULL",""}
            numeric(5,2)[] | {1.5,NaN}
            float8[] | {0.1,NaN}
            timestamptz[] | {2024-05-01 10:00Z,infinity}
            bytea[] | {a}
            mood[] | {ok}
            pair[] | {"(1,x)"}
            """;

    private static PostgresServer postgres;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start(
                "wal_level=logical",
                "timezone=Asia/Kathmandu",
                "extra_float_digits=-3",
                "bytea_output=escape",
                "IntervalStyle=sql_standard",
                "DateStyle=German",
                "quote_all_identifiers=on");
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        execute("""
                CREATE EXTENSION hstore; CREATE EXTENSION citext; CREATE EXTENSION ltree; CREATE SCHEMA other;
                CREATE TYPE mood AS ENUM ('ok', 'très bien'); CREATE TYPE other.level AS ENUM ('low'); CREATE TYPE pair AS (a int, b text);
                CREATE DOMAIN day AS date; CREATE DOMAIN cents AS numeric(9, 2); CREATE DOMAIN moment AS timestamptz(3);
                CREATE DOMAIN counts AS int[]""");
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

    /** Through the driver, so that the text does not depend on the locale. */
    private static void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "any");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Map<String, String> options(String table) {
        Map<String, String> options = DeclaredTable.optionsOf(postgres);
        options.put("table-name", table);
        return options;
    }

    @ParameterizedTest
    @CsvSource({
        "keyed, id, string, false",
        "keyless, $rowid, string, false",
        "doubles, id, double, false",
        "polled, id, string, true"
    })
    void copiedRowsEqualThoseOfTheLog(String table, String key, String decimals, boolean isReadByDebezium)
            throws Exception {
        List<String[]> columns = VALUES.formatted(MOMENTS, TEXTS, "x".repeat(200))
                .transform(all -> Stream.of(all.split("\n")))
                .map(line -> line.split(" \\| "))
                .toList();
        int rows = columns.stream().mapToInt(column -> column.length).max().orElseThrow();
        execute("CREATE TABLE " + table + " (id text PRIMARY KEY, "
                + columns.stream()
                        .map(column -> SqlDialect.POSTGRES.quoted(column[0].replace('"', '_')) + " " + column[0])
                        .collect(Collectors.joining(", "))
                + "); ALTER TABLE " + table + " REPLICA IDENTITY FULL");
        String insert = IntStream.rangeClosed(1, rows)
                .mapToObj(row -> columns.stream()
                        .map(column -> row < column.length ? "'" + column[row].replace("'", "''") + "'" : "NULL")
                        .collect(Collectors.joining(", ", "('é😀" + row + "', ", ")")))
                .collect(Collectors.joining(", ", "INSERT INTO " + table + " VALUES ", ""));
        execute(insert);
        Map<String, String> options = options(table);
        options.put("debezium.decimal.handling.mode", decimals);
        if (isReadByDebezium) {
            options.put("debezium.poll.interval.ms", "50");
        }
        try (FollowedTable feed =
                FollowedTable.start(new PostgresConnector(), broker.bootstrapServers(), table, List.of(key), options)) {
            Map<String, String> copied = feed.awaitRecords(rows);
            execute("DELETE FROM " + table);
            feed.awaitRecords(0);
            execute(insert);
            Map<String, String> logged = feed.awaitRecords(rows);
            assertThat(differences(copied, logged)).isEmpty();
            assertThat(copied).isEqualTo(logged);
        }
    }

    /** The fields that differ, which are hard to find in whole rows. */
    private static List<String> differences(Map<String, String> copied, Map<String, String> logged) {
        List<String> found = new ArrayList<>();
        copied.forEach((key, row) -> {
            String[] ofCopy = row.split(",\"", -1);
            String[] ofLog = logged.getOrDefault(key, "").split(",\"", -1);
            IntStream.range(0, Math.min(ofCopy.length, ofLog.length))
                    .filter(i -> !ofCopy[i].equals(ofLog[i]))
                    .forEach(i -> found.add(ofCopy[i] + " in the copy, " + ofLog[i] + " in the log"));
        });
        return found;
    }

    @Test
    void aLaterReaderGetsItsColumnsAndNeverARowWithoutThem() throws Exception {
        execute(
                "CREATE TABLE notes (id int PRIMARY KEY, state text, title text, body text); INSERT INTO notes VALUES (1, 'new', 'a', 'long'), (2, 'new', 'b', 'long')");
        Map<String, String> options = options("notes");
        options.put("scan.columns", "read");
        try (DeclaredTable states = declare("notes", "id INT, state STRING", options);
                FollowedTable feed = FollowedTable.start(
                        new PostgresConnector(), broker.bootstrapServers(), "notes", List.of("id"), options)) {
            states.await("1, new", "2, new");
            execute("DELETE FROM notes WHERE id = 2; INSERT INTO notes VALUES (3, 'new', 'c', 'long')");
            feed.await("{\"id\":3}", row -> row != null);
            assertThat(feed.awaitRecords(2).values())
                    .allSatisfy(record -> assertThat(record)
                            .contains("millrace.columns=[\"id\",\"state\"]")
                            .doesNotContain("title", "body"));
            try (DeclaredTable titles = declare("notes", "id INT, title STRING", options)) {
                titles.await("1, a", "3, c");
                assertThat(titles.history()).containsExactly("1, a", "3, c");
            }
            execute("UPDATE notes SET state = 'sent' WHERE id = 1");
            states.await("1, sent", "3, new");
            feed.await("{\"id\":1}", row -> row.equals(Map.of("id", 1, "state", "sent", "title", "a")));
            assertThat(states.compare(new RowPace(0)).count()).isZero();
            try (DeclaredTable all = declare("notes", "id INT", options("notes"))) {
                all.await("1", "3");
                feed.await("{\"id\":3}", row -> row.containsKey("body"));
            }
        }
    }

    @Test
    void aFeedWithAllColumnsIsNotCopiedAgainForTheOption() throws Exception {
        execute("CREATE TABLE whole (id int PRIMARY KEY, title text); INSERT INTO whole VALUES (1, 'a')");
        Map<String, String> options = options("whole");
        try (DeclaredTable ids = declare("whole", "id INT", options)) {
            ids.await("1");
        }
        options.put("scan.columns", "read");
        try (DeclaredTable titles = declare("whole", "id INT, title STRING", options)) {
            execute("INSERT INTO whole VALUES (2, 'b')");
            titles.await("1, a", "2, b");
            assertThat(titles.history()).hasSize(2);
        }
    }

    @Test
    void whileTheDatabaseIsUnavailableOnlyReadersOfStoredColumnsStart() throws Exception {
        execute(
                "CREATE TABLE away (id int PRIMARY KEY, title text); INSERT INTO away VALUES (1, 'a');"
                        + " CREATE USER limited REPLICATION; GRANT CREATE ON DATABASE postgres TO limited; ALTER TABLE away OWNER TO limited");
        Map<String, String> options = options("away");
        options.putAll(Map.of("scan.columns", "read", "username", "limited", "slot.name", "away"));
        try (DeclaredTable ids = declare("away", "id INT", options)) {
            ids.await("1");
        }
        execute("ALTER USER limited CONNECTION LIMIT 0");
        try (DeclaredTable titles = declare("away", "id INT, title STRING", options);
                DeclaredTable ids = declare("away", "id INT", options)) {
            ids.await("1");
            Await.until("the reader of stored columns starts", ids::isOpen);
            assertThat(titles.isOpen()).isFalse();
            execute("ALTER USER limited CONNECTION LIMIT -1");
            titles.await("1, a");
            Await.until("the other reader starts", titles::isOpen);
        }
    }

    @Test
    void anUnchangedLargeValueComesFromTheTopic() throws Exception {
        execute(
                "CREATE TABLE letters (id int PRIMARY KEY, n int, body text); ALTER TABLE letters ALTER body SET STORAGE EXTERNAL;"
                        + " INSERT INTO letters SELECT i, 0, repeat(i::text, 9000) FROM generate_series(1, 3) i;"
                        + " CREATE USER clerk REPLICATION; GRANT SELECT ON letters TO clerk; CREATE PUBLICATION letters FOR TABLE letters");
        Map<String, String> options = options("letters");
        options.putAll(Map.of("username", "clerk", "slot.name", "letters"));
        try (DeclaredTable letters = declare("letters", "id INT, n INT, body STRING", options)) {
            letters.await("1, 0, " + "1".repeat(9000), "2, 0, " + "2".repeat(9000), "3, 0, " + "3".repeat(9000));
            letters.awaitBoundary();
            execute("REVOKE SELECT ON letters FROM clerk; GRANT SELECT (id) ON letters TO clerk"); // a query would fail
            // The new column empties RecentRows.
            execute(
                    "UPDATE letters SET body = repeat('a', 9000) WHERE id = 1; UPDATE letters SET n = 1;"
                            + " UPDATE letters SET body = repeat('b', 9000) WHERE id = 2; ALTER TABLE letters ADD more int; UPDATE letters SET n = 2");
            letters.await("1, 2, " + "a".repeat(9000), "2, 2, " + "b".repeat(9000), "3, 2, " + "3".repeat(9000));
        }
    }

    @Test
    void valuesDoNotDependOnTheSettingsOfTheServer() throws Exception {
        String insert = "INSERT INTO loans VALUES (%d, 52.520008, '30 days', '[2026-01-01 10:00Z,)', '{abc}')";
        execute(
                "CREATE TABLE loans (id int PRIMARY KEY, latitude real, term interval, during tstzrange, scans bytea[]); "
                        + insert.formatted(1));
        String row = ", 52.520008, P0Y0M30DT0H0M0S, [\"2026-01-01 10:00:00+00\",), [\"YWJj\"]";
        try (DeclaredTable loans = declare(
                "loans", "id INT, latitude FLOAT, term STRING, during STRING, scans STRING", options("loans"))) {
            loans.await(1 + row);
            execute(insert.formatted(2));
            loans.await(1 + row, 2 + row);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            polygon | string_agg(concat(sin(n), ',', cos(n)), ',')
            path    | string_agg(concat(sin(n), ',', cos(n)), ',')
            varbit  | string_agg(n::bit(32)::text, '')
            numeric | string_agg((n * n)::text, '')
            hstore  | string_agg(concat(n, '=>', n), ',')
            """)
    void anUnchangedLargeValueStays(String type, String text) throws Exception {
        String table = "large_" + type;
        execute("CREATE TABLE %1$s (id int PRIMARY KEY, n int, v %2$s); ALTER TABLE %1$s ALTER v SET STORAGE EXTERNAL;"
                        .formatted(table, type)
                + " INSERT INTO %s SELECT 1, 0, (%s)::%s FROM generate_series(1, 900) n".formatted(table, text, type));
        try (DeclaredTable large = declare(table, "id INT, n INT, v STRING", options(table))) {
            Await.until("the row is copied", () -> !large.history().isEmpty());
            String value = large.history().get(0).substring("1, 0, ".length());
            assertThat(value).hasSizeGreaterThan(2_000);
            execute("UPDATE " + table + " SET n = 1");
            large.await("1, 1, " + value);
            execute("UPDATE " + table + " SET id = 2"); // now it has to be read from the table
            Await.until(
                    "the key has changed",
                    () -> large.history().get(large.history().size() - 1).startsWith("2, 1, "));
            assertThat(large.history().get(large.history().size() - 1)).hasSizeGreaterThan(2_000);
        }
    }

    @Test
    void aValueThatItsTypeWouldChangeIsNotRead() throws Exception {
        execute("""
                CREATE TABLE exact (id int PRIMARY KEY, months int[], wei numeric, t time, rate numeric(6, 4));
                INSERT INTO exact VALUES (1, NULL, 1.50000, '10:00:00.12'), (2, '[3:3]={5}', 0, NULL), (3, NULL, 4e-19, NULL), (4, NULL, 0, '10:00:00.1234')""");
        try (DeclaredTable exact =
                        declare("exact", "id INT, months ARRAY<INT>, wei DECIMAL(9, 2), t TIME(3)", options("exact"));
                DeclaredTable texts = declare("exact", "id INT, months STRING", options("exact"));
                DeclaredTable narrowed = declare("exact", "id INT, rate DECIMAL(4, 2)", options("exact"))) {
            execute("INSERT INTO exact VALUES (5, NULL, 2)");
            exact.await("1, null, 1.50, 36000120", "5, null, 2.00, null");
            texts.await("1, null", "2, {\"first\":3,\"elements\":[5]}", "3, null", "4, null", "5, null");
            assertThat(narrowed.awaitRefusal()).contains("would be rounded", "with 4 places");
        }
    }

    @Test
    void aNegativeScaleIsRead() throws Exception {
        Assumptions.assumeTrue(Integer.parseInt(postgres.execute("SHOW server_version_num")) >= 150_000);
        execute("CREATE TABLE hundreds (id int PRIMARY KEY, n numeric(5, -2)); INSERT INTO hundreds VALUES (1, 1234)");
        try (DeclaredTable hundreds = declare("hundreds", "id INT, n DECIMAL(7, 0)", options("hundreds"))) {
            hundreds.await("1, 1200");
            execute("INSERT INTO hundreds VALUES (2, -5678)");
            hundreds.await("1, 1200", "2, -5700");
        }
    }

    @Test
    void aQueryOfAnotherProcessAsksForItsColumns() throws Exception {
        execute(
                "CREATE TABLE asked (id int PRIMARY KEY, n int, body text); ALTER TABLE asked ALTER body SET STORAGE EXTERNAL; INSERT INTO asked VALUES (1, 0, repeat('a', 9000))");
        Map<String, String> options = options("asked");
        options.putAll(Map.of("scan.columns", "read", "slot.name", "asked"));
        String body = ", " + "a".repeat(9000);
        try (DeclaredTable server = declare("asked", "id INT, n INT", options)) {
            server.await("1, 0");
            server.awaitProblem(problem -> problem == null);
            Runnable endOfVisit = FeedPresence.beGuest();
            try (DeclaredTable query = declare("asked", "id INT, n INT, body STRING", options)) {
                query.await("1, 0" + body);
                execute("UPDATE asked SET n = 1");
                query.await("1, 1" + body);
                assertThat(query.history()).hasSize(2);
                assertThatThrownBy(() ->
                                declare("asked", "id INT, absent INT", options).close())
                        .hasMessage("table asked has no copy of absent");
            } finally {
                endOfVisit.run();
            }
        }
    }

    @Test
    void aQueryWaitsForAColumnThatHasChanged() throws Exception {
        execute("CREATE TABLE rescaled (id int PRIMARY KEY, cents int); INSERT INTO rescaled VALUES (1, 7)");
        Map<String, String> options = options("rescaled");
        options.put("slot.name", "rescaled");
        try (DeclaredTable server = declare("rescaled", "id INT", options)) {
            server.await("1");
            execute(
                    "ALTER TABLE rescaled ALTER cents TYPE bigint USING cents * 100; INSERT INTO rescaled VALUES (2, 0)");
            server.await("1", "2");
            Runnable endOfVisit = FeedPresence.beGuest();
            try {
                Await.until("a query has the new value", () -> {
                    try (DeclaredTable query = declare("rescaled", "id INT, cents BIGINT", options)) {
                        Await.until("it has rows", () -> query.history().contains("2, 0"));
                        return query.history().contains("1, 700");
                    }
                });
            } finally {
                endOfVisit.run();
            }
        }
    }

    @Test
    void debeziumCopiesATableWhoseColumnsItMasks() throws Exception {
        execute(
                "CREATE TABLE masked (id int PRIMARY KEY, secret text, body text); INSERT INTO masked VALUES (1, 'a', 'long')");
        Map<String, String> options = options("masked");
        options.putAll(Map.of("scan.columns", "read", "debezium.column.mask.with.3.chars", "public.masked.secret"));
        try (DeclaredTable masked = declare("masked", "id INT, secret STRING", options)) {
            masked.await("1, ***");
        }
    }

    private static DeclaredTable declare(String table, String columns, Map<String, String> options) throws Exception {
        return new DeclaredTable(new PostgresConnector(), broker.bootstrapServers(), table, columns, options);
    }

    @Test
    void batchesAreBoundedInBytesAndACopyResumesAfterAnyOfThem() throws Exception {
        execute(
                "CREATE TABLE documents (part text, id int, body text, PRIMARY KEY (part, id));"
                        + " INSERT INTO documents SELECT 'it''s ' || i % 3, i, repeat('x', 100000) FROM generate_series(1, 100) i");
        TableDefinition definition = new TableDefinition(
                "documents",
                "documents",
                new RowType(List.of()),
                List.of("part", "id"),
                List.of(),
                options("documents"));
        Map<String, String> config = new PostgresConnector().config(new TableOptions(definition));
        assertThat(PostgresCopy.supports(config)).isTrue();
        Selection selection = Selection.of(List.of(definition), config, null);
        StreamTable table = new StreamTable("topic", StreamTable.Stored.ofNew("", selection));
        try (Catalog catalog = new PostgresCatalog(config)) {
            catalog.use(Map.of());
            assertThat(catalog.refresh()).isEmpty();
            table.inspection = catalog.inspect(selection);
            table.schema = CopiedSchema.of(table.inspection.tables());
        }
        CopyByKey.configure(config, Map.of("public.documents", selection.key()));
        List<String> keys = new ArrayList<>();
        PostgresCopy.Rows rows = null;
        while (rows == null || !rows.isLast()) {
            Semaphore hasRows = new Semaphore(0);
            Map<String, List<String>> after = rows == null ? Map.of() : Map.of(rows.source(), rows.lastKey());
            try (PostgresCopy copy = new PostgresCopy(table, CopyByKey.resumed(config, after), hasRows::release)) {
                hasRows.acquire();
                rows = copy.take();
            }
            assertThat(rows.events()).hasSizeLessThanOrEqualTo(PostgresCopy.BATCH_BYTES / 100_000 + 1);
            rows.events().forEach(event -> keys.add(new String(event.key(), StandardCharsets.UTF_8)));
        }
        assertThat(keys).hasSize(100).doesNotHaveDuplicates();
        Await.until(
                "the interrupted copies have disconnected",
                () -> postgres.execute("SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'COPY%'")
                        .equals("0"));
    }
}
