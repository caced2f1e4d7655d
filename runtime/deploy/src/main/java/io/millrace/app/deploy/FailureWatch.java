package io.millrace.app.deploy;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.SessionCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells a job that keeps failing from one that recovers, as from a lost TaskManager. */
final class FailureWatch {
    private static final int MAX_FAILURES = 3;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterPipeline job;
    private final JobSite site;
    private final SessionCluster cluster;
    private final Instant since;
    private long dueNanos;

    FailureWatch(ClusterPipeline job, JobSite site) {
        this.site = site;
        this.dueNanos = site.nanoTime();
        this.job = job;
        this.cluster = job.cluster();
        this.since = cluster.exceptions(job.now().jobId()).stream()
                .map(FlinkCluster.JobException::at)
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
    }

    /** Throws if the job has ended, or has failed several times since this was created and has no checkpoint since. */
    void check() {
        if (site.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = site.nanoTime() + INTERVAL_NANOS;
        String state = job.stateOfJob();
        List<FlinkCluster.JobException> failures = state == null
                ? List.of()
                : cluster.exceptions(job.now().jobId()).stream()
                        .filter(failure -> failure.at().isAfter(since))
                        .toList();
        boolean hasEnded = state == null || List.of("FAILED", "CANCELED").contains(state);
        if (!hasEnded
                && (failures.size() < MAX_FAILURES
                        || !cluster.isFailing(job.now().jobId()))) {
            return;
        }
        throw new MillraceException(
                ErrorCode.UNAVAILABLE,
                failures.isEmpty()
                        ? "it has ended on the cluster"
                        : failures.get(0).text(),
                "See also 'millrace logs " + job.now().pipelines().get(0) + "' and " + cluster.address() + ".",
                null);
    }
}
