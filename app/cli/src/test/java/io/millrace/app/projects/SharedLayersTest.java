package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.journal.RowJournal;
import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Views over editable tables and over other views, which hold only positions in shared tables. */
@Tag("slow")
class SharedLayersTest {
    private static final int ROWS = 10_000;
    private static final String BY_TOWN =
            "SELECT town AS k, SUM(cents) AS v FROM shops s JOIN orders o ON o.shop = s.id GROUP BY town";

    /** By name, its query. */
    private final Map<String, String> views = new TreeMap<>();

    @TempDir
    private Path folder;

    @TempDir
    private Path copies;

    private Server server;

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void readersKeepNoCopyThroughChangesEditsRenamesAndKills(int partitions) throws Exception {
        server = new Server(folder, 0);
        // As on a cluster whose topics get so many by default.
        server.admin()
                .createTopics(List.of(ServedFormat.newTopic(
                        ServedOptions.topic("by_note", Map.of()), true, Optional.of(partitions), Optional.empty())))
                .all()
                .get();
        createTables();
        save("by_note", "SELECT note AS k, SUM(cents) AS v FROM orders GROUP BY note");
        save(
                "by_town",
                "SELECT town AS k, COUNT(o.id) AS v FROM shops s LEFT JOIN orders o ON o.shop = s.id GROUP BY town");
        save("costly", "SELECT note AS k, SUM(cents) AS v FROM orders WHERE cents > 300 GROUP BY note");
        saveReadersOf("by_note");
        awaitViews();
        server.awaitSharedTables(3);

        server.post("/api/pipelines/costly/stop");
        Await.until(
                "the view is stopped",
                () -> server.get("/api/pipelines/costly").path("state").asText().equals("stopped"));
        execute("UPDATE orders SET cents = cents + 400 WHERE id % 3 = 0");
        execute("DELETE FROM orders WHERE id % 10 = 0");
        server.post("/api/pipelines/costly/start");
        save(
                "by_town",
                "SELECT town AS k, MAX(cents) + COUNT(*) AS v FROM shops s JOIN orders o ON o.shop = s.id GROUP BY town");
        awaitViews();

        execute("UPDATE orders SET note = NULL, shop = shop + 1 WHERE id % 5 = 1");
        awaitViews();
        execute("UPDATE orders SET cents = cents + 1 WHERE note IS NULL");
        server.close();
        server = new Server(folder, server.brokerPort());
        awaitViews();

        String query = views.remove("by_note");
        Files.delete(folder.resolve("by_note.sql"));
        save("note_totals", query);
        saveReadersOf("note_totals");
        awaitViews();
        execute("UPDATE orders SET cents = 1400 - cents, note = 'note ' || id % 4");
        awaitViews();
        server.awaitSharedTables(3);
        assertThat(server.log()).doesNotContain("error:", "from scratch");
    }

