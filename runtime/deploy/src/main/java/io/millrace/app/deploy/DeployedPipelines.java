package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.UserLibraries;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.Journal;
import io.millrace.server.project.Project;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.eclipse.jetty.server.Server;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pipelines of a folder that were deployed to Flink clusters. */
public final class DeployedPipelines extends RecordedPipelines {
    private static final Logger LOG = LoggerFactory.getLogger(DeployedPipelines.class);
    private static final long LOOK_MILLIS = 1_000;

    private final Liveness.Watch liveness = new Liveness.Watch("watches deployed pipelines");
    private final Path project;
    private final Deployments folder;

    private final ScheduledExecutorService timer;

    private volatile List<PipelineStatus> newest = List.of();

    /** By deployment, and the same by pipeline. */
    private final Map<String, JobLink> links = new ConcurrentHashMap<>();

    private final Map<String, JobLink> linksByPipeline = new ConcurrentHashMap<>();

    /** Null unless this process leads the project. */
    private volatile @Nullable Consumer<String> notices;

    private volatile @Nullable JobFollower follower;

    private volatile @Nullable String problem;
    private boolean isClosed;

    private DeployedPipelines(Path project, Deployments folder, ScheduledExecutorService timer) {
        super(folder, all -> all);
        this.project = project;
        this.folder = folder;

        this.timer = timer;
    }

