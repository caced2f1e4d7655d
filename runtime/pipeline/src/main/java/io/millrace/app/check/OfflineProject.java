package io.millrace.app.check;

import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.rules.ProjectIndexes;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.base.RowPolicy;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.data.Secrets;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.postgres.value.ViewSettings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A project that is planned without anything outside it. Its session time zone is UTC unless its SQL sets another. */
public final class OfflineProject {
    private final Workspace workspace;
    private final Path folder;
    private final Map<String, String> given;
    private final PipelineRuntime runtime;
    private final PlannerOptions options;
    private final ProjectCatalog.Options layout;
    private final FunctionFolder functions;
    private final Placeholders placeholders;
    private final Map<String, String> variables;
    private final List<ProjectFile> files = new ArrayList<>();

    private final Map<String, PlannedScript> plans = new LinkedHashMap<>();
    private final Map<String, TableDescriptor> served = new HashMap<>();
    private final Set<Diagnostic> diagnostics = new LinkedHashSet<>();
    private @Nullable ProjectPolicies policies;

    /**
     * @param given the values of variables; those that only connectors use may be missing
     * @param runFolders see {@link ProjectCatalog.Options}
     */
    public OfflineProject(Path folder, Map<String, String> given, List<String> runFolders, PipelineRuntime runtime) {
        this(Workspace.OWN, folder, given, runFolders, runtime);
    }

    public OfflineProject(
            Workspace workspace,
            Path folder,
            Map<String, String> given,
            List<String> runFolders,
            PipelineRuntime runtime) {
        this(workspace, folder, given, runFolders, runtime, Map.of());
    }

    private OfflineProject(
            Workspace workspace,
            Path folder,
            Map<String, String> given,
            List<String> runFolders,
            PipelineRuntime runtime,
            Map<String, String> unsaved) {
        this.workspace = workspace;
        this.folder = folder;
        this.given = given;
        this.runtime = runtime;
        this.options = runtime.plannerOptions()
                .withConfiguration(Map.of(ViewSettings.ZONE, given.getOrDefault(ViewSettings.ZONE, "UTC")))
                .withFiles(workspace.restrict(runtime.plannerOptions().files()));
        this.layout = new ProjectCatalog.Options(runFolders, file -> false);
        Map<String, Supplier<SqlFile>> readers = new LinkedHashMap<>();
        Path found = workspace.resolve(folder);
        for (Path file : list(found)) {
            Path named = folder.resolve(found.relativize(file)).normalize();
            readers.put(ProjectFiles.relative(found, file), () -> workspace.read(named));
        }
        unsaved.forEach((path, text) -> readers.put(
                path, () -> new SqlFile(folder.resolve(path).normalize().toString(), text)));
        List<SqlFile> texts = new ArrayList<>();
        readers.forEach((path, reader) ->
                texts.add(ProjectFile.read(path, reader, given).source()));
        this.placeholders = new Placeholders(texts, given.keySet(), runtime.connectors());
        this.variables = new HashMap<>(given);
        variables.putAll(placeholders.variables());
        readers.forEach((path, reader) -> files.add(ProjectFile.read(path, reader, variables)));
        this.functions = workspace.functions(folder);
        workspace.admit(files, placeholders.options(variables));
    }

