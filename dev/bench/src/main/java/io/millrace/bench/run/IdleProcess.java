package io.millrace.bench.run;

import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Measures a {@link DeployedJob} whose input is empty and does not end; the main class of a process of its own. */
public final class IdleProcess {
    private static final long POLL_MILLIS = 200;

    /** @param seconds how long the job warms up, and then how long it is measured */
    record Run(String broker, int tasks, long seconds) {}

    private IdleProcess() {}

    /** @param arguments the file with the {@link Run}, and the file for the {@link IdleResult}, both JSON */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Run run = Json.mapper().readValue(Path.of(arguments[0]).toFile(), Run.class);
        IdleResult result;
        try (DeployedJob job = DeployedJob.start(run.broker(), run.tasks())) {
            result = measure(job, TimeUnit.SECONDS.toMillis(run.seconds()));
        } catch (MillraceException e) {
            result = IdleResult.problem(String.valueOf(e.getMessage()));
        }
        Json.mapper().writeValue(Path.of(arguments[1]).toFile(), result);
        // Flink's clusters leave threads behind that nobody waits for.
        System.exit(0);
    }

    /** The status is read only before and after the CPU time is measured, since reading it costs some. */
    private static IdleResult measure(DeployedJob job, long millis) throws InterruptedException {
        letRun(job, millis);
        JobStatus.Point first = pointAfter(job, 0);
        long startNanos = System.nanoTime();
        long startCpuNanos = ProcessUsage.cpuNanos();
        letRun(job, millis);
        double cpuMillisPerSecond =
                1000.0 * (ProcessUsage.cpuNanos() - startCpuNanos) / (System.nanoTime() - startNanos);
        JobStatus.Point last = pointAfter(job, first.epoch());
        double epochsPerSecond =
                1000.0 * (last.epoch() - first.epoch()) / Math.max(1, last.clockMillis() - first.clockMillis());
        return new IdleResult(null, epochsPerSecond, cpuMillisPerSecond / epochsPerSecond);
    }

    private static JobStatus.Point pointAfter(DeployedJob job, long epoch) throws InterruptedException {
        while (true) {
            JobStatus.Point point = newestPoint(job);
            if (point != null && point.epoch() > epoch) {
                return point;
            }
            letRun(job, POLL_MILLIS);
        }
    }

    private static JobStatus.@Nullable Point newestPoint(DeployedJob job) {
        try {
            JobStatus status = job.log().newestStatus();
            return status == null ? null : status.point();
        } catch (RetriableException e) {
            return null; // a busy machine answers late; the process has a timeout of its own
        }
    }

    private static void letRun(DeployedJob job, long millis) throws InterruptedException {
        if (job.await(millis)) {
            throw new MillraceException(ErrorCode.INTERNAL, "The job has ended, although its input has not");
        }
    }
}
