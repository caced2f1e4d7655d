package io.millrace.server.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.app.foreign.SchemaFollower;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineAlerts;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.backbone.BrokerException;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.table.SavedTables;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.server.catalog.CatalogController;
import io.millrace.server.catalog.CatalogImage;
import io.millrace.server.catalog.CatalogLog;
import io.millrace.server.catalog.PipelineOrders;
import io.millrace.server.catalog.WorkingCopy;
import io.millrace.server.change.StateExpiry;
import io.millrace.server.image.ProjectImage;
import io.millrace.server.plan.ProjectWatcher;
import io.millrace.server.project.Failures;
import io.millrace.server.project.Notices;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.SqlFolder;
import io.millrace.server.running.DeclaredReceivers;
import io.millrace.server.running.DeclaredRetentions;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.supervisor.Supervisor;
import io.millrace.server.supervisor.SupervisorText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The control thread of a running project. It carries out what the catalog has recorded, and hands changed files to the pipelines and tables. */
public final class ProjectLoop implements AutoCloseable {
    private static final long LOOK_MILLIS = 500;

    /** While nothing is under way, the loop only checks that this is still so, and looks at everything this seldom. */
    private static final long RESTING_LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String FOLLOW_CATALOG = "finish a change of the project";
    private static final String HAND_OVER = "hand pipelines over to their clusters";
    private static final String MIGRATE = "migrate the project's data";
    private static final String SET_RETENTION = "set the retention of topics";
    private static final String FOLLOW_JOBS = "follow the jobs on clusters";

    private final Liveness.Watch liveness = new Liveness.Watch("follows the SQL files");
    private final ProjectPipelineFactory factory;
    private final Map<String, Supervisor> supervisors;
    private final RemotePipelines elsewhere;
    private final Notices notices;
    private final CatalogController controller;
    private final ProjectWatcher files;
    private final Revisions revisions;
    private final HostedPipelines jobs;
    private final RemoteRebuilds rebuilds;
    private final DeclaredReceivers receivers;
    private final DeclaredRetentions retentions;
    private Map<String, List<PlannedTable>> shownElsewhere = Map.of();

    /** The pipelines that have run in a job of the native engine, and not here since. */
    private final Set<String> wereHosted = new HashSet<>();

    private volatile boolean isClosed;
    private boolean isMigrated;
    private volatile @Nullable SchemaFollower schemas;

    /** The newest catalog whose changes have been handed to the pipelines. */
    private volatile @Nullable ProjectCatalog lastCatalog;

    private Set<String> notRun = Set.of();

    /** Pipelines in which a version may have stopped waiting, so that their readers have to be planned again. */
    private final Queue<Decision> decided = new ConcurrentLinkedQueue<>();

    private final Semaphore wakeups = new Semaphore(0);

    /** They complete when the pipelines have been given the files as they were at that time. */
    private final Queue<CompletableFuture<Void>> fileRequests = new ConcurrentLinkedQueue<>();

    /** Decisions whose effect on the layers the next look applies; of the watching thread. */
    private final List<Decision> unanswered = new ArrayList<>();

    /** @param answer completes when the pipeline's readers have been given their new plans */
    private record Decision(String pipeline, CompletableFuture<Void> answer) {}

    private final RetriedSteps steps;
    private final ChangedInputs inputs = new ChangedInputs();
    private final ChangedTables scannedTables = new ChangedTables();

    /** By pipeline, in the order in which they are due. A change stays here until it has been applied or replaced. */
    private final Map<String, ProjectWatcher.Change> unapplied = new LinkedHashMap<>();

    /** Removed pipelines that no longer run, but whose end has not been recorded yet. */
    private final Set<String> ending = new HashSet<>();

    private Map<String, String> layoutNotes = Map.of();

