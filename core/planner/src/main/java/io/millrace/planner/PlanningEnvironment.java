package io.millrace.planner;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.WorkFolder;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.analysis.PlanAnalysis;
import io.millrace.planner.analysis.PlanWarnings;
import io.millrace.planner.analysis.PlannedTables;
import io.millrace.planner.analysis.RepeatedEvents;
import io.millrace.planner.analysis.RowIdentity;
import io.millrace.planner.analysis.SecretNames;
import io.millrace.planner.analysis.TemporaryFunctions;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.errors.Names;
import io.millrace.planner.flinksql.AggregateSyntax;
import io.millrace.planner.flinksql.ExtraAggregateModule;
import io.millrace.planner.flinksql.InlineFunctions;
import io.millrace.planner.flinksql.IntegerAverages;
import io.millrace.planner.flinksql.PrevSyntax;
import io.millrace.planner.flinksql.RecursionModule;
import io.millrace.planner.flinksql.RecursiveSyntax;
import io.millrace.planner.flinksql.StatementText;
import io.millrace.planner.flinksql.SyntaxTraps;
import io.millrace.planner.functions.SourceFunctions;
import io.millrace.planner.result.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.PlannerRevision;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.tables.NamedFiles;
import io.millrace.planner.tables.ServedCatalog;
import io.millrace.planner.tables.TableDeclarations;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.MaterializedSyntax;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.rewrite.FlinkEnvironment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.ExplainOperation;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.logical.RowType;

/**
 * Flink's table environment in streaming mode, statement by statement. Whatever Flink throws leaves here as a
 * {@link SqlError} at its place in the file.
 */
final class PlanningEnvironment {
    /** The first environment of a process unpacks the planner. */
    private static final AtomicBoolean IS_FIRST = new AtomicBoolean(true);

    private final FlinkEnvironment environment;
    private final Settings settings;
    /** The statement that declared each table or view, by {@code catalog.database.name}, in the script's order. */
    private final Map<String, SqlStatement> declarations = new LinkedHashMap<>();

    private final Map<String, SqlStatement> models = new LinkedHashMap<>();

    /** The definitions of the editable tables that are declared as served tables. */
    private final Map<StatementNames.Name, SqlStatement> editable = new LinkedHashMap<>();

    /** The jars that statements brought along. */
    private final Set<String> jars = new LinkedHashSet<>();

    private final SecretNames secrets = new SecretNames();
    private final ErrorTranslation errors;
    private final TemporaryFunctions functions;
    private final SourceFunctions sources;
    private final NamedFiles files;
    private final Dialects dialects;
    private final ExtraAggregateModule extraAggregates;
    private final RecursionModule recursions;
    private final ServedCatalog served;
    private final TableAsQuery tablesAsQueries;
    /** The tables that {@link #inserts} create. */
    private final Set<String> created = new LinkedHashSet<>();
    /** The maintained tables among them. */
    private final Map<String, RowIdentity> maintained = new LinkedHashMap<>();

    private final PlanAnalysis analysis;
    /** All inserts that were validated so far; parsing them again for the plan would double its time. */
    private final List<ModifyOperation> inserts = new ArrayList<>();

    private BiConsumer<String, LogicalPlan> stages = (name, plan) -> {};

    private PlanningEnvironment(FlinkEnvironment environment, PlannerOptions options, ClassLoader loader) {
        this.environment = environment;
        this.settings = new Settings(environment, options.configuration());
        this.errors = new ErrorTranslation(
                new Names(environment),
                declarations,
                models,
                new RefusalPlaces(environment, declarations.values())::find);
        this.functions = new TemporaryFunctions(environment);
        this.sources = new SourceFunctions(environment, options.libraries(), loader);
        this.files = new NamedFiles(environment, options.files());
        this.dialects = new Dialects(environment);
        this.extraAggregates = new ExtraAggregateModule(environment);
        this.recursions = new RecursionModule(environment);
        this.served = new ServedCatalog(environment);
        this.analysis =
                new PlanAnalysis(environment, served, () -> sources.compiled().classLoader(jars, loader));
        this.tablesAsQueries = new TableAsQuery(environment, served, analysis);
    }

    static PlanningEnvironment create(PlannerOptions options) {
        Configuration configuration = Configuration.fromMap(Settings.withFixed(options.configuration()));
        ClassLoader loader = new ServiceCache(options.classLoader());
        FlinkEnvironment environment = FlinkEnvironment.of(configuration, loader, () -> {
            if (IS_FIRST.getAndSet(false)) {
                WorkFolder.trackUnpackedLibraries();
            }
        });
        return new PlanningEnvironment(environment, options, loader);
    }

