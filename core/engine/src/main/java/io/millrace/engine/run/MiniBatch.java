package io.millrace.engine.run;

import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;

/**
 * How far a pipeline may enlarge its epochs, so that more changes of a row are combined before they reach a sink.
 *
 * @param latencyMillis how long input may wait for more; with 0, epochs grow only while the sinks are behind
 * @param rows how many rows end that wait, and to how many an epoch may grow
 */
public record MiniBatch(long latencyMillis, int rows) {
    /** Epochs stay within {@link PipelineSettings#maxEpochRows}. */
    public static final MiniBatch NONE = new MiniBatch(0, 0);

    static final MiniBatch WITHOUT_WAITING = new MiniBatch(0, 1 << 18);

    private static final int MAX_ROWS = 1 << 22;

    /** From the options {@code table.exec.mini-batch.*}. As on Flink, they only affect plans that have changes to combine. */
    public static MiniBatch of(Plan plan, ReadableConfig configuration) {
        long latencyMillis = MiniBatchAssigner.intervalMillis(plan, configuration);
        long rows = configuration.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_SIZE);
        return latencyMillis <= 0
                ? WITHOUT_WAITING
                : new MiniBatch(latencyMillis, (int) (rows <= 0 ? MAX_ROWS : Math.min(rows, MAX_ROWS)));
    }
}
