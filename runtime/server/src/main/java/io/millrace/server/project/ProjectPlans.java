package io.millrace.server.project;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.rules.ProjectIndexes;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedIndex;
import io.millrace.planner.Planner;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.StatementKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The plans of the project's newest catalog. Planning takes a whole core, so it is done for one pipeline at a time. */
public final class ProjectPlans implements ProjectPlanner.Placement {
    private final PipelineRuntime runtime;
    private final Project project;
    private final BiFunction<String, PlannedScript, PlannedScript> runningFor;
    private volatile ProjectPlanner planner;
    private Consumer<ProjectPolicies> enforce = ignored -> {};
    private volatile @Nullable ProjectPolicies policies;
    private volatile Set<String> remoteFiles = Set.of();
    private volatile Map<String, RemotePipelines.Hosted> hosted = Map.of();

    /** By {@link PlannedScript#sql}: why a stored plan stands in for a fresh one. */
    private final Map<String, SqlError> refusals = new ConcurrentHashMap<>();

    private volatile Consumer<Map<String, List<ServedIndex>>> declareIndexes = byTable -> {};

    /** @param runningFor by pipeline and newest plan, the version whose tables its readers get */
    public ProjectPlans(
            PipelineRuntime runtime, Project project, BiFunction<String, PlannedScript, PlannedScript> runningFor) {
        this.runningFor = runningFor;
        this.runtime = runtime;
        this.project = project;
        this.planner = plannerOf(new ProjectCatalog(List.of(), Map.of(), ProjectCatalog.Options.DEFAULT));
        project.states().comparePlansWith(runtime::computeTheSame);
    }

    /** Has the policies of each catalog handed over before any of its tables is served. */
    public void enforcePoliciesWith(Consumer<ProjectPolicies> enforcer) {
        enforce = enforcer;
    }

    /** Has the indexes of each catalog handed over, by table. */
    public void declareIndexesWith(Consumer<Map<String, List<ServedIndex>>> declare) {
        declareIndexes = declare;
    }

    /** @param remote the paths of the files that are deployed to clusters */
    public void use(ProjectCatalog catalog, Set<String> remote, Map<String, RemotePipelines.Hosted> newHosted) {
        ProjectPolicies declared = new ProjectPolicies(project.folder(), catalog, policies);
        policies = declared;
        enforce.accept(declared);
        remoteFiles = remote;
        hosted = newHosted;
        planner = plannerOf(catalog);
        declareIndexes.accept(new ProjectIndexes(catalog).byTable());
    }

    /** Forgets the plans, since a pipeline's tables have changed although its file has not. */
    public synchronized void refresh() {
        planner = plannerOf(catalog());
    }

    public PipelineRuntime runtime() {
        return runtime;
    }

    public Set<String> remoteFiles() {
        return remoteFiles;
    }

    public ProjectCatalog catalog() {
        return planner.catalog();
    }

