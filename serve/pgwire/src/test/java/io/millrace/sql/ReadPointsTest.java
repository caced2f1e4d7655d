package io.millrace.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hidden columns, NULL keys and read points, as a client of the SQL port sees them. */
class ReadPointsTest {
    private final Map<String, Duration> lags = new ConcurrentHashMap<>();
    private final ServedTables tables = Shop.tables(lags);
    private final SqlEndpoint endpoint =
            new SqlEndpoint(HttpAddress.onThisMachine(0), tables, 128 << 20, socket -> true);

    @AfterEach
    void close() {
        endpoint.close();
    }

    @Test
    void hiddenColumnsAreNotShownAndSubscribersGetAnOpaqueKey() throws SQLException {
        ServedTable table = Shop.table(tables, "twins", "$n BIGINT", "city STRING");
        Shop.put(table, "{\"city\":\"Oslo\",\"$n\":1}");
        Shop.put(table, "{\"city\":\"Oslo\",\"$n\":2}");
        try (Connection connection = Shop.connect(endpoint, "")) {
            assertThat(Shop.rows(connection, "SELECT * FROM twins")).containsExactly("Oslo", "Oslo");
            assertThat(Shop.rows(connection, "SHOW TABLES")).containsExactly("twins|(hidden)");
            assertThat(Shop.rows(
                            connection,
                            "SELECT column_name FROM information_schema.columns WHERE table_name = 'twins'"))
                    .containsExactly("city");
            connection.setAutoCommit(false);
            Shop.rows(connection, "DECLARE c CURSOR FOR SUBSCRIBE twins");
            List<String> snapshot = Shop.rows(connection, "FETCH 2 FROM c");
            assertThat(snapshot)
                    .doesNotHaveDuplicates()
                    .allMatch(row -> row.matches("null.snapshot.[0-9a-f]{32}.Oslo"));
            table.apply(new TableRecord("{\"$n\":2}".getBytes(UTF_8), null, 0, 0, 0));
            assertThat(Shop.rows(connection, "FETCH 1 FROM c"))
                    .containsExactly(snapshot.get(1).replace("snapshot", "delete"));
        }
    }

    @Test
    void aTableThatIsBehindItsTopicIsStale() {
        ServedTable slow = Shop.table(tables, "slow", "k INT");
        lags.put(slow.descriptor().topic(), Duration.ofSeconds(11));
        lags.put(Shop.table(tables, "quick", "k INT").descriptor().topic(), Duration.ofSeconds(9));
        assertThat(endpoint.queries()
                        .answer("SELECT count(*) FROM slow, quick", 1, false)
                        .warnings())
                .isEqualTo(tables.staleness(slow))
                .singleElement()
                .asString()
                .startsWith("Table slow is stale: this server is more than 10 seconds behind");
    }

    @Test
    void aNullKeyIsARowOfItsOwn() throws SQLException {
        ServedTable table = Shop.table(tables, "totals", "country STRING", "n INT");
        Shop.put(table, "{\"country\":null,\"n\":1}");
        Shop.put(table, "{\"country\":\"null\",\"n\":2}");
        Shop.put(table, "{\"country\":null,\"n\":3}");
        try (Connection connection = Shop.connect(endpoint, "")) {
            assertThat(Shop.rows(connection, "SELECT n FROM totals WHERE country IS NULL"))
                    .containsExactly("3");
            assertThat(Shop.rows(connection, "SELECT n FROM totals WHERE country = 'null'"))
                    .containsExactly("2");
        }
    }

    @Test
    void eachStatementAsksOnceForItsPointAndPassesOnTheWarnings() throws SQLException {
        ServedTable table = Shop.table(tables, "totals", "k INT", "n INT");
        Shop.table(tables, "other", "k INT");
        Shop.put(table, "{\"k\":1,\"n\":1}");
        Map<String, TableMoment> earlier = tables.moment(tables.all());
        Shop.put(table, "{\"k\":1,\"n\":2}");
        List<String> asked = new CopyOnWriteArrayList<>();
        tables.setReadPoints((wanted, includeAcknowledged) -> {
            asked.add(wanted.size() + " " + includeAcknowledged);
            return new ReadPoint(earlier, List.of("totals is stale"));
        });
        try (Connection connection = Shop.connect(endpoint, "");
                Statement statement = connection.createStatement()) {
            assertThat(Shop.rows(connection, "SELECT n FROM totals WHERE k = ?", 1))
                    .containsExactly("1");
            statement.execute("SET millrace.read_your_writes = on");
            assertThat(Shop.rows(statement.executeQuery("SELECT sum(n) FROM totals")))
                    .containsExactly("1");
            assertThat(statement.getWarnings().getMessage()).isEqualTo("totals is stale");
            statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE totals; TABLE other; COMMIT");
            assertThat(asked).containsExactly("1 false", "1 true", "2 true");
            assertThat(endpoint.queries().answer("TABLE totals", 1, true).warnings())
                    .containsExactly("totals is stale");
            tables.setReadPoints((wanted, includeAcknowledged) -> {
                throw new MillraceException(ErrorCode.UNAVAILABLE, "no point in time");
            });
            assertThat(Shop.error(connection, "TABLE totals"))
                    .startsWith("55000")
                    .contains("no point in time");
        }
    }
}
