package io.millrace.server.running;

import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.run.Alignment;
import io.millrace.kafka.ServedFormat;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders.Flag;
import io.millrace.server.change.AppendOnlyTables;
import io.millrace.server.change.DroppedState;
import io.millrace.server.change.HeldVersions;
import io.millrace.server.change.Inheritance;
import io.millrace.server.change.Predecessors;
import io.millrace.server.change.RenamedTable;
import io.millrace.server.change.StateCheck;
import io.millrace.server.change.StoredFacts;
import io.millrace.server.change.VersionChange;
import io.millrace.server.change.VersionChanges;
import io.millrace.server.decision.EditDecider;
import io.millrace.server.decision.EditFacts;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.VersionLifecycle;
import io.millrace.server.project.Notices;
import io.millrace.server.project.OutdatedPlans;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.ProjectTopics;
import io.millrace.server.project.Redefinitions;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.ShownTables;
import io.millrace.server.project.TableOwners;
import io.millrace.server.supervisor.BrokerAndFileProbe;
import io.millrace.server.supervisor.DependencyProbe;
import io.millrace.server.supervisor.PipelineFactory;
import io.millrace.server.supervisor.Supervisor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the pipelines of a project. */
public final class ProjectPipelineFactory implements PipelineFactory {
    private final PipelineRuntime runtime;
    private final Project project;
    private final ServedTables served;
    private final CatalogStore catalog;
    private final Notices notices;
    private final Redefinitions redefinitions = new Redefinitions(System::nanoTime);
    private final TableOwners owners = new TableOwners();
    private final ShownTables shown;
    private final ProjectPlans plans;
    private final PolicyEnforcer policies;
    private final ProjectGraph graph;
    private final AppendOnlyTables appendOnly;
    private final VersionChange.Context context;
    private final StateTransitions transitions;
    private final Predecessors predecessors;
    private final Inheritance inheritance;

    private final HeldVersions held;
    private final OutdatedPlans outdated;
    private final ProjectTopics topics;
    private final VersionChanges changes;
    private final StoredPipelines pipelines;
    private final VersionLifecycle<StoredFacts> lifecycle;
    private final VersionStarts starts;
    private final EditableTables editable;
    private final StateCheck stateCheck;

    private volatile PipelineAlerts alerts = PipelineAlerts.none();

    public ProjectPipelineFactory(
            PipelineRuntime runtime, Project project, ServedTables served, CatalogStore catalog, Notices notices) {
        this.catalog = catalog;
        this.runtime = runtime;
        this.project = project;
        this.served = served;
        this.notices = notices;
        this.topics = new ProjectTopics(project, runtime.traits(), notices);
        this.held = new HeldVersions(project.states(), runtime);
        this.shown = new ShownTables(served);
        this.plans = new ProjectPlans(runtime, project, this::runningFor);
        this.policies = new PolicyEnforcer(project, served, notices);
        plans.enforcePoliciesWith(policies::declare);
        plans.declareIndexesWith(served::setCreatedIndexes);
        this.outdated = new OutdatedPlans(plans, project.states(), notices);
        StoredVersions stored = new StoredVersions(project.states());
        this.graph = new ProjectGraph(runtime.traits(), () -> Predecessors.currentVersions(stored, plans));
        this.context = VersionChange.Context.of(runtime, project, graph, plans);
        this.appendOnly = context.appendOnly();
        this.transitions = context.transitions();
        this.changes = new VersionChanges(context, plans, graph, stored);
        this.predecessors = changes.predecessors();
        this.inheritance = new Inheritance(context, predecessors);
        this.starts = new VersionStarts(context, this::acceptForReadersOf, this::renamed, notices);
        this.stateCheck = new StateCheck(runtime, project, catalog);
        this.pipelines = new StoredPipelines(this, changes, inheritance, stateCheck, notices);
        this.lifecycle = new VersionLifecycle<>(catalog, pipelines, System::nanoTime);
        this.editable = new EditableTables(this, served, notices);
    }

    private void renamed(RenamedTable table) {
        policies.rename(table);
        catalog.renamed(table.from().name(), table.to().name());
    }

    public VersionChange.Context changeContext() {
        return context;
    }

    /** Why a source, read from its start now, would not give every event that the rows of a pipeline include; null if it would. */
    public @Nullable String inputLoss(PlannedTable source, String pipeline, PlannedScript script) {
        // The state that a pipeline has left here when it moved into a job says nothing about later events.
        return plans.hosted().containsKey(pipeline)
                ? context.history().loss(source, script)
                : context.history().loss(source, pipeline, script);
    }

