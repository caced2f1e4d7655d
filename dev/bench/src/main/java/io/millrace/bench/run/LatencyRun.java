package io.millrace.bench.run;

import io.millrace.engine.run.StateSettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an engine's process is told to run for the latency benchmark.
 *
 * @param variables the values that the SQL leaves open
 * @param stateFolder where the native engine keeps its state; null: nowhere
 */
record LatencyRun(
        LatencyQuery query,
        BenchEngine engine,
        int workers,
        Map<String, String> variables,
        String planCache,
        @Nullable String stateFolder) {
    /** What outlives the process; null if nothing does. */
    @Nullable
    StateSettings state() {
        if (stateFolder == null) {
            return null;
        }
        return NativeJob.state(stateFolder, NativeJob.SNAPSHOT_MILLIS);
    }

    boolean isExactlyOnce() {
        return "exactly-once".equals(variables.get(GUARANTEE));
    }

    static final String GUARANTEE = "GUARANTEE";
}
