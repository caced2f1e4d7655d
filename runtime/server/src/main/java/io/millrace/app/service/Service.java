package io.millrace.app.service;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.app.foreign.SchemaFollower;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.app.verify.TableCheck;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.connect.commits.CommitLog;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangeControl;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.MomentQueries;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.Sequences;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.server.authorizer.Action;
import org.jspecify.annotations.Nullable;

/** The pipelines of a project, and what becomes of them when the files change. */
public final class Service implements PipelineControl, AutoCloseable {
    /** For how long the state of a removed pipeline is kept by default. */
    public static final int REMOVED_STATE_DAYS = 30;

    private static final long LOOK_MILLIS = 500;
    private static final long POLL_MILLIS = 20;
    private static final long ORDER_SECONDS = 30;
    private static final String HAND_OVER = "hand pipelines over to their clusters";

    private static final String FOLLOW_JOBS = "follow the jobs on clusters";

    private final Liveness.Watch liveness = new Liveness.Watch("follows the SQL files");
    private final Notices notices;
    private final CatchUpReport catchUp;
    private final RemotePipelines elsewhere;
    private final Map<String, Supervisor> supervisors = new ConcurrentSkipListMap<>();
    private Map<String, List<PlannedTable>> shownElsewhere = Map.of();
    /** The pipelines that have run in a job of the native engine, and not here since. */
    private final Set<String> wereHosted = new HashSet<>();

    private volatile Supplier<List<ServedTable>> written = List::of;
    private PipelineAlerts alerts = PipelineAlerts.none();
    private AccessControl access = AccessControl.NONE;
    private boolean waitsForApply;
    private Set<String> ddlServers = Set.of();
    private Duration removedStateRetention = Duration.ofDays(REMOVED_STATE_DAYS);
    private volatile boolean isClosed;
    private volatile @Nullable Started started;
    private volatile @Nullable ProjectChecks checks;
    private volatile @Nullable SchemaFollower schemas;

    /** The newest catalog whose changes have been handed to the pipelines. */
    private volatile @Nullable ProjectCatalog lastCatalog;

    private Set<String> notRun = Set.of();

    /** Pipelines in which a version may have stopped waiting, so that their readers have to be planned again. */
    private final Queue<Decision> decided = new ConcurrentLinkedQueue<>();

    private final Semaphore newDecisions = new Semaphore(0);

    /** Decisions whose effect on the layers the next look applies; of the watching thread. */
    private final List<Decision> unanswered = new ArrayList<>();

    /** @param answer completes when the pipeline's readers have been given their new plans */
    private record Decision(String pipeline, CompletableFuture<Void> answer) {}

    private final RetriedSteps steps;

    /** By pipeline, in the order in which they are due. A change stays here until it has been applied or replaced. */
    private final Map<String, ProjectWatcher.Change> unapplied = new LinkedHashMap<>();

    /** Removed pipelines that no longer run, but whose end has not been recorded yet. */
    private final Set<String> ending = new HashSet<>();

    private Map<String, String> layoutNotes = Map.of();
    private final Startup startup = new Startup();

    private record Started(
            ProjectPipelineFactory factory, DefinitionFiles definitions, StateExpiry expiry, ChangeControl changes) {}

    public Service(Notices notices) {
        this(notices, RemotePipelines.NOTHING);
    }

    /** @param elsewhere pipelines of the folder that run on other machines; closed with this */
    public Service(Notices notices, RemotePipelines elsewhere) {
        this.notices = notices;
        this.catchUp = new CatchUpReport(notices);
        this.elsewhere = elsewhere;
        this.steps = new RetriedSteps(notices, System::nanoTime);
    }

    /** Has the alerts of its pipelines raised; said before they start. */
    public void alertWith(PipelineAlerts newAlerts) {
        alerts = newAlerts;
    }

    /** Has rights follow renames, and the roles of policies checked. Call it before the start. */
    public void protectWith(AccessControl control) {
        access = control;
    }

