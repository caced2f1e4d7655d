package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitCommandTest {
    @TempDir
    Path folder;

    @BeforeEach
    void chooseNothing() {
        FlinkDialect.exempt(folder);
    }

    @Test
    void theNewProjectInFlinksDialectPassesCheckAndTest() {
        TestProjectFolder project = new TestProjectFolder(folder.resolve("new/shop"));
        assertThat(project.run("init", "--dialect=flink").exitCode()).isZero();
        assertThat(project.run("check").exitCode()).isZero();
        assertThat(project.run("test").out()).endsWith("2 passed, 0 failed\n");
    }

    @Test
    void theNewProjectUsesPostgresDialectEverywhere() throws IOException {
        TestProjectFolder project = new TestProjectFolder(folder);
        assertThat(CommandRun.of("init", folder.toString()).exitCode()).isZero();
        project.with("sources.sql", project.read("sources.sql").replace("'kafka'", "'kafka', topic = '${TOPIC}'"));

        assertThat(project.run("test").out()).endsWith("2 passed, 0 failed\n");
        assertThat(CommandRun.of("sql", "--project", folder.toString(), "SELECT 2.678::int * 1000 + 4")
                        .out())
                .contains("?column?", "3004");
    }

    @Test
    void noFileIsOverwritten() throws IOException {
        TestProjectFolder project = new TestProjectFolder(folder).with("revenue.sql", "mine");
        CommandRun run = project.run("init");
        assertThat(run.err()).contains("already has revenue.sql");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(project.read("revenue.sql")).isEqualTo("mine");
        assertThat(folder.resolve("sources.sql")).doesNotExist();

        TestProjectFolder repository = new TestProjectFolder(folder.resolve("repository")).with(".gitignore", "mine");
        assertThat(repository.run("init").exitCode()).isZero();
        assertThat(repository.read(".gitignore")).isEqualTo("mine");
    }

    @Test
    @Tag("slow")
    void theNewProjectRunsWithUp() throws Exception {
        new TestProjectFolder(folder).run("init");
        try (RunningFolder running = new RunningFolder(folder, 2)) {
            String order = "{\"id\": 1, \"country\": \"no\", \"amount\": 19.90, \"status\": \"paid\"}";
            CommandRun sent = CommandRun.of("send", "-C", folder.toString(), "orders", order);
            assertThat(sent.exitCode()).as(sent.err()).isZero();
            RunningFolder.until(
                    "the order has passed both layers",
                    () -> running.text("/api/tables/revenue").contains("\"NO\""));
        }
    }
}
