package io.millrace.serve.pipeline;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How current the results of a running pipeline are. The warnings of reads, the health check and the metrics all follow from it.
 *
 * @param sinceMillis when the oldest input arrived that its results lack, whatever the reason. While a source is unavailable, any input may be
 * @param ageMillis how long ago that was; 0 if they lack none
 * @param isStalled whether it waits for something, as opposed to working through that input
 * @param waitsForPipeline whether that is another pipeline
 * @param toleranceMillis the age at which its results are stale
 */
public record Freshness(
        long sinceMillis,
        long ageMillis,
        boolean isStale,
        boolean isStalled,
        boolean waitsForPipeline,
        long toleranceMillis) {
    /** Results are stale when they lack input for this long, besides any delay that their SQL asks for. */
    public static final long TOLERANCE_MILLIS = 10_000;

    public static final Freshness CURRENT = new Freshness(0, 0, false, false, false, TOLERANCE_MILLIS);

    /**
     * @param oldestInputMillis Long.MAX_VALUE if no input is known to be lacking
     * @param stalledSinceMillis null unless it is stalled
     */
    public static Freshness of(
            long oldestInputMillis, @Nullable Long stalledSinceMillis, long toleranceMillis, long nowMillis) {
        long since = Math.min(oldestInputMillis, Objects.requireNonNullElse(stalledSinceMillis, Long.MAX_VALUE));
        boolean isStalled = stalledSinceMillis != null;
        long ageMillis = Math.max(0, nowMillis - since);
        return since == Long.MAX_VALUE
                ? new Freshness(0, 0, false, false, false, toleranceMillis)
                : new Freshness(
                        since, ageMillis, isStalled || ageMillis >= toleranceMillis, isStalled, false, toleranceMillis);
    }

    public Freshness waitingForPipeline(boolean waits) {
        return new Freshness(sinceMillis, ageMillis, isStale, isStalled, isStalled && waits, toleranceMillis);
    }

    public boolean lacksInput() {
        return sinceMillis != 0;
    }
}
