package io.millrace.app.service;

import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.app.rules.Protection;
import io.millrace.app.verify.TableCheck;
import io.millrace.connect.commits.CommitLog;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ProcessLead;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.ChangeControl;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTables;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.storage.FolderCopy;
import io.millrace.server.catalog.storage.KafkaCatalogLog;
import io.millrace.server.change.StateExpiry;
import io.millrace.server.comparison.ProjectChecks;
import io.millrace.server.control.ProjectChanges;
import io.millrace.server.control.ProjectLoop;
import io.millrace.server.ddl.ClientConnections;
import io.millrace.server.ddl.DdlPipelines;
import io.millrace.server.ddl.DdlRunner;
import io.millrace.server.image.ImageSource;
import io.millrace.server.image.ProjectId;
import io.millrace.server.image.ProjectImage;
import io.millrace.server.plan.ProjectWatcher;
import io.millrace.server.project.AccessControl;
import io.millrace.server.project.Notices;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.SqlFolder;
import io.millrace.server.running.DefinedRelations;
import io.millrace.server.running.LeaderImage;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.running.RunningSql;
import io.millrace.server.running.TableWarnings;
import io.millrace.server.supervisor.Supervisor;
import io.millrace.sql.MomentQueries;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.Sequences;
import io.millrace.sql.exec.IndexTerms;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.server.authorizer.Action;
import org.jspecify.annotations.Nullable;

/** The pipelines of a project, and what becomes of them when the files change. */
public final class Service implements PipelineControl, AutoCloseable {
    /** For how long the state of a removed pipeline is kept by default. */
    public static final int REMOVED_STATE_DAYS = 30;

    private static final long POLL_MILLIS = 20;
    private static final long ORDER_SECONDS = 30;

    private final Notices notices;

    private final RemotePipelines elsewhere;
    private final Map<String, Supervisor> supervisors = new ConcurrentSkipListMap<>();

    private volatile @Nullable ImageSource image;

    private PipelineAlerts alerts = PipelineAlerts.none();
    private AccessControl access = AccessControl.NONE;
    private boolean waitsForApply;
    private Set<String> ddlServers = Set.of();
    private Duration removedStateRetention = Duration.ofDays(REMOVED_STATE_DAYS);
    private volatile boolean isClosed;
    private volatile @Nullable Started started;
    private volatile @Nullable ProjectChecks checks;
    private volatile @Nullable ProjectLoop loop;
    private CatalogSettings settings = CatalogSettings.LOCAL;
    private final CatalogStore store = new CatalogStore();
    private final Startup startup = new Startup();

    private record Started(ProjectPipelineFactory factory, DdlRunner ddl, ChangeControl changes) {}

    public Service(Notices notices) {
        this(notices, RemotePipelines.NOTHING);
    }

