package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many random views load a table of wide rows together, with several times the heap between them, and through a kill. {@code -Doracle.from} is the
 * seed.
 */
@Tag("slow")
@Tag("extended")
@Tag("isolated")
@Tag("programs")
class ManyViewsTest {
    private static final long HEAP_BYTES = 512L << 20;
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx" + HEAP_BYTES, "-Xmn128m", "-XX:-UseSerialGC", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=4");
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int VIEWS = 16;
    private static final int ROWS = 50_000;

    /** Each reads the columns {@code id}, {@code g} and {@code body} of its input, and gives the same. */
    private static final List<String> STEPS = List.of(
            "SELECT id, g, body FROM @ t WHERE id % # > 0",
            "SELECT id, (g + #) % 1000 AS g, body || 'x' AS body FROM @ t",
            "SELECT t.id, k.g, t.body FROM @ t JOIN kinds k ON k.id = t.g",
            "SELECT id / # AS id, min(g) AS g, max(body) AS body FROM @ t GROUP BY 1",
            "SELECT DISTINCT ON (id / #) id, g, body FROM @ t ORDER BY id / #, id DESC");

    @TempDir
    private Path folder;

    @Test
    void allViewsLoadWithinOneHeap() throws Exception {
        List<String> queries = queries(new Random(Long.getLong("oracle.from", 1)));
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute("""
        CREATE TABLE kinds (id int PRIMARY KEY, g int); INSERT INTO kinds SELECT i, i * 7 %% 1000 FROM generate_series(0, 999) i;
        CREATE TABLE wide (id int PRIMARY KEY, g int, body text COLLATE "C");
        INSERT INTO wide SELECT i, i %% 1000, repeat(md5(i::text), 60) FROM generate_series(1, %d) i""".formatted(ROWS));
            Files.writeString(folder.resolve("views.sql"), project(postgres, queries));

            int brokerPort;
            try (Server server = new Server(folder, 0, JVM_OPTIONS)) {
                brokerPort = server.brokerPort();
                awaitLoaded(server, VIEWS / 3);
            }
            postgres.execute(
                    "UPDATE wide SET g = (g + 1) % 1000 WHERE id % 97 = 0; DELETE FROM wide WHERE id % 101 = 0");

            try (Server server = new Server(folder, brokerPort, JVM_OPTIONS)) {
                awaitLoaded(server, VIEWS);
                for (int view = 0; view < VIEWS; view++) {
                    String path = "/api/tables/view" + view + "?wait=true";
                    Await.until(
                            "the view is current", LIMIT, () -> server.get(path).has("rows"));
                    assertThat(server.get(path).at("/rows/0/digest").asText())
                            .as(queries.get(view))
                            .isEqualTo(postgres.execute(queries.get(view)).strip());
                }
            }
        }
    }

    private static List<String> queries(Random random) {
        List<String> queries = new ArrayList<>(List.of("SELECT count(DISTINCT body)::text AS digest FROM wide"));
        while (queries.size() < VIEWS) {
            String rows = "wide";
            for (int steps = 1 + random.nextInt(2); steps > 0; steps--) {
                rows = "("
                        + STEPS.get(random.nextInt(STEPS.size()))
                                .replace("#", Integer.toString(2 + random.nextInt(8)))
                                .replace("@", rows)
                        + ")";
            }
            queries.add("SELECT count(*) || ' ' || sum(id::bigint * (g + ascii(body))) AS digest FROM " + rows + " t");
        }
        return queries;
    }

    private static String project(PostgresServer postgres, List<String> queries) {
        StringBuilder sql = new StringBuilder("SET 'table.sql-dialect' = 'postgres';\n");
        for (String table : List.of("kinds", "wide")) {
            sql.append("""
        CREATE TABLE %1$s (id int PRIMARY KEY, g int%2$s) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%3$d',
          'username' = '%4$s', 'password' = '', 'database-name' = 'postgres', 'table-name' = '%1$s');
        """.formatted(
                            table, table.equals("wide") ? ", body text" : "", postgres.port(), PostgresServer.USER));
        }
        for (int view = 0; view < queries.size(); view++) {
            sql.append("CREATE MATERIALIZED VIEW view" + view + " AS " + queries.get(view) + ";\n");
        }
        return sql.toString();
    }

    private static void awaitLoaded(Server server, int views) throws Exception {
        Await.until(views + " views are loaded", LIMIT, () -> {
            server.assertAlive();
            assertThat(server.log()).doesNotContain("error:", "OutOfMemoryError", " is full");
            return server.get("/api/pipelines")
                            .path("pipelines")
                            .valueStream()
                            .filter(each -> each.path("state").asText().equals("running")
                                    && !each.path("catchingUp").asBoolean(true))
                            .count()
                    >= views;
        });
    }
}
