package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.Terminal;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.testkit.ObservedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The format number, and the migrations of the samples that {@link UpgradeTest} resumes. */
@Tag("slow")
class MigrationTest {
    private static final String BROKER = "localhost:1";

    @TempDir
    private Path folder;

    @TempDir
    private Path other;

    /** One pipeline of a sample, because the states after all crashes are migrated again. */
    @ParameterizedTest
    @CsvSource({"project-c78e0081, shop", "project-58da9967, kept_units"})
    void aCrashAtAnyWriteChangesNothing(String sample, String pipeline) throws IOException {
        UpgradeTest.unzip(sample + ".zip", folder);
        Path home = other.resolve("home");
        copy(folder.resolve(".millrace/broker/pipelines/" + pipeline), home.resolve("pipelines/" + pipeline));
        addPassword(home);
        Map<String, String> before = contents(home.resolve("pipelines"));
        List<Path> crashed = new ArrayList<>();

        try (PipelineRuntime runtime = PipelineRuntime.createOffline(BROKER, new Terminal(false))) {
            migrate(
                    ObservedFiles.observe(
                            home, write -> crashed.add(copy(home, other.resolve("crash-" + crashed.size())))),
                    runtime);
            assertThat(contents(home.resolve("pipelines"))).isNotEqualTo(before);
            Map<String, String> expected = contents(home);
            assertThat(expected.keySet()).anyMatch(name -> name.endsWith("plan.json.secrets"));
            Files.delete(home.resolve(ProjectFormat.FILE)); // as for state that comes from a store
            crashed.add(home);

            for (Path left : crashed) {
                migrate(left, runtime);
                assertThat(contents(left)).as("%s", left).isEqualTo(expected);
                FileTrees.delete(left);
            }
        }
    }

    /** No sample has one in clear text. */
    private static void addPassword(Path home) throws IOException {
        try (Stream<Path> plans = Files.find(home, 4, (file, unused) -> file.endsWith("plan.json"))) {
            for (Path plan : plans.toList()) {
                ObjectNode json = Json.mapper().readValue(plan.toFile(), ObjectNode.class);
                json.withObjectProperty("configuration").put("shop.password", "tiger");
                Files.writeString(plan, json.toString());
            }
        }
    }

    private static void migrate(Path home, PipelineRuntime runtime) {
        PipelineStates states = new PipelineStates(home.resolve("pipelines"), BROKER);
        ProjectCatalog noTables = new ProjectCatalog(List.of(), Map.of(), ProjectCatalog.Options.DEFAULT);
        ProjectFormat.beside(states.root())
                .migrate(states, new Migration.Running(runtime, noTables, false, notice -> {}));
    }

    @Test
    void theDataOfALaterReleaseIsRefusedAndLeftAlone() throws Exception {
        Files.writeString(
                folder.resolve("notes.sql"),
                "CREATE TABLE notes (id INT PRIMARY KEY); CREATE MATERIALIZED VIEW n AS SELECT COUNT(*) AS n FROM notes;");
        new RunningFolder(folder, 1).close();
        ProjectFormat format = new ProjectFormat(folder.resolve(".millrace/broker/format"));
        assertThat(format.read()).isEqualTo(ProjectFormat.CURRENT);
        format.write(ProjectFormat.CURRENT + 1);
        Map<String, String> before = contents(folder);

        for (List<String> command : List.of(
                List.of("up", folder.toString(), "--port=0", "--sql-port=0", "--broker-port=0", "--registry-port=0"),
                List.of("plan", "--folder=" + folder),
                List.of("backup", other.toString(), "--folder=" + folder))) {
            CommandRun run = CommandRun.of(command.toArray(String[]::new));
            assertThat(run.exitCode()).as("%s", command).isNotZero();
            assertThat(run.err())
                    .contains("has format " + (ProjectFormat.CURRENT + 1), "Use the release that wrote it");
        }

        before.keySet().removeIf(name -> !name.startsWith(".millrace/broker/"));
        assertThat(contents(folder)).containsAllEntriesOf(before);
    }

    @Test
    void aBackupCarriesTheFormat(@TempDir Path restored) throws Exception {
        new RunningFolder(folder, 0).close();
        CommandRun.succeed("backup", other.toString(), "--folder=" + folder);
        CommandRun.succeed("restore", other.toString(), restored.toString());

        assertThat(new ProjectFormat(restored.resolve(".millrace/broker/format")).read())
                .isEqualTo(ProjectFormat.CURRENT);
    }

    @Test
    void planReadsAFolderThatIsNotMigratedOrSaysWhyNot() throws IOException {
        UpgradeTest.unzip("project-58da9967.zip", FlinkDialect.exempt(folder));
        UpgradeTest.unzip("project-c78e0081.zip", other);

        assertThat(CommandRun.of("plan", "--folder=" + folder).out())
                .contains("kept_units: changes; no decision is needed", "expired_units: needs a decision")
                .doesNotContain("sale_counts");
        assertThat(folder.resolve(".millrace/broker/format")).doesNotExist();
        assertThat(folder.resolve("millrace.yaml")).doesNotExist();
        CommandRun refused = CommandRun.of("plan", "--folder=" + other);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out() + refused.err()).contains("Start 'millrace up' once");
    }

    private static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }

    /** By file, a hash of its bytes, and for a plan its time. Unfinished writes do not count. */
    private static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                if (!file.toString().endsWith(".tmp")) {
                    contents.put(
                            root.relativize(file).toString(),
                            Files.readString(file, StandardCharsets.ISO_8859_1).hashCode()
                                    + (file.endsWith("plan.json")
                                            ? " "
                                                    + Files.getLastModifiedTime(file)
                                                            .toMillis()
                                            : ""));
                }
            }
        }
        return contents;
    }
}