    /** @param supervisors by pipeline; only this changes the map */
    public ProjectLoop(
            ProjectPipelineFactory factory,
            WorkingCopy copy,
            Map<String, Supervisor> supervisors,
            RemotePipelines elsewhere,
            Notices notices) {
        this.factory = factory;
        this.supervisors = supervisors;
        this.elsewhere = elsewhere;
        this.notices = notices;
        this.revisions = new Revisions(supervisors);
        this.steps = new RetriedSteps(notices, System::nanoTime);
        this.controller = new CatalogController(
                factory.catalog(),
                copy,
                new StepRunner(factory, this::followDdl, () -> {
                    if (lastCatalog != null) {
                        publish();
                    }
                }),
                text -> notices.say(null, text));
        this.files = new ProjectWatcher(factory.project(), elsewhere, factory.plans(), this::fileRead);
        this.jobs = new HostedPipelines(factory, supervisors, elsewhere, notices);
        this.receivers = new DeclaredReceivers(factory);
        this.retentions = new DeclaredRetentions(factory, text -> notices.say(null, text));
        this.rebuilds = new RemoteRebuilds(
                factory.project().folder(), elsewhere, new LocalLayers(factory), factory.servedTables()::holdOnly);
    }

    private void fileRead(SqlFolder.Change change) {
        ByteBuffer content = change.content();
        controller.fileRead(
                ProjectFiles.relative(factory.project().folder(), change.file()),
                content == null ? null : UTF_8.decode(content.duplicate()).toString());
        Audit.record(AuditEntry.ofFile(change.file(), content));
    }

