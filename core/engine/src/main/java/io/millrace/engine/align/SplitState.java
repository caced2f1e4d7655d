package io.millrace.engine.align;

import io.millrace.engine.epoch.SplitName;
import org.jspecify.annotations.Nullable;

/**
 * A split as a pipeline finds it before an epoch.
 *
 * @param logId the log that it is a partition of; null if other readers may see other events at its positions
 * @param position how far epochs have taken it
 * @param proposed how far the next epoch would take it if the pipeline ran alone
 * @param hasInput whether it has batches that an epoch may take
 * @param hasGoneBack whether its next events lie before the position, because the log was truncated or replaced
 */
public record SplitState(
        SplitName name, @Nullable String logId, long position, long proposed, boolean hasInput, boolean hasGoneBack) {
    /** The name of a partition in frontiers and ticks. */
    public static String keyOf(String logId, String split) {
        return logId + " " + split;
    }

    @Nullable
    String key() {
        return logId == null ? null : keyOf(logId, name.split());
    }
}
