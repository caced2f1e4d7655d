package io.millrace.app.foreign;

import io.millrace.app.check.OfflineProject;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.RowId;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.connect.feed.SchemaSource.Problem;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.graph.ScannedTables;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Compares a project with the databases that it reads, or with another one in their place. It changes neither. */
public final class DatabaseComparison {
    /** What stays the same when another database takes the place of one. */
    private static final Pattern OF_TABLE = Pattern.compile("(schema|table)-name|scan\\..*|log\\..*");

    private final PipelineRuntime runtime;
    private final Map<String, String> substitute;
    private final Set<List<String>> replaced = new HashSet<>();
    private final List<String> changes = new ArrayList<>();

    /** @param url null for the project's own databases */
    public DatabaseComparison(PipelineRuntime runtime, @Nullable String url) {
        this.runtime = runtime;
        this.substitute = url == null ? Map.of() : ForeignServer.optionsOf(url, runtime.connectors());
    }

    /** The project as it would be after following the database. */
    public OfflineProject migrated(OfflineProject project) {
        if (substitute.isEmpty()) {
            project.requireVariables();
        }
        Map<String, String> files = new HashMap<>();
        ProjectCatalog catalog = project.catalog();
        for (ForeignServer server : ForeignServer.of(catalog)) {
            try (SchemaSource.Inspector database = ForeignServer.connect(reached(server.options()), runtime)) {
                String text = SchemaFile.text(server, server.describe(database), runtime.plannerOptions());
                SchemaFile.changes(SchemaFile.stored(project.folder(), server), text)
                        .forEach(change -> changes.add(server.file() + ": " + change));
                files.put(server.file(), text);
                if (Drift.canOccur(catalog, server)) {
                    Drift.find(catalog, server, new DatabaseDefinitions(database.definitions(), database.access()))
                            .forEach(drift ->
                                    changes.add(drift.path() + ": warning: " + drift.fact() + ". " + drift.advice()));
                }
            }
        }
        return project.with(files);
    }

    /** How the stored schemas and the imported definitions differ from the databases, after {@link #migrated}. */
    public List<String> changes() {
        return changes;
    }

    private Map<String, String> reached(Map<String, String> options) {
        if (substitute.isEmpty()) {
            return options;
        }
        replaced.add(Stream.of(ForeignServer.CONNECTOR, "hostname", "database-name")
                .map(key -> options.getOrDefault(key, ""))
                .toList());
        if (replaced.size() > 1
                || !Objects.equals(options.get(ForeignServer.CONNECTOR), substitute.get(ForeignServer.CONNECTOR))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The project reads several databases, or one of another kind, so this URL cannot take their place",
                    "Give --database without a URL, and set the addresses with variables.",
                    null);
        }
        Map<String, String> all = new HashMap<>(options);
        all.keySet().removeIf(key -> key.startsWith("debezium.database."));
        // What is read, and how, stays the project's choice.
        substitute.forEach((key, value) -> all.compute(key, (same, own) -> key.startsWith("scan.") ? own : value));
        return all;
    }

    /** What would keep a planned project from reading its tables. The settings of a substitute do not count. */
    public List<Problem> problems(OfflineProject project) {
        Map<Map<String, String>, Set<TableDefinition>> byServer = new LinkedHashMap<>();
        for (PlannedScript plan : project.plans().values()) {
            for (TableDefinition table :
                    substitute.isEmpty() ? tablesOf(plan) : project.offline(() -> tablesOf(plan))) {
                Map<String, String> options = Secrets.resolve(reached(table.options()));
                Map<String, String> server = new HashMap<>(options);
                server.keySet().removeIf(OF_TABLE.asMatchPredicate());
                byServer.computeIfAbsent(server, added -> new LinkedHashSet<>())
                        .add(new TableDefinition(
                                table.identifier(),
                                table.name(),
                                table.physicalType(),
                                table.primaryKey(),
                                List.of(),
                                options));
            }
        }
        List<Problem> problems = new ArrayList<>();
        byServer.forEach((server, tables) -> {
            try (SchemaSource.Inspector database = ForeignServer.connect(server, runtime)) {
                if (substitute.isEmpty()) {
                    database.checkServer().stream().filter(Problem::isError).forEach(problems::add);
                }
                problems.addAll(database.check(List.copyOf(tables)));
            }
        });
        return problems;
    }

    private List<TableDefinition> tablesOf(PlannedScript plan) {
        return ScannedTables.of(
                plan.plan(runtime.userClasses()),
                options -> runtime.connectors().find(options.getOrDefault(ForeignServer.CONNECTOR, ""))
                        instanceof SchemaSource);
    }

    /** What would keep the imported tables from being read, whichever columns that were. */
    public static List<Problem> problems(ForeignServer server, ForeignSchema schema, SchemaSource.Inspector database) {
        Map<String, String> options = Secrets.resolve(server.options());
        return database.check(schema.tables().stream()
                .map(table -> new TableDefinition(
                                table.name(),
                                table.name(),
                                new RowType(List.of()),
                                table.key().isEmpty() ? List.of(RowId.COLUMN) : table.key(),
                                List.of(),
                                table.options())
                        .withDefaults(options))
                .toList());
    }
}
