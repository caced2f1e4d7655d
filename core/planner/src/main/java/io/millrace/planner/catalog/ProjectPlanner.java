package io.millrace.planner.catalog;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames.Mention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the pipelines of a catalog. A maintained table is planned once, in its own pipeline; a script that reads it gets a declaration
 * of the planned table as a source. Not thread-safe.
 */
public final class ProjectPlanner {
    private final ProjectCatalog catalog;
    private final Function<Script, PlannedScript> planner;
    private final Placement placement;
    private final Map<Pipeline, PlannedScript> plans = new HashMap<>();
    private final Map<Pipeline, SqlError> errors = new HashMap<>();

    /** The tables that are being planned for a reader, outermost first. */
    private final List<Mention> path = new ArrayList<>();

    /** What the plans of readers depend on besides the SQL: where and how the pipelines run. */
    public interface Placement {
        /** All run natively in one server, and none has run before. */
        Placement TOGETHER = new Placement() {};

        /** A table by name as it is maintained now. Its readers use that while its SQL has an error. */
        default Optional<PlannedTable> running(String table) {
            return Optional.empty();
        }

        /** The plan that a pipeline runs for its newest one: it keeps an earlier release's plan for unchanged SQL. */
        default PlannedScript effective(Pipeline pipeline, PlannedScript planned) {
            return planned;
        }
    }

    /** @param planner plans one script, such as {@code Planner.plan} with its options */
    public ProjectPlanner(ProjectCatalog catalog, Function<Script, PlannedScript> planner) {
        this(catalog, planner, Placement.TOGETHER);
    }

    public ProjectPlanner(ProjectCatalog catalog, Function<Script, PlannedScript> planner, Placement placement) {
        this.catalog = catalog;
        this.planner = planner;
        this.placement = placement;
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
                planned = compile(pipeline);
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

    private PlannedScript compile(Pipeline pipeline) {
        return planner.apply(script(pipeline));
    }

    private List<Definition> withEventTime(ScriptBuilder outline) {
        return outline.upstream().stream()
                .filter(table -> table.isMaintained() && planned(table).eventTime() != null)
                .toList();
    }

    /**
     * Plans a script whose upstream tables bring no watermarks, because it runs outside the server.
     *
     * @throws SqlError naming the table, if the script needs one
     */
    PlannedScript withoutWatermarks(List<SqlFile> own, ScriptBuilder outline) {
        try {
            return planner.apply(script(own, outline, false));
        } catch (SqlError e) {
            List<Definition> timed = withEventTime(outline);
            if (timed.isEmpty()) {
                throw e;
            }
            // Throws an error that has nothing to do with watermarks.
            var unused = planner.apply(script(own, outline, true));
            Mention place = timed.get(0).place();
            throw place.error(
                    "The watermark of the materialized view '" + place.name().text() + "' is needed by "
                            + own.get(0).name() + ", but it is passed on only between the pipelines of 'millrace up'",
                    "Run both there, or make '" + place.name().text() + "' a view, or declare it in the reading file"
                            + " with 'connector' = 'served' and a WATERMARK of its own.");
        }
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
        return script(List.of(pipeline.file().source()), outline, true);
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
    Script script(List<SqlFile> own, ScriptBuilder outline, boolean hasWatermarks) {
        Map<SqlStatement, SqlStatement> declarations = new HashMap<>();
        outline.upstream().forEach(table -> declarations.put(table.create(), declaration(table, hasWatermarks)));
        List<SqlStatement> statements = outline.statements().stream()
                .map(statement -> declarations.getOrDefault(statement, statement))
                .toList();
        Set<SqlFile> files = new LinkedHashSet<>(own);
        statements.forEach(statement -> files.add(statement.file()));
        return new Script(List.copyOf(files), catalog.variables(), statements);
    }

    /** An editable table as its readers see it. Its column types come from the plan of a query that reads it. */
    public PlannedTable editable(Definition table) {
        String name = table.place().name().text();
        ScriptBuilder outline = new ScriptBuilder(catalog.definitions(), List.of());
        outline.add(table.create());
        List<SqlStatement> statements = new ArrayList<>(outline.statements());
        String text =
                "CREATE TABLE \"$reader\" (n int) WITH (connector = 'blackhole'); INSERT INTO \"$reader\" SELECT 1 FROM \""
                        + name.replace("\"", "\"\"") + '"';
        Script reader =
                Script.read(List.of(new SqlFile("a reader of " + name, text)), SqlDialect.POSTGRES.asVariables());
        statements.addAll(reader.statements());
        List<SqlFile> files =
                statements.stream().map(SqlStatement::file).distinct().toList();
        return planner.apply(new Script(files, catalog.variables(), statements))
                .sources()
                .get(0);
    }

    /** The statement by which a query outside the server reads the result of a CREATE TABLE ... AS. */
    public SqlStatement declaration(Definition definition) {
        return declaration(definition, false);
    }

    private SqlStatement declaration(Definition definition, boolean hasWatermark) {
        PlannedTable written = planned(definition);
        PlannedTable table = hasWatermark ? written : written.withoutEventTime();
        return table.isServed()
                ? MaintainedTables.statement(table)
                : Script.of("the declaration of " + table.name(), externalDeclaration(table))
                        .statements()
                        .get(0)
                        .declaring(MaintainedTables.declared(table.withoutEventTime(), table.options()));
    }

    private PlannedTable planned(Definition definition) {
        Mention place = definition.place();
        String name = place.name().text();
        if (path.contains(place)) {
            throw ScriptBuilder.cycle(place, definition, path);
        }
        path.add(place);
        try {
            Pipeline writer = catalog.source(definition);
            PlannedScript newest = plan(writer);
            // The version that runs lacks a table that only its waiting successor has.
            return Stream.concat(placement.effective(writer, newest).sinks().stream(), newest.sinks().stream())
                    .filter(table -> table.name().equals(name))
                    .findFirst()
                    .orElseThrow();
        } catch (MillraceException e) {
            boolean isCycle = String.valueOf(e.getMessage()).contains(ScriptBuilder.CYCLE);
            return placement.running(name).filter(table -> !isCycle).orElseThrow(() -> e);
        } finally {
            path.remove(path.size() - 1);
        }
    }

    /** The table of a CREATE TABLE ... AS that names another connector. */
    private static String externalDeclaration(PlannedTable table) {
        List<String> parts = new ArrayList<>();
        table.columns().forEach(column -> parts.add(SqlDialect.FLINK.quoted(column.name()) + " " + column.type()));
        if (!table.primaryKey().isEmpty()) {
            parts.add(table.primaryKey().stream()
                    .map(column -> SqlDialect.FLINK.quoted(column))
                    .collect(Collectors.joining(", ", "PRIMARY KEY (", ") NOT ENFORCED")));
        }
        String options = table.options().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(option -> Token.literal(option.getKey()) + " = " + Token.literal(option.getValue()))
                .collect(Collectors.joining(", "));
        return "CREATE TABLE " + SqlDialect.FLINK.quoted(table.name()) + " (" + String.join(", ", parts) + ") WITH ("
                + options + ")";
    }
}
