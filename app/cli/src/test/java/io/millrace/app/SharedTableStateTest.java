package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.demo.TopicContents;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ScriptGraphs;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.change.TableCopies;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.result.PlannedScript;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFile;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.TestRow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state of views that share the tables of a database, and that of the same views with copies of those tables. */
@Tag("slow")
@Tag("programs")
class SharedTableStateTest {
    @TempDir
    private Path folder;

    @TempDir
    private Path work;

    @Test
    void aGraphWithCopiesContinuesFromTheConvertedState() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                PipelineRuntime runtime = PipelineRuntime.create(broker.bootstrapServers(), new Terminal())) {
            String brokers = broker.bootstrapServers();
            SharedViews views = new SharedViews(postgres);
            views.writeTo(folder);
            Set<String> sharing = new TreeSet<>(views.names());
            sharing.remove("above"); // its key is a hidden column, which the expected rows lack
            try (RunningFolder up = start(views, brokers)) {
                views.awaitAll(up);
                views.change();
                views.awaitAll(up);
            }
            Map<String, List<String>> before = new HashMap<>();
            for (String view : sharing) {
                before.put(view, views.expected(view));
            }
            PipelineStates states = new PipelineStates(folder.resolve(".millrace/pipelines"), brokers);
            Map<String, PlannedScript> scripts = new HashMap<>();
            for (String view : sharing) {
                Path from = states.folderOf(view).orElseThrow();
                scripts.put(view, states.scriptOf(view, from));
                convert(view, scripts.get(view), from, runtime);
            }
            try (Stream<Path> files = Files.list(converted("padded"))) {
                assertThat(files).anyMatch(file -> file.getFileName().toString().startsWith(SpillFile.PREFIX));
            }

            try (RunningFolder up = start(views, brokers)) {
                views.change();
                views.change();
                views.awaitAll(up);
                for (String view : sharing) {
                    assertThat(views.expected(view)).isNotEqualTo(before.get(view));
                    continues(view, copying(scripts.get(view), runtime), before.get(view), views.expected(view));
                }
            }
        }
    }

    private RunningFolder start(SharedViews views, String brokers) throws Exception {
        return new RunningFolder(folder, started -> started >= views.names().size(), "--broker", brokers);
    }

    private Path converted(String view) {
        return work.resolve("pipelines").resolve(view).resolve("state");
    }

    private static Graph copying(PlannedScript script, PipelineRuntime runtime) {
        return ScriptGraphs.link(script, Map.of(), runtime.connectors(), runtime.userClasses());
    }

    private void convert(String view, PlannedScript script, Path from, PipelineRuntime runtime) throws Exception {
        Graph shared = runtime.link(script);
        Graph copying = copying(script, runtime);
        try (SettledState state = SettledState.open(from, view, shared.keys())) {
            assertThat(state.obstacle()).isNull();
            TableCopies.write(state, shared, copying, new MemoryBudget(1), converted(view));
        } finally {
            shared.close();
            copying.close();
        }
        assertThat(TableCopies.areIn(from, shared)).isFalse();
        assertThat(TableCopies.areIn(converted(view), shared)).as(view).isTrue();
        assertThat(StateFolder.haveSameLineage(from, converted(view))).isTrue();
    }

    /** The changes that the graph emits from the converted state have to lead from one content of the table to the other. */
    private void continues(String view, Graph graph, List<String> before, List<String> after) throws Exception {
        GraphNode.SinkRows rows = graph.sinks().getFirst().rows();
        MemorySink sink = new MemorySink(rows.type());
        graph.sinks().getFirst().sink().close();
        StateSettings state = new StateSettings(StateFolder.open(converted(view), view), 60_000);
        try (NativePipeline run = NativePipeline.start(
                view + " with copies",
                graph.withSinks(node -> sink),
                PipelineSettings.of(1, letters -> {}).withState(state))) {
            Await.until(
                    view + " has " + after,
                    RunningFolder.LIMIT,
                    () -> run.failure() != null
                            || apply(sink.rows(), before, rows).equals(after));
            assertThat(run.failure()).isNull();
            assertThat(run.resumed()).isNotNull();
        }
    }

    private static List<String> apply(List<TestRow> changes, List<String> before, GraphNode.SinkRows rows) {
        List<Integer> key = rows.key().stream().map(rows.type()::getFieldIndex).toList();
        Map<List<String>, List<String>> table = new HashMap<>();
        before.stream()
                .map(row -> List.of(row.split(" ")))
                .forEach(row -> table.put(key.stream().map(row::get).toList(), row));
        for (TestRow change : changes) {
            List<String> row = change.values().stream().map(String::valueOf).toList();
            table.compute(key.stream().map(row::get).toList(), (same, old) -> change.isAddition() ? row : null);
        }
        return table.values().stream()
                .map(row -> String.join(" ", row))
                .sorted()
                .toList();
    }

    @Test
    void theViewsOfTheLastReleaseAreComputedAgainFromTheirTopics() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String brokers = broker.bootstrapServers();
            SharedViews views = new SharedViews(postgres);
            views.remove("recent"); // the stored form of timestamps has changed, so their table would be copied again
            views.writeTo(folder);
            runLastRelease(views, brokers);
            Map<String, Long> written = new HashMap<>();
            List<String> quiet = feedsAnd("millrace.served.padded", brokers);
            quiet.forEach(topic -> written.put(topic, eventsOf(topic, brokers)));
            views.edit(folder, "largest", "place <= 3", "place <= 2");
            views.edit(folder, "matched", "SELECT id, region FROM", "SELECT id, region AS area FROM");

            try (RunningFolder up = start(views, brokers)) {
                List<String> padded = views.expected("padded");
                RunningFolder.until("padded is read", () -> !up.rows("padded").isEmpty());
                RunningFolder.until("all have caught up", () -> {
                    assertThat(up.rows("padded")).isEqualTo(padded);
                    return up.command("logs").contains("padded is computed again from the topics")
                            && up.get("/health").path("status").asText().equals("ok")
                            && up.command("plan").contains("No changes");
                });
                views.awaitAll(up);
                assertThat(written)
                        .as("no table is copied again, and no row of an unchanged view is written")
                        .allSatisfy((topic, count) ->
                                assertThat(eventsOf(topic, brokers)).as(topic).isEqualTo(count));
                views.change();
                views.awaitAll(up);

                up.command("rollback", "largest");
                views.expect("largest", "place <= 2", "place <= 3");
                views.change();
                views.awaitAll(up);
                assertThat(up.command("logs"))
                        .contains("above is computed again from the topics")
                        .doesNotContain("from scratch", "error", "decision");
            }
        }
    }

    private static List<String> feedsAnd(String other, String brokers) throws Exception {
        try (Admin admin = KafkaClients.of(brokers, "test").admin()) {
            List<String> feeds = admin.listTopics().names().get().stream()
                    .filter(topic -> topic.startsWith("millrace.feed."))
                    .toList();
            assertThat(feeds).hasSize(3);
            return Stream.concat(feeds.stream(), Stream.of(other)).toList();
        }
    }

    private static long eventsOf(String topic, String brokers) {
        return TopicContents.allEvents(brokers, topic).count("");
    }

    private void runLastRelease(SharedViews views, String brokers) throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                RequiredProgram.findRelease("832a71ce6").toString(),
                "up",
                folder.toString(),
                "--broker=" + brokers,
                "--port=0",
                "--sql-port=0",
                "--registry-port=0");
        command.environment()
                .put(
                        "MILLRACE_JAVA_OPTIONS",
                        "-Xmx1g -Djava.io.tmpdir=" + work + " -Dmillrace.cache=" + work.resolve("plans"));
        Path log = work.resolve("up.log");
        Process server =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            for (String view : views.names()) {
                DeployTest.awaitRow(brokers, view, "{");
            }
            server.destroy();
            Await.until("it has stopped", () -> !server.isAlive());
        } catch (AssertionError e) {
            throw new AssertionError(Files.readString(log), e);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }
}
