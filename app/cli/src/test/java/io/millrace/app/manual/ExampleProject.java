package io.millrace.app.manual;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of the project in the working directory, and the pipelines that the server runs for them. */
final class ExampleProject {
    private static final Path FOLDER = Path.of("").toAbsolutePath();

    private final Session session;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Path, String> unsaved = new LinkedHashMap<>();
    private List<Path> tutorial = List.of();

    ExampleProject(Session session) {
        this.session = session;
    }

    /** Takes effect with {@link #save()}, so that a file in several blocks is one edit. */
    void write(String name, String text, boolean appends) throws IOException {
        Path file = FOLDER.resolve(name);
        if (tutorial.contains(file)) {
            throw new AssertionError(name + " belongs to the tutorial, on which all other pages depend");
        }
        String before = !appends ? "" : unsaved.containsKey(file) ? unsaved.get(file) : Files.readString(file);
        unsaved.put(file, before + text);
    }

    /** Saves what was written, and waits until the server runs it. */
    void save() throws Exception {
        for (Map.Entry<Path, String> file : unsaved.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Path whole = Files.writeString(FOLDER.resolve(".unsaved"), file.getValue());
            Files.move(whole, file.getKey(), StandardCopyOption.ATOMIC_MOVE);
        }
        if (!unsaved.isEmpty()) {
            unsaved.clear();
            awaitPipelines(Session.LIMIT);
        }
    }

    /** Waits until the server has a dashboard, and runs its queries. */
    void queryDashboard(String name) throws Exception {
        Await.until(
                "the dashboard " + name + " is read",
                Session.LIMIT,
                () -> !dashboard(name).isMissingNode());
        JsonNode dashboard = dashboard(name);
        if (dashboard.hasNonNull("problem") || dashboard.path("panels").isEmpty()) {
            throw new AssertionError(dashboard.toString());
        }
        for (JsonNode panel : dashboard.path("panels")) {
            byte[] query = ExactJson.bytes(Map.of("sql", panel.path("sql").asText()));
            // A healthy pipeline may not have committed its first rows yet.
            ScenarioRun.eventually(() -> {
                JsonNode result = send(request("/api/sql").POST(HttpRequest.BodyPublishers.ofByteArray(query)));
                if (result.path("rows").isEmpty()) {
                    throw new AssertionError(panel + " gives " + result);
                }
            });
        }
    }

    private JsonNode dashboard(String name) throws Exception {
        for (JsonNode dashboard : send(request("/api/dashboards")).path("dashboards")) {
            if (dashboard.path("name").asText().equals(name)) {
                return dashboard;
            }
        }
        return MissingNode.getInstance();
    }

    /** Makes the present files those that every page starts with. */
    void keep() throws IOException {
        tutorial = files();
    }

    /** The rows of a served table, each with {@code |} between its values; none if it is not served yet. */
    List<String> rows(String table) throws Exception {
        return send(request("/api/tables/" + table))
                .path("rows")
                .valueStream()
                .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining("|")))
                .toList();
    }

    /** Removes a page's files. */
    void restore() throws Exception {
        unsaved.clear();
        List<Path> added =
                files().stream().filter(file -> !tutorial.contains(file)).toList();
        for (Path file : added) {
            Files.delete(file);
        }
        if (!added.isEmpty()) {
            awaitPipelines(Session.LIMIT);
        }
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> entries = Files.list(FOLDER)) {
            Set<Path> files = new HashSet<>();
            for (Path entry : entries.toList()) {
                if (!entry.getFileName().toString().startsWith(".")) {
                    try (Stream<Path> below = Files.walk(entry)) {
                        below.filter(Files::isRegularFile).forEach(files::add);
                    }
                }
            }
            return files.stream().sorted().toList();
        }
    }

    /** Waits until exactly the pipelines of the files run, and are healthy. */
    void awaitPipelines(Duration limit) throws Exception {
        Map<String, String> variables = Map.of(
                "BROKER",
                session.place().broker(),
                "REGISTRY",
                "unused",
                "DATA",
                FOLDER.toString(),
                SqlDialect.KEY,
                SqlDialect.DEFAULT.toString());
        ProjectCatalog catalog = ProjectCatalog.read(FOLDER, variables);
        Set<String> expected = catalog.pipelines().stream()
                .filter(pipeline ->
                        !pipeline.statements().isEmpty() || pipeline.file().error() != null)
                .map(Pipeline::name)
                .collect(Collectors.toSet());
        try {
            Await.until("these pipelines are healthy: " + expected, limit, () -> run(expected));
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "\n" + session.millrace("status").output(), e);
        }
        for (Definitions.Definition table : catalog.editableTables()) {
            String name = table.place().name().text();
            Await.until(
                    name + " is served",
                    limit,
                    () -> send(request("/api/tables/" + name)).has("rows"));
        }
    }

    private boolean run(Set<String> expected) throws Exception {
        Set<String> running = new HashSet<>();
        for (JsonNode pipeline : send(request("/api/pipelines")).get("pipelines")) {
            if (!pipeline.path("healthy").asBoolean()
                    || pipeline.path("state").asText().equals("starting")
                    || pipeline.hasNonNull("problem")) {
                return false;
            }
            running.add(pipeline.path("name").asText());
        }
        return running.equals(expected);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(session.place().url() + path));
    }

    private JsonNode send(HttpRequest.Builder request) throws Exception {
        return ExactJson.tree(http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .body());
    }
}
