package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetters;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * How a pipeline is run.
 *
 * @param workers threads that run an epoch, 1 to {@link Limits#MAX_WORKERS}
 * @param maxEpochRows rows that an epoch takes at most, unless {@code miniBatch} allows more
 * @param deadLetters where events go that cannot be decoded
 * @param clock the wall clock
 * @param state where state is kept that outlives the process; null: nowhere
 * @param alignment its place among the pipelines of a project; null if it runs alone
 * @param miniBatch how far epochs may grow, and wait for input
 */
public record PipelineSettings(
        int workers,
        int maxEpochRows,
        DeadLetters deadLetters,
        InstantSource clock,
        @Nullable StateSettings state,
        @Nullable Alignment alignment,
        MiniBatch miniBatch) {
    public PipelineSettings {
        if (workers < 1 || workers > Limits.MAX_WORKERS) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The number of workers must be from 1 to " + Limits.MAX_WORKERS + ", not " + workers);
        }
    }

    /** With epochs that neither grow nor wait. */
    public PipelineSettings(
            int workers,
            int maxEpochRows,
            DeadLetters deadLetters,
            InstantSource clock,
            @Nullable StateSettings state,
            @Nullable Alignment alignment) {
        this(workers, maxEpochRows, deadLetters, clock, state, alignment, MiniBatch.NONE);
    }

    /** For a pipeline that runs alone. */
    public PipelineSettings(
            int workers,
            int maxEpochRows,
            DeadLetters deadLetters,
            InstantSource clock,
            @Nullable StateSettings state) {
        this(workers, maxEpochRows, deadLetters, clock, state, null);
    }

    /** Without state that outlives the process. */
    public PipelineSettings(int workers, int maxEpochRows, DeadLetters deadLetters, InstantSource clock) {
        this(workers, maxEpochRows, deadLetters, clock, null);
    }

    public static PipelineSettings of(int workers, DeadLetters deadLetters) {
        return new PipelineSettings(workers, Limits.EPOCH_ROWS, deadLetters, InstantSource.system());
    }

    public PipelineSettings withState(@Nullable StateSettings newState) {
        return new PipelineSettings(workers, maxEpochRows, deadLetters, clock, newState, alignment, miniBatch);
    }

    public PipelineSettings withAlignment(@Nullable Alignment newAlignment) {
        return new PipelineSettings(workers, maxEpochRows, deadLetters, clock, state, newAlignment, miniBatch);
    }

    public PipelineSettings withMiniBatch(MiniBatch newMiniBatch) {
        return new PipelineSettings(workers, maxEpochRows, deadLetters, clock, state, alignment, newMiniBatch);
    }
}