    public CatalogStore catalog() {
        return catalog;
    }

    @Override
    public boolean isStopped(String name) {
        return catalog.has(name, Flag.STOPPED);
    }

    @Override
    public void setStopped(String name, boolean isStopped) {
        catalog.set(name, Flag.STOPPED, isStopped);
        if (!catalog.isDurable()) {
            notices.say(
                    name,
                    "The catalog cannot be written now. Until it can, a restart forgets that " + name + " was "
                            + (isStopped ? "stopped." : "started."));
        }
    }

    /** Serves the last rows of a pipeline that an earlier process has stopped. */
    public void showStopped(String name) {
        project.states()
                .folderOf(name)
                .map(folder -> project.states().scriptOf(name, folder))
                .ifPresent(script -> show(name, script));
    }

    public Redefinitions redefinitions() {
        return redefinitions;
    }

    public ProjectGraph graph() {
        return graph;
    }

    public VersionStarts starts() {
        return starts;
    }

    public DroppedState droppedState() {
        return changes.droppedState();
    }

    public PolicyEnforcer policies() {
        return policies;
    }

    public VersionLifecycle<StoredFacts> lifecycle() {
        return lifecycle;
    }

    /** The user has decided to replace these tables, whatever that costs their readers. */
    public void acceptForReadersOf(List<PlannedTable> tables) {
        for (PlannedTable table : tables) {
            graph.readersOf(ProjectGraph.topic(table)).forEach((reader, script) -> {
                if (project.states().hasResumableState(reader, script, runtime.traits())) {
                    lifecycle.acceptRestart(reader);
                }
            });
        }
    }

    /** Whether the project no longer defines a pipeline, and it has ended. */
    public boolean isRemoved(String name) {
        return predecessors.isRemoved(name) && !graph.knows(name);
    }

    public OutdatedPlans outdated() {
        return outdated;
    }

    /**
     * The version whose outdated plan {@code millrace apply --keep-state} accepts; null if that command is about a new version. That is so for
     * the user's own edit, and for a new plan that the whole state fits.
     */
    public @Nullable PlannedScript planToAccept(String name, @Nullable PlannedScript ofFile) {
        PipelineStates states = project.states();
        PlannedScript old = fault(name) == null
                ? null
                : states.folderOf(name)
                        .map(folder -> states.scriptOf(name, folder))
                        .orElse(null);
        if (old == null || ofFile == null || outdated.freshPlan(name, old).isEmpty()) {
            return null;
        }
        EditFacts edit = changes.compare(name, old, ofFile, Set.of());
        return states.isUndone(name, ofFile)
                        || (edit.replacesOutdatedPlan()
                                && !edit.keptState(false).fits())
                ? old
                : null;
    }

    @Override
    public PipelineStatus.@Nullable Problem fault(String name) {
        return outdated.fault(name);
    }

    public EditableTables editable() {
        return editable;
    }

    public ServedTables servedTables() {
        return served;
    }

    void claimEditable(String owner, PlannedTable table) {
        owners.claim(owner, Map.of(ProjectGraph.topic(table), table.name()));
    }

    void showEditable(String owner, PlannedTable table) {
        shown.show(owner, List.of(table));
    }

    public boolean shows(String name, PlannedScript script) {
        return graph.shows(name, script);
    }

    /** The names of the tables that running pipelines compute from a table. */
    public List<String> readersOf(String table) {
        return graph.readersOf(ServedFormat.topic(table)).values().stream()
                .flatMap(script -> script.sinks().stream())
                .map(PlannedTable::name)
                .toList();
    }

    /**
     * Deletes the rows of a table, and the state of its pipeline.
     *
     * @param pipeline has ended; null for an editable table
     */
    public void deleteTable(@Nullable String pipeline, String table) {
        if (pipeline != null) {
            forget(pipeline);
            project.states().delete(pipeline);
        }
        deleteTopic(ServedFormat.topic(table));
    }

    /** Deletes the topics of its versions too. */
    public void deleteTopic(String topic) {
        topics.deleteAsLeader(topic, catalog::confirmWriter);
    }

    public Project project() {
        return project;
    }

    public ProjectPlans plans() {
        return plans;
    }

    /** Has reads of served tables agree on points (see {@link ProjectReads}), and pipelines wait for their tables. */
    public void alignReads(Function<String, @Nullable Supervisor> supervisors, RemotePipelines elsewhere) {
        served.setReadPoints(
                new ProjectReads(graph.timeline(), served, new TableWarnings(graph, supervisors, elsewhere)));
        graph.timeline().holdWritersWhile(served::isBehind);
    }