    @Test
    void savedTablesAreUsedOnlyIfTheyAreIntactAndOfThisLog() throws Exception {
        server = new Server(folder, 0);
        createTables();
        save("by_town", BY_TOWN);
        awaitViews();
        stopInOrder();
        Path data = folder.resolve(".millrace");
        FileUtils.copyDirectory(data.toFile(), copies.resolve("earlier").toFile());
        assertThat(startAndChange()).doesNotContain("error:", "from scratch", "cannot be used");

        for (Path file : stopInOrder()) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
        assertThat(startAndChange()).contains("cannot be used").doesNotContain("error:", "from scratch");

        // The log and the views return to an earlier time, and the saved tables do not.
        for (Path file : stopInOrder()) {
            Files.copy(
                    file,
                    copies.resolve("earlier").resolve(data.relativize(file)),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        FileTrees.delete(data);
        Files.move(copies.resolve("earlier"), data);
        assertThat(startAndChange()).contains("was truncated");
    }

    /** Returns the files of the saved tables. */
    private List<Path> stopInOrder() throws Exception {
        server.stop();
        server.close();
        assertThat(savedTables()).hasSize(2);
        return savedTables();
    }

    private List<Path> savedTables() throws IOException {
        return FileTrees.list(folder.resolve(".millrace/broker/pipelines"), ".table");
    }

    /** Returns the log. */
    private String startAndChange() throws Exception {
        server = new Server(folder, 0, List.of("-Dmillrace.log=INFO"));
        awaitViews();
        execute("UPDATE orders SET shop = (shop + 1) % 9, cents = cents + 1 WHERE id % 3 = 0");
        execute("DELETE FROM orders WHERE cents % 17 = 0");
        awaitViews();
        Await.until("no saved table is left", () -> savedTables().isEmpty());
        return server.log();
    }

    @Test
    void aViewKeepsNoOldStateAndIsComputedAgainForARewind() throws Exception {
        server = new Server(folder, 0);
        createTables();
        save("by_town", BY_TOWN);
        for (int snapshot = 0; snapshot < 4; snapshot++) {
            execute("UPDATE orders SET cents = cents + 1 WHERE id = 2");
            awaitViews();
            server.post("/api/pipelines/by_town/restart");
        }
        assertThat(server.get("/api/pipelines/by_town/history").path("points").size())
                .isBetween(1, 2);

        String before = server.ask(BY_TOWN + " ORDER BY 1");
        execute("INSERT INTO shops VALUES (1, 'a mistake')");
        awaitViews();
        server.post("/api/pipelines/by_town/rewind?to=2020-01-01T00:00:00Z&skip=millrace.served.shops:0:8-8");
        Await.until(
                "the skipped shop is gone",
                Server.LIMIT,
                () -> server.ask("SELECT k, v FROM by_town ORDER BY 1").equals(before));
    }

    @Test
    void aViewWithoutStateKeepsNoJournalThroughRenamesEditsAndRewinds() throws Exception {
        String query = "SELECT o.id AS k, cents + CHAR_LENGTH(town) AS v FROM shops s JOIN orders o ON o.shop = s.id";
        server = new Server(folder, 0);
        createTables();
        save("listed", query);
        save("total", "SELECT MOD(v, 2) AS k, SUM(v) AS v FROM listed GROUP BY MOD(v, 2)");
        awaitViews();
        awaitNoJournal();

        views.remove("listed");
        Files.delete(folder.resolve("listed.sql"));
        save("renamed", query);
        save("total", "SELECT MOD(v, 2) AS k, SUM(v) AS v FROM renamed GROUP BY MOD(v, 2)");
        execute("UPDATE orders SET cents = cents + 1 WHERE id % 3 = 0");
        awaitViews();
        save("renamed", query + " WHERE cents > 100");
        awaitViews();
        server.post("/api/pipelines/renamed/rollback");
        views.put("renamed", query);
        awaitViews();
        save("renamed", query);

        server.post("/api/pipelines/renamed/restart");
        String before = server.ask("SELECT count(*) FROM renamed");
        execute("INSERT INTO shops VALUES (1, 'a mistake')");
        awaitViews();
        assertThat(server.tryPost("/api/pipelines/renamed/rewind?to=" + Instant.now()
                                + "&skip=millrace.served.shops:0:8-8")
                        .body())
                .contains("computed again");
        Await.until(
                "the skipped shop is gone",
                Server.LIMIT,
                () -> server.ask("SELECT count(*) FROM renamed").equals(before));
        assertThat(server.log()).doesNotContain("error:", "from scratch");
    }

    private void awaitNoJournal() throws Exception {
        Await.until("no view has a journal", Server.LIMIT, () -> {
            try (Stream<Path> files = Files.walk(folder.resolve(".millrace/broker/pipelines"))) {
                return files.noneMatch(file -> file.getFileName().toString().startsWith(RowJournal.PREFIX));
            } catch (UncheckedIOException e) {
                return false; // a file was deleted meanwhile
            }
        });
    }

    private void createTables() throws Exception {
        Files.writeString(
                folder.resolve("orders.sql"),
                "SET 'table.sql-dialect' = 'postgres'; CREATE TABLE orders (id bigint PRIMARY KEY, shop int, cents bigint, note text);");
        Files.writeString(
                folder.resolve("shops.sql"),
                "SET 'table.sql-dialect' = 'postgres'; CREATE TABLE shops (id int PRIMARY KEY, town text);");
        Await.until(
                "the tables exist",
                () -> server.ask("SELECT count(*) FROM orders, shops").equals("0"));
        execute("INSERT INTO shops SELECT n, 'town ' || n % 3 FROM generate_series(2, 9) AS t(n)");
        execute("INSERT INTO orders SELECT n, n % 7, n * 31 % 1000, 'note ' || n % 11 FROM generate_series(1, " + ROWS
                + ") AS t(n)");
    }

    /** The key of that view can be NULL. */
    private void saveReadersOf(String view) throws IOException {
        save("total", "SELECT MOD(v, 2) AS k, SUM(v) AS v FROM " + view + " GROUP BY MOD(v, 2)");
        save(
                "weighted",
                "SELECT shop AS k, SUM(n.v) AS v FROM orders o LEFT JOIN " + view + " n ON n.k = o.note GROUP BY shop");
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
}
