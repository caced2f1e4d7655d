package io.millrace.app.job;

import io.millrace.engine.job.JobStatus;
import org.jspecify.annotations.Nullable;

/** The log of one run of a job, for the process that moves it. Its reads outlast a busy broker. */
public interface StatusLog extends AutoCloseable {
    /** Creates what the logs of all jobs share, if it is missing. */
    void create() throws InterruptedException;

    /** What the run has published last; null if nothing. */
    @Nullable
    JobStatus readStatus();

    /** The same for a caller that asks again and again. */
    @Nullable
    JobStatus followStatus();

    /** To be called once the job has delivered a checkpoint. */
    void deleteImport() throws InterruptedException;

    /** Deletes all of this run, which has ended for good. */
    void delete() throws InterruptedException;

    @Override
    void close();
}