    FlinkEnvironment flink() {
        return environment;
    }

    Dialects dialects() {
        return dialects;
    }

    /** Returns whether it was a function in SQL or in Python. */
    boolean dropFunction(String name) {
        return dialects.dropFunction(name) || sources.dropPython(name);
    }

    Names names() {
        return errors.names();
    }

    Map<String, String> configuration() {
        return settings.effective();
    }

    /** The statement as the planner takes it, in its dialect, with tables for the files that it names, and aggregates and recursion in its own syntax. */
    SqlStatement withFiles(SqlStatement given) {
        sources.compileJava(given, jars);
        if (InlineFunctions.isDefinition(given) || given.isPythonFunction() || TypeStatements.covers(given)) {
            return given;
        }
        if (given.dialect() == SqlDialect.POSTGRES) {
            // A table gets the columns of its file in Flink's dialect.
            return given.kind() == StatementKind.CREATE_TABLE
                    ? files.declare(dialects.inFlink(given))
                    : dialects.inFlink(files.declare(given));
        }
        SqlStatement statement = dialects.inFlink(given);

        return RecursiveSyntax.rewrite(
                recursions,
                this::typeOf,
                AggregateSyntax.rewrite(environment, extraAggregates, files.declare(PrevSyntax.rewrite(statement))));
    }

    private RowType typeOf(SqlStatement query) {
        try {
            return (RowType) environment
                    .sqlQuery(StatementText.of(environment, query))
                    .getResolvedSchema()
                    .toSourceRowDataType()
                    .getLogicalType();
        } catch (Exception | LinkageError | AssertionError e) { // Flink lets a checked exception of its parser through.
            throw errors.translate(e, query);
        }
    }

    /** What a file is that a statement names. */
    FileTables.Table describe(SqlStatement statement, FileName name) {
        return files.find(statement, name);
    }

    void set(SqlStatement statement) {
        settings.set(statement);
        files.configure(settings.effective());
    }

    void reset(SqlStatement statement) {
        settings.reset(statement);
    }

    /** Runs a statement that changes catalogs. */
    void define(SqlStatement given) {
        try {
            if (sources.definePython(given) || dialects.define(given)) {
                return;
            }
        } catch (RuntimeException e) {
            throw errors.translate(e, given);
        }
        SqlStatement statement = MaterializedSyntax.asDropTable(given);
        served.forgetDropped();
        List<SqlStatement> templates = editableTemplates(statement);
        templates.forEach(template -> redefine(template, false));
        try {
            if (statement.original().isPresent()) {
                createView(statement);
            } else if (ServedCatalog.covers(statement)) {
                declareServed(statement, textOfDefinition(statement));
            } else if (EditableSyntax.isEditable(statement)
                    && qualified(List.of("")).startsWith(Definitions.DEFAULT_PATH)
                    && StatementNames.subject(statement).isPresent()) {
                execute(EditableSyntax.asTemplate(statement));
            } else {
                execute(statement, textOfDefinition(statement));
            }
        } finally {
            templates.forEach(template -> redefine(template, true));
        }
        StatementNames.subject(statement).ifPresent(subject -> editable.remove(subject.name()));
        served.forgetDropped();
        if (statement.bringsJars()) {
            jars.addAll(statement.literalsAfter("JAR"));
        }
        StatementKind kind = statement.kind();
        if (statement.hasLeading("FUNCTION") && statement.hasLeading("TEMPORARY")) {
            functions.note(statement.text());
        }
        if (kind == StatementKind.CREATE_TABLE || kind == StatementKind.CREATE_VIEW) {
            statement
                    .pathAfter(kind == StatementKind.CREATE_TABLE ? "TABLE" : "VIEW")
                    .ifPresent(path -> declarations.put(qualified(path.names()), statement));
        } else if (kind == StatementKind.CREATE_MODEL) {
            statement.pathAfter("MODEL").ifPresent(path -> models.put(qualified(path.names()), statement));
        }
    }

    private void createView(SqlStatement header) {
        try {
            PostgresView.create(
                    identifier(header), header, dialects.query(header).orElseThrow());
        } catch (RuntimeException | LinkageError e) {
            throw errors.translate(e, header);
        }
    }

