package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Views that read different columns of one table, which is large enough for them to share its rows. */
@Tag("slow")
class SharedRowsTest {
    private static final int ROWS = 40_000;
    /** What one copy of the narrowest reader would take. */
    private static final long COPY_BYTES = 40L * ROWS;

    private final Map<String, String> views = new TreeMap<>();

    @TempDir
    private Path folder;

    private Server server;

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void readersKeepNoCopyThroughChangesEditsAndKills() throws Exception {
        Files.writeString(
                folder.resolve("orders.sql"),
                "SET 'table.sql-dialect' = 'postgres'; CREATE TABLE orders (id bigint PRIMARY KEY, shop int, cents bigint, note text);");
        server = new Server(folder, 0);
        Await.until(
                "the table exists",
                () -> server.ask("SELECT count(*) FROM orders").equals("0"));
        execute("INSERT INTO orders SELECT n, n % 7, n * 31 % 1000, 'note ' || n % 11 FROM generate_series(1, " + ROWS
                + ") AS t(n)");
        save("by_shop", "SELECT shop AS k, SUM(cents) AS v FROM orders GROUP BY shop");
        save("by_note", "SELECT note AS k, COUNT(*) AS v FROM orders GROUP BY note");
        save("costly", "SELECT note AS k, SUM(cents) AS v FROM orders WHERE cents > 300 GROUP BY note");
        awaitViews();
        awaitNoCopies();

        server.post("/api/pipelines/costly/stop");
        Await.until(
                "the view is stopped",
                () -> server.get("/api/pipelines/costly").path("state").asText().equals("stopped"));
        execute("UPDATE orders SET cents = cents + 400 WHERE id % 3 = 0");
        execute("DELETE FROM orders WHERE id % 10 = 0");
        server.post("/api/pipelines/costly/start");
        save("by_shop", "SELECT MOD(shop, 3) AS k, MAX(cents) + COUNT(*) AS v FROM orders GROUP BY MOD(shop, 3)");
        awaitViews();

        execute("UPDATE orders SET note = NULL, shop = shop + 1 WHERE id % 5 = 1");
        server.close();
        server = new Server(folder, server.brokerPort());
        awaitViews();
        views.remove("by_note");
        Files.delete(folder.resolve("by_note.sql"));
        execute("UPDATE orders SET cents = 1400 - cents, note = 'note ' || id % 4");
        awaitViews();
        awaitNoCopies();
        assertThat(server.log()).doesNotContain("error:");
    }

    private void execute(String statement) {
        assertThat(server.ask(statement)).isEmpty();
    }

    private void save(String view, String query) throws IOException {
        views.put(view, query);
        Files.writeString(folder.resolve(view + ".sql"), "CREATE MATERIALIZED VIEW " + view + " AS " + query + ";");
    }

    private void awaitViews() throws Exception {
        for (Map.Entry<String, String> view : views.entrySet()) {
            Await.until(view.getKey() + " equals its query", Server.LIMIT, () -> {
                String rows = server.ask("SELECT k, v FROM " + view.getKey() + " ORDER BY 1");
                return rows.contains("|") && rows.equals(server.ask(view.getValue() + " ORDER BY 1"));
            });
        }
    }

    private void awaitNoCopies() throws Exception {
        Await.until("all readers together hold less than one copy", Server.LIMIT, () -> {
            List<JsonNode> readers = new ArrayList<>();
            server.get("/api/memory").path("owners").forEach(readers::add);
            readers.removeIf(owner -> !owner.path("part").asText().equals("ChangelogNormalize"));
            return readers.size() == views.size()
                    && readers.stream()
                                    .mapToLong(
                                            owner -> owner.path("memoryBytes").asLong())
                                    .sum()
                            < COPY_BYTES
                    && readers.stream()
                            .map(owner -> owner.path("diskBytes").asLong())
                            .allMatch(bytes -> bytes > 0 && bytes < COPY_BYTES);
        });
    }
}
