package io.millrace.planner;

import io.millrace.base.WorkFolder;
import io.millrace.data.ErrorCode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.analysis.PlanAnalysis;
import io.millrace.planner.analysis.PlanWarnings;
import io.millrace.planner.analysis.PlannedTables;
import io.millrace.planner.analysis.RepeatedEvents;
import io.millrace.planner.analysis.RowIdentity;
import io.millrace.planner.analysis.SecretNames;
import io.millrace.planner.analysis.TemporaryFunctions;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.errors.Names;
import io.millrace.planner.functions.SourceFunctions;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.syntax.Statement;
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
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.SqlParserException;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.jspecify.annotations.Nullable;

/**
 * The catalog and the settings of a script, statement by statement. The {@link FrontEnd} of its dialect resolves each one. Whatever fails leaves here as a
 * {@link SqlError} at its place in the file.
 */
public final class PlanningEnvironment {
    /** The first environment of a process unpacks the planner. */
    private static final AtomicBoolean IS_FIRST = new AtomicBoolean(true);

    private final FlinkEnvironment environment;
    private final Settings settings;
    /** The statement that declared each table or view, by {@code catalog.database.name}, in the script's order. */
    private final Map<String, SqlStatement> declarations = new LinkedHashMap<>();

    private final Map<String, SqlStatement> models = new LinkedHashMap<>();

    /** The editable tables that are declared as served tables, without the options that make them so. */
    private final Map<StatementNames.Name, CreateTableOperation> editable = new LinkedHashMap<>();

    /** The jars that statements brought along. */
    private final Set<String> jars = new LinkedHashSet<>();

