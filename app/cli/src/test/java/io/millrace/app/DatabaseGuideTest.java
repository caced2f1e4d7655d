package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.ManualExample;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide from a PostgreSQL database to a tested project with a dashboard, and to a Flink cluster and back. */
@Tag("slow")
@Tag(RequiredProgram.TAG)
@Tag("cluster")
class DatabaseGuideTest {
    private static final String PAGE = "docs/guides/database.md";
    private static final Pattern FILE_NAME = Pattern.compile("Save this as (\\S+)\\.\n");

    @TempDir
    private Path folder;

    @TempDir
    private Path checkpoints;

    /** The page's files, statements and single commands that have not run yet. */
    private final Queue<String> examples = new ArrayDeque<>();

    @Test
    void theStepsOnOneMachineWork() throws Exception {
        follow(false);
    }

    @Test
    @Tag("extended")
    void theStepsWithAClusterWork() throws Exception {
        follow(true);
    }

    private void follow(boolean hasCluster) throws Exception {
        for (String block : ManualExample.blocks(PAGE)) {
            boolean isShell = block.startsWith("#") && !FILE_NAME.matcher(block).find();
            examples.addAll(isShell ? block.lines().skip(1).toList() : List.of(block));
        }
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute("CREATE ROLE app LOGIN; CREATE ROLE millrace LOGIN REPLICATION IN ROLE app");
            postgres.execute("CREATE DATABASE shop OWNER app");
            String address = "127.0.0.1:" + postgres.port();
            try (Connection connection =
                            DriverManager.getConnection("jdbc:postgresql://" + address + "/shop", "app", "");
                    Statement database = connection.createStatement()) {
                database.execute(next().text());
                assertThat(run(next().replace("db.example.com", address))).contains("shop.schema.sql", "1 of 1 view");
                save(next());
                save(next());
                run(next());
                assertThat(run(next())).contains("1 passed, 0 failed");

                assertThat(next().text()).isEqualTo("millrace up live");
                try (RunningFolder up = new RunningFolder(folder.resolve("live"), 2)) {
                    readAndShow(up, database);
                    if (hasCluster) {
                        deployAndReturn(up, database);
                    } else {
                        examples.removeIf(example -> example.startsWith("millrace deploy"));
                        assertThat(run(next())).contains("revenue");
                    }
                    assertThat(run(next())).contains("orders equals its database", "revenue equals its query");
                    writeBack(database, address);
                }

                run(next());
                try (ResultSet slots = database.executeQuery("SELECT FROM pg_replication_slots")) {
                    assertThat(slots.next()).as("a slot is left").isFalse();
                }
            }
        }
        assertThat(examples).isEmpty();
    }

    private void readAndShow(RunningFolder up, Statement database) throws Exception {
        up.awaitRows("revenue", "FI 20.00", "NO 35.00");
        database.execute(next().text());
        String row = "{\"country\":\"FI\",\"revenue\":25.00}";
        assertThat(Path.of("../..", PAGE)).content(UTF_8).contains(row);
        assertThat(up.text(next().replaceAll("^curl -s 'http://localhost:8080|'$", "")
                        .text()))
                .contains(row);

        save(next());
        RunningFolder.until("the dashboard is read", () -> !panelQuery(up).isEmpty());
        assertThat(up.post("/api/sql", Map.of("sql", panelQuery(up))).path("rows"))
                .hasToString("[[\"NO\",35.00],[\"FI\",25.00]]");
    }

    private static String panelQuery(RunningFolder up) throws Exception {
        return up.get("/api/dashboards").at("/dashboards/0/panels/0/sql").asText();
    }

    private void deployAndReturn(RunningFolder up, Statement database) throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(checkpoints)) {
            run(next().replace("flink://localhost:8082", flink.place()));
            database.execute("UPDATE customers SET country = 'SE' WHERE id = 1");
            assertThat(up.text("/api/tables/revenue/SE?wait=true")).contains("25.00");
            up.awaitRows("revenue", "SE 25.00", "NO 35.00");
            assertThat(run(next())).contains("revenue");
            run(next());
        }
        database.execute("DELETE FROM orders WHERE id = 1");
        up.awaitRows("revenue", "SE 5.00", "NO 35.00");
    }

    private void writeBack(Statement database, String address) throws Exception {
        database.execute(next().text());
        save(next().replace("db.example.com", address).replace("${env:PGPASSWORD}", "unchecked"));
        database.execute("UPDATE orders SET amount = 40 WHERE id = 2");
        RunningFolder.until("the database has the new revenue", () -> {
            try (ResultSet rows =
                    database.executeQuery("SELECT FROM reports.revenue WHERE country = 'NO' AND revenue = 40")) {
                return rows.next();
            }
        });
    }

    private ManualExample next() {
        return new ManualExample(examples.remove());
    }

    private void save(ManualExample example) throws IOException {
        String text = example.text();
        Path file = folder.resolve(
                FILE_NAME.matcher(text).results().findFirst().orElseThrow().group(1));
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String run(ManualExample command) {
        CommandRun run = CommandRun.of(Stream.of(command.text().split(" "))
                .skip(1)
                .map(word -> word.equals("live") ? folder.resolve(word).toString() : word)
                .toArray(String[]::new));
        assertThat(run.exitCode())
                .as("%s%n%s%s", command.text(), run.out(), run.err())
                .isZero();
        return run.out() + run.err();
    }
}