    /** Said before pipelines start. The alerts of those whose files have gone since the last process end. */
    public void alertWith(PipelineAlerts newAlerts, Predicate<String> runsElsewhere) {
        alerts = newAlerts.inProject(plans::writtenByOthers);
        project.states().pipelines().stream()
                .filter(name -> plans.catalog().pipeline(name).isEmpty() && !runsElsewhere.test(name))
                .forEach(alerts::end);
    }

    @Override
    public synchronized @Nullable PlannedScript plan(String name, SqlFile file, boolean thoroughly) {
        editable.requireUsable(name);
        PlannedScript planned;
        try {
            planned = topics.planOrCreate(name, plans);
        } catch (SqlError e) {
            createTopicsOfRefused(name, e);
            throw e;
        }
        if (planned == null) {
            return null;
        }
        if (thoroughly) {
            runtime.check(planned);
        }
        planned.tables().stream().filter(PlannedTable::isServed).forEach(Serving::descriptor); // checks their indexes
        alerts.check(name, planned);
        owners.claim(name, TableOwners.writtenBy(planned));
        project.states().planned(name, planned);
        outdated.planned(name, planned);
        graph.planned(name, held.afterRollback(name, planned));
        return planned;
    }

    /** Producers can write to a table while the query that reads it is being corrected. */
    private void createTopicsOfRefused(String name, SqlError refusal) {
        ProjectCatalog catalog = plans.catalog();
        try {
            Set<String> read = catalog.pipeline(name)
                    .map(pipeline -> catalog.inputsOf(pipeline, Set.of()).tables())
                    .orElse(Set.of());
            for (Definition table : catalog.definitions().relations()) {
                String tableName = table.place().name().text();
                if (project.ownsLog()
                        && read.contains(tableName)
                        && table.create().option("topic").isPresent()) {
                    topics.create(
                            name,
                            DefinedRelations.plan(plans, catalog, tableName).sources());
                }
            }
        } catch (MillraceException | BrokerException e) {
            refusal.addSuppressed(e);
        }
    }

    /** A reader has to know the writers of its tables before it takes anything, so those are planned first. */
    void prepareUpstream(String name, PlannedScript script) {
        for (Pipeline other : plans.catalog().pipelines()) {
            if (!plans.isRemote(other)
                    && !other.statements().isEmpty()
                    && !graph.knows(other.name())
                    && !other.name().equals(name)) {
                try {
                    plan(other.name(), other.file().source(), false);
                } catch (MillraceException e) {
                    // Its own supervisor reports it.
                }
            }
        }
        graph.writersFor(script).forEach((writer, its) -> appendOnly.create(its, plans.maintainedBy(writer)));
    }

    /** See {@link RemotePipelines.Server#add}. */
    public @Nullable Alignment addHosted(String name, PlannedScript script) {
        graph.planned(name, script);
        graph.shown(name, script);
        if (ProjectGraph.readsServedTables(script)) {
            prepareUpstream(name, script);
        }
        return graph.alignment(name, script, plans.readByName(name));
    }

    /** Serves the tables of a pipeline that another process runs. */
    public void showFollowed(String name, List<PlannedTable> tables) {
        shown.show(name, tables);
    }

    /** Whether the tables of any version of a pipeline are served. Does not block. */
    public boolean servesTablesOf(String name) {
        return shown.has(name);
    }

    /** The served tables that pipelines of the project write. */
    List<ServedTable> written() {
        return shown.written();
    }

    @Override
    public void prepare(String name, PlannedScript script) {
        topics.create(name, script.tables());
    }

    @Override
    public Versions versions(String name, PlannedScript newest) {
        return lifecycle.versions(name, newest);
    }

    /** The version whose tables readers get for a file: after a rollback or while it waits for a decision, an earlier one. */
    private PlannedScript runningFor(String name, PlannedScript ofFile) {
        PipelineStates states = project.states();
        PlannedScript script = held.afterRollback(name, ofFile);
        PlannedScript now = states.hasOther(name, script)
                ? states.folderOf(name)
                        .map(folder -> states.scriptOf(name, folder))
                        .orElse(null)
                : null;
        return now != null
                        && !now.sinks().equals(script.sinks())
                        && new EditDecider(
                                                name,
                                                changes.compare(name, now, script, Set.of()),
                                                lifecycle.consent(name, script))
                                        .decide()
                                instanceof StartDecision.Wait
                ? now
                : script;
    }