    /** Asks the clusters again and again, from now on. */
    public static DeployedPipelines watch(Path folder) {
        DeployedPipelines pipelines = new DeployedPipelines(
                folder,
                new Deployments(folder),
                Executors.newSingleThreadScheduledExecutor(Threads.daemonFactory("deployed-pipelines")));
        var unused = pipelines.timer.scheduleWithFixedDelay(
                pipelines.liveness.vital(pipelines::look), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        return pipelines;
    }

    /** Ends an operation whose command was killed. */
    private void endInterruptedOperation() {
        Consumer<String> ofLeader = notices;
        try {
            if (ofLeader != null && JobOperation.isRecorded(project)) {
                Optional.ofNullable(JobOperation.tryBegin(folder, ofLeader)).ifPresent(JobOperation::close);
            }
            problem = null;
        } catch (MillraceException | KafkaException e) {
            problem = e.getMessage();
        }
    }

    @Override
    public @Nullable String problem() {
        JobFollower own = follower;
        return problem != null || own == null ? problem : own.problem();
    }

    private void look() {
        try {
            endInterruptedOperation();
            Optional.ofNullable(follower).ifPresent(JobFollower::look);
            newest = statuses(folder, this::lookAtJob);
        } catch (RuntimeException e) {
            // A file that is just being replaced, or an unexpected answer of a cluster; the next look tries again.
        }
    }

    private List<PipelineStatus> lookAtJob(Deployment deployment) {
        JobLink link = links.get(deployment.name());
        long nowMillis = System.currentTimeMillis();
        PipelineStatus job = (link == null
                        ? DeployedStatus.of(deployment, nowMillis)
                        : DeployedStatus.ofLinked(project, deployment, link, nowMillis))
                .catchingUp(folder.isCatchingUp(deployment));
        return link != null && link.isOf(deployment)
                ? link.statuses(deployment, job)
                : HostedStatuses.plain(
                        deployment, HostedStatuses.ofJob(deployment, folder.spec(deployment), job, null));
    }

    @Override
    public synchronized void link(Server server) {
        Map<String, Deployment> wanted = new HashMap<>();
        folder.all().stream().filter(each -> !isClosed).forEach(each -> wanted.put(each.name(), each));
        unlink(name -> !wanted.containsKey(name)
                || !Objects.requireNonNull(links.get(name)).isOf(wanted.get(name)));
        wanted.forEach((name, deployment) -> {
            if (!links.containsKey(name) && deployment.pipelines().stream().noneMatch(server::runs)) {
                JobLink link = new JobLink(folder, deployment, server);
                links.put(name, link);
                deployment.pipelines().forEach(pipeline -> linksByPipeline.put(pipeline, link));
            }
        });
    }

    private void unlink(Predicate<String> isOver) {
        for (String name : links.keySet().stream().filter(isOver).toList()) {
            JobLink link = Objects.requireNonNull(links.remove(name));
            linksByPipeline.values().removeIf(link::equals);
            link.close();
        }
    }

    @Override
    public @Nullable Published published(String pipeline) {
        JobLink link = linksByPipeline.get(pipeline);
        return link == null ? null : link.published();
    }

    @Override
    public Map<String, Long> leftOutRows(String pipeline) {
        JobLink link = linksByPipeline.get(pipeline);
        return link == null ? Map.of() : link.leftOutRows(pipeline);
    }

    @Override
    public Map<String, Long> lostEvents(String pipeline) {
        JobLink link = linksByPipeline.get(pipeline);
        return link == null ? Map.of() : link.lostEvents(pipeline);
    }

    @Override
    public List<String> caveats(String pipeline) {
        JobLink link = linksByPipeline.get(pipeline);
        return link == null ? List.of() : link.caveats(pipeline);
    }

    @Override
    public Freshness freshness(String pipeline) {
        JobLink link = linksByPipeline.get(pipeline);
        return link == null ? Freshness.CURRENT : link.freshness(pipeline);
    }

    @Override
    public void lead(Project led, PipelineRuntime runtime, Consumer<String> newNotices) {
        String settings = LocalServer.settings(led.variables(), led.states().addresses());
        LocalServer.announce(project, led.states().root(), settings);
        notices = newNotices;
        follower = new JobFollower(led, runtime, settings, newNotices);
    }

    @Override
    public void follow(Set<String> wanted, String digest) {
        folder.readable()
                .forEach(job -> folder.set(job, Deployments.Mark.FOLLOWS, wanted.contains(job.name()) ? digest : null));
    }

    @Override
    public Runnable recall(Set<String> pipelines, Map<String, Map<String, String>> successors) {
        return Objects.requireNonNull(follower, "only the leader runs DDL").recall(pipelines, successors);
    }

    @Override
    public boolean follows(String name, String digest) {
        return folder.readable().stream()
                .anyMatch(job -> job.name().equals(name) && digest.equals(folder.text(job, Deployments.Mark.FOLLOWS)));
    }

    @Override
    public Runnable acknowledgement() {
        List<Deployment> seen = folder.all();
        return () -> {
            try {
                seen.forEach(deployment -> folder.set(deployment, Deployments.Mark.RELEASED));
            } catch (MillraceException e) {
                // The next look tries again, and 'millrace deploy' reports it if none succeeds.
            }
        };
    }

    /** The broker that a file was deployed with, or without a name any file; null if that is not known. */
    public static @Nullable String brokerOf(Path folder, @Nullable String name) {
        return new Deployments(folder)
                .all().stream()
                        .filter(deployment -> name == null || deployment.files().contains(name))
                        .findFirst()
                        .map(deployment -> deployment.origin().broker())
                        .orElse(null);
    }

    /** Whether a folder has any. */
    public static boolean areIn(Path folder) {
        Deployments records = new Deployments(folder);
        return !records.all().isEmpty() || !records.flinkSqlJobs().isEmpty();
    }

    /** What has gone wrong on clusters, oldest first; nothing of those that do not answer. */
    public static List<Journal.Entry> exceptions(Path folder) {
        List<Journal.Entry> entries = new ArrayList<>();
        for (Deployment deployment : new Deployments(folder).all()) {
            if (deployment.operator() != null) {
                continue;
            }
            try {
                new FlinkCluster(deployment.address())
                        .exceptions(deployment.jobId())
                        .forEach(exception -> deployment
                                .pipelines()
                                .forEach(pipeline -> entries.add(
                                        new Journal.Entry(exception.at().toString(), pipeline, exception.text()))));
            } catch (MillraceException e) {
                // 'millrace status' says so.
            }
        }
        entries.sort(Comparator.comparing(Journal.Entry::at));
        return entries;
    }

    /** Asks the clusters once. */
    public static List<PipelineStatus> now(Path folder) {
        Deployments records = new Deployments(folder);
        return statuses(records, deployment -> now(records, deployment));
    }

    private static List<PipelineStatus> statuses(Deployments folder, Function<Deployment, List<PipelineStatus>> ofJob) {
        return Stream.concat(
                        folder.all().stream().flatMap(job -> ofJob.apply(job).stream()),
                        folder.flinkSqlJobs().stream().map(DeployedStatus::of))
                .toList();
    }

    private static List<PipelineStatus> now(Deployments folder, Deployment deployment) {
        PipelineStatus job = DeployedStatus.of(deployment, System.currentTimeMillis());

        JobSpec spec = folder.spec(deployment);
        System.setProperty(DefaultBroker.PROPERTY, spec.broker());
        try (UserLibraries libraries = UserLibraries.load();
                KafkaJobLog log = folder.openLog(deployment)) {
            JobStatus status = log.lastStatus();
            return new HostedStatuses(spec, libraries.classLoader())
                    .of(HostedStatuses.ofJob(deployment, spec, job, status), status, HostedStatuses.Input.NOTHING);
        } catch (KafkaException | MillraceException e) {
            PipelineStatus.Problem problem = new PipelineStatus.Problem(
                    "The job's status at " + spec.broker() + " cannot be read: " + e.getMessage(),
                    null,
                    System.currentTimeMillis(),
                    null);
            return HostedStatuses.plain(
                    deployment,
                    job.state() == PipelineStatus.State.RUNNING
                            ? job.with(PipelineStatus.State.WAITING, problem)
                            : job);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        Optional.ofNullable(follower).ifPresent(JobFollower::close);
        unlink(any -> true);
        liveness.close();
        timer.shutdownNow();
    }

    @Override
    public List<PipelineStatus> statuses() {
        List<PipelineStatus> last = newest;
        Set<String> names = last.isEmpty()
                ? Set.of()
                : Stream.concat(
                                folder.readable().stream().flatMap(each -> each.pipelines().stream()),
                                folder.flinkSqlJobs().stream().map(FlinkSqlJob::name))
                        .collect(Collectors.toSet());
        return last.stream().filter(status -> names.contains(status.name())).toList();
    }

    @Override
    public @Nullable PipelineStatus apply(String name, PipelineControl.Action action) {
        return apply(project, name, action);
    }

    /** Does it without a {@code millrace up}; null if there is no such pipeline. */
    public static @Nullable PipelineStatus apply(Path folder, String name, PipelineControl.Action action) {
        if (new Deployments(folder).having(name).isEmpty()) {
            return null;
        }
        JobOperation operation = JobOperation.tryBegin(new Deployments(folder), LOG::info);
        if (operation == null) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "Another command is changing the jobs of this project",
                    "Try again when 'millrace deploy' or the backup has ended.",
                    null);
        }
        try (operation) {
            if (!LocalServer.takesRequests(folder)) {
                new RequestFiles(folder).removeRequest(); // or the next leader would undo this with an older command
            }
            return apply(operation, new Deployments(folder), name, action);
        }
    }

