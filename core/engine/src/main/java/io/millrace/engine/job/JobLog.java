package io.millrace.engine.job;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a job and the processes that manage it tell each other. One task uses an instance, on one thread at a time. */
public interface JobLog extends AutoCloseable {
    /** What this deployment of the job has published last; null if nothing. */
    @Nullable
    JobStatus lastStatus() throws InterruptedException;

    /** Returns when it is durable. */
    void publish(JobStatus status) throws InterruptedException;

    /** Null if there is none. It may be outdated, but never older than one that was returned before. */
    @Nullable
    InputCut newestCut();

    /** How many {@link StateChunk}s the job starts from. */
    long importCount();

    /** Some of these from an index on; perhaps none yet. */
    List<byte[]> readImport(long index);

    /** Takes a {@link StateChunk} of the state that the job hands back. */
    void export(byte[] chunk) throws InterruptedException;

    @Override
    void close();
}
