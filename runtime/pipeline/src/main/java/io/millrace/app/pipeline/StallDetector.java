package io.millrace.app.pipeline;

import io.millrace.serve.pipeline.Freshness;
import org.jspecify.annotations.Nullable;

/** Decides from repeated observations since when a running pipeline has been unable to bring its results up to date. Thread-safe. */
final class StallDetector {
    /** Longer than a leader election or a reconnect takes. */
    static final long GRACE_MILLIS = Freshness.TOLERANCE_MILLIS;

    private static final long NEVER = Long.MAX_VALUE;

    /** Tests shorten this one. An epoch can be blocked for seconds on a busy machine without any outage. */
    private final long awayGraceMillis = Long.getLong("millrace.outage-grace-millis", GRACE_MILLIS);

    private long awaySinceMillis = NEVER;
    private long blockedSinceMillis = NEVER;
    private long lastEpochs;

    /**
     * @param isAway whether a source, a sink or the disk is unavailable. That counts even while other input flows.
     * @param isBlocked whether an epoch waits for its sinks or for upstream pipelines. That is normal as long as epochs commit.
     * @return since when it is stalled; null if it is not
     */
    synchronized @Nullable Long observe(boolean isAway, boolean isBlocked, long epochsCommitted, long nowMillis) {
        awaySinceMillis = isAway ? Math.min(awaySinceMillis, nowMillis) : NEVER;
        blockedSinceMillis = !isBlocked
                ? NEVER
                : epochsCommitted != lastEpochs ? nowMillis : Math.min(blockedSinceMillis, nowMillis);
        lastEpochs = epochsCommitted;
        boolean isStalled =
                awaySinceMillis <= nowMillis - awayGraceMillis || blockedSinceMillis <= nowMillis - GRACE_MILLIS;
        return isStalled ? Math.min(awaySinceMillis, blockedSinceMillis) : null;
    }
}