    /** By path. */
    public Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        catalog().files().forEach(file -> texts.put(file.path(), file.source().text()));
        return texts;
    }

    /** Differs for other SQL files. */
    public String digestOfFiles() {
        return UUID.nameUUIDFromBytes(texts().toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private ProjectPlanner plannerOf(ProjectCatalog catalog) {
        return new ProjectPlanner(catalog, this::planOrKeep, this);
    }

    /** SQL that an earlier planner accepted and this one refuses keeps its stored plan while that has state. */
    private PlannedScript planOrKeep(Script script) {
        try {
            return runtime.plan(script);
        } catch (SqlError e) {
            if (e.code() != ErrorCode.SQL) {
                throw e;
            }
            for (StoredVersions.Version version : new StoredVersions(project.states()).all()) {
                PlannedScript stored = version.script();
                if (version.isCurrent()
                        && stored.isMadeFrom(script)
                        && stored.revision().isOlder()
                        && stored.sql().equals(Planner.sqlOf(script, runtime.plannerOptions()))
                        && project.states().hasResumableState(version.pipeline(), stored, runtime.traits())) {
                    refusals.put(stored.sql(), e);
                    return stored;
                }
            }
            throw e;
        }
    }

    /** Why this release does not plan the SQL of a stored version; null if it does, or has not tried. */
    @Nullable
    SqlError refusalOf(PlannedScript version) {
        return refusals.get(version.sql());
    }

    /**
     * @return null if there is no such pipeline, or it has nothing to run
     * @throws MillraceException what is wrong with its SQL
     */
    public synchronized @Nullable PlannedScript plan(String name) {
        ProjectPlanner current = planner;
        Pipeline pipeline = current.catalog().pipeline(name).orElse(null);
        if (pipeline == null) {
            return null;
        }
        if (!pipeline.statements().isEmpty()) {
            return current.plan(pipeline);
        }
        Script script = current.script(pipeline);
        // An unknown statement may be a misspelt INSERT, for which the planner has the better message.
        if (script.statements().stream().anyMatch(statement -> statement.kind() == StatementKind.OTHER)) {
            return runtime.plan(script);
        }
        runtime.checkSyntax(script);
        return null;
    }

    /** The statements that a version was planned from; empty if the files have others now. */
    public synchronized Optional<Script> sourceOf(String name, PlannedScript version) {
        try {
            return catalog().pipeline(name).map(planner::script).filter(version::isMadeFrom);
        } catch (MillraceException e) {
            return Optional.empty();
        }
    }

    public synchronized PlannedTable editable(Definitions.Definition table) {
        return planner.editable(table);
    }

    /** The same for a catalog that is not in use yet. */
    public synchronized PlannedTable editable(ProjectCatalog catalog, Definitions.Definition table) {
        return plannerOf(catalog).editable(table);
    }

    /**
     * Plans a pipeline of a catalog that is not in use yet.
     *
     * @param dropped the tables whose present pipelines will have ended by then, and so do not decide what their readers get
     */
    public synchronized PlannedScript tryOut(ProjectCatalog catalog, Pipeline pipeline, Set<String> dropped) {
        ProjectPlanner.Placement placement = new ProjectPlanner.Placement() {
            @Override
            public Optional<PlannedTable> running(String table) {
                return dropped.contains(table) ? Optional.empty() : ProjectPlans.this.running(table);
            }

            @Override
            public PlannedScript effective(Pipeline writer, PlannedScript planned) {
                return planned.sinks().stream().anyMatch(table -> dropped.contains(table.name()))
                        ? planned
                        : ProjectPlans.this.effective(writer, planned);
            }
        };
        return new ProjectPlanner(catalog, this::planOrKeep, placement).plan(pipeline);
    }

    /** The names of the tables that a pipeline defines by a query. */
    public Set<String> maintainedBy(String name) {
        return catalog().pipeline(name).stream()
                .flatMap(pipeline -> pipeline.statements().stream())
                .filter(statement -> statement.kind() == StatementKind.CREATE_TABLE_AS)
                .flatMap(statement -> statement.definedName().stream())
                .collect(Collectors.toSet());
    }

    /** Whether a pipeline of the project defines a table by a query. */
    public boolean isMaintained(String table) {
        return catalog().pipelines().stream()
                .anyMatch(pipeline -> maintainedBy(pipeline.name()).contains(table));
    }

    /** Whether a pipeline of the project fills a table. */
    public boolean isWritten(String table) {
        return !catalog().writersOf(table).isEmpty();
    }

    /** Tells by its name whether another pipeline than this one fills a table, as the files are now. */
    public Predicate<String> writtenByOthers(String name) {
        ProjectCatalog catalog = catalog();
        return table -> catalog.writersOf(table).stream().anyMatch(writer -> !writer.equals(name));
    }

    /** The names of the maintained tables that a pipeline reads without declaring them. */
    public Set<String> readByName(String name) {
        ProjectPlanner current = planner;
        try {
            return current.catalog().pipeline(name).map(current::upstreamTables).orElse(Set.of());
        } catch (MillraceException e) {
            return Set.of(); // an earlier version runs
        }
    }

    /** Whether a file exists and cannot be planned. */
    public synchronized boolean hasError(String path) {
        ProjectCatalog catalog = catalog();
        try {
            catalog.files().stream().filter(file -> file.path().equals(path)).forEach(file -> {
                Script script = file.script();
                if (script == null) {
                    throw Objects.requireNonNull(file.error());
                }
                runtime.checkSyntax(script);
            });
            catalog.pipelines().stream()
                    .filter(pipeline -> pipeline.file().path().equals(path))
                    .forEach(pipeline -> plan(pipeline.name()));
            return false;
        } catch (MillraceException e) {
            return true;
        }
    }

    /** Whether a pipeline or its file is deployed to a cluster. */
    public boolean isRemote(Pipeline pipeline) {
        return hosted.containsKey(pipeline.name())
                || (remoteFiles.contains(pipeline.file().path())
                        && hosted.values().stream()
                                .noneMatch(each -> each.local().contains(pipeline.name())));
    }

    /** As they were when the catalog was read. */
    public Map<String, RemotePipelines.Hosted> hosted() {
        return hosted;
    }

    @Override
    public PlannedScript effective(Pipeline pipeline, PlannedScript planned) {
        RemotePipelines.Hosted deployed = hosted.get(pipeline.name());
        if (deployed != null) {
            return deployed.script();
        }
        return isRemote(pipeline)
                ? planned
                : runningFor.apply(pipeline.name(), project.states().withStoredPlan(pipeline.name(), planned));
    }

    @Override
    public Optional<PlannedTable> running(String table) {
        return project.states().pipelines().stream()
                .flatMap(name ->
                        project
                                .states()
                                .folderOf(name)
                                .map(state -> project.states().scriptOf(name, state))
                                .stream())
                .flatMap(script -> script.sinks().stream())
                .filter(sink -> sink.isServed() && sink.name().equals(table))
                .findFirst();
    }
}
