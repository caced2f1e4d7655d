package io.millrace.bench.run;

import io.millrace.bench.nexmark.NexmarkQuery;

/**
 * A query without state that outlives the process, and with it.
 *
 * @param without ran without
 * @param with ran with snapshots
 */
public record SnapshotsResult(NexmarkQuery query, QueryResult without, QueryResult with) {
    /** Events per second with snapshots to those without, over the second half of the run; NaN if one failed. */
    public double share() {
        return WorkersResult.secondHalfPerSecond(with) / WorkersResult.secondHalfPerSecond(without);
    }

    /** The same of events per CPU second, which a busy machine changes less. */
    public double cpuShare() {
        return with.secondHalfEventsPerCpuSecond() / without.secondHalfEventsPerCpuSecond();
    }
}
