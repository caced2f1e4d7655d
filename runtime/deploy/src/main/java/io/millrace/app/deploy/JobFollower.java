package io.millrace.app.deploy;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Backoff;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.server.project.Project;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deploys in the leader, one operation at a time: first what a command {@linkplain RequestExecutor requests}, and then the jobs that are
 * {@linkplain Deployments.Mark#FOLLOWS marked to follow} a migration, DDL or the edit of a killed command. For these it accepts no loss, and leaves
 * a stopped job alone. The mark stays until the job has its new SQL, so another leader continues after a kill.
 */
final class JobFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobFollower.class);
    private static final Backoff RETRIES = Backoff.exponential(Duration.ofSeconds(10), Duration.ofMinutes(10));
    private static final long CLOSE_MILLIS = 10_000;

    private final Project project;
    private final PipelineRuntime runtime;
    private final Deployments folder;
    private final RequestExecutor requests;
    private final Consumer<String> notices;

    /** By job, while it is marked. */
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    private @Nullable Thread thread;
    private boolean isClosed;

    /** @param dueNanos when to try again; null to wait for other files */
    private record Attempt(
            String digest,
            long failures,
            @Nullable Long dueNanos,
            @Nullable String problem) {}

    JobFollower(Project project, PipelineRuntime runtime, String settings, Consumer<String> notices) {
        this.requests = new RequestExecutor(project, runtime, settings, notices);
        this.project = project;
        this.runtime = runtime;
        this.folder = new Deployments(project.folder());
        this.notices = notices;
    }

    /** Begins the next operation, unless one is under way. */
    synchronized void look() {
        if (isClosed || (thread != null && thread.isAlive())) {
            return;
        } else if (requests.hasRequest()) {
            // Until the server has announced itself, an operation would not wait for it to release pipelines.
            if (LocalServer.acknowledges(project.folder())) {
                thread = Threads.startDaemon("deploy-request", requests::run);
            }
            return;
        }
        List<Deployment> jobs = folder.readable();
        attempts.keySet().retainAll(jobs.stream().map(Deployment::name).toList());
        for (Deployment job : jobs) {
            String digest = folder.text(job, Deployments.Mark.FOLLOWS);
            if (digest == null) {
                attempts.remove(job.name());
            } else if (job.isOnSessionCluster() && !job.isStopped() && isDue(job.name(), digest)) {
                thread = Threads.startDaemon("deploy-" + job.name(), () -> attempt(job.name(), digest));
                return;
            }
        }
    }

    private boolean isDue(String job, String digest) {
        Attempt last = attempts.get(job);
        return last == null
                || !last.digest().equals(digest)
                || (last.dueNanos() != null && System.nanoTime() - last.dueNanos() >= 0);
    }

    private void attempt(String job, String digest) {
        try {
            if (deploy(job, digest)) {
                attempts.put(job, new Attempt(digest, 0, null, null));
            }
        } catch (Exception e) {
            if (Thread.currentThread().isInterrupted() || e instanceof InterruptedException) {
                return;
            }
            LOG.debug("{} cannot be deployed.", job, e);
            Attempt last = attempts.get(job);
            long failures = last != null && last.digest().equals(digest) ? last.failures() + 1 : 1;
            boolean mayPass = !(e instanceof MillraceException known)
                    || Set.of(ErrorCode.UNAVAILABLE, ErrorCode.EXHAUSTED, ErrorCode.IO)
                            .contains(known.code());
            String problem = job + " cannot follow a change on its cluster" + (mayPass ? " for now: " : ": ")
                    + Secrets.hide(String.valueOf(e.getMessage()));
            Long dueNanos =
                    mayPass ? System.nanoTime() + RETRIES.delay(failures).toNanos() : null;
            attempts.put(job, new Attempt(digest, failures, dueNanos, problem));
            notices.accept("error: " + problem);
        }
    }

    /** Why a marked job has not been deployed; null if no attempt has failed. */
    @Nullable
    String problem() {
        return attempts.values().stream()
                .map(Attempt::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns false if another command is under way, or has stopped the job. */
    private boolean deploy(String name, String digest) throws Exception {
        try (JobOperation operation = JobOperation.tryBegin(folder, notices)) {
            Deployment job = folder.find(name).orElse(null);
            if (operation == null || job == null || job.isStopped()) {
                return false;
            }
            deployer(operation, job).follow(job, digest, project.bootstrapServers());
            return true;
        }
    }

    private JobDeployer deployer(JobOperation operation, Deployment job) {
        JobDeployer.Target target = new JobDeployer.Target(
                project.folder(),
                job.name(),
                Set.copyOf(job.files()),
                project.variables(),
                project.runFolders(),
                project.states().addresses());
        return JobDeployer.of(operation, target, runtime, notices, harm -> false);
    }

    /** See {@link io.millrace.server.project.RemotePipelines#recall}. It holds the lock on the jobs until the result has run. */
    Runnable recall(Set<String> pipelines, Map<String, Map<String, String>> successors) {
        try {
            JobOperation operation = JobOperation.begin(project.folder(), notices);
            try {
                for (Deployment job : folder.all()) {
                    if (!Collections.disjoint(job.pipelines(), pipelines)) {
                        Map<String, String> joining = new HashMap<>();
                        job.pipelines().forEach(name -> joining.putAll(successors.getOrDefault(name, Map.of())));
                        deployer(operation, job).recall(job, pipelines, joining, project.bootstrapServers());
                    }
                }
                return operation::close;
            } catch (IOException | InterruptedException | RuntimeException e) {
                try (operation) {
                    throw e;
                }
            }
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "the state of a job cannot be fetched: " + e.getMessage(), null, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "interrupted while a job returned state", null, e);
        }
    }

    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            isClosed = true;
            running = thread;
        }
        if (running != null) {
            running.interrupt();
            try {
                TimeUnit.MILLISECONDS.timedJoin(running, CLOSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
