package io.millrace.app.service;

import io.millrace.app.pipeline.EngineChoice;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStarter;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.pipeline.WarmingRun;
import io.millrace.app.service.Predecessors.Predecessor;
import io.millrace.data.MillraceException;
import io.millrace.engine.run.Alignment;
import io.millrace.kafka.ServedFormat;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the pipelines of a project. */
final class ProjectPipelineFactory implements PipelineFactory {
    private final PipelineRuntime runtime;
    private final Project project;
    private final ServedTables served;
    private final Notices notices;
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
    private final InputRestarts restarts;
    private final Renames renames;
    private final DroppedState droppedState;
    private final HeldVersions held;
    private final OutdatedPlans outdated;
    private final ProjectTopics topics;
    private final VersionChanges changes;
    private final VersionStarts starts;
    private final EditableTables editable;
    private final StateCheck stateCheck;
    private final Map<String, PlannedScript> invalidated = new ConcurrentHashMap<>();

    /** By pipeline: the decision without which no version can start. */
    private final Map<String, MillraceException> undecided = new ConcurrentHashMap<>();

    /** The pipelines whose state was dropped, and which take no other in its place. */
    private final Set<String> startingEmpty = ConcurrentHashMap.newKeySet();

    private volatile PipelineAlerts alerts = PipelineAlerts.none();

    ProjectPipelineFactory(PipelineRuntime runtime, Project project, ServedTables served, Notices notices) {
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
        this.outdated = new OutdatedPlans(plans, notices);
        StoredVersions stored = new StoredVersions(project.states());
        this.graph = new ProjectGraph(runtime.traits(), () -> Predecessors.currentVersions(stored, plans));
        this.context = VersionChange.Context.of(runtime, project, graph, plans);
        this.appendOnly = context.appendOnly();
        this.transitions = context.transitions();
        this.renames = new Renames(context, plans, stored);
        this.predecessors = new Predecessors(context, plans, graph, stored, renames);
        this.inheritance = new Inheritance(context, predecessors);
        this.restarts = new InputRestarts(context, graph);
        this.droppedState = new DroppedState(context, plans, stored, predecessors);
        this.changes = new VersionChanges(context, predecessors, renames);
        this.starts = new VersionStarts(context, restarts, policies, notices);
        this.stateCheck = new StateCheck(runtime, project);
        this.editable = new EditableTables(this, served, notices);
    }

    VersionChange.Context changeContext() {
        return context;
    }

    /** Why a source, read from its start now, would not give every event that the rows of a pipeline include; null if it would. */
    @Nullable
    String inputLoss(PlannedTable source, String pipeline, PlannedScript script) {
        // The state that a pipeline has left here when it moved into a job says nothing about later events.
        return plans.hosted().containsKey(pipeline)
                ? context.history().loss(source, script)
                : context.history().loss(source, pipeline, script);
    }

    ProjectGraph graph() {
        return graph;
    }

    VersionStarts starts() {
        return starts;
    }

    VersionChanges changes() {
        return changes;
    }

    DroppedState droppedState() {
        return droppedState;
    }

    PolicyEnforcer policies() {
        return policies;
    }

    InputRestarts restarts() {
        return restarts;
    }

    /** Whether the project no longer defines a pipeline, and it has ended. */
    boolean isRemoved(String name) {
        return predecessors.isRemoved(name) && !graph.knows(name);
    }

    OutdatedPlans outdated() {
        return outdated;
    }

    @Override
    public PipelineStatus.@Nullable Problem fault(String name) {
        return outdated.fault(name);
    }

    EditableTables editable() {
        return editable;
    }

    ServedTables servedTables() {
        return served;
    }

    void claimEditable(String owner, PlannedTable table) {
        owners.claim(owner, Map.of(ProjectGraph.topic(table), table.name()));
    }

    void showEditable(String owner, PlannedTable table) {
        shown.show(owner, List.of(table));
    }

    boolean shows(String name, PlannedScript script) {
        return graph.shows(name, script);
    }

