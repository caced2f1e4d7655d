package io.millrace.app.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.mcp.Tool.Parameter;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** The tools. No argument is a path, and the only SQL among them is a query, which the server runs with the user's rights. */
final class Tools {
    private static final int DEFAULT_ROWS = 100;
    private static final int MAX_ROWS = 1_000;
    private static final int DEFAULT_DEAD_LETTERS = 20;
    private static final int MAX_DEAD_LETTERS = 200;

    private final ApiClient api;

    Tools(ApiClient api) {
        this.api = api;
    }

    List<Tool> ofServer() {
        return List.of(
                new Tool(
                        "list_tables",
                        "List the served tables that you may read, with their state and number of rows.",
                        List.of(Parameter.optional("search", "Only tables whose name contains this text.")),
                        this::listTables),
                new Tool(
                        "describe_table",
                        "Show a served table's columns, their Flink SQL types, its primary key, state and size.",
                        List.of(Parameter.required("table", "A name from list_tables.")),
                        this::describeTable),
                new Tool(
                        "query",
                        "Run one SELECT over served tables, for up to 30 seconds. The dialect is PostgreSQL's in every project. Writes are refused.",
                        List.of(Parameter.required("sql", "The query."), Parameter.limit(DEFAULT_ROWS, MAX_ROWS)),
                        this::query),
                new Tool(
                        "status",
                        "Show each pipeline's state, health, problem, rates and latency. For one pipeline, also show the lag"
                                + " and watermark of its sources, and the rows and state size of its operators.",
                        List.of(Parameter.optional("pipeline", "The name of a pipeline. Default: all.")),
                        this::status),
                new Tool(
                        "dead_letters",
                        "Show the newest events and rows that could not be processed, with their position and the reason.",
                        List.of(
                                Parameter.optional("pipeline", "Only those of this pipeline."),
                                Parameter.optional("topic", "Only those from this topic."),
                                Parameter.limit(DEFAULT_DEAD_LETTERS, MAX_DEAD_LETTERS)),
                        this::deadLetters),
                new Tool(
                        "plan",
                        "Show what applying the SQL files on the server would change: what is kept, read again, or needs a"
                                + " decision. An empty list means that no change is waiting. It applies nothing.",
                        List.of(),
                        arguments -> BoundedResults.json(api.plan(), "pipelines", "'millrace plan' shows all.")));
    }

    List<Tool> ofProject(ProjectPlanning project) {
        return List.of(
                new Tool(
                        "check",
                        "Plan the project's SQL files and tests as they are on disk, without running them, and show all"
                                + " errors and warnings with file, line and column. Call it after each edit.",
                        List.of(),
                        arguments -> fromFiles(project::check)),
                new Tool(
                        "explain",
                        "Show the streaming plan of a pipeline in the project's files: its operators, and what state they keep.",
                        List.of(Parameter.required("name", "A pipeline, or a table that it writes.")),
                        arguments -> fromFiles(
                                () -> project.explain(arguments.path("name").asText()))));
    }

    private String fromFiles(Supplier<String> planning) {
        api.requireRightToSeeSql();
        return BoundedResults.text(planning.get());
    }

    private String listTables(JsonNode arguments) {
        String search = arguments.path("search").asText().toLowerCase(Locale.ROOT);
        ObjectNode result = api.get("/api/tables");
        ArrayNode tables = result.withArrayProperty("tables");
        tables.removeIf(table -> !name(table).toLowerCase(Locale.ROOT).contains(search));
        tables.forEach(table -> ((ObjectNode) table).retain("name", "state", "message", "rows"));
        return BoundedResults.json(result, "tables", "Narrow it with 'search'.");
    }

    private String describeTable(JsonNode arguments) {
        ObjectNode table = named(
                api.get("/api/tables").path("tables"),
                arguments.path("table").asText(),
                "There is no table '%s' that you may read",
                "list_tables shows those that you may.");
        return BoundedResults.json(table, "columns", "Query information_schema.columns for the others.");
    }

    private String query(JsonNode arguments) {
        return BoundedResults.json(
                api.query(
                        arguments.path("sql").asText(), arguments.path("limit").asInt(DEFAULT_ROWS)),
                "rows",
                "Filter, aggregate or select fewer columns; or raise 'limit', up to " + MAX_ROWS + ".");
    }

    private String status(JsonNode arguments) {
        ObjectNode result = api.get("/api/pipelines");
        JsonNode pipelines = result.path("pipelines");
        if (!arguments.has("pipeline")) {
            pipelines.forEach(pipeline -> ((ObjectNode) pipeline).remove(List.of("nodes", "edges", "sources")));
            return BoundedResults.json(result, "pipelines", "Name a 'pipeline' to see one of the others.");
        }
        ObjectNode pipeline = named(
                pipelines,
                arguments.path("pipeline").asText(),
                "There is no pipeline '%s'",
                "status without arguments lists them.");
        pipeline.remove("edges");
        String longer = pipeline.path("sources").size() > pipeline.path("nodes").size() ? "sources" : "nodes";
        return BoundedResults.json(pipeline, longer, "'millrace status --json' shows all.");
    }

    private String deadLetters(JsonNode arguments) {
        int limit = arguments.path("limit").asInt(DEFAULT_DEAD_LETTERS);
        StringBuilder path = new StringBuilder("/api/dead-letters?limit=" + (limit + 1));
        for (String filter : List.of("pipeline", "topic")) {
            if (arguments.has(filter)) {
                path.append('&')
                        .append(filter)
                        .append('=')
                        .append(ApiClient.encode(arguments.path(filter).asText()));
            }
        }
        ObjectNode result = api.get(path.toString());
        ArrayNode letters = result.withArrayProperty("deadLetters");
        if (letters.size() > limit) {
            letters.remove(limit);
            result.put("truncated", true);
        }
        return BoundedResults.json(
                result,
                "deadLetters",
                "Filter by 'pipeline' or 'topic'; or raise 'limit', up to " + MAX_DEAD_LETTERS + ".");
    }

    private static ObjectNode named(JsonNode all, String name, String missing, String hint) {
        List<String> names = all.valueStream().map(Tools::name).toList();
        if (!names.contains(name)) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND, missing.formatted(name), NearestName.hint(name, names, hint), null);
        }
        return (ObjectNode) all.get(names.indexOf(name));
    }

    private static String name(JsonNode node) {
        return node.path("name").asText();
    }
}
