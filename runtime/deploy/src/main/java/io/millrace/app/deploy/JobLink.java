package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.align.RemoteWriters;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.job.InputCut;
import io.millrace.engine.job.InputCutter;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.run.Alignment;
import io.millrace.engine.run.TableCalls;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.RemotePipelines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a job of the native engine to the server's timeline, on a thread of its own: it publishes the job's input cuts, and turns the
 * job's statuses into points.
 */
final class JobLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobLink.class);
    private static final long LOOK_MILLIS = 50;
    private static final long RETRY_MILLIS = 2_000;
    private static final long CLOSE_MILLIS = 10_000;

    private final Deployments folder;
    private final Deployment deployment;
    private final JobSpec spec;
    private final RemotePipelines.Server server;
    private final List<Alignment> alignments = new ArrayList<>();
    private final List<RemoteWriters.Writer> writers = new ArrayList<>();
    private final Thread thread;

    /** For questions about the ends of logs; guarded by itself. */
    private final List<Source> probes = new ArrayList<>();

    private volatile @Nullable HostedStatuses statuses;
    private volatile @Nullable JobStatus status;
    private volatile HostedStatuses.Input input = HostedStatuses.Input.NOTHING;
    private volatile @Nullable JobInput provided;
    private volatile boolean isRunning;
    private volatile boolean isClosed;

    // Of the thread.
    private @Nullable RemoteWriters published;
    private long publishedEpoch = -1;

    /** The pipelines that {@link #published} leaves out, so that their tables count as stopped. */
    private Set<String> halted = Set.of();

    private long failingSinceMillis = Long.MAX_VALUE;

    JobLink(Deployments folder, Deployment deployment, RemotePipelines.Server server) {
        this.folder = folder;
        this.deployment = deployment;
        this.spec = folder.spec(deployment);
        this.server = server;
        this.isRunning = !deployment.isStopped();
        for (JobSpec.Pipeline pipeline : spec.pipelines()) {
            Alignment alignment = server.add(pipeline.name(), pipeline.script());
            if (alignment != null) {
                alignments.add(alignment);
                writers.add(new RemoteWriters.Writer(
                        pipeline.name(), Set.copyOf(pipeline.tables().written().values()), alignment.schema()));
            }
        }
        this.thread = Threads.startDaemon("job-" + deployment.name(), this::run);
    }

    boolean isOf(Deployment other) {
        return deployment.jar().equals(other.jar())
                && deployment.progress().run().equals(other.progress().run());
    }

    /** @param reported the status of the whole job; its tables are stale unless it runs */
    List<PipelineStatus> statuses(Deployment now, PipelineStatus reported) {
        PipelineStatus ofCluster = HostedStatuses.ofJob(now, spec, reported, status);
        isRunning =
                ofCluster.state() == PipelineStatus.State.RUNNING || ofCluster.state() == PipelineStatus.State.FINISHED;
        HostedStatuses known = statuses;
        return known != null
                ? known.of(ofCluster, status, input)
                : HostedStatuses.plain(
                        deployment,
                        ofCluster.state() == PipelineStatus.State.RUNNING
                                ? ofCluster.with(PipelineStatus.State.STARTING, null)
                                : ofCluster);
    }

    RemotePipelines.@Nullable Published published() {
        HostedStatuses known = statuses;
        JobStatus newest = status;
        return known == null || newest == null ? null : new RemotePipelines.Published(known.plan(), newest);
    }

    /** Whether the job has delivered a checkpoint, and its input had not ended then. */
    boolean hasOpenInput() {
        JobStatus.Point point = point();
        return point != null && !point.hasEnded();
    }

    /** Whether the job has delivered the end of its input. */
    boolean hasEnded() {
        JobStatus.Point point = point();
        return point != null && point.hasEnded();
    }

    private JobStatus.@Nullable Point point() {
        JobStatus newest = status;
        return newest == null ? null : newest.point();
    }

    Map<String, Long> leftOutRows(String pipeline) {
        JobStatus newest = status;
        return newest == null
                ? Map.of()
                : newest.pipelines()
                        .getOrDefault(pipeline, PipelineProgress.NOTHING)
                        .leftOutRows();
    }

    /** By table, how many events it lacks because they are dead letters. */
    Map<String, Long> lostEvents(String pipeline) {
        JobStatus newest = status;
        return newest == null
                ? Map.of()
                : newest.pipelines()
                        .getOrDefault(pipeline, PipelineProgress.NOTHING)
                        .lostEvents();
    }

    private @Nullable InputCutter cutter() {
        JobInput own = provided;
        return own == null ? null : own.cutter();
    }

    List<String> caveats(String pipeline) {
        InputCutter own = cutter();
        return own == null ? List.of() : own.caveats(pipeline);
    }

    Freshness freshness(String pipeline) {
        HostedStatuses known = statuses;
        return known == null ? Freshness.CURRENT : known.freshness(pipeline, status, input);
    }

    private void run() {
        try (KafkaJobLog log = folder.openLog(deployment)) {
            while (!isClosed) {
                TimeUnit.MILLISECONDS.sleep(step(log) ? LOOK_MILLIS : RETRY_MILLIS);
            }
        } catch (InterruptedException | InterruptException e) {
            // Closed.
        } finally {
            Thread.interrupted();
            closeCutter();
            unpublish(false);
            synchronized (probes) {
                probes.forEach(Source::close);
            }
        }
    }

    /** Returns false after a failure, which the statuses report. */
    private boolean step(KafkaJobLog log) throws InterruptedException {
        try {
            HostedStatuses known = statuses == null ? compile() : statuses;
            JobStatus newest = log.newestStatus();
            if (newest != null && newest.isFence()) {
                return true; // the record is about to be removed
            }
            status = newest;
            // The cut comes first, so that the databases are known before a read sees a point.
            try {
                cutInput(log, known.plan(), newest);
            } finally {
                publishPoint(log, newest == null ? null : newest.point());
            }
            failingSinceMillis = Long.MAX_VALUE;
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            if (isClosed) {
                throw new InterruptedException();
            }
            LOG.debug("Job {} cannot be followed.", deployment.name(), e);
            failingSinceMillis = Math.min(failingSinceMillis, System.currentTimeMillis());
            SourceProblem problem = new SourceProblem(
                    "This server cannot follow the job or provide its input: " + e.getMessage(),
                    e instanceof MillraceException explained ? explained.hint() : null,
                    failingSinceMillis,
                    false);
            input = new HostedStatuses.Input(
                    null,
                    Map.of(),
                    spec.pipelineNames().stream().collect(Collectors.toMap(name -> name, name -> problem)),
                    pipeline -> Long.MAX_VALUE);
            closeCutter();
            return false;
        }
    }

    private HostedStatuses compile() {
        HostedStatuses compiled = new HostedStatuses(spec, server.userClasses());
        JobPlan plan = compiled.plan();
        synchronized (probes) {
            for (int pipeline = 0; pipeline < spec.pipelines().size(); pipeline++) {
                for (GraphNode.SourceNode node : plan.externalSources(pipeline)) {
                    if (!plan.gatedSources(pipeline).contains(node)) {
                        probes.add(plan.createSource(node));
                    }
                }
            }
        }
        statuses = compiled;
        return compiled;
    }

    private void cutInput(KafkaJobLog log, JobPlan plan, @Nullable JobStatus newest) throws Exception {
        JobInput own =
                provided == null ? new JobInput(plan, server.timeline(), deployment.name(), this::canRead) : provided;
        provided = own;
        InputCut cut = own.next(newest);
        if (cut != null) {
            log.publish(cut);
        }
        InputCutter cutter = Objects.requireNonNull(own.cutter());
        input = new HostedStatuses.Input(
                cutter.waitingFor(),
                IntStream.range(0, plan.size()).boxed().collect(Collectors.toMap(index -> index, cutter::problems)),
                own.failures(),
                cutter::behindSinceMillis);
    }

    private boolean canRead(String topic, Object schema) {
        return alignments.stream().allMatch(each -> each.check().canRead(topic, schema));
    }

    private void closeCutter() {
        Optional.ofNullable(provided).ifPresent(JobInput::close);
    }

    private void publishPoint(KafkaJobLog log, JobStatus.@Nullable Point point) throws InterruptedException {
        if (point != null && point.epoch() > publishedEpoch) {
            boolean isFirst = publishedEpoch < 0;
            publishedEpoch = point.epoch();
            Set<String> failed = provided == null ? Set.of() : provided.halted();
            if (!failed.equals(halted)) {
                halted = failed;
                unpublish(false);
            }
            RemoteWriters own = published == null
                    ? new RemoteWriters(
                            server.timeline(),
                            deployment.name(),
                            writers.stream()
                                    .filter(writer -> !halted.contains(writer.pipeline()))
                                    .toList(),
                            this::latestOffsets)
                    : published;
            published = own;
            Optional.ofNullable(cutter()).ifPresent(current -> own.readDatabases(current::databases));
            RemoteWriters.Delivery delivery = delivery(point);
            own.publish(delivery);
            if (delivery.hasCaughtUp()) {
                folder.set(deployment, Deployments.Mark.CAUGHT_UP);
            }
            if (point.hasEnded()) {
                unpublish(true);
            }
            if (isFirst) {
                log.deleteImport();
            }
        } else if (!isRunning
                && System.currentTimeMillis() - (point == null ? 0 : point.clockMillis())
                        > 2 * spec.checkpointInterval().toMillis()) {
            // The cluster's answer may be older than the last point.
            unpublish(false);
        }
    }

    private RemoteWriters.Delivery delivery(JobStatus.Point point) {
        InputCutter own = cutter();
        InputCutter.Issued cut = own == null ? null : own.find(point.cut());
        Map<String, LogEnds> ends = new HashMap<>();
        Map<String, Long> watermarks = new HashMap<>();
        point.tables().forEach((topic, table) -> {
            ends.put(topic, table.ends());
            watermarks.put(topic, table.watermarkMillis());
        });
        boolean hasCaughtUp = point.hasEnded()
                || (point.hasCaughtUp() && (point.cut() == null || (cut != null && cut.hasCaughtUp())));
        return new RemoteWriters.Delivery(
                point.epoch(),
                ends,
                watermarks,
                point.offsets(),
                cut == null ? null : cut.cut(),
                cut == null && point.cut() != null,
                point.isAligned(),
                hasCaughtUp);
    }

    private void unpublish(boolean hasEnded) {
        Optional.ofNullable(published).ifPresent(own -> own.close(hasEnded));
        published = null;
    }

    private Map<String, Long> latestOffsets() {
        Map<String, Long> offsets = new HashMap<>();
        synchronized (probes) {
            for (Source source : probes) {
                for (LogEnds log : TableCalls.read(deployment.name(), source::logEnds)) {
                    log.positions().forEach((split, end) -> offsets.put(SplitState.keyOf(log.logId(), split), end));
                }
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        Threads.join(thread, CLOSE_MILLIS);
    }
}