    /** The names of the tables that running pipelines compute from a table. */
    List<String> readersOf(String table) {
        return graph.readersOf(ServedFormat.topic(table)).values().stream()
                .flatMap(script -> script.sinks().stream())
                .map(PlannedTable::name)
                .toList();
    }

    /** Deletes the rows of a maintained table and the state of its pipeline, which has ended. */
    void deleteTable(String pipeline, String table) {
        project.states().delete(pipeline);
        topics.delete(Set.of(ServedFormat.topic(table)));
    }

    Project project() {
        return project;
    }

    ProjectPlans plans() {
        return plans;
    }

    /** Has reads of served tables agree on points (see {@link ProjectReads}), and pipelines wait for their tables. */
    void alignReads(Function<String, @Nullable Supervisor> supervisors, RemotePipelines elsewhere) {
        served.setReadPoints(
                new ProjectReads(graph.timeline(), served, new TableWarnings(graph, supervisors, elsewhere)));
        graph.timeline().holdWritersWhile(served::isBehind);
    }

    /** Said before pipelines start. The alerts of those whose files have gone since the last process end. */
    void alertWith(PipelineAlerts newAlerts, Predicate<String> runsElsewhere) {
        alerts = newAlerts.inProject(plans::writtenByOthers);
        project.states().pipelines().stream()
                .filter(name -> plans.catalog().pipeline(name).isEmpty() && !runsElsewhere.test(name))
                .forEach(alerts::end);
    }

    @Override
    public synchronized @Nullable PlannedScript plan(String name, SqlFile file, boolean thoroughly) {
        editable.requireUsable(name);
        PlannedScript planned = topics.planOrCreate(name, plans);
        if (planned == null) {
            return null;
        }
        if (thoroughly && project.engine() != EngineChoice.FLINK) {
            runtime.coverage(planned);
        }
        planned.tables().stream().filter(PlannedTable::isServed).forEach(Serving::descriptor); // checks their indexes
        alerts.check(name, planned);
        owners.claim(name, TableOwners.writtenBy(planned));
        project.states().planned(name, planned);
        outdated.planned(name, planned);
        graph.planned(name, held.afterRollback(name, planned));
        return planned;
    }

