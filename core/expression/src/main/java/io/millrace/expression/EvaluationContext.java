package io.millrace.expression;

import io.millrace.data.FailedRow;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What the functions of time and chance have from the epoch they run in. Its times are the same for every row; all is the
 * same again when the epoch is run again.
 */
public interface EvaluationContext {
    /** Value of {@link #watermarkMillis} before there is a watermark. */
    long NO_WATERMARK = Long.MIN_VALUE;

    /** Processing time of the epoch: milliseconds since 1970-01-01 00:00:00 UTC. */
    long processingTimeMillis();

    /** The current watermark of the operator in milliseconds, or {@link #NO_WATERMARK}. */
    long watermarkMillis();

    /** Gives the next random number with each call. */
    RandomGenerator random();

    /**
     * An expression fails for a row, which is left out of the result: whoever evaluates accounts for it. Unless it can, the
     * evaluation fails.
     */
    default void reject(FailedRow row) {
        throw row.failure();
    }

    /** Throws if the epoch has to end. */
    default void checkCanceled() {}

    /** A context of fixed times. */
    static EvaluationContext of(long processingTimeMillis, long watermarkMillis) {
        record Fixed(long processingTimeMillis, long watermarkMillis, RandomGenerator random)
                implements EvaluationContext {}
        return new Fixed(processingTimeMillis, watermarkMillis, new SplittableRandom(processingTimeMillis));
    }
}
