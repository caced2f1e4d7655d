package io.millrace.sql;

import static io.millrace.sql.Shop.error;
import static io.millrace.sql.Shop.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableRecord;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** The endpoint as PostgreSQL's JDBC driver sees it. */
@Tag("slow")
class JdbcTest {
    private static final String ENDLESS = "SELECT sum(n % 7) FROM generate_series(1, 1000000000000) n";

    private final Connection db = Shop.connect("user=ann&options=-c%20TimeZone=UTC");

    JdbcTest() throws SQLException {}

    @AfterAll
    static void closeEndpoint() {
        Shop.closeEndpoint();
    }

    @AfterEach
    void close() throws SQLException {
        db.close();
    }

    @Test
    void joinsAggregatesAndWindows() throws Exception {
        assertThat(rows(db, """
                SELECT c.name, count(*), sum(o.id), rank() OVER (ORDER BY sum(o.id) DESC)
                FROM public.shop_orders o JOIN shop_customers c ON c.id = o.customer GROUP BY 1 ORDER BY rank""")).containsExactly(Shop.AWKWARD + "|25000|625000000|1", "Ann|25000|624975000|2");
        assertThat(rows(db, "SELECT count FROM (SELECT count(*) FROM millrace.public.shop_orders) t"))
                .containsExactly("50000");
        assertThat(rows(db, "EXPLAIN SELECT * FROM shop_orders").get(0)).contains("50,000");
    }

    @Test
    void meansWhatPostgresMeans() throws Exception {
        assertThat(
                        rows(
                                db,
                                "SELECT 7 / 2, 7.0 / 2, 0.123456789::float, 'a_' LIKE 'a\\_', 2 = ANY('{1,2}'), '{1,2}'::int[], E'\\x41', $$'$$, current_user, current_schema"))
                .containsExactly("3|3.5|0.123456789|t|t|{1,2}|A|'|ann|public");
        assertThat(rows(db, "SELECT credit FROM shop_customers ORDER BY 1 DESC"))
                .containsExactly("null", "10.50");
        assertThat(
                        rows(
                                db,
                                "SELECT \"homeAddress\" ->> 'zipCode', (\"homeAddress\").\"zipCode\", tags[1] FROM kinds WHERE b"))
                .containsExactly("7|7|a,b");
        for (String zone : List.of("Asia/Kolkata", "GMT-05:30")) {
            rows(db, "SET TIME ZONE '" + zone + "'");
            assertThat(rows(db, "SELECT tz, extract(hour FROM tz) FROM kinds WHERE b"))
                    .containsExactly("2024-05-01 15:00:00+05:30|15");
        }
    }

