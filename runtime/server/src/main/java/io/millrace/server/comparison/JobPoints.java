package io.millrace.server.comparison;

import static io.millrace.server.comparison.ProjectChecks.failure;

import io.millrace.base.Threads;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.server.project.RemotePipelines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the points that a job delivers while one of its sinks is read. Each is one transaction of the sink, so every row that is read is
 * that of one of them. The first and the last would not do: a row can change, and change back.
 */
final class JobPoints implements AutoCloseable {
    private static final long LOOK_MILLIS = 20;
    private static final long TIMEOUT_MINUTES = 5;

    private final RemotePipelines jobs;
    private final String pipeline;
    private final Set<String> sources;
    private final Thread thread = Threads.daemon("millrace-verify-points", this::run);

    // Guarded by this.
    private final List<InputProgress> points = new ArrayList<>();
    private @Nullable JobStatus last;
    private long lastPointEpoch = -1;
    private boolean hasGap;

    /** How far the job's clock is ahead of {@link #nowMillis}, less the shortest delay of a status. */
    private long clockOffsetMillis = Long.MIN_VALUE;

    private JobPoints(RemotePipelines jobs, String pipeline, Set<String> sources) {
        this.jobs = jobs;
        this.pipeline = pipeline;
        this.sources = sources;
    }

    /**
     * Returns when it has a point that was delivered.
     *
     * @param sources the names of the tables that the sink is computed from
     */
    static JobPoints watch(RemotePipelines jobs, String pipeline, Set<String> sources) throws InterruptedException {
        JobPoints watched = new JobPoints(jobs, pipeline, sources);
        watched.awaitPoint(status -> true);
        watched.thread.start();
        return watched;
    }

    private void run() {
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
                look();
            }
        } catch (InterruptedException e) {
            // The read has ended.
        }
    }

    private synchronized void look() {
        RemotePipelines.Published job = jobs.published(pipeline);
        JobStatus.Point point = job == null ? null : job.status().point();
        if (job == null || point == null) {
            return;
        }
        JobStatus status = job.status();
        clockOffsetMillis = Math.max(clockOffsetMillis, status.atMillis() - nowMillis());
        if (point.epoch() != lastPointEpoch) {
            InputProgress input = DeliveredPoint.inputOf(job, pipeline, sources);
            if (last != null && !points.isEmpty()) {
                hasGap |= input == null || status.checkpoint() > last.checkpoint() + 1;
            }
            if (input != null) {
                lastPointEpoch = point.epoch();
                if (points.isEmpty() || !points.get(points.size() - 1).sources().equals(input.sources())) {
                    points.add(input);
                }
            }
        }
        last = status;
    }

    /**
     * Waits for a status that was published after this call, and returns the points up to it. A delivery precedes its status, so the sink
     * was at no later point. The next status may already be on its way, and more than one if this process has fallen behind.
     */
    List<InputProgress> finish() throws InterruptedException {
        long endMillis = nowMillis();
        close();
        synchronized (this) {
            look();
            long seen = Objects.requireNonNull(last).checkpoint();
            awaitPoint(status -> Objects.requireNonNull(status.point()).hasEnded()
                    || (status.checkpoint() > seen + 1 && status.atMillis() >= endMillis + clockOffsetMillis));
            return List.copyOf(points);
        }
    }

    private synchronized void awaitPoint(Predicate<JobStatus> condition) throws InterruptedException {
        long deadline = nowMillis() + TimeUnit.MINUTES.toMillis(TIMEOUT_MINUTES);
        look();
        while (last == null || last.epoch() != lastPointEpoch || !condition.test(last)) {
            if (nowMillis() > deadline) {
                throw failure("its job has not delivered two checkpoints at one point of its sources within "
                        + TIMEOUT_MINUTES + " minutes; see 'millrace status'");
            }
            wait(LOOK_MILLIS);
            look();
        }
    }

    /** Why a table may have had other rows than its query at these points; null if it may not. */
    synchronized @Nullable String doubt(String table) {
        JobStatus.Point point = last == null ? null : last.point();
        if (point != null
                && point.refusedRows().getOrDefault(pipeline, Map.of()).getOrDefault(table, 0L) > 0) {
            return "the database has refused some of its rows, which are dead letters";
        }
        return hasGap ? "the positions of a checkpoint during the comparison are not known; verify it again" : null;
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