    private static List<Path> list(Path folder) {
        List<Path> files;
        try {
            files = ProjectFiles.list(folder);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.USAGE, "'" + folder + "' is not a readable folder", "Name the folder of a project.", e);
        }
        if (files.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "There is no SQL file in '" + folder + "'",
                    "Name the folder of a project, or create one with 'millrace init'.",
                    null);
        }
        return files;
    }

    public Path folder() {
        return folder;
    }

    /** The folder's project as if it had these texts, by path. */
    public OfflineProject with(Map<String, String> texts) {
        return new OfflineProject(workspace, folder, given, layout.runFolders(), runtime, texts);
    }

    public ProjectCatalog catalog() {
        return new ProjectCatalog(files, functions, variables, layout);
    }

    /** For a command that connects to what the project names, where a placeholder will not do. */
    public void requireVariables() {
        if (!placeholders.variables().isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "These variables have no value: "
                            + String.join(", ", placeholders.variables().keySet()),
                    "Set each with -D NAME=VALUE.",
                    null);
        }
    }

    /** Plans the pipelines of some files. Returns the first error of each file that has one, by its path. */
    public Map<String, Diagnostic> planFiles(Set<String> paths, Consumer<PlannedScript> planned) {
        Map<String, Diagnostic> errors = new HashMap<>();
        tryFiles(paths, (path, script) -> planned.accept(script))
                .forEach((path, error) -> errors.put(
                        path,
                        Diagnostic.error(
                                error,
                                Diagnostic.startOf(
                                        folder.resolve(path).normalize().toString()))));
        return errors;
    }

    /** The same with the errors as they were thrown. */
    public Map<String, MillraceException> tryFiles(Set<String> paths, BiConsumer<String, PlannedScript> planned) {
        ProjectCatalog catalog = catalog();
        ProjectPlanner planner = new ProjectPlanner(catalog, script -> offline(() -> Planner.plan(script, options)));
        Map<String, MillraceException> errors = new HashMap<>();
        for (ProjectFile file : catalog.files().stream()
                .filter(file -> paths.contains(file.path()))
                .toList()) {
            MillraceException error = file.error();
            try {
                catalog.pipelines().stream()
                        .filter(pipeline -> pipeline.file().equals(file)
                                && !pipeline.statements().isEmpty())
                        .map(planner::plan)
                        .forEach(script -> planned.accept(file.path(), script));
            } catch (MillraceException e) {
                error = e;
            }
            if (error != null) {
                errors.put(file.path(), error);
            }
        }
        return errors;
    }

    /**
     * The same, with the errors of their policies.
     *
     * @param tables served tables of other files that the policies read
     */
    public Map<String, Diagnostic> checkPolicies(Set<String> paths, Set<String> tables) {
        ProjectCatalog catalog = catalog();
        Set<String> all = new HashSet<>(paths);
        catalog.definitions().relations().stream()
                .filter(each ->
                        each.isInUse() && tables.contains(each.place().name().text()))
                .forEach(each -> all.add(catalog.fileOf(each).path()));
        Map<String, Diagnostic> errors = planFiles(
                all,
                script ->
                        script.tables().stream().filter(PlannedTable::isServed).forEach(this::checkServed));
        ProjectPolicies declared = readPolicies();
        for (SqlError error : Stream.concat(declared.errors().stream(), declared.check(served).stream())
                .toList()) {
            files.stream()
                    .filter(file -> file.source().name().equals(error.position().file()))
                    .forEach(file -> errors.putIfAbsent(file.path(), Diagnostic.error(error)));
        }
        return errors;
    }

    /** Runs an action in which the project's secrets are placeholders. */
    public <T> T offline(Supplier<T> action) {
        return Secrets.withPlaceholders(placeholders.secrets(), action);
    }

    /** Plans all pipelines. Returns all errors that this finds. */
    public List<Diagnostic> plan() {
        return offline(() -> planAll(false));
    }

    /** The same, and also checks what no pipeline uses, and the options of connectors. Returns errors and warnings. */
    public List<Diagnostic> check() {
        return offline(() -> planAll(true));
    }

    /**
     * After a {@link #check} without errors: what is found in the pipelines.
     *
     * @param inspect gets each plan, and a position for its findings
     */
    public List<Diagnostic> checkPlans(BiFunction<PlannedScript, SqlPosition, List<Diagnostic>> inspect) {
        return offline(() -> catalog().pipelines().stream()
                .filter(pipeline -> !pipeline.statements().isEmpty())
                .flatMap(pipeline -> inspect
                        .apply(
                                Objects.requireNonNull(plans.get(pipeline.name())),
                                pipeline.statements().get(0).position())
                        .stream())
                .distinct()
                .sorted(Diagnostic.ORDER)
                .toList());
    }

    /** After {@link #plan}: the served tables by name, including the editable ones that no pipeline reads. */
    public Map<String, TableDescriptor> servedTables() {
        plans.values().stream()
                .flatMap(script -> script.tables().stream())
                .filter(PlannedTable::isServed)
                .forEach(this::checkServed);
        ProjectCatalog catalog = catalog();
        ProjectPlanner planner = new ProjectPlanner(catalog, script -> Planner.plan(script, options));
        catalog.editableTables().stream()
                .filter(table -> !served.containsKey(table.place().name().text()))
                .forEach(table -> checkServed(planner.editable(table)));
        return Map.copyOf(served);
    }

    /** The policies and privileges of its files. */
    public ProjectPolicies readPolicies() {
        return new ProjectPolicies(workspace.resolve(folder), catalog(), null);
    }

    /** The plans by pipeline, in dependency order; all of them if there was no error. */
    public Map<String, PlannedScript> plans() {
        return plans;
    }

    private List<Diagnostic> planAll(boolean isThorough) {
        ProjectCatalog catalog = catalog();
        FailedStatements failed = new FailedStatements(catalog.files());
        catalog.imports().forEach(this::requireImported);
        if (isThorough) {
            catalog.notRun().forEach(this::warnNotRun);
            policies = new ProjectPolicies(workspace.resolve(folder), catalog, null);
            // The users are the server's, so only a misspelling of the role of tokens is certain here.
            Stream.concat(
                            Stream.concat(
                                    policies.errors().stream(),
                                    policies.privileges().missingObjects(true, name -> name).stream()),
                            policies
                                    .checkRoles(role -> NearestName.of(role, List.of(RowPolicy.TOKENS))
                                            .isEmpty())
                                    .stream())
                    .forEach(error -> diagnostics.add(Diagnostic.error(error)));
            policies
                    .privileges()
                    .warnings(
                            role -> NearestName.of(role, List.of(RowPolicy.TOKENS))
                                    .isEmpty(),
                            name -> name)
                    .stream()
                    .map(Diagnostic::error)
                    .forEach(each ->
                            diagnostics.add(new Diagnostic(each.position(), false, each.message(), each.hint())));
        }
        while (true) {
            planOnce(catalog, isThorough);
            if (isThorough) {
                Objects.requireNonNull(policies)
                        .check(served)
                        .forEach(error -> diagnostics.add(Diagnostic.error(error)));
            }
            boolean hasNewFailure = false;
            for (Diagnostic diagnostic : diagnostics) {
                hasNewFailure |= diagnostic.isError() && failed.add(diagnostic.position());
            }
            if (!hasNewFailure) {
                return diagnostics.stream().sorted(Diagnostic.ORDER).toList();
            }
            List<ProjectFile> remaining = files.stream()
                    .map(file -> file.error() != null
                            ? file
                            : ProjectFile.read(file.path(), () -> failed.without(file.source()), variables))
                    .toList();
            catalog = new ProjectCatalog(remaining, functions, variables, layout);
        }
    }

    private void planOnce(ProjectCatalog catalog, boolean isThorough) {
        plans.clear();
        Set<SqlPosition> planned = new HashSet<>();
        Function<Script, PlannedScript> planning = script -> {
            script.statements().forEach(statement -> planned.add(statement.position()));
            return Planner.plan(script, options);
        };
        ProjectPlanner planner = new ProjectPlanner(catalog, planning);
        for (Pipeline pipeline : catalog.pipelines()) {
            try {
                if (!pipeline.statements().isEmpty()) {
                    PlannedScript script = planner.plan(pipeline);
                    plans.put(pipeline.name(), script);
                    if (isThorough) {
                        checkPlan(pipeline, script);
                    }
                } else if (isThorough || pipeline.file().error() != null) {
                    Planner.checkSyntax(planner.script(pipeline), options);
                }
            } catch (MillraceException e) {
                addError(e, placeOf(e, pipeline, catalog));
            }
        }
        if (isThorough) {
            checkEditableTables(planner, planned);
            checkPlainViews(catalog, planned);
            checkFunctions(catalog, planned);
            new ProjectIndexes(catalog).warnings(served).forEach(this::addWarning);
            catalog.files().stream()
                    .flatMap(file -> file.schema().stream())
                    .flatMap(schema -> schema.warnings().stream())
                    .forEach(this::addWarning);
        }
    }

    private void checkPlan(Pipeline pipeline, PlannedScript script) {
        script.tables().stream().filter(PlannedTable::isServed).forEach(this::checkServed);
        PipelineAlerts.checkOptions(pipeline.name(), script);
        script.warnings().forEach(this::addWarning);
        runtime.check(script);
    }

    /** The server also creates those that no pipeline reads, and no plan has their defaults and constraints. */
    private void checkEditableTables(ProjectPlanner planner, Set<SqlPosition> planned) {
        ProjectSchema schema = ProjectSchema.of(planner.catalog());
        for (Definitions.Definition table : planner.catalog().editableTables()) {
            if (table.create().dialect() == SqlDialect.POSTGRES
                    || !planned.contains(table.create().position())) {
                try {
                    var unused = TableCompiler.rules(schema, table.create(), checkServed(planner.editable(table)));
                } catch (MillraceException e) {
                    addError(e, table.place().position());
                }
            }
        }
    }

    private void checkFunctions(ProjectCatalog catalog, Set<SqlPosition> planned) {
        for (Definitions.Definition function : catalog.definitions().functions()) {
            // A cached plan does not show that the environment still has a function's packages.
            if (function.isInUse()
                    && (function.create().isPythonFunction()
                            || !planned.contains(function.create().position()))) {
                try {
                    Planner.checkSource(
                            function,
                            options.withConfiguration(
                                    settingsOfCaller(function.place().name().text())));
                } catch (MillraceException e) {
                    addError(e, function.place().position());
                }
            }
        }
    }

    /** They have the limits under which a Python function is imported. */
    private Map<String, String> settingsOfCaller(String function) {
        return plans.values().stream()
                .filter(plan -> plan.functionSources().python().containsKey(function))
                .map(PlannedScript::configuration)
                .findFirst()
                .orElse(options.configuration());
    }

    /**
     * Defines plain views in a session: a syntax check does not resolve their names, and a plan has the differences from PostgreSQL only of those that
     * it reads. Errors are ignored in a file without a pipeline, which may be a migration of a database.
     */
    private void checkPlainViews(ProjectCatalog catalog, Set<SqlPosition> planned) {
        Set<SqlPosition> unchecked = catalog.pipelines().stream()
                .flatMap(pipeline -> statements(pipeline.file()))
                .map(SqlStatement::position)
                .filter(position -> !planned.contains(position))
                .collect(Collectors.toSet());
        List<SqlStatement> views = catalog.files().stream()
                .flatMap(OfflineProject::statements)
                .filter(statement -> statement.kind() == StatementKind.CREATE_VIEW
                        && (statement.dialect() == SqlDialect.POSTGRES || unchecked.contains(statement.position())))
                .toList();
        if (views.isEmpty()) {
            return;
        }
        SqlSession session = new SqlSession(options);
        session.know(catalog.definitions());
        for (SqlStatement view : views) {
            StatementNames.subject(view)
                    .ifPresent(name -> describe(session, name, view.dialect())
                            .filter(error -> unchecked.contains(view.position()))
                            .ifPresent(error -> addError(error, name.position())));
        }
    }

    /** Returns the error in the definition of a view, if it has one. */
    private static Optional<SqlError> describe(SqlSession session, StatementNames.Mention view, SqlDialect dialect) {
        Script describe = Script.read(
                List.of(new SqlFile(
                        "check", "DESCRIBE " + dialect.quoted(view.name().text()))),
                dialect.asVariables());
        try {
            session.execute(describe.statements().get(0));
            return Optional.empty();
        } catch (SqlError e) {
            // An error in the DESCRIBE itself means that the name is local to its file.
            return e.position().file().equals(describe.files().get(0).name()) ? Optional.empty() : Optional.of(e);
        }
    }

    /** Checks its indexes. */
    private TableDescriptor checkServed(PlannedTable table) {
        TableDescriptor descriptor = Serving.descriptor(table);
        served.put(descriptor.name(), descriptor);

        return descriptor;
    }

    private void addWarning(SqlWarning warning) {
        diagnostics.add(new Diagnostic(warning.position(), false, warning.message(), warning.hint()));
    }

    private void requireImported(SqlStatement statement, Directive.ImportSchema schema) {
        if (files.stream().noneMatch(file -> file.path().equals(schema.file()))) {
            diagnostics.add(new Diagnostic(
                    statement.position(),
                    true,
                    "The tables of server '" + schema.server() + "' are not stored yet",
                    "Run 'millrace import', and commit " + schema.file() + "."));
        }
    }

    private void warnNotRun(ProjectFile file) {
        diagnostics.add(new Diagnostic(
                Diagnostic.startOf(file.source().name()),
                false,
                "This file is in a subfolder, so its INSERT and CREATE TABLE AS statements, alerts, and views with a connector or topic do not run",
                "To run them, add the subfolder to 'run-folders' in millrace.yaml."));
    }

    private static Stream<SqlStatement> statements(ProjectFile file) {
        return Stream.<Script>ofNullable(file.script()).flatMap(script -> script.statements().stream());
    }

    /** Where an error without a position is shown: at the table that it names, or else at its pipeline. */
    private static SqlPosition placeOf(MillraceException error, Pipeline pipeline, ProjectCatalog catalog) {
        Object table = error.context().get("table");
        return Stream.concat(Stream.of(pipeline.file()), catalog.files().stream())
                .flatMap(OfflineProject::statements)
                .flatMap(statement -> StatementNames.subject(statement).stream())
                .filter(subject -> subject.name().text().equals(table))
                .map(StatementNames.Mention::position)
                .findFirst()
                .or(() -> pipeline.statements().stream()
                        .map(SqlStatement::position)
                        .findFirst())
                .orElse(Diagnostic.startOf(pipeline.file().source().name()));
    }

    private void addError(MillraceException error, SqlPosition fallback) {
        Diagnostic found = Diagnostic.error(error, fallback);
        String hint = (found.hint() + placeholderNote(found.position())).strip();
        diagnostics.add(new Diagnostic(found.position(), true, found.message(), hint));
    }

    /** Names the placeholders in the statement of an error, since one of them may be its cause. */
    private String placeholderNote(SqlPosition position) {
        String text = new FailedStatements(files).textAt(position);
        List<String> unset = placeholders.variables().keySet().stream()
                .filter(name -> text.contains("${" + name + "}"))
                .toList();
        return unset.isEmpty()
                ? ""
                : " Placeholders stood in for the unset variables " + String.join(", ", unset)
                        + "; -D NAME=VALUE sets one.";
    }
}