    private final SecretNames secrets = new SecretNames();
    private final ErrorTranslation errors;
    private final TemporaryFunctions temporaryFunctions;
    private final SourceFunctions sources;
    private final NamedFiles files;
    private final SqlFunctions functions;
    private final ServedCatalog served;
    private final TableAsQuery tablesAsQueries;
    private final PostgresFrontEnd ofPostgres;
    private @Nullable FlinkFrontEnd ofFlink;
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
                () -> Optional.ofNullable(ofFlink).map(FlinkFrontEnd::errors));
        this.temporaryFunctions = new TemporaryFunctions(environment);
        this.sources = new SourceFunctions(environment, options.libraries(), loader);
        this.files = new NamedFiles(environment, options.files());
        this.functions =
                new SqlFunctions(environment, statement -> ofFlink(statement).function(statement));
        this.served = new ServedCatalog(environment);
        this.analysis =
                new PlanAnalysis(environment, served, () -> sources.compiled().classLoader(jars, loader));
        this.tablesAsQueries = new TableAsQuery(environment, served, analysis);
        this.ofPostgres = new PostgresFrontEnd(this);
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

    public FlinkEnvironment flink() {
        return environment;
    }

    public SqlFunctions functions() {
        return functions;
    }

    public ServedCatalog served() {
        return served;
    }

    public NamedFiles files() {
        return files;
    }

    public SecretNames secrets() {
        return secrets;
    }

    public TableAsQuery tablesAsQueries() {
        return tablesAsQueries;
    }

    FrontEnd frontEnd(SqlStatement statement) {
        return statement.dialect() == SqlDialect.POSTGRES ? ofPostgres : ofFlink(statement);
    }

    /** @throws SqlError at the statement that needs it, if it is not installed */
    private FlinkFrontEnd ofFlink(SqlStatement statement) {
        return ofFlink()
                .orElseThrow(() -> new SqlError(
                        ErrorCode.OPTION,
                        statement.file(),
                        statement.position(),
                        "This statement is in Flink's dialect, whose library is not installed",
                        "Run 'millrace install flink-sql'. A Java program needs the dependency io.millrace:millrace-flink-sql.",
                        null));
    }

    Optional<FlinkFrontEnd> ofFlink() {
        if (ofFlink == null && FlinkEnvironment.hasPlanner()) {
            ofFlink = ServiceLoader.load(FlinkFrontEnd.Provider.class, FlinkFrontEnd.class.getClassLoader())
                    .findFirst()
                    .map(provider -> provider.create(this))
                    .orElse(null);
        }
        return Optional.ofNullable(ofFlink);
    }

    /** The statements that declared tables and views, in the script's order. */
    public Collection<SqlStatement> declarations() {
        return declarations.values();
    }

    Optional<SqlStatement> declarationOf(ObjectIdentifier name) {
        return Optional.ofNullable(declarations.get(String.join(".", name.toList())));
    }

    /** Whether no {@code USE} has left the database in which a project has its names. */
    public boolean isInProject() {
        return Definitions.DEFAULT_PATH.equals(
                environment.getCurrentCatalog() + "." + environment.getCurrentDatabase() + ".");
    }

    /**
     * False in the catalog in memory, where every table and model is as short-lived as a temporary one. Of a temporary table a plan holds the name only, so
     * the plan could not run.
     */
    public boolean hasTemporaryTables() {
        return environment
                .getCatalog(String.valueOf(environment.getCurrentCatalog()))
                .filter(GenericInMemoryCatalog.class::isInstance)
                .isEmpty();
    }

    /** Drops what a statement has created, if it exists. */
    void drop(StatementNames.Name name, SqlStatement create) {
        if (name.kind() == StatementNames.Kind.FUNCTION
                && (functions.dropFunction(name.text()) || sources.dropPython(name.text()))) {
            return;
        }
        Statement.Kind kind = switch (create.kind()) {
            case CREATE_VIEW -> Statement.Kind.VIEW;
            case CREATE_FUNCTION ->
                create.head().has("SYSTEM") ? Statement.Kind.SYSTEM_FUNCTION : Statement.Kind.FUNCTION;
            case CREATE_MODEL -> Statement.Kind.MODEL;
            default -> Statement.Kind.TABLE;
        };
        List<String> path = List.of(name.text());
        environment.executeInternal(ofPostgres.drop(
                new Statement.Drop(kind, create.head().has("TEMPORARY"), true, List.of(path), false), path));
    }

    /** Runs a step, and gives what it throws a place in the statement. */
    public <T> T placed(SqlStatement statement, Supplier<T> step) {
        try {
            return step.get();
        } catch (Exception
                | LinkageError
                | AssertionError e) { // Flink lets checked exceptions of its libraries through.
            throw errors.translate(e, statement);
        }
    }

    /** The error of a statement in Flink's dialect, with the way to the other one if Flink cannot read the statement and PostgreSQL can. */
    public SqlError withSwitch(SqlError error, SqlStatement statement) {
        boolean isUnreadable = false;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            isUnreadable |= cause instanceof SqlParserException
                    || String.valueOf(cause.getMessage()).startsWith("SQL validation failed");
        }
        if (statement.dialect() != SqlDialect.FLINK || !isUnreadable || !ofPostgres.accepts(statement)) {
            return error;
        }
        return error.withHint("The statement is valid in PostgreSQL's dialect. To use that, write SET '"
                + SqlDialect.KEY + "' = 'postgres'; before it.");
    }

    public Names names() {
        return errors.names();
    }

    Map<String, String> configuration() {
        return settings.effective();
    }

    /** The statement as its front end takes it, with tables for the files that it names. */
    public SqlStatement withFiles(SqlStatement given) {
        sources.compileJava(given, jars);
        return given.kind() == StatementKind.SET
                        || given.kind() == StatementKind.RESET
                        || given.isSqlFunction()
                        || given.isPythonFunction()
                        || given.isAboutType()
                        || given.declared().isPresent()
                ? given
                : frontEnd(given).prepare(given);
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
    void define(SqlStatement statement) {
        if (placed(statement, () -> sources.definePython(statement) || functions.define(statement))) {
            return;
        }
        served.forgetDropped();
        List<CreateTableOperation> templates = editableTemplates(statement);
        templates.forEach(template -> redefine(template, Map.of()));
        try {
            for (Operation operation : placed(statement, () -> operations(statement))) {
                run(operation, statement);
            }
        } finally {
            templates.forEach(template -> redefine(template, EditableSyntax.OPTIONS));
        }
        StatementNames.subject(statement).ifPresent(subject -> editable.remove(subject.name()));
        served.forgetDropped();
        if (statement.bringsJars()) {
            jars.addAll(statement.literalsAfter("JAR"));
        }
        if (statement.kind() == StatementKind.CREATE_TABLE || statement.kind() == StatementKind.CREATE_VIEW) {
            declarations.put(target(statement), statement);
        } else if (statement.kind() == StatementKind.CREATE_MODEL) {
            models.put(target(statement), statement);
        }
    }

    private List<Operation> operations(SqlStatement statement) {
        DeclaredTable table = statement.declared().orElse(null);
        if (table == null) {
            return frontEnd(statement).definition(statement);
        }
        var unused = secrets.define(statement);
        return List.of(new CreateTableOperation(
                TableDeclarations.identifier(environment, statement),
                TableDeclarations.resolved(environment, table),
                false,
                false));
    }

    private void run(Operation operation, SqlStatement statement) {
        try {
            if (operation instanceof CreateTableOperation create) {
                served.declare(TableDeclarations.forFlink(create, statement));
            } else {
                environment.executeInternal(operation);
                temporaryFunctions.note(operation);
            }
        } catch (Exception | LinkageError | AssertionError e) { // See placed.
            throw errors.translate(e, statement);
        }
    }

    /** Defines an editable table as the served table that queries read. */
    void defineEditable(SqlStatement statement) {
        CreateTableOperation template =
                placed(statement, () -> frontEnd(statement).editable(statement));
        run(withOptions(template, EditableSyntax.OPTIONS), statement);
        editable.put(StatementNames.subject(statement).orElseThrow().name(), template);
        declarations.put(target(statement), statement);
    }

    private static CreateTableOperation withOptions(CreateTableOperation table, Map<String, String> options) {
        return new CreateTableOperation(
                table.getTableIdentifier(), table.getCatalogTable().copy(options), table.isIgnoreIfExists(), false);
    }

    /** The editable tables that a statement copies with LIKE. It must not inherit the options that make them served tables. */
    private List<CreateTableOperation> editableTemplates(SqlStatement statement) {
        return editable.isEmpty() || statement.kind() != StatementKind.CREATE_TABLE
                ? List.of()
                : StatementNames.used(statement).stream()
                        .filter(this::isEditable)
                        .map(use -> Objects.requireNonNull(editable.get(use.name())))
                        .toList();
    }

    private boolean isEditable(StatementNames.Mention use) {
        return editable.containsKey(use.name()) && isInProject();
    }

    private void redefine(CreateTableOperation table, Map<String, String> options) {
        environment.getCatalogManager().dropTable(table.getTableIdentifier(), true);
        served.declare(withOptions(table, options));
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
                && statement.head().isConditional()
                && !statement.head().has("OR")
                && served.table(TableDeclarations.identifier(environment, statement))
                        .isPresent();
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
                            statement.nameToken(),
                            "Table '" + statement.definedName().orElseThrow() + "' is defined twice",
                            "Keep one definition; to change the table, edit its query.");
                }
                TableAsQuery.Insert insert = createTable(statement);
                inserts.add(insert.operation());
                if (insert.identity() != null) {
                    maintained.put(target(statement), insert.identity());
                }
            } else {
                inserts.add(frontEnd(statement).insert(statement));
            }
        } catch (Exception | LinkageError | AssertionError e) { // See placed.
            throw errors.translate(e, statement);
        }
    }

    /** The table of a CREATE TABLE ... AS, which is not filled. */
    void defineTable(SqlStatement statement) {
        var unused = placed(statement, () -> createTable(statement));
    }

    private TableAsQuery.Insert createTable(SqlStatement statement) {
        served.forgetDropped();
        TableAsQuery.Insert insert = frontEnd(statement).createTable(statement);
        declarations.put(target(statement), statement);
        return insert;
    }

    /** What a statement creates or fills, as {@code catalog.database.name}. */
    private String target(SqlStatement statement) {
        int parts = statement.head().name().size();
        return parts == 0 || parts > 3
                ? ""
                : String.join(
                        ".",
                        TableDeclarations.identifier(environment, statement).toList());
    }

    /** The plan of all inserts that were validated; {@code statements} are these, in order. */
    PlannedScript compile(List<SqlStatement> statements) {
        PlanDocument document;
        Plan plan;
        try {
            document = adjusted(plan(inserts));
            plan = analysis.read(document);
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
                document,
                plan,
                places,
                statements.stream().map(SqlStatement::file).distinct().toList());
        return planned.with(warnings(statements, plan, planned));
    }

    void observeStages(BiConsumer<String, LogicalPlan> observer) {
        stages = observer;
    }

    Plan plan(List<ModifyOperation> statements) {
        return NativePlanner.plan(
                environment, statements, table -> maintained.containsKey(String.join(".", table.toList())), stages);
    }

    String explain(SqlStatement statement) {
        return placed(
                statement,
                () -> NativePlanner.explain(environment, frontEnd(statement).explain(statement)));
    }

    private List<SqlWarning> warnings(List<SqlStatement> statements, Plan compiled, PlannedScript planned) {
        Optional<PlanWarnings> ofPlan =
                analysis.asRun(compiled).map(plan -> new PlanWarnings(plan, analysis, planned.configuration()));
        Set<SqlStatement> checked = new HashSet<>();
        Map<String, SqlWarning> warnings = new LinkedHashMap<>();
        for (SqlStatement statement : statements) {
            QueryText text = new QueryText(statement, declarations.values());
            List<SqlWarning> found = new ArrayList<>();
            text.statements().stream()
                    .filter(checked::add)
                    .forEach(part -> found.addAll(frontEnd(part).warnings(part)));

            String table = target(statement);
            if (maintained.containsKey(table)) {
                TableAsQuery.ignoredWatermark(statement).ifPresent(found::add);
            }
            planned.sinks().stream()
                    .filter(sink -> sink.isServed() && sink.identifier().equals(table))
                    .forEach(sink -> found.addAll(PlanWarnings.ofColumns(sink, text)));
            ofPlan.ifPresent(plan -> found.addAll(plan.of(table, maintained.containsKey(table), text)));
            found.forEach(warning -> warnings.putIfAbsent(warning.position() + " " + warning.kind(), warning));
        }
        return warnings.values().stream()
                .sorted(Comparator.comparing(
                                (SqlWarning warning) -> warning.position().file())
                        .thenComparingInt(warning -> warning.position().offset()))
                .toList();
    }

    private PlanDocument adjusted(Plan plan) {
        PlanDocument document = PlanDocument.of(plan);
        for (PlanNode node : plan.roots()) {
            if (node instanceof Sink sink) {
                RowIdentity identity = PlannedTables.identifier(sink.sink().table())
                        .map(maintained::get)
                        .orElse(null);
                document = identity == null ? document : identity.adjust(document, sink);
            }
        }
        return document;
    }

    /** The script of a query. */
    PlannedScript planned(PlanDocument document) {
        return planned(document, analysis.read(document), List.of(), List.of());
    }

    private PlannedScript planned(
            PlanDocument document, Plan plan, List<PlannedScript.Insert> places, List<SqlFile> files) {
        List<PlannedTable> tables = new PlannedTables(served, plan, JsonStrings.of(settings.effective()), secrets)
                .list(declarations.keySet());
        Map<String, String> options = new TreeMap<>(settings.effective());
        boolean showsRows = places.isEmpty() || tables.stream().anyMatch(table -> table.isSink() && table.isServed());
        if (!RepeatedEvents.isDecided(options) && RepeatedEvents.matterIn(plan, showsRows)) {
            options.put(KeyedChangelogs.OPTION.key(), "true");
        }

        analysis.addEngineSettings(plan, options);
        List<FunctionIdentifier> called = document.functions();
        return new PlannedScript(
                secrets.inPlan(document),
                options,
                tables,
                List.copyOf(places),
                List.copyOf(jars),
                temporaryFunctions.calledBy(called),
                files,
                "",
                List.of(),
                sources.codeOf(called),
                PlannerRevision.CURRENT);
    }

    public SqlError translate(Throwable failure, SqlStatement statement) {
        return errors.translate(failure, statement);
    }

    /** Finds the insert that the planner cannot take, by planning each for itself. */
    private SqlError blame(List<SqlStatement> statements, Throwable failure) {
        for (SqlStatement statement : statements) {
            if (statement.kind() != StatementKind.INSERT) {
                continue;
            }
            try {
                plan(List.of(frontEnd(statement).insert(statement)));
            } catch (Exception | LinkageError | AssertionError e) { // See placed.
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
}