    /** A reader has to know the writers of its tables before it takes anything, so those are planned first. */
    private void prepareUpstream(String name, PlannedScript script) {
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
    @Nullable
    Alignment addHosted(String name, PlannedScript script) {
        graph.planned(name, script);
        graph.shown(name, script);
        if (ProjectGraph.readsServedTables(script)) {
            prepareUpstream(name, script);
        }
        return graph.alignment(name, script, plans.readByName(name));
    }

    /** Serves the tables of a pipeline that another process runs. */
    void showFollowed(String name, List<PlannedTable> tables) {
        shown.show(name, tables);
    }

    /** Whether the tables of any version of a pipeline are served. Does not block. */
    boolean servesTablesOf(String name) {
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
        undecided.remove(name);
        PipelineStates.Versions chosen = held.choose(name, newest);
        if (restarts.cause(name) != null) {
            PlannedScript last = Objects.requireNonNullElse(chosen.now(), chosen.wanted());
            Versions inCopy = continueInCopy(name, last, chosen);
            if (inCopy != null) {
                return inCopy;
            }
            MillraceException obstacle = restart(name, last, chosen.wanted());
            if (obstacle != null) {
                return withoutStart(name, last, obstacle);
            }
            chosen = held.choose(name, newest);
        }
        PlannedScript now = chosen.now();
        PlannedScript wanted = chosen.wanted();
        starts.forget(name);
        graph.planned(name, wanted);
        PlannedScript invalid = invalidated.get(name);
        if (invalid != null) {
            transitions.discard(name, invalid);
            invalidated.remove(name);
        }
        PlannedScript last = now == null ? wanted : now;
        MillraceException doubt = starts.isRunning(name) ? null : stateCheck.examine(name, last);
        doubt = doubt != null ? doubt : held.outdatedRollback(name, newest);
        doubt = doubt != null ? doubt : runtime.functionJars().mismatch(name, wanted);
        if (doubt != null) {
            return new Versions(last, null, false, doubt);
        }
        List<Predecessor> found = startingEmpty.contains(name) ? List.of() : predecessors.of(name, wanted);
        if (now == null) {
            MillraceException obstacle = found.isEmpty() ? obstacleOfNew(name, wanted) : succeed(name, wanted, found);
            return obstacle == null
                    ? new Versions(wanted, null, chosen.isUndone())
                    : withoutStart(name, wanted, obstacle);
        }
        MillraceException sinks = changes.undecidedSinks(name, wanted, found);
        if (sinks != null) {
            return new Versions(now, null, false, sinks);
        }
        inheritance.begin(name, wanted, found, changes.restartedSinks(name, wanted, found));
        renames.awaitCopies(name, now, wanted, false);
        return afterEdit(name, now, wanted, chosen.isUndone());
    }

    /** Why a pipeline without a predecessor waits for a decision; null if it does not. */
    private @Nullable MillraceException obstacleOfNew(String name, PlannedScript script) {
        changes.requireNoCopy(name, script);
        return startingEmpty.contains(name)
                ? null
                : droppedState.obstacle(name, script, changes.choiceFor(name, script));
    }

    private Versions afterEdit(String name, PlannedScript now, PlannedScript wanted, boolean isUndone) {
        VersionChanges.Verdict verdict = decide(name, now, wanted);
        boolean canOldRun = runtime.functionJars().mismatch(name, now) == null;
        if (verdict instanceof VersionChanges.Wait wait) {
            if (canOldRun) {
                return new Versions(now, null, false, wait.reason());
            }
            show(name, now); // readers keep its last rows
            return withoutStart(name, now, wait.reason());
        }
        starts.decided(name, wanted, verdict);
        boolean isBeside = verdict instanceof VersionChanges.Resume
                || (verdict instanceof VersionChanges.Rebuild rebuild
                        && rebuild.change().canRunBeside());
        return isBeside && canOldRun ? new Versions(now, wanted, isUndone) : new Versions(wanted, null, isUndone);
    }

    /** Null unless the input of a pipeline was replaced because columns were renamed. */
    private @Nullable Versions continueInCopy(String name, PlannedScript last, PipelineStates.Versions chosen) {
        PlannedScript wanted = chosen.wanted();
        renames.awaitCopies(name, last, wanted, true);
        VersionChanges.Verdict verdict =
                changes.decideAfterReplacement(name, changes.compare(name, last, wanted, plans.maintainedBy(name)));
        if (verdict instanceof VersionChanges.Wait wait) {
            return withoutStart(name, last, wait.reason());
        } else if (verdict == null) {
            return null;
        }
        restarts.dropped(name);
        graph.planned(name, wanted);
        starts.decided(name, wanted, verdict);
        return new Versions(wanted, null, chosen.isUndone());
    }

    private Versions withoutStart(String name, PlannedScript script, MillraceException reason) {
        undecided.put(name, reason);
        return new Versions(script, null, false, reason);
    }

    /** Drops the state of a pipeline whose input has changed; or returns why that needs a decision. */
    private @Nullable MillraceException restart(String name, PlannedScript last, PlannedScript wanted) {
        MillraceException obstacle = restarts.isAccepted(name) || changes.choiceFor(name, wanted) == OnChange.REBUILD
                ? null
                : restarts.obstacle(name, last, plans.maintainedBy(name));
        if (obstacle == null) {
            notices.say(name, name + " restarts from scratch: " + restarts.cause(name));
            transitions.reset(name);
            dropped(name);
            changes.choose(name, wanted, OnChange.REBUILD); // its start need not ask again, nor its own readers
        }
        return obstacle;
    }

    private void dropped(String name) {
        starts.forget(name);
        stateCheck.dropped(name);
        restarts.dropped(name);
        startingEmpty.add(name);
    }

    /** Has a pipeline without a current version start from the state of its predecessors; or returns why that needs a decision. */
    private @Nullable MillraceException succeed(String name, PlannedScript script, List<Predecessor> found) {
        if (predecessors.isUnchangedReturn(name, script, found)) {
            project.states().tookOver(name, script);
            return null;
        }
        inheritance.requireReleased(name, found);
        renames.awaitCopies(name, found.get(0).version().script(), script, false);
        VersionChanges.Verdict verdict = changes.decideStart(name, script, plans.maintainedBy(name), found);
        if (verdict instanceof VersionChanges.Wait wait) {
            return wait.reason();
        }
        inheritance.begin(name, script, found, changes.restartedSinks(name, script, found));
        starts.decided(name, script, verdict);
        return null;
    }

    private VersionChanges.Verdict decide(String name, PlannedScript now, PlannedScript wanted) {
        return changes.decide(name, changes.compare(name, now, wanted, plans.maintainedBy(name)));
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
                        && decide(name, now, script) instanceof VersionChanges.Wait
                ? now
                : script;
    }

    @Override
    public void choose(String name, PlannedScript newest, OnChange choice) {
        if (!stateCheck.choose(name, choice)) {
            changes.choose(name, held.choose(name, newest).wanted(), choice);
        }
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        stateCheck.beforeStart(name);
        MillraceException reason = undecided.get(name);
        reason = reason != null ? reason : runtime.functionJars().mismatch(name, script);
        if (reason != null) {
            throw reason;
        }
        owners.claim(name, TableOwners.writtenBy(script));
        boolean acceptsLoss = changes.choiceFor(name, script) == OnChange.REBUILD;
        starts.prepare(name, script, plans.maintainedBy(name), isNext, acceptsLoss);
        if (!isNext) {
            show(name, script);
        }
        if (ProjectGraph.readsServedTables(script)) {
            prepareUpstream(name, script);
        }
        RunningPipeline run;
        try {
            run = run(name, script, isNext);
        } finally {
            if (project.states().has(name, script)) { // also if it has failed after it became the current version
                inheritance.complete(name, script);
                startingEmpty.remove(name);
            }
        }
        if (isNext && !RestartPolicy.of(script, runtime.traits()).allowsShadow()) {
            run = new WarmingRun(run, () -> run(name, script, false));
        }
        starts.runs(name, script, run);
        if (project.states().has(name, script)) {
            changes.forgetChoice(name, script);
        }
        return run;
    }

    private RunningPipeline run(String name, PlannedScript script, boolean isNext) {
        boolean hasRun = project.states().folderOf(name).isPresent();
        Runnable beforeFlink = () -> {
            if (hasRun) {
                new RebuildHarms(runtime, project)
                        .warningOfRestartOnFlink(name, script, plans.maintainedBy(name))
                        .ifPresent(warning -> notices.say(name, warning));
            }
            graph.runsOnFlink(script);
            served.refill(name, TableOwners.writtenBy(script).values());
        };
        PipelineStarter.Place place = new PipelineStarter.Place(
                isNext, beforeFlink, graph.alignment(name, script, plans.readByName(name)), transitions);
        RunningPipeline run =
                runtime.resume(name, script, project.engine(), project.workers(), project.states(), place);
        stateCheck.started(name, script);
        return run;
    }

    @Override
    public void tookOver(String name, PlannedScript script) {
        transitions.takeOver(name, script);
        inheritance.complete(name, script);
        starts.forget(name);
        changes.forgetChoice(name, script);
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
        invalidated.put(name, script);
    }

    @Override
    public void inputChanged(String name, String cause) {
        restarts.inputChanged(name, cause);
    }

    @Override
    public DependencyProbe probe(List<PlannedTable> tables) {
        return new BrokerAndFileProbe(tables, owners::all);
    }

    @Override
    public void requireResettable(String name, PlannedScript script, boolean resends) {
        outdated.requirePlannable(name, held.afterRollback(name, script));
        restarts.requireResettable(name, held.afterRollback(name, script), resends);
    }

    @Override
    public void clear(String name, PlannedScript script) {
        clear(name, script, false);
    }

    /** @param resends whether every sink gets all rows again */
    void clear(String name, PlannedScript script, boolean resends) {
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
        dropped(name);
        restarts.acceptForReadersOf(
                running.sinks().stream().filter(PlannedTable::isServed).toList());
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
        restarts.dropped(name);
        undecided.remove(name);
        droppedState.record(name);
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
