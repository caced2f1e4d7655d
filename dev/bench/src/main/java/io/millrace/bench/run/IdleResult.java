package io.millrace.bench.run;

import org.jspecify.annotations.Nullable;

/**
 * What a deployed job costs while no events arrive.
 *
 * @param problem why it was not measured; null if it was
 * @param cpuMillisPerEpoch all CPU time of the process, so with the checkpoints, Kafka's consumers and the JobManager
 */
public record IdleResult(@Nullable String problem, double epochsPerSecond, double cpuMillisPerEpoch) {
    static IdleResult problem(String problem) {
        return new IdleResult(problem, 0, 0);
    }
}