    /** The answer to {@code SHOW CREATE VIEW} for a view in PostgreSQL's dialect; empty for any other statement. */
    Optional<String> viewDefinition(SqlStatement show) {
        return show.pathAfter("VIEW")
                .filter(path -> show.hasLeading("CREATE") && path.names().size() <= 3)
                .flatMap(path -> served.table(TableDeclarations.identifier(environment, path)))
                .flatMap(PostgresView::of)
                .map(PostgresView::definition);
    }

    /** Names PostgreSQL's own types in a text that Flink has written. */
    String withTypeNames(String text) {
        return TextType.named(text, dialects.types()::name);
    }

    /** Defines an editable table as the served table that queries read. */
    void defineEditable(SqlStatement given) {
        SqlStatement statement = dialects.inFlink(given);
        declareServed(EditableSyntax.asServed(statement));
        StatementNames.Name name =
                StatementNames.subject(statement).orElseThrow().name();
        editable.put(name, statement);
        declarations.put(qualified(List.of(name.text())), statement);
    }

    /** The editable tables that a statement copies with LIKE. It must not inherit the options that make them served tables. */
    private List<SqlStatement> editableTemplates(SqlStatement statement) {
        return editable.isEmpty() || statement.kind() != StatementKind.CREATE_TABLE
                ? List.of()
                : StatementNames.used(statement).stream()
                        .filter(this::isEditable)
                        .map(use -> Objects.requireNonNull(editable.get(use.name())))
                        .toList();
    }

    private boolean isEditable(StatementNames.Mention use) {
        return editable.containsKey(use.name())
                && qualified(List.of(use.name().text())).startsWith(Definitions.DEFAULT_PATH);
    }

    private void redefine(SqlStatement table, boolean isServed) {
        environment.getCatalogManager().dropTable(identifier(table), true);
        if (isServed) {
            declareServed(EditableSyntax.asServed(table));
        } else {
            execute(EditableSyntax.asTemplate(table));
        }
    }

    private void declareServed(SqlStatement statement) {
        declareServed(statement, statement.text());
    }

    private void declareServed(SqlStatement statement, String text) {
        try {
            served.declare(statement, text);
        } catch (Exception | LinkageError | AssertionError e) { // Flink lets a checked exception of its parser through.
            throw errors.translate(e, statement);
        }
    }

    /** Runs a statement whose result is at hand at once; a query is not one. */
    TableResult execute(SqlStatement statement) {
        return statement.kind() == StatementKind.SHOW && !statement.hasLeading("COLUMNS")
                ? served.withAllColumns(() -> execute(statement, statement.text()))
                : execute(statement, statement.text());
    }

    /**
     * The statement without {@code TEMPORARY}, where it is about a table. Of a temporary table a plan holds the name
     * only, so the plan could not run; in Flink's catalog in memory, every table is as short-lived as a temporary one.
     * Blanks take the place of the word so that positions in messages hold. (What temporary functions are goes beside
     * the plan: {@link TemporaryFunctions}.)
     */
    private String textOfDefinition(SqlStatement statement) {
        if (statement.kind() == StatementKind.CREATE_VIEW) {
            return StatementText.of(environment, statement);
        }
        StringBuilder text = new StringBuilder(secrets.define(statement));
        boolean inMemory = environment
                .getCatalog(String.valueOf(environment.getCurrentCatalog()))
                .filter(GenericInMemoryCatalog.class::isInstance)
                .isPresent();
        if (inMemory && !statement.hasLeading("VIEW") && !statement.hasLeading("FUNCTION")) {
            for (SqlToken token : statement.leading("TEMPORARY")) {
                int start = token.start() - statement.start();
                text.replace(
                        start,
                        start + token.text().length(),
                        " ".repeat(token.text().length()));
            }
        }
        return text.toString();
    }

    private TableResult execute(SqlStatement statement, String text) {
        try {
            if (statement.plainTable().isPresent()) {
                return environment.executeInternal(TableDeclarations.resolve(environment, statement, text));
            } else if (TableDeclarations.mayDifferForFlink(statement)
                    && environment.getParser().parse(text).get(0) instanceof CreateTableOperation create) {
                return environment.executeInternal(TableDeclarations.forFlink(create, statement));
            }
            return environment.executeSql(text);
        } catch (Exception | LinkageError | AssertionError e) { // Flink lets a checked exception of its parser through.
            throw errors.translate(e, statement);
        }
    }

    /** Forgets the inserts that were validated so far. */
    void beginInserts() {
        created.clear();
        maintained.clear();
        inserts.clear();
    }

