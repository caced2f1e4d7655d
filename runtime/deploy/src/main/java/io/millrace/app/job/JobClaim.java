package io.millrace.app.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import java.util.List;

/**
 * Does at a job's first start what {@code millrace deploy} does if it can reach the broker. A job that starts from scratch must find its served
 * tables empty, and must be their only writer. Every step can be repeated, and the last one records that all are done.
 */
final class JobClaim {
    private JobClaim() {}

    /**
     * Returns the start that the job runs with.
     *
     * @throws MillraceException if the job must not start
     */
    static JobStart take(JobSpec spec, JobStart start) throws InterruptedException {
        JobStart.Claim claim = start.claim();
        if (claim == null) {
            return start;
        }
        try (KafkaJobLog log = new KafkaJobLog(spec.broker(), start.run())) {
            log.create();
            String owner = log.owner(spec.name());
            if (!start.run().equals(owner)) {
                if (log.readStatus() != null) { // its checkpoints and its sinks' records are from before its successor
                    throw new MillraceException(
                            ErrorCode.IN_USE,
                            "This version of the job " + spec.name()
                                    + " has been replaced, and cannot start again. To return to its SQL,"
                                    + " add a line such as SET 'pipeline.name' = 'again', and write the manifest with --begin-anew");
                }
                if (claim.isAnew()) {
                    if (owner != null) {
                        end(spec, owner);
                    }
                    log.deleteTopics(claim.topics()::contains);
                } else {
                    requireUnused(spec, owner != null, log.usedTopics(claim.topics()));
                }
                log.claim(spec.name());
            }
            return start.completedFrom(log);
        }
    }

    private static void requireUnused(JobSpec spec, boolean hasRun, List<String> filled) {
        if (hasRun || !filled.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "The job " + spec.name() + " has no state, but "
                            + (hasRun
                                    ? "another version of it has run"
                                    : "there are rows in " + String.join(", ", filled))
                            + ". To keep the state, deploy from the project that has it. To empty the tables and send all rows again,"
                            + " end their writer, and write the manifest with --begin-anew");
        }
    }

    private static void end(JobSpec spec, String run) throws InterruptedException {
        try (KafkaJobLog earlier = new KafkaJobLog(spec.broker(), run)) {
            JobStatus status = earlier.readStatus();
            if (status != null && !status.isFence()) {
                Thread.sleep(spec.silence().toMillis());
                if (!status.equals(earlier.readStatus())) {
                    throw new MillraceException(
                            ErrorCode.IN_USE,
                            "Another version of the job " + spec.name()
                                    + " still runs. Delete its FlinkDeployment, whose name ends with "
                                    + run.substring(0, 8));
                }
            }
            earlier.fence();
        }
    }
}
