package io.millrace.engine.graph;

import io.millrace.data.NotNativeException;
import io.millrace.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/**
 * Whether the engine runs a node of a plan.
 *
 * @param refusal why it does not; null if it does
 * @param state what state it keeps; empty if none
 */
public record NodeCoverage(PlanNode node, @Nullable NotNativeException refusal, String state) {
    /** As a clause; null if it runs. */
    public @Nullable String reason() {
        return refusal == null ? null : refusal.getMessage();
    }

    public boolean isNative() {
        return refusal == null;
    }
}
