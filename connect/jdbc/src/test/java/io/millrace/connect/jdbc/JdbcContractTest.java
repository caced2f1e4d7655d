package io.millrace.connect.jdbc;

import io.millrace.connect.testkit.KeyedSinkContract;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SourceContract;
import io.millrace.connect.testkit.StallingProxy;
import io.millrace.engine.NativePipeline;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("programs")
@ExtendWith(TestDatabase.Stop.class)
class JdbcContractTest {
    private static Map<String, String> createTable(TestDatabase database, String name, String columns)
            throws Exception {
        database.execute("CREATE TABLE " + name + " (" + columns + ")");
        Map<String, String> options = database.options();
        options.putAll(Map.of("connector", "jdbc", "table-name", name));
        return options;
    }

    @Nested
    class Reading extends SourceContract {
        @Override
        protected String connector() {
            return "jdbc";
        }

        @Override
        protected Map<String, String> create(String name) throws Exception {
            return createTable(
                    TestDatabase.POSTGRES, "of_" + name, "id serial PRIMARY KEY, sent bigint, amount bigint");
        }

        @Override
        protected void append(String name, List<List<Event>> events) throws Exception {
            for (List<Event> part : events) {
                for (int from = 0; from < part.size(); from += 3_000) {
                    TestDatabase.POSTGRES.execute("INSERT INTO of_" + name + " (sent, amount) VALUES "
                            + part.stream()
                                    .skip(from)
                                    .limit(3_000)
                                    .map(event -> "(" + event.sent() + "," + event.amount() + ")")
                                    .collect(Collectors.joining(",")));
                }
            }
        }

        @Override
        protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) {
            return false;
        }
    }

    @Nested
    class Postgres extends Writing {
        Postgres() {
            super(TestDatabase.POSTGRES, "3");
        }
    }

    @Nested
    class MariaDb extends Writing {
        MariaDb() {
            super(TestDatabase.MARIADB, "3000");
        }
    }

    abstract static class Writing extends KeyedSinkContract implements KillContract {
        private final TestDatabase database;
        private final String timeout;
        private String url = "";

        Writing(TestDatabase database, String timeout) {
            this.database = database;
            this.timeout = timeout;
        }

        @Override
        protected String connector() {
            return "jdbc";
        }

        @Override
        protected Map<String, String> create(String name) throws Exception {
            Map<String, String> options = createTable(
                    database,
                    "of_" + name,
                    "a varchar(20), b varchar(20), v varchar(20) CHECK (v <> 'no'), PRIMARY KEY (a, b)");
            url = options.get("url");
            return options;
        }

        @Override
        protected List<String> storedRows(Map<String, String> options) throws Exception {
            List<String> rows = new ArrayList<>();
            try (var connection = DriverManager.getConnection(
                            url.replace("jdbc:mysql:", "jdbc:mariadb:"),
                            options.get("username"),
                            options.get("password"));
                    var statement = connection.createStatement();
                    ResultSet found = statement.executeQuery(
                            "SELECT concat_ws(' ', a, b, v) FROM " + options.get("table-name"))) {
                while (found.next()) {
                    rows.add(found.getString(1));
                }
            }
            return rows;
        }

        @Override
        protected Map<String, String> through(StallingProxy proxy) {
            return Map.of("url", proxy.before(url) + (url.contains("?") ? "&" : "?") + "socketTimeout=" + timeout);
        }

        @Override
        protected Map<String, String> escaping() {
            return Map.of();
        }

        @Override
        protected String refusedValue() {
            return "\"no\"";
        }

        @Override
        protected void loseRows(String name) throws Exception {
            database.execute("TRUNCATE TABLE of_" + name);
        }

        @Override
        public Log createLog(Path folder) throws Exception {
            return new Log(
                    createTable(database, "numbered", "n int"), true, () -> database.rows("SELECT n FROM numbered"));
        }

        @ParameterizedTest
        @CsvSource(
                delimiter = '|',
                value = {
                    "wider | ALTER TABLE of_wider ADD note text",
                    "parent | CREATE TABLE child (a varchar(20), b varchar(20), FOREIGN KEY (a, b) REFERENCES of_parent (a, b) ON DELETE CASCADE)"
                })
        void aRefusedUpdateDeletesNoDataOfOthers(String name, String statement) throws Exception {
            Map<String, String> options = create(name);
            database.execute(statement);
            try (NativePipeline pipeline = start(copyTo(options))) {
                send("k", "1", "1");
                awaitRows(pipeline, options, "k 1 1");
                send("k", "1", refusedValue());
                send("k", "2", "2");
                awaitRows(pipeline, options, "k 1 1", "k 2 2");
            }
        }
    }
}