    @Test
    void columnsAreNamedAsPostgresNamesThem() throws Exception {
        try (PreparedStatement statement = db.prepareStatement("""
                SELECT DISTINCT(name), id IS DISTINCT FROM 1, mode() WITHIN GROUP (ORDER BY credit), max(credit)::text, id + ?, id Own
                FROM shop_customers GROUP BY id, name""")) {
            ResultSetMetaData columns = statement.getMetaData();
            List<String> names = new ArrayList<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                names.add(columns.getColumnLabel(i));
            }
            assertThat(names).containsExactly("name", "?column?", "mode", "max", "?column?", "own");
        }
    }

    @Test
    @Tag("programs")
    void formatsTimesAsPostgresDoes() throws Exception {
        String template =
                "YYYY-MM-DD\"T\"HH24:MI:SS.MS US OF yy iyyy-iw-id DDD HH12 AM FMDD.FMMM. FMHH FMDay, Dy Mon FMMonth 5% \"day \\\"%Y\" \\\"";
        try (PostgresServer postgres = PostgresServer.start()) {
            for (String time : List.of(
                    "DATE '2021-01-03'", "TIMESTAMP '2024-12-30 12:05:09.012345'", "TIMESTAMPTZ '2024-02-29 20:00Z'")) {
                String zone = "SET TIME ZONE '" + (time.contains("TZ") ? "Asia/Kolkata" : "UTC") + "'";
                String query = "SELECT to_char(" + time + ", '" + template + "')";
                rows(db, zone);
                assertThat(rows(db, query)).containsExactly(postgres.execute(zone + ";" + query));
            }
        }
    }

    @Test
    void timesAtTheEdges() throws Exception {
        assertThat(
                        rows(
                                db,
                                "SELECT 'infinity'::timestamp, '-infinity'::date, '0001-01-01'::timestamp, '1500-03-01'::date, '1500-03-01'::timestamptz"))
                .containsExactly("infinity|-infinity|0001-01-01 00:00:00|1500-03-01|1500-03-01 00:00:00+00");
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        try {
            assertThat(
                            rows(
                                    db,
                                    "SELECT '2024-10-27 01:30Z'::timestamptz, '2024-10-27 00:30Z'::timestamptz, ARRAY['2024-03-31 02:30'::timestamp]"))
                    .containsExactly("2024-10-27 01:30:00+00|2024-10-27 00:30:00+00|{\"2024-03-31 02:30:00\"}");
        } finally {
            TimeZone.setDefault(before);
        }
        assertThat(rows(db, "SELECT id, id, placed::timestamptz FROM shop_orders WHERE id < 2 ORDER BY -id"))
                .containsExactly("1|1|2024-05-01 09:01:00+00", "0|0|2024-05-01 09:00:00+00");
        assertThat(error(db, "SELECT '24:00'::time")).startsWith("22P02");
    }

    @Test
    void everyTypeIsTheSameByKeyAndByScan() throws Exception {
        for (String key : List.of("k", "lower(k)")) {
            assertThat(rows(db, "SELECT * FROM kinds WHERE " + key + " = 'full'"))
                    .containsExactly(
                            "full|t|-3|9007199254740993|1.5|1e-07|-12345678901234567890.000120|\\x00ff|1999-12-31|09:30:00.25|"
                                    + "2024-03-31 02:30:00.123456|2024-05-01 09:30:00+00|{\"a,b\",NULL,\"NULL\",\"\\\"\"}|{\"zipCode\":7}");
            assertThat(rows(db, "SELECT * FROM kinds WHERE " + key + " = ?", "empty"))
                    .containsExactly("empty" + "|null".repeat(13));
            assertThat(rows(db, "SELECT * FROM kinds WHERE " + key + " = ?", "' OR ''='"))
                    .isEmpty();
        }
        assertThat(rows(db, "SELECT name FROM shop_customers WHERE id = 1.0")).containsExactly("Ann");
        assertThat(rows(db, "SELECT name FROM shop_customers WHERE id = 1 AND id = 2"))
                .isEmpty();
        assertThat(rows(db, "SELECT name FROM shop_customers WHERE id = 1 LIMIT 0"))
                .isEmpty();
    }

    @Test
    void valuesComeBackAsTheyWereSentAsTextAndAsBytes() throws Exception {
        List<Object> values = List.of(
                true,
                (short) -2,
                7,
                Long.MIN_VALUE,
                1e300,
                new BigDecimal("-10000.00050"),
                new BigDecimal("0.00"),
                Shop.AWKWARD,
                LocalDate.of(1969, 7, 20),
                LocalTime.of(1, 2, 3, 4_000_000),
                LocalDateTime.of(1960, 1, 2, 3, 4, 5, 6_000),
                OffsetDateTime.parse("2024-05-01T09:30:00Z"),
                new UUID(1, -2));
        for (String options : List.of("binaryTransfer=false", "prepareThreshold=-1")) {
            try (Connection other = Shop.connect(options);
                    PreparedStatement echo = other.prepareStatement("SELECT " + "?, ".repeat(values.size()) + "?, ?")) {
                for (int i = 0; i < values.size(); i++) {
                    echo.setObject(i + 1, values.get(i));
                }
                echo.setBytes(values.size() + 1, new byte[] {0, -1});
                echo.setObject(values.size() + 2, new long[] {1, 2});
                ResultSet row = echo.executeQuery();
                row.next();
                for (int i = 0; i < values.size(); i++) {
                    assertThat((Object) row.getObject(i + 1, values.get(i).getClass()))
                            .as(options)
                            .isEqualTo(values.get(i));
                }
                assertThat(row.getBytes(values.size() + 1)).containsExactly(0, -1);
                assertThat(row.getArray(values.size() + 2).getArray()).isEqualTo(new Long[] {1L, 2L});
            }
        }
        assertThat(rows(
                        db,
                        "SELECT count(*) FROM shop_orders WHERE placed < ?",
                        Timestamp.valueOf("2024-05-01 09:01:00")))
                .containsExactly("5000");
    }

    @Test
    void metadata() throws Exception {
        DatabaseMetaData meta = db.getMetaData();
        assertThat(rows(meta.getTables(null, "public", "shop\\_%", new String[] {"TABLE"}), "TABLE_NAME"))
                .containsExactly("shop_customers", "shop_orders");
        assertThat(rows(
                        meta.getColumns(null, null, "shop_customers", "%"),
                        "COLUMN_NAME",
                        "TYPE_NAME",
                        "DECIMAL_DIGITS",
                        "IS_NULLABLE"))
                .containsExactly("id|int4|0|NO", "name|text|0|YES", "credit|numeric|2|YES");
        assertThat(rows(meta.getPrimaryKeys(null, null, "shop_orders"), "COLUMN_NAME", "KEY_SEQ"))
                .containsExactly("id|1");
        assertThat(rows(meta.getIndexInfo(null, null, "shop_orders", false, false), "COLUMN_NAME"))
                .containsExactly("id");
        assertThat(rows(meta.getSchemas(), "TABLE_SCHEM")).contains("public");
        assertThat(rows(meta.getCatalogs())).containsExactly("millrace");
        assertThat(rows(meta.getImportedKeys(null, null, "shop_orders"))).isEmpty();
        assertThat(rows(meta.getFunctions(null, "public", "%"))).isEmpty();
        assertThat(rows(meta.getProcedures(null, null, "%"))).isEmpty();
        assertThat(rows(meta.getTypeInfo(), "TYPE_NAME")).contains("int4", "timestamptz");
        assertThat(meta.getSQLKeywords()).contains("limit");
        assertThat(meta.getMaxTableNameLength()).isEqualTo(63);
        assertThat(meta.getDefaultTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(db.isValid(30)).isTrue();
    }

    /** What Grafana's macros become, and the constructs by which its editor lists tables and columns. */
    @Test
    void grafana() throws Exception {
        assertThat(rows(db, """
                SELECT floor(extract(epoch from placed)/300)*300 AS "time", count(*) FROM shop_orders
                WHERE placed BETWEEN '2024-05-01T09:00:00Z' AND '2024-05-01T09:06:00.5Z' GROUP BY 1 ORDER BY 1""")).containsExactly("1714554000|25000", "1714554300|10000");
        assertThat(rows(db, "SELECT current_setting('server_version_num')::int/100"))
                .containsExactly("1400");
        assertThat(rows(db, "SELECT extversion FROM pg_extension")).isEmpty();
        String onPath = """
                quote_ident(table_schema) IN (SELECT CASE trim(parts[n]) WHEN '"$user"' THEN user ELSE trim(parts[n]) END
                FROM generate_series(array_lower(%1$s, 1), array_upper(%1$s, 1)) AS n, %1$s parts)""".formatted("string_to_array(current_setting('search_path'), ',')");
        assertThat(rows(db, "SELECT quote_ident(table_name) FROM information_schema.tables ORDER BY " + onPath + ", 1"))
                .contains("shop_orders");
        assertThat(rows(
                        db,
                        "SELECT quote_ident(column_name), data_type FROM information_schema.columns"
                                + " WHERE table_name = (parse_ident('public.kinds'))[array_length(parse_ident('public.kinds'), 1)] AND "
                                + onPath))
                .contains("ts|timestamp without time zone", "\"homeAddress\"|json");
    }

    @Test
    void aTransactionCanKeepItsEpoch() throws Exception {
        ServedTable stock = Shop.table(Shop.TABLES, "stock", "id INT", "n INT");
        Shop.put(stock, "{\"id\":1,\"n\":5}");
        stock.setEpoch(41L);
        db.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        db.setAutoCommit(false);
        assertThat(rows(db, "SELECT millrace_epoch('stock')")).containsExactly("41");
        Shop.put(stock, "{\"id\":1,\"n\":6}");
        stock.setEpoch(42L);
        assertThat(rows(db, "SELECT n FROM stock WHERE id = 1")).containsExactly("5");
        db.commit();
        assertThat(rows(db, "SELECT n, millrace_epoch() FROM stock")).containsExactly("6|42");
    }

    @Test
    void rowsAreComputedAsTheyAreFetched() throws Exception {
        db.setAutoCommit(false);
        try (Statement statement = db.createStatement()) {
            statement.setFetchSize(100);
            ResultSet huge = statement.executeQuery("SELECT a.id, b.id FROM shop_orders a, shop_orders b");
            rows(db, "DECLARE c CURSOR FOR SELECT id FROM shop_orders WHERE id > ? ORDER BY id", 9);
            rows(db, "MOVE 5 c");
            assertThat(rows(db, "FETCH 2 FROM c")).containsExactly("15", "16");
            for (int i = 0; i < 5_000; i++) {
                assertThat(huge.next()).isTrue();
            }
        }
        assertThat(error(db, "MOVE BACKWARD ALL IN c")).startsWith("0A000"); // the table may have changed
        db.commit();
        assertThat(error(db, "FETCH c")).startsWith("34000");
        assertThat(error(db, "SELECT 1")).startsWith("25P02");
        db.rollback();
        assertThat(rows(db, "SELECT 1")).containsExactly("1");
    }

    @Test
    void cancelAndTimeout() throws Exception {
        CompletableFuture<String> running = CompletableFuture.supplyAsync(() -> error(db, ENDLESS));
        Await.until("it is canceled", () -> {
            db.unwrap(PGConnection.class).cancelQuery();
            return running.isDone();
        });
        assertThat(running.get()).startsWith("57014").contains("user request");
        rows(db, "SET statement_timeout = 400");
        assertThat(error(db, "SELECT pg_sleep(600)")).startsWith("57014");
        // Its first rows are there at once; it is the wait for more that has to end.
        assertThat(
                        error(
                                db,
                                "SELECT repeat('x', 200) || n FROM generate_series(1, 1000000000000) n WHERE n < 20000 OR n % 7 = 8"))
                .contains("statement timeout");
        rows(db, "RESET statement_timeout");
        assertThat(rows(db, "SELECT 1")).containsExactly("1");
    }

    @Test
    void errorsSayWhatAndWhere() {
        assertThat(error(db, "SELECT 'é', count(*) FROM shop_order"))
                .startsWith("42P01")
                .contains("'shop_orders'", "Position: 27");
        assertThat(error(db, "SELECT nme FROM shop_customers"))
                .startsWith("42703")
                .contains("Position: 8");
        assertThat(error(db, "SELECT 1 FROM WHERE")).startsWith("42601").contains("Position: 15");
        assertThat(error(db, "SELECT name::int FROM shop_customers"))
                .startsWith("22P02")
                .contains("Ann");
        assertThat(error(db, "SELECT repeat('x', 200) || id, 1 / (id - 49999) FROM shop_orders"))
                .startsWith("22012");
        assertThat(error(db, "SELECT array_agg(n) FROM generate_series(1, 100000000) n"))
                .startsWith("53200");
        assertThat(error(db, "SELECT " + "(".repeat(200) + "1" + ")".repeat(200)))
                .startsWith("54000");
        assertThat(error(db, "SELECT id" + "::regclass::text".repeat(12) + " FROM (SELECT oid AS id FROM pg_class) c"))
                .startsWith("54000");

        for (String write : List.of(
                "DELETE FROM shop_orders",
                "DROP VIEW shop_orders",
                "WITH x AS (SELECT 1) DELETE FROM served_tables",
                "WITH x AS (DELETE FROM served_tables RETURNING *) SELECT * FROM x",
                "EXPLAIN ANALYZE DELETE FROM served_tables")) {
            assertThat(error(db, write)).startsWith("25006").contains("read-only");
        }
    }

    @Test
    void aPreparedLookupUsesTheKeyOfATableThatIsCreatedLater() throws Exception {
        try (Connection connection = Shop.connect("prepareThreshold=1");
                PreparedStatement lookup = connection.prepareStatement("SELECT v FROM late WHERE id = ?")) {
            lookup.setInt(1, 1);
            for (int v = 0; v < 2; v++) {
                assertThatThrownBy(lookup::executeQuery).hasMessageContaining("Table 'late' does not exist");
                ServedTable late = Shop.table(Shop.TABLES, "late", "id INT", "v INT");
                Shop.put(late, "{\"id\":2}");
                Shop.put(late, "{\"id\":1,\"v\":" + v + "}");

                assertThat(rows(lookup.executeQuery())).containsExactly(String.valueOf(v));
                assertThat(late.rowsVisited()).isOne();
                Shop.TABLES.remove("late");
            }
        }
    }

    @Test
    void aTableThatChangesItsColumns() throws Exception {
        Shop.put(Shop.table(Shop.TABLES, "moving", "id INT", "v INT"), "{\"id\":1,\"v\":2}");
        for (int i = 0; i < 7; i++) {
            assertThat(rows(db, "SELECT * FROM moving WHERE id = ?", 1)).containsExactly("1|2");
        }
        assertThat(rows(db, "TABLE moving")).containsExactly("1|2");
        ServedTable next = Shop.table(Shop.TABLES, "moving", "id INT", "v STRING");
        Shop.put(next, "{\"id\":1,\"v\":\"four\"}");
        assertThat(rows(db, "SELECT * FROM moving WHERE id = ?", 1)).containsExactly("1|four");
        assertThat(rows(db, "TABLE moving")).containsExactly("1|four");
    }

    @Test
    void subscriptions() throws Exception {
        ServedTable followed = Shop.table(Shop.TABLES, "followed", "id INT", "n INT");
        Shop.put(followed, "{\"id\":1,\"n\":5}");
        followed.setEpoch(7L);
        db.setAutoCommit(false);
        rows(db, "DECLARE c CURSOR FOR SUBSCRIBE followed");
        rows(db, "DECLARE news CURSOR FOR SUBSCRIBE TO followed WITH (SNAPSHOT = false)");
        followed.setEpoch(8L);
        Shop.put(followed, "{\"id\":1,\"n\":6}");
        followed.apply(new TableRecord("{\"id\":1}".getBytes(StandardCharsets.UTF_8), null, 0, 0, 0));
        assertThat(rows(db, "FETCH ALL c")).containsExactly("7|snapshot|1|5", "8|update|1|6", "8|delete|1|null");
        assertThat(rows(db, "FETCH news")).containsExactly("8|update|1|6");
        Shop.TABLES.remove("followed");
        assertThat(error(db, "FETCH c")).startsWith("40001");
    }

    @Test
    void aRowEntersAndLeavesAFilteredSubscription() throws SQLException {
        ServedTable carts = Shop.table(Shop.TABLES, "carts", "id INT", "customer STRING", "n INT");
        Shop.put(carts, "{\"id\":1,\"customer\":\"ann\",\"n\":1}");
        Shop.put(carts, "{\"id\":2,\"customer\":\"bob\",\"n\":2}");
        carts.setEpoch(1L);
        assertThat(error(db, "SUBSCRIBE (SELECT * FROM carts WHERE n = 1 OR n = 2)"))
                .startsWith("0A000");
        db.setAutoCommit(false);
        rows(db, "DECLARE c CURSOR FOR SUBSCRIBE (SELECT n, id FROM carts WHERE customer = ? AND n < 9)", "ann");
        Shop.put(carts, "{\"id\":2,\"customer\":\"bob\",\"n\":3}");
        Shop.put(carts, "{\"id\":2,\"customer\":\"ann\",\"n\":4}");
        Shop.put(carts, "{\"id\":2,\"customer\":\"ann\",\"n\":5}");
        byte[] key = "{\"id\":1}".getBytes(StandardCharsets.UTF_8);
        byte[] outside = "{\"id\":1,\"customer\":\"ann\",\"n\":9}".getBytes(StandardCharsets.UTF_8);
        carts.apply(new TableRecord(key, outside, 0, 0, 0));
        carts.apply(new TableRecord(key, null, 0, 0, 0));
        assertThat(rows(db, "FETCH ALL c"))
                .containsExactly("1|snapshot|1|1", "1|insert|4|2", "1|update|5|2", "1|delete|null|1");
        Shop.TABLES.remove("carts");
    }

    @Test
    void namesOfTablesAndSettingsCanBeParameters() throws SQLException {
        assertThat(rows(db, "SELECT current_setting(?::varchar), current_setting(?, true)", "timezone", "none"))
                .containsExactly(rows(db, "SHOW TimeZone").get(0) + "|null");
        rows(db, "PREPARE named AS SELECT relname FROM pg_class WHERE oid = CAST($1 AS REGCLASS)");
        assertThat(rows(db, "EXECUTE named('shop_orders')")).containsExactly("shop_orders");
    }

    @Test
    void aParameterCanStandWhereNullIsRefused() throws SQLException {
        String sql = "SELECT json_build_object(?, 1), format('%I', ?), jsonb_set('{}', ARRAY[?], '1')";
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            assertThat(statement.getMetaData().getColumnCount()).isEqualTo(3);
        }
        assertThat(rows(db, sql, "a", "B", "c")).containsExactly("{\"a\" : 1}|\"B\"|{\"c\": 1}");
        assertThat(error(db, "SELECT json_build_object(NULL::text, 1)")).contains("must not be NULL");
    }

    @Test
    void aSubscriptionEndsWithItsClient() throws Exception {
        PGConnection driver = db.unwrap(PGConnection.class);
        String name = "millrace-sql-" + driver.getBackendPID();
        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(driver.getCopyAPI()
                        .copyOut("COPY (SUBSCRIBE shop_customers) TO STDOUT")
                        .readFromCopy())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("\\N\tsnapshot\t1\tAnn\t10.50\n");
        db.abort(Runnable::run);
        Await.until("its thread ends", () -> !thread.isAlive());
    }

    @Test
    void manyConnectionsAtOnce() throws Exception {
        List<Connection> all = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try {
            assertThatThrownBy(() -> {
                        while (all.size() < 600) {
                            all.add(Shop.connect("sslmode=disable"));
                        }
                    })
                    .hasMessageContaining("500 connections");
            List<Future<List<String>>> answers = IntStream.range(0, all.size())
                    .mapToObj(i -> threads.submit(() -> rows(
                            all.get(i), "SELECT " + (i < 24 ? "max(id)" : "id") + " FROM shop_orders WHERE id = ?", i)))
                    .toList();
            for (int i = 0; i < answers.size(); i++) {
                assertThat(answers.get(i).get()).containsExactly("" + i);
            }
        } finally {
            threads.shutdown();
            for (Connection connection : all) {
                connection.close();
            }
        }
    }

    @Test
    void aSumKeepsThePlacesOfWhatItIsCombinedWith() throws SQLException {
        assertThat(rows(db, "SELECT coalesce(sum(credit), 0.125) FROM shop_customers WHERE id < 0"))
                .containsExactly("0.125");
    }
}
