package io.millrace.connect.testkit;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.testkit.Await;
import io.millrace.testkit.MariaDbServer;
import io.millrace.testkit.PostgresServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

@Tag("programs")
@Tag("extended")
class CdcContractTest {
    @Nested
    class Postgres extends OfDatabase {
        private PostgresServer server;

        @BeforeEach
        void startServer() throws Exception {
            server = PostgresServer.start("wal_level=logical");
        }

        @AfterEach
        void stopServer() throws Exception {
            if (server != null) {
                server.close();
            }
        }

        @Override
        protected String connector() {
            return "postgres-cdc";
        }

        @Override
        Map<String, String> login() {
            return Map.of(
                    "port",
                    "" + server.port(),
                    "username",
                    PostgresServer.USER,
                    "password",
                    "any",
                    "database-name",
                    "postgres");
        }

        @Override
        String execute(String sql) throws Exception {
            return server.execute(sql);
        }

        @Override
        void discardLog() throws Exception {
            Await.until(
                    "the slot is dropped",
                    () -> execute(
                                    "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE NOT active")
                            .equals("1"));
        }
    }

    @Nested
    class MariaDb extends OfDatabase {
        private MariaDbServer server;

        @BeforeEach
        void startServer() throws Exception {
            server = MariaDbServer.start("--log-bin", "--binlog-format=ROW", "--server-id=1");
        }

        @AfterEach
        void stopServer() throws Exception {
            if (server != null) {
                server.close();
            }
        }

        @Override
        protected String connector() {
            return "mysql-cdc";
        }

        @Override
        Map<String, String> login() throws Exception {
            return Map.of(
                    "port",
                    "" + server.port(),
                    "username",
                    MariaDbServer.USER,
                    "password",
                    MariaDbServer.PASSWORD,
                    "database-name",
                    execute("SELECT DATABASE()"));
        }

        @Override
        String execute(String sql) throws Exception {
            return server.execute(sql);
        }

        @Override
        void discardLog() throws Exception {
            server.restart();
            execute("RESET MASTER TO 100");
        }
    }

    abstract static class OfDatabase extends SourceContract {
        private EmbeddedBroker broker;

        @BeforeEach
        void startBroker() {
            broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
            System.setProperty(DefaultBroker.PROPERTY, broker.bootstrapServers());
        }

        @AfterEach
        void stopBroker() {
            broker.close();
        }

        abstract Map<String, String> login() throws Exception;

        abstract String execute(String sql) throws Exception;

        abstract void discardLog() throws Exception;

        @Override
        protected String table(Map<String, String> options, String moreColumns) {
            return super.table(options, ", id INT PRIMARY KEY NOT ENFORCED" + moreColumns);
        }

        @Override
        protected Map<String, String> create(String name) throws Exception {
            execute("CREATE TABLE t (id serial PRIMARY KEY, sent bigint, amount bigint)");
            Map<String, String> options = new HashMap<>(login());
            options.putAll(Map.of("connector", connector(), "hostname", "127.0.0.1", "table-name", "t"));
            return options;
        }

        @Override
        protected void append(String name, List<List<Event>> events) throws Exception {
            execute("INSERT INTO t (sent, amount) VALUES "
                    + events.stream()
                            .flatMap(List::stream)
                            .map(event -> "(" + event.sent() + "," + event.amount() + ")")
                            .collect(Collectors.joining(",")));
        }

        @Override
        protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception {
            append(name, List.of(lost));
            discardLog();
            append(name, List.of(later));
            return true;
        }

        @Override
        protected void deleteFailingRow(String name, long amount) throws Exception {
            execute("DELETE FROM t WHERE amount = " + amount);
        }

        @Override
        protected boolean closesGaps() {
            return true;
        }
    }
}
