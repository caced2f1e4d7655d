package io.millrace.planner.catalog;

import io.millrace.planner.MaintainedTables;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.Definitions.Definition;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import io.millrace.planner.Script;
import io.millrace.planner.SqlError;
import io.millrace.planner.SqlFile;
import io.millrace.planner.SqlStatement;
import io.millrace.planner.StatementNames;
import io.millrace.planner.StatementNames.Mention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Plans the pipelines of a catalog. A maintained table is planned once, in its own pipeline; a script that reads it gets a declaration
 * of the planned table as a source. Not thread-safe.
 */
public final class ProjectPlanner {
    private final ProjectCatalog catalog;
    private final Function<Script, PlannedScript> planner;
    private final Function<String, Optional<PlannedTable>> running;
    private final Map<Pipeline, PlannedScript> plans = new HashMap<>();
    private final Map<Pipeline, SqlError> errors = new HashMap<>();

    /** The tables that are being planned for a reader, outermost first. */
    private final List<Mention> path = new ArrayList<>();

    /** @param planner plans one script, such as {@code Planner.plan} with its options */
    public ProjectPlanner(ProjectCatalog catalog, Function<Script, PlannedScript> planner) {
        this(catalog, planner, table -> Optional.empty());
    }

    /** @param running a table by name as it is maintained now; its readers use that while its SQL has an error */
    public ProjectPlanner(
            ProjectCatalog catalog,
            Function<Script, PlannedScript> planner,
            Function<String, Optional<PlannedTable>> running) {
        this.catalog = catalog;
        this.planner = planner;
        this.running = running;
    }

    public ProjectCatalog catalog() {
        return catalog;
    }

    /**
     * Plans a pipeline that has statements, after those whose tables it reads.
     *
     * @throws MillraceException its own error, or that of a table it reads
     */
    public PlannedScript plan(Pipeline pipeline) {
        SqlError error = errors.get(pipeline);
        if (error != null) {
            throw error;
        }
        PlannedScript planned = plans.get(pipeline);
        if (planned == null) {
            try {
                planned = planner.apply(script(pipeline));
            } catch (SqlError e) {
                if (e.code() == ErrorCode.SQL) { // a file that is missing now may appear
                    errors.put(pipeline, e);
                }
                throw e;
            }
            plans.put(pipeline, planned);
        }
        return planned;
    }

    /**
     * The script of a pipeline, with the definitions that it needs from other files. That of a pipeline without statements is its file
     * as it stands, for a syntax check.
     */
    public Script script(Pipeline pipeline) {
        Script own = pipeline.file().script();
        if (pipeline.statements().isEmpty() && own != null) {
            return own;
        }
        ScriptBuilder outline = catalog.outline(pipeline);
        outline.upstream().forEach(this::requireWriter);
        return script(List.of(pipeline.file().source()), outline);
    }

    /** The pipelines whose maintained tables this one reads by name. */
    public List<Pipeline> upstream(Pipeline pipeline) {
        return catalog.outline(pipeline).upstream().stream()
                .flatMap(table -> catalog.writerOf(table.create()).stream())
                .distinct()
                .toList();
    }

    /** The names of the tables of other pipelines that this one reads without declaring them. */
    public Set<String> upstreamTables(Pipeline pipeline) {
        return catalog.outline(pipeline).upstream().stream()
                .map(table -> table.place().name().text())
                .collect(Collectors.toSet());
    }

    private void requireWriter(Definition table) {
        if (table.isMaintained() && catalog.writerOf(table.create()).isEmpty()) {
            throw table.place()
                    .error(
                            "The table '" + table.place().name().text()
                                    + "' is read, but this statement does not run: it is in a subfolder, and names a"
                                    + " topic, a broker or an alert",
                            "Add the subfolder to 'run-folders' in millrace.yaml.");
        }
    }

    /** @param own the files that the script is about; they come first */
    Script script(List<SqlFile> own, ScriptBuilder outline) {
        Map<SqlStatement, SqlStatement> declarations = new HashMap<>();
        outline.upstream().forEach(table -> declarations.put(table.create(), declaration(table)));
        List<SqlStatement> statements = outline.statements().stream()
                .map(statement -> declarations.getOrDefault(statement, statement))
                .toList();
        Set<SqlFile> files = new LinkedHashSet<>(own);
        statements.forEach(statement -> files.add(StatementNames.file(statement)));
        return new Script(List.copyOf(files), catalog.variables(), statements);
    }

    private SqlStatement declaration(Definition definition) {
        PlannedTable table = planned(definition);
        String text = table.isServed() ? MaintainedTables.declaration(table) : externalDeclaration(table);
        return Script.of("the declaration of " + table.name(), text).statements().get(0);
    }

    private PlannedTable planned(Definition definition) {
        Mention place = definition.place();
        String name = place.name().text();
        if (path.contains(place)) {
            throw ScriptBuilder.cycle(place, definition, path);
        }
        path.add(place);
        try {
            return plan(catalog.source(definition)).sinks().stream()
                    .filter(table -> table.name().equals(name))
                    .findFirst()
                    .orElseThrow();
        } catch (MillraceException e) {
            boolean isCycle = String.valueOf(e.getMessage()).contains(ScriptBuilder.CYCLE);
            return running.apply(name).filter(table -> !isCycle).orElseThrow(() -> e);
        } finally {
            path.remove(path.size() - 1);
        }
    }

    /** The table of a CREATE TABLE ... AS that names another connector. */
    private static String externalDeclaration(PlannedTable table) {
        List<String> parts = new ArrayList<>();
        table.columns().forEach(column -> parts.add(quoted(column.name(), "`") + " " + column.type()));
        if (!table.primaryKey().isEmpty()) {
            parts.add(table.primaryKey().stream()
                    .map(column -> quoted(column, "`"))
                    .collect(Collectors.joining(", ", "PRIMARY KEY (", ") NOT ENFORCED")));
        }
        String options = table.options().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(option -> quoted(option.getKey(), "'") + " = " + quoted(option.getValue(), "'"))
                .collect(Collectors.joining(", "));
        return "CREATE TABLE " + quoted(table.name(), "`") + " (" + String.join(", ", parts) + ") WITH (" + options
                + ")";
    }

    private static String quoted(String text, String quote) {
        return quote + text.replace(quote, quote + quote) + quote;
    }
}