    private static @Nullable PipelineStatus apply(
            JobOperation operation, Deployments folder, String name, PipelineControl.Action action) {
        Deployment deployment = folder.having(name).orElse(null);
        if (deployment == null) {
            return null;
        } else if (deployment.awaitsFirstJob()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    name + " is moving to a cluster",
                    "If 'millrace deploy' was interrupted, run it again, or undo it with --to here.",
                    null);
        } else if (deployment.operator() != null) {
            throw OperatorJob.refusal(deployment, name);
        }
        ClusterPipeline pipeline = new ClusterPipeline(folder, deployment);
        switch (action) {
            case START -> pipeline.start();
            case STOP -> {
                operation.keepStopped(deployment);
                pipeline.stop();
            }
            case RESTART -> {
                pipeline.stop();
                pipeline.start();
            }
            case RESET -> pipeline.reset();
            case KEEP_STATE, REBUILD ->
                throw new MillraceException(
                        ErrorCode.USAGE,
                        name + " runs on a cluster, where no version waits for a decision",
                        "Change it with 'millrace deploy'.",
                        null);
            case ROLLBACK ->
                throw new MillraceException(
                        ErrorCode.USAGE,
                        name + " runs on a cluster, which keeps no previous version",
                        "Restore the earlier SQL, and 'millrace deploy' it again.",
                        null);
        }
        if (action != PipelineControl.Action.STOP) {
            pipeline.awaitRunning();
        }
        PipelineStatus job = DeployedStatus.of(pipeline.now(), System.currentTimeMillis());
        return HostedStatuses.plain(deployment, job).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(job);
    }
}
