package io.millrace.app.edits;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.base.Json;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the sample of {@link RecordedEditsTest}. {@code dev/upgrade-sample/write-edits} runs it with the libraries of a release. */
final class EditRecorder {
    private static final Path EDITS = Path.of("dev/upgrade-sample/edits");
    private static final String POSTGRES = "SET 'table.sql-dialect' = 'postgres';\n";
    private static final String VIEW = "CREATE MATERIALIZED VIEW v AS ";
    private static final String KAFKA =
            "'connector' = 'kafka', 'topic' = '$1', 'properties.bootstrap.servers' = 'localhost:1', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json'";

    private final PipelineRuntime runtime;
    private final List<Sample> samples = new ArrayList<>();

    /** @param fault the name of the correction that the plan lacks, or NONE */
    record Sample(String name, String sql, PlannedScript plan, String fault, List<Edit> edits) {}

    record Edit(String name, String sql, Retention retention) {}

    private EditRecorder(PipelineRuntime runtime) {
        this.runtime = runtime;
    }

    static PipelineRuntime runtime() {
        return PipelineRuntime.createOffline("localhost:1", new Terminal(false));
    }

    public static void main(String[] arguments) throws IOException {
        try (PipelineRuntime runtime = runtime()) {
            EditRecorder recorder = new EditRecorder(runtime);
            recorder.addViews("flink", "");
            recorder.addViews("postgres", POSTGRES);
            recorder.addFaults();
            recorder.addExamples();
            recorder.addNexmark();
            recorder.addTpch();
            Json.mapper().writeValue(new File(arguments[0]), recorder.samples);
        }
    }

    /** Each query is followed by its own edits, as indented lines {@code old => new}. */
    private void addViews(String dialect, String settings) throws IOException {
        int number = 0;
        for (String entry : read(EDITS.resolve(dialect + ".txt")).split("\n(?! )")) {
            List<String> lines = entry.lines().map(String::strip).toList();
            addView(
                    dialect + "-" + ++number,
                    tablesOf(entry, read(EDITS.resolve("tables.sql"))) + settings,
                    lines.get(0),
                    lines.subList(1, lines.size()));
        }
    }

    private void addFaults() throws IOException {
        int number = 0;
        for (String line : Files.readAllLines(EDITS.resolve("faults.txt"))) {
            String[] parts = line.split(" \\| ");
            add(
                    "fault-" + ++number,
                    tablesOf(line, read(EDITS.resolve("tables.sql")))
                            + (parts.length > 2 ? POSTGRES : "")
                            + VIEW
                            + parts[1],
                    parts[0],
                    Map.of());
        }
    }

    private void addExamples() throws IOException {
        for (String name : List.of(
                "orders/orders",
                "recommendations/recommendations",
                "security/security",
                "trending/trending",
                "webshop/daily_sales",
                "webshop/last_orders",
                "webshop/products_per_hour")) {
            Path file = Path.of("examples", name + ".sql");
            Path sources = file.resolveSibling("sources.sql");
            String sql = (name.startsWith("webshop") ? POSTGRES : "")
                    + (Files.exists(sources) ? read(sources) : "")
                    + read(file);
            sql = sql.replaceAll("\\$\\{BROKER[^}]*}", "localhost:1");
            add(name, sql, "NONE", Map.of("options", withOtherOptions(sql)));
        }
    }

    private void addNexmark() throws IOException {
        Path folder = Path.of("dev/bench/src/main/resources/nexmark");
        String tables = read(folder.resolve("events-kafka.sql"))
                        .replace("${TOPIC}", "events")
                        .replace("${BOOTSTRAP_SERVERS}", "localhost:1")
                        .replace("latest-offset", "unbounded")
                + read(folder.resolve("views.sql"));
        for (int query : new int[] {3, 4, 5, 7, 8, 9, 11, 12, 15, 16, 17, 18, 19, 20}) {
            String sql = tables
                    + read(folder.resolve("q" + query + ".sql"))
                            .replace("${KEY}", "")
                            .replace("${SINK}", "'connector' = 'blackhole'");
            add(
                    "nexmark-" + query,
                    sql,
                    "NONE",
                    Map.of(
                            "options",
                            withOtherOptions(sql),
                            "names",
                            sql.replace("nexmark_", "result_").replaceAll("(?<!')\\bevents\\b", "source_events")));
        }
    }

    private void addTpch() throws IOException {
        String tables = read(Path.of("dev/distribution/src/test/corpus/tpch-tables.sql"))
                .replaceAll("(?s)TABLE (\\w+)(.*?)'connector' = 'datagen'", "TABLE $1$2" + KAFKA);
        for (int number = 1; number <= 22; number++) {
            String query = read(Path.of("dev/conformance/src/test/resources/tpch/q%02d.sql".formatted(number)));
            addView(
                    "tpch-" + number,
                    tablesOf(query, tables),
                    query,
                    query.contains("LIMIT") ? List.of("LIMIT  => LIMIT 1") : List.of());
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).replaceAll("(?m)^ *--.*\n", "");
    }

    private static String tablesOf(String query, String tables) {
        return Stream.of(tables.split("(?<=;\n)"))
                .filter(table -> query.matches("(?s).*\\b" + table.split(" ")[2] + "\\b.*"))
                .collect(Collectors.joining());
    }

    static String withOtherOptions(String sql) {
        return sql.replaceAll("'?properties\\.bootstrap\\.servers", "'properties.max.poll.records' = '77', $0")
                .replace("'password' = 'first'", "'password' = 'second'");
    }

    private void addView(String name, String tables, String query, List<String> replacements) {
        Map<String, String> edits = new HashMap<>();
        edits.put(
                "options",
                withOtherOptions(tables).replaceAll("CREATE TABLE (?!stamps)\\w+ \\(", "$0unread INT, ")
                        + VIEW
                        + query);
        edits.put("names", tables + "CREATE MATERIALIZED VIEW w (renamed) AS " + query);
        edits.put("expression", tables + VIEW + "SELECT q.*, 7 AS seven FROM (" + query + ") q");
        for (String replacement : replacements) {
            String[] parts = replacement.split(" => ");
            edits.put(replacement, tables + VIEW + query.replace(parts[0], parts[1]));
        }
        add(name, tables + VIEW + query, "NONE", edits);
    }

    private void add(String name, String sql, String fault, Map<String, String> edited) {
        plan(name, sql).ifPresent(old -> {
            List<Edit> edits = new ArrayList<>();
            new TreeMap<>(edited)
                    .forEach((edit, text) -> plan(name + " " + edit, text)
                            .ifPresent(next -> edits.add(new Edit(edit, text, Retention.of(runtime, old, next)))));
            samples.add(new Sample(name, sql, old, fault, edits));
            System.out.println(name + " " + edits.stream().map(Edit::retention).toList());
        });
    }

    private Optional<PlannedScript> plan(String name, String sql) {
        try {
            PlannedScript script = runtime.plan(Script.of("sample.sql", sql));
            var unused = runtime.coverage(script);
            return Optional.of(script);
        } catch (MillraceException e) {
            System.out.println(name + " is refused: " + e.getMessage());
            return Optional.empty();
        }
    }
}
