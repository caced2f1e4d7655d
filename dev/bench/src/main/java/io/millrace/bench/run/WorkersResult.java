package io.millrace.bench.run;

import io.millrace.bench.nexmark.NexmarkQuery;

/**
 * One query on one worker and on several, on as many cores.
 *
 * @param coresAreBound whether each process could be bound to as many cores as it had workers
 * @param machineGain what threads gain that only compute: no more can be asked of a query, unless it waits for memory. Below
 *     the number of workers where cores share their parts, or other machines have some of their time
 */
public record WorkersResult(
        NexmarkQuery query,
        int workers,
        boolean coresAreBound,
        double machineGain,
        QueryResult one,
        QueryResult several) {
    /** Events per second of the several to those of the one, over the second half of the run; NaN if one failed. */
    public double gain() {
        return secondHalfPerSecond(several) / secondHalfPerSecond(one);
    }

    /**
     * What the gain would be if no core ever waited: the number of workers over the growth of CPU time an event, which caches
     * that are shared and rows that change cores cause. Holds on a busy machine as well, unlike the gain.
     */
    public double possibleGain() {
        return workers * several.secondHalfEventsPerCpuSecond() / one.secondHalfEventsPerCpuSecond();
    }

    /** Cores that several workers kept busy in the second half; NaN if they failed. */
    public double coresUsed() {
        QueryResult.Measured measured = several.measured();
        return measured == null
                ? Double.NaN
                : (double) measured.secondHalf().cpuMillis()
                        / Math.max(1, measured.secondHalf().wallMillis());
    }

    /** Events per second in the second half of a run; NaN if it failed. */
    static double secondHalfPerSecond(QueryResult result) {
        QueryResult.Measured measured = result.measured();
        return measured == null
                ? Double.NaN
                : result.events()
                        * measured.secondHalf().share()
                        * 1000
                        / Math.max(1, measured.secondHalf().wallMillis());
    }
}
