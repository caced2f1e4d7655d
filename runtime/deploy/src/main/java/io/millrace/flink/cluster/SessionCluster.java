package io.millrace.flink.cluster;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.FileNotFoundException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Flink cluster that runs jobs for us: uploads, starts, watches and stops them. */
public interface SessionCluster {
    /** The cluster has answered a request with an error. After any other failure, the request may or may not have had its effect. */
    final class Refusal extends MillraceException {
        private static final long serialVersionUID = 1;

        public Refusal(ErrorCode code, String message) {
            super(code, message);
        }
    }

    URI address();

    FlinkCluster.Description describe();

    /** Uploads a jar and starts it. The cluster keeps what the job needs of it, and not the jar. */
    void start(Path jar, FlinkCluster.Start start) throws FileNotFoundException;

    /**
     * Stops a job with a savepoint, from which it can go on.
     *
     * @param folder where to write it; null: where the cluster keeps them
     * @return the place of the savepoint
     */
    String stop(String jobId, @Nullable String folder);

    /** The same, but the job ends as canceled, and is not told of the savepoint. */
    String cancelWithSavepoint(String jobId, @Nullable String folder);

    /** Ends a job and leaves its state behind; waits until it has ended. */
    void cancel(String jobId);

    /** Whether a job has failed since its last checkpoint. One that fails on an event does so again after each restart. */
    boolean isFailing(String jobId);

    /** Whether canceling a job leaves its newest checkpoint in place, or it has none to lose. */
    boolean retainsCheckpoint(String jobId);

    /** Ends a job without a savepoint, and returns its last checkpoint; null if it has completed none. */
    @Nullable
    String stopAtCheckpoint(String jobId);

    /** Flink's word for where a job stands, such as {@code RUNNING}. */
    String state(String jobId);

    /** Whether a job that the cluster knows has ended without a failure. Unlike {@link #state}, this is not cached. */
    boolean hasFinished(String jobId);

    /** A job with its numbers. */
    JobView job(String jobId);

    /** Whether some task of a job has its slot, and is loading its state. */
    boolean isRestoring(String jobId);

    /** The newest checkpoint that is still there, from which a job can go on that has failed; null if there is none. */
    @Nullable
    String newestCheckpoint(String jobId);

    /** The last savepoint of a job that has ended; null if it has none. */
    @Nullable
    String lastSavepoint(String jobId);

    /** The folder in which jobs write their checkpoints unless they name another; null if none is set. */
    @Nullable
    String checkpointFolder();

    /** What has gone wrong in a job, oldest first. */
    List<FlinkCluster.JobException> exceptions(String jobId);
}
