package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.demo.ExampleSample;
import io.millrace.app.demo.TopicContents;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each example runs twice with its SQL unchanged: in {@code millrace up} alone, and with a move to a cluster after half of its input, which
 * has expired by then. The cluster is on this machine, so it reaches the examples' files. {@code -Dexamples=REGEX} selects some.
 */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class DeployedExamplesTest {
    private static final Path EXAMPLES =
            Path.of("../..", "examples").toAbsolutePath().normalize();
    private static final Map<String, String> LEFT_OUT =
            Map.of("search", "it needs PostgreSQL and OpenSearch, so SearchExampleTest deploys it");

    private static FlinkProcesses flink;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void start(@TempDir Path state) throws Exception {
        flink = FlinkProcesses.start(state);
    }

    @AfterAll
    static void stop() throws IOException {
        flink.close();
    }

    static List<String> examples() throws IOException {
        try (Stream<Path> folders = Files.list(EXAMPLES)) {
            return folders.filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .filter(name -> name.matches(System.getProperty("examples", ".*")))
                    .sorted()
                    .toList();
        }
    }

    private interface Check {
        void run(RunningFolder up) throws Exception;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void givesItsNativeTables(String name) throws Exception {
        if (LEFT_OUT.containsKey(name)) {
            System.out.println(name + " is left out: " + LEFT_OUT.get(name));
            abort(LEFT_OUT.get(name));
        }
        ExampleSample sample = ExampleSample.of(EXAMPLES.resolve(name), scratch);
        Map<String, List<String>> tables = new TreeMap<>();
        Map<String, TopicContents> topics = new TreeMap<>();
        run(name, sample, false, up -> {
            tables.putAll(tables(up));
            sample.sinks().forEach(topic -> topics.put(topic, events(up, topic)));
        });
        assertThat(tables)
                .isNotEmpty()
                .allSatisfy((table, rows) -> assertThat(rows).as(table).isNotEmpty());
        topics.forEach((topic, events) -> assertThat(events.size()).as(topic).isPositive());

        run(name, sample, true, up -> {
            assertThat(tables(up))
                    .containsOnlyKeys(tables.keySet())
                    .allSatisfy((table, rows) -> assertThat(rows).as(table).isEqualTo(tables.get(table)));
            // Other tasks write the topics, possibly after the served tables.
            for (String topic : sample.sinks()) {
                RunningFolder.until(
                        topic + " has its native events",
                        () -> events(up, topic).equals(topics.get(topic)));
            }
        });
        System.out.println(name + " gives its native " + tables.keySet());
    }

    private static TopicContents events(RunningFolder up, String topic) {
        return TopicContents.allEvents(up.place().broker(), topic);
    }

    private void run(String name, ExampleSample sample, boolean isDeployed, Check check) throws Exception {
        Path folder = copy(name, scratch.resolve(isDeployed ? "deployed" : "native"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker)) {
            String brokers = broker.bootstrapServers();
            sample.sources().forEach(topics::create);
            try (RunningFolder up =
                    new RunningFolder(folder, started -> started > 0, "--broker", brokers, "-DMODELS=" + scratch)) {
                sample.sender().send(0, brokers, FolderClaim.registry(folder));
                Map<String, List<String>> before = tables(up);
                if (isDeployed) {
                    deploy(up, folder, sample);
                }
                sample.sender().send(1, brokers, FolderClaim.registry(folder));
                check.run(up);
                if (!sample.sources().isEmpty()) {
                    assertThat(tables(up))
                            .as("the tables after the second half")
                            .isNotEqualTo(before);
                }
            } finally {
                flink.cancelJobs();
            }
        }
    }

    private static Path copy(String name, Path parent) throws IOException {
        Path folder = Files.createDirectories(parent.resolve(name));
        FlinkDialect.exempt(folder);
        try (Stream<Path> files = Files.list(EXAMPLES.resolve(name))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        return folder;
    }

    private void deploy(RunningFolder up, Path folder, ExampleSample sample) throws Exception {
        for (var topic : sample.sources()) {
            up.expire(topic.name());
        }
        List<String> arguments = new ArrayList<>(
                List.of("deploy", folder.toString(), "--to", flink.place(), "--parallelism=2", "-DMODELS=" + scratch));
        if (sample.sources().isEmpty()) {
            arguments.add("--begin-anew"); // its files have been read, so the job would compute nothing
        }
        CommandRun.succeed(arguments.toArray(String[]::new));
        JsonNode record = Json.mapper()
                .readTree(folder.resolve(".millrace/deployed/" + folder.getFileName() + ".json")
                        .toFile());
        assertThat(flink.ask("/jobs/" + record.path("jobId").asText()))
                .as("the tasks of the native engine")
                .contains("Source: epochs");
        RunningFolder.until(
                "all pipelines are on the cluster",
                () -> pipelines(up)
                        .allMatch(pipeline -> pipeline.path("note")
                                .asText()
                                .contains(flink.address().toString())));
    }

    private static Stream<JsonNode> pipelines(RunningFolder up) throws Exception {
        return up.get("/api/pipelines").path("pipelines").valueStream();
    }

    /** The sorted rows of all served tables, once these include all input. */
    private static Map<String, List<String>> tables(RunningFolder up) throws Exception {
        RunningFolder.until(
                "all pipelines have caught up",
                () -> pipelines(up).allMatch(pipeline -> {
                    String state = pipeline.path("state").asText();
                    assertThat(state).as("%s", pipeline.path("problem")).isNotIn("failed", "waiting");
                    return state.equals("finished")
                            || (state.equals("running")
                                    && !pipeline.required("catchingUp").asBoolean());
                }));
        Map<String, List<String>> tables = new TreeMap<>();
        try (Connection sql = DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
                Statement statement = sql.createStatement()) {
            statement.execute("SET millrace.read_your_writes = on");
            for (JsonNode table : up.get("/api/tables").path("tables")) {
                String name = table.path("name").asText();
                RunningFolder.until(
                        name + " shows its new rows",
                        () -> !up.get("/api/tables/" + name + "?limit=1")
                                .path("state")
                                .asText()
                                .equals("catching-up"));
                tables.put(name, rows(statement, name));
            }
        }
        return tables;
    }

    private static List<String> rows(Statement statement, String table) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
            while (result.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(result.getString(column));
                }
                rows.add(row.toString());
            }
        }
        rows.sort(null);
        return rows;
    }
}
