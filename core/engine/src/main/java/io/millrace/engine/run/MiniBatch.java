package io.millrace.engine.run;

import io.millrace.plan.Exchange;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.types.RowKind;

/**
 * How far a pipeline may enlarge its epochs, so that more changes of a row are combined before they reach a sink.
 *
 * @param latencyMillis how long input may wait for more; with 0, epochs grow only while the sinks are behind
 * @param rows how many rows end that wait, and to how many an epoch may grow
 * @param foldsBacklog whether input may wait during a backlog although the latency is 0; see {@link BacklogFolding}
 */
public record MiniBatch(long latencyMillis, int rows, boolean foldsBacklog) {
    /** Epochs stay within {@link PipelineSettings#maxEpochRows}. */
    public static final MiniBatch NONE = new MiniBatch(0, 0);

    static final MiniBatch WITHOUT_WAITING = new MiniBatch(0, 1 << 18);

    static final MiniBatch FOR_BACKLOG = new MiniBatch(0, WITHOUT_WAITING.rows(), true);

    private static final int MAX_ROWS = 1 << 22;

    public MiniBatch(long latencyMillis, int rows) {
        this(latencyMillis, rows, false);
    }

    /** From the options {@code table.exec.mini-batch.*}. As on Flink, they only affect plans that have changes to combine. */
    public static MiniBatch of(Plan plan, ReadableConfig configuration) {
        long latencyMillis = MiniBatchAssigner.intervalMillis(plan, configuration);
        long rows = configuration.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_SIZE);
        if (latencyMillis > 0) {
            return new MiniBatch(latencyMillis, (int) (rows <= 0 ? MAX_ROWS : Math.min(rows, MAX_ROWS)));
        }
        boolean isAllowed = configuration
                .getOptional(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED)
                .orElse(true);
        return isAllowed && combinesChanges(plan) ? FOR_BACKLOG : WITHOUT_WAITING;
    }

    private static boolean combinesChanges(Plan plan) {
        return plan.nodes().stream().anyMatch(Exchange.class::isInstance)
                && plan.nodes().stream()
                        .anyMatch(node -> node instanceof Sink sink
                                && !sink.inputChangelogMode().containsOnly(RowKind.INSERT));
    }
}