    /** Whether a statement does nothing, because it is a {@code CREATE MATERIALIZED VIEW IF NOT EXISTS} of a name that exists. */
    boolean isSkipped(SqlStatement statement) {
        served.forgetDropped();
        return statement.isMaterialized()
                && new MaterializedSyntax(statement).ifNotExists()
                && served.table(identifier(statement)).isPresent();
    }

    private ObjectIdentifier identifier(SqlStatement definition) {
        return TableDeclarations.identifier(
                environment, definition.definedPath().orElseThrow());
    }

    /** Parses and validates an INSERT, or a CREATE TABLE ... AS, and keeps it for {@link #compile}. */
    void validateInsert(SqlStatement statement) {
        for (StatementNames.Mention target : StatementNames.written(statement)) {
            if (statement.kind() == StatementKind.INSERT && isEditable(target)) {
                throw target.error(
                        "The table '" + target.name().text()
                                + "' has no connector, so it is an editable table, which a pipeline cannot write",
                        "Send the INSERT to the running 'millrace up' with psql or 'millrace sql', or give the table a 'connector'.");
            }
        }
        try {
            if (statement.kind() == StatementKind.CREATE_TABLE_AS) {
                if (!created.add(target(statement)) && statement.isMaterialized()) {
                    throw SqlError.in(
                            statement,
                            statement.definedPath().orElseThrow().last(),
                            "Table '" + statement.definedName().orElseThrow() + "' is defined twice",
                            "Keep one definition; to change the table, edit its query.");
                }
                TableAsQuery.Insert insert = createTable(statement);
                inserts.add(insert.operation());
                if (insert.identity() != null) {
                    maintained.put(target(statement), insert.identity());
                }
            } else {
                inserts.add(insert(statement));
            }
        } catch (Exception | LinkageError | AssertionError e) { // As above.
            throw errors.translate(e, statement);
        }
    }

    private ModifyOperation insert(SqlStatement statement) {
        return dialects.query(statement)
                .map(query -> query.insertInto(TableDeclarations.identifier(
                        environment, statement.pathAfter("INTO").orElseThrow())))
                .orElseGet(() -> (ModifyOperation) environment
                        .getParser()
                        .parse(StatementText.of(environment, statement))
                        .get(0));
    }

    /** The table of a CREATE TABLE ... AS, which is not filled. */
    void defineTable(SqlStatement statement) {
        try {
            createTable(statement);
        } catch (Exception | LinkageError | AssertionError e) { // As above.
            throw errors.translate(e, statement);
        }
    }

    private TableAsQuery.Insert createTable(SqlStatement statement) throws Exception {
        served.forgetDropped();
        Optional<PostgresQuery> query = dialects.query(statement);
        TableAsQuery.Insert insert =
                query.isPresent() ? tablesAsQueries.create(statement, query.get()) : tablesAsQueries.create(statement);
        declarations.put(target(statement), statement);
        return insert;
    }

    /** The table that an insert fills, as {@code catalog.database.name}. */
    private String target(SqlStatement statement) {
        return (statement.kind() == StatementKind.CREATE_TABLE_AS
                        ? statement.definedPath()
                        : statement.pathAfter("INTO"))
                .map(path -> qualified(path.names()))
                .orElse("");
    }

    /** The plan of all inserts that were validated; {@code statements} are these, in order. */
    PlannedScript compile(List<SqlStatement> statements) {
        String json;
        try {
            json = adjusted(plan(inserts));
        } catch (Exception
                | LinkageError
                | AssertionError e) { // Flink lets a checked exception of its JSON library through.
            throw blame(statements, e);
        }
        List<PlannedScript.Insert> places = new ArrayList<>();
        for (SqlStatement statement : statements) {
            places.add(new PlannedScript.Insert(statement.position(), target(statement)));
        }
        PlannedScript planned = planned(
                json,
                places,
                statements.stream().map(SqlStatement::file).distinct().toList());
        return planned.with(warnings(statements, json, planned));
    }

    void observeStages(BiConsumer<String, LogicalPlan> observer) {
        stages = observer;
    }

    String plan(List<ModifyOperation> statements) {
        return NativePlanner.json(
                environment, statements, table -> maintained.containsKey(String.join(".", table.toList())), stages);
    }

    String explain(SqlStatement statement) {
        try {
            return NativePlanner.explain(
                    environment,
                    dialects.query(statement)
                            .map(query -> new ExplainOperation(query.rows()))
                            .orElseGet(() -> (ExplainOperation) environment
                                    .getParser()
                                    .parse(StatementText.of(environment, statement))
                                    .get(0)));
        } catch (Exception | LinkageError | AssertionError e) { // As above.
            throw errors.translate(e, statement);
        }
    }