    /** Has every edit of a pipeline wait until a command applies it; said before they start. */
    public void waitForApply() {
        waitsForApply = true;
    }

    /** Lets clients define tables of these declared servers. Call it before the start. */
    public void allowDdlServers(List<String> servers) {
        ddlServers = Set.copyOf(servers);
    }

    /** Sets for how long the state of a removed pipeline is kept; said before the pipelines start. */
    public void keepRemovedState(Duration retention) {
        removedStateRetention = retention;
    }

    /**
     * Starts a pipeline for every file of a project, and follows the files from now on. Returns at once.
     *
     * @throws MillraceException if there is no such folder
     */
    public void start(Project project, PipelineRuntime runtime, ServedTables served) {
        start(new ProjectPipelineFactory(runtime, project, served, notices));
    }

    /** Gets ready for a project that another process runs. */
    public Standby standBy(Project project, PipelineRuntime runtime, ServedTables served) {
        startup.standsBy();
        return new Standby(
                project, runtime, new ProjectPipelineFactory(runtime, project, served, notices), elsewhere, notices);
    }

    /** Starts with what a standby has, when the other process has ended. */
    public void start(Standby standby) {
        start(standby.handOver());
    }

    /** What SQL clients can change, once it has started. */
    public ProjectEdits edits(boolean allowsAnonymousDdl, boolean allowsPython, boolean hasStrictDialect) {
        return new ProjectEdits() {
            @Override
            public EditableTable table(String name) {
                return requireStarted().factory().editable().writer(name);
            }

            @Override
            public void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled) {
                requireStarted().factory().editable().log().commit(tables, validate, checkCanceled);
            }

            @Override
            public Sequences sequences() {
                return requireStarted().factory().editable().sequences();
            }

            @Override
            public void sync() {
                requireStarted().factory().editable().log().sync();
            }

            @Override
            public Defined define(String text, DdlClient client) {
                return requireStarted().definitions().run(text, client);
            }

            @Override
            public boolean isStarting() {
                return startup() != null;
            }

            @Override
            public ProjectRelations relations() {
                return new DefinedRelations(
                        () -> Optional.ofNullable(started).map(Started::factory).orElse(null));
            }

            @Override
            public boolean allowsAnonymousDdl() {
                return allowsAnonymousDdl;
            }

            @Override
            public boolean hasStrictDialect() {
                return hasStrictDialect;
            }

            @Override
            public boolean allowsPython() {
                return allowsPython;
            }
        };
    }

    private Started requireStarted() {
        Started now = started;
        if (now == null || isClosed) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE, "the server is starting or stopping", "Try again in a moment.");
        }
        return now;
    }

    /** The served tables that its pipelines write. */
    public List<ServedTable> writtenTables() {
        return written.get();
    }

    private void start(ProjectPipelineFactory factory) {
        factory.project().states().recover();
        written = factory::written;
        factory.policies().lead(access, new RunningSql(factory, supervisors::get));
        CommitLog.at(factory.project().bootstrapServers())
                .ifPresent(log -> log.keepEveryChange(
                        topic -> startup.remaining() != null || factory.graph().isRead(topic)));
        if (waitsForApply) {
            factory.changes().waitForApply();
        }
        ProjectWatcher files = new ProjectWatcher(
                factory.project(),
                elsewhere,
                factory.plans(),
                change -> Audit.record(AuditEntry.ofFile(change.file(), change.content())));
        List<ProjectWatcher.Change> all = files.first();
        factory.project().states().pipelines().stream()
                .filter(name -> !elsewhere.has(name))
                .forEach(factory.droppedState()::record);
        factory.alertWith(alerts, elsewhere::has);
        factory.alignReads(supervisors::get, elsewhere);
        elsewhere.announce(factory.project().states().root());
        RemoteRebuilds rebuilds = new RemoteRebuilds(
                factory.project().folder(), elsewhere, new LocalLayers(factory), factory.servedTables()::holdOnly);
        steps.attempt(HAND_OVER, rebuilds::update);
        showElsewhere(factory);
        factory.editable().activate();
        HostedPipelines jobs = new HostedPipelines(factory, supervisors);
        steps.attempt(FOLLOW_JOBS, () -> elsewhere.link(jobs));
        PipelineStates states = factory.project().states();
        RemovedStates removed =
                new RemovedStates(states, factory.changeContext().transitions());
        StateExpiry expiry = new StateExpiry(states, removed, removedStateRetention, notices);
        started = new Started(
                factory,
                new DefinitionFiles(
                        factory,
                        () -> isClosed ? null : Objects.requireNonNullElseGet(lastCatalog, factory.plans()::catalog),
                        new DdlPipelines(factory, supervisors::get, this),
                        new ClientConnections(factory.project().variables().getOrDefault("BROKER", ""), ddlServers)),
                expiry,
                new ProjectChanges(
                        factory, elsewhere, expiry, (name, given) -> order(name, its -> changing(its, given))));
        all.forEach(change -> save(change.pipeline(), factory, ""));
        startup.waitsFor(supervisors.keySet(), name -> isStarting(name) && !factory.servesTablesOf(name));
        checks = new ProjectChecks(factory, this::statuses, elsewhere);
        schemas = new SchemaFollower(
                factory.project().folder(), factory.plans().runtime(), text -> notices.say(null, text));
        takeUp(factory.plans().catalog());
        Threads.startDaemon("sql-files", liveness.vital(() -> follow(files, factory, rebuilds, jobs)));
    }

    private void follow(
            ProjectWatcher files, ProjectPipelineFactory factory, RemoteRebuilds rebuilds, HostedPipelines jobs) {
        while (!isClosed) {
            long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS);
            try {
                while (newDecisions.tryAcquire(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    followDecisions(files, factory);
                }
            } catch (InterruptedException e) {
                return;
            }
            followDecisions(files, factory);
            look(files, factory, rebuilds, jobs);
            unanswered.forEach(decision -> decision.answer().complete(null));
            unanswered.clear();
        }
    }

    private void followDecisions(ProjectWatcher files, ProjectPipelineFactory factory) {
        steps.attempt("plan the readers of a changed table", () -> {
            for (Decision decision = decided.peek(); decision != null; decision = decided.peek()) {
                unanswered.add(decision);
                replanReaders(decision.pipeline(), factory);
                if (!files.reconsiderLayers()) {
                    decision.answer().complete(null);
                }
                decided.remove();
            }
        });
    }

    private void look(
            ProjectWatcher files, ProjectPipelineFactory factory, RemoteRebuilds rebuilds, HostedPipelines jobs) {
        List<Runnable> acknowledgements = new ArrayList<>();
        boolean knowsDeployments = steps.attempt(
                "read the deployments to clusters", () -> acknowledgements.add(elsewhere.acknowledgement()));
        boolean knowsFiles = steps.attempt("read the project's files", () -> {
            for (ProjectWatcher.Change change : files.look()) {
                unapplied.remove(change.pipeline().name());
                unapplied.put(change.pipeline().name(), change);
            }
        });
        knowsDeployments &= steps.attempt(FOLLOW_JOBS, () -> {
            elsewhere.link(jobs);
            showElsewhere(factory);
        });
        Set<String> staying = jobs.stopLeaving();
        unapplied
                .values()
                .removeIf(change -> !staying.contains(change.pipeline().name())
                        && steps.attempt(
                                "apply the change of " + change.pipeline().name(),
                                () -> apply(change, files, factory)));
        if (knowsDeployments && knowsFiles && unapplied.isEmpty()) {
            steps.attempt(HAND_OVER, () -> {
                rebuilds.update();
                acknowledgements.forEach(Runnable::run);
            });
            steps.attempt("update the row policies", factory.policies()::confirm);
            steps.attempt("look for expired state", () -> Objects.requireNonNull(started)
                    .expiry()
                    .look(
                            name -> factory.isRemoved(name) && !elsewhere.has(name),
                            this::statuses,
                            System.currentTimeMillis(),
                            System.nanoTime()));
        }
        steps.attempt(
                "report progress",
                () -> catchUp.look(
                        () -> CatchUpReport.Loading.of(statuses()), TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
        steps.attempt("update the editable tables", factory.editable()::update);
        takeUp(factory.plans().catalog());
        Map<String, String> notes = files.notes();
        notes.forEach((pipeline, note) -> {
            if (!note.equals(layoutNotes.get(pipeline))) {
                notices.say(pipeline, note);
            }
        });
        layoutNotes = notes;
    }

    private void apply(ProjectWatcher.Change change, ProjectWatcher files, ProjectPipelineFactory factory) {
        Pipeline pipeline = change.pipeline();
        if (change.isGone()) {
            remove(pipeline, files, factory);
        } else {
            boolean isKnown = supervisors.containsKey(pipeline.name());
            String what = isKnown
                    ? " has changed: the new version runs."
                    : wereHosted.remove(pipeline.name()) ? " is back from its cluster." : " is new: it runs.";
            save(pipeline, factory, change.isInOtherFile() ? "" : title(pipeline) + what);
        }
        ending.remove(pipeline.name());
    }

    private void replanReaders(String writer, ProjectPipelineFactory factory) {
        ProjectPlans plans = factory.plans();
        plans.refresh();
        Set<String> changed = new HashSet<>(plans.maintainedBy(writer));
        for (Pipeline pipeline : plans.catalog().pipelines()) {
            if (supervisors.containsKey(pipeline.name())
                    && !Collections.disjoint(plans.readByName(pipeline.name()), changed)) {
                changed.addAll(plans.maintainedBy(pipeline.name()));
                save(pipeline, factory, "");
            }
        }
    }

    /** The file, where the pipeline has its name. */
    private static String title(Pipeline pipeline) {
        String path = pipeline.file().path();
        return ProjectFiles.pipelineName(path).equals(pipeline.name()) ? path : pipeline.name() + " in " + path;
    }

    private void takeUp(ProjectCatalog catalog) {
        if (catalog.equals(lastCatalog)) {
            return;
        }
        lastCatalog = catalog;
        Objects.requireNonNull(schemas).follow(catalog);
        List<String> paths = catalog.notRun().stream().map(ProjectFile::path).toList();
        List<String> added =
                paths.stream().filter(path -> !notRun.contains(path)).toList();
        notRun = Set.copyOf(paths);
        if (!added.isEmpty()) {
            notices.say(
                    null,
                    "The INSERT and CREATE TABLE AS statements, alerts, and views with a connector or topic in "
                            + String.join(", ", added)
                            + " do not run, because they are in a subfolder."
                            + " To run them, add it to 'run-folders' in millrace.yaml.");
        }
    }

    /** Their tables are served here, and nobody else may write them. */
    private void showElsewhere(ProjectPipelineFactory factory) {
        Map<String, List<PlannedTable>> now = elsewhere.tables();
        if (now.equals(shownElsewhere)) {
            return;
        }
        // The tables of a hosted pipeline that returns stay as they are, for it to continue.
        shownElsewhere.keySet().stream()
                .filter(name -> !now.containsKey(name)
                        && !(wereHosted.contains(name)
                                && factory.plans().catalog().pipeline(name).isPresent()))
                .forEach(factory::forget);
        now.forEach(factory::showElsewhere);
        shownElsewhere = now;
        wereHosted.addAll(elsewhere.hosted().keySet());
    }

    private void remove(Pipeline pipeline, ProjectWatcher files, ProjectPipelineFactory factory) {
        String name = pipeline.name();
        Supervisor gone = supervisors.remove(name);
        if (gone != null) {
            ending.add(name);
            gone.close();
        } else if (!ending.contains(name)) {
            return;
        }
        if (!factory.plans().hosted().containsKey(name)) {
            factory.forget(name);
        }
        if (factory.plans().isRemote(pipeline)) {
            // Its state stays: the job may fail to start. 'millrace deploy --to here' replaces or deletes it.
            shownElsewhere = Map.of();
            showElsewhere(factory);
            notices.say(name, name + " runs on a cluster from now on, and has ended here.");
            return;
        }
        factory.end(name);
        String path = pipeline.file().path();
        if (!files.exists(pipeline.file())) {
            notices.say(name, path + " was removed: " + name + " has ended.");
        } else if (!pipeline.statements().isEmpty()) {
            notices.say(name, name + " is no longer in " + path + ", and has ended.");
        }
    }

    private void save(Pipeline pipeline, ProjectPipelineFactory factory, String notice) {
        if (pipeline.isOptional() && !supervisors.containsKey(pipeline.name()) && !canStart(pipeline, factory)) {
            return;
        }
        synchronized (this) {
            if (!isClosed) {
                supervisors
                        .computeIfAbsent(pipeline.name(), added -> new Supervisor(added, factory, notices))
                        .save(pipeline.file()::source, notice);
            }
        }
    }

    /** A subfolder may hold SQL for other systems, which must not make a project unhealthy. What has run once is ours. */
    private boolean canStart(Pipeline pipeline, ProjectPipelineFactory factory) {
        try {
            return factory.project().states().folderOf(pipeline.name()).isPresent()
                    || factory.plans().plan(pipeline.name()) != null;
        } catch (MillraceException e) {
            Problem problem = Failures.problem(pipeline.name(), e, System.currentTimeMillis(), null);
            notices.say(
                    pipeline.name(),
                    SupervisorText.of(pipeline.name(), problem) + "\n" + title(pipeline) + " does not run.");
            return false;
        }
    }

    /** The project's SQL as it was last handed to the pipelines; null before the start. */
    public @Nullable ProjectCatalog catalog() {
        return lastCatalog;
    }

    /** What {@code millrace verify} compares; null while the project starts. */
    public @Nullable List<TableCheck> checks(MomentQueries duckDb) {
        ProjectChecks now = checks;
        return now == null || startup() != null ? null : now.list(duckDb);
    }

    /** The names of all pipelines. */
    public List<String> names() {
        return List.copyOf(supervisors.keySet());
    }

    /** Every pipeline, by name. Never waits for one. */
    public List<PipelineStatus> statuses() {
        List<PipelineStatus> all = unsortedStatuses()
                .sorted(Comparator.comparing(PipelineStatus::name))
                .toList();
        Started now = started;
        return now == null ? all : now.factory().graph().freshness().addTo(all, System.currentTimeMillis());
    }

    /** Lazy, since a status takes the counters of all nodes. */
    private Stream<PipelineStatus> unsortedStatuses() {
        return Stream.concat(
                supervisors.values().stream().filter(Supervisor::isPipeline).map(Supervisor::status),
                elsewhere.statuses().stream().filter(status -> !isPipelineHere(status.name())));
    }

    private boolean isPipelineHere(String name) {
        Supervisor supervisor = supervisors.get(name);
        return supervisor != null && supervisor.isPipeline();
    }

    /** Waits until it is known of every pipeline whether it starts, at most the time given. */
    public void awaitStarted(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        // A status is costly, so those that have started are asked again only at the end.
        Queue<String> starting = new ArrayDeque<>(supervisors.keySet());
        while (System.nanoTime() < deadline && !isClosed) {
            while (!starting.isEmpty() && !isStarting(starting.element())) {
                starting.remove();
            }
            if (starting.isEmpty()
                    && unsortedStatuses().noneMatch(status -> status.state() == PipelineStatus.State.STARTING)) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** The first pipeline that has failed, tried again or not. */
    public Optional<PipelineStatus> failed() {
        return statuses().stream()
                .filter(status ->
                        status.state() == PipelineStatus.State.FAILED || status.state() == PipelineStatus.State.WAITING)
                .findFirst();
    }

    @Override
    public @Nullable PipelineStatus apply(String name, Action action) {
        if (elsewhere.has(name)) {
            return elsewhere.apply(name, action);
        }
        return order(name, supervisor -> switch (action) {
            case START -> supervisor.start();
            case STOP -> supervisor.stop();
            case RESTART -> supervisor.restart();
            case RESET -> changing(supervisor, Supervisor::reset);
            case ROLLBACK -> changing(supervisor, Supervisor::rollBack);
            case KEEP_STATE -> changing(supervisor, its -> its.apply(OnChange.KEEP_STATE));
            case REBUILD -> changing(supervisor, its -> its.apply(OnChange.REBUILD));
        });
    }

    @Override
    public @Nullable ChangeControl changes() {
        Started now = started;
        return now == null ? null : now.changes();
    }

    @Override
    public @Nullable String startup() {
        return startup.remaining();
    }

    private boolean isStarting(String name) {
        Supervisor supervisor = supervisors.get(name);
        return supervisor != null
                && supervisor.isPipeline()
                && supervisor.status().state() == PipelineStatus.State.STARTING;
    }

    @Override
    public @Nullable String problem() {
        Started now = started;
        String ofStep = steps.problem();
        return ofStep != null || now == null ? ofStep : now.factory().editable().problem();
    }

    /** Gives an order after which another version may run. It is complete when the readers know, so that a status then shows its effect. */
    private CompletableFuture<Void> changing(
            Supervisor supervisor, Function<Supervisor, CompletableFuture<Void>> order) {
        return order.apply(supervisor).thenCompose(done -> {
            Decision decision = new Decision(supervisor.name(), new CompletableFuture<>());
            decided.add(decision);
            newDecisions.release();
            return isClosed ? CompletableFuture.completedFuture(null) : decision.answer();
        });
    }

    /** Waits for an order, for some seconds at most; null if there is no such pipeline. */
    private @Nullable PipelineStatus order(String name, Function<Supervisor, CompletableFuture<Void>> order) {
        Supervisor supervisor = supervisors.get(name);
        if (supervisor == null || !supervisor.isPipeline()) {
            return null;
        }
        CompletableFuture<Void> done = order.apply(supervisor);
        try {
            done.get(ORDER_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            // It still starts: its status says so.
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return supervisor.status();
    }

    /** Ends all pipelines, side by side; within some seconds. Safe to call twice. */
    @Override
    public void close() {
        liveness.close();
        Optional.ofNullable(schemas).ifPresent(SchemaFollower::close);
        List<Supervisor> ending;
        synchronized (this) {
            isClosed = true;
            ending = new ArrayList<>(supervisors.values());
        }
        decided.forEach(decision -> decision.answer().complete(null));
        ending.forEach(Supervisor::end);
        ending.forEach(Supervisor::close);
        Started now = started;
        if (now != null) {
            now.factory().editable().close();
        }
        elsewhere.close();
    }

    /** Whether some pipeline is starting and has no graph yet. */
    public boolean isPlanning() {
        return lastCatalog == null
                || unsortedStatuses()
                        .anyMatch(status -> status.state() == PipelineStatus.State.STARTING
                                && status.nodes().isEmpty());
    }

    /** Whether every pipeline runs its newest SQL, or has finished. */
    public boolean areAllPipelinesRunning() {
        return lastCatalog != null
                && !isClosed
                && statuses().stream()
                        .allMatch(status -> status.problem() == null
                                && status.next() == null
                                && (status.state() == PipelineStatus.State.RUNNING
                                        || status.state() == PipelineStatus.State.FINISHED));
    }
}
