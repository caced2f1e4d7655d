package io.millrace.app.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.CommandRun;
import io.millrace.app.RunningFolder;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerFolderTest {
    @Test
    @Tag("slow")
    void aProjectLeavesAnExternalBrokerOnlyOnRequest(@TempDir Path project) throws Exception {
        Files.writeString(project.resolve("a.sql"), """
                CREATE TABLE events (id INT) WITH ('connector' = 'datagen', 'number-of-rows' = '1');
                CREATE MATERIALIZED VIEW seen AS SELECT count(*) AS n FROM events;""");
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                RunningFolder up = new RunningFolder(project, 1, "--broker", broker.bootstrapServers())) {
            up.awaitRows("seen", "1");
        }

        CommandRun unnamed = CommandRun.of("up", project.toString(), "--port=0", "--sql-port=0", "--registry-port=0");
        assertThat(unnamed.exitCode()).isEqualTo(2);
        assertThat(unnamed.err()).contains("has run on an external broker", "--broker localhost:9092");
        assertThat(BrokerFolder.in(project)).doesNotExist();

        try (RunningFolder up = new RunningFolder(project, 1)) { // with --broker-port
            up.awaitRows("seen", "1");
        }
        BrokerFolder.requireRowsHere(project, project);

        BrokerFolder.recordChoice(project, false);
        assertThatThrownBy(() -> BrokerFolder.requireRowsHere(project, project))
                .hasMessageContaining("external broker");
    }

    @Test
    void aLogInTheCurrentFolderIsNeitherAdoptedNorIgnored(@TempDir Path current) throws Exception {
        Path project = Files.createDirectory(current.resolve("shop"));
        Files.createDirectories(BrokerFolder.in(current).resolve("pipelines"));

        assertThatThrownBy(() -> BrokerFolder.requireRowsHere(project, current))
                .hasMessageContaining("has the log of a project");

        Files.createDirectories(BrokerFolder.in(project));
        BrokerFolder.requireRowsHere(project, current);
    }
}