    @Override
    public void choose(String name, PlannedScript newest, OnChange choice) {
        if (!stateCheck.choose(name, choice)) {
            lifecycle.choose(name, newest, choice);
        }
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        stateCheck.beforeStart(name);
        return lifecycle.start(name, script, isNext);
    }

    void claim(String name, PlannedScript script) {
        owners.claim(name, TableOwners.writtenBy(script));
    }

    @Override
    public void tookOver(String name, PlannedScript script) {
        transitions.takeOver(name, script);
        inheritance.complete(name, script);
        starts.forget(name);
        changes.applied(name, script);
        lifecycle.tookOver(name, script);
    }

    @Override
    public void show(String name, PlannedScript script) {
        outdated.shown(name, script);
        owners.keepOnly(name, TableOwners.writtenBy(script).keySet());
        shown.show(name, script.tables());
        graph.shown(name, script);
        alerts.declare(name, script);
    }

    @Override
    public void rollBack(String name, PlannedScript newest) {
        project.states().rollBack(name, newest);
        policies.rollBack(name);
    }

    @Override
    public void invalidate(String name, PlannedScript script) {
        pipelines.invalidate(name, script);
    }

    @Override
    public void inputChanged(String name, String cause) {
        lifecycle.inputChanged(name, cause);
    }

    @Override
    public DependencyProbe probe(List<PlannedTable> tables) {
        return new BrokerAndFileProbe(tables, owners::all);
    }

    @Override
    public void requireResettable(String name, PlannedScript script, boolean resends) {
        outdated.requirePlannable(name, held.afterRollback(name, script));
        context.rule().requireResettable(name, held.afterRollback(name, script), resends);
    }

    @Override
    public void clear(String name, PlannedScript script) {
        clear(name, script, false);
    }

    /** @param resends whether every sink gets all rows again */
    public void clear(String name, PlannedScript script, boolean resends) {
        shown.hide(name);
        PlannedScript running = held.forReset(name, script);
        graph.planned(name, running);
        try {
            inheritance.begin(name, running, predecessors.of(name, running), Set.of());
            inheritance.complete(name, running);
        } catch (MillraceException e) { // a reset is the way out of any damage
            notices.say(
                    name,
                    "What other pipelines have delivered to the tables of " + name + " is not known: "
                            + e.getMessage());
        }
        // After a rollback, the version that runs may have other tables than the file. Another pipeline may own them by
        // now.
        Map<String, String> deleted = new HashMap<>(TableOwners.writtenBy(running));
        Map<String, String> ownerByTopic = owners.all();
        deleted.keySet()
                .removeIf(topic -> !ownerByTopic.getOrDefault(topic, name).equals(name));
        deleted.putAll(TableOwners.writtenBy(script));
        project.states().atomically(name, () -> {
            if (!transitions.reset(name)) {
                notices.say(name, "The state of " + name + " cannot be read, so its sinks get all rows again.");
            }
            for (PlannedScript version : Stream.of(script, running).distinct().toList()) {
                transitions.restartLogs(name, version, deleted::containsValue);
            }
            if (resends) {
                transitions.resend(name, script);
            }
        });
        pipelines.dropped(name);
        lifecycle.stateDropped(name);
        acceptForReadersOf(
                running.sinks().stream().filter(PlannedTable::isServed).toList());
        graph.timeline().forgetPoints(name);
        topics.delete(deleted.keySet());
    }

    @Override
    public void showElsewhere(String name, List<PlannedTable> tables) {
        Map<String, String> written = new HashMap<>();
        tables.forEach(table -> written.put(ProjectGraph.topic(table), table.name()));
        owners.keepOnly(name, Set.of());
        try {
            owners.claim(name, written);
            alerts.declare(name, tables);
        } catch (MillraceException e) {
            notices.say(name, name + " runs on a cluster. " + e.getMessage() + ". " + e.hint());
        }
        shown.show(name, tables);
    }

    @Override
    public void end(String name) {
        lifecycle.end(name);
        droppedState().record(name);
        try {
            inheritance.end(name);
        } catch (MillraceException e) {
            notices.say(name, "What " + name + " has delivered is not known: " + e.getMessage());
        }
        alerts.end(name);
    }

    @Override
    public synchronized void forget(String name) {
        release(name);
    }

    /** Takes all tables from a pipeline, or from the writer of an editable table. */
    void release(String name) {
        graph.forget(name);
        outdated.forget(name);
        owners.keepOnly(name, Set.of());
        shown.hide(name);
    }
}
