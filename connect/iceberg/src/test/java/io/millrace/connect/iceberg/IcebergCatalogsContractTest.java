package io.millrace.connect.iceberg;

import io.millrace.connect.testkit.StallingProxy;
import io.millrace.testkit.PostgresServer;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class IcebergCatalogsContractTest {
    @Nested
    class Rest extends IcebergKeyedContractTest {
        private CatalogServer server;

        @BeforeEach
        void startServer() throws Exception {
            server = new CatalogServer(warehouse);
        }

        @AfterEach
        void stopServer() throws Exception {
            awaitStop();
            server.close();
        }

        @Override
        Map<String, String> catalog() {
            return server.options();
        }

        @Override
        Table load() {
            return server.load("t");
        }

        @Override
        protected Map<String, String> through(StallingProxy proxy) {
            return Map.of("uri", proxy.before(server.uri()), "rest.client.socket-timeout-ms", "3000");
        }
    }

    @Nested
    @Tag("programs")
    class Jdbc extends IcebergKeyedContractTest {
        private final JdbcCatalog reader = new JdbcCatalog();
        private PostgresServer server;

        @BeforeEach
        void startServer() throws Exception {
            server = PostgresServer.start();
            Map<String, String> settings = new HashMap<>(catalog());
            settings.put(CatalogProperties.FILE_IO_IMPL, TableFiles.class.getName());
            settings.put("jdbc.schema-version", "V1");
            reader.initialize("lake", settings);
        }

        @AfterEach
        void stopServer() throws Exception {
            awaitStop();
            if (server != null) {
                reader.close();
                server.close();
            }
        }

        @Override
        Map<String, String> catalog() {
            return Map.of(
                    "catalog-type",
                    "jdbc",
                    "uri",
                    server.jdbcUrl(),
                    "jdbc.user",
                    PostgresServer.USER,
                    "warehouse",
                    warehouse.toString());
        }

        @Override
        Table load() {
            return reader.loadTable(TableIdentifier.of("default", "t"));
        }

        @Override
        protected Map<String, String> through(StallingProxy proxy) {
            return Map.of("uri", proxy.before(server.jdbcUrl()), "jdbc.socketTimeout", "3");
        }
    }
}
