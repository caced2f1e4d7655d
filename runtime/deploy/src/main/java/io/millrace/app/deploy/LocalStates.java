package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state folders of a project's pipelines, as a move sees them. */
interface LocalStates {
    /** Whether a pipeline has ever run in {@code millrace up}. */
    boolean hasRun(String pipeline);

    /** Whether a version needs state that is not here. */
    boolean lacksState(String pipeline, PlannedScript script);

    /** Whether {@code millrace up} is computing that state. */
    boolean isPreparing(String pipeline, PlannedScript script);

    /** Deletes the state of a pipeline. The server will not take it for lost. */
    void forget(String pipeline);

    /**
     * Writes the state of released pipelines to the broker or to shared storage, and returns how their job starts from it.
     *
     * @param carried the pipelines whose state is on the cluster already, and the candidates
     */
    JobStart upload(Deployment deployment, Map<String, JobStart.Origin> carried) throws Exception;

    /** @param returnsAny whether the state of any pipeline is to come here */
    Download beginDownload(Deployment stopped, boolean returnsAny) throws IOException, InterruptedException;

    /** One attempt of a job to hand its state back. */
    interface Download extends AutoCloseable {
        String topic();

        /** Where the job is to write the state; null if it is to use the topic. */
        @Nullable
        TransferFolder shared();

        /** Returns false if no chunk has come. */
        boolean readSome(MoveProgress progress) throws IOException;

        boolean isComplete();

        /** Replaces the state folders of the job's pipelines, except for some. It can be repeated. */
        void install(Set<String> except);

        /** How a successor takes over the state that this attempt has left on the cluster. */
        Map<String, JobStart.Origin> origins(JobStart.Carry carry);

        @Override
        void close();
    }
}
