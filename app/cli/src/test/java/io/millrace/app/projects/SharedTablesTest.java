package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Views of the real server that share the tables of a PostgreSQL database. */
@Tag("slow")
@Tag("programs")
class SharedTablesTest {
    private static final String OPTIONS = """
            WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%d', 'username' = '%s', 'password' = '',
              'database-name' = 'postgres', 'table-name' = '%s');
            """;

    private final Map<String, String> views = new TreeMap<>();

    @TempDir
    private Path folder;

    private PostgresServer postgres;
    private Server server;

    @BeforeEach
    void start() throws Exception {
        postgres = PostgresServer.start("wal_level=logical");
        postgres.execute("""
                CREATE TABLE shops (id int PRIMARY KEY, region int);
                INSERT INTO shops SELECT i, i % 5 FROM generate_series(0, 99) i;
                CREATE TABLE orders (id int PRIMARY KEY, shop int, cents int, rating numeric(4, 1));
                INSERT INTO orders SELECT i, i % 90, i * 31 % 1000, i % 5 FROM generate_series(1, 20000) i""");
        Files.writeString(
                folder.resolve("tables.sql"),
                "SET 'table.sql-dialect' = 'postgres';\nCREATE TABLE shops (id int PRIMARY KEY, region int) "
                        + OPTIONS.formatted(postgres.port(), PostgresServer.USER, "shops")
                        + "CREATE TABLE orders (id int PRIMARY KEY, shop int, cents int, rating numeric(4, 1)) "
                        + OPTIONS.formatted(postgres.port(), PostgresServer.USER, "orders"));
        save(
                "by_region",
                "SELECT s.region AS k, sum(o.cents) AS v FROM orders o JOIN shops s ON s.id = o.shop GROUP BY 1");
        save(
                "by_shop",
                "SELECT s.id AS k, count(o.id) AS v FROM shops s LEFT JOIN orders o ON o.shop = s.id GROUP BY 1");
        save("ratings", "SELECT shop AS k, max(rating) AS v FROM orders GROUP BY 1");
        server = new Server(folder, 0);
        awaitViews();
    }

    @AfterEach
    void stop() throws Exception {
        try {
            if (server != null) {
                server.close();
            }
        } finally {
            postgres.close();
        }
    }

    @Test
    void aTableIsStoredOnceThroughStopsEditsAndKills() throws Exception {
        server.awaitSharedTables(2);
        server.post("/api/pipelines/by_region/stop");
        Await.until(
                "the view is stopped",
                () -> server.get("/api/pipelines/by_region")
                        .path("state")
                        .asText()
                        .equals("stopped"));
        postgres.execute(
                "UPDATE orders SET cents = cents + 400, shop = shop + 1 WHERE id % 3 = 0; DELETE FROM orders WHERE id % 10 = 0");
        server.post("/api/pipelines/by_region/start");
        save(
                "cheap",
                "SELECT s.region AS k, count(*) AS v FROM shops s JOIN orders o ON o.cents / 10 = s.id GROUP BY 1");
        save(
                "by_shop",
                "SELECT s.id AS k, count(o.id) AS v FROM shops s LEFT JOIN orders o ON o.shop = s.id AND o.cents > 900 GROUP BY 1");
        awaitViews();
        server.awaitSharedTables(2);

        postgres.execute("UPDATE shops SET region = region + 1 WHERE id % 2 = 0; DELETE FROM orders WHERE shop < 7");
        restartAround("DELETE FROM shops WHERE id = 50; UPDATE orders SET shop = 95 WHERE id % 101 = 0");
        server.awaitSharedTables(2);
        assertThat(server.log()).doesNotContain("error:", "from scratch");
    }

    @Test
    void updatesOfOtherColumnsShareAnEpochAndSurviveAKill() throws Exception {
        long before = epochs("by_region");
        long ofReader = epochs("ratings");
        for (int id = 1; id <= 10; id++) {
            postgres.execute("UPDATE orders SET rating = 10 + id WHERE id = " + id);
            awaitViews();
        }
        Await.until("the status has the reader's epochs", () -> epochs("ratings") >= ofReader + 10);
        assertThat(epochs("by_region")).isLessThan(before + 10);
        long omitting = epochs("by_region");
        postgres.execute("UPDATE orders SET rating = 25 WHERE id = 1");
        Await.until("an epoch records the update, although nothing else comes", () -> epochs("by_region") > omitting);

        postgres.execute("UPDATE orders SET cents = cents + 1 WHERE id <= 5");
        awaitViews();
        postgres.execute("UPDATE orders SET rating = 30 WHERE id <= 10");
        awaitViews();
        restartAround("UPDATE orders SET shop = shop + 1 WHERE id <= 10");
        assertThat(server.log()).doesNotContain("error:", "from scratch");
    }

