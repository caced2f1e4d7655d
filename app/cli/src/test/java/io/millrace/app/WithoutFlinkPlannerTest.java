package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the server work on a project in PostgreSQL's dialect when the jar of Flink's planner is not installed. */
@Tag("slow")
class WithoutFlinkPlannerTest {
    private static final List<String> CLASS_PATH = List.of(
            "-cp",
            Stream.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                            .split(File.pathSeparator))
                    .filter(entry -> !entry.contains("flink-table-planner"))
                    .map(entry -> Path.of(entry).toAbsolutePath().toString())
                    .collect(Collectors.joining(File.pathSeparator)));

    @TempDir
    private Path folder;

    @BeforeEach
    void createProject() throws Exception {
        new TestProjectFolder(FlinkDialect.exempt(folder))
                .with("millrace.yaml", "allow-ddl: true")
                .with("shop.sql", """
                        CREATE TABLE prices (id int PRIMARY KEY, price numeric(4, 2));
                        CREATE TABLE clicks (id int, at timestamptz, WATERMARK FOR at AS at) WITH (connector = 'kafka', retention = '1 d');
                        CREATE FUNCTION doubled(n int) RETURNS int RETURN 2 * n;
                        CREATE VIEW unread AS SELECT doubled(id) AS id FROM clicks;
                        CREATE MATERIALIZED VIEW total AS SELECT sum(price) AS total FROM prices;
                        """);
    }

    private String check() throws Exception {
        try (CommandProcess check = CommandProcess.start(folder, Main.class, CLASS_PATH, "check", folder.toString())) {
            return check.await(RunningFolder.LIMIT) + ": " + check.out() + check.err();
        }
    }

    @Test
    void checkNeedsItOnlyForFlinksDialect() throws Exception {
        assertThat(check()).startsWith("0: ");

        CommandRun.file(
                folder,
                "other.sql",
                "SET 'table.sql-dialect' = 'flink';\nCREATE MATERIALIZED VIEW other AS SELECT id FROM prices;");
        assertThat(check()).doesNotStartWith("0: ").contains("other.sql:2:1", "millrace install flink-sql");
    }

    @Test
    void theServerReadsSourcesAndTakesDefinitions() throws Exception {
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1, CLASS_PATH);
                PortScript port = up.port()) {
            port.run("INSERT INTO prices VALUES (1, 2.7)");
            up.awaitRows("total", "2.70");
            up.post("/api/topics/clicks", List.of(Map.of("id", 4, "at", "2027-01-01 00:00:00Z")));

            port.run("CREATE SCHEMA shop");
            port.run("CREATE FUNCTION shop.tripled(n int) RETURNS int RETURN 3 * n");
            port.run("CREATE VIEW shop.\"Tripled\" AS SELECT shop.tripled(id) AS id FROM unread");

            assertThat(port.run("SELECT id FROM clicks")).isEqualTo("[4]");
            assertThat(port.run("SELECT id FROM shop.\"Tripled\"")).isEqualTo("[24]");
        }
    }
}
