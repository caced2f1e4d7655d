package io.millrace.app.manual;

import static io.millrace.app.manual.ScenarioRun.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The examples with PostgreSQL. Their users have only the privileges that the manual asks for. */
final class DatabaseScenarios {
    private static final String CUSTOMERS = """
            CREATE TABLE customers (id bigint PRIMARY KEY, name text, city text, country text);
            INSERT INTO customers VALUES (1, 'Aino', 'Turku', 'FI'), (2, 'Bjarne', 'Oslo', 'NO'), (3, 'Kari', 'Oslo', 'NO');
            """;

    private DatabaseScenarios() {}

    static void cdcReference(ScenarioRun run) throws Exception {
        PostgresServer server = start(run, "millrace LOGIN REPLICATION");
        Connection shop = createDatabase(run, server, "shop", "millrace", CUSTOMERS);

        run.deploy(
                "cdc_cities", run.next().replace("db.example.com", "127.0.0.1").withOption("port", server.port()));
        run.awaitRows("cities", "Oslo|2", "Turku|1");
        execute(shop, "DELETE FROM customers WHERE id = 2");
        run.awaitRows("cities", "Oslo|1", "Turku|1");
        assertThat(run.psql("SELECT id, name FROM customers ORDER BY id")).containsExactly("1|Aino", "3|Kari");

        run.millrace("stop", "cities");
        eventually(() -> assertThat(run.millrace("cleanup", "--dry-run")).contains("Would remove"));
        run.shell(run.next());
        awaitRows(shop, "pg_replication_slots");
        awaitRows(shop, "pg_publication");
    }

    static void importReference(ScenarioRun run) throws Exception {
        PostgresServer server = start(run, "millrace LOGIN REPLICATION");
        Connection shop = createDatabase(
                run,
                server,
                "shop",
                "millrace",
                CUSTOMERS + "CREATE SCHEMA sales; CREATE TABLE sales.orders (id int PRIMARY KEY)");
        Path project = Files.createTempDirectory("imported");
        Files.writeString(
                project.resolve("shop.sql"),
                run.next()
                        .replace("db.example.com", "127.0.0.1")
                        .withOption("port", server.port())
                        .text());
        assertThat(run.millrace("import", project.toString())).contains("2 tables");

        execute(shop, "ALTER TABLE customers DROP city");
        assertThat(run.shell(run.next()
                        .replace("my-project", project.toString())
                        .replace("ci@localhost/migrated", "millrace@127.0.0.1:" + server.port() + "/shop")))
                .contains("- TABLE customers: city text");
    }

    static void jdbc(ScenarioRun run) throws Exception {
        PostgresServer server = start(run, "shop LOGIN");
        String address = "127.0.0.1:" + server.port();
        Connection shop = createDatabase(run, server, "shop", "shop", CUSTOMERS + """
                CREATE TABLE countries AS SELECT 'FI' AS code, 'Finland' AS name;
                CREATE TABLE named_orders (id bigint PRIMARY KEY, country text);
                """);

        run.deploy("jdbc_orders", run.next().replace("db.example.com", address));
        awaitRows(shop, "named_orders", "(2,Finland)");

        String catalog = run.next().replace("db.example.com:5432", address).text();
        assertThat(run.sql(catalog + "SELECT * FROM customer_count;")).containsSubsequence("customers", "3");
    }

    private static PostgresServer start(ScenarioRun run, String role) throws Exception {
        PostgresServer server = run.closeLater(PostgresServer.start("wal_level=logical"));
        server.execute("CREATE ROLE " + role);
        return server;
    }

    private static Connection createDatabase(
            ScenarioRun run, PostgresServer server, String name, String owner, String tables) throws Exception {
        server.execute("CREATE DATABASE " + name + " OWNER " + owner);
        Connection database = run.closeLater(
                DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + server.port() + "/" + name, owner, ""));
        execute(database, tables);
        return database;
    }

    private static void execute(Connection database, String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void awaitRows(Connection database, String table, String... expected) throws Exception {
        eventually(() -> {
            List<String> rows = new ArrayList<>();
            try (Statement statement = database.createStatement();
                    ResultSet result = statement.executeQuery("SELECT t::text FROM " + table + " AS t")) {
                while (result.next()) {
                    rows.add(result.getString(1));
                }
            }
            assertThat(rows).as(table).containsExactlyInAnyOrder(expected);
        });
    }
}