    /** One commit of the stream has batches for each partition. */
    @Test
    void aTableWithSeveralPartitionsSurvivesAKill() throws Exception {
        postgres.execute(
                "CREATE TABLE visits (id int PRIMARY KEY, shop int); INSERT INTO visits SELECT i, i % 7 FROM generate_series(1, 500) i");
        Files.writeString(
                folder.resolve("visits.sql"),
                "SET 'table.sql-dialect' = 'postgres';\nCREATE TABLE visits (id int PRIMARY KEY, shop int) "
                        + OPTIONS.formatted(postgres.port(), PostgresServer.USER, "visits")
                                .replace("WITH (", "WITH ('log.partitions' = '3', "));
        save("visitors", "SELECT s.region AS k, sum(v.id) AS v FROM visits v JOIN shops s ON s.id = v.shop GROUP BY 1");
        awaitViews();
        postgres.execute("UPDATE visits SET shop = shop + 1 WHERE id % 2 = 0; DELETE FROM visits WHERE id % 9 = 0");
        awaitViews();
        restartAround("UPDATE visits SET shop = 0 WHERE id % 5 = 0");
        server.awaitSharedTables(3);
        assertThat(server.log()).doesNotContain("error:", "from scratch");
    }

    /** Kills the server, changes the database meanwhile, and waits until the views have that. */
    private void restartAround(String change) throws Exception {
        server.close();
        postgres.execute(change);
        server = new Server(folder, server.brokerPort());
        awaitViews();
    }

    private long epochs(String view) throws Exception {
        return server.get("/api/pipelines/" + view).path("epochs").asLong();
    }

    @Test
    void allCpuTimeHasAPartAndAQuietStreamTakesLittle() throws Exception {
        Await.until("each part has worked", () -> {
            Map<String, Double> seconds = cpuSeconds();
            return Stream.of("pipelines", "feeds", "shared_tables", "broker", "control", "jvm")
                    .allMatch(part -> seconds.getOrDefault(part, 0.0) > 0);
        });
        double before = cpuSeconds().get("feeds");
        Thread.sleep(5_000);
        assertThat(cpuSeconds().get("feeds") - before).isLessThan(0.25);
    }

    private Map<String, Double> cpuSeconds() throws Exception {
        Map<String, Double> seconds = new TreeMap<>();
        server.get("/api/cpu")
                .at("/cpu/parts")
                .forEach(part -> seconds.put(
                        part.path("name").asText(), part.path("seconds").asDouble()));
        return seconds;
    }

    @Test
    void aValueThatCannotBeDecodedFailsOnlyItsReaders() throws Exception {
        postgres.execute("UPDATE orders SET rating = 'NaN', cents = cents + 1 WHERE id = 7");
        String failing = views.remove("ratings");
        for (int start = 0; start < 2; start++) {
            awaitViews();
            Await.until(
                    "the read fails",
                    Server.LIMIT,
                    () -> server.ask("SELECT * FROM ratings").contains("because 1 row fails"));
            server.close();
            server = new Server(folder, server.brokerPort());
        }
        postgres.execute("UPDATE orders SET rating = 9.5 WHERE id = 7");
        views.put("ratings", failing);
        awaitViews();
    }

    private void save(String view, String query) throws IOException {
        views.put(view, query);
        Files.writeString(
                folder.resolve(view + ".sql"),
                "SET 'table.sql-dialect' = 'postgres'; CREATE MATERIALIZED VIEW " + view + " AS " + query + ";");
    }

    private void awaitViews() throws Exception {
        for (Map.Entry<String, String> view : views.entrySet()) {
            String digest = "SELECT string_agg(k::text || '=' || v::text, ' ' ORDER BY k) FROM (%s) t";
            String expected =
                    postgres.execute(digest.formatted(view.getValue())).strip();
            Await.until(
                    view.getKey() + " equals its query",
                    Server.LIMIT,
                    () -> server.ask(digest.formatted("SELECT * FROM " + view.getKey()))
                            .equals(expected));
        }
    }
}