    private List<SqlWarning> warnings(List<SqlStatement> statements, String planJson, PlannedScript planned) {
        Optional<PlanWarnings> ofPlan =
                analysis.asRun(planJson).map(plan -> new PlanWarnings(plan, analysis, planned.configuration()));
        Set<SqlStatement> checked = new HashSet<>();
        Map<String, SqlWarning> warnings = new LinkedHashMap<>();
        for (SqlStatement statement : statements) {
            QueryText text = new QueryText(statement, declarations.values());
            List<SqlWarning> found = new ArrayList<>();
            text.statements().stream()
                    .filter(part -> part.dialect() == SqlDialect.FLINK && checked.add(part))
                    .forEach(part -> {
                        found.addAll(IntegerAverages.in(environment, part));
                        found.addAll(SyntaxTraps.in(part));
                    });

            String table = target(statement);
            if (maintained.containsKey(table)) {
                TableAsQuery.ignoredWatermark(statement).ifPresent(found::add);
            }
            planned.sinks().stream()
                    .filter(sink -> sink.isServed() && sink.identifier().equals(table))
                    .forEach(sink -> found.addAll(SyntaxTraps.ofColumns(sink, text)));
            ofPlan.ifPresent(plan -> found.addAll(plan.of(table, maintained.containsKey(table), text)));
            found.forEach(warning -> warnings.putIfAbsent(warning.position() + " " + warning.kind(), warning));
        }
        return warnings.values().stream()
                .sorted(Comparator.comparing(
                                (SqlWarning warning) -> warning.position().file())
                        .thenComparingInt(warning -> warning.position().offset()))
                .toList();
    }

    private String adjusted(String planJson) {
        if (maintained.values().stream().noneMatch(RowIdentity::changesPlan)) {
            return planJson;
        }
        CompiledPlanJson plan = CompiledPlanJson.parseExact(planJson);
        for (ObjectNode node : plan.nodes()) {
            RowIdentity identity = maintained.get(PlannedTables.identifier(CompiledPlanJson.sinkTable(node)));
            if (identity != null) {
                identity.adjust(node);
            }
        }
        return plan.toPrettyJson();
    }

    PlannedScript planned(String compiled, List<PlannedScript.Insert> places, List<SqlFile> files) {
        String json = secrets.inPlan(compiled);
        List<PlannedTable> tables = new PlannedTables(served, json, JsonStrings.of(settings.effective()), secrets)
                .list(declarations.keySet());
        Map<String, String> options = new TreeMap<>(settings.effective());
        boolean showsRows = places.isEmpty() || tables.stream().anyMatch(table -> table.isSink() && table.isServed());
        if (!RepeatedEvents.isDecided(options) && RepeatedEvents.matterIn(compiled, showsRows, analysis)) {
            options.put(KeyedChangelogs.OPTION.key(), "true");
        }

        analysis.addEngineSettings(compiled, options);
        return new PlannedScript(
                new PlanDocument(json),
                options,
                tables,
                List.copyOf(places),
                List.copyOf(jars),
                functions.calledBy(json),
                files,
                "",
                List.of(),
                sources.codeOf(json),
                PlannerRevision.CURRENT);
    }

    SqlError translate(Throwable failure, SqlStatement statement) {
        return errors.translate(failure, statement);
    }

    /** Finds the insert that the planner cannot take, by planning each for itself. */
    private SqlError blame(List<SqlStatement> statements, Throwable failure) {
        for (SqlStatement statement : statements) {
            if (statement.kind() != StatementKind.INSERT) {
                continue;
            }
            try {
                plan(List.of(insert(statement)));
            } catch (Exception | LinkageError | AssertionError e) { // As above.
                return errors.translate(e, statement);
            }
        }
        return errors.translate(
                failure,
                statements.stream()
                        .filter(statement -> statement.kind() != StatementKind.INSERT)
                        .findFirst()
                        .orElse(statements.get(0)));
    }

    /** {@code catalog.database.name} of a path as it is written, seen from the current catalog and database. */
    String qualified(List<String> names) {
        List<String> full = new ArrayList<>(names);
        if (full.size() == 1) {
            full.add(0, String.valueOf(environment.getCurrentDatabase()));
        }
        if (full.size() == 2) {
            full.add(0, String.valueOf(environment.getCurrentCatalog()));
        }
        return String.join(".", full);
    }
}
