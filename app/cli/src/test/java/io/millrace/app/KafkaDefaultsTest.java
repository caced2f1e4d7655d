package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.command.RootCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka tables that name only their connector, and commands that get the project's folder in either way. */
@Tag("slow")
class KafkaDefaultsTest {
    private static final String SQL = """
            CREATE TABLE sales (n int) WITH (connector = 'kafka', retention = '3 d');
            CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM sales;
            CREATE TABLE large WITH (connector = 'kafka') AS SELECT n FROM sales WHERE n > 5;
            """;

    @TempDir
    private Path folder;

    private CommandRun run(String command, String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of(command, "-C", folder.toString()), Stream.of(arguments))
                .toArray(String[]::new));
    }

    @Test
    void aRenameKeepsTheTopicOrWaits() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        Path file = Files.writeString(folder.resolve("shop.sql"), SQL);
        assertThat(run("check").exitCode()).isZero();
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.post("/api/topics/sales", List.of(Map.of("n", 10), Map.of("n", 1)));
            up.awaitRows("total", "11");
            RunningFolder.until(
                    "the sink has its row", () -> run("read", "large").out().equals("{\"n\":10}\n"));
            RunningFolder.until(
                    "the topic has its retention",
                    () -> run("topics", "sales").out().contains("3 d"));
            assertThat(run(
                                    "sql",
                                    "--format=csv",
                                    "CREATE TABLE again (n int) WITH (connector = 'kafka', topic = 'sales'); SELECT n FROM again WHERE n > 5 LIMIT 1")
                            .out())
                    .contains("10");

            Files.writeString(file, SQL.replace("large", "big"));
            assertThat(CommandRun.of("plan", folder.toString()).out()).contains("from 'large' to 'big'");
            Files.writeString(file, SQL.replace("sales", "orders"));
            RunningFolder.until(
                    "the edit waits", () -> up.text("/api/pipelines/total").contains("from 'sales' to 'orders'"));
            assertThat(CommandRun.of("status", folder.toString()).out()).contains("topic = 'sales'");
            up.post("/api/topics/sales", Map.of("n", 100));
            up.awaitRows("total", "111");

            Files.writeString(file, SQL);
            RunningFolder.until("the edit is undone", () -> !run("status").out().contains("topic = 'sales'"));
            try (Connection db =
                            DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
                    Statement statement = db.createStatement()) {
                statement.execute("ALTER TABLE sales RENAME TO orders");
            }
            assertThat(file)
                    .content()
                    .contains("TABLE orders (n int) WITH (connector = 'kafka', 'topic' = 'sales', retention");
            up.post("/api/topics/sales", Map.of("n", 1000));
            up.awaitRows("total", "1111");
        }
    }

    @Test
    void everyCommandOfAProjectTakesItsFolder() {
        new RootCommand().commandLine().getSubcommands().forEach((name, command) -> {
            if (!Set.of("demo", "install", "completion", "help").contains(name)) {
                assertThat(command.getCommandSpec().optionsMap()).as(name).containsKeys("-C", "--folder");
                assertThat(command.getCommandSpec().positionalParameters())
                        .as(name)
                        .isNotEmpty();
            }
        });
        assertThat(run("init").exitCode()).isZero();
        assertThat(run("test").out()).endsWith("2 passed, 0 failed\n");
        assertThat(run("check", "other").err()).contains("The folder is given twice");
        assertThat(run("config").out()).contains("dialect").doesNotContainPattern("(?m)^folder");
        assertThat(run("explain", folder.resolve("revenue.sql").toString()).exitCode())
                .isZero();
        assertThat(run("run").err()).contains("No SQL file is given");
        assertThat(CommandRun.of(
                                "restore",
                                folder.resolve("none").toString(),
                                folder.resolve("new").toString())
                        .err())
                .contains("none")
                .doesNotContain("twice");
    }
}