    /** Reads the catalog, and finishes what the last process has left. It waits for a broker that is unavailable. */
    public void recover(CatalogLog log, Set<String> keptFiles) throws InterruptedException {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                factory.catalog().open(log);
                controller.recover(keptFiles);
                return;
            } catch (MillraceException | BrokerException | KafkaException e) {
                if (e instanceof MillraceException known && known.code() != ErrorCode.UNAVAILABLE) {
                    throw e;
                } else if (isClosed) {
                    throw new InterruptedException("the server is stopping");
                } else if (isFirst) {
                    notices.say(null, "error: The project cannot start yet: " + e.getMessage());
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
    }

    private void migrate() {
        Project project = factory.project();
        ProjectPlans plans = factory.plans();
        ProjectFormat.beside(project.states().root())
                .migrate(
                        project.states(),
                        new Migration.Running(
                                plans.runtime(), plans.catalog(), project.ownsLog(), text -> notices.say(null, text)));
    }

    /** Reads the files, and opens the editable tables. Returns the pipelines, for {@link #start}. */
    public List<ProjectWatcher.Change> load(PipelineAlerts alerts) {
        List<ProjectWatcher.Change> first = files.first();
        // Before any pipeline is planned: the broker looks for expired events half a minute after its start.
        isMigrated = steps.attempt(MIGRATE, this::migrate);
        SchemaFollower follower = new SchemaFollower(
                factory.project().folder(),
                factory.plans().runtime(),
                factory.graph().drift(),
                factory.policies()::change,
                text -> notices.say(null, text));
        schemas = follower;
        follower.withholdUnrecorded(factory.plans().catalog());
        Set<String> imported = follower.importMissing(factory.plans().catalog());
        List<ProjectWatcher.Change> all = imported.isEmpty() ? first : files.firstWith(imported);
        factory.project().states().pipelines().stream()
                .filter(name -> !elsewhere.has(name))
                .forEach(factory.droppedState()::record);
        if (factory.plans().catalog().files().stream().allMatch(file -> file.error() == null)) {
            factory.catalog().image().pipelines().keySet().stream()
                    .filter(factory::isRemoved)
                    .forEach(name -> factory.catalog().changeOrders(name, orders -> PipelineOrders.NONE));
        }
        factory.alertWith(alerts, elsewhere::has);
        factory.alignReads(supervisors::get, elsewhere);
        elsewhere.lead(factory.project(), factory.plans().runtime(), text -> notices.say(null, text));
        steps.attempt(HAND_OVER, rebuilds::update);
        showElsewhere();
        factory.editable().activate();
        steps.attempt(FOLLOW_JOBS, () -> elsewhere.link(jobs));
        publish();
        return all;
    }

    /** Starts the pipelines, and then the thread. */
    public void start(List<ProjectWatcher.Change> all, StateExpiry expiry, Supplier<List<PipelineStatus>> statuses) {
        all.forEach(change -> save(change.pipeline(), ""));
        takeUp(factory.plans().catalog());
        revisions.started();
        Threads.startDaemon("sql-files", liveness.vital(() -> follow(expiry, statuses)));
    }

    /** See {@link CatalogController#await}. From any thread. */
    public CompletableFuture<Void> await(long revision) {
        CompletableFuture<Void> applied = controller.await(revision);
        if (!applied.isDone()) {
            wakeups.release();
        }
        return applied;
    }

    /** The project's SQL as it was last handed to the pipelines; null before the start. */
    public @Nullable ProjectCatalog catalog() {
        return lastCatalog;
    }

    /** The status of a pipeline on a cluster, with any change that waits for {@code millrace deploy}. From any thread. */
    public PipelineStatus withDifference(PipelineStatus status) {
        return jobs.withDifference(status);
    }

    public Revisions revisions() {
        return revisions;
    }

    /** The definitions change only when no change is half done. */
    private void publish() {
        ProjectImage last = revisions.image();
        CatalogImage recorded = factory.catalog().image();
        boolean isHalfDone = !recorded.pending().isEmpty();
        String problem = steps.problem() == null ? elsewhere.problem() : steps.problem();
        revisions.publish(new ProjectImage(
                0,
                last != null && isHalfDone
                        ? last.definitions()
                        : factory.plans().catalog(),
                last != null && isHalfDone ? last.recorded() : recorded,
                factory.servedTables().policies(),
                factory.plans().hosted(),
                problem != null ? problem : factory.editable().problem()));
    }

    /** Has the files read at once. From any thread. */
    CompletableFuture<Void> readFiles() {
        CompletableFuture<Void> read = new CompletableFuture<>();
        fileRequests.add(read);
        wakeups.release();
        return read;
    }

    private void follow(StateExpiry expiry, Supplier<List<PipelineStatus>> statuses) {
        CatchUpReport catchUp = new CatchUpReport(notices);
        long restUntilNanos = System.nanoTime();
        boolean hasSavedTables = true;
        while (!isClosed) {
            long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS);
            try {
                while (System.nanoTime() - dueNanos < 0
                        && wakeups.tryAcquire(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    restUntilNanos = System.nanoTime();
                    if (controller.isAwaited()) {
                        steps.attemptNow(FOLLOW_CATALOG, controller::advance);
                    }
                    followDecisions();
                    if (!fileRequests.isEmpty()) {
                        break;
                    }
                }
            } catch (InterruptedException e) {
                return;
            }
            if (isClosed) {
                return;
            }
            boolean isAtRest = isAtRest();
            if (isAtRest && hasSavedTables) {
                SavedTables.deleteAll(factory.project().states().root());
                hasSavedTables = false;
            }
            if (isAtRest && System.nanoTime() - restUntilNanos < 0) {
                continue;
            }
            restUntilNanos = System.nanoTime() + (isAtRest ? RESTING_LOOK_NANOS : 0);
            // A job may start only when the catalog has it, so that another machine would know of it.
            List<Runnable> acknowledgements = new ArrayList<>();
            boolean knowsDeployments = steps.attempt(
                    "read the deployments to clusters", () -> acknowledgements.add(elsewhere.acknowledgement()));
            knowsDeployments &= steps.attempt(FOLLOW_CATALOG, controller::advance);
            followDecisions();
            // The files of an unfinished change may not fit each other, or their tables.
            if (!factory.catalog().image().hasUnfinishedChange() && look(knowsDeployments, acknowledgements)) {
                steps.attempt(
                        "look for expired state",
                        () -> expiry.look(
                                name -> factory.isRemoved(name) && !elsewhere.has(name),
                                statuses,
                                System.currentTimeMillis(),
                                System.nanoTime()));
            }
            publish();
            steps.attempt(
                    "report progress",
                    () -> catchUp.look(
                            () -> CatchUpReport.Loading.of(statuses.get()),
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
            unanswered.forEach(decision -> decision.answer().complete(null));
            unanswered.clear();
        }
    }

    private boolean isAtRest() {
        ProjectImage image = revisions.image();
        return image != null
                && image.problem() == null
                && image.recorded().revision() == factory.catalog().image().revision()
                && !image.recorded().hasUnfinishedChange()
                && unapplied.isEmpty()
                && !inputs.isListing()
                && factory.editable().areAllOpen()
                && factory.policies().isConfirmed()
                && supervisors.values().stream().noneMatch(Supervisor::isChanging)
                && files.isUntouched()
                && elsewhere.isEmpty();
    }

    /** Returns whether all pipelines know the newest files and deployments. */
    private boolean look(boolean knowsDeployments, List<Runnable> acknowledgements) {
        List<CompletableFuture<Void>> requests = List.copyOf(fileRequests);
        boolean knowsFiles = steps.attempt(
                "read the project's files", () -> enqueue(requests.isEmpty() ? files.look() : files.lookAtOnce()));
        publish();
        boolean knowsJobs = applyChanges();
        boolean isCurrent = knowsDeployments && knowsJobs && knowsFiles && unapplied.isEmpty();
        if (isCurrent) {
            steps.attempt(HAND_OVER, () -> {
                rebuilds.update();
                acknowledgements.forEach(Runnable::run);
            });
            steps.attempt("update the row policies", factory.policies()::confirm);
        }
        steps.attempt("follow the files and columns of sources", this::followInputs);
        steps.attempt("compare the jobs with the files", jobs::compareWithFiles);
        steps.attempt("update the editable tables", factory.editable()::update);
        takeUp(factory.plans().catalog());
        Map<String, String> notes = files.notes();
        notes.forEach((pipeline, note) -> {
            if (!note.equals(layoutNotes.get(pipeline))) {
                notices.say(pipeline, note);
            }
        });
        layoutNotes = notes;
        publish();
        requests.forEach(request -> request.complete(null));
        fileRequests.removeIf(CompletableFuture::isDone);
        return isCurrent;
    }

    /** Takes up the files that steps have changed. Before the start there is nothing to tell. */
    private void followDdl(Set<String> paths) {
        if (lastCatalog == null) {
            factory.editable().resume();
            return;
        }
        enqueue(files.lookAt(paths));
        jobs.changedByDdl(paths);
        factory.editable().resume();
        applyChanges();
        takeUp(factory.plans().catalog());
        for (ProjectWatcher.Change change : unapplied.values()) {
            if (change.isGone() && paths.contains(change.pipeline().file().path())) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE, change.pipeline().name() + " has not ended yet");
            }
        }
    }

    private void enqueue(List<ProjectWatcher.Change> changes) {
        for (ProjectWatcher.Change change : changes) {
            unapplied.remove(change.pipeline().name());
            unapplied.put(change.pipeline().name(), change);
        }
    }

    /** Returns whether the jobs on clusters are known. */
    private boolean applyChanges() {
        boolean knowsJobs = steps.attempt(FOLLOW_JOBS, () -> {
            elsewhere.link(jobs);
            showElsewhere();
        });
        Set<String> staying = jobs.stopLeaving();
        unapplied
                .values()
                .removeIf(change -> !staying.contains(change.pipeline().name())
                        && steps.attempt(
                                "apply the change of " + change.pipeline().name(), () -> apply(change)));
        steps.attempt(
                "update the readers of replaced relations",
                () -> factory.redefinitions().release(factory.plans().catalog(), pipeline -> {
                    if (supervisors.containsKey(pipeline.name())) {
                        save(pipeline, "");
                    }
                }));
        return knowsJobs;
    }

    private void followDecisions() {
        steps.attempt("plan the readers of a changed table", () -> {
            for (Decision decision = decided.peek(); decision != null; decision = decided.peek()) {
                unanswered.add(decision);
                replanReaders(decision.pipeline());
                if (!files.reconsiderLayers()) {
                    decision.answer().complete(null);
                }
                decided.remove();
            }
        });
    }

    private void apply(ProjectWatcher.Change change) {
        Pipeline pipeline = change.pipeline();
        if (change.isGone()) {
            remove(pipeline);
        } else if (!isPostponed(change)) {
            boolean isKnown = supervisors.containsKey(pipeline.name());
            String what = isKnown
                    ? " has changed: the new version runs."
                    : wereHosted.remove(pipeline.name()) ? " is back from its cluster." : " is new: it runs.";
            save(pipeline, change.isInOtherFile() ? "" : title(pipeline) + what);
        }
        ending.remove(pipeline.name());
    }

    private boolean isPostponed(ProjectWatcher.Change change) {
        String name = change.pipeline().name();
        return change.isInOtherFile()
                && supervisors.containsKey(name)
                && factory.redefinitions().postpone(factory.plans().catalog(), name);
    }

    /** A data file may have other columns now, so its pipeline is planned again too. */
    private void followInputs() {
        scannedTables.look(supervisors, factory.plans().runtime().traits());
        for (ChangedInputs.Change change : inputs.look(supervisors)) {
            Pipeline pipeline =
                    factory.plans().catalog().pipeline(change.pipeline()).orElse(null);
            Supervisor supervisor = supervisors.get(change.pipeline());
            if (pipeline == null || supervisor == null) {
                continue;
            }
            factory.plans().refresh();
            save(pipeline, "");
            if (change.isData() && !factory.isStopped(pipeline.name())) {
                notices.say(
                        pipeline.name(), "A file that " + pipeline.name() + " reads has changed, and is read again.");
                var unused = supervisor.restart();
            }
            replanReaders(pipeline.name());
        }
    }

    private void replanReaders(String writer) {
        ProjectPlans plans = factory.plans();
        plans.refresh();
        Set<String> changed = new HashSet<>(plans.maintainedBy(writer));
        for (Pipeline pipeline : plans.catalog().pipelines()) {
            if (supervisors.containsKey(pipeline.name())
                    && !Collections.disjoint(plans.readByName(pipeline.name()), changed)) {
                changed.addAll(plans.maintainedBy(pipeline.name()));
                if (!factory.redefinitions().postpone(plans.catalog(), pipeline.name())) {
                    save(pipeline, "");
                }
            }
        }
    }

    /** The file, where the pipeline has its name. */
    private static String title(Pipeline pipeline) {
        String path = pipeline.file().path();
        return ProjectFiles.pipelineName(path).equals(pipeline.name()) ? path : pipeline.name() + " in " + path;
    }

    private void takeUp(ProjectCatalog catalog) {
        steps.attempt("start the sources that receive events", () -> receivers.follow(catalog));
        isMigrated = isMigrated || steps.attempt(MIGRATE, this::migrate);
        steps.attempt(SET_RETENTION, () -> retentions.follow(catalog));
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
    private void showElsewhere() {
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

    private void remove(Pipeline pipeline) {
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
            factory.catalog().changeOrders(name, orders -> PipelineOrders.NONE);
            shownElsewhere = Map.of();
            showElsewhere();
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

    private void save(Pipeline pipeline, String notice) {
        if (pipeline.isOptional() && !supervisors.containsKey(pipeline.name()) && !canStart(pipeline)) {
            return;
        }
        if (!supervisors.containsKey(pipeline.name()) && factory.isStopped(pipeline.name())) {
            showStopped(pipeline.name());
        }
        synchronized (this) {
            if (!isClosed) {
                Supervisor supervisor = supervisors.computeIfAbsent(
                        pipeline.name(), added -> new Supervisor(added, factory, notices, revisions::progressed));
                revisions.ordering(supervisor);
                inputs.saving(pipeline.name());
                supervisor.save(pipeline.file()::source, notice);
            }
        }
    }

    private void showStopped(String name) {
        try {
            factory.showStopped(name);
        } catch (MillraceException e) {
            notices.say(name, "The tables of " + name + " are not served while it is stopped: " + e.getMessage());
        }
    }

    /** A subfolder may hold SQL for other systems, which must not make a project unhealthy. What has run once is ours. */
    private boolean canStart(Pipeline pipeline) {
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

    /** Gives an order after which another version may run. It is complete when the readers know, so that a status then shows its effect. */
    public CompletableFuture<Void> changing(
            Supervisor supervisor, Function<Supervisor, CompletableFuture<Void>> order) {
        return order.apply(supervisor).thenCompose(done -> {
            Decision decision = new Decision(supervisor.name(), new CompletableFuture<>());
            decided.add(decision);
            wakeups.release();
            return isClosed ? CompletableFuture.completedFuture(null) : decision.answer();
        });
    }

    /** Ends all pipelines, side by side, and the editable tables. */
    @Override
    public void close() {
        liveness.close();
        Optional.ofNullable(schemas).ifPresent(SchemaFollower::close);
        List<Supervisor> all;
        synchronized (this) {
            isClosed = true;
            all = new ArrayList<>(supervisors.values());
        }
        controller.close();
        factory.policies().close();
        receivers.close();
        inputs.close();
        scannedTables.close();
        decided.forEach(decision -> decision.answer().complete(null));
        SavedTables.saveAfter(factory.project().states().root(), () -> {
            all.forEach(Supervisor::end);
            all.forEach(Supervisor::close);
        });
        factory.editable().close();
    }
}
