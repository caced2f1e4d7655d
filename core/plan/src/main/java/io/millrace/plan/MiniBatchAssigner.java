package io.millrace.plan;

import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;

/**
 * Marks the ends of mini-batches.
 *
 * @param intervalMillis length of a mini-batch
 * @param isRowtime whether batches follow watermarks; otherwise processing time
 */
public record MiniBatchAssigner(NodeHeader header, long intervalMillis, boolean isRowtime) implements PlanNode {
    /** The length of a plan's mini-batches; 0 if it has none. A final plan has no assigners, and follows the settings if it has state. */
    public static long intervalMillis(Plan plan, ReadableConfig settings) {
        if (!plan.isFinal()) {
            return plan.nodes().stream()
                    .filter(MiniBatchAssigner.class::isInstance)
                    .mapToLong(node -> ((MiniBatchAssigner) node).intervalMillis())
                    .min()
                    .orElse(0);
        }
        return settings.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED)
                        && plan.nodes().stream().anyMatch(Exchange.class::isInstance)
                ? Math.max(
                        1,
                        settings.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ALLOW_LATENCY)
                                .toMillis())
                : 0;
    }
}