    /** @param elsewhere pipelines of the folder that run on other machines; closed with this */
    public Service(Notices notices, RemotePipelines elsewhere) {
        this.notices = notices;

        this.elsewhere = elsewhere;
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

    /** Call it before the start. */
    public void recoverWith(CatalogSettings newSettings) {
        settings = newSettings;
    }

    /** Sets for how long the state of a removed pipeline is kept; said before the pipelines start. */
    public void keepRemovedState(Duration retention) {
        removedStateRetention = retention;
    }

    /**
     * Starts a pipeline for every file of a project, and follows the files from now on. It does not wait for them.
     *
     * @throws MillraceException if there is no such folder
     */
    public void start(Project project, PipelineRuntime runtime, ServedTables served) throws InterruptedException {
        start(new ProjectPipelineFactory(runtime, project, served, store, notices));
    }

    /** Gets ready for a project that another process runs. */
    public Standby standBy(Project project, PipelineRuntime runtime, ServedTables served) {
        startup.standsBy();
        return new Standby(
                project,
                runtime,
                new ProjectPipelineFactory(runtime, project, served, store, notices),
                elsewhere,
                notices);
    }

    /** Starts with what a standby has, when the other process has ended. */
    public void start(Standby standby) throws InterruptedException {
        start(standby.handOver());
    }

    /** What SQL clients can change, once it has started. */
    public ProjectEdits edits(boolean allowsAnonymousDdl, boolean allowsPython) {
        DefinedRelations relations = new DefinedRelations(
                () -> Optional.ofNullable(started).map(Started::factory).orElse(null), this::projectImage);
        return new ProjectEdits() {
            @Override
            public EditableTable table(String name) {
                return requireStarted().factory().editable().writer(name);
            }

            @Override
            public List<String> referencing(String table) {
                return requireStarted().factory().editable().referencing(table);
            }

            @Override
            public void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled) {
                requireStarted()
                        .factory()
                        .editable()
                        .log()
                        .commit(
                                tables,
                                () -> {
                                    tables.forEach(table ->
                                            requireUnlocked(table.descriptor().name()));
                                    validate.run();
                                },
                                checkCanceled);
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
            public DdlTransaction beginDdl() {
                return requireStarted().ddl().begin(relations);
            }

            @Override
            public boolean canChangeFiles() {
                return Files.isWritable(
                        requireStarted().factory().project().folder().toAbsolutePath());
            }

            @Override
            public boolean isStarting() {
                return startup() != null;
            }

            @Override
            public ProjectRelations relations() {
                return relations;
            }

            @Override
            public boolean allowsAnonymousDdl() {
                return allowsAnonymousDdl;
            }

            @Override
            public boolean allowsPython() {
                return allowsPython;
            }
        };
    }

    private ProjectImage projectImage() {
        return Objects.requireNonNull(Objects.requireNonNull(loop).revisions().image());
    }

    private void requireUnlocked(String table) {
        if (store.locks(table)) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    "a change of table \"" + table + "\" is not finished",
                    "Try again; see 'millrace status'.");
        }
    }

    private Started requireStarted() {
        Started now = started;
        if (now == null || isClosed) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE, "the server is starting or stopping", "Try again in a moment.");
        }
        return now;
    }

    /** What replicas are told; null before the start, and after the end. */
    @Nullable
    ImageSource image() {
        return isClosed ? null : image;
    }

    private void start(ProjectPipelineFactory factory) throws InterruptedException {
        Project project = factory.project();
        PipelineStates states = project.states();
        SqlFolder.require(project.folder());
        if (!states.pipelines().isEmpty()) { // a state store may have brought older data
            ProjectFormat.beside(states.root()).migrate(states, null);
        }
        states.recover();

        factory.policies().lead(access, new RunningSql(factory, supervisors::get));
        CommitLog.at(project.bootstrapServers())
                .ifPresent(log -> log.keepEveryChange(
                        topic -> startup.remaining() != null || factory.graph().isRead(topic)));
        if (waitsForApply) {
            factory.lifecycle().waitForApply();
        }

        KafkaCatalogLog log = new KafkaCatalogLog(
                project.bootstrapServers(), project.ownsLog(), states.root().resolveSibling(""));
        FolderCopy.Shared shared = settings.jars() != null
                ? new FolderCopy.Shared(Protection.fileBeside(states.root()), settings.users(), settings.jars())
                : null;
        ProjectLoop control = new ProjectLoop(
                factory, new FolderCopy(project.folder(), log.id(), shared), supervisors, elsewhere, notices);
        loop = control;
        if (isClosed) {
            control.close();
            return;
        }
        control.recover(log, settings.keptFiles());
        // Editable tables open before clients see any definitions, and their indexes can call SQL functions.
        factory.servedTables()
                .setIndexCompiler(new IndexTerms(() -> factory.plans().catalog().forReads()));
        List<ProjectWatcher.Change> all = control.load(alerts);

        StateExpiry expiry = new StateExpiry(
                states,
                new RemovedStates(states, factory.changeContext().transitions()),
                removedStateRetention,
                notices);
        started = new Started(
                factory,
                new DdlRunner(
                        factory,
                        control,
                        new DdlPipelines(factory, control.revisions(), supervisors::get, this, elsewhere),
                        new ClientConnections(project.variables().getOrDefault("BROKER", ""), ddlServers)),
                new ProjectChanges(
                        factory,
                        control,
                        elsewhere,
                        expiry,
                        (name, given) -> order(name, its -> changing(its, given))));
        control.start(all, expiry, this::statuses);
        startup.waitsFor(supervisors.keySet(), name -> isStarting(name) && !factory.servesTablesOf(name));
        image = new LeaderImage(
                projectId(project, log),
                factory,
                this::projectImage,
                new TableWarnings(factory.graph(), supervisors::get, elsewhere),
                () -> startup() != null);
        checks = new ProjectChecks(factory, this::statuses, elsewhere);
    }

    /** The catalog's id is the same on all machines, but only a state store keeps it from the first start on. */
    private String projectId(Project project, KafkaCatalogLog log) {
        if (project.ownsLog()) {
            return ProjectId.OF_EMBEDDED_BROKER;
        }
        return settings.isShared()
                ? log.id()
                : ProjectId.in(project.states().root().resolveSibling(""));
    }

    private CompletableFuture<Void> changing(
            Supervisor supervisor, Function<Supervisor, CompletableFuture<Void>> order) {
        return Objects.requireNonNull(loop).changing(supervisor, order);
    }

    /** The project's SQL as it was last handed to the pipelines; null before the start. */
    public @Nullable ProjectCatalog catalog() {
        ProjectLoop control = loop;
        return control == null ? null : control.catalog();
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
        ProjectLoop control = loop;
        return Stream.concat(
                supervisors.values().stream().filter(Supervisor::isPipeline).map(Supervisor::status),
                elsewhere.statuses().stream()
                        .filter(status -> !isPipelineHere(status.name()))
                        .map(status -> control == null ? status : control.withDifference(status)));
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

    @Override
    public @Nullable PipelineStatus apply(String name, Action action) {
        requireLead();
        if (elsewhere.has(name)) {
            return elsewhere.apply(name, action);
        }
        return order(name, supervisor -> switch (action) {
            case START -> supervisor.start();
            case STOP -> supervisor.stop();
            case RESTART -> supervisor.restart();
            case RESET -> changing(supervisor, Supervisor::reset);
            case ROLLBACK -> changing(supervisor, Supervisor::rollBack);
            case KEEP_STATE -> changing(supervisor, its -> keepState(name, its));
            case REBUILD -> changing(supervisor, its -> its.apply(OnChange.REBUILD));
        });
    }

    private CompletableFuture<Void> keepState(String name, Supervisor supervisor) {
        ProjectPipelineFactory factory = requireStarted().factory();
        PlannedScript outdated = factory.planToAccept(name, supervisor.script());
        return outdated == null
                ? supervisor.apply(OnChange.KEEP_STATE)
                : supervisor.redecide(
                        () -> factory.outdated().accept(name, outdated), name + " keeps its stored plan.");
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

    @Override
    public boolean hasLoadedPipelines() {
        return startup.knowsPipelines();
    }

    private boolean isStarting(String name) {
        Supervisor supervisor = supervisors.get(name);
        return supervisor != null
                && supervisor.isPipeline()
                && supervisor.status().state() == PipelineStatus.State.STARTING;
    }

    @Override
    public @Nullable String problem() {
        return started == null ? null : projectImage().problem();
    }

    /** Waits for an order, for some seconds at most; null if there is no such pipeline. */
    private @Nullable PipelineStatus order(String name, Function<Supervisor, CompletableFuture<Void>> order) {
        Supervisor supervisor = supervisors.get(name);
        if (supervisor == null || !supervisor.isPipeline()) {
            return null;
        }
        Objects.requireNonNull(loop).revisions().ordering(supervisor);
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
        requireLead();
        return supervisor.status();
    }

    /** Commands also work during an outage of the broker, so their writes do not tell. */
    private static void requireLead() {
        if (ProcessLead.currentGate().isSuperseded(Duration.ofSeconds(2))) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Another process has taken over the project",
                    "Send the command to that process.",
                    null);
        }
    }

    /** Ends all pipelines, side by side; within some seconds. Safe to call twice. */
    @Override
    public void close() {
        isClosed = true;
        Optional.ofNullable(loop).ifPresent(ProjectLoop::close);
        store.close();
        elsewhere.close();
    }

    /** Whether some pipeline is starting and has no graph yet. */
    public boolean isPlanning() {
        return catalog() == null
                || unsortedStatuses()
                        .anyMatch(status -> status.state() == PipelineStatus.State.STARTING
                                && status.nodes().isEmpty());
    }

    /** Whether every pipeline runs its newest SQL, or has finished. */
    public boolean areAllPipelinesRunning() {
        return catalog() != null
                && !isClosed
                && statuses().stream()
                        .allMatch(status -> status.problem() == null
                                && status.next() == null
                                && (status.state() == PipelineStatus.State.RUNNING
                                        || status.state() == PipelineStatus.State.FINISHED));
    }
}
